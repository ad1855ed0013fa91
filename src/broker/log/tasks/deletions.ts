/**
 * Deletes files and directories that were renamed for deletion, after a delay and without blocking the event loop.
 *
 * Freeing a file's pages takes 70 us per megabyte on tmpfs (85 ms for a topic of 1.2 GB), and making a rename durable
 * takes an fsync. Both run asynchronously, one at a time, to leave the disk free for other work. Small files are
 * removed synchronously, with a limit per tick.
 *
 * Invariant: a log's files are deleted only after the rename of its directory is durable. Otherwise a crash could
 * restore a partly deleted log.
 */

import type { Disk } from '../disk.ts';
import { isPartitionFile } from '../file-names.ts';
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
  /** Whether startup has found a partition directory that is a symbolic link. */
  hasLinks = false;
  private readonly disk: Disk;
  private readonly lane: Lane;
  private waiting: Waiting[] = [];
  private nextDueAtMs: number = Infinity;
  private stepCount = 0;

  constructor(runner: TaskRunner) {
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
    const entries = this.hasLinks
      ? this.disk.list(root.path, (name) => name.endsWith('-delete'))
      : [];
    const links = new Set(
      entries.filter((it) => it.linksToDirectory).map(({ name }) => `${root.path}/${name}`),
    );
    const { disk } = this;
    for (const { path, isDirectory } of due) {
      // The size of a single file is unknown, and it may be a segment.
      const steps = isDirectory
        ? removalSteps(disk, path, links.has(path))
        : [{ path, isDirectory, sizeBytes: Infinity }];
      for (const step of steps) {
        if (++this.stepCount >= STEPS_PER_TICK_MAX) yield 'slice';
        if (!disk.exists(step.path)) continue;
        if (step.isDirectory) disk.removeDirectory(step.path);
        else if (step.sizeBytes <= SMALL_BYTES_MAX) disk.remove(step.path);
        else yield { kind: 'remove', path: step.path };
      }
    }
  }
}

type RemovalStep = {
  readonly path: string;
  readonly isDirectory: boolean;
  readonly sizeBytes: number;
};

/** Lists what must be removed with a log's directory, contents first. A link's target may hold a user's own files, which stay. */
export function* removalSteps(
  disk: Disk,
  directory: string,
  isLink: boolean,
): Generator<RemovalStep> {
  if (!disk.exists(directory)) return;
  for (const { name, isDirectory, sizeBytes } of disk.list(directory)) {
    const path = `${directory}/${name}`;
    if (isLink && (isDirectory || !isPartitionFile(name))) continue;
    if (isDirectory) yield* removalSteps(disk, path, false);
    else yield { path, isDirectory, sizeBytes };
  }
  yield { path: directory, isDirectory: !isLink, sizeBytes: Infinity };
}
