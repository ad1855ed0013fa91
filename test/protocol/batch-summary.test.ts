import { expect, it } from 'vitest';
import { crc32c } from '../../src/base/crc32c.ts';
import { Prng } from '../../src/base/prng.ts';
import { type CompressionType, compress } from '../../src/protocol/compression/compression.ts';
import { type SummarySource, summarizeBatch } from '../../src/protocol/records/batch-summary.ts';
import * as header from '../../src/protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../src/protocol/records/record-batch-builder.ts';
import { RecordCursor } from '../../src/protocol/records/record-cursor.ts';
import { validateBatch } from '../../src/protocol/records/validate-batch.ts';
import {
  type ValidationOptions,
  ValidationResult,
} from '../../src/protocol/records/validation-result.ts';
import { byTier } from '../support/tier.ts';

const NOW = 1_795_198_921_440;
const BASE_TIMESTAMP_POSITION = 27;

/** Returns a compressed batch with a correct CRC. Its header, its records or its compressed bytes may be damaged. */
function randomBatch(prng: Prng): Buffer {
  const damage = (bytes: Buffer, from: number): void => {
    if (prng.chance(0.15)) bytes[from + prng.below(bytes.length - from)]! ^= 1 << prng.below(8);
  };
  const builder = new RecordBatchBuilder({});
  const spreadMs = prng.chance(0.05) ? 1e6 : 10;
  for (let count = 1 + prng.below(5); count > 0; count--) {
    const timestamp = prng.chance(0.05) ? -1 : NOW + prng.below(2 * spreadMs) - spreadMs;
    builder.append(timestamp, prng.chance(0.2) ? null : prng.bytes(1), prng.bytes(prng.below(9)));
  }
  const plain = builder.build();
  if (spreadMs > 10) plain.writeBigInt64BE(2n ** 63n - 1n, BASE_TIMESTAMP_POSITION);
  damage(plain, header.HEADER_SIZE_BYTES);
  const codec = (1 + prng.below(4)) as CompressionType;
  const content = compress(codec, plain.subarray(header.HEADER_SIZE_BYTES));
  const batch = Buffer.concat([plain.subarray(0, header.HEADER_SIZE_BYTES), content]);
  batch.writeInt32BE(batch.length - header.LOG_OVERHEAD_BYTES, 8);
  header.setAttributes(batch, 0, codec | (prng.chance(0.05) ? header.TIMESTAMP_TYPE_FLAG : 0));
  damage(batch, header.CRC_START);
  header.setCrc(batch, 0, crc32c(batch, header.CRC_START, batch.length));
  return batch;
}

function randomTopic(prng: Prng): ValidationOptions {
  const rarely = <T>(value: T, usual: T): T => (prng.chance(0.15) ? value : usual);
  const { CREATE_TIME, LOG_APPEND_TIME } = header.TimestampType;
  return {
    topicPartition: 'orders-7',
    maxMessageBytes: 1_048_588,
    segmentBytes: rarely(110, 2 ** 30),
    isCompacted: prng.chance(0.2),
    timestampType: prng.chance(0.3) ? LOG_APPEND_TIME : CREATE_TIME,
    timestampBeforeMaxMs: rarely(prng.below(10), 2 ** 63),
    timestampAfterMaxMs: rarely(prng.below(10), 2 ** 63),
    compressionType: rarely(prng.below(5) as CompressionType, null),
    compressionLevel: undefined,
    decompressedBytesMax: rarely(40, 64e6),
    decompressedRecordBytesMax: rarely(12, null),
  };
}

class CountingCursor extends RecordCursor {
  resetCount = 0;

  override reset(...args: Parameters<RecordCursor['reset']>): void {
    this.resetCount++;
    super.reset(...args);
  }
}

function validate(
  batch: Buffer,
  topic: ValidationOptions,
  cursor: RecordCursor,
  summaries: SummarySource | null,
) {
  const result = Object.assign(new ValidationResult(), { cursor });
  const errorCode = validateBatch(Buffer.from(batch), 0, topic, NOW, result, summaries);
  return { ...result, errorCode, cursor: null, output: result.output.toString('hex') };
}

it('validates a batch alike with and without its summary, and saves decompressing it', () => {
  const summaries = { take: (batch: Buffer) => summarizeBatch(batch, new RecordCursor()) };
  const [alone, helped] = [new CountingCursor(), new CountingCursor()];
  for (let seed = 1; seed <= byTier(1500, 10_000); seed++) {
    const prng = new Prng(seed);
    const [batch, topic] = [randomBatch(prng), randomTopic(prng)];
    expect(validate(batch, topic, helped, summaries), `seed ${seed}`).toEqual(
      validate(batch, topic, alone, null),
    );
  }
  expect(helped.resetCount).toBeLessThan(0.8 * alone.resetCount);
});
