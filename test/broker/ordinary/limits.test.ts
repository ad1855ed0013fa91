/** The limits that Apache Kafka does not have admit the requests of large, well-behaved clients. */
import { readFileSync } from 'node:fs';
import { createConnection, type Socket } from 'node:net';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { RateLimitedWarnings } from '../../../src/base/rate-limited-warnings.ts';
import { GroupCore } from '../../../src/broker/coordinators/groups/group-shard.ts';
import { readOtlpMetrics } from '../../../src/broker/core/telemetry/otlp.ts';
import type { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { startBroker } from '../../../src/index.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { batchOf, createTopicsRequest, produce } from '../../simulator/topics.ts';
import { authenticateClient } from '../../support/authenticate.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { heartbeatCommand } from '../coordinators/shards/shard-commands.ts';
import { FakeCluster } from '../core/group/fake-cluster.ts';
import { defaultGroupConfig, newGroupOutbox } from '../core/group/group-harness.ts';
import { metricsData } from '../core/telemetry/otlp-bytes.ts';

const { NONE } = ErrorCode;
const KEYSTORES = join(import.meta.dirname, '../../fixtures/keystores');

it('a request with 10,000 short topic names fits in the allocation budget', () => {
  const topics = Array.from({ length: 10_000 }, (_, i) => ({ name: `t${i}` }));
  const response = new SimBroker().requestOnce('Metadata', 4, {
    topics,
    allowAutoTopicCreation: false,
  });
  expect(response.topics).toHaveLength(topics.length);
});

it('topic names may differ only in case on a case-sensitive disk', () => {
  const { topics } = new SimBroker().requestOnce(
    'CreateTopics',
    7,
    createTopicsRequest(['t', 'T'], 1),
  );
  expect(topics.map(({ errorCode }) => errorCode)).toEqual([NONE, NONE]);
});

it('a broker in memory accepts several times its limit if each topic is deleted after its use', () => {
  const sim = new SimBroker();
  sim.stop();
  (sim.disk as MemoryDisk).handOver(() => {}, 4 * 2 ** 20);
  sim.revive();
  const connection = sim.connect();
  const batch = batchOf(['x'.repeat(100_000)]);
  for (let round = 0; round < 8; round++) {
    createSimTopic(sim, connection, 't');
    for (let count = 0; count < 15; count++)
      expect(produce(sim, connection, 't', 0, batch).errorCode).toBe(NONE);
    sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 1000 });
    sim.runFor(100);
  }
});

it('fifty clients complete TLS and SASL handshakes at the same time', async () => {
  await using broker = await startBroker({
    config: {
      listeners: 'SASL_SSL://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_SSL',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.sasl_ssl.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="secret" user_a="secret";',
      'ssl.keystore.location': join(KEYSTORES, 'broker.p12'),
      'ssl.keystore.password': 'store-secret',
    },
  });
  const { host, port } = broker.listeners[0]!;
  const ca = readFileSync(join(KEYSTORES, 'ca.pem'));
  const greet = async (socket: Socket): Promise<void> => {
    const client = await TcpClient.over(connect({ host, socket, ca }), 'secureConnect');
    onTestFinished(() => client.close());
    expect((await authenticateClient(client, 'PLAIN', 'a', 'secret')).errorCode).toBe(NONE);
  };
  const sockets = Array.from({ length: 50 }, () => createConnection({ host, port }));
  // Once the last client is served, the broker has accepted all the others.
  await greet(sockets.pop()!);
  expect(sockets.filter(({ destroyed }) => destroyed)).toHaveLength(0);
  await Promise.all(sockets.map(greet));
});

it.each([
  [10_000, []],
  [10_005, [{ groupId: 'g', pattern: 't.*', omittedCount: 5 }]],
])(
  'a pattern that matches %d long topic names warns only about those that it omits',
  (count, warnings) => {
    const cluster = new FakeCluster();
    for (let i = 0; i < count; i++) cluster.setTopic(`t${i}`.padEnd(97, '-'), 1);
    const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
    const core = new GroupCore(
      () => defaultGroupConfig,
      new Prng(1),
      cluster,
      new RateLimitedWarnings(logger),
    );
    const join = heartbeatCommand(1, { subscribedTopicNames: [], subscribedTopicRegex: 't.*' });
    const resolved: number[] = [];
    for (let nowMs = 0; nowMs < 100; nowMs++) {
      const out = newGroupOutbox();
      core.decide(nowMs === 0 ? join : core.deadline, nowMs, nowMs, out);
      for (const record of out.records) {
        core.replay(record, nowMs);
        if (record.kind === 'consumerRegex') resolved.push(record.value!.topics.length);
      }
    }
    expect(resolved).toEqual([10_000]);
    expect(logger.warn.mock.calls.map(([, fields]) => fields)).toEqual(warnings);
  },
);

it('one push of client metrics may have ten values for each of 1,000 partitions', () => {
  const points = Array.from({ length: 10_000 }, (_, i) => ({ name: `m${i}`, value: i }));
  expect(readOtlpMetrics(metricsData(points))).toHaveLength(points.length);
});

it('one DeleteAcls request removes 5,000 ACLs', () => {
  const sim = new SimBroker({
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  const allowsRead = {
    resourceType: 2,
    resourcePatternType: 3,
    principal: 'User:a',
    host: '*',
    operation: 3,
    permissionType: 3,
  };
  const creations = Array.from({ length: 5000 }, (_, i) => ({
    resourceName: `t${i}`,
    ...allowsRead,
  }));
  sim.requestOnce('CreateAcls', 3, { creations });
  const matchesAll = {
    resourceTypeFilter: 1,
    resourceNameFilter: null,
    patternTypeFilter: 1,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  };
  const { filterResults } = sim.requestOnce('DeleteAcls', 3, { filters: [matchesAll] });
  expect(filterResults[0]!.matchingAcls).toHaveLength(creations.length);
});
