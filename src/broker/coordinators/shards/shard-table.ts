/**
 * The shards of one internal topic that this broker leads. They are created and dropped with leadership, load in
 * slices, and are called only when they have work.
 *
 * A coordinator's topic has 50 partitions, and most are idle in any tick. A shard that handles a command adds itself to
 * `awake`, and stays there while it loads or waits for a commit. Its next deadline is kept in a heap, which
 * `putToSleep` updates.
 */
import {
  type Deadline,
  DeadlineHeap,
  newDeadline,
} from '../../../base/collections/deadline-heap.ts';
import type { MetadataImageView } from '../../core/metadata/image.ts';
import type { BudgetShare, TickBudget } from '../../log/tasks/tick-budget.ts';
import type { NotePlace, ShardPlace } from '../../node/ticket-place.ts';
import type { Partition } from '../../replication/partition.ts';
import type { ShardCore } from './shard-core.ts';
import { ShardHost, type ShardPorts } from './shard-host.ts';

const LOAD_BYTES_PER_CALL = 1024 * 1024;
/** The bytes of a coordinator's log that load in a microsecond, if its records are small. */
const LOAD_BYTES_PER_MICRO = 20;

/** The services of the broker that the table uses. */
export interface ShardTablePorts {
  readonly nodeId: number;
  readonly budget: TickBudget;
  readonly partitions: { find(topic: string, partitionIndex: number): Partition | undefined };
}

export class ShardTable<
  Command extends { readonly kind: string },
  Rec,
  Continuation,
  Core extends ShardCore<Command, Rec, Continuation> = ShardCore<Command, Rec, Continuation>,
