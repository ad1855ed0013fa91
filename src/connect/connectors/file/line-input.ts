/** What the FileStream source reads: a file that may still grow or not exist yet, or standard input. */
import { createReadStream, fstatSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { isatty, ReadStream } from 'node:tty';
import type { BrokerLogger } from '../../../base/logger.ts';
import { ConnectError } from '../../data/errors.ts';

export type LineInput = {
  /** Returns up to `sizeBytes` bytes at `position`, and none if there are none yet. It never waits for new data. */
  read(position: number, sizeBytes: number): Promise<Buffer>;
  close(): Promise<void>;
};

const NO_BYTES = Buffer.alloc(0);

export class FileInput implements LineInput {
  private readonly path: string;
  private readonly log: BrokerLogger;
  private file: FileHandle | null = null;
  private scratch: Buffer = NO_BYTES;
  private hasWarned = false;

  constructor(path: string, log: BrokerLogger) {
    this.path = path;
    this.log = log;
  }

  async read(position: number, sizeBytes: number): Promise<Buffer> {
    const { path } = this;
    if (this.scratch.length < sizeBytes) this.scratch = Buffer.allocUnsafe(sizeBytes);
    try {
      this.file ??= await open(path, 'r');
      const { bytesRead } = await this.file.read(this.scratch, 0, sizeBytes, position);
      return Buffer.from(this.scratch.subarray(0, bytesRead));
    } catch (cause) {
      const { code, message } = cause as NodeJS.ErrnoException;
      if (code !== 'ENOENT') throw new ConnectError(`cannot read ${path}: ${message}`, { cause });
      if (!this.hasWarned) this.log.warn(`${path} does not exist: waiting for it to be created`);
      this.hasWarned = true;
      return NO_BYTES;
    }
  }

  async close(): Promise<void> {
    await this.file?.close();
  }
}

/** The stream stays open for the next task. A worker thread's `process.stdin` is not the process's standard input. */
let stdin: Readable | null = null;

/** Standard input cannot seek. It keeps the bytes that it returned last, for a caller that reads them again. */
export class StandardInput implements LineInput {
  private last: Buffer = NO_BYTES;
  private lastPosition = 0;

  async read(position: number): Promise<Buffer> {
    stdin ??= openStdin();
    if (stdin.errored !== null)
      throw new ConnectError(`cannot read standard input: ${stdin.errored.message}`);
    const unread = this.last.subarray(position - this.lastPosition);
    this.last = Buffer.concat([unread, (stdin.read() as Buffer | null) ?? NO_BYTES]);
    this.lastPosition = position;
    return this.last;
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
