/**
 * Predicts which records the broker refuses, so that the step that causes one fails while its input record is known and
 * no state has changed.
 *
 * The topics' configs predict most refusals. The rest, such as those of schema validation or of a topic whose configs
 * the principal may not describe, fail the producer. The instance then rolls back, and `check` recognizes the refused
 * records when the same input produces them again.
 */

import { md5 } from '../../../base/hash.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { KafkaError } from '../../../client/kafka-error.ts';
import {
  AbortableTransactionError,
  RefusedRecordsError,
} from '../../../client/producer/producer-types.ts';
import { nowMs, wallMs } from '../../../platform/real-time.ts';
import type { CompressionType } from '../../../protocol/compression/compression.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { RecordBatchBuilder } from '../../../protocol/records/record-batch-builder.ts';
import { fromByteString } from '../../core/byte-string.ts';
import { RefusedRecordError, StreamsError } from '../../core/errors.ts';
import { type Header, NO_HEADERS, type OutputPort } from '../../core/message.ts';

type Bytes = Buffer | string | null;

type Refusal = { readonly reason: string; readonly isMissing?: boolean; atMs: number };

type Limits = {
  bytesMax: number;
  aheadMs: number;
  behindMs: number;
  needsKey: boolean;
  /** Whether the broker has refused a timestamp. The bounds then apply strictly by this machine's clock. */
  hasRefusedTime: boolean;
  /** False once the broker has denied DescribeConfigs for the topic. */
  isDescribable: boolean;
  /** The refusals of the broker, by timestamp, by the fingerprint of a key and value, or under `WHOLE_TOPIC`. */
  readonly refusals: Map<number | string, Refusal>;
};

/** A topic that a callback has chosen cannot be written to. */
export class UnusableTopicError extends Error {
  readonly topic: string;
  readonly isMissing: boolean;

  constructor(topic: string, cause: KafkaError) {
    super(cause.message, { cause });
    this.topic = topic;
    this.isMissing = cause.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }
}

/** The error codes that one record can cause. */
const RECORD_ERRORS: readonly number[] = [
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
];
const WHOLE_TOPIC = 'topic';
/** An upper bound of the bytes that a batch with one record has besides its key, value and headers. */
const BATCH_OVERHEAD_BYTES = 100;
/** How long a refusal is remembered. Afterwards the broker decides again, because its rules may have changed. */
const REFUSAL_MS = 600_000;
/** The number of rollbacks in a row after which refused records count as impossible to recognize. */
const UNRECOGNIZED_MAX = 5;
const KEY_PREVIEW_BYTES = 100;

export class TopicLimits {
  private readonly admin: Admin;
  private readonly compressionType: CompressionType;
  private readonly limitsByTopic: Map<string, Limits> = new Map();
  /**
   * An estimate of the broker's clock that errs ahead: the wall clock, or the highest timestamp that the broker has
   * accepted in an input topic. A slow local clock thus refuses no record that the broker would take.
   */
  private brokerTimeMs = 0;
  private learnedAtMs = 0;
  private unrecognizedCount = 0;

  constructor(admin: Admin, topics: Iterable<string>, compressionType: CompressionType) {
    this.admin = admin;
    this.compressionType = compressionType;
    for (const topic of topics) this.add(topic);
  }

  /** Includes a topic in the next `refresh`. */
  add(topic: string): Limits {
    const limits = this.limitsByTopic.get(topic) ?? {
      ...{ bytesMax: Infinity, aheadMs: Infinity, behindMs: Infinity, needsKey: false },
      ...{ hasRefusedTime: false, isDescribable: true, refusals: new Map() },
    };
    this.limitsByTopic.set(topic, limits);
    return limits;
  }

  noteInputTime(timestamp: number): void {
    this.brokerTimeMs = Math.max(this.brokerTimeMs, timestamp);
  }

