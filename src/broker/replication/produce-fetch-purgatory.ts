/**
 * The purgatory for Produce and Fetch. A Produce waits until its records may be acknowledged, and a Fetch until enough
 * bytes are available. Each request leaves exactly once: when its condition holds, its deadline passes or its
 * connection closes.
 */
import { assert } from '../../base/assert.ts';
import { type Deadline, DeadlineHeap, newDeadline } from '../../base/collections/deadline-heap.ts';
import type { RingQueue } from '../../base/collections/ring-queue.ts';
import { takeAll } from '../../base/collections/take-all.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { finiteDeadline, type NotePlace, type TicketPlace } from '../node/ticket-place.ts';
import { type FetchPlan, requestedItems } from './fetch-plan.ts';
import type { ParkedProduce, Partition, ProduceWait } from './partition.ts';

export type ParkedFetch = {
  readonly ticket: number;
  readonly plan: FetchPlan;
  readonly arrivedAtMs: number;
  readonly deadlineMs: number;
  /** A lower bound of the bytes that must still be appended before the fetch can complete. 0 if it is unknown. */
  missingBytes: number;
  /** When an empty response is next considered before the deadline (`EarlyFetches`). Null until the fetch first waits. */
  earlyAtMs: number | null;
};

type WaitingProduce = {
  readonly parked: ParkedProduce;
  readonly waits: readonly { readonly partition: Partition; readonly wait: ProduceWait }[];
};

export class ProduceFetchPurgatory {
  private readonly fetches: Map<number, ParkedFetch> = new Map();
  private readonly produces: Map<number, WaitingProduce> = new Map();
  private readonly deadlines: DeadlineHeap<number> = new DeadlineHeap();
  private readonly deadlineByTicket: Map<number, Deadline<number>> = new Map();
  private readonly woken: Set<number> = new Set();
  /** The fetches that wait for response memory, oldest first. */
  private readonly starved: Set<number> = new Set();
  private readonly ticketsByRead: Map<number, number[]> = new Map();
  private readonly finished: ParkedProduce[] = [];

  get nextDeadlineMs(): number {
    return this.deadlines.nextDeadlineMs();
  }

  get fetchCount(): number {
    return this.fetches.size;
  }

  get produceCount(): number {
    return this.produces.size;
  }

  get hasStarved(): boolean {
    return this.starved.size > 0;
  }

  get hasWoken(): boolean {
    return this.woken.size > 0 || this.finished.length > 0;
  }

  /**
   * Adds a Produce request to the purgatory. `onlyWritten` is true for acks=1, which waits only for the leader's write.
   */
  parkProduce(
    parked: ParkedProduce,
    waits: WaitingProduce['waits'],
    deadlineMs: number,
    onlyWritten: boolean,
  ): void {
    this.produces.set(parked.ticket, { parked, waits });
    for (const { partition, wait } of waits) {
      if (onlyWritten && partition.leader !== null) partition.writtenWaits.push(wait);
      else partition.produceWaits.push(wait);
    }
    this.scheduleDeadline(parked.ticket, deadlineMs);
  }

  parkFetch(
    fetch: ParkedFetch,
    readIds: readonly number[],
    wakeAtMs: number = fetch.deadlineMs,
  ): void {
    const { ticket, plan } = fetch;
    this.fetches.set(ticket, fetch);
    for (const readId of readIds) {
      const tickets = this.ticketsByRead.get(readId);
      if (tickets === undefined) this.ticketsByRead.set(readId, [ticket]);
      else tickets.push(ticket);
    }
    // A disk read always completes and provides the response, so the fetch needs no deadline and no other wake-up.
    if (readIds.length > 0) return;
    for (const { partition } of plan.items) ticketsOf(partition, plan)?.add(ticket);
    this.scheduleDeadline(ticket, wakeAtMs);
  }

  /** Makes a parked fetch wait for memory instead of new records, of which it has enough. */
  awaitMemory(fetch: ParkedFetch): void {
    fetch.missingBytes = Infinity;
    this.starved.add(fetch.ticket);
  }

