/**
 * Finds keys that two producers send to different partitions of a topic, because they hash keys differently.
 *
 * An application may also choose partitions itself, or spread keys on purpose. A conflict therefore counts only if each
 * producer keeps every key in one partition, and a well-known partitioner explains all keys of at least one of them.
 *
 * A partitioner shows in a producer's first records, so the rule decodes only those.
 */
import { md5 } from '../../../base/hash.ts';
import { crc32 } from '../../../base/zlib.ts';
import { formatPartition } from '../../../broker/core/why/formatting.ts';
import { murmur2 } from '../../../protocol/murmur2.ts';
import { recordCount } from '../../../protocol/records/record-batch.ts';
import { RecordCursor } from '../../../protocol/records/record-cursor.ts';
import { clientText, type Evidence } from '../findings/finding-kinds.ts';
import type { FindingLog } from '../findings/finding-log.ts';
import { rangeOf } from '../offset-ranges.ts';
import type { AuditConnection, PartitionHistory } from './partition-history.ts';
import type { SentBatch } from './sent-batch.ts';

export const KEYS_MAX = 50_000;
/** The records that are checked of one connection's writes to one topic. Each partition has an equal share. */
export const WRITER_RECORDS_MAX = 2000;
/** A longer key is kept as its digest. */
const KEY_BYTES_MAX = 32;
/** Two connections with one client id may be one producer, so each needs enough keys to rule out chance. */
const KEYS_OF_ONE_CLIENT_ID_MIN = 8;

type Partitioner = { readonly name: string; readonly hash: (key: Buffer) => number };

const PARTITIONERS: readonly Partitioner[] = [
  { name: 'murmur2 like Java', hash: (key) => murmur2(key) & 0x7fffffff },
  { name: 'CRC-32 like librdkafka', hash: crc32 },
  { name: 'FNV-1a like sarama', hash: (key) => Math.abs(fnv1a(key)) },
];

/** One connection's writes to one topic. */
type Writer = {
  readonly clientId: string;
  /** The partitioners that explain all of its keys. */
  partitioners: readonly Partitioner[];
  keyCount: number;
  spreadsKeys: boolean;
};

type Placement = { readonly writer: Writer; readonly partition: number; readonly offset: number };

type TopicKeys = {
  readonly topic: string;
  /** The number of partitions, or -1 once it has changed: keys then move, whatever the partitioner. */
  partitionCount: number;
  readonly writers: WeakMap<AuditConnection, Writer>;
  writerCount: number;
  hasUncheckedRecords: boolean;
  readonly firstByKey: Map<string, Placement>;
  /** For each key, the first write of another writer. */
  readonly secondByKey: Map<string, Placement>;
};

export class Keys {
  private readonly log: FindingLog;
  private readonly topics: Map<string, TopicKeys> = new Map();
  /** The number of records that each connection has stored in each partition. */
  private readonly counts: WeakMap<PartitionHistory, WeakMap<AuditConnection, number>> =
    new WeakMap();
  private keyCount: number = 0;

  constructor(log: FindingLog) {
    this.log = log;
  }

  /** Handles a valid batch that the log has stored from `firstOffset` on. */
  onStored(
    batch: SentBatch,
    history: PartitionHistory,
    firstOffset: number,
    partitionCount: number,
  ): void {
    if (partitionCount === 1 || this.keyCount > KEYS_MAX) return;
    const { topic, topicId } = batch.name;
    const keys = this.topics.get(topicId) ?? newTopicKeys(topic, partitionCount);
    if (keys.partitionCount !== partitionCount) {
      keys.partitionCount = -1;
      return;
    }
    const counts = this.counts.get(history) ?? new WeakMap<AuditConnection, number>();
    this.counts.set(history, counts);
    const before = counts.get(batch.client.connection) ?? 0;
    const after = before + recordCount(batch.bytes, 0);
    counts.set(batch.client.connection, after);
    const share = Math.ceil(WRITER_RECORDS_MAX / partitionCount);
    if (before < share) this.check(keys, batch, firstOffset, share - before);
    if (keys.firstByKey.size === 0) return;
    this.topics.set(topicId, keys);
    keys.hasUncheckedRecords ||= after > share;
    if (this.keyCount > KEYS_MAX)
      this.log.gaps.add(`only the first ${KEYS_MAX} keys were checked for different partitioners`);
    // A single writer has nobody to disagree with.
    else if (keys.hasUncheckedRecords && keys.writerCount > 1)
      this.log.gaps.add(
        `only the first ${WRITER_RECORDS_MAX} records from each connection to a topic were checked for different partitioners`,
      );
  }

