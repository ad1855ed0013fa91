/**
 * Keeps an idempotent producer's batch from overtaking an earlier one that the partition was not ready for (KAFKA-15591).
 * A log accepts any first sequence from an unknown producer, and would then refuse every retry of the earlier batch.
 *
 * Kafka requires sequence 0 in an empty log instead. That misses logs with records, and fails producers that continue
 * their sequence in a recreated topic. Transactional batches are ordered by their verification.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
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

/** How long later batches are refused. The hold must end, because a producer may give up the earlier batch. */
const HOLD_MS = 5000;
const ENTRIES_MAX = 10_000;
const TOPIC_LENGTH_MAX = 249;
const NOT_READY: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.NOT_ENOUGH_REPLICAS,
]);

type Hold = { readonly sequence: number; readonly untilMs: number; readonly errorCode: number };

/** In each method, `topic` is the name or id in the request. */
export class RefusedBatches {
  private readonly holds: Map<string, Hold> = new Map();
  private untilMs = -Infinity;

  note(
    topic: string,
    { index, records }: ProduceRequestPartitionProduceData,
    errorCode: number,
    nowMs: number,
  ): void {
    if (!NOT_READY.has(errorCode) || topic.length > TOPIC_LENGTH_MAX) return;
    if (records === null || !isIdempotent(records)) return;
    const key = keyOf(topic, index, records);
    if (this.findEarlier(key, records, nowMs) !== null) return;
    this.untilMs = nowMs + HOLD_MS;
    this.holds.delete(key);
    this.holds.set(key, { sequence: baseSequence(records, 0), untilMs: this.untilMs, errorCode });
    if (this.holds.size > ENTRIES_MAX) this.holds.delete(this.holds.keys().next().value!);
  }

  /** Returns a retriable error if the batch would overtake a refused one, and otherwise NONE. */
  checkOrder(
    topic: string,
    { index, records }: ProduceRequestPartitionProduceData,
    log: Log | null,
    nowMs: number,
  ): ErrorCode {
    if (nowMs >= this.untilMs || log === null || records === null) return ErrorCode.NONE;
    if (!isIdempotent(records) || log.producers.find(producerId(records, 0))) return ErrorCode.NONE;
    const hold = this.findEarlier(keyOf(topic, index, records), records, nowMs);
    if (hold === null) return ErrorCode.NONE;
    return hold.errorCode === ErrorCode.NOT_ENOUGH_REPLICAS
      ? ErrorCode.NOT_ENOUGH_REPLICAS
      : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  private findEarlier(key: string, batch: Buffer, nowMs: number): Hold | null {
    const hold = this.holds.get(key);
    if (hold === undefined || nowMs >= hold.untilMs) return null;
    return hold.sequence < baseSequence(batch, 0) ? hold : null;
  }
}

function isIdempotent(batch: Buffer): boolean {
  return batch.length >= HEADER_SIZE_BYTES && hasProducerId(batch, 0) && !isTransactional(batch, 0);
}

function keyOf(topic: string, index: number, batch: Buffer): string {
  return `${producerId(batch, 0)}:${producerEpoch(batch, 0)}:${index}:${topic}`;
}
