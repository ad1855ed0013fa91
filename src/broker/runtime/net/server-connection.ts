/**
 * One accepted connection: it receives request frames and sends responses. A broker has thousands of these, so each is
 * kept small. Shared state lives in `ListenerContext`, and the event handlers are bound methods, which take less memory
 * than closures.
 */
import type { Socket } from 'node:net';
import type { FrameBuffers } from '../../../platform/net/frame-buffers.ts';
import {
  FrameSplitter,
  FrameTooLargeError,
  type PreAuthMemory,
} from '../../../platform/net/frame-splitter.ts';
import { clearTimeout, setTimeout } from '../../../platform/real-time.ts';
import type { Chunk, RangeFile } from '../../../protocol/file-range.ts';
import type { TransportEvents } from '../../connections/transport.ts';
import { coalesceSmallChunks } from './coalesce-chunks.ts';
import { type Receiver, receiveDirectly } from './direct-receive.ts';
import { RangeQueue, type RangeSender, writeChunks } from './range-queue.ts';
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
  readonly frameBuffers: FrameBuffers;
  readonly preAuthMemory: PreAuthMemory;
  /**
   * For each large buffer, the number of its slices that sockets have not sent yet. A listed buffer must not be reused.
   */
  readonly unsentCountByBuffer: Map<ArrayBufferLike, number>;
  /** Whether timers are unref'd, so that they do not keep the process alive. */
  readonly unref: boolean;
  readonly events: TransportEvents;
  /** Schedules a tick after something was delivered to `events`. */
  readonly wake: () => void;
  /** Called before a socket is closed because it sent an invalid frame. */
  readonly onRefused: (socket: Socket, reason: string) => void;
  /** Called when a socket has closed, before `events` is notified. */
  readonly forget: (connectionId: number) => void;
};

/** A closing connection whose peer does not read is destroyed after this time. */
const CLOSE_TIMEOUT_MS = 10_000;

export class ServerConnection implements Receiver {
  readonly socket: Socket;
  private readonly connectionId: number;
  readonly commons: ListenerContext;
  private readonly splitter: FrameSplitter;
  /** Tracks unsent large buffers. Created lazily, because most connections never get a large response. */
  private leaving: UnsentChunks | null = null;
  /** Created with the first file range. */
  private queue: RangeQueue | null = null;
  /** Whether the connection closes once `queue` is empty. */
  private isClosing = false;
  /** Whether the connection is about to be closed because it sent an invalid frame. */
  private isRefused = false;

  /** Starts reading `socket`, which must be unconsumed. No frame is delivered before the constructor returns. */
  constructor(connectionId: number, socket: Socket, commons: ListenerContext) {
    const { frameBytesMax, frameBuffers, logins, preAuthMemory } = commons;
    this.socket = socket;
    this.connectionId = connectionId;
    this.commons = commons;
    this.splitter = new FrameSplitter(frameBytesMax, this.onFrame.bind(this), frameBuffers);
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

  send(chunks: readonly Uint8Array[]): void {
    const { socket, queue } = this;
    if (socket.destroyed) return;
    if (queue !== null && queue.sizeBytes > 0) {
      queue.send(chunks);
      return;
    }
    const small = coalesceSmallChunks(chunks);
    if (small !== null) {
      socket.write(small);
      return;
    }
    this.leaving ??= new UnsentChunks(this.commons.unsentCountByBuffer);
    writeChunks(socket, { chunks, onLeft: this.leaving.add(chunks) });
  }

  sendWithRanges(chunks: readonly Chunk[], sender: RangeSender): void {
    if (this.socket.destroyed) return;
    this.leaving ??= new UnsentChunks(this.commons.unsentCountByBuffer);
    this.queue ??= new RangeQueue(this.socket, sender, this.leaving, this.onEmptied.bind(this));
    this.queue.send(chunks);
  }

  /** Resets the connection if it was given a range of the file. Unlike a close, a reset discards the kernel's buffer. */
  revoke(file: RangeFile): void {
    const { socket, queue } = this;
    if (queue === null || !queue.files.has(file)) return;
    // libuv cannot reset a socket that is shutting down.
    if (socket.writable) socket.resetAndDestroy();
    else socket.destroy();
    queue.clear();
  }

  /** Closes the connection after all pending data has been sent. */
  close(): void {
    const { socket } = this;
    if (socket.destroyed) return;
    this.isClosing = true;
    if ((this.queue?.sizeBytes ?? 0) === 0) socket.destroySoon();
    if (this.unsentBytes === 0) return;
    const timer = destroyAfter(socket, CLOSE_TIMEOUT_MS);
    if (this.commons.unref) timer.unref();
  }

  onLoggedIn(): void {
    this.splitter.limitFrames(this.commons.frameBytesMax, null);
  }

  target(): Buffer {
    return this.splitter.target();
  }

  /** Handles incoming data: either a chunk, or the number of bytes read into the buffer from `target`. */
  received(bytes: Buffer | number): void {
    // Ignore data after an invalid frame. A paused socket can still deliver some, since a TLS write or `resume`
    // restarts it.
    if (this.isRefused) return;
    try {
      if (typeof bytes === 'number') this.splitter.received(bytes);
      else this.splitter.push(bytes);
    } catch (error) {
      if (!(error instanceof FrameTooLargeError)) throw error;
      this.refuse(error.message);
      this.commons.wake();
    }
  }

  /** Only a complete frame schedules a tick. A large one arrives in many reads, which give the broker nothing to do. */
  private onFrame(frame: Buffer): void {
    this.commons.events.onFrame(this.connectionId, frame);
    this.commons.wake();
  }

  private refuse(reason: string): void {
    const { socket, commons } = this;
    this.isRefused = true;
    commons.onRefused(socket, reason);
    const delayMs = commons.logins?.failureDelayMs ?? 0;
    if (delayMs === 0) socket.destroy();
    else destroyAfter(socket.pause(), delayMs);
  }

  private onEmptied(): void {
    if (this.isClosing) this.socket.destroySoon();
    else this.onDrained();
  }

  private onDrained(): void {
    if (this.commons.events.onDrained(this.connectionId)) this.commons.wake();
  }

  private onClosed(): void {
    const { commons, connectionId } = this;
    commons.forget(connectionId);
    this.queue?.clear();
    this.leaving?.clear();
    this.splitter.close();
    commons.events.onClosed(connectionId);
    commons.wake();
  }
}

function destroyAfter(socket: Socket, delayMs: number): NodeJS.Timeout {
  const timer = setTimeout(() => socket.destroy(), delayMs);
  socket.once('close', () => clearTimeout(timer));
  return timer;
}
