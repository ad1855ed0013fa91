/**
 * Writes a recording file strictly in order, so that it has no gaps whenever the process is killed. Writes go through
 * Node's thread pool, so the broker does not wait for them.
 *
 * The file contains client data in plaintext, so only its owner may read it.
 */
import { closeSync, fstatSync, lstatSync, openSync, unlinkSync, writeSync, writev } from 'node:fs';
import { sumOf } from '../../base/collections/sums.ts';

/** Maximum number of queued bytes. Beyond it, writes become synchronous, so a slow disk slows the broker down. */
const WAITING_BYTES_MAX = 4 * 1024 * 1024;
/**
 * Minimum number of queued bytes that starts a write without a flush. Each write wakes a thread that competes with the
 * broker for CPU.
 */
const WRITE_BYTES_MIN = 256 * 1024;
/** Maximum number of buffers in one `writev` call. */
const PIECES_MAX = 256;
const OWNER_ONLY = 0o600;

/** Bytes to write. `onWritten` is called when their memory can be reused. */
type Piece = { readonly bytes: Uint8Array; readonly onWritten: () => void };

export class RecordingFile {
  /** Total bytes appended, including those that are not yet written. */
  appendedBytes: number;
  /** Whether a write has failed. Nothing is written after that. */
  hasFailed: boolean;
  private readonly file: number;
  private readonly onFailure: (error: Error) => void;
  private waiting: Piece[];
  private waitingBytes: number;
  private leaving: readonly Piece[];
  /**
   * File position of the asynchronous write in flight. -1 if there is none, or if `writeNow` has already covered it.
   */
  private leavingAtBytes: number;
  /** Size of the file, including the writes in flight. */
  private sizeBytes: number;
  /** File size up to which a flush has been requested. */
  private flushedBytes: number;
  private isClosed: boolean;
  private onQuiet: (() => void) | null;

  /**
   * Creates the file, or throws. `onFailure` is called when a write fails; the data written before that stays readable.
   */
  constructor(path: string, onFailure: (error: Error) => void) {
    // Unlink an old file instead of truncating it, because another process may still be writing to it.
    if (lstatSync(path, { throwIfNoEntry: false })?.isFile() === true) unlinkSync(path);
    this.file = openSync(path, 'w', OWNER_ONLY);
    this.onFailure = onFailure;
    this.appendedBytes = 0;
    this.waiting = [];
    this.waitingBytes = 0;
    this.leaving = [];
    this.leavingAtBytes = -1;
    this.sizeBytes = 0;
    this.flushedBytes = 0;
    this.hasFailed = false;
    this.isClosed = false;
    this.onQuiet = null;
  }

  /** Queues bytes, which must not change until `onWritten`. Does nothing after `close`. */
  append(bytes: Uint8Array, onWritten: () => void): void {
    if (this.isClosed) return;
    this.waiting.push({ bytes, onWritten });
    this.appendedBytes += bytes.length;
    this.waitingBytes += bytes.length;
    if (this.waitingBytes >= WAITING_BYTES_MAX) this.writeNow();
    else if (this.leaving.length === 0) this.writeNext();
  }

  /** Starts writing the queued bytes without waiting for more. */
  flush(): void {
    this.flushedBytes = this.appendedBytes;
    if (this.leaving.length === 0) this.writeNext();
  }

  /** Writes all queued bytes synchronously, and closes the file once no write is in flight. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.writeNow();
    if (this.leaving.length > 0) {
      await new Promise<void>((resolve) => {
        this.onQuiet = resolve;
      });
    }
    closeSync(this.file);
  }

  /** Writes everything appended so far, and then behaves as if a write had failed with `error`. */
  stop(error: Error): void {
    if (this.hasFailed) return;
    this.writeNow();
    this.fail(error);
  }

  /** Writes everything appended so far, synchronously. */
  writeNow(): void {
    this.closeGap();
    for (const { bytes, onWritten } of this.takeWaiting(Infinity)) {
      this.writeAt(bytes, this.sizeBytes);
      this.sizeBytes += bytes.length;
      onWritten();
    }
  }

  /**
   * Synchronously writes the bytes of the asynchronous write in flight, unless they are already in the file. That write
   * may still be waiting for a thread, and writing later bytes first would leave a gap if the process is killed.
   */
  private closeGap(): void {
    let positionBytes = this.leavingAtBytes;
    if (positionBytes < 0) return;
    this.leavingAtBytes = -1;
    if (fstatSync(this.file).size >= this.sizeBytes) return;
    for (const { bytes } of this.leaving) {
      this.writeAt(bytes, positionBytes);
      positionBytes += bytes.length;
    }
  }

  private writeAt(bytes: Uint8Array, positionBytes: number): void {
    try {
      for (let done = 0; done < bytes.length && !this.hasFailed; ) {
        done += writeSync(this.file, bytes, done, bytes.length - done, positionBytes + done);
      }
    } catch (error) {
      this.fail(error as Error);
    }
  }

  private writeNext(): void {
    const isDue = this.waitingBytes >= WRITE_BYTES_MIN || this.sizeBytes < this.flushedBytes;
    const pieces = isDue ? this.takeWaiting(PIECES_MAX) : [];
    if (pieces.length === 0) {
      this.onQuiet?.();
      return;
    }
    this.leaving = pieces;
    const positionBytes = this.sizeBytes;
    this.leavingAtBytes = positionBytes;
    const buffers = pieces.map(({ bytes }) => bytes);
    this.sizeBytes += sumOf(buffers, (it) => it.length);
    if (this.hasFailed) this.onLeft();
    else this.write(buffers, positionBytes);
  }

  private write(buffers: readonly Uint8Array[], positionBytes: number): void {
    writev(this.file, buffers, positionBytes, (error, writtenBytes) => {
      if (error !== null) this.fail(error);
      const rest = error === null ? withoutFirst(buffers, writtenBytes) : [];
      if (rest.length > 0) this.write(rest, positionBytes + writtenBytes);
      else this.onLeft();
    });
  }

  private onLeft(): void {
    const { leaving } = this;
    this.leaving = [];
    this.leavingAtBytes = -1;
    for (const { onWritten } of leaving) onWritten();
    this.writeNext();
  }

  private takeWaiting(countMax: number): readonly Piece[] {
    const taken = this.waiting.splice(0, countMax);
    for (const { bytes } of taken) this.waitingBytes -= bytes.length;
    return taken;
  }

  private fail(error: Error): void {
    if (this.hasFailed) return;
    this.hasFailed = true;
    this.onFailure(error);
  }
}

function withoutFirst(buffers: readonly Uint8Array[], sizeBytes: number): readonly Uint8Array[] {
  let skippedBytes = sizeBytes;
  const rest: Uint8Array[] = [];
  for (const buffer of buffers) {
    if (skippedBytes < buffer.length) rest.push(buffer.subarray(skippedBytes));
    skippedBytes = Math.max(0, skippedBytes - buffer.length);
  }
  return rest;
}
