/**
 * A Disk on which renames and removals succeed even while a file is open elsewhere.
 *
 * Windows refuses to replace, rename or remove a file that another process has open (virus scanners and the indexer open
 * every new file), and to rename a directory that contains an open file. The log cannot wait in the middle of a
 * truncation or an election, and the event loop must not sleep, which rules out retry loops such as graceful-fs has.
 * A refused change is therefore written to a journal (`pending-changes.ts`) and retried in later ticks. Until then this
 * class translates paths, so the caller sees the directory as if the change had been made, also after a crash.
 *
 * While nothing is pending, every call goes straight to the underlying disk.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import { isSharingViolation } from '../../../platform/files/sharing-violation.ts';
import { sleep } from '../../../platform/timers.ts';
import type { BatchChecks, UncheckedLog } from '../../log/batch-checks.ts';
import type { Disk, DiskCompletion, FileHandle, FileInfo } from '../../log/disk.ts';
import { nameOf, parentOf } from './disk-paths.ts';
import {
  isAbsent,
  JOURNAL_FILE,
  type JournalEntry,
  type PendingChange,
  PendingChanges,
  targetOf,
} from './pending-changes.ts';

/** The delay between retries of a refused rename or removal doubles from `RETRY_MS_MIN` to `RETRY_MS_MAX`. */
const RETRY_MS_MIN = 10;
const RETRY_MS_MAX = 5000;
const RETRIES_PER_TICK_MAX = 64;
/** How long a directory rename may stay blocked before the broker closes its own idle files in that directory. */
const CLOSE_OWN_FILES_AFTER_MS = 1000;
const WARN_AFTER_MS = 30_000;
/**
 * How long shutdown retries pending renames and removals. It exceeds `CLOSE_OWN_FILES_AFTER_MS`, so that a rename
 * blocked by the broker's own files also completes.
 */
const SHUTDOWN_WAIT_MS = 2000;
const SHUTDOWN_RETRY_MS = 20;

export type DeferringDiskOptions = {
  /** The log directories. Paths outside them are passed through. */
  readonly roots: readonly string[];
  readonly nowMs: () => number;
  readonly logger: Pick<BrokerLogger, 'warn'>;
};

type Retry = { readonly sinceMs: number; dueMs: number; hasWarned: boolean };

/**
 * Wraps a disk so that it honors the journal of pending changes that a stopped broker may have left. Offline tools use
 * it.
 */
export function withPendingChanges(disk: Disk, roots: readonly string[]): DeferringDisk {
  return new DeferringDisk(disk, { roots, nowMs: () => 0, logger: { warn: () => {} } });
}

export class DeferringDisk implements Disk {
  readonly openFilesMax: number;
  private readonly disk: Disk;
  private readonly options: DeferringDiskOptions;
  /** The log directories, longest path first, because one may contain another. */
  private readonly roots: readonly string[];
  /** The pending changes of each log directory. They are loaded on first use, after the directory has been locked. */
  private readonly changesByRoot: Map<string, PendingChanges> = new Map();
  private readonly retries: WeakMap<PendingChange, Retry> = new WeakMap();
  /** The on-disk path of each open file. `pathByRemoveId` holds that of each asynchronous removal in flight. */
  private readonly pathByFile: Map<FileHandle, string> = new Map();
  private readonly pathByRemoveId: Map<number, string> = new Map();
  private closeIdleFile: () => boolean = () => false;

  constructor(disk: Disk, options: DeferringDiskOptions) {
    this.openFilesMax = disk.openFilesMax;
    this.disk = disk;
    this.options = options;
    this.roots = [...options.roots].sort((a, b) => b.length - a.length);
  }

  set closeOne(close: () => boolean) {
    this.closeIdleFile = close;
    this.disk.closeOne = close;
  }

  /** Tries all pending renames and removals without waiting, for offline tools. The next startup completes the rest. */
  finish(): void {
    for (const root of this.roots) this.finishRoot(this.changesOf(root)!);
  }