  /** Wakes the fetch that has waited longest for memory. Only one is woken, because it may exhaust the memory again. */
  wakeStarved(): void {
    const [ticket] = this.starved;
    if (ticket !== undefined) this.woken.add(ticket);
  }

  /**
   * Completes the Produce requests below the new `highWatermark`, and wakes consumer fetches that may now have enough
   * bytes.
   */
  onHighWatermark(partition: Partition, highWatermark: number): void {
    assert(highWatermark <= partition.highWatermark, 'only committed records are acknowledged');
    this.settleUpTo(partition.produceWaits, highWatermark);
    const grownBytes = partition.takeGrownBytes();
    for (const ticket of partition.fetchTickets) {
      // These are consumer fetches. Follower fetches are woken by `onWritten`.
      const fetch = this.fetches.get(ticket)!;
      fetch.missingBytes -= grownBytes;
      if (fetch.missingBytes <= 0) this.woken.add(ticket);
    }
  }

  /**
   * Handles a write to a replicated partition: completes acks=1 requests and wakes follower fetches. Returns whether
   * any request can proceed.
   */
  onWritten(partition: Partition, writtenEndOffset: number): boolean {
    // Check acks=1 requests even if nothing new was written: a duplicate batch waits for an offset that is already
    // written.
    this.settleUpTo(partition.writtenWaits, writtenEndOffset);
    let hasWoken = false;
    if (writtenEndOffset <= partition.notifiedEndOffset) return this.finished.length > 0;
    partition.notifiedEndOffset = writtenEndOffset;
    for (const ticket of partition.followerTickets) {
      this.woken.add(ticket);
      hasWoken = true;
    }
    return hasWoken || this.finished.length > 0;
  }

  /**
   * Handles a partition that has moved, was deleted or has failed: its Produce requests fail, and its fetches are
   * woken.
   */
  onPartitionLost(partition: Partition, errorCode: ErrorCode): void {
    for (;;) {
      const wait = partition.produceWaits.shift() ?? partition.writtenWaits.shift();
      if (wait === undefined) break;
      if (wait.parked.isDone) continue;
      wait.partitionResponse.errorCode = errorCode;
      wait.partitionResponse.baseOffset = -1;
      this.settle(wait);
    }
    for (const ticket of partition.fetchTickets) this.woken.add(ticket);
    for (const ticket of partition.followerTickets) this.woken.add(ticket);
    this.wakeIdleReaders(partition);
  }

  /** Makes the fetch sessions that skip this partition read it again. Returns whether a parked fetch was woken. */
  wakeIdleReaders({ idleReaders }: Partition): boolean {
    if (idleReaders === null || idleReaders.size === 0) return false;
    let hasWoken = false;
    for (const reader of idleReaders) {
      reader.wake();
      const { ticket } = reader.session;
      if (!this.fetches.has(ticket)) continue;
      this.woken.add(ticket);
      hasWoken = true;
    }
    return hasWoken;
  }

  /** Wakes the consumer fetches of a partition whose remote records may have become readable. */
  wakeConsumers(partition: Partition): void {
    for (const ticket of partition.fetchTickets) this.woken.add(ticket);
  }

  /** Wakes every fetch at shutdown, so that it responds with what is available. */
  wakeAll(): void {
    for (const ticket of this.fetches.keys()) this.woken.add(ticket);
  }

  onReadCompleted(readId: number): void {
    const tickets = this.ticketsByRead.get(readId);
    if (tickets === undefined) return;
    this.ticketsByRead.delete(readId);
    for (const ticket of tickets) this.woken.add(ticket);
  }

  onDeadlines(nowMs: number): void {
    for (;;) {
      const ticket = this.deadlines.takeDue(nowMs)?.event;
      if (ticket === undefined) return;
      this.deadlineByTicket.delete(ticket);
      if (this.fetches.has(ticket)) this.woken.add(ticket);
      const produce = this.produces.get(ticket);
      if (produce === undefined) continue;
      for (const { wait } of produce.waits) {
        // The pending records may still be committed. The timeout tells the client that the outcome is unknown.
        if (!wait.isSettled) wait.partitionResponse.errorCode = ErrorCode.REQUEST_TIMED_OUT;
      }
      this.finish(produce.parked);
    }
  }

