/**
 * A seeded simulation of one share-partition. Members acquire, acknowledge, time out and leave, the share coordinator
 * persists late or fails, and the leader restarts from the persisted state. In the end every record must be accepted,
 * rejected or at the delivery count limit, and no record may have been locked by two members at once. With a
 * dead-letter queue, the persisted state may never be past a record that is neither accepted nor in that queue.
 */
import { Prng } from '../../../../src/base/prng.ts';
import { acknowledge } from '../../../../src/broker/core/share-partition/acknowledge.ts';
import { acquire } from '../../../../src/broker/core/share-partition/acquire.ts';
import { DeliveryState } from '../../../../src/broker/core/share-partition/deliveries.ts';
import {
  archiveDeadLetters,
  complete,
  deliveryCompleteCountOf,
  dueDeadLetters,
  expireLocks,
  type Freed,
  fetchOffset,
  newSharePartition,
  nextLockEndMs,
  releaseMember,
  type SharePartitionConfig,
  type SharePartitionState,
} from '../../../../src/broker/core/share-partition/share-partition.ts';
import {
  combineBatches,
  type StateBatch,
} from '../../../../src/broker/core/share-state/state-batches.ts';

const RECORDS = 300;
const STEPS_MAX = 20_000;
const MEMBERS = ['a', 'b', 'c'];

type Held = { memberId: string; untilMs: number };
type Write = {
  readonly transitionId: number | null;
  readonly startOffset: number;
  readonly stateBatches: readonly StateBatch[];
};

export class SharePartitionSimulation {
  private readonly prng: Prng;
  private readonly config: SharePartitionConfig;
  private partition: SharePartitionState;
  private readonly held: Map<number, Held> = new Map();
  private readonly deliveries: number[] = new Array(RECORDS).fill(0);
  private readonly done: Set<number> = new Set();
  private readonly accepted: Set<number> = new Set();
  private readonly deadLetters: Set<number> = new Set();
  private writes: Write[] = [];
  private stored: { startOffset: number; batches: readonly StateBatch[] };
  private nowMs = 0;

  constructor(seed: number, hasDeadLetterQueue: boolean) {
    this.prng = new Prng(seed + 1);
    const deliveryCountMax = 2 + this.prng.below(5);
    this.config = {
      inFlightMax: 20 + this.prng.below(60),
      deliveryCountMax,
      lockMs: 100,
      isRenewEnabled: true,
      hasDeadLetterQueue,
    };
    this.partition = newSharePartition(0, []);
    this.stored = { startOffset: 0, batches: [] };
  }

  run(): void {
    for (let step = 0; this.partition.startOffset < RECORDS; step++) {
      if (step > STEPS_MAX) throw new Error(`stands still at ${this.partition.startOffset}`);
      this.step();
      this.check();
    }
    for (let offset = 0; offset < RECORDS; offset++) {
      const isSpent = this.deliveries[offset]! >= this.config.deliveryCountMax;
      if (!this.done.has(offset) && !isSpent) throw new Error(`record ${offset} is lost`);
    }
    if (this.config.hasDeadLetterQueue && this.deadLetters.size === 0)
      throw new Error('no record was dead-lettered');
  }

  private step(): void {
    this.nowMs += this.prng.below(10);
    const dice = this.prng.below(100);
    const memberId = MEMBERS[this.prng.below(MEMBERS.length)]!;
    if (dice < 35) this.take(memberId);
    else if (dice < 70) this.say(memberId);
    else if (dice < 90) this.store();
    else if (dice < 94) this.free(expireLocks(this.partition, this.config, this.nowMs));
    else if (dice < 96) this.leave(memberId);
    else if (dice < 97) this.restart();
    else if (dice === 97)
      this.nowMs = Math.max(this.nowMs, Math.min(this.nowMs + 200, nextLockEndMs(this.partition)));
    if (this.config.hasDeadLetterQueue && this.prng.chance(0.1)) this.writeDeadLetters();
  }