  /**
   * Retries the pending renames and removals for up to 2 s during a clean shutdown, because a virus scanner is likely
   * to have opened the checkpoint files that were just written. Logs a warning for each log directory that still has
   * pending changes, which Apache Kafka would misread. Never rejects.
   */
  async shutDown(): Promise<void> {
    const { nowMs, logger } = this.options;
    const deadlineMs = nowMs() + SHUTDOWN_WAIT_MS;
    // A directory whose journal could not be loaded is offline, and is not listed here.
    let left = [...this.changesByRoot.values()];
    for (;;) {
      left = left.filter((changes) => !this.finishRoot(changes));
      if (left.length === 0 || nowMs() >= deadlineMs) break;
      await sleep(SHUTDOWN_RETRY_MS);
    }
    for (const changes of left) {
      const [first] = changes.values();
      if (first === undefined) continue;
      logger.warn(
        `${changes.root}/${JOURNAL_FILE} still lists renames or removals, such as that of ${first.path}. ` +
          'The next startup completes them. Until then, do not change the log directory or hand it to Apache Kafka.',
      );
    }
  }

  open(path: string, create: boolean): FileHandle {
    const open = (physical: string): FileHandle => {
      const file = this.disk.open(physical, create);
      this.pathByFile.set(file, physical);
      return file;
    };
    if (!create) return open(this.resolve(path));
    return this.create(path, open, (spare) => this.disk.close(this.disk.open(spare, true)));
  }

  close(file: FileHandle): void {
    this.pathByFile.delete(file);
    this.disk.close(file);
  }

  makeDirectory(path: string): void {
    const make = (physical: string): void => this.disk.makeDirectory(physical);
    this.create(path, make, make);
  }

  list(path: string, measured: (name: string) => boolean = () => true): FileInfo[] {
    const changes = this.changesOf(path);
    if (changes === null || changes.size === 0) return this.disk.list(path, measured);
    const physical = changes.resolve(path);
    const logicalName = (name: string): string | null => {
      const change = changes.find(`${physical}/${name}`);
      if (change === undefined) return name;
      return change.kind === 'rename' ? change.name : null;
    };
    const entries = this.disk.list(physical, (physicalName) => {
      const name = logicalName(physicalName);
      return name !== null && measured(name);
    });
    return entries.flatMap((entry) => {
      const name = logicalName(entry.name);
      return name === null ? [] : [{ ...entry, name }];
    });
  }

  rename(from: string, to: string): void {
    const { disk } = this;
    const changes = this.changesOf(from);
    if (changes === null || parentOf(from) !== parentOf(to)) {
      disk.rename(this.resolveSettled(from), this.resolveSettled(to));
      return;
    }
    changes.checkWritable();
    const source = changes.resolve(from);
    const target = changes.resolveParents(to);
    const isFree = !changes.involves(source) && !changes.involves(target);
    // Try the rename directly if no pending change involves it, or if the source is missing and the disk must throw.
    if (isFree || !disk.exists(source)) {
      if (succeeds(() => disk.rename(source, target))) return;
    }
    const replaced = changes.resolve(to);
    const entries: JournalEntry[] = [];
    if (replaced !== source && disk.exists(replaced)) {
      entries.push({ kind: 'remove', path: replaced });
    }
    if (source === target) entries.push({ kind: 'done', path: source });
    else entries.push({ kind: 'rename', path: source, name: nameOf(to) });
    changes.record(entries);
  }

  remove(path: string): void {
    this.removeOrDefer(path, 'remove');
  }

  removeDirectory(path: string): void {
    this.removeOrDefer(path, 'removeDirectory');
  }

  requestRemove(path: string, removeId: number): void {
    const changes = this.changesOf(path);
    const physical = this.resolve(path);
    if (changes?.find(physical) !== undefined) changes.record([{ kind: 'remove', path: physical }]);
    this.disk.requestRemove(physical, removeId);
    this.pathByRemoveId.set(removeId, physical);
  }

