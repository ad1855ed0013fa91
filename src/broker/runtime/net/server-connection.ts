/**
 * One accepted connection: it receives request frames and sends responses. A broker has thousands of these, so each is
 * kept small. Shared state lives in `ListenerContext`, and the event handlers are bound methods, which take less memory
 * than closures.
 */
import type { Socket } from 'node:net';
import {
  type FrameGate,
  FrameSplitter,
  FrameTooLargeError,
  type PreAuthMemory,
} from '../../../platform/net/frame-splitter.ts';
import { clearTimeout, setTimeout } from '../../../platform/real-time.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import type { Chunk, RangeFile } from '../../../protocol/file-range.ts';
import { SMALL_COPY_BYTES, SMALL_REQUEST_BYTES_MAX } from '../../connections/memory-limits.ts';
import type { TransportEvents } from '../../connections/transport.ts';
import type { MemoryBudget } from '../memory/memory-budget.ts';
import type { RequestSender } from '../memory/request-memory.ts';
import type { ResponseReceiver } from '../memory/response-memory.ts';
import { coalesceSmallChunks } from './coalesce-chunks.ts';
import { type Receiver, receiveDirectly } from './direct-receive.ts';
import {
  isEncrypted,
  pieceBytesOf,
  type QueueOwner,
  type RangeSender,
  SendQueue,
  writeChunks,
} from './send-queue.ts';
import { UnsentChunks } from './unsent-chunks.ts';

export type PreAuthLimits = {
  /** Maximum frame size before authentication (`sasl.server.max.receive.size`). */
  readonly frameBytesMax: number;
  /** `connection.failed.authentication.delay.ms`. It also delays closing a connection that exceeds the frame size. */
  readonly failureDelayMs: number;
};

/** State that all sockets of one listener share. */
export type ListenerContext = {
  readonly isController: boolean;
  /** Limits for unauthenticated connections, or null if the listener does not use SASL. */
  readonly logins: PreAuthLimits | null;
  readonly frameBytesMax: number;
  readonly budget: MemoryBudget;
  readonly preAuthMemory: PreAuthMemory;
  readonly ranges: RangeSender;
  /** Whether timers are unref'd, so that they do not keep the process alive. */
  readonly unref: boolean;
  readonly events: TransportEvents;
  /** Schedules a tick after something was delivered to `events`. */
  readonly wake: () => void;
  /** Called before a socket is closed because it sent an invalid frame, or stalled with memory that others need. */
  readonly onRefused: (socket: Socket, reason: string, isOtherProtocol?: boolean) => void;
  /** Called when a socket has closed, before `events` is notified. */
  readonly forget: (connectionId: number) => void;
};

/** A closing connection whose peer does not read is destroyed after this time. */
const CLOSE_TIMEOUT_MS = 10_000;
/**
 * A socket whose output is all in the kernel closes within a turn of the event loop, unless a test's fake
 * `process.nextTick` has swallowed the completion of a write. It is then destroyed after this time.
 */
const FINISH_TIMEOUT_MS = 100;
/** Behind so many unsent bytes, even small responses are queued, which charges them to the memory budget. */
const BACKLOG_BYTES_MIN = 32 * 1024;
/** More than the kernel buffers for a client that does not read. */
const PROVEN_READER_BYTES = 12 * 1024 * 1024;