  *splits(): Generator<Evidence> {
    for (const { topic, firstByKey, secondByKey } of this.topics.values()) {
      for (const [key, { writer, partition, offset }] of secondByKey) {
        const first = firstByKey.get(key)!;
        if (first.partition === partition || !disagree(first.writer, writer)) continue;
        const detail =
          `it hashes keys with ${hashText(writer)}, and ${clientText(first.writer.clientId)} with ` +
          `${hashText(first.writer)} (offset ${first.offset} of ${formatPartition(topic, first.partition)})`;
        const offsets = rangeOf(offset, offset + 1);
        yield {
          kind: 'keySplit',
          clientId: writer.clientId,
          group: null,
          topic,
          partition,
          offsets,
          recordCount: 1,
          detail,
        };
      }
    }
  }

  /** Places the keys of a batch's first `countMax` records. */
  private check(
    keys: TopicKeys,
    { client: { clientId, connection }, name: { partition }, bytes }: SentBatch,
    firstOffset: number,
    countMax: number,
  ): void {
    const known = keys.writers.get(connection);
    const writer = known ?? {
      clientId,
      partitioners: PARTITIONERS,
      keyCount: 0,
      spreadsKeys: false,
    };
    keys.writers.set(connection, writer);
    if (known === undefined) keys.writerCount++;
    const cursor = new RecordCursor();
    cursor.reset(bytes, 0);
    for (let i = 0; i < countMax && this.keyCount <= KEYS_MAX && cursor.next(); i++) {
      // Clients disagree on whether an empty key is a key.
      if (cursor.keySizeBytes <= 0) continue;
      const offset = firstOffset + cursor.offsetDelta;
      this.place(keys, cursor.key()!, { writer, partition, offset });
    }
  }

  private place(
    { firstByKey, secondByKey, partitionCount }: TopicKeys,
    key: Buffer,
    placement: Placement,
  ): void {
    const { writer, partition } = placement;
    const id = (key.length > KEY_BYTES_MAX ? md5([key]) : key).toString('latin1');
    const [first, second] = [firstByKey.get(id), secondByKey.get(id)];
    const own = [first, second].find((it) => it?.writer === writer);
    if (own !== undefined) {
      writer.spreadsKeys ||= own.partition !== partition;
      return;
    }
    writer.partitioners = writer.partitioners.filter(
      ({ hash }) => hash(key) % partitionCount === partition,
    );
    if (first === undefined) {
      firstByKey.set(id, placement);
      this.keyCount++;
    } else if (
      second === undefined ||
      (second.partition === first.partition && partition !== first.partition)
    ) {
      secondByKey.set(id, placement);
    } else {
      return;
    }
    writer.keyCount++;
  }
}

function newTopicKeys(topic: string, partitionCount: number): TopicKeys {
  return {
    topic,
    partitionCount,
    writers: new WeakMap(),
    writerCount: 0,
    hasUncheckedRecords: false,
    firstByKey: new Map(),
    secondByKey: new Map(),
  };
}

function disagree(a: Writer, b: Writer): boolean {
  if (a.spreadsKeys || b.spreadsKeys || a.partitioners.length + b.partitioners.length === 0)
    return false;
  return a.clientId !== b.clientId || Math.min(a.keyCount, b.keyCount) >= KEYS_OF_ONE_CLIENT_ID_MIN;
}

function hashText({ partitioners: [first] }: Writer): string {
  return first?.name ?? 'another partitioner';
}

function fnv1a(key: Buffer): number {
  return key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5 | 0);
}
