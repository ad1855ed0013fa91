/**
 * Deletes files and directories that were renamed for deletion, after a delay and without blocking the event loop.
 *
 * Freeing a file's pages takes 70 us per megabyte on tmpfs (85 ms for a topic of 1.2 GB), and making a rename durable
 * takes an fsync. Both run asynchronously, one at a time, to leave the disk free for other work. Small files are
 * removed synchronously, with a limit per tick.
 *
 * Invariant: a log's files are deleted only after the rename of its directory is durable. Otherwise a crash could
 * restore a partly deleted log. Only a broker's files are deleted: a user's files in a log's directory are kept.
 */

import type { BrokerLogger } from '../../../base/logger.ts';
import type { Disk } from '../disk.ts';
import { isPartitionFile } from '../file-names.ts';
import { isBrokerEntry, isDesktopFile, isForeignFolder } from '../foreign-entries.ts';
import type { LogDirectory } from '../log-directory.ts';
import { DIRECTORY, type FileOwner, flushOf, rootOf, type Task } from './task.ts';
import type { Lane, TaskRunner } from './task-runner.ts';

type Waiting = {
  readonly deadlineMs: number;
  readonly directory: LogDirectory;
  readonly path: string;
  readonly isDirectory: boolean;
  /** The log whose directory must be fsynced before the file is removed. */
  readonly owner: FileOwner | undefined;
};

const SMALL_BYTES_MAX = 256 * 1024;
/** Maximum number of files and directories processed per tick. Each takes 5 to 20 us. */
const STEPS_PER_TICK_MAX = 60;

export class Deletions {
  private readonly disk: Disk;
  private readonly logger: Pick<BrokerLogger, 'warn'>;
  private readonly lane: Lane;
  private waiting: Waiting[] = [];
  private nextDueAtMs: number = Infinity;
  private stepCount = 0;

  constructor(runner: TaskRunner, logger: Pick<BrokerLogger, 'warn'>) {
    this.logger = logger;
    this.disk = runner.host.disk;
    this.lane = runner.newLane();
  }

  /**
   * Schedules `path` for deletion at `deadlineMs`. The delay lets in-flight reads finish and lets an operator rescue
   * the files.
   */
  add(
    directory: LogDirectory,
    path: string,
    isDirectory: boolean,
    deadlineMs: number,
    owner?: FileOwner,
  ): void {
    this.waiting.push({ deadlineMs, directory, path, isDirectory, owner });
    this.nextDueAtMs = Math.min(this.nextDueAtMs, deadlineMs);
  }

  /** Makes all scheduled deletions due now. */
  makeAllDue(nowMs: number): void {
    this.waiting = this.waiting.map((one) => ({ ...one, deadlineMs: nowMs }));
    if (this.waiting.length > 0) this.nextDueAtMs = nowMs;
  }

  nextDeadlineMs(): number {
    if (this.lane.isEmpty) return this.nextDueAtMs;
    return this.lane.isDue ? 0 : Infinity;
  }

  advance(nowMs: number): void {
    if (nowMs >= this.nextDueAtMs) this.takeDue(nowMs);
    this.stepCount = 0;
    this.lane.advance();
  }

  private takeDue(nowMs: number): void {
    const due = this.waiting.filter(({ deadlineMs }) => deadlineMs <= nowMs);
    this.waiting = this.waiting.filter(({ deadlineMs }) => deadlineMs > nowMs);
    this.nextDueAtMs = this.waiting.reduce((first, it) => Math.min(first, it.deadlineMs), Infinity);
    for (const logDirectory of new Set(due.map(({ directory }) => directory))) {
      const own = due.filter(({ directory }) => directory === logDirectory);
      this.lane.add(this.removeAll(own), {
        logDirectory,
        doing: `deleting files in ${logDirectory.path}`,
      });
    }
  }

  private *removeAll(due: readonly Waiting[]): Task {
    const root = due[0]!.directory;
    if (due.some(({ isDirectory }) => isDirectory)) yield flushOf(rootOf(root), DIRECTORY);
    for (const owner of new Set(due.flatMap((it) => it.owner ?? [])))
      yield flushOf(owner, DIRECTORY);
    const { disk } = this;
    for (const { path, isDirectory } of due) {
      // The size of a single file is unknown, and it may be a segment.
      const files = isDirectory ? listRemovable(disk, path) : [{ path, sizeBytes: Infinity }];
      if (files === null) continue;
      for (const file of files) {
        if (++this.stepCount >= STEPS_PER_TICK_MAX) yield 'slice';
        if (!disk.exists(file.path) && !disk.isLink?.(file.path)) continue;
        if (file.sizeBytes <= SMALL_BYTES_MAX) disk.remove(file.path);
        else yield { kind: 'remove', path: file.path };
      }
      if (!isDirectory) continue;
      if (++this.stepCount >= STEPS_PER_TICK_MAX) yield 'slice';
      finishRemoval(disk, path, this.logger);
    }
  }
}

type RemovableFile = { readonly path: string; readonly sizeBytes: number };

/** Lists the files to remove from a `-delete` directory before `finishRemoval`. Returns null if it is missing or a user's. */
export function listRemovable(disk: Disk, directory: string): RemovableFile[] | null {
  if (!disk.exists(directory)) return null;
  const entries = disk.list(directory, isPartitionFile);
  if (isForeignFolder(directory.slice(directory.lastIndexOf('/') + 1), entries)) return null;
  const own = entries.filter(isBrokerEntry);
  const others = entries.filter((it) => !isBrokerEntry(it));
  // Desktop files go first, because alone they would make the directory look like a user's after a crash.
  const goesWhole = others.length > 0 && others.every(isDesktopFile) && !disk.isLink?.(directory);
  return (goesWhole ? [...others, ...own] : own).map(({ name, sizeBytes }) => {
    return { path: `${directory}/${name}`, sizeBytes };
  });
}

/**
 * Removes a `-delete` directory whose log is gone, or only the link to it. A directory in which a user's files remain
 * becomes stray, because Apache Kafka would delete it, and its former name may belong to a new log.
 */
export function finishRemoval(
  disk: Disk,
  directory: string,
  logger: Pick<BrokerLogger, 'warn'>,
): void {
  if (!disk.exists(directory)) return;
  const left = disk.list(directory, () => false).find((it) => !isBrokerEntry(it));
  if (left === undefined || disk.isLink?.(directory)) {
    disk.removeDirectory(directory);
    return;
  }
  const stray = directory.replace(/-delete$/, '-stray');
  disk.rename(directory, stray);
  logger.warn(
    `The directory of a deleted log had files that are not a broker's, such as ${left.name}. They are kept in ${stray}.`,
  );
}