export class ServerConnection
  implements Receiver, FrameGate, RequestSender, ResponseReceiver, QueueOwner
{
  readonly socket: Socket;
  isPaused = false;
  hasCompletedLargeRequest = false;
  copyBytes: number = SMALL_COPY_BYTES;
  private readonly connectionId: number;
  readonly commons: ListenerContext;
  private readonly splitter: FrameSplitter;
  /** Tracks unsent large buffers. Created lazily, because most connections never get a large response. */
  private leaving: UnsentChunks | null = null;
  /** Created with the first response that cannot be written at once. */
  private queue: SendQueue | null = null;
  /** The size of all responses so far, whether written or not. */
  private responseBytes = 0;
  /** The state of the current request's reservation in the memory budget. */
  private reservation: 'none' | 'waiting' | 'granted' = 'none';
  private isReservedForProduce = false;
  private isReading = true;
  /** Whether the connection closes once `queue` is empty. */
  private isClosing = false;
  /** Whether the connection is about to be closed because it sent an invalid frame. */
  private isRefused = false;

  /** Starts reading `socket`, which must be unconsumed. No frame is delivered before the constructor returns. */
  constructor(connectionId: number, socket: Socket, commons: ListenerContext) {
    const { frameBytesMax, budget, logins, preAuthMemory } = commons;
    this.socket = socket;
    this.connectionId = connectionId;
    this.commons = commons;
    const gate = commons.isController ? null : this;
    const onFrame = this.onFrame.bind(this);
    this.splitter = new FrameSplitter(frameBytesMax, onFrame, budget.frameBuffers, gate);
    if (logins !== null) this.splitter.limitFrames(logins.frameBytesMax, preAuthMemory);
    socket.on('drain', this.onDrained.bind(this));
    socket.on('close', this.onClosed.bind(this));
    const isDirect = socket.readableLength === 0 && receiveDirectly(socket, this);
    if (!isDirect) socket.on('data', this.received.bind(this)).resume();
  }

  get isController(): boolean {
    return this.commons.isController;
  }

  get unsentBytes(): number {
    return this.socket.writableLength + (this.queue?.sizeBytes ?? 0);
  }

  get writtenBytes(): number {
    return this.responseBytes - this.unsentBytes;
  }

  get receivedBytes(): number {
    return this.splitter.receivedBytes;
  }

  get freeBytesMax(): number {
    return SMALL_REQUEST_BYTES_MAX;
  }

  send(chunks: readonly Uint8Array[]): void {
    const { socket } = this;
    let sizeBytes = 0;
    for (let i = 0; i < chunks.length; i++) sizeBytes += chunks[i]!.length;
    const isBackedUp = this.isQueuing || socket.writableLength >= BACKLOG_BYTES_MIN;
    if (isBackedUp || sizeBytes > pieceBytesOf(socket, this.copyBytes)) {
      this.enqueue(chunks);
      return;
    }
    if (!this.beginResponse(sizeBytes)) return;
    const small = coalesceSmallChunks(chunks);
    if (small !== null) socket.write(small);
    else writeChunks(socket, chunks, this.unsentChunks().add(chunks));
  }

  /** Like `send`, for chunks that may include file ranges. */
  enqueue(chunks: readonly Chunk[]): void {
    if (this.needsLargeCopies()) this.copyBytes = this.commons.budget.reserveLargeCopies(this);
    if (!this.beginResponse(chunks.reduce((sum, { length }) => sum + length, 0))) return;
    this.queue ??= new SendQueue(this, this.commons.ranges, this.unsentChunks());
    this.queue.send(chunks);
  }

  /** Stops or resumes reading for the broker. A request that has its memory is still read to its end. */
  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    this.updateReading();
    if (this.reservation === 'waiting') this.commons.budget.reconsider();
  }

  reserve(frameBytes: number, apiKey: number): boolean {
    this.isReservedForProduce = apiKey === ApiKey.Produce;
    const { budget } = this.commons;
    const isGranted = budget.reserveRequest(this, frameBytes, this.isReservedForProduce);
    this.reservation = isGranted ? 'granted' : 'waiting';
    return isGranted;
  }

  isServedAtOnce(): boolean {
    if (this.unsentBytes >= BACKLOG_BYTES_MIN) return false;
    return this.commons.events.isAwaitingRequest(this.connectionId, this.isReservedForProduce);
  }

  onGranted(): void {
    this.reservation = 'granted';
    this.received(null);
  }

  evict(reason: string): void {
    const { socket, commons } = this;
    if (!socket.destroyed) {
      commons.budget.evictedCount++;
      commons.onRefused(socket, reason);
      socket.destroy();
    }
    this.queue?.clear();
    this.leaving?.clear();
  }

  /** Resets the connection if it was given a range of the file. Unlike a close, a reset discards the kernel's buffer. */
  revoke(file: RangeFile): void {
    const { socket, queue } = this;
    if (queue === null || !queue.files.has(file)) return;
    // libuv cannot reset a socket that is shutting down. A TLS socket holds only copies of the file's bytes.
    if (socket.writable && !isEncrypted(socket)) socket.resetAndDestroy();
    else socket.destroy();
    queue.clear();
  }

  /** Closes the connection after all pending data has been sent. */
  close(): void {
    const { socket } = this;
    if (socket.destroyed) return;
    this.isClosing = true;
    if (!this.isQueuing) socket.destroySoon();
    const timer = destroyAfter(
      socket,
      this.unsentBytes === 0 ? FINISH_TIMEOUT_MS : CLOSE_TIMEOUT_MS,
    );
    if (this.commons.unref) timer.unref();
  }

  onLoggedIn(): void {
    this.splitter.limitFrames(this.commons.frameBytesMax, null);
  }

  target(): Buffer {
    return this.splitter.target();
  }

  /**
   * Handles incoming data: a chunk, the number of bytes read into the buffer from `target`, or null for the bytes that have
   * waited for their reservation.
   */
  received(bytes: Buffer | number | null): void {
    // Ignore data after an invalid frame. A paused socket can still deliver some, since a TLS write or `resume`
    // restarts it.
    if (this.isRefused) return;
    try {
      if (typeof bytes === 'number') this.splitter.received(bytes);
      else if (bytes === null) this.splitter.admit();
      else this.splitter.push(bytes);
    } catch (error) {
      if (!(error instanceof FrameTooLargeError)) throw error;
      this.refuse(error);
      this.commons.wake();
    }
    this.updateReading();
  }

  private get isQueuing(): boolean {
    return this.queue !== null && this.queue.sizeBytes > 0;
  }

  private needsLargeCopies(): boolean {
    if (this.copyBytes !== SMALL_COPY_BYTES || this.socket.destroyed) return false;
    const isCopied = isEncrypted(this.socket) || !this.commons.ranges.canTransfer;
    return isCopied && this.writtenBytes >= PROVEN_READER_BYTES;
  }

  private unsentChunks(): UnsentChunks {
    this.leaving ??= new UnsentChunks(this.commons.budget, this);
    return this.leaving;
  }

  /** Counts a response. Returns false if it cannot be sent any more. */
  private beginResponse(sizeBytes: number): boolean {
    this.responseBytes += sizeBytes;
    if (this.reservation === 'waiting') this.commons.budget.reconsider();
    return !this.socket.destroyed;
  }

  private updateReading(): void {
    if (this.isRefused) return;
    const { reservation, socket } = this;
    const wantsData = reservation === 'granted' || (reservation === 'none' && !this.isPaused);
    // Pause a socket again whenever it has delivered data, because Node may have restarted it.
    if (!wantsData) socket.pause();
    else if (!this.isReading) socket.resume();
    this.isReading = wantsData;
  }

  /** Only a complete frame schedules a tick. A large one arrives in many reads, which give the broker nothing to do. */
  private onFrame(frame: Buffer): void {
    this.commons.events.onFrame(this.connectionId, frame);
    this.commons.wake();
    if (this.reservation === 'none') return;
    this.reservation = 'none';
    this.hasCompletedLargeRequest = true;
    this.commons.budget.releaseRequest(this);
  }

  private refuse({ message, isOtherProtocol }: FrameTooLargeError): void {
    const { socket, commons } = this;
    this.isRefused = true;
    commons.onRefused(socket, message, isOtherProtocol);
    const delayMs = commons.logins?.failureDelayMs ?? 0;
    if (delayMs === 0) socket.destroy();
    else destroyAfter(socket.pause(), delayMs);
  }

  onDrained(): void {
    if (this.isQueuing) return;
    if (this.reservation === 'waiting') this.commons.budget.reconsider();
    if (this.isClosing) this.socket.destroySoon();
    else if (this.commons.events.onDrained(this.connectionId)) this.commons.wake();
  }

  private onClosed(hadError: boolean): void {
    const { commons, connectionId } = this;
    // TLS can deliver the end of the stream while paused. A producer with acks=0 expects its last requests to be handled.
    while (this.reservation === 'waiting') this.admitLastBytes();
    if (this.reservation !== 'none') commons.budget.releaseRequest(this);
    commons.budget.releaseLargeCopies(this);
    commons.forget(connectionId);
    this.queue?.clear();
    this.leaving?.clear();
    this.splitter.close();
    const isByClient = hadError || this.socket.readableEnded;
    commons.events.onClosed(connectionId, isByClient ? null : 'closed by the broker');
    commons.wake();
  }

  private admitLastBytes(): void {
    this.commons.budget.releaseRequest(this);
    this.onGranted();
  }
}

function destroyAfter(socket: Socket, delayMs: number): NodeJS.Timeout {
  const timer = setTimeout(() => socket.destroy(), delayMs);
  socket.once('close', () => clearTimeout(timer));
  return timer;
}