  /** Writes some of the due dead letters. The leader may miss the response, and then writes them again. */
  private writeDeadLetters(): void {
    const ranges = dueDeadLetters(this.partition).slice(0, 1 + this.prng.below(5));
    for (const { firstOffset, lastOffset } of ranges) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        if (this.storedStateOf(offset) !== DeliveryState.ARCHIVING)
          throw new Error(`record ${offset} got a dead letter before its state was persisted`);
        this.deadLetters.add(offset);
      }
    }
    if (this.prng.chance(0.8)) this.keep(archiveDeadLetters(this.partition, ranges), null);
  }

  private storedStateOf(offset: number): number {
    const { startOffset, batches } = this.stored;
    if (offset < startOffset) return DeliveryState.ARCHIVED;
    const batch = batches.find((it) => it.firstOffset <= offset && offset <= it.lastOffset);
    return batch?.deliveryState ?? DeliveryState.AVAILABLE;
  }

  private checkDeadLetters(): void {
    for (let offset = 0; offset < this.partition.nextOffset; offset++) {
      if (this.accepted.has(offset) || this.deadLetters.has(offset)) continue;
      if (this.storedStateOf(offset) === DeliveryState.ARCHIVED)
        throw new Error(`record ${offset} is archived without a dead letter`);
    }
  }

  private free({ stateBatches, transitionId }: Freed): void {
    for (const { firstOffset, lastOffset } of stateBatches) this.letGo(firstOffset, lastOffset);
    this.keep(stateBatches, transitionId);
  }

  private take(memberId: string): void {
    const from = fetchOffset(this.partition, this.config);
    if (from === null || from >= RECORDS) return;
    const fetched = [];
    for (let first = from - (from % 5); first < Math.min(RECORDS, from + 40); first += 5) {
      fetched.push({ firstOffset: first, lastOffset: first + 4 });
    }
    const acquisition = {
      memberId,
      recordsMax: 1 + this.prng.below(30),
      isStrict: this.prng.below(2) === 0,
      batchRecords: 1 + this.prng.below(20),
      fetchOffset: from,
      fetched,
      aborted: [],
    };
    for (const range of acquire(this.partition, this.config, acquisition, this.nowMs)) {
      for (let offset = range.firstOffset; offset <= range.lastOffset; offset++) {
        const before = this.held.get(offset);
        if (before !== undefined && before.untilMs > this.nowMs) {
          throw new Error(`record ${offset} is with ${before.memberId} and ${memberId}`);
        }
        if (this.done.has(offset)) throw new Error(`record ${offset} was done with`);
        this.held.set(offset, { memberId, untilMs: this.nowMs + this.config.lockMs });
        this.deliveries[offset]!++;
      }
    }
  }

  /** Acknowledges a random range of consecutive records that the member holds, as a client does. */
  private say(memberId: string): void {
    const own = [...this.held].filter(
      ([, it]) => it.memberId === memberId && it.untilMs > this.nowMs,
    );
    const offsets = own.map(([offset]) => offset).sort((a, b) => a - b);
    if (offsets.length === 0) return;
    const firstOffset = offsets[this.prng.below(offsets.length)]!;
    const count = 1 + this.prng.below(10);
    let lastOffset = firstOffset;
    while (lastOffset < firstOffset + count && offsets.includes(lastOffset + 1)) lastOffset++;
    const acknowledgeTypes: number[] = [];
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      acknowledgeTypes.push([1, 1, 1, 1, 2, 2, 3, 4][this.prng.below(8)]!);
    }
    const batch = { firstOffset, lastOffset, acknowledgeTypes };
    const outcome = acknowledge(this.partition, this.config, memberId, [batch], this.nowMs);
    // An earlier acknowledgement of these records may still be in flight.
    if (outcome.kind === 'refused') return;
    acknowledgeTypes.forEach((type, at) => {
      if (type === 4) this.held.get(firstOffset + at)!.untilMs = this.nowMs + this.config.lockMs;
    });
    this.keep(outcome.stateBatches, outcome.transitionId);
  }

  private keep(stateBatches: readonly StateBatch[], transitionId: number | null): void {
    const { startOffset } = this.partition;
    this.writes.push({ transitionId, startOffset, stateBatches });
  }

  private letGo(firstOffset: number, lastOffset: number): void {
    for (let offset = firstOffset; offset <= lastOffset; offset++) this.held.delete(offset);
  }

  /** Persists or fails the oldest write. Writes complete in order, as on one connection. */
  private store(): void {
    const write = this.writes.shift();
    if (write === undefined) return;
    const isStored = this.prng.below(10) > 0;
    if (isStored) {
      const { startOffset } = write;
      const batches = combineBatches(this.stored.batches, write.stateBatches, startOffset);
      this.stored = { startOffset, batches };
      if (this.config.hasDeadLetterQueue) this.checkDeadLetters();
    }
    if (write.transitionId === null) return;
    if (isStored) {
      for (const { firstOffset, lastOffset, deliveryState } of write.stateBatches) {
        this.letGo(firstOffset, lastOffset);
        for (let offset = firstOffset; offset <= lastOffset && deliveryState !== 0; offset++) {
          this.done.add(offset);
          if (deliveryState === DeliveryState.ACKNOWLEDGED) this.accepted.add(offset);
        }
      }
    }
    complete(this.partition, this.config, write.transitionId, isStored, this.nowMs);
  }

  private leave(memberId: string): void {
    this.free(releaseMember(this.partition, this.config, memberId));
  }

  private restart(): void {
    this.writes = [];
    this.held.clear();
    this.partition = newSharePartition(this.stored.startOffset, this.stored.batches);
  }

  private check(): void {
    const { startOffset, nextOffset, runs } = this.partition;
    let expected = startOffset;
    for (const { firstOffset, lastOffset } of runs) {
      if (firstOffset !== expected || lastOffset < firstOffset) throw new Error('runs have a gap');
      expected = lastOffset + 1;
    }
    if (expected !== nextOffset) throw new Error(`runs end at ${expected}, not ${nextOffset}`);
    if (deliveryCompleteCountOf(this.partition) > nextOffset - startOffset)
      throw new Error('too many are done');
  }
}
