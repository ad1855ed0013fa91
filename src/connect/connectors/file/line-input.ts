/** What the FileStream source reads: a file that may still grow or not exist yet, a named pipe, or standard input. */
import { constants, createReadStream, fstatSync } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { isatty, ReadStream } from 'node:tty';
import type { BrokerLogger } from '../../../base/logger.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { ConnectError } from '../../data/errors.ts';

export type LineInput = {
  /** Returns up to `sizeBytes` bytes at `position`, and none if there are none yet. It never waits for new data. */
  read(position: number, sizeBytes: number): Promise<Buffer>;
  /** Whether a position identifies a byte after a restart too. */
  readonly isSeekable: boolean;
  /** Called at the end of the input. Returns true if the path now has other content, which must be read from position 0. */
  startsOver(position: number): Promise<boolean>;
  close(): Promise<void>;
};

const NO_BYTES = Buffer.alloc(0);
/** How often an idle task checks whether its file was rotated or truncated. */
const CHECK_INTERVAL_MS = 1000;

export class FileInput implements LineInput {
  private readonly path: string;
  private readonly log: BrokerLogger;
  private file: FileHandle | null = null;
  private pipe: StreamWindow | null = null;
  private scratch: Buffer = NO_BYTES;
  private hasWarned = false;
  private nextCheckMs = 0;

  constructor(path: string, log: BrokerLogger) {
    this.path = path;
    this.log = log;
  }

  get isSeekable(): boolean {
    return this.pipe === null;
  }

  async read(position: number, sizeBytes: number): Promise<Buffer> {
    const { path } = this;
    if (this.scratch.length < sizeBytes) this.scratch = Buffer.allocUnsafe(sizeBytes);
    try {
      this.file ??= await this.open();
      if (this.pipe === null) return await this.readFile(this.file, sizeBytes, position);
      return this.pipe.advance(position, await this.readFile(this.file, sizeBytes, null));
    } catch (cause) {
      const { code, message } = cause as NodeJS.ErrnoException;
      if (code === 'EAGAIN') return this.pipe?.advance(position, NO_BYTES) ?? NO_BYTES;
      if (code !== 'ENOENT') throw new ConnectError(`cannot read ${path}: ${message}`, { cause });
      if (!this.hasWarned) this.log.warn(`${path} does not exist: waiting for it to be created`);
      this.hasWarned = true;
      return NO_BYTES;
    }
  }

  async startsOver(position: number): Promise<boolean> {
    if (this.file === null || this.pipe !== null || nowMs() < this.nextCheckMs) return false;
    this.nextCheckMs = nowMs() + CHECK_INTERVAL_MS;
    const named = await stat(this.path, { bigint: true }).catch(() => null);
    const opened = await this.file.stat({ bigint: true });
    if (!opened.isFile() || opened.size > position) return false;
    // A writer keeps to a rotated file until it has opened the new one, which is therefore taken only when it has content.
    const isReplaced = named !== null && named.ino !== opened.ino && named.size > 0;
    if (!isReplaced && opened.size >= position) return false;
    const cause = isReplaced ? 'was replaced' : `is shorter than the offset ${position}`;
    this.log.warn(`${this.path} ${cause}: reading it from the start`);
    await this.close();
    return true;
  }

  async close(): Promise<void> {
    await this.file?.close();
    this.file = null;
  }

  /** Without `O_NONBLOCK`, a named pipe that has no writer would occupy a thread of libuv's pool. */
  private async open(): Promise<FileHandle> {
    const file = await open(this.path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0));
    this.pipe = (await file.stat()).isFIFO() ? new StreamWindow() : null;
    return file;
  }

  private async readFile(
    file: FileHandle,
    sizeBytes: number,
    position: number | null,
  ): Promise<Buffer> {
    const { bytesRead } = await file.read(this.scratch, 0, sizeBytes, position);
    return Buffer.from(this.scratch.subarray(0, bytesRead));
  }
}

/** A stream cannot seek. The window keeps the bytes that it returned last, for a caller that reads them again. */
class StreamWindow {
  private bytes: Buffer = NO_BYTES;
  private position = 0;

  /** Returns the bytes from `position` on, which end with the newly read ones. */
  advance(position: number, next: Buffer): Buffer {
    this.bytes = Buffer.concat([this.bytes.subarray(position - this.position), next]);
    this.position = position;
    return this.bytes;
  }
}

/** The stream stays open for the next task. A worker thread's `process.stdin` is not the process's standard input. */
let stdin: Readable | null = null;

export class StandardInput implements LineInput {
  readonly isSeekable: boolean = false;
  private readonly window: StreamWindow = new StreamWindow();

  async read(position: number): Promise<Buffer> {
    stdin ??= openStdin();
    if (stdin.errored !== null)
      throw new ConnectError(`cannot read standard input: ${stdin.errored.message}`);
    return this.window.advance(position, (stdin.read() as Buffer | null) ?? NO_BYTES);
  }

  async startsOver(): Promise<boolean> {
    return false;
  }

  async close(): Promise<void> {}
}

/** Opens a non-blocking stream. A blocking read would keep the process from exiting. */
function openStdin(): Readable {
  const stats = fstatSync(0);
  const isPipe = stats.isFIFO() || stats.isSocket();
  const stream = isatty(0)
    ? new ReadStream(0)
    : isPipe
      ? new Socket({ fd: 0, readable: true, writable: false })
      : createReadStream('', { fd: 0, autoClose: false });
  return stream.on('error', () => {});
}
