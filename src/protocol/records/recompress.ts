/** Repairs batches whose compressed frames Odradek can read but Java's consumer cannot. Apache Kafka refuses them. */
import { crc32c } from '../../base/crc32c.ts';
import { CompressionType, canCompress, compress, decompress } from '../compression/compression.ts';
import { findLz4Defect } from '../compression/lz4-frame.ts';
import { findSnappyDefect } from '../compression/snappy.ts';
import { findZstdDefect } from '../compression/zstd-frame.ts';
import {
  attributes,
  CRC_START,
  compressionType,
  HEADER_SIZE_BYTES,
  setAttributes,
  setBatchSizeBytes,
  setCrc,
} from './record-batch.ts';

/** Returns the defect of a batch that has passed validation, or null. It reads only frame and block headers. */
export function findFrameDefect(batch: Buffer): string | null {
  switch (compressionType(batch, 0)) {
    case CompressionType.SNAPPY:
      return findSnappyDefect(batch.subarray(HEADER_SIZE_BYTES));
    case CompressionType.LZ4:
      return findLz4Defect(batch.subarray(HEADER_SIZE_BYTES));
    case CompressionType.ZSTD:
      return findZstdDefect(batch.subarray(HEADER_SIZE_BYTES));
    default:
      return null;
  }
}

/**
 * Returns a valid batch with its records compressed again: by the same codec, or by gzip if the platform lacks that or
 * the batch would exceed `sizeBytesMax`. If it does so with gzip too, the smaller one is returned.
 */
export function recompress(
  batch: Buffer,
  decompressedBytesMax: number,
  sizeBytesMax: number,
): Buffer {
  const source = compressionType(batch, 0) as CompressionType;
  const records = decompress(source, batch.subarray(HEADER_SIZE_BYTES), decompressedBytesMax);
  const encode = (target: CompressionType): Buffer => {
    const output = Buffer.concat([batch.subarray(0, HEADER_SIZE_BYTES), compress(target, records)]);
    setAttributes(output, 0, attributes(batch, 0) - source + target);
    setBatchSizeBytes(output, 0, output.length);
    setCrc(output, 0, crc32c(output, CRC_START, output.length));
    return output;
  };
  if (!canCompress(source)) return encode(CompressionType.GZIP);
  const same = encode(source);
  if (same.length <= sizeBytesMax) return same;
  const gzipped = encode(CompressionType.GZIP);
  return gzipped.length < same.length ? gzipped : same;
}
