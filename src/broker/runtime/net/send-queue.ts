/**
 * The output of one socket that cannot be written at once: file ranges, large responses, and everything after them.
 *
 * Large buffers are written in pieces, each after the previous one has left. TLS encrypts a write as a whole, and keeps a
 * buffer of that size for the life of the connection. On any socket, the pieces show whether the client is still reading.
 *
 * `sendfile` bypasses Node's stream, so it is called only when the stream is empty. Node has no event for a socket that
 * becomes writable. When the socket is full, the queue therefore copies the range's next few bytes into the stream, and
 * continues in the callback of that write. Without `sendfile`, it copies the whole range in that way.
 */
import type { Socket } from 'node:net';
import { RingQueue } from '../../../base/collections/ring-queue.ts';
import { type Chunk, FileRange, type RangeFile } from '../../../protocol/file-range.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import type { UnsentChunks } from './unsent-chunks.ts';

/** What the queues of all sockets share. */
export interface RangeSender {
  /** Whether `transfer` is available. */
  readonly canTransfer: boolean;
  /** Sends as many of the bytes as the socket takes, and returns their number. */
  transfer(socket: number, file: RangeFile, positionBytes: number, sizeBytes: number): number;
  /** Fills `target` from the file. Returns false, and reports the failure, if that is impossible. */
  read(file: RangeFile, positionBytes: number, target: Uint8Array): boolean;
  /** Counts a range of the file that enters (1) or leaves (-1) a queue. */
  count(file: RangeFile, change: 1 | -1): void;
}

export interface QueueOwner {
  readonly socket: Socket;
  /** How many bytes may be encrypted, or read from a file, at a time. */
  readonly copyBytes: number;
  /** Called when the queue becomes empty after it had to wait for the socket. */
  onDrained(): void;
}

/** Consecutive buffers, and the callback that releases their memory. */
type Buffers = { readonly chunks: readonly Uint8Array[]; readonly onLeft: () => void };

/** The bytes that are copied to learn when a socket takes `sendfile` again. */
const PROBE_BYTES = 4096;
/** A plaintext write needs no memory of its own, so the usual Fetch response of a megabyte stays one system call. */
const PLAINTEXT_PIECE_BYTES = 1280 * 1024;

/** The idle buffers for copied ranges, by size. A new one for each response would cause major garbage collections. */
const sparePiecesBySize: Map<number, Buffer[]> = new Map();
const SPARE_PIECES_MAX = 8;

function takePiece(sizeBytes: number): Buffer {
  return sparePiecesBySize.get(sizeBytes)?.pop() ?? Buffer.allocUnsafeSlow(sizeBytes);
}

function releasePiece(piece: Buffer): void {
  const spares = sparePiecesBySize.get(piece.length) ?? [];
  if (spares.length < SPARE_PIECES_MAX) spares.push(piece);
  sparePiecesBySize.set(piece.length, spares);
}

export function isEncrypted(socket: Socket): boolean {
  return 'encrypted' in socket;
}

/** Returns the size of the largest single write, for a connection that may copy `copyBytes` at a time. */
export function pieceBytesOf(socket: Socket, copyBytes: number): number {
  return isEncrypted(socket) ? copyBytes : PLAINTEXT_PIECE_BYTES;
}

/**
 * Returns the descriptor of a plaintext socket from a private API, or -1 if there is none. It must not be stored: once
 * the socket is destroyed, the number may belong to another one.
 */
export function descriptorOf(socket: Socket): number {
  if (socket.destroyed || isEncrypted(socket)) return -1;
  return (socket as unknown as { _handle?: { fd?: number } | null })._handle?.fd ?? -1;
}

/** Writes the chunks with one system call. */
export function writeChunks(
  socket: Socket,
  chunks: readonly Uint8Array[],
  onWritten: (error?: Error | null) => void,
): void {
  const last = chunks.length - 1;
  if (last > 0) socket.cork();
  for (let i = 0; i < last; i++) socket.write(chunks[i]!);
  socket.write(chunks[last]!, onWritten);
  if (last > 0) socket.uncork();
}