  writeFileAtomic(path: string, content: Uint8Array, durable: boolean): void {
    const changes = this.changesOf(path);
    if (changes === null) {
      this.disk.writeFileAtomic(path, content, durable);
      return;
    }
    changes.checkWritable();
    const home = changes.resolveParents(path);
    const isFree = !changes.involves(home) && !changes.involves(`${home}.tmp`);
    if (isFree && succeeds(() => this.disk.writeFileAtomic(home, content, durable))) return;
    const temporary = `${path}.tmp`;
    if (this.exists(temporary)) this.remove(temporary);
    const file = this.open(temporary, true);
    try {
      this.writeSync(file, 0, content);
      // Fsync the content first, because a deferred rename becomes durable as soon as it is in the journal.
      this.flushSync(file);
    } finally {
      this.close(file);
    }
    this.rename(temporary, path);
    if (durable) this.flushDirectorySync(parentOf(path));
  }

  takeCompletions(): readonly DiskCompletion[] {
    let completions = this.disk.takeCompletions();
    if (this.pathByRemoveId.size > 0) completions = completions.map((it) => this.onCompleted(it));
    for (const changes of this.changesByRoot.values()) {
      if (changes.size > 0) this.retry(changes, false);
    }
    return completions;
  }

  /**
   * Starts the recovery worker threads. Returns null while a rename or removal is pending, because the workers open
   * files directly and would not see that change.
   */
  startChecks(logs: readonly UncheckedLog[], threadsMax: number): BatchChecks | null {
    if ([...this.changesByRoot.values()].some(({ size }) => size > 0)) return null;
    return this.disk.startChecks?.(logs, threadsMax) ?? null;
  }

  ignoresCase(directory: string): boolean {
    return this.disk.ignoresCase?.(directory) === true;
  }

  exists(path: string): boolean {
    return this.disk.exists(this.resolve(path));
  }

  isLink(path: string): boolean {
    return this.disk.isLink?.(this.resolve(path)) === true;
  }

  readFile(path: string): Buffer | null {
    return this.disk.readFile(this.resolve(path));
  }

  requestFlushDirectory(path: string, flushId: number): void {
    this.disk.requestFlushDirectory(this.resolve(path), flushId);
  }

  flushDirectorySync(path: string): void {
    this.disk.flushDirectorySync(this.resolve(path));
  }

  sizeBytes(file: FileHandle): number {
    return this.disk.sizeBytes(file);
  }

  write(file: FileHandle, position: number, buffers: readonly Uint8Array[], id: number): boolean {
    return this.disk.write(file, position, buffers, id);
  }

  writeSync(file: FileHandle, positionBytes: number, buffer: Uint8Array): void {
    this.disk.writeSync(file, positionBytes, buffer);
  }

  readSync(file: FileHandle, positionBytes: number, target: Uint8Array): number {
    return this.disk.readSync(file, positionBytes, target);
  }

  tryRead(file: FileHandle, positionBytes: number, target: Uint8Array): number | null {
    return this.disk.tryRead(file, positionBytes, target);
  }

  requestRead(file: FileHandle, positionBytes: number, target: Uint8Array, readId: number): void {
    this.disk.requestRead(file, positionBytes, target, readId);
  }

  requestFlush(file: FileHandle, flushId: number): void {
    this.disk.requestFlush(file, flushId);
  }

  flushSync(file: FileHandle): void {
    this.disk.flushSync(file);
  }

  truncate(file: FileHandle, sizeBytes: number): void {
    this.disk.truncate(file, sizeBytes);
  }

  totalSpaceBytes(path: string): number {
    return this.disk.totalSpaceBytes(path);
  }

  usableSpaceBytes(path: string): number {
    return this.disk.usableSpaceBytes(path);
  }

  private changesOf(path: string): PendingChanges | null {
    const root = this.roots.find((it) => path === it || isBelow(path, it));
    if (root === undefined) return null;
    let changes = this.changesByRoot.get(root);
    if (changes === undefined) {
      changes = new PendingChanges(this.disk, root);
      this.changesByRoot.set(root, changes);
      while (this.retry(changes, true));
    }
    return changes;
  }

