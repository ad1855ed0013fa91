/**
 * The partitions of one fetch session in serving order, indexed by topic id or, before version 13, by name. The index
 * is nested by topic, so that the lookup for each partition of a fetch need not build a composite key.
 *
 * In a large session, a partition with nothing to report becomes idle, and fetches skip it. It becomes active again when the
 * fetcher changes its entry, or when the broker wakes the partition's `idleReaders`: after an append, a change of its
 * leader, ISR or log, or its deletion. What else can change, such as the log start offset, an ACL or the time since a follower
 * was caught up, is noticed by a complete plan at regular intervals.
 */
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import { NO_TICKET } from '../node/response-queue.ts';
import type { FetchItem, FetchPartition } from './fetch-item.ts';
import type { IdleReader, Partition } from './partition.ts';

/** In a smaller session, visiting every partition costs less than tracking the idle ones. */
const LARGE_SESSION_SIZE = 64;

type CompletePlan = {
  readonly items: readonly FetchItem[];
  readonly atMs: number;
  readonly changeCount: number;
};

export class SessionPartitions {
  private readonly inOrder: Set<FetchPartition>;
  private readonly byTopic: Map<string, Map<number, FetchPartition>>;
  /** A counter that increases whenever a partition is added or removed. */
  changeCount: number;
  responseCount = 0;
  /** The ticket of the latest fetch that skips the idle partitions. */
  ticket: number = NO_TICKET;
  private readonly active: Set<FetchPartition> = new Set();
  private readonly idle: Map<FetchPartition, IdleReader & { readonly partition: Partition }> =
    new Map();
  private completePlan: CompletePlan | null = null;
  private nextRank = 0;
  private isClosed = false;

  constructor() {
    this.inOrder = new Set();
    this.byTopic = new Map();
    this.changeCount = 0;
  }

  get size(): number {
    return this.inOrder.size;
  }

  values(): IterableIterator<FetchPartition> {
    return this.inOrder.values();
  }

  find(topic: string, topicId: Uuid, partitionIndex: number): FetchPartition | undefined {
    return this.byTopic.get(keyOf(topic, topicId))?.get(partitionIndex);
  }

  /** Adds a partition at the end. It replaces an earlier entry, since a request may list a partition twice. */
  add(partition: FetchPartition): void {
    this.changeCount++;
    const key = keyOf(partition.topic, partition.topicId);
    let ofTopic = this.byTopic.get(key);
    if (ofTopic === undefined) {
      ofTopic = new Map();
      this.byTopic.set(key, ofTopic);
    }
    const former = ofTopic.get(partition.partitionIndex);
    if (former !== undefined) this.drop(former);
    ofTopic.set(partition.partitionIndex, partition);
    this.inOrder.add(partition);
    this.active.add(partition);
    partition.rank = this.nextRank++;
    partition.visitedAtCount = this.responseCount;
  }

  remove(topic: string, topicId: Uuid, partitionIndex: number): void {
    const key = keyOf(topic, topicId);
    const ofTopic = this.byTopic.get(key);
    const partition = ofTopic?.get(partitionIndex);
    if (ofTopic === undefined || partition === undefined) return;
    this.changeCount++;
    this.drop(partition);
    ofTopic.delete(partitionIndex);
    if (ofTopic.size === 0) this.byTopic.delete(key);
  }

  /** Moves a served partition to the end, unless it has been removed in the meantime. */
  moveToEnd(partition: FetchPartition): void {
    if (!this.inOrder.delete(partition)) return;
    this.inOrder.add(partition);
    partition.rank = this.nextRank++;
  }

  /** Returns the partitions that are not idle, in serving order. */
  activeInOrder(): FetchPartition[] {
    return [...this.active].sort((a, b) => a.rank - b.rank);
  }

  /** Returns the items of the last complete plan if a fetch may skip the idle partitions, and otherwise null. */
  findCompleteItems(nowMs: number, ageMsMax: number): readonly FetchItem[] | null {
    const plan = this.completePlan;
    if (this.idle.size === 0 || plan === null || plan.changeCount !== this.changeCount) return null;
    return nowMs - plan.atMs < ageMsMax ? plan.items : null;
  }

  onCompletePlan(items: readonly FetchItem[], nowMs: number): void {
    if (this.isLarge) this.completePlan = { items, atMs: nowMs, changeCount: this.changeCount };
  }

  get isLarge(): boolean {
    return this.inOrder.size >= LARGE_SESSION_SIZE;
  }

  makeIdle(entry: FetchPartition, partition: Partition): void {
    if (this.isClosed || !this.active.delete(entry)) return;
    const reader = { partition, session: this, wake: () => this.activate(entry) };
    this.idle.set(entry, reader);
    partition.idleReaders ??= new Set();
    partition.idleReaders.add(reader);
  }

  activate(entry: FetchPartition): void {
    const reader = this.idle.get(entry);
    if (reader === undefined) return;
    reader.partition.idleReaders!.delete(reader);
    this.idle.delete(entry);
    this.active.add(entry);
  }

  /** Detaches a removed session from its partitions. */
  close(): void {
    this.isClosed = true;
    for (const entry of this.idle.keys()) this.activate(entry);
  }

  private drop(entry: FetchPartition): void {
    this.activate(entry);
    this.active.delete(entry);
    this.inOrder.delete(entry);
  }
}

function keyOf(topic: string, topicId: Uuid): string {
  return topicId === ZERO_UUID ? topic : topicId;
}
