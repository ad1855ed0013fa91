/**
 * Long work is a generator that yields what it needs as data. Its driver decides whether that blocks: `runBlocking` runs
 * it to its end, and a `Lane` of `task-runner.ts` in slices between other work.
 *
 * In a lane, anything can change at a `yield`. A task that has chosen a segment to delete, for example, must check after an
 * fsync that no truncation has removed it. A task may also call the disk itself, and need not catch the errors.
 */
import { assert } from '../../../base/assert.ts';
import { type Disk, flushFileSync } from '../disk.ts';
import type { FilePool, LogFile } from '../file-pool.ts';
import type { LogDirectory } from '../log-directory.ts';

/** A log, or a whole log directory. `directory` is read when an fsync starts, because a move renames it. */
export type FileOwner = {
  readonly logDirectory: LogDirectory;
  readonly directory: string;
  readonly isDeleted: boolean;
};

/** `file` is a segment's file, or a name in the owner's directory. A file that does not exist is skipped. */
export type FlushTarget = { readonly owner: FileOwner; readonly file: LogFile | string };

/** The name of the owner's directory itself. */
export const DIRECTORY = '.';

export type Transfer = {
  /** A read resumes the task with the number of bytes that it has put into `bytes`. */
  readonly kind: 'read' | 'write';
  readonly file: LogFile;
  readonly positionBytes: number;
  readonly bytes: Buffer;
};

export type Need =
  /** The estimated microseconds of the last step, which count towards the tick's budget. */
  | number
  /** The end of a slice, whatever the budget. The owner of the lane decides when the next one runs. */
  | 'slice'
  /** A condition to wait for. */
  | (() => boolean)
  | Transfer
  | { readonly kind: 'remove'; readonly path: string }
  /** Fsyncs in any order. Afterwards, each target is durable unless its owner is deleted or offline. */
  | { readonly kind: 'flush'; readonly targets: readonly FlushTarget[] };

export type Task<Result = void> = Generator<Need, Result, number>;

export function rootOf(logDirectory: LogDirectory): FileOwner {
  return { logDirectory, directory: logDirectory.path, isDeleted: false };
}

export function targetsOf(owner: FileOwner, ...files: (LogFile | string)[]): FlushTarget[] {
  return files.map((file) => ({ owner, file }));
}

export function flushOf(owner: FileOwner, ...files: (LogFile | string)[]): Need {
  return { kind: 'flush', targets: targetsOf(owner, ...files) };
}

/** Runs a task to its end, for startup, shutdown and offline tools. Throws on an I/O error. */
export function runBlocking<Result>(
  { disk, files }: { readonly disk: Disk; readonly files: Pick<FilePool, 'use'> },
  task: Task<Result>,
): Result {
  for (let readBytes = 0; ; ) {
    const { done, value: need } = task.next(readBytes);
    if (done) return need;
    if (typeof need === 'function') assert(need(), 'a blocking task has nothing to wait for');
    if (typeof need !== 'object') continue;
    if (need.kind === 'flush') for (const target of need.targets) flushSync(disk, target);
    else if (need.kind === 'remove') disk.remove(need.path);
    else if (need.kind === 'write')
      disk.writeSync(files.use(need.file), need.positionBytes, need.bytes);
    else readBytes = disk.readSync(files.use(need.file), need.positionBytes, need.bytes);
  }
}

export function flushSync(disk: Disk, { owner, file }: FlushTarget): void {
  if (file === DIRECTORY) disk.flushDirectorySync(owner.directory);
  else flushFileSync(disk, typeof file === 'string' ? `${owner.directory}/${file}` : file.path);
}
