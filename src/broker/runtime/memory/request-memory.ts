/**
 * The memory for large requests of one kind. A connection reserves a request's size when it has read the length prefix,
 * and is not read further until the reservation is granted. A granted request can always be completed.
 *
 * These rules keep any client from starving another:
 *
 * - A request above a quarter of the limit is charged only that quarter, and one such request is received at a time.
 * - Above half of the limit, only a request that the broker can handle at once is granted. Requests that would stay queued,
 *   such as those of throttled clients, therefore leave the other half free.
 * - Connections that have never completed a large request share three quarters of the limit.
 * - Grants alternate between the longest waiter and the newest connection, which need not wait for a backlog of stalled ones.
 * - While a request waits for memory, the senders that have stalled are closed.
 */
import { assert } from '../../../base/assert.ts';
import { frameCapacity } from '../../../protocol/buffer-size-classes.ts';
import { Progress } from './progress.ts';

export interface RequestSender {
  /** The bytes of the current request that have arrived. */
  readonly receivedBytes: number;
  readonly hasCompletedLargeRequest: boolean;
  /** Whether the broker has paused the connection. */
  readonly isPaused: boolean;
  /** Returns whether the broker would handle the request as soon as it is complete. */
  isServedAtOnce(): boolean;
  /** Called when a reservation that had to wait is granted. */
  onGranted(): void;
  evict(reason: string): void;
}

type Reservation = {
  readonly sender: RequestSender;
  readonly chargedBytes: number;
  readonly isOversized: boolean;
  readonly isFirst: boolean;
  readonly progress: Progress;
};

/** This is 32 KiB/s, at which a request of 1 MB misses the default `request.timeout.ms` anyway. */
const PROGRESS_BYTES_MIN = 160 * 1024;

export class RequestMemory {
  readonly limitBytes: number;
  /** The complete requests that the broker has not handled yet. */
  queuedBytes = 0;
  private readonly granted: Map<RequestSender, Reservation> = new Map();
  private readonly waiting: Map<RequestSender, Reservation> = new Map();
  private grantedBytes = 0;
  private firstRequestBytes = 0;
  private hasOversized = false;
  private isNewestNext = false;

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  get usedBytes(): number {
    return this.grantedBytes + this.queuedBytes;
  }

  get waitingCount(): number {
    return this.waiting.size;
  }

  /** Returns whether the reservation is granted now. Otherwise `onGranted` follows, unless it is released before. */
  reserve(sender: RequestSender, sizeBytes: number): boolean {
    assert(!this.granted.has(sender) && !this.waiting.has(sender), 'one request at a time');
    const capacityBytes = frameCapacity(sizeBytes);
    const reservation: Reservation = {
      sender,
      chargedBytes: Math.min(capacityBytes, this.limitBytes / 4),
      isOversized: capacityBytes > this.limitBytes / 4,
      isFirst: !sender.hasCompletedLargeRequest,
      progress: new Progress(PROGRESS_BYTES_MIN),
    };
    const isGranted =
      this.waiting.size === 0 && this.isEligible(reservation) && this.fits(reservation);
    if (isGranted) this.grant(reservation);
    else this.waiting.set(sender, reservation);
    return isGranted;
  }

  /** Ends the sender's reservation, granted or not, because its request is complete or its connection has closed. */
  release(sender: RequestSender): void {
    this.waiting.delete(sender);
    const reservation = this.granted.get(sender);
    if (reservation === undefined) return;
    this.granted.delete(sender);
    this.grantedBytes -= reservation.chargedBytes;
    if (reservation.isFirst) this.firstRequestBytes -= reservation.chargedBytes;
    if (reservation.isOversized) this.hasOversized = false;
  }

  grantWaiting(): void {
    for (let next = this.findNext(); next !== undefined; next = this.findNext()) {
      if (!this.fits(next)) return;
      this.isNewestNext = !this.isNewestNext;
      this.waiting.delete(next.sender);
      this.grant(next);
      next.sender.onGranted();
    }
  }

  /** Checks the progress of the granted requests. Call it periodically while requests wait, after `grantWaiting`. */
  evictStalled(): void {
    let isNeeded = false;
    for (const waiter of this.waiting.values()) isNeeded ||= this.isWanted(waiter);
    for (const { sender, progress } of [...this.granted.values()]) {
      if (!progress.isStalled(sender.receivedBytes) || !isNeeded) continue;
      this.release(sender);
      sender.evict('the client has stalled in the middle of a request, and others need the memory');
    }
  }

  private findNext(): Reservation | undefined {
    let oldest: Reservation | undefined;
    let newest: Reservation | undefined;
    for (const waiter of this.waiting.values()) {
      if ((oldest !== undefined && !waiter.isFirst) || !this.isEligible(waiter)) continue;
      if (!this.isNewestNext) return waiter;
      oldest ??= waiter;
      if (waiter.isFirst) newest = waiter;
    }
    return newest ?? oldest;
  }

  private isEligible(reservation: Reservation): boolean {
    const { chargedBytes, isOversized, isFirst } = reservation;
    if (isOversized && this.hasOversized) return false;
    if (isFirst && this.firstRequestBytes + chargedBytes > (this.limitBytes * 3) / 4) return false;
    return this.isWanted(reservation);
  }

  /** Returns whether only the memory of other requests keeps this one from being received. */
  private isWanted({ sender, chargedBytes, isOversized }: Reservation): boolean {
    if (sender.isPaused) return false;
    const mayQueue = !isOversized && this.usedBytes + chargedBytes <= this.limitBytes / 2;
    return mayQueue || sender.isServedAtOnce();
  }

  private fits({ chargedBytes }: Reservation): boolean {
    return this.usedBytes + chargedBytes <= this.limitBytes;
  }

  private grant(reservation: Reservation): void {
    this.granted.set(reservation.sender, reservation);
    this.grantedBytes += reservation.chargedBytes;
    if (reservation.isFirst) this.firstRequestBytes += reservation.chargedBytes;
    if (reservation.isOversized) this.hasOversized = true;
  }
}
