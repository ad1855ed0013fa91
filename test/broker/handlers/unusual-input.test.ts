/** Input that Apache Kafka 4.4 refuses. Java's decoders fail on each of these frames, or return a part of it. */
import { expect, it } from 'vitest';
import { crc32c } from '../../../src/base/crc32c.ts';
import { CompressionType, compress } from '../../../src/protocol/compression/compression.ts';
import { xxHash32 } from '../../../src/protocol/compression/xxhash32.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { findFrameDefect } from '../../../src/protocol/records/recompress.ts';
import * as header from '../../../src/protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';

const { SNAPPY, LZ4, ZSTD } = CompressionType;
const ZERO = Buffer.alloc(4);
const HOUR_MS = 3_600_000;

const join = (...parts: (Buffer | number[])[]) => Buffer.concat(parts.map((it) => Buffer.from(it)));
const int32 = (value: number) => [0, 8, 16, 24].map((shift) => (value >>> shift) & 0xff);

function batchOf(
  timestamp: number,
  compressionType: CompressionType = 0,
  sizeBytes = 2000,
): Buffer {
  const builder = new RecordBatchBuilder({ compressionType, partitionLeaderEpoch: 0 });
  builder.append(timestamp, null, Buffer.alloc(sizeBytes));
  return builder.build();
}

function lz4(flags: number, ...blocks: Buffer[]): Buffer {
  const descriptor = join([flags, 0x40]);
  const stored = blocks.map((it) => join(int32(2 ** 31 + it.length), it));
  return join(int32(0x184d2204), descriptor, [xxHash32(descriptor, 0, 2) >>> 8], ...stored, ZERO);
}

const RECORDS = batchOf(1).subarray(header.HEADER_SIZE_BYTES);

/** The trailing skippable frame selects the same decoder on every Node version. */
function zstd(windowLog: number): Buffer {
  const block = int32(RECORDS.length * 8 + 1).slice(0, 3);
  return join(
    int32(0xfd2fb528),
    [0, (windowLog - 10) << 3],
    block,
    RECORDS,
    int32(0x184d2a50),
    ZERO,
  );
}

function brokerWithTopic(properties = {}) {
  const sim = new SimBroker({ properties });
  sim.requestOnce('CreateTopics', 7, {
    topics: [{ name: 't', numPartitions: 1, replicationFactor: 1 }],
    timeoutMs: 1000,
  });
  const produce = (records: Buffer) =>
    sim.requestOnce('Produce', 9, {
      acks: 1,
      topicData: [{ name: 't', partitionData: [{ records }] }],
    }).responses[0]!.partitionResponses[0]!.errorCode;
  return { sim, produce };
}

it.each([
  ['linked LZ4 blocks', LZ4, lz4(0x40, RECORDS)],
  ['an empty LZ4 block', LZ4, lz4(0x60, join(), RECORDS)],
  ['a missing LZ4 checksum', LZ4, lz4(0x64, RECORDS)],
  ['an empty snappy block', SNAPPY, join(compress(SNAPPY, RECORDS), ZERO)],
  ['a zstd window of 256 MiB', ZSTD, zstd(28)],
  ['a zstd block beyond its window', ZSTD, zstd(10)],
])('a batch with %s is stored with ordinary frames, and causes a warning', (_, codec, frame) => {
  const { sim, produce } = brokerWithTopic();
  const ordinary = batchOf(1, codec);
  const batch = join(ordinary.subarray(0, header.HEADER_SIZE_BYTES), frame);
  header.setBatchSizeBytes(batch, 0, batch.length);
  header.setCrc(batch, 0, crc32c(batch, header.CRC_START, batch.length));
  expect(produce(batch)).toBe(ErrorCode.NONE);
  const topics = [{ topic: 't', partitions: [{ partitionMaxBytes: 1e6 }] }];
  expect(sim.requestOnce('Fetch', 11, { topics }).responses[0]!.partitions[0]!.records).toEqual(
    ordinary,
  );
  expect(sim.linesWith('Apache Kafka would refuse')).toHaveLength(1);
});

it.each([SNAPPY, LZ4, ZSTD])('codec %i compresses many blocks without a defect', (codec) => {
  expect(findFrameDefect(batchOf(1, codec, 5_000_000))).toBeNull();
});

it('a quota of NaN is accepted with a warning', () => {
  const sim = new SimBroker();
  const entries = [
    {
      entity: [{ entityType: 'user', entityName: 'a' }],
      ops: [{ key: 'producer_byte_rate', value: Number.NaN }],
    },
  ];
  expect(sim.requestOnce('AlterClientQuotas', 1, { entries }).entries).toMatchObject([
    { errorCode: ErrorCode.NONE },
  ]);
  expect(sim.linesWith('Apache Kafka would refuse')).toHaveLength(1);
});

it.each([
  [
    5,
    /too new, 5 h after the broker's time of 20\d\d-\S+Z; message.timestamp.after.max.ms allows 1 h$/,
  ],
  [
    -3,
    /too old, 3 h before the broker's time of 20\d\d-\S+Z; message.timestamp.before.max.ms allows 2 h$/,
  ],
])("why compares a timestamp that is off by %i hours with the broker's clock", (hours, text) => {
  const { sim, produce } = brokerWithTopic({
    'log.message.timestamp.before.max.ms': `${2 * HOUR_MS}`,
  });
  expect(produce(batchOf(sim.broker.wallMs + hours * HOUR_MS))).toBe(ErrorCode.INVALID_TIMESTAMP);
  expect([...sim.broker.clientRefusals.values()][0]!.message).toMatch(text);
});
