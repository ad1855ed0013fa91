/**
 * The memory of a node's inbound connections, within the limits of `memory-limits.ts`. It grants the waiting requests,
 * tells the broker how scarce the memory for responses is, and closes stalled clients whose memory others need.
 *
 * It cannot deadlock, because nothing that holds memory waits for more: a granted request can be completed, and a response
 * needs only its reader. Controller listeners and the responses to followers never wait. The requests of followers do not
 * compete with Produce requests.
 */
import { FrameBuffers } from '../../../platform/net/frame-buffers.ts';
import { setImmediate, setTimeout } from '../../../platform/real-time.ts';
import {
  LARGE_COPY_BYTES,
  type MemoryLimits,
  type MemoryPressure,
  SMALL_COPY_BYTES,
} from '../../connections/memory-limits.ts';
import type { MemoryUsage, TransportMemory } from '../../connections/transport.ts';
import { CHECK_INTERVAL_MS } from './progress.ts';
import { RequestMemory, type RequestSender } from './request-memory.ts';
import { ResponseMemory, type ResponseReceiver } from './response-memory.ts';

export class MemoryBudget implements TransportMemory {
  readonly frameBuffers: FrameBuffers;
  /** The number of connections that were closed for their memory. */
  evictedCount = 0;
  private readonly produceRequests: RequestMemory;
  private readonly otherRequests: RequestMemory;
  private readonly responses: ResponseMemory;
  private readonly largeCopiers: Set<ResponseReceiver> = new Set();
  private readonly largeCopierCountMax: number;
  private readonly wake: () => void;
  private isGrantScheduled = false;
  private isCheckScheduled = false;

  /** `wake` schedules a tick. */
  constructor(limits: MemoryLimits, wake: () => void) {
    this.frameBuffers = new FrameBuffers(limits.receivePoolBytes);
    this.produceRequests = new RequestMemory(limits.produceBytes);
    this.otherRequests = new RequestMemory(limits.otherRequestBytes);
    this.responses = new ResponseMemory(limits.responseBytes);
    this.largeCopierCountMax = limits.largeCopierCount;
    this.wake = wake;
  }

  get usage(): MemoryUsage {
    const { produceRequests, otherRequests, responses } = this;
    return {
      requestBytes: produceRequests.usedBytes + otherRequests.usedBytes,
      requestBytesMax: produceRequests.limitBytes + otherRequests.limitBytes,
      responseBytes: responses.usedBytes,
      responseBytesMax: responses.limitBytes,
      waitingCount: this.waitingCount,
      evictedCount: this.evictedCount,
    };
  }

  pressure(): MemoryPressure {
    return this.responses.pressure;
  }

  onStarved(): void {
    this.responses.isContended = this.responses.isExhausted;
    this.scheduleCheck();
  }

  onQueued(sizeBytes: number): void {
    this.produceRequests.queuedBytes = sizeBytes;
    this.reconsider();
  }

  /** Returns whether the request may be received now. Otherwise the sender's `onGranted` follows, between two ticks. */
  reserveRequest(sender: RequestSender, sizeBytes: number, isProduce: boolean): boolean {
    const requests = isProduce ? this.produceRequests : this.otherRequests;
    if (requests.reserve(sender, sizeBytes)) return true;
    this.reconsider();
    this.scheduleCheck();
    return false;
  }

  releaseRequest(sender: RequestSender): void {
    this.produceRequests.release(sender);
    this.otherRequests.release(sender);
    this.reconsider();
  }

  /** Reports a change that may allow a waiting request. */
  reconsider(): void {
    if (this.isGrantScheduled || this.waitingCount === 0) return;
    this.isGrantScheduled = true;
    // A grant can deliver a frame, which must not happen during a tick.
    setImmediate(() => {
      this.isGrantScheduled = false;
      this.grantWaiting();
    });
  }

  holdResponse(receiver: ResponseReceiver, chunks: readonly Uint8Array[]): void {
    this.responses.hold(receiver, chunks);
    this.scheduleCheck();
  }

  releaseResponse(receiver: ResponseReceiver, chunks: readonly Uint8Array[]): void {
    const wasExhausted = this.responses.isExhausted;
    this.responses.release(receiver, chunks);
    if (wasExhausted && !this.responses.isExhausted) this.wake();
  }

  /** Returns the bytes that the receiver may copy at a time, until `releaseLargeCopies`. */
  reserveLargeCopies(receiver: ResponseReceiver): number {
    if (this.largeCopiers.size >= this.largeCopierCountMax) return SMALL_COPY_BYTES;
    this.largeCopiers.add(receiver);
    return LARGE_COPY_BYTES;
  }

  releaseLargeCopies(receiver: ResponseReceiver): void {
    this.largeCopiers.delete(receiver);
  }

  /** Returns whether an unsent response references `memory`. */
  holds(memory: ArrayBufferLike): boolean {
    return this.responses.holds(memory);
  }

  private get waitingCount(): number {
    return this.produceRequests.waitingCount + this.otherRequests.waitingCount;
  }

  private grantWaiting(): void {
    this.produceRequests.grantWaiting();
    this.otherRequests.grantWaiting();
  }

  private scheduleCheck(): void {
    if (this.isCheckScheduled || (this.waitingCount === 0 && !this.responses.isContended)) return;
    this.isCheckScheduled = true;
    setTimeout(() => this.check(), CHECK_INTERVAL_MS).unref();
  }

  private check(): void {
    this.isCheckScheduled = false;
    this.grantWaiting();
    this.produceRequests.evictStalled();
    this.otherRequests.evictStalled();
    if (this.responses.isContended) this.responses.evictStalled();
    this.scheduleCheck();
  }
}
