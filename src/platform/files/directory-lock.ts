/**
 * Prevents two brokers from using the same log directory, even if they cannot see each other's processes, as in
 * containers or on hosts that share a volume. The holder periodically touches its lock file and verifies that it still
 * owns it.
 *
 * A broker that finds a lock file checks, in order, whether the holder's process runs here, whether the kernel holds a
 * lock on the file, and whether the file is still being touched. Before taking over, it also checks whether Apache
 * Kafka has locked the file.
 */

import { closeSync, readFileSync, unlinkSync, writeSync } from 'node:fs';
import { readFile, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { isFullDiskError } from '../../base/full-disk.ts';
import { HaltError } from '../../base/halt.ts';
import { orElse } from '../../base/or-else.ts';
import { clearTimeout, nowMs, setTimeout, wallMs } from '../real-time.ts';
import { sleep } from '../timers.ts';
import {
  type FoundLock,
  LockMark,
  type NewLock,
  noteIn,
  readLock,
  removeLock,
  writeNewLock,
} from './lock-file.ts';
import {
  findKafka,
  findLockHolder,
  hasHolderExited,
  isInContainer,
  readKernelLocks,
  readKernelLocksAsync,
  takeKernelLock,
  visibleHolder,
} from './lock-holder.ts';
import { makeDurableDirectories } from './make-directories.ts';
import { retrySharingViolations } from './sharing-violation.ts';
import { withoutLink } from './symbolic-links.ts';

const LOCK_FILE = '.lock';
/** Delay before the lock file's modification time is first updated, so that the update does not slow startup. */
const FIRST_TOUCH_MS = 250;
const TOUCH_INTERVAL_MS = 1000;
/**
 * Maximum age of the last check that this broker still owns its locks. After a longer gap, such as a system suspend,
 * the broker checks again before it writes.
 */
const UNSEEN_MS_MAX = 2000;
/** A lock that is not touched for this long is considered stale. */
const SILENCE_MS = 5000;
const POLL_MS = 200;
/** An empty lock file younger than this may still be being written by its creator. */
const UNWRITTEN_MS_MAX = 200;

export class DirectoryInUseError extends Error {}

/** Paths of the locks that this process holds. A second broker in the process must not treat them as stale. */
const heldHere: Set<string> = new Set();

export type LockOptions = {
  /** The name of the lock file, for a lock on only a part of the directory. Default: `.lock`. */
  readonly fileName?: string;
  /**
   * How long to wait for a lock held by a broker in another container or on another host. If the holder's process is
   * visible from this one, locking fails immediately.
   */
  readonly waitMs?: number;
  /**
   * Whether the broker can run without this directory. An operating system error while locking it is then ignored,
   * because opening the directory or the first write to it fails as well.
   */
  readonly isOptional?: (directory: string) => boolean;
  /** Called once for each directory whose lock must be waited for. */
  readonly onWait?: (message: string) => void;
  /** Called repeatedly while waiting. It may throw to abort the wait. */
  readonly checkWait?: () => void;
  /** Called if a disk is too full for the lock file and no directory has another holder. Locking is then tried again. */
  readonly freeSpace?: () => void;
};

/** Locks the directories. Throws DirectoryInUseError if another broker is using one of them. */
export async function lockDirectories(
  directories: readonly string[],
  options: LockOptions = {},
): Promise<DirectoryLocks> {
  const locks = new DirectoryLocks();
  try {
    for (const [index, directory] of directories.entries()) {
      const take = (): Promise<HeldLock> => retrySharingViolations(() => lock(directory, options));
      const takeAfterFreeing = (error: unknown): Promise<HeldLock> => {
        if (options.freeSpace === undefined || !isFullDiskError(error)) throw error;
        for (const unlocked of directories.slice(index)) checkNotInUse(unlocked);
        options.freeSpace();
        return take();
      };
      try {
        locks.held.push(await take().catch(takeAfterFreeing));
      } catch (error) {
        if (error instanceof DirectoryInUseError || options.isOptional?.(directory) !== true) {
          throw error;
        }
      }
    }
  } catch (error) {
    locks.release();
    throw error;
  }
  return locks;
}

export class DirectoryLocks {
  readonly held: HeldLock[] = [];
  private timer: NodeJS.Timeout | null = null;
  /** Wall-clock time of the last ownership check. Creating the locks counts as a check. */
  private seenAtMs: number = wallMs();
  /** Content of `/proc/locks` at the last ownership check. */
  private kernelLocks = '';
  private onLost: (error: HaltError) => void = () => {};

  /** One line that passes to each later holder of the locks until one changes it. It is '' unless all locks agree. */
  get note(): string {
    const note = this.held[0]?.note ?? '';
    return this.held.every((one) => one.note === note) ? note : '';
  }

  set note(note: string) {
    for (const one of this.held) one.setNote(note);
  }

  /**
   * Starts updating the modification time of the lock files every second, to show that this broker is alive. `onLost`
   * is called once if another broker takes over one of the locks.
   */
  keep(onLost: (error: HaltError) => void): void {
    this.onLost = onLost;
    this.seenAtMs = wallMs();
    this.touchIn(FIRST_TOUCH_MS);
  }

  /** Throws if another broker took over a lock while this machine was suspended. Call it before writing anything. */
  check(nowWallMs: number): void {
    if (this.timer === null || !this.lookIfUnseen(nowWallMs)) return;
    const lost = this.held.find((one) => !one.isOwn(this.kernelLocks));
    if (lost === undefined) return;
    this.stop();
    throw lostError(lost);
  }

  /**
   * Removes the lock files, except those that have a note or that another broker has taken over.
   * To detect a takeover by Apache Kafka, it uses the content of `/proc/locks` from the last ownership check, if that is
   * recent. Reading `/proc/locks` again would take as long as the rest of the shutdown.
   */
  release(): void {
    this.stop();
    if (this.held.length > 0) this.lookIfUnseen(wallMs());
    for (const one of this.held.splice(0)) one.release(this.kernelLocks);
  }

  /**
   * Rereads `/proc/locks` and returns true if the last ownership check is more than 2 s old. Otherwise returns false.
   */
  private lookIfUnseen(nowWallMs: number): boolean {
    if (Math.abs(nowWallMs - this.seenAtMs) <= UNSEEN_MS_MAX) return false;
    this.seenAtMs = nowWallMs;
    this.kernelLocks = readKernelLocks();
    return true;
  }

  private stop(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
  }

  /** Schedules the next update of the lock files' modification time. Updates never overlap, even on a slow volume. */
  private touchIn(delayMs: number): void {
    this.timer = setTimeout(() => void this.touch(), delayMs);
    this.timer.unref();
  }

  private async touch(): Promise<void> {
    const { held } = this;
    this.kernelLocks = await readKernelLocksAsync();
    const areOwn = await Promise.all(held.map((one) => one.touch(this.kernelLocks)));
    const lost = held[areOwn.indexOf(false)];
    if (this.timer === null) return;
    this.seenAtMs = wallMs();
    if (lost === undefined) {
      this.touchIn(TOUCH_INTERVAL_MS);
      return;
    }
    this.stop();
    this.onLost(lostError(lost));
  }
}

function lostError({ directory }: HeldLock): HaltError {
  return new HaltError(`another broker has taken over the lock on ${directory}`);
}

class HeldLock {
  readonly directory: string;
  note = '';
  private readonly path: string;
  private readonly lock: NewLock;
  private text: string;
  private isReleased = false;
  private isGuardDue: boolean = isInContainer();

  constructor(directory: string, path: string, lock: NewLock, note: string) {
    this.directory = directory;
    this.path = path;
    this.lock = lock;
    this.text = lock.text;
    heldHere.add(path);
    this.setNote(note);
  }

  setNote(note: string): void {
    if (note === this.note) return;
    this.note = this.append(LockMark.NOTE + note) ? note : '';
  }

  /**
   * Whether this process still owns the lock. An unreadable file counts as owned; the next write reports the disk
   * failure.
   */
  isOwn(kernelLocks: string): boolean {
    return orElse(() => this.isOwnAs(readFileSync(this.path, 'utf8'), kernelLocks), true);
  }

  /** Updates the lock's modification time. Returns false if another broker owns the lock. */
  async touch(kernelLocks: string): Promise<boolean> {
    try {
      if (!this.isOwnAs(await readFile(this.path, 'utf8'), kernelLocks)) return false;
      const now = new Date(wallMs());
      await utimes(this.path, now, now);
      if (this.isGuardDue) await this.guard();
    } catch {}
    return true;
  }

  release(kernelLocks: string): void {
    const isOwn = this.isOwn(kernelLocks);
    this.isReleased = true;
    heldHere.delete(this.path);
    const staysBehind = isOwn && this.note !== '' && this.append(LockMark.RELEASED);
    closeSync(this.lock.file);
    try {
      if (isOwn && !staysBehind) unlinkSync(this.path);
    } catch {
      // Ignore the error: if the disk failed or was removed, the lock file is gone or goes stale when this process
      // exits.
    }
  }

  private async guard(): Promise<void> {
    this.isGuardDue = false;
    const isLocked = await takeKernelLock(this.lock.file);
    if (isLocked === true && !this.isReleased) this.append(LockMark.GUARDED);
  }

  /** Returns false if the disk has failed, which the next write to a log reports. */
  private append(line: string): boolean {
    const text = `${line}\n`;
    try {
      const sizeBytes = writeSync(this.lock.file, text);
      this.text += text.slice(0, sizeBytes);
      return sizeBytes === text.length;
    } catch {
      return false;
    }
  }

  /**
   * Whether this process still owns the lock: `text`, read from the lock file, is a prefix of what this process wrote,
   * and Apache Kafka, which ignores the text, holds no kernel lock on the file.
   */
  private isOwnAs(text: string, kernelLocks: string): boolean {
    return text !== '' && this.text.startsWith(text) && findKafka(this.lock, kernelLocks) === null;
  }
}

async function lock(directory: string, options: LockOptions): Promise<HeldLock> {
  makeDurableDirectories(directory);
  const path = join(directory, options.fileName ?? LOCK_FILE);
  const watch = new LockWatch(path);
  let note = '';
  for (;;) {
    const own = writeNewLock(path);
    if (own !== null) return new HeldLock(directory, path, own, note);
    const found = readLock(path);
    if (found === null) {
      // A link without a target can be neither created nor read.
      withoutLink(path);
      continue;
    }
    if (found.text === '' && ageMs(found) < UNWRITTEN_MS_MAX) {
      await sleep(POLL_MS / 10);
      continue;
    }
    const user = await watch.findUser(found);
    if (user === null) {
      checkNoKafka(directory, found);
      note = noteIn(found);
      removeLock(path, found);
      continue;
    }
    const message = inUseMessage(directory, user);
    const isOver = user.lives && (user.isVisible || watch.waitedMs >= (options.waitMs ?? 0));
    if (isOver) throw new DirectoryInUseError(message);
    if (watch.polls++ === 0) options.onWait?.(`${message}: waiting for the lock to be released`);
    await sleep(POLL_MS);
    options.checkWait?.();
  }
}

/** Throws DirectoryInUseError if a broker appears to be using the directory. */
export function checkNotInUse(directory: string): void {
  const path = join(directory, LOCK_FILE);
  const found = readLock(path);
  if (found === null) return;
  const user = heldHere.has(path) ? visibleHolder(process.pid, true) : findLockHolder(path, found);
  const isStale = user === null || (!user.isCertain && ageMs(found) > SILENCE_MS);
  if (!isStale) throw new DirectoryInUseError(inUseMessage(directory, user));
  checkNoKafka(directory, found);
}

function checkNoKafka(directory: string, found: FoundLock): void {
  const kafka = findKafka(found, readKernelLocks());
  if (kafka !== null) throw new DirectoryInUseError(inUseMessage(directory, kafka));
}

function inUseMessage(
  directory: string,
  { description }: { readonly description: string },
): string {
  return `${directory} is in use by ${description}`;
}

function ageMs({ modifiedMs }: FoundLock): number {
  return Math.abs(wallMs() - modifiedMs);
}

type WatchedUser = {
  readonly description: string;
  readonly isVisible: boolean;
  /**
   * Whether the lock's holder is known to be alive, from its process, its kernel lock or an update of the lock file.
   */
  readonly lives: boolean;
};

/** Polls one lock file for signs that its holder is alive. */
class LockWatch {
  polls = 0;
  private readonly path: string;
  private readonly startedAtMs: number;
  private last: FoundLock | null = null;
  private lives = false;
  private silentSinceMs = 0;

  constructor(path: string) {
    this.path = path;
    this.startedAtMs = nowMs();
  }

  get waitedMs(): number {
    return nowMs() - this.startedAtMs;
  }

  /** Returns the holder of the lock, or null if it has none or is stale. */
  async findUser(found: FoundLock): Promise<WatchedUser | null> {
    const user = heldHere.has(this.path)
      ? visibleHolder(process.pid, true)
      : findLockHolder(this.path, found);
    if (user === null) return null;
    if (user.isCertain) return { ...user, lives: true };
    const ended = user.isGuarded ? await hasHolderExited(this.path) : null;
    if (ended === true) return null;
    this.note(found, ended === false);
    if (nowMs() - this.silentSinceMs >= SILENCE_MS) return null;
    return { ...user, lives: this.lives };
  }

  private note(found: FoundLock, lives: boolean): void {
    const { last } = this;
    this.last = found;
    const isSame = last !== null && last.text === found.text;
    const isTouched = isSame && last.modifiedMs !== found.modifiedMs;
    if (!isSame || isTouched || lives) this.silentSinceMs = nowMs();
    this.lives = lives || isTouched || (isSame && this.lives);
  }
}
