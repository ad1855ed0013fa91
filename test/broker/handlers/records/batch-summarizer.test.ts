import { expect, it, vi } from 'vitest';
import { crc32c } from '../../../../src/base/crc32c.ts';
import {
  AclOperation,
  AclPermissionType,
  PatternType,
  ResourceType,
} from '../../../../src/protocol/acl.ts';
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
function start(properties = {}) {
  const sim = new SimBroker({ properties });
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

it('offers only batches that the client may write to a partition of this broker', () => {
  const { sim, connection } = start({
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  });
  createSimTopic(sim, connection, 'denied');
  const acl = {
    resourceType: ResourceType.TOPIC,
    resourceName: 'denied',
    resourcePatternType: PatternType.LITERAL,
    principal: 'User:*',
    host: '*',
    operation: AclOperation.WRITE,
    permissionType: AclPermissionType.DENY,
  };
  sim.requestOnce('CreateAcls', 3, { creations: [acl] });
  const offer = vi.spyOn(sim.broker.summarizer!, 'offer');
  const counts = ['denied', 'unknown', 't'].map((topic) => {
    produce(sim, connection, topic, 0, compressed('k', 'v'));
    return offer.mock.calls.length;
  });
  expect(counts).toEqual([0, 0, 1]);
});

it('decodes a request with many small batches only in its tick', () => {
  const { sim } = start();
  const offer = vi.spyOn(sim.broker.summarizer!, 'offer');
  const partitionData = Array(1000).fill({ records: compressed('k', 'v') });
  const { responses } = sim.requestOnce('Produce', 9, {
    acks: 1,
    topicData: [{ name: 't', partitionData }],
  });
  expect(responses[0]!.partitionResponses).toMatchObject([{ baseOffset: 1 }]);
  expect(offer.mock.calls.length).toBe(0);
});
