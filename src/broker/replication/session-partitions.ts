/**
 * The partitions of one fetch session in serving order, indexed by topic id or, before version 13, by name. The index
 * is nested by topic, so that the lookup for each partition of a fetch need not build a composite key.
 */
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { FetchPartition } from './fetch-item.ts';

export class SessionPartitions {
  private readonly inOrder: Set<FetchPartition>;
  private readonly byTopic: Map<string, Map<number, FetchPartition>>;
  /** A counter that increases whenever a partition is added or removed. */
  changeCount: number;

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
    if (former !== undefined) this.inOrder.delete(former);
    ofTopic.set(partition.partitionIndex, partition);
    this.inOrder.add(partition);
  }

  remove(topic: string, topicId: Uuid, partitionIndex: number): void {
    const key = keyOf(topic, topicId);
    const ofTopic = this.byTopic.get(key);
    const partition = ofTopic?.get(partitionIndex);
    if (ofTopic === undefined || partition === undefined) return;
    this.changeCount++;
    this.inOrder.delete(partition);
    ofTopic.delete(partitionIndex);
    if (ofTopic.size === 0) this.byTopic.delete(key);
  }

  /** Moves a served partition to the end, unless it has been removed in the meantime. */
  moveToEnd(partition: FetchPartition): void {
    if (this.inOrder.delete(partition)) this.inOrder.add(partition);
  }
}

function keyOf(topic: string, topicId: Uuid): string {
  return topicId === ZERO_UUID ? topic : topicId;
}
