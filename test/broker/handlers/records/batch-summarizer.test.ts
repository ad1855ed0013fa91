import { expect, it } from 'vitest';
import { crc32c } from '../../../../src/base/crc32c.ts';
import { CompressionType } from '../../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import * as header from '../../../../src/protocol/records/record-batch.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimSummarizer } from '../../../simulator/sim-summarizer.ts';
import {
  batchOf,
  fetch,
  PRODUCE_BY_NAME,
  produce,
  produceRequest,
  valuesOf,
} from '../../../simulator/topics.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

const compressed = (key: string | null, value: string): Buffer =>
  batchOf([{ key, value }], { compressionType: CompressionType.GZIP });

/** Starts a broker with a compacted topic, and starts its summarizer with one record. */
function start() {
  const sim = new SimBroker();
  const connection = sim.connect();
  createSimTopic(sim, connection, 't', 1, { 'cleanup.policy': 'compact' });
  produce(sim, connection, 't', 0, compressed('k', 'first'));
  return { sim, connection };
}

it('appends pipelined batches in order and rejects the invalid ones, whichever have a summary', () => {
  const { sim, connection } = start();
  const keys = Array.from({ length: 60 }, (_, i) => (i % 5 === 0 ? null : `k${i}`));
  const requests = keys.map((key) => produceRequest('t', 0, compressed(key, `${key}`)));
  for (const request of requests) connection.send('Produce', PRODUCE_BY_NAME, request);
  sim.runUntil(() => connection.replies.length === requests.length);
  const errorCodes = keys.map(
    () => connection.takeReply('Produce').responses[0]!.partitionResponses[0]!.errorCode,
  );
  expect(errorCodes).toEqual(
    keys.map((key) => (key === null ? ErrorCode.INVALID_RECORD : ErrorCode.NONE)),
  );
  expect(valuesOf(fetch(sim, connection, 't', 0, 1))).toEqual(keys.filter(Boolean));
  expect((sim.broker!.summarizer as SimSummarizer).hitCount).toBeGreaterThan(10);
});

it.each([
  ['an empty LZ4 block', CompressionType.LZ4, -4, '0000008000000000'],
  ['an empty snappy block', CompressionType.SNAPPY, undefined, '00000000'],
])('recompresses a summarized batch with %s', (_, compressionType, end, tail) => {
  const { sim, connection } = start();
  const ordinary = batchOf([{ key: 'k', value: 'v' }], { compressionType });
  const batch = Buffer.concat([ordinary.subarray(0, end), Buffer.from(tail, 'hex')]);
  header.setBatchSizeBytes(batch, 0, batch.length);
  header.setCrc(batch, 0, crc32c(batch, header.CRC_START, batch.length));
  for (let offset = 1; offset <= 20; offset++) {
    produce(sim, connection, 't', 0, batch);
    const stored = fetch(sim, connection, 't', 0, offset).records as Buffer;
    expect(stored.subarray(header.CRC_START)).toEqual(ordinary.subarray(header.CRC_START));
  }
  expect((sim.broker!.summarizer as SimSummarizer).hitCount).toBeGreaterThan(0);
});

it('closes only the connection that sends a truncated Produce request', () => {
  const { sim, connection } = start();
  const other = sim.connect();
  other.sendFrame(Buffer.from('0000000700000001ffffffff', 'hex'));
  sim.runUntil(() => other.isClosed, 'a closed connection');
  expect(produce(sim, connection, 't', 0, compressed('k', 'second')).baseOffset).toBe(1);
});