export class SendQueue {
  /** The bytes that have been passed to neither the stream nor the kernel. */
  sizeBytes = 0;
  /** Every file that the socket was given a range of. */
  readonly files: WeakSet<RangeFile> = new WeakSet();
  private readonly socket: Socket;
  private readonly owner: QueueOwner;
  private readonly sender: RangeSender;
  private readonly leaving: UnsentChunks;
  private readonly items: RingQueue<FileRange | Buffers> = new RingQueue();
  /** The chunks of the first item that have been sent. */
  private doneCount = 0;
  /** The bytes of the first range, or of the next chunk, that have been sent. */
  private doneBytes = 0;
  private isWaiting = false;
  /** The buffer with the bytes of a range that are being written. */
  private piece: Buffer | null = null;

  constructor(owner: QueueOwner, sender: RangeSender, leaving: UnsentChunks) {
    this.socket = owner.socket;
    this.owner = owner;
    this.sender = sender;
    this.leaving = leaving;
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
      } else if (chunk.length > 0) {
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
    this.doneCount = 0;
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
      if (socket.writableLength > 0) this.writeAndWait([EMPTY_BYTES]);
      else if (item instanceof FileRange) this.sendRange(item);
      else this.sendBuffers(item);
    }
  }

  private sendBuffers({ chunks, onLeft }: Buffers): void {
    const piece: Uint8Array[] = [];
    let leftBytes = pieceBytesOf(this.socket, this.owner.copyBytes);
    while (leftBytes > 0 && this.doneCount < chunks.length) {
      const chunk = chunks[this.doneCount]!;
      const part = chunk.subarray(this.doneBytes, this.doneBytes + leftBytes);
      piece.push(part);
      leftBytes -= part.length;
      this.sizeBytes -= part.length;
      this.doneBytes += part.length;
      if (this.doneBytes < chunk.length) break;
      this.doneCount++;
      this.doneBytes = 0;
    }
    if (this.doneCount < chunks.length) {
      this.writeAndWait(piece);
      return;
    }
    this.shift();
    writeChunks(this.socket, piece, onLeft);
  }

  private sendRange({ file, positionBytes, length }: FileRange): void {
    const leftBytes = length - this.doneBytes;
    const startBytes = positionBytes + this.doneBytes;
    const descriptor = this.sender.canTransfer ? descriptorOf(this.socket) : -1;
    let sentBytes =
      descriptor < 0 ? 0 : this.sender.transfer(descriptor, file, startBytes, leftBytes);
    if (sentBytes < leftBytes) {
      const pieceBytes = descriptor < 0 ? this.owner.copyBytes : PROBE_BYTES;
      const sizeBytes = Math.min(leftBytes - sentBytes, pieceBytes);
      this.piece = takePiece(pieceBytes);
      sentBytes += this.copy(file, startBytes + sentBytes, this.piece.subarray(0, sizeBytes));
    }
    this.doneBytes += sentBytes;
    this.sizeBytes -= sentBytes;
    if (this.doneBytes === length) this.shift();
  }

  /** Copies bytes of a file into the stream, and returns their number. */
  private copy(file: RangeFile, positionBytes: number, piece: Buffer): number {
    if (!this.sender.read(file, positionBytes, piece)) {
      // The response has announced its size, so it cannot be completed in any other way.
      this.socket.destroy();
      return 0;
    }
    this.writeAndWait([piece]);
    return piece.length;
  }

  private writeAndWait(chunks: readonly Uint8Array[]): void {
    this.isWaiting = true;
    writeChunks(this.socket, chunks, this.onWritten);
  }

  private readonly onWritten = (error?: Error | null): void => {
    if (error || this.socket.destroyed) return;
    this.isWaiting = false;
    if (this.piece !== null) releasePiece(this.piece);
    this.piece = null;
    this.flush();
    if (this.items.size === 0) this.owner.onDrained();
  };
}