  /** Loads the topics' configs, and forgets old refusals. */
  async refresh(): Promise<void> {
    const names = [...this.limitsByTopic]
      .filter(([, it]) => it.isDescribable)
      .map(([name]) => name);
    const resources = names.map((name) => ({ type: ConfigResourceType.TOPIC, name }));
    for (const { resourceName, errorCode, configs } of await this.admin.configs.describe(
      resources,
    )) {
      const limits = this.add(resourceName);
      if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) limits.isDescribable = false;
      const unusable = limits.refusals.get(WHOLE_TOPIC);
      if (unusable && errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) unusable.atMs = nowMs();
      if (errorCode !== ErrorCode.NONE) continue;
      if (unusable?.isMissing) limits.refusals.delete(WHOLE_TOPIC);
      const config = new Map(configs.map(({ name, value }) => [name, value]));
      const checksTime = config.get('message.timestamp.type') === 'CreateTime';
      const bound = (name: string): number => Number(config.get(name) ?? Infinity);
      limits.bytesMax = bound('max.message.bytes');
      limits.aheadMs = checksTime ? bound('message.timestamp.after.max.ms') : Infinity;
      limits.behindMs = checksTime ? bound('message.timestamp.before.max.ms') : Infinity;
      limits.needsKey = config.get('cleanup.policy')?.includes('compact') ?? false;
    }
    for (const { refusals } of this.limitsByTopic.values()) {
      for (const [id, { atMs }] of refusals) if (nowMs() - atMs > REFUSAL_MS) refusals.delete(id);
    }
  }

  /**
   * Remembers the records that a producer's error names. Returns false if it names none.
   *
   * @throws {StreamsError} If the records of earlier refusals did not come again, so that rollbacks would never end.
   */
  learn(error: unknown): boolean {
    const cause = error instanceof AbortableTransactionError ? error.cause : error;
    const atMs = nowMs();
    if (cause instanceof UnusableTopicError) {
      const { topic, message: reason, isMissing } = cause;
      this.add(topic).refusals.set(WHOLE_TOPIC, { reason, isMissing, atMs });
      return true;
    }
    if (!(cause instanceof RefusedRecordsError) || !RECORD_ERRORS.includes(cause.code))
      return false;
    if (atMs - this.learnedAtMs > REFUSAL_MS) this.unrecognizedCount = 0;
    for (const { topic, key, value, timestamp, brokerMessage } of cause.records) {
      const reason = [errorName(cause.code), brokerMessage ?? []].flat().join(': ');
      if (this.unrecognizedCount >= UNRECOGNIZED_MAX) {
        throw new StreamsError(
          `${refusalText(topic, key, reason)}. "onError" cannot apply, because the record differs each time its ` +
            'input is processed.',
          { cause },
        );
      }
      const limits = this.add(topic);
      const isOfTime = cause.code === ErrorCode.INVALID_TIMESTAMP;
      limits.hasRefusedTime ||= isOfTime;
      limits.refusals.set(isOfTime ? timestamp : fingerprint(key, value), { reason, atMs });
    }
    this.learnedAtMs = atMs;
    this.unrecognizedCount++;
    return cause.records.length > 0;
  }

  readonly check: OutputPort['check'] = (
    topic,
    timestamp,
    key,
    value = null,
    headers = NO_HEADERS,
  ) => {
    const limits = this.limitsByTopic.get(topic);
    if (limits === undefined) return;
    const reason =
      (limits.refusals.size === 0 ? null : this.recall(limits, timestamp, key, value)) ??
      this.timeRefusal(limits, timestamp) ??
      (key === undefined ? null : this.contentRefusal(limits, key, value, headers));
    if (reason !== null) throw new RefusedRecordError(refusalText(topic, key, reason));
  };

  private recall(
    { refusals }: Limits,
    timestamp: number,
    key: Bytes | undefined,
    value: Bytes,
  ): string | null {
    const refusal =
      refusals.get(WHOLE_TOPIC) ??
      refusals.get(timestamp) ??
      (key === undefined ? undefined : refusals.get(fingerprint(key, value)));
    if (refusal?.atMs === this.learnedAtMs) this.unrecognizedCount = 0;
    return refusal?.reason ?? null;
  }

  private timeRefusal(
    { aheadMs, behindMs, hasRefusedTime }: Limits,
    timestamp: number,
  ): string | null {
    if (!hasRefusedTime && timestamp <= this.brokerTimeMs + aheadMs) return null;
    const offsetMs = timestamp - wallMs();
    this.noteInputTime(timestamp - offsetMs);
    const text = (side: string, boundMs: number): string =>
      `INVALID_TIMESTAMP: its timestamp ${timestamp} is ${Math.abs(offsetMs)} ms ${side} now, and ` +
      `message.timestamp.${side}.max.ms is ${boundMs}`;
    if (offsetMs > aheadMs) return text('after', aheadMs);
    return -offsetMs > behindMs ? text('before', behindMs) : null;
  }

  private contentRefusal(
    { bytesMax, needsKey }: Limits,
    key: Bytes,
    value: Bytes,
    headers: readonly Header[],
  ): string | null {
    if (key === null && needsKey) return 'INVALID_RECORD: the topic is compacted';
    let upperBytes = BATCH_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
    for (const it of headers) upperBytes += 10 + 3 * it.key.length + (it.value?.length ?? 0);
    if (upperBytes <= bytesMax) return null;
    const builder = new RecordBatchBuilder({ compressionType: this.compressionType });
    builder.append(0, bufferOf(key), bufferOf(value), headers);
    const { length } = builder.build();
    if (length <= bytesMax) return null;
    return `MESSAGE_TOO_LARGE: its batch has ${length} bytes, and max.message.bytes is ${bytesMax}`;
  }
}

function bufferOf(bytes: Bytes): Buffer | null {
  return typeof bytes === 'string' ? fromByteString(bytes) : bytes;
}

function fingerprint(key: Bytes, value: Bytes): string {
  const sizes = `${key?.length},${value?.length};`;
  return md5([sizes, bufferOf(key) ?? '', bufferOf(value) ?? '']).toString('latin1');
}

function refusalText(topic: string, key: Bytes | undefined, reason: string): string {
  if (key === undefined) return `topic "${topic}" refuses the record: ${reason}`;
  const head = bufferOf(key)?.subarray(0, KEY_PREVIEW_BYTES);
  if (head === undefined) return `topic "${topic}" refuses a record without a key: ${reason}`;
  const shown = /[\p{Cc}\ufffd]/u.test(head.toString())
    ? `0x${head.toString('hex')}`
    : JSON.stringify(head.toString());
  return `topic "${topic}" refuses the record with key ${shown}: ${reason}`;
}
