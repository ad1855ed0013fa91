/** The offsets of a sink task's assigned partitions: what the plug-in has accepted, and what the group has stored. */
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import type { TopicPartition, TopicPartitionOffset } from '../../data/record.ts';

type Progress = TopicPartition & {
  /** The offset after the last record that `put` has accepted or the pipeline has dropped. */
  accepted: number;
  /** The offset at which another task would resume: the last commit, or else where this task began. */
  committed: number;
  /** The offset that the plug-in has asked for since the last commit, if any. */
  sought?: number | undefined;
};

export class SinkProgress {
  /** A partition has no entry until its position first moves, so that an idle task commits nothing. */
  private readonly byPartition: Map<string, Progress> = new Map();
  /** The position at which this task began to read each partition. */
  private readonly startByPartition: Map<string, number> = new Map();

  /** Records that the records from `firstOffset` up to `nextOffset` have been accepted. */
  accept({ topic, partition }: TopicPartition, firstOffset: number, nextOffset: number): void {
    const key = topicPartitionKey({ topic, partition });
    const { committed = firstOffset, sought } = this.byPartition.get(key) ?? {};
    this.byPartition.set(key, { topic, partition, accepted: nextOffset, committed, sought });
  }

  seek(next: TopicPartitionOffset): void {
    this.accept(next, next.offset, next.offset);
    this.byPartition.get(topicPartitionKey(next))!.sought = next.offset;
  }

  has(partition: TopicPartition): boolean {
    return this.byPartition.has(topicPartitionKey(partition));
  }

  /** Moves a partition to the consumer's position, past transaction markers and aborted records. */
  catchUp(partition: TopicPartition, position: number | null): void {
    if (position === null) return;
    const key = topicPartitionKey(partition);
    const start = this.startByPartition.get(key) ?? position;
    this.startByPartition.set(key, start);
    if (position > start || this.byPartition.has(key)) this.accept(partition, start, position);
  }

  accepted(): TopicPartitionOffset[] {
    return Array.from(this.byPartition.values(), ({ topic, partition, accepted }) => ({
      topic,
      partition,
      offset: accepted,
    }));
  }

  /** Moves each partition back to its last commit or seek, and returns these offsets. */
  rewind(): TopicPartitionOffset[] {
    for (const progress of this.byPartition.values())
      progress.accepted = progress.sought ?? progress.committed;
    return this.accepted();
  }

  /**
   * Returns those of a plug-in's offsets that must be sent to the coordinator. An offset beyond the accepted records is
   * omitted, because committing it would skip records.
   */
  changed(offsets: readonly TopicPartitionOffset[]): TopicPartitionOffset[] {
    return offsets.filter((it) => {
      const progress = this.byPartition.get(topicPartitionKey(it));
      return (
        progress !== undefined && it.offset <= progress.accepted && it.offset !== progress.committed
      );
    });
  }

  markCommitted(offsets: readonly TopicPartitionOffset[]): void {
    for (const it of offsets) {
      const progress = this.byPartition.get(topicPartitionKey(it));
      if (progress !== undefined)
        Object.assign(progress, { committed: it.offset, sought: undefined });
    }
  }

  remove(partitions: readonly TopicPartition[]): void {
    for (const key of partitions.map(topicPartitionKey)) {
      this.byPartition.delete(key);
      this.startByPartition.delete(key);
    }
  }
}
