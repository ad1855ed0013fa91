/** The topics of a test, in memory. */
import { TopologyError } from '../core/errors.ts';
import type { InputRecord, OutputRecord } from '../core/message.ts';
import { partitionOf } from '../runtime/output/partitioning.ts';

export type StoredRecord = InputRecord & { readonly partition: number };

type Log = { readonly records: StoredRecord[]; readonly endOffsets: number[] };

export class MemoryTopics {
  private readonly logByTopic: Map<string, Log>;
  private readonly newPartitions: number | null;

  /** @param newPartitions The partition count of other topics, if callbacks choose topics. Null rejects other topics. */
  constructor(partitionCounts: ReadonlyMap<string, number>, newPartitions: number | null) {
    this.newPartitions = newPartitions;
    this.logByTopic = new Map(
      [...partitionCounts].map(([topic, count]) => [
        topic,
        { records: [], endOffsets: Array(count).fill(0) },
      ]),
    );
  }

  /**
   * Appends a record to its topic, and returns it with its partition and offset.
   *
   * @param turn Chooses the partition of a record without a key.
   */
  append(record: OutputRecord, turn: number): StoredRecord {
    const { records, endOffsets } = this.log(record.topic);
    const partition = partitionOf(record, endOffsets.length, turn);
    const { timestamp, key, value, headers } = record;
    const stored = { partition, offset: endOffsets[partition]!++, timestamp, key, value, headers };
    records.push(stored);
    return stored;
  }

  /** Returns the records of all partitions in the order in which they were written. */
  records(topic: string): readonly StoredRecord[] {
    return this.log(topic).records;
  }

  private log(topic: string): Log {
    if (this.newPartitions !== null && !this.logByTopic.has(topic)) {
      this.logByTopic.set(topic, { records: [], endOffsets: Array(this.newPartitions).fill(0) });
    }
    const log = this.logByTopic.get(topic);
    if (log !== undefined) return log;
    const known = [...this.logByTopic.keys()].join(', ');
    throw new TopologyError(
      `the application does not use topic "${topic}"; its topics are ${known}`,
    );
  }
}
