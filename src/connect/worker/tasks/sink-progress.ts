/** The offsets of a sink task's assigned partitions: what the plug-in has accepted, and what the group has stored. */
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import type { TopicPartition, TopicPartitionOffset } from '../../data/record.ts';

type Progress = TopicPartition & {
  /** The offset after the last record that `put` has accepted or the pipeline has dropped. */
  accepted: number;
  /** The offset at which another task would resume: the last commit, or else where this task began. */
  committed: number;
};

export class SinkProgress {
  /** A partition has no entry until its position first moves, so that an idle task commits nothing. */
  private readonly byPartition: Map<string, Progress> = new Map();
  /** The position at which this task began to read each partition. */
  private readonly startByPartition: Map<string, number> = new Map();

  /** Records that the records from `firstOffset` up to `nextOffset` have been accepted. */
  accept({ topic, partition }: TopicPartition, firstOffset: number, nextOffset: number): void {
    const key = topicPartitionKey({ topic, partition });
    const committed = this.byPartition.get(key)?.committed ?? firstOffset;
    this.byPartition.set(key, { topic, partition, accepted: nextOffset, committed });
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
    return this.offsets('accepted');
  }

  /** Moves each partition back to its committed offset, and returns these offsets. */
  rewind(): TopicPartitionOffset[] {
    for (const progress of this.byPartition.values()) progress.accepted = progress.committed;
    return this.offsets('committed');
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
      if (progress !== undefined) progress.committed = it.offset;
    }
  }

  remove(partitions: readonly TopicPartition[]): void {
    for (const key of partitions.map(topicPartitionKey)) {
      this.byPartition.delete(key);
      this.startByPartition.delete(key);
    }
  }

  private offsets(field: 'accepted' | 'committed'): TopicPartitionOffset[] {
    return Array.from(this.byPartition.values(), (it) => ({
      topic: it.topic,
      partition: it.partition,
      offset: it[field],
    }));
  }
}
