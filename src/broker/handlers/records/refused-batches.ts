/**
 * Keeps an idempotent producer's batch from overtaking an earlier one that will be retried (KAFKA-15591). A log accepts any
 * first sequence from an unknown producer, and would then refuse every retry of the earlier batch.
 *
 * Kafka requires sequence 0 in an empty log instead. That misses logs with records, and fails producers that continue
 * their sequence in a recreated topic. This class relies on the order in which clients retry: a batch that arrives for the
 * second time has no unresolved predecessor at another broker. Transactional batches are ordered by their verification.
 *
 * A needless refusal is harmful: at a retry, KafkaJS assigns records without keys to partitions again, and so loses some.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode, isRetriable } from '../../../protocol/error-codes.ts';
import type { ProduceRequestPartitionProduceData } from '../../../protocol/generated/produce.ts';
import { mayBeKafkaJsBatch } from '../../../protocol/libraries/client-signatures.ts';
import {
  baseSequence,
  HEADER_SIZE_BYTES,
  hasProducerId,
  isTransactional,
  producerEpoch,
  producerId,
  recordCount,
} from '../../../protocol/records/record-batch.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ProducerEntry } from '../../log/producers/producer-entry.ts';
import type { Partition } from '../../replication/partition.ts';

/** How long the retries of a later batch are refused. The hold must end, because a producer may give up the earlier batch. */
const HOLD_MS = 5000;
/** The longest default delivery timeout, which is librdkafka's. */
const KEPT_MS = 300_000;
/** How long a producer may still send to a former leader: the default of `metadata.max.age.ms`. */
const STALE_METADATA_MS = 300_000;
/** If another broker has led for this long after a refusal, the producer may have completed its retry there. */
const REDIRECT_MS = 1000;
const ENTRIES_MAX = 10_000;
const TOPIC_LENGTH_MAX = 249;

/** A producer's lowest refused batch. */
type Hold = {
  readonly sequence: number;
  readonly atMs: number;
  /** The end of this broker's replica at the refusal, or 0 if that is unknown. */
  readonly logEndOffset: number;
  /** The replica's latest leader epoch at the refusal, or -1. */
  readonly leaderEpoch: number;
  /** The topic that had the name at the refusal, if there was one. */
  readonly topicId: Uuid | undefined;
  readonly errorCode: number;
  /** The lowest batch that the producer still sends behind it, and when that has arrived. */
  next: { readonly sequence: number; readonly firstAtMs: number; lastAtMs: number } | null;
};

/** In each method, `topic` is the name or id in the request. */
export class RefusedBatches {
  private readonly holds: Map<string, Hold> = new Map();

  note(
    topic: string,
    { index, records }: ProduceRequestPartitionProduceData,
    errorCode: number,
    nowMs: number,
    partition?: Partition,
  ): void {
    this.dropExpired(nowMs);
    if (records === null || !isIdempotent(records) || topic.length > TOPIC_LENGTH_MAX) return;
    // Some producers split a batch that is too large, and send its parts with the same sequences.
    const canSplit = errorCode === ErrorCode.MESSAGE_TOO_LARGE && recordCount(records, 0) > 1;
    if (!isRetriable(errorCode) && !canSplit) return;
    const key = keyOf(topic, index, records);
    const sequence = baseSequence(records, 0);
    const [topicId, logEndOffset] = [partition?.topicId, partition?.log?.logEndOffset ?? 0];
    if (sequence > (this.find(key, topicId, nowMs)?.sequence ?? Infinity)) return;
    this.holds.delete(key);
    const end = { logEndOffset, leaderEpoch: partition?.log?.latestEpoch ?? -1 };
    this.holds.set(key, { sequence, atMs: nowMs, topicId, errorCode, next: null, ...end });
    if (this.holds.size > ENTRIES_MAX) this.holds.delete(this.holds.keys().next().value!);
  }