> {
  private readonly topic: string;
  private readonly ports: ShardTablePorts;
  private readonly shardPorts: ShardPorts;
  private readonly newCore: () => Core;
  private readonly loads: BudgetShare;
  private readonly timers: BudgetShare;
  private readonly shardByIndex: Map<number, ShardHost<Command, Rec, Continuation, Core>>;
  private readonly deadlineByIndex: Map<number, Deadline<number>>;
  private readonly deadlines: DeadlineHeap<number>;
  private readonly awake: Set<ShardHost<Command, Rec, Continuation, Core>>;

  constructor(topic: string, ports: ShardTablePorts, shardPorts: ShardPorts, newCore: () => Core) {
    this.topic = topic;
    this.ports = ports;
    this.shardPorts = shardPorts;
    this.newCore = newCore;
    this.loads = ports.budget.newShare();
    this.timers = ports.budget.newShare();
    this.shardByIndex = new Map();
    this.deadlineByIndex = new Map();
    this.deadlines = new DeadlineHeap();
    this.awake = new Set();
  }

  find(partitionIndex: number): ShardHost<Command, Rec, Continuation, Core> | undefined {
    return this.shardByIndex.get(partitionIndex);
  }

  all(): ShardHost<Command, Rec, Continuation, Core>[] {
    return [...this.shardByIndex.values()];
  }

  get size(): number {
    return this.shardByIndex.size;
  }

  get isLoading(): boolean {
    for (const shard of this.awake) if (shard.isLoading) return true;
    return false;
  }

  hasDueTimer(nowMs: number): boolean {
    return this.all().some((shard) => shard.isActive && shard.nextDeadlineMs(nowMs) <= nowMs);
  }

  get openTickets(): number {
    let count = 0;
    for (const shard of this.shardByIndex.values()) count += shard.openTickets;
    return count;
  }

  /**
   * Reports the pending requests. `idOf` returns a command's group id or transactional id, or null if it concerns
   * several.
   */
  notePlaces(
    note: NotePlace,
    kind: ShardPlace['kind'],
    idOf: (command: Command) => string | null,
  ): void {
    for (const shard of this.shardByIndex.values()) {
      const partition = shard.partition.partitionIndex;
      shard.forEachOpen((ticket, command, isDecided) => {
        const waitsFor = isDecided ? 'commit' : 'coordinator';
        note(ticket, { kind, partition, command: command.kind, id: idOf(command), waitsFor });
      });
    }
  }

  /** Submits a command to every shard, each with its own ticket from `tickets`. */
  submitToAll(
    tickets: readonly number[],
    commandFor: (ticket: number) => Command,
    nowMs: number,
    wallMs: number,
  ): void {
    this.all().forEach((shard, i) => {
      const ticket = tickets[i]!;
      shard.submit(ticket, commandFor(ticket), nowMs, wallMs);
    });
  }

  /** Sends a command that has no response to every shard. */
  notifyAll(command: Command, nowMs: number, wallMs: number): void {
    for (const shard of this.shardByIndex.values()) shard.notify(command, nowMs, wallMs);
  }

  /**
   * Creates a shard for each partition of the internal topic that this broker leads, and drops the shards of partitions
   * that it no longer leads.
   */
  followLeadership(image: MetadataImageView): void {
    const topic = image.topicsByName.get(this.topic);
    for (const [index, shard] of [...this.shardByIndex]) {
      const leaderId = topic?.partitions[index]?.leader;
      if (leaderId === this.ports.nodeId && !shard.partition.isDeleted) continue;
      this.remove(index, shard);
    }
    topic?.partitions.forEach((partitionImage, index) => {
      if (partitionImage.leader !== this.ports.nodeId) return;
      const shard = this.shardByIndex.get(index);
      if (shard !== undefined) {
        shard.leaderEpoch = partitionImage.leaderEpoch;
        return;
      }
      const partition = this.ports.partitions.find(this.topic, index);
      if (partition === undefined || partition.log === null) return;
      const { shardPorts, newCore, awake } = this;
      this.shardByIndex.set(index, new ShardHost(partition, shardPorts, newCore, awake));
      this.deadlineByIndex.set(index, newDeadline(index));
    });
  }

  /** Continues loading, within the tick's budget so that a large topic does not stall the tick. */
  load(nowMs: number, wallMs: number): void {
    const { limitMicros } = this.ports.budget;
    const sliceBytes = Math.min(LOAD_BYTES_PER_CALL, limitMicros * LOAD_BYTES_PER_MICRO);
    let budgetBytes = LOAD_BYTES_PER_CALL;
    for (const shard of this.awake) {
      while (shard.isLoading && budgetBytes > 0 && !this.loads.isSpent) {
        const sizeBytes = shard.load(nowMs, wallMs, sliceBytes);
        budgetBytes -= sizeBytes;
        this.loads.spend(sizeBytes / LOAD_BYTES_PER_MICRO);
        if (shard.nextDeadlineMs(nowMs) === Infinity) break;
      }
    }
  }

  nextDeadlineMs(nowMs: number): number {
    this.putToSleep(nowMs);
    return this.deadlines.nextDeadlineMs();
  }

  /** Runs timers and loading, as far as the budget allows. Called once per tick. */
  onDeadlines(nowMs: number, wallMs: number): void {
    this.load(nowMs, wallMs);
    this.putToSleep(nowMs);
    while (!this.timers.isSpent) {
      const due = this.deadlines.takeDue(nowMs);
      if (due === undefined) return;
      const shard = this.shardByIndex.get(due.event)!;
      // `takeDue` removed the shard's deadline from the heap. `putToSleep` reschedules it for shards in `awake`.
      this.awake.add(shard);
      shard.onDeadline(nowMs, wallMs, this.timers);
    }
  }

  /**
   * Releases the shards' responses and deferred steps whose records are now committed. Returns whether any shard made
   * progress.
   */
  advance(nowMs: number, wallMs: number): boolean {
    let hasMoved = false;
    for (const shard of this.awake) if (shard.advance(nowMs, wallMs)) hasMoved = true;
    return hasMoved;
  }

  /** Drops all shards at shutdown. Pending requests get NOT_COORDINATOR. */
  dropAll(): void {
    for (const [index, shard] of [...this.shardByIndex]) this.remove(index, shard);
  }

  private remove(index: number, shard: ShardHost<Command, Rec, Continuation, Core>): void {
    this.shardByIndex.delete(index);
    this.deadlines.cancel(this.deadlineByIndex.get(index)!);
    this.deadlineByIndex.delete(index);
    shard.drop();
    this.awake.delete(shard);
  }

  /**
   * Updates the deadline of each shard in `awake`, and removes idle shards from that set until their next deadline or
   * command.
   */
  private putToSleep(nowMs: number): void {
    for (const shard of this.awake) {
      const entry = this.deadlineByIndex.get(shard.partition.partitionIndex)!;
      const deadlineMs = shard.nextDeadlineMs(nowMs);
      if (deadlineMs === Infinity) this.deadlines.cancel(entry);
      else this.deadlines.schedule(entry, deadlineMs);
      if (!shard.isWaiting) this.awake.delete(shard);
    }
  }
}
