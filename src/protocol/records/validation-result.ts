/** The options and the result of `validateBatch`. */
import type { CompressionType } from '../compression/compression.ts';
import { Scratch } from '../compression/scratch.ts';
import type { ErrorCode } from '../error-codes.ts';
import { NO_TIMESTAMP, type TimestampType } from './record-batch.ts';
import { RecordCursor } from './record-cursor.ts';

/** A partition's validation settings. The object is recreated when its configs change. */
export type ValidationOptions = {
  /** The partition's name for error messages, such as `orders-7`. */
  readonly topicPartition: string;
  /** `max.message.bytes`. */
  readonly maxMessageBytes: number;
  /** `segment.bytes`: a batch must fit into a segment. */
  readonly segmentBytes: number;
  /** True if `cleanup.policy` contains `compact`, so that every record needs a key. */
  readonly isCompacted: boolean;
  /** `message.timestamp.type`. */
  readonly timestampType: TimestampType;
  /** `message.timestamp.before.max.ms` and `message.timestamp.after.max.ms`. */
  readonly timestampBeforeMaxMs: number;
  readonly timestampAfterMaxMs: number;
  /** `compression.type`, or null for `producer`, which keeps the batch's own codec. */
  readonly compressionType: CompressionType | null;
  /** The level for the topic's codec (`compression.<type>.level`), or undefined if the codec has none. */
  readonly compressionLevel: number | undefined;
  /** Limit on the decompressed size of a batch. Kafka has no such limit, because it decompresses as a stream. */
  readonly decompressedBytesMax: number;
  /** `max.decompressed.message.bytes`: the limit for each record of a compressed batch, or null. */
  readonly decompressedRecordBytesMax: number | null;
};

/** A refused timestamp, with the broker's time and the limit for their distance. */
export type TimestampRefusal = {
  readonly timestamp: number;
  readonly wallMs: number;
  readonly limitMs: number;
};

/** An entry of `record_errors` in a Produce response. */
export type RecordError = { readonly batchIndex: number; readonly message: string };

export type RecordFault = 'noKey' | 'timestampOverflow' | 'timestampOutOfRange' | 'timestampType';

/** Stores `reason` for the broker's log and returns `errorCode`, which the client receives. */
export function fail(errorCode: ErrorCode, reason: string, result: ValidationResult): ErrorCode {
  result.reason = reason;
  return errorCode;
}

/**
 * The result of validating a batch. One instance is reused for all calls. After an error, only `decompressedBytes` and
 * the fields that describe the error are valid.
 */
export class ValidationResult {
  /** The batch to append: a view of the input, or a new buffer when it was rebuilt. */
  output: Buffer;
  recordCount: number;
  /** The largest timestamp in the batch, or -1 if no record has one. */
  maxTimestamp: number;
  /** Offset delta of the first record with the largest timestamp, or -1 if there is none. */
  offsetOfMaxTimestamp: number;
  /** The wall time when the topic's timestamp type is LogAppendTime, else -1. */
  logAppendTimeMs: number;
  isRebuilt: boolean;
  /** The `Scratch.blockDefect` of `output`. */
  blockDefect: string | null;
  /**
   * The decompressed size of the batch's records; 0 if the batch is uncompressed or was rejected before decompression.
   * If decompression fails, the value is the size limit, `decompressedBytesMax`.
   */
  decompressedBytes: number;
  /**
   * The errors of individual records. The next validation replaces a non-empty array instead of clearing it, so a
   * Produce response may keep a reference to that array.
   */
  recordErrors: RecordError[];
  hasTimestampErrors: boolean;
  /** The first timestamp that was out of range. */
  timestampRefusal: TimestampRefusal | null;
  /** The response's error message. Kafka sends one for record errors and for bytes that are not a batch. */
  errorMessage: string | null;
  /** Why the batch was rejected, for the broker's log. Null if it is valid. */
  reason: string | null;
  /** A reusable cursor, so that validation allocates nothing. */
  readonly cursor: RecordCursor;

  constructor() {
    this.output = Buffer.alloc(0);
    this.recordCount = 0;
    this.maxTimestamp = NO_TIMESTAMP;
    this.offsetOfMaxTimestamp = -1;
    this.logAppendTimeMs = NO_TIMESTAMP;
    this.isRebuilt = false;
    this.blockDefect = null;
    this.decompressedBytes = 0;
    this.recordErrors = [];
    this.hasTimestampErrors = false;
    this.timestampRefusal = null;
    this.errorMessage = null;
    this.reason = null;
    this.cursor = new RecordCursor(new Scratch());
  }
}
