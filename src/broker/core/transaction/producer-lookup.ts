/**
 * The lookup with which a partition leader asks a broker's transaction coordinators about producer ids. It travels in a tagged
 * field of ListTransactions, whose own response cannot show that a producer is unknown: it omits the shards that are not loaded,
 * and the transactional ids that the caller may not describe.
 */

import { TransactionVersion } from '../../../protocol/first-versions.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';
import {
  DISPLACED,
  decodeReceipts,
  encodeReceipts,
  type MarkerReceipts,
  type ProducerPartition,
} from './marker-receipts.ts';
import type { CoordinatedTransaction, CoordinatorFacts } from './resolve-transaction.ts';
import {
  hasPartition,
  type TransactionMetadata,
  type TransactionStatus,
} from './transaction-hard.ts';

export type LookupSubject = ProducerPartition & { readonly topic: string };

/** A partition of `__transaction_state`, and the leader epoch of its coordinator. */
type ShardId = { readonly index: number; readonly leaderEpoch: number };

export type SearchedShard = ShardId & {
  readonly metadataById: ReadonlyMap<string, TransactionMetadata>;
  readonly receipts: MarkerReceipts;
};

/** What one shard knows. `facts` is keyed by a subject's position in the request, and lacks the unknown producers. */
export type ShardFacts = ShardId & { readonly facts: ReadonlyMap<number, CoordinatorFacts> };

export function lookUpProducers(
  shard: SearchedShard,
  subjects: readonly LookupSubject[],
): ShardFacts {
  const { index, leaderEpoch, metadataById, receipts } = shard;
  const ids = new Map<number, string | undefined>(subjects.map((it) => [it.producerId, undefined]));
  for (const [id, { producerId }] of metadataById) if (ids.has(producerId)) ids.set(producerId, id);
  const facts = new Map<number, CoordinatorFacts>();
  for (const [position, subject] of subjects.entries()) {
    const id = ids.get(subject.producerId);
    const latest = id === undefined ? null : latestOf(id, metadataById.get(id)!, subject, receipts);
    const receipt =
      receipts.find(subject, id) ??
      (latest !== null && receipts.mayHaveDisplaced ? { ...subject, ...DISPLACED } : null);
    if (latest !== null || receipt !== null) facts.set(position, { latest, receipt });
  }
  return { index, leaderEpoch, facts };
}

function latestOf(
  transactionalId: string,
  metadata: TransactionMetadata,
  { topic, partitionIndex }: LookupSubject,
  { unconfirmed }: MarkerReceipts,
): CoordinatedTransaction {
  return {
    transactionalId,
    status: metadata.status,
    producerEpoch: metadata.producerEpoch,
    hasPartition: hasPartition(metadata, topic, partitionIndex) || unconfirmed.has(metadata),
    bumpsEpoch: metadata.clientTransactionVersion >= TransactionVersion.EPOCH_BUMP,
    updatedAtMs: metadata.lastUpdateTimestampMs,
  };
}

export function encodeSubjects(subjects: readonly LookupSubject[]): Buffer {
  const w = new WireWriter();
  w.arrayCount(subjects.length);
  for (const { producerId, topic, topicId, partitionIndex } of subjects) {
    w.int64(producerId);
    w.string(topic);
    w.uuid(topicId);
    w.int32(partitionIndex);
  }
  return w.toBuffer();
}

export function decodeSubjects(bytes: Buffer): LookupSubject[] | null {
  return decodeArray(bytes, (r) => {
    return {
      producerId: r.int64(),
      topic: r.string(),
      topicId: r.uuid(),
      partitionIndex: r.int32(),
    };
  });
}

export function encodeShardFacts(shards: readonly ShardFacts[]): Buffer {
  const w = new WireWriter();
  w.arrayCount(shards.length);
  for (const { index, leaderEpoch, facts } of shards) {
    w.int32(index);
    w.int32(leaderEpoch);
    w.arrayCount(facts.size);
    for (const [position, { latest, receipt }] of facts) {
      w.int32(position);
      w.bytes(encodeReceipts(receipt === null ? [] : [receipt]));
      w.bool(latest !== null);
      if (latest === null) continue;
      w.string(latest.transactionalId);
      w.int8(latest.status);
      w.int16(latest.producerEpoch);
      w.bool(latest.hasPartition);
      w.bool(latest.bumpsEpoch === true);
      w.int64(latest.updatedAtMs);
    }
  }
  return w.toBuffer();
}

export function decodeShardFacts(bytes: Buffer): ShardFacts[] | null {
  return decodeArray(bytes, (r) => {
    return { index: r.int32(), leaderEpoch: r.int32(), facts: new Map(readArray(r, readFacts)) };
  });
}

function readFacts(r: WireReader): [position: number, facts: CoordinatorFacts] {
  const position = r.int32();
  const [receipt = null] = decodeReceipts(r.bytes());
  if (!r.bool()) return [position, { latest: null, receipt }];
  const latest = {
    transactionalId: r.string(),
    status: r.int8() as TransactionStatus,
    producerEpoch: r.int16(),
    hasPartition: r.bool(),
    bumpsEpoch: r.bool(),
    updatedAtMs: r.int64(),
  };
  return [position, { latest, receipt }];
}

/** Returns null if the bytes are malformed. */
function decodeArray<Item>(bytes: Buffer, read: (r: WireReader) => Item): Item[] | null {
  try {
    return readArray(new WireReader(bytes), read);
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

function readArray<Item>(r: WireReader, read: (r: WireReader) => Item): Item[] {
  const items: Item[] = [];
  for (let left = r.int32(); left > 0; left--) items.push(read(r));
  return items;
}
