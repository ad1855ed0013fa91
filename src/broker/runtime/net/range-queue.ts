/**
 * The output of one socket while file ranges are part of it. A range bypasses Node's stream, so it is sent only when the
 * stream is empty, and everything after it waits here.
 *
 * Node has no event for a socket that becomes writable. When the socket is full, the queue therefore copies the range's
 * next few bytes into the stream, and continues in the callback of that write.
 */
import { readSync } from 'node:fs';
import type { Socket } from 'node:net';
import { RingQueue } from '../../../base/collections/ring-queue.ts';
import { type Chunk, FileRange, type RangeFile } from '../../../protocol/file-range.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import type { UnsentChunks } from './unsent-chunks.ts';

/** What the queues of all sockets share. */
export interface RangeSender {
  /** Sends as many of the bytes as the socket takes, and returns their number. */
  transfer(socket: number, file: RangeFile, positionBytes: number, sizeBytes: number): number;
  /** Counts a range of the file that enters (1) or leaves (-1) a queue. */
  count(file: RangeFile, change: 1 | -1): void;
  /** Reports that a range could not be read. */
  onFailure(reason: string): void;
}

/** Consecutive buffers, and the callback that releases their memory. */
type Buffers = {
  readonly chunks: readonly Uint8Array[];
  readonly onLeft: (() => void) | undefined;
};

const COPIED_BYTES = 4096;

/**
 * Returns the descriptor of a plaintext socket from a private API, or -1 if there is none. It must not be stored: once
 * the socket is destroyed, the number may belong to another one.
 */
export function descriptorOf(socket: Socket): number {
  if (socket.destroyed || 'encrypted' in socket) return -1;
  return (socket as unknown as { _handle?: { fd?: number } | null })._handle?.fd ?? -1;
}

/** Writes the chunks with one system call. */
export function writeChunks(socket: Socket, { chunks, onLeft }: Buffers): void {
  const last = chunks.length - 1;
  if (last > 0) socket.cork();
  for (let i = 0; i < last; i++) socket.write(chunks[i]!);
  socket.write(chunks[last]!, onLeft);
  if (last > 0) socket.uncork();
}

export class RangeQueue {
  /** The bytes that have been passed to neither the stream nor the kernel. */
  sizeBytes = 0;
  /** Every file that the socket was given a range of. */
  readonly files: WeakSet<RangeFile> = new WeakSet();
  private readonly socket: Socket;
  private readonly sender: RangeSender;
  private readonly leaving: UnsentChunks;
  private readonly onEmptied: () => void;
  private readonly items: RingQueue<FileRange | Buffers> = new RingQueue();
  /** The bytes of the first range that have been sent. */
  private doneBytes = 0;
  private isWaiting = false;

  /** `onEmptied` is called when the queue becomes empty after it had to wait for the socket. */
  constructor(socket: Socket, sender: RangeSender, leaving: UnsentChunks, onEmptied: () => void) {
    this.socket = socket;
    this.sender = sender;
    this.leaving = leaving;
    this.onEmptied = onEmptied;
  }

  send(chunks: readonly Chunk[]): void {
    let buffers: Uint8Array[] = [];
    for (const chunk of chunks) {
      this.sizeBytes += chunk.length;
      if (chunk instanceof FileRange) {
        this.pushBuffers(buffers);
        buffers = [];
        this.items.push(chunk);
        this.files.add(chunk.file);
        this.sender.count(chunk.file, 1);
      } else {
        buffers.push(chunk);
      }
    }
    this.pushBuffers(buffers);
    this.flush();
  }

  /** Discards the queue of a destroyed socket. */
  clear(): void {
    while (this.items.size > 0) this.shift();
    this.sizeBytes = 0;
  }

  private pushBuffers(chunks: readonly Uint8Array[]): void {
    if (chunks.length > 0) this.items.push({ chunks, onLeft: this.leaving.add(chunks) });
  }

  private shift(): void {
    const item = this.items.shift();
    if (item instanceof FileRange) this.sender.count(item.file, -1);
    this.doneBytes = 0;
  }

  private flush(): void {
    const { socket, items } = this;
    while (items.size > 0 && !this.isWaiting) {
      const item = items.peek()!;
      if (!socket.writable) {
        socket.destroy();
        return;
      }
      if (!(item instanceof FileRange)) {
        this.shift();
        for (const { length } of item.chunks) this.sizeBytes -= length;
        writeChunks(socket, item);
      } else if (socket.writableLength > 0) {
        this.writeAndWait(EMPTY_BYTES);
      } else {
        this.sendRange(item);
      }
    }
  }

  private sendRange({ file, positionBytes, length }: FileRange): void {
    const leftBytes = length - this.doneBytes;
    const startBytes = positionBytes + this.doneBytes;
    let sentBytes = this.sender.transfer(descriptorOf(this.socket), file, startBytes, leftBytes);
    if (sentBytes < leftBytes) {
      sentBytes += this.copy(file, startBytes + sentBytes, leftBytes - sentBytes);
    }
    this.doneBytes += sentBytes;
    this.sizeBytes -= sentBytes;
    if (this.doneBytes === length) this.shift();
  }

  /** Copies the first of these bytes into the stream, and returns their number. */
  private copy(file: RangeFile, positionBytes: number, sizeBytes: number): number {
    const piece = Buffer.allocUnsafe(Math.min(sizeBytes, COPIED_BYTES));
    try {
      const readBytes = readSync(file.handle, piece, 0, piece.length, positionBytes);
      if (readBytes < piece.length) throw new Error('a segment file is shorter than expected');
    } catch (error) {
      // The response has announced its size, so it cannot be completed in any other way.
      this.socket.destroy();
      this.sender.onFailure((error as Error).message);
      return 0;
    }
    this.writeAndWait(piece);
    return piece.length;
  }

  private writeAndWait(bytes: Uint8Array): void {
    this.isWaiting = true;
    this.socket.write(bytes, this.onWritten);
  }

  private readonly onWritten = (error?: Error | null): void => {
    if (error || this.socket.destroyed) return;
    this.isWaiting = false;
    this.flush();
    if (this.items.size === 0) this.onEmptied();
  };
}