  /**
   * Returns a retriable error, which the caller must `note`, if the batch could overtake another one in the leader's log.
   */
  checkOrder(
    topic: string,
    { index, records }: ProduceRequestPartitionProduceData,
    partition: Partition,
    context: RequestContext,
    nowMs: number,
  ): ErrorCode {
    if (records === null || !isIdempotent(records)) return ErrorCode.NONE;
    const known = partition.log!.producers.find(producerId(records, 0));
    if (known !== undefined) {
      // The log checks the order now. A hold that remained would take effect when the producer's state expires.
      if (this.holds.size > 0) this.release(keyOf(topic, index, records), records, known);
      return ErrorCode.NONE;
    }
    const key = keyOf(topic, index, records);
    const sequence = baseSequence(records, 0);
    const hold = this.find(key, partition.topicId, nowMs);
    if (
      hold === null ||
      sequence < hold.sequence ||
      isRedirected(hold, sequence, partition, nowMs)
    ) {
      this.holds.delete(key);
      if (mayFollowBatchElsewhere(partition, records, context, nowMs))
        return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    } else if (sequence > hold.sequence && holdLater(hold, sequence, nowMs)) {
      return hold.errorCode === ErrorCode.NOT_ENOUGH_REPLICAS
        ? ErrorCode.NOT_ENOUGH_REPLICAS
        : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    this.holds.delete(key);
    return ErrorCode.NONE;
  }

  /** Ends a hold if this batch is its retry, or if the log already has the retry from another leader. */
  private release(key: string, batch: Buffer, known: ProducerEntry): void {
    const held = this.holds.get(key)?.sequence;
    if (held === undefined) return;
    const isStored = known.producerEpoch === producerEpoch(batch, 0) && known.lastSequence >= held;
    if (isStored || held === baseSequence(batch, 0)) this.holds.delete(key);
  }

  /** The holds are ordered by age, because `note` inserts each one at the end. */
  private dropExpired(nowMs: number): void {
    for (const [key, { atMs }] of this.holds) {
      if (nowMs - atMs < KEPT_MS) return;
      this.holds.delete(key);
    }
  }

  /** A hold ends with its topic. */
  private find(key: string, topicId: Uuid | undefined, nowMs: number): Hold | null {
    const hold = this.holds.get(key);
    if (hold?.topicId !== undefined && hold.topicId !== topicId) return null;
    return hold !== undefined && nowMs - hold.atMs < KEPT_MS ? hold : null;
  }
}

/** Returns whether the producer may have reached `sequence` at another leader since the refusal. */
function isRedirected(
  hold: Hold,
  sequence: number,
  { log, otherLeaderUntilMs }: Partition,
  nowMs: number,
): boolean {
  const skippedCount = sequence - hold.sequence;
  // A former leader may have truncated its log since.
  const { endOffset } = log!.endOffsetForEpoch(hold.leaderEpoch);
  const keptEndOffset = endOffset < 0 ? hold.logEndOffset : Math.min(hold.logEndOffset, endOffset);
  const hasGrown = log!.logEndOffset - keptEndOffset >= skippedCount;
  // The log would know of a retry at a brief leader, unless the producer's state has had the time to expire.
  const mayHaveExpired = nowMs - hold.atMs >= log!.producers.expirationMs;
  const otherLedMs = otherLeaderUntilMs - hold.atMs;
  return skippedCount > 0 && hasGrown && otherLedMs >= (mayHaveExpired ? 0 : REDIRECT_MS);
}

/**
 * Returns whether an unknown producer may have an earlier batch in flight to a former leader. Its state may also just have
 * expired. Only a client that could be KafkaJS gets the benefit of that doubt, because a retry does not harm the others.
 */
function mayFollowBatchElsewhere(
  { otherLeaderUntilMs }: Partition,
  batch: Buffer,
  { apiVersion, requester }: RequestContext,
  nowMs: number,
): boolean {
  if (baseSequence(batch, 0) <= 0 || nowMs - otherLeaderUntilMs >= STALE_METADATA_MS) return false;
  return !mayBeKafkaJsBatch(requester.clientSoftwareName, apiVersion, batch);
}

/** Records the arrival of a later batch. Returns false if it is the lowest one, and the refused one was given up. */
function holdLater(hold: Hold, sequence: number, nowMs: number): boolean {
  const { next } = hold;
  if (sequence === next?.sequence) {
    next.lastAtMs = nowMs;
    // A producer that splits a batch sends the parts before it retries a later batch.
    return hold.errorCode !== ErrorCode.MESSAGE_TOO_LARGE && nowMs - next.firstAtMs < HOLD_MS;
  }
  if (next === null || sequence < next.sequence || nowMs - next.lastAtMs >= HOLD_MS)
    hold.next = { sequence, firstAtMs: nowMs, lastAtMs: nowMs };
  return true;
}

function isIdempotent(batch: Buffer): boolean {
  return batch.length >= HEADER_SIZE_BYTES && hasProducerId(batch, 0) && !isTransactional(batch, 0);
}

function keyOf(topic: string, index: number, batch: Buffer): string {
  return `${producerId(batch, 0)}:${producerEpoch(batch, 0)}:${index}:${topic}`;
}
