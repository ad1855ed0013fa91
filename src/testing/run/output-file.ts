/**
 * Keeps the end of the output of a run that the user does not see. It uses a file without a name, because Node's pipes are
 * sockets, which a command cannot open as `/dev/stdout` or `/dev/stderr`.
 */
import { randomUUID } from 'node:crypto';
import {
  closeSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { clearInterval, setInterval } from '../../platform/real-time.ts';

/** A larger file is emptied. That can drop a line which is being written, so the limit is far above ordinary output. */
export const OUTPUT_BYTES_MAX: number = 8 * 1024 * 1024;
const TRIM_INTERVAL_MS = 100;
const TAIL_BYTES_MAX = 16 * 1024;
const LINES_MAX = 40;

export class OutputFile {
  /** Appends to the file. A command gets it as its standard output and error. */
  readonly fd: number;
  /** Windows cannot truncate a file through a descriptor that appends. */
  private readonly ownFd: number;
  private readonly timer: NodeJS.Timeout;
  /** The end of the output from before the file was last emptied. */
  private earlier: Buffer = Buffer.alloc(0);
  private isClosed: boolean = false;

  constructor() {
    const path = join(tmpdir(), `odradek-output-${randomUUID()}`);
    this.fd = openSync(path, 'ax', 0o600);
    this.ownFd = openSync(path, 'r+');
    unlinkSync(path);
    this.timer = setInterval(() => this.trim(), TRIM_INTERVAL_MS).unref();
  }

  /** Adds the output of a worker, whose descendants may outlive the run. */
  readonly write = (bytes: Buffer): void => {
    try {
      if (!this.isClosed) writeSync(this.fd, bytes);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    }
  };

  /** Returns the last lines that are not blank, without colours. */
  close(): string[] {
    this.isClosed = true;
    clearInterval(this.timer);
    try {
      return lastLines(this.readTail());
    } finally {
      closeSync(this.fd);
      closeSync(this.ownFd);
    }
  }

  private trim(): void {
    if (fstatSync(this.ownFd).size <= OUTPUT_BYTES_MAX) return;
    this.earlier = this.readTail();
    ftruncateSync(this.ownFd);
  }

  private readTail(): Buffer {
    const { size } = fstatSync(this.ownFd);
    const end = Buffer.alloc(Math.min(size, TAIL_BYTES_MAX));
    const readBytes = readSync(this.ownFd, end, 0, end.length, size - end.length);
    return Buffer.concat([this.earlier, end.subarray(0, readBytes)]).subarray(-TAIL_BYTES_MAX);
  }
}

function lastLines(bytes: Buffer): string[] {
  return stripVTControlCharacters(bytes.toString())
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '')
    .slice(-LINES_MAX)
    .map((line) => line.replaceAll('\t', '  ').trimEnd());
}
