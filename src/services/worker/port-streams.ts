/**
 * Byte streams over a message port, with credit-based flow control. A writer may send only a fixed number of bytes (the
 * window) that the reader has not yet consumed. A slow reader therefore applies backpressure, and the broker's thread
 * never handles more than one window of an HTTP body at a time.
 *
 * Transferable web streams would do the same, but among JavaScript runtimes only Node has them.
 */
import { Readable, Writable } from 'node:stream';
import type { Post, StreamMessage } from './messages.ts';

const CHUNK_BYTES_MAX = 128 * 1024;
const WINDOW_BYTES = 512 * 1024;

export class PortReader extends Readable {
  private readonly exchangeId: number;
  private readonly post: Post<StreamMessage>;
  private uncreditedBytes: number;

  constructor(exchangeId: number, post: Post<StreamMessage>) {
    super();
    this.exchangeId = exchangeId;
    this.post = post;
    this.uncreditedBytes = 0;
    // Ignore stream errors: an aborted HTTP exchange must not crash the thread with an unhandled `error` event.
    this.on('error', () => {});
  }

  receive(bytes: ArrayBuffer): void {
    this.uncreditedBytes += bytes.byteLength;
    if (this.push(Buffer.from(bytes))) this._read();
  }

  override _read(): void {
    if (this.uncreditedBytes < WINDOW_BYTES / 2) return;
    this.post({ kind: 'credit', id: this.exchangeId, sizeBytes: this.uncreditedBytes });
    this.uncreditedBytes = 0;
  }
}

export class PortWriter extends Writable {
  private readonly exchangeId: number;
  private readonly post: Post<StreamMessage>;
  private creditBytes: number;
  /**
   * The unsent part of the current write, which waits for flow control credit from the reader. Null if there is none.
   */
  private pending: { rest: Buffer; readonly done: () => void } | null;

  constructor(exchangeId: number, post: Post<StreamMessage>) {
    super();
    this.exchangeId = exchangeId;
    this.post = post;
    this.creditBytes = WINDOW_BYTES;
    this.pending = null;
    this.on('error', () => {});
  }

  addCredit(sizeBytes: number): void {
    this.creditBytes += sizeBytes;
    this.sendPending();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.pending = { rest: chunk, done };
    this.sendPending();
  }

  override _final(done: () => void): void {
    this.post({ kind: 'end', id: this.exchangeId });
    done();
  }

  private sendPending(): void {
    const { pending } = this;
    if (pending === null) return;
    while (pending.rest.length > 0) {
      if (this.creditBytes <= 0) return;
      // Copy the chunk into its own ArrayBuffer. Posting a view would clone the whole underlying buffer.
      const { buffer: bytes, length } = new Uint8Array(pending.rest.subarray(0, CHUNK_BYTES_MAX));
      pending.rest = pending.rest.subarray(length);
      this.creditBytes -= length;
      this.post({ kind: 'data', id: this.exchangeId, bytes }, [bytes]);
    }
    this.pending = null;
    pending.done();
  }
}

/** One thread's side of an HTTP exchange. */
export type Exchange = {
  readonly reader: PortReader;
  readonly writer: PortWriter;
  reset(): void;
};

export function deliver(message: StreamMessage, exchange: Exchange | undefined): void {
  // Drop a message that was still in transit when its HTTP exchange ended.
  if (exchange === undefined) return;
  if (message.kind === 'data') exchange.reader.receive(message.bytes);
  else if (message.kind === 'end') exchange.reader.push(null);
  else if (message.kind === 'credit') exchange.writer.addCredit(message.sizeBytes);
  else exchange.reset();
}