  notePlaces(note: NotePlace): void {
    for (const [ticket, { plan, deadlineMs }] of this.fetches) {
      note(ticket, fetchPlace(plan, this.deadlineByTicket.has(ticket) ? deadlineMs : null));
    }
    for (const [ticket, { waits }] of this.produces) {
      const deadlineMs = this.deadlineByTicket.get(ticket)?.deadlineMs ?? Infinity;
      const partitions = waits
        .filter(({ wait }) => !wait.isSettled)
        .map(({ partition: { topic, partitionIndex }, wait: { requiredOffset } }) => {
          return { topic, partition: partitionIndex, requiredOffset };
        });
      note(ticket, { kind: 'parkedProduce', deadlineMs: finiteDeadline(deadlineMs), partitions });
    }
  }

  forget(ticket: number): void {
    const fetch = this.fetches.get(ticket);
    if (fetch !== undefined) this.unpark(fetch);
    const produce = this.produces.get(ticket);
    if (produce !== undefined) {
      produce.parked.isDone = true;
      this.unparkProduce(ticket);
    }
  }

  takeFinishedProduces(): readonly ParkedProduce[] {
    return takeAll(this.finished);
  }

  /** Unparks and yields the woken fetches, in the order in which they were woken. */
  *takeWokenFetches(): Generator<ParkedFetch, void> {
    for (const ticket of this.woken) {
      this.woken.delete(ticket);
      const fetch = this.fetches.get(ticket);
      if (fetch === undefined) continue;
      this.unpark(fetch);
      yield fetch;
    }
  }

  private unpark(fetch: ParkedFetch): void {
    this.fetches.delete(fetch.ticket);
    this.starved.delete(fetch.ticket);
    this.cancelDeadline(fetch.ticket);
    const { plan } = fetch;
    for (const { partition } of plan.items) ticketsOf(partition, plan)?.delete(fetch.ticket);
  }

  private settleUpTo(waits: RingQueue<ProduceWait>, endOffset: number): void {
    for (;;) {
      const wait = waits.peek();
      if (wait === undefined || wait.requiredOffset > endOffset) return;
      waits.shift();
      this.settle(wait);
    }
  }

  private settle(wait: ProduceWait): void {
    if (wait.parked.isDone) return;
    assert(!wait.isSettled, 'a partition of a Produce request must be settled only once');
    wait.isSettled = true;
    wait.parked.remaining--;
    if (wait.parked.remaining === 0) this.finish(wait.parked);
  }

  private finish(parked: ParkedProduce): void {
    parked.isDone = true;
    this.unparkProduce(parked.ticket);
    this.finished.push(parked);
  }

  private unparkProduce(ticket: number): void {
    this.produces.delete(ticket);
    this.cancelDeadline(ticket);
  }

  private scheduleDeadline(ticket: number, deadlineMs: number): void {
    const deadline = newDeadline(ticket);
    this.deadlineByTicket.set(ticket, deadline);
    this.deadlines.schedule(deadline, deadlineMs);
  }

  private cancelDeadline(ticket: number): void {
    const deadline = this.deadlineByTicket.get(ticket);
    if (deadline === undefined) return;
    this.deadlineByTicket.delete(ticket);
    this.deadlines.cancel(deadline);
  }
}

/** Describes a parked fetch. One that waits for a disk read has no deadline. */
export function fetchPlace(plan: FetchPlan, deadlineMs: number | null): TicketPlace {
  return {
    kind: 'parkedFetch',
    waitsFor: deadlineMs === null ? 'disk' : 'bytes',
    replicaId: plan.replicaId,
    minBytes: plan.minBytes,
    deadlineMs: deadlineMs === null ? null : finiteDeadline(deadlineMs),
    partitions: requestedItems(plan).map(({ asked, fetchOffset }) => {
      return { topic: asked.topic, partition: asked.partitionIndex, fetchOffset };
    }),
  };
}

/** Returns the set in which a fetch waits. Followers wait for writes, and consumers for the high watermark. */
function ticketsOf(partition: Partition | null, plan: FetchPlan): Set<number> | undefined {
  return plan.replicaId >= 0 ? partition?.followerTickets : partition?.fetchTickets;
}
