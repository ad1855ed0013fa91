/**
 * What the FileStream sink writes to: a file, a named pipe or standard output. No call blocks a thread of libuv's pool,
 * which the whole process shares and which a pipe without a reader would occupy for ever.
 */
import { constants } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { type Backoff, backoffMs } from '../../../base/backoff.ts';
import { messageOf } from '../../../base/error-message.ts';
import { SerialQueue } from '../../../platform/serial-queue.ts';
import { sleep } from '../../../platform/timers.ts';
import { ConnectError, RetriableError } from '../../data/errors.ts';
import type { TaskContext } from '../../data/plugin.ts';

export type LineOutput = {
  /** Writes whole lines, and resolves when the operating system has them. */
  write(lines: Buffer): Promise<void>;
  close(): Promise<void>;
};

const { O_APPEND, O_CREAT, O_NONBLOCK = 0, O_RDONLY, O_WRONLY } = constants;
const PIPE_BACKOFF: Backoff = { initialMs: 1, maxMs: 200 };
/** The number of waits, about five seconds, after which a pipe that nothing reads is logged. */
const WAITS_BEFORE_WARNING = 32;
const LF = Buffer.from('\n');

/** A pipe takes a long write in pieces, so the tasks on one path take turns to keep their lines apart. */
const turnsByPath = new Map<string, { readonly queue: SerialQueue; userCount: number }>();

export const standardOutput: LineOutput = {
  write: (lines) =>
    new Promise((done, fail) => {
      process.stdout.write(lines, (error) => (error ? fail(error) : done()));
    }),
  close: async () => {},
};

export class FileOutput implements LineOutput {
  readonly #path: string;
  readonly #key: string;
  readonly #context: TaskContext;
  readonly #turns: { readonly queue: SerialQueue; userCount: number };
  /** Null while the path is a named pipe without a reader. */
  #file: FileHandle | null;

  private constructor(path: string, file: FileHandle | null, context: TaskContext) {
    this.#path = path;
    this.#key = resolve(path);
    this.#file = file;
    this.#context = context;
    this.#turns = turnsByPath.get(this.#key) ?? { queue: new SerialQueue(), userCount: 0 };
    this.#turns.userCount++;
    turnsByPath.set(this.#key, this.#turns);
  }

  static async open(path: string, context: TaskContext): Promise<FileOutput> {
    const output = new FileOutput(path, await openForAppending(path), context);
    try {
      // A crash or a full disk may have cut the last line, which must not swallow the record that follows it.
      if ((await output.#file?.stat())?.isFile())
        await output.#turns.queue.run(() => output.#endLastLine());
      return output;
    } catch (error) {
      await output.close();
      throw error;
    }
  }

  async write(lines: Buffer): Promise<void> {
    this.#file ??= await openForAppending(this.#path);
    if (this.#file === null) throw new RetriableError(`the named pipe ${this.#path} has no reader`);
    await this.#turns.queue.run(() => this.#writeAll(lines));
  }

  async close(): Promise<void> {
    if (--this.#turns.userCount === 0) turnsByPath.delete(this.#key);
    await this.#file?.close();
  }

  async #endLastLine(): Promise<void> {
    // The worker may have the right to write the file, but not to read it.
    const reader = await open(this.#path, O_RDONLY | O_NONBLOCK).catch(() => null);
    if (reader === null) return;
    try {
      const { size } = await reader.stat();
      const last = Buffer.from(LF);
      if (size > 0) await reader.read(last, 0, 1, size - 1);
      if (!last.equals(LF)) await this.#writeAll(LF);
    } finally {
      await reader.close();
    }
  }

  /** A pipe stays open when its reader leaves, so that the next reader receives the bytes that are still in it. */
  async #writeAll(bytes: Buffer): Promise<void> {
    const { signal, log } = this.#context;
    for (let at = 0, waits = 0; at < bytes.length; ) {
      signal.throwIfAborted();
      try {
        at += (await this.#file!.write(bytes, at)).bytesWritten;
        waits = 0;
      } catch (cause) {
        const { code } = cause as NodeJS.ErrnoException;
        if (code !== 'EAGAIN' && code !== 'EPIPE')
          throw new ConnectError(`cannot write ${this.#path}: ${messageOf(cause)}`, { cause });
        if (++waits === WAITS_BEFORE_WARNING)
          log.warn(`nothing reads the named pipe ${this.#path}, retrying`);
        await sleep(backoffMs(PIPE_BACKOFF, waits), signal);
      }
    }
  }
}

/** Returns null for a named pipe without a reader. */
async function openForAppending(path: string): Promise<FileHandle | null> {
  let file: FileHandle | undefined;
  try {
    file = await open(path, O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK);
    // Windows opens a directory too.
    if ((await file.stat()).isDirectory()) throw new Error(`${path} is a directory`);
    return file;
  } catch (cause) {
    await file?.close();
    if ((cause as NodeJS.ErrnoException).code === 'ENXIO' && (await stat(path)).isFIFO())
      return null;
    throw new ConnectError(`Couldn't find or create file '${path}' for FileStreamSinkTask`, {
      cause,
    });
  }
}