  /**
   * Retries the pending renames and removals of one log directory, and removes its journal if none are left. Returns
   * true if the journal is gone.
   */
  private finishRoot(changes: PendingChanges): boolean {
    while (this.retry(changes, true));
    return changes.removeEmptyJournal();
  }

  private resolve(path: string): string {
    return this.changesOf(path)?.resolve(path) ?? path;
  }

  /**
   * Resolves a path for a move to another directory, which cannot be deferred. Throws as Windows does if a pending change
   * involves the path. Startup would take a rename whose source has moved away as done, and keep the file that it replaces.
   */
  private resolveSettled(path: string): string {
    const changes = this.changesOf(path);
    if (changes === null) return path;
    const home = changes.resolveParents(path);
    if (!changes.involves(home)) return home;
    const message = `EBUSY: a rename or removal of ${path} is pending`;
    throw Object.assign(new Error(message), { code: 'EBUSY' });
  }

  /** Opens or creates `path`. If a pending change still occupies that name on disk, the file gets a temporary name. */
  private create<Result>(
    path: string,
    open: (physical: string) => Result,
    makeSpare: (spare: string) => void,
  ): Result {
    const changes = this.changesOf(path);
    if (changes === null || path === changes.root) return open(path);
    changes.checkWritable();
    const physical = changes.resolve(path);
    let refusal: unknown = null;
    if (!isAbsent(physical)) {
      try {
        return open(physical);
      } catch (error) {
        // On Windows, a removed file may block its name until its last handle is closed; use a temporary name in that
        // case.
        if (!isSharingViolation(error) || this.disk.exists(physical)) throw error;
        refusal = error;
      }
    }
    const spare = changes.temporaryPath(parentOf(physical));
    try {
      makeSpare(spare);
    } catch (error) {
      throw refusal ?? error;
    }
    changes.record([{ kind: 'rename', path: spare, name: nameOf(path) }]);
    return open(spare);
  }

  private removeOrDefer(path: string, kind: 'remove' | 'removeDirectory'): void {
    const { disk } = this;
    const changes = this.changesOf(path);
    if (changes === null) {
      disk[kind](path);
      return;
    }
    changes.checkWritable();
    const physical = changes.resolve(path);
    if (!changes.involves(physical)) {
      try {
        disk[kind](physical);
        if (!disk.exists(physical)) return;
      } catch (error) {
        const { code } = error as { code?: string };
        const holdsRemovedFiles = code === 'ENOTEMPTY' && this.list(path).length === 0;
        if (!isSharingViolation(error) && !holdsRemovedFiles) throw error;
      }
    }
    changes.record([{ kind, path: physical }]);
  }

  /**
   * Handles the completion of an asynchronous removal. If the file still exists because another program has it open,
   * the removal is journaled for a retry and reported as successful. Other completions are returned unchanged.
   */
  private onCompleted(completion: DiskCompletion): DiskCompletion {
    if (completion.kind !== 'removed') return completion;
    const path = this.pathByRemoveId.get(completion.removeId)!;
    this.pathByRemoveId.delete(completion.removeId);
    const changes = this.changesOf(path);
    const { error } = completion;
    if (changes === null || (error !== null && !isSharingViolation(error))) return completion;
    try {
      const isLeft = changes.find(path) === undefined && this.disk.exists(path);
      if (isLeft) changes.record([{ kind: 'remove', path }]);
      return { ...completion, error: null };
    } catch (journalError) {
      return { ...completion, error: journalError as Error };
    }
  }

