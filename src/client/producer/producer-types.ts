/** What a `Producer` takes, returns and throws. */

import type { CompressionType } from '../../protocol/compression/compression.ts';
import { errorName } from '../../protocol/error-codes.ts';
import type { DecodedRecord } from '../../protocol/records/decode-batch.ts';
import type { RecordHeader } from '../../protocol/records/record-cursor.ts';
import { errorText } from '../error-text.ts';
import { KafkaError, RefusedError } from '../kafka-error.ts';

export type ProducerRecord = {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
  readonly timestampMs: number;
  /** The partition to write to. Null lets the producer choose, by the key if there is one. */
  readonly partition: number | null;
  /** The codec of the batch, if this record starts one. Default: the producer's. */
  readonly compressionType?: CompressionType;
};

export type ProducerOptions = {
  /** The acknowledgements that a write requires. Default: -1, all in-sync replicas. */
  readonly acks?: -1 | 0 | 1;
  /** The compression codec for batches. Default: none. */
  readonly compressionType?: CompressionType;
  /** Whether a record that is too large for its topic is sent again with stronger compression. Default: false. */
  readonly compressesToFit?: boolean;
  /** How long a leader may wait for the ISR. Default: 30 s. */
  readonly timeoutMs?: number;
  /** `enable.idempotence`. Default: true with acks=-1; otherwise it is always off. */
  readonly isIdempotent?: boolean;
  /** How long a batch or a transactional request is retried after its first failure. Default: 30 s. */
  readonly retryMs?: number;
  /** `linger.ms`. With `Infinity`, a batch waits until it is full or flushed. Default: 0, the next turn of the event loop. */
  readonly lingerMs?: number;
  /** `batch.size`, before compression. Default: 512 KiB, which is below the default `message.max.bytes`. */
  readonly batchBytes?: number;
  /** `buffer.memory`: `isFull` is true while more than this is unacknowledged. Default: 16 MiB. */
  readonly bufferBytes?: number;
  /** `metadata.max.age.ms`. Default: 5 minutes. */
  readonly metadataMaxAgeMs?: number;
  /** Whether looking up a missing topic asks the broker to create it. Default: false. */
  readonly allowAutoTopicCreation?: boolean;
  /**
   * How records without a key are spread: `sticky` (the default) fills one batch before it moves to the next partition,
   * and `round-robin` moves after each record.
   */
  readonly keylessPartitioning?: 'sticky' | 'round-robin';
  /** Makes the producer transactional. It must call `initTransactions` first, and writes only inside transactions. */
  readonly transactionalId?: string;
  /** `transaction.timeout.ms`. Default: 60 s. */
  readonly transactionTimeoutMs?: number;
  /**
   * Called when a batch is still being retried one second after its first failure. It is called at most once per
   * producer.
   */
  readonly onTrouble?: (error: KafkaError) => void;
  /** Called for each acknowledged batch, in the order of its partition. It must not throw. */
  readonly onAcknowledged?: (batch: AcknowledgedBatch) => void;
};

export type Acknowledgement = { readonly baseOffset: number; readonly logAppendTimeMs: number };

/** `bytes` is the batch as it was sent, so its offsets begin at 0. Either number of the acknowledgement can be -1. */
export type AcknowledgedBatch = Acknowledgement & {
  readonly partition: number;
  readonly bytes: Buffer;
};

/** Where a record was written. */
export type SentRecord = {
  readonly partition: number;
  /** The record's offset. It is -1 with acks=0, and for a duplicate whose offset the leader no longer knows. */
  readonly offset: number;
  readonly timestampMs: number;
};

/**
 * The count and offset range of the acknowledged records of one partition. An offset is -1 with acks=0, and for a
 * duplicate whose offset the leader no longer knows.
 */
export type Delivery = { count: number; firstOffset: number; lastOffset: number };

/** A record that caused the leader to reject its batch. */
export type RefusedRecord = Pick<DecodedRecord, 'key' | 'value' | 'timestamp'> & {
  readonly topic: string;
  readonly brokerMessage: string | null;
};

/** The leader rejected records with an error that a retry would not fix. */
export class RefusedRecordsError extends RefusedError {
  /** `topic-partition`. */
  readonly partitionName: string;
  readonly brokerMessage: string | null;
  /** The records that the leader named as invalid, or the only record of the batch. Empty if the cause is unknown. */
  readonly records: readonly RefusedRecord[];

  constructor(
    partitionName: string,
    code: number,
    brokerMessage: string | null,
    records: readonly RefusedRecord[] = [],
  ) {
    const why = brokerMessage === null ? errorText(code) : `${errorName(code)}: ${brokerMessage}`;
    super(`producing to ${partitionName} failed: ${why}`, code);
    this.partitionName = partitionName;
    this.brokerMessage = brokerMessage;
    this.records = records;
  }
}

/** A newer producer has the transactional id, or the transaction timed out. This producer cannot be used any more. */
export class ProducerFencedError extends RefusedError {}

/** The transaction cannot commit. After `abortTransaction`, the producer can begin another one. */
export class AbortableTransactionError extends KafkaError {
  constructor(cause: unknown) {
    const code = cause instanceof KafkaError ? cause.code : null;
    super(`the transaction must be aborted: ${(cause as Error).message}`, { code, cause });
  }
}
