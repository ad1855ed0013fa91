/**
 * Keeps an idempotent producer's batch from overtaking an earlier one that will be retried (KAFKA-15591). A log accepts any
 * first sequence from an unknown producer, and would then refuse every retry of the earlier batch.
 *
 * Kafka requires sequence 0 in an empty log instead. That misses logs with records, and fails producers that continue
 * their sequence in a recreated topic. This class relies on the order in which clients retry: a batch that arrives for the
 * second time has no unresolved predecessor at another broker. Transactional batches are ordered by their verification.
 */
import { ErrorCode, isRetriable } from '../../../protocol/error-codes.ts';
import type { ProduceRequestPartitionProduceData } from '../../../protocol/generated/produce.ts';
import {
  baseSequence,
  HEADER_SIZE_BYTES,
  hasProducerId,
  isTransactional,
  producerEpoch,
  producerId,
} from '../../../protocol/records/record-batch.ts';
import type { Log } from '../../log/log.ts';

/** How long the retries of a later batch are refused. The hold must end, because a producer may give up the earlier batch. */
const HOLD_MS = 5000;
/** The longest default delivery timeout, which is librdkafka's. */
const KEPT_MS = 300_000;
const ENTRIES_MAX = 10_000;
const TOPIC_LENGTH_MAX = 249;

/** A producer's lowest refused batch. */
type Hold = {
  readonly sequence: number;
  readonly atMs: number;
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
  ): void {
    this.dropExpired(nowMs);
    // Producers split a batch that is too large, and send its parts with the same sequences.
    if (!isRetriable(errorCode) && errorCode !== ErrorCode.MESSAGE_TOO_LARGE) return;
    if (records === null || !isIdempotent(records) || topic.length > TOPIC_LENGTH_MAX) return;
    const key = keyOf(topic, index, records);
    const sequence = baseSequence(records, 0);
    if (sequence > (this.find(key, nowMs)?.sequence ?? Infinity)) return;
    this.holds.delete(key);
    this.holds.set(key, { sequence, atMs: nowMs, errorCode, next: null });
    if (this.holds.size > ENTRIES_MAX) this.holds.delete(this.holds.keys().next().value!);
  }

  /**
   * Returns a retriable error, which the caller must `note`, if the batch could overtake another one in the leader's log.
   * `hadOtherLeader` says whether an earlier batch may have gone to another broker.
   */
  checkOrder(
    topic: string,
    { index, records }: ProduceRequestPartitionProduceData,
    log: Log,
    hadOtherLeader: boolean,
    nowMs: number,
  ): ErrorCode {
    if (records === null || !isIdempotent(records)) return ErrorCode.NONE;
    if (log.producers.find(producerId(records, 0))) return ErrorCode.NONE;
    const key = keyOf(topic, index, records);
    const sequence = baseSequence(records, 0);
    const hold = this.find(key, nowMs);
    if (hold === null || sequence < hold.sequence) {
      if (hadOtherLeader && sequence > 0) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    } else if (sequence > hold.sequence && holdLater(hold, sequence, nowMs)) {
      return hold.errorCode === ErrorCode.NOT_ENOUGH_REPLICAS
        ? ErrorCode.NOT_ENOUGH_REPLICAS
        : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    this.holds.delete(key);
    return ErrorCode.NONE;
  }

  /** The holds are ordered by age, because `note` inserts each one at the end. */
  private dropExpired(nowMs: number): void {
    for (const [key, { atMs }] of this.holds) {
      if (nowMs - atMs < KEPT_MS) return;
      this.holds.delete(key);
    }
  }

  private find(key: string, nowMs: number): Hold | null {
    const hold = this.holds.get(key);
    return hold !== undefined && nowMs - hold.atMs < KEPT_MS ? hold : null;
  }
}

/** Records the arrival of a later batch. Returns false if it is the lowest one, and has been retried for `HOLD_MS`. */
function holdLater(hold: Hold, sequence: number, nowMs: number): boolean {
  const { next } = hold;
  if (sequence === next?.sequence) {
    next.lastAtMs = nowMs;
    return nowMs - next.firstAtMs < HOLD_MS;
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
