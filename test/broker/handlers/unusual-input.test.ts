/** Input that Apache Kafka 4.4 refuses. Java's decoders fail on each of these frames, or return a part of it. */

import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { crc32c } from '../../../src/base/crc32c.ts';
import {
  CompressionType,
  compress,
  decompress,
} from '../../../src/protocol/compression/compression.ts';
import { Scratch } from '../../../src/protocol/compression/scratch.ts';
import { xxHash32 } from '../../../src/protocol/compression/xxhash32.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { summarizeBatch } from '../../../src/protocol/records/batch-summary.ts';
import { findFrameDefect } from '../../../src/protocol/records/recompress.ts';
import * as header from '../../../src/protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { RecordCursor } from '../../../src/protocol/records/record-cursor.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';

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

/** Encodes `bytes` as one LZ4 block: `head` literals, a match at `distance`, and `tail` literals. */
function lz4Match(bytes: Buffer, head: number, distance: number, tail: number): Buffer {
  const more = (n: number) =>
    n < 15 ? [] : [...Array(Math.floor((n - 15) / 255)).fill(255), (n - 15) % 255];
  const match = bytes.length - head - tail - 4;
  const block = join(
    [0xf0 | Math.min(match, 15), ...more(head)],
    bytes.subarray(0, head),
    [distance, distance >> 8, ...more(match), tail << 4],
    bytes.subarray(bytes.length - tail),
  );
  return join(lz4(0x60).subarray(0, -4), int32(block.length), block, ZERO);
}

function withFrame(codec: CompressionType, frame: Buffer): Buffer {
  const batch = join(batchOf(1, codec).subarray(0, header.HEADER_SIZE_BYTES), frame);
  header.setBatchSizeBytes(batch, 0, batch.length);
  header.setCrc(batch, 0, crc32c(batch, header.CRC_START, batch.length));
  return batch;
}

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
  ['four final LZ4 literals', LZ4, lz4Match(RECORDS, 20, 1, 4)],
  ['no final LZ4 literal', LZ4, lz4Match(RECORDS, 20, 1, 0)],
  ['an empty snappy block', SNAPPY, join(compress(SNAPPY, RECORDS), ZERO)],
  ['a zstd window of 256 MiB', ZSTD, zstd(28)],
  ['a zstd block beyond its window', ZSTD, zstd(10)],
])('a batch with %s is stored with ordinary frames, and causes a warning', (_, codec, frame) => {
  const { sim, produce } = brokerWithTopic();
  const ordinary = batchOf(1, codec);
  expect(produce(withFrame(codec, frame))).toBe(ErrorCode.NONE);
  const topics = [{ topic: 't', partitions: [{ partitionMaxBytes: 1e6 }] }];
  expect(sim.requestOnce('Fetch', 11, { topics }).responses[0]!.partitions[0]!.records).toEqual(
    ordinary,
  );
  expect(sim.linesWith('Apache Kafka would refuse')).toHaveLength(1);
});

it.each([SNAPPY, LZ4, ZSTD])('codec %i compresses many blocks without a defect', (codec) => {
  expect(findFrameDefect(batchOf(1, codec, 5_000_000))).toBeNull();
});

it('an LZ4 block with a late match gets no summary, which would bypass its repair', () => {
  const cursor = new RecordCursor(new Scratch());
  const full = batchOf(1, 0, 65_525).subarray(header.HEADER_SIZE_BYTES);
  expect(full).toHaveLength(65_536);
  const frames = [
    lz4Match(RECORDS, 20, 1, 4),
    lz4Match(RECORDS, 20, 1, 5),
    lz4Match(full, 65_525, 1, 5),
    lz4Match(full, 65_524, 1, 5),
  ];
  expect(frames.map((it) => summarizeBatch(withFrame(LZ4, it), cursor) === null)).toEqual([
    true,
    false,
    true,
    false,
  ]);
});

/** Produces a batch with a defect that is as large as `limit` allows, and that grows when LZ4 compresses it again. */
function produceAtLimit(limit: string, encoding: BufferEncoding) {
  const noise = createHash('shake256', { outputLength: 2000 }).digest().toString(encoding);
  const builder = new RecordBatchBuilder({});
  builder.append(1, null, join(Buffer.from(noise, 'latin1'), Buffer.alloc(1000)));
  const records = builder.build().subarray(header.HEADER_SIZE_BYTES);
  const batch = withFrame(LZ4, lz4Match(records, records.length - 1000, 1, 0));
  const { sim, produce } = brokerWithTopic({
    'odradek.kafka.version': '3.9',
    [limit]: `${batch.length}`,
  });
  const errorCode = produce(batch);
  const topics = [{ topic: 't', partitions: [{ partitionMaxBytes: 1e6 }] }];
  const stored = sim.requestOnce('Fetch', 11, { topics }).responses[0]!.partitions[0]!
    .records as Buffer;
  return { sim, errorCode, records, stored };
}

it.each([
  ['log.segment.bytes', 'base64', CompressionType.GZIP, 'recompressing'],
  ['message.max.bytes', 'base64', CompressionType.GZIP, 'recompressing'],
  ['message.max.bytes', 'latin1', LZ4, 'now exceeds max.message.bytes'],
] as const)(
  'a batch at %s, of %s noise, is stored with codec %i',
  (limit, encoding, codec, warning) => {
    const { sim, errorCode, records, stored } = produceAtLimit(limit, encoding);
    expect(errorCode).toBe(ErrorCode.NONE);
    expect(header.compressionType(stored, 0)).toBe(codec);
    expect(decompress(codec, stored.subarray(header.HEADER_SIZE_BYTES), 1e6)).toEqual(records);
    expect(sim.linesWith(warning)).toHaveLength(1);
  },
);

it('a batch that fits into no segment in a form that Java can read is refused', () => {
  const { sim, errorCode, stored } = produceAtLimit('log.segment.bytes', 'latin1');
  expect(errorCode).toBe(ErrorCode.MESSAGE_TOO_LARGE);
  expect(stored).toHaveLength(0);
  expect(sim.linesWith('Java consumers cannot read')).toHaveLength(1);
});

it('a voter is unregistered with a warning', () => {
  const cluster = new SimCluster().start();
  const { nodeId, sim } = cluster.findController()!;
  const controllerId = (nodeId % 3) + 1;
  cluster.runUntil(() => sim.broker.image.controllers.has(controllerId), 'the registration');
  expect(requestNode(cluster, nodeId, 'UnregisterController', 0, { controllerId }).errorCode).toBe(
    ErrorCode.NONE,
  );
  expect(sim.linesWith('unregistering a voter')).toHaveLength(1);
});

it('a quota of NaN is accepted with a rate-limited warning', () => {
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
  for (let i = 0; i < 20; i++) sim.requestOnce('AlterClientQuotas', 1, { entries });
  expect(
    sim.linesWith('Apache Kafka would refuse').filter((it) => it.level === 'warn'),
  ).toHaveLength(10);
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
  expect([...sim.broker.clientErrors.values()][0]!.message).toMatch(text);
});