  /**
   * Retries the pending renames and removals that are due, or all of them if `isUrgent`. Returns true if any succeeded.
   */
  private retry(changes: PendingChanges, isUrgent: boolean): boolean {
    const nowMs = this.options.nowMs();
    const done: JournalEntry[] = [];
    let count = 0;
    try {
      changes.checkWritable();
      for (const change of changes.values()) {
        const retry = this.retryOf(change, nowMs);
        if (!isUrgent && nowMs < retry.dueMs) continue;
        retry.dueMs = nowMs + Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, nowMs - retry.sinceMs));
        const isApplied = !this.mustWait(changes, change) && this.tryApply(changes, change, nowMs);
        if (isApplied) done.push(...changes.doneEntries(change));
        if (++count >= RETRIES_PER_TICK_MAX && !isUrgent) break;
      }
      if (done.length > 0) changes.record(done);
    } catch {
      // The journal could not be written. The next change in this log directory throws and takes the directory offline.
      return false;
    }
    return done.length > 0;
  }

  /**
   * Returns whether `change` must wait for another pending change, or an asynchronous removal, that involves its paths.
   */
  private mustWait(changes: PendingChanges, change: PendingChange): boolean {
    const removing = [...this.pathByRemoveId.values()];
    if (removing.some((path) => path === change.path || isBelow(path, change.path))) return true;
    if (changes.hasChangesBelow(change.path)) return true;
    // Do not remove a file that a pending rename will replace, so that other programs never find it missing.
    if (change.kind === 'remove') return changes.isTarget(change.path);
    if (change.kind !== 'rename') return false;
    const target = targetOf(change);
    const occupant = changes.find(target);
    return removing.includes(target) || (occupant !== undefined && occupant.kind !== 'remove');
  }

  private tryApply(changes: PendingChanges, change: PendingChange, nowMs: number): boolean {
    const { disk } = this;
    const waitedMs = nowMs - this.retryOf(change, nowMs).sinceMs;
    try {
      if (change.kind === 'rename') {
        if (waitedMs >= CLOSE_OWN_FILES_AFTER_MS) this.closeFilesOf(change);
        disk.rename(change.path, targetOf(change));
        return true;
      }
      if (disk.exists(change.path)) disk[change.kind](change.path);
      return !disk.exists(change.path);
    } catch (error) {
      this.warnIfStuck(changes, change, nowMs, error as Error);
      return false;
    }
  }

  private warnIfStuck(
    changes: PendingChanges,
    change: PendingChange,
    nowMs: number,
    error: Error,
  ): void {
    // If a rename replaces a file, measure how long that file has been blocked. The rename's own age would never reach
    // the warning threshold, because every rewrite of a checkpoint starts a new pending rename.
    const replaced = change.kind === 'rename' ? changes.find(targetOf(change)) : undefined;
    const stuck = replaced ?? change;
    const retry = this.retryOf(stuck, nowMs);
    if (retry.hasWarned || nowMs - retry.sinceMs < WARN_AFTER_MS) return;
    retry.hasWarned = true;
    const verb = change.kind === 'rename' ? 'rename' : 'remove';
    this.options.logger.warn(
      `Cannot ${replaced === undefined ? verb : 'replace'} ${stuck.path}: another program may have it open. ` +
        `The broker continues and keeps retrying. ${error.message}`,
    );
  }

  private retryOf(change: PendingChange, nowMs: number): Retry {
    return getOrMake(this.retries, change, () => ({
      sinceMs: nowMs,
      dueMs: nowMs,
      hasWarned: false,
    }));
  }

  /**
   * Closes the broker's idle files until none is open in the directory to be renamed. They are reopened on next use.
   */
  private closeFilesOf({ path }: PendingChange): void {
    const files = [...this.pathByFile].filter(([, open]) => isBelow(open, path));
    while (files.some(([file]) => this.pathByFile.has(file)) && this.closeIdleFile());
  }
}

function isBelow(path: string, directory: string): boolean {
  return path[directory.length] === '/' && path.startsWith(directory);
}

/** Runs `action` and returns true. Returns false on a Windows sharing violation, and rethrows any other error. */
function succeeds(action: () => void): boolean {
  try {
    action();
    return true;
  } catch (error) {
    if (isSharingViolation(error)) return false;
    throw error;
  }
}
