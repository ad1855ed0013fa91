/** One record batch of a producer, from its first record until the leader has acknowledged or rejected it. */
import { crc32c } from '../../base/crc32c.ts';
import { CompressionType } from '../../protocol/compression/compression.ts';
import { decodeBatch } from '../../protocol/records/decode-batch.ts';
import {
  CRC_START,
  incrementSequence,
  NO_SEQUENCE,
  setBaseSequence,
  setCrc,
  setProducerEpoch,
  setProducerId,
} from '../../protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../protocol/records/record-batch-builder.ts';
import type { RetryBudget } from '../retries.ts';
import type { Sequence } from './producer-identity.ts';
import type { Acknowledgement, ProducerRecord, SentRecord } from './producer-types.ts';

export type Codec = {
  readonly compressionType: CompressionType;
  readonly compressionLevel?: number;
};

export type BatchFormat = Codec & {
  readonly isTransactional: boolean;
  /** The codecs to try in turn if a batch of one record is too large for its topic. */
  readonly fallbacks?: readonly Codec[];
};

/** The pending promise of one `send` call, which settles when its record is acknowledged or fails. */
export type Waiter = {
  readonly timestampMs: number;
  readonly resolve: (sent: SentRecord) => void;
  readonly reject: (error: unknown) => void;
};

export type BatchFailure = {
  readonly error: unknown;
  /** The broker's messages for the records that it named as invalid, by index in the batch. */
  readonly recordErrors?: ReadonlyMap<number, string | null>;
};

type RecordData = Omit<ProducerRecord, 'partition'>;

/** A broker does not refuse a request above `socket.request.max.bytes`: it closes the connection. */
const UNCOMPRESSED_BYTES_MAX = 16 * 1024 * 1024;

/** Returns the format of the batch that a record starts. */
export function formatFor({ compressionType, value }: RecordData, usual: BatchFormat): BatchFormat {
  const format = compressionType === undefined ? usual : { ...usual, compressionType };
  const isHuge =
    format.compressionType === CompressionType.NONE &&
    (value?.length ?? 0) > UNCOMPRESSED_BYTES_MAX;
  return isHuge ? nextFormat(format) : format;
}

function nextFormat(format: BatchFormat): BatchFormat {
  const [codec, ...fallbacks] = format.fallbacks ?? [];
  return { ...format, ...codec, fallbacks };
}

export class ProducerBatch {
  /**
   * The pending `send` promises, by the record's index in the batch. A record that was added with `append` has none.
   */
  readonly waiters: Map<number, Waiter> = new Map();
  /**
   * The sequence number of the first record. It is NO_SEQUENCE until the batch is first sent, and always without
   * idempotence.
   */
  baseSequence: number = NO_SEQUENCE;
  attempts = 0;
  isInFlight = false;
  /**
   * Whether the leader may have appended the batch, because an attempt ended with an unknown outcome, such as a
   * timeout.
   */
  mayBeWritten = false;
  acknowledgement: Acknowledgement | null = null;
  failure: BatchFailure | null = null;
  retryBudget: RetryBudget | null = null;
  private readonly format: BatchFormat;
  private readonly builder: RecordBatchBuilder;
  private built: Buffer | null = null;

  constructor(format: BatchFormat) {
    this.format = format;
    this.builder = new RecordBatchBuilder(format);
  }

  get recordCount(): number {
    return this.builder.recordCount;
  }

  /** The size before compression. */
  get sizeBytes(): number {
    return this.builder.sizeBytes;
  }

  /**
   * Whether the batch has records that were added with `append`. They have no promise that could report their failure.
   */
  get hasUnwatchedRecords(): boolean {
    return this.waiters.size < this.recordCount;
  }

  /** The encoded batch, built on first access. No record may be added after that. */
  get bytes(): Buffer {
    this.built ??= this.builder.build();
    return this.built;
  }

  /** Adds the record unless that would exceed `bytesMax`. The first record always fits. */
  tryAdd(record: RecordData, waiter: Waiter | undefined, bytesMax: number): boolean {
    const { builder } = this;
    const { timestampMs, key, value, headers } = record;
    const recordBytes = builder.sizeOfRecordBytes(timestampMs, key, value, headers);
    if (builder.recordCount > 0 && builder.sizeBytes + recordBytes > bytesMax) return false;
    const index = builder.append(timestampMs, key, value, headers);
    if (waiter !== undefined) this.waiters.set(index, waiter);
    return true;
  }

  /**
   * Writes the producer id, epoch and base sequence from `sequence` into the batch, and advances `sequence` by the
   * record count.
   */
  assignSequence(sequence: Sequence): void {
    const { bytes } = this;
    this.baseSequence = sequence.next;
    sequence.next = incrementSequence(sequence.next, this.recordCount);
    setProducerId(bytes, 0, sequence.producerId);
    setProducerEpoch(bytes, 0, sequence.producerEpoch);
    setBaseSequence(bytes, 0, this.baseSequence);
    setCrc(bytes, 0, crc32c(bytes, CRC_START, bytes.length));
  }

  /** Whether the batch can be split or recompressed if it is too large for its topic. */
  get canShrink(): boolean {
    return this.recordCount > 1 || this.format.fallbacks?.[0] !== undefined;
  }

  /** Returns the records in a new batch with the next fallback codec. */
  recompress(): ProducerBatch[] {
    return this.rebuild(Infinity, undefined, nextFormat(this.format));
  }

  /** Returns the records in new batches of at most `bytesMax`, without those whose index is in `omitted`. */
  rebuild(
    bytesMax: number,
    omitted?: ReadonlyMap<number, unknown>,
    format: BatchFormat = this.format,
  ): ProducerBatch[] {
    const batches: ProducerBatch[] = [];
    decodeBatch(this.bytes).records.forEach(({ timestamp, key, value, headers }, index) => {
      if (omitted?.has(index) === true) return;
      const record = { timestampMs: timestamp, key, value, headers };
      const waiter = this.waiters.get(index);
      while (batches.at(-1)?.tryAdd(record, waiter, bytesMax) !== true) {
        batches.push(new ProducerBatch(format));
      }
    });
    return batches;
  }
}
