/**
 * Converts record batches into a message set, as Kafka 3's `RecordsUtil.downConvert` does. Each batch keeps its codec.
 * The old formats have no headers and no transaction markers, and format 0 has no timestamps.
 */

import { CompressionType } from '../../compression/compression.ts';
import { ErrorCode } from '../../error-codes.ts';
import { ProtocolError } from '../../protocol-error.ts';
import {
  attributes,
  batchSizeBytes,
  compressionType,
  hasWholeBatch,
  isControlBatch,
  lastOffset,
  NO_TIMESTAMP,
  recordCount,
  TIMESTAMP_TYPE_FLAG,
} from '../record-batch.ts';
import { RecordCursor } from '../record-cursor.ts';
import {
  checkCodec,
  type LegacyMessage,
  MessageSetBuilder,
  messageSizeBytes,
  wrap,
} from './message.ts';

export type DownConversion = {
  readonly magic: 0 | 1;
  /** Records before this offset are omitted. */
  readonly fetchOffset: number;
  /** The limit for the message set. Its first message may be larger. */
  readonly sizeBytesMax: number;
  /** Conversion stops after the record with which the messages reach this size before compression. */
  readonly workBytesMax: number;
};

export type ConvertedRecords = {
  readonly set: Buffer;
  /** The offset after the last batch if all batches were converted, or null. */
  readonly endOffset: number | null;
  readonly workBytes: number;
};

/** Throws a `ProtocolError` if the first record cannot be converted. A later such record only ends the set. */
export function downConvert(batches: Buffer, options: DownConversion): ConvertedRecords {
  const converter = new DownConverter(options);
  let endOffset: number | null = null;
  try {
    endOffset = converter.addBatches(batches);
  } catch (error) {
    if (!(error instanceof ProtocolError) || converter.set.sizeBytes === 0) throw error;
  }
  // The copy drops the builder's spare capacity, which the budget for responses would not count.
  return { set: Buffer.from(converter.set.build()), endOffset, workBytes: converter.workBytes };
}

class DownConverter {
  readonly set: MessageSetBuilder = new MessageSetBuilder();
  workBytes = 0;
  private readonly options: DownConversion;
  private readonly cursor: RecordCursor = new RecordCursor();

  constructor(options: DownConversion) {
    this.options = options;
  }

  addBatches(batches: Buffer): number | null {
    let endOffset: number | null = null;
    for (
      let at = 0;
      hasWholeBatch(batches, at, batches.length);
      at += batchSizeBytes(batches, at)
    ) {
      const hasMessages = !isControlBatch(batches, at) && recordCount(batches, at) > 0;
      if (hasMessages && !this.addBatch(batches, at)) return null;
      endOffset = lastOffset(batches, at) + 1;
    }
    return endOffset;
  }

  /** Returns false if a limit has excluded some of the batch's records. */
  private addBatch(batches: Buffer, at: number): boolean {
    const codec = compressionType(batches, at);
    checkCodec(codec, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
    this.cursor.reset(batches, at);
    const flags = this.options.magic === 0 ? 0 : attributes(batches, at) & TIMESTAMP_TYPE_FLAG;
    if (codec !== CompressionType.NONE) return this.addCompressed(codec, flags);
    while (this.nextRecord()) {
      if (this.workBytes >= this.options.workBytesMax) return false;
      if (!this.add(this.takeMessage(0, flags))) return false;
    }
    return true;
  }

  private addCompressed(codec: number, flags: number): boolean {
    const { cursor, options } = this;
    const { magic } = options;
    const inner = new MessageSetBuilder();
    let hasRecord = this.nextRecord();
    // Inner offsets are absolute in format 0, and relative in format 1 (KIP-31). The wrapper has the last offset.
    const baseOffset = magic === 0 ? 0 : cursor.offset;
    let offset = -1;
    let timestamp = NO_TIMESTAMP;
    for (; hasRecord && this.workBytes < options.workBytesMax; hasRecord = this.nextRecord()) {
      inner.append(this.takeMessage(baseOffset, flags));
      offset = cursor.offset;
      timestamp = Math.max(timestamp, cursor.timestamp);
    }
    if (offset < 0) return !hasRecord;
    // What was decompressed but not converted is work too.
    this.workBytes += Math.max(0, cursor.bytes.length - inner.sizeBytes);
    const value = wrap(inner.build(), magic, codec);
    return (
      this.add({ offset, magic, attributes: flags | codec, timestamp, key: null, value }) &&
      !hasRecord
    );
  }

  private nextRecord(): boolean {
    while (this.cursor.next()) if (this.cursor.offset >= this.options.fetchOffset) return true;
    return false;
  }

  private takeMessage(baseOffset: number, flags: number): LegacyMessage {
    const { cursor } = this;
    const message = {
      offset: cursor.offset - baseOffset,
      magic: this.options.magic,
      attributes: flags,
      timestamp: cursor.timestamp,
      key: cursor.key(),
      value: cursor.value(),
    };
    this.workBytes += messageSizeBytes(message);
    return message;
  }

  private add(message: LegacyMessage): boolean {
    const { sizeBytes } = this.set;
    if (sizeBytes > 0 && sizeBytes + messageSizeBytes(message) > this.options.sizeBytesMax)
      return false;
    this.set.append(message);
    return true;
  }
}
