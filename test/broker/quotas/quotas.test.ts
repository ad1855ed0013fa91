/** Tests how client quotas throttle requests, in virtual time. */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { encodeRequest } from '../../simulator/messages.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import type { SimConnection } from '../../simulator/sim-net.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
} from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { takeCensus, totalOf } from '../leaks/census.ts';

type Entity = { entityType: string; entityName: string | null }[];

const DEFAULT_USER: Entity = [{ entityType: 'user', entityName: null }];
const THIS_IP: Entity = [{ entityType: 'ip', entityName: '127.0.0.1' }];

/** Returns the throttle time for one request of more than 10,000 bytes under a quota of 1000 bytes per second. */
function throttleMsFor(sizeBytes: number): number {
  return sizeBytes - 10_000;
}

function setQuota(
  sim: SimBroker,
  entity: Entity,
  key: string,
  value: number | null,
  connection: SimConnection = sim.connect(),
): void {
  const ops = [{ key, value: value ?? 0, remove: value === null }];
  const response = sim.request(connection, 'AlterClientQuotas', 1, { entries: [{ entity, ops }] });
  expect(response.entries).toMatchObject([{ errorCode: ErrorCode.NONE }]);
}

function start(
  quotas: Readonly<Record<string, number>>,
  properties: Record<string, string> = {},
): { sim: SimBroker; connection: SimConnection } {
  const sim = new SimBroker({ properties });
  const connection = sim.connect();
  createSimTopic(sim, connection, 't');
  for (const [key, value] of Object.entries(quotas)) {
    setQuota(sim, DEFAULT_USER, key, value, connection);
  }
  return { sim, connection };
}

function sizeBytesOf(request: object): number {
  return encodeRequest('Produce', PRODUCE_BY_NAME, request, 1).length;
}

/** Runs `request` and returns how long it took, in milliseconds. */
function timed(sim: SimBroker, ask: () => void): number {
  const startMs = sim.clock.nowMs;
  ask();
  return sim.clock.nowMs - startMs;
}

describe('quotas', () => {
  it('quotas are described as they were set, and disappear when removed', () => {
    const { sim, connection } = start({ producer_byte_rate: 1000, request_percentage: 12.5 });
    const describe_ = (): unknown =>
      sim.request(connection, 'DescribeClientQuotas', 1, { components: [], strict: false }).entries;
    expect(describe_()).toEqual([
      {
        entity: DEFAULT_USER,
        values: [
          { key: 'producer_byte_rate', value: 1000 },
          { key: 'request_percentage', value: 12.5 },
        ],
      },
    ]);
    setQuota(sim, DEFAULT_USER, 'producer_byte_rate', null);
    setQuota(sim, DEFAULT_USER, 'request_percentage', null);
    expect(describe_()).toEqual([]);
    expect(sim.broker.quotas.isEnabled).toBe(false);
  });

  it('quotas survive a restart', () => {
    const { sim } = start({ producer_byte_rate: 1000 });
    sim.restart('clean');
    sim.runUntil(() => sim.broker.isReady);
    expect(sim.broker.quotas.isEnabled).toBe(true);
  });
});

describe('a producer above its quota', () => {
  const request = produceRequest('t', 0, batchOf(['x'.repeat(20_000)]));

  it('a producer above its quota gets the throttle time immediately, and its next request is delayed', () => {
    const { sim, connection } = start({ producer_byte_rate: 1000 });
    const waitMs = throttleMsFor(sizeBytesOf(request));
    let throttleTimeMs = 0;
    const firstMs = timed(sim, () => {
      throttleTimeMs = sim.request(connection, 'Produce', PRODUCE_BY_NAME, request).throttleTimeMs;
    });
    expect(throttleTimeMs).toBe(waitMs);
    expect(firstMs).toBeLessThan(100);
    const other = timed(sim, () => sim.request(sim.connect(), 'ApiVersions', 0, {}));
    expect(other).toBeLessThan(100);
    const secondMs = timed(sim, () => sim.request(connection, 'ApiVersions', 0, {}));
    expect(secondMs + firstMs + other).toBeGreaterThanOrEqual(waitMs);
    expect(secondMs).toBeLessThanOrEqual(waitMs + 10);
  });

  it('a producer above its quota that pipelines requests gets each response after the previous throttle time', () => {
    const { sim, connection } = start({ producer_byte_rate: 1000 });
    const count = 3;
    for (let i = 0; i < count; i++) connection.send('Produce', PRODUCE_BY_NAME, request);
    const startMs = sim.clock.nowMs;
    const atMs: number[] = [];
    const throttled: number[] = [];
    for (let i = 0; i < count; i++) {
      sim.runUntil(() => connection.replies.length > 0);
      atMs.push(sim.clock.nowMs - startMs);
      throttled.push(connection.takeReply('Produce').throttleTimeMs);
    }
    expect(throttled[0]).toBe(throttleMsFor(sizeBytesOf(request)));
    for (let i = 1; i < count; i++) {
      expect(atMs[i]! - atMs[i - 1]!).toBeGreaterThanOrEqual(throttled[i - 1]!);
      expect(throttled[i]).toBeGreaterThan(0);
    }
  });

  it('a producer above its quota is also throttled with acks=0', () => {
    const { sim, connection } = start({ producer_byte_rate: 1000 });
    connection.send('Produce', PRODUCE_BY_NAME, { ...request, acks: 0 });
    const waitMs = timed(sim, () => sim.request(connection, 'ApiVersions', 0, {}));
    expect(waitMs).toBeGreaterThanOrEqual(throttleMsFor(sizeBytesOf(request)) - 10);
  });

  it('a producer above its quota is no longer throttled once the quota is removed and the throttle time has passed', () => {
    const { sim, connection } = start({ producer_byte_rate: 1000 });
    sim.request(connection, 'Produce', PRODUCE_BY_NAME, request);
    setQuota(sim, DEFAULT_USER, 'producer_byte_rate', null);
    sim.request(connection, 'ApiVersions', 0, {});
    expect(sim.request(connection, 'Produce', PRODUCE_BY_NAME, request).throttleTimeMs).toBe(0);
  });

  it('a producer above its quota is not throttled by the quota of another client ID', () => {
    const { sim, connection } = start({});
    setQuota(sim, [{ entityType: 'client-id', entityName: 'other' }], 'producer_byte_rate', 1);
    for (let i = 0; i < 5; i++) {
      expect(sim.request(connection, 'Produce', PRODUCE_BY_NAME, request).throttleTimeMs).toBe(0);
    }
  });
});

describe('a consumer above its quota', () => {
  const SESSION = { sessionEpoch: 0, sessionId: 0 };

  it('a consumer above its quota gets an empty response with a throttle time, and the records afterwards', () => {
    const { sim, connection } = start({});
    const records = batchOf(['x'.repeat(8000)]);
    sim.request(connection, 'Produce', PRODUCE_BY_NAME, produceRequest('t', 0, records));
    setQuota(sim, DEFAULT_USER, 'consumer_byte_rate', 1000);
    const fetch = (): { throttleTimeMs: number; sizeBytes: number } => {
      const { throttleTimeMs, responses } = sim.request(
        connection,
        'Fetch',
        FETCH_BY_NAME,
        fetchRequest('t', 0, 0),
      );
      const got = responses[0]?.partitions[0]?.records as Buffer | undefined;
      return { throttleTimeMs, sizeBytes: got?.length ?? 0 };
    };
    expect(fetch()).toEqual({ throttleTimeMs: 0, sizeBytes: records.length });
    const { throttleTimeMs, sizeBytes } = fetch();
    expect(sizeBytes).toBe(0);
    expect(throttleTimeMs).toBeGreaterThan(6000);
    let again = { throttleTimeMs: 0, sizeBytes: 0 };
    const waitedMs = timed(sim, () => {
      // The first fetch stays in the quota windows for eleven seconds, so the consumer may be throttled again.
      while (again.sizeBytes === 0) again = fetch();
    });
    expect(waitedMs).toBeGreaterThanOrEqual(throttleTimeMs);
    expect(waitedMs).toBeLessThan(13_000);
    expect(again).toEqual({ throttleTimeMs: 0, sizeBytes: records.length });
  });

  it('a consumer above its quota keeps its fetch session, and gets the withheld updates later', () => {
    const { sim, connection } = start({});
    const records = batchOf(['x'.repeat(8000)]);
    sim.request(connection, 'Produce', PRODUCE_BY_NAME, produceRequest('t', 0, records));
    const first = sim.request(connection, 'Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 1, SESSION));
    const { sessionId } = first;
    expect(sessionId).not.toBe(0);
    sim.request(connection, 'Produce', PRODUCE_BY_NAME, produceRequest('t', 0, records));
    setQuota(sim, DEFAULT_USER, 'consumer_byte_rate', 100);
    const next = (sessionEpoch: number) =>
      sim.request(connection, 'Fetch', FETCH_BY_NAME, {
        ...fetchRequest('t', 0, 1, { sessionId, sessionEpoch, topics: [] }),
      });
    const throttled = next(1);
    expect(throttled).toMatchObject({ errorCode: 0, sessionId, responses: [] });
    expect(throttled.throttleTimeMs).toBeGreaterThan(0);
    setQuota(sim, DEFAULT_USER, 'consumer_byte_rate', null);
    expect(next(2).responses[0]!.partitions[0]).toMatchObject({ highWatermark: 2 });
  });

  it("a consumer above its quota is not blocked by another client's quota, even with a single quota window", () => {
    const { sim, connection } = start({}, { 'quota.window.num': '1' });
    const records = batchOf(['x']);
    sim.request(connection, 'Produce', PRODUCE_BY_NAME, produceRequest('t', 0, records));
    setQuota(sim, [{ entityType: 'client-id', entityName: 'other' }], 'consumer_byte_rate', 1);
    const request = fetchRequest('t', 0, 0, { minBytes: 1, maxWaitMs: 5000 });
    const waitedMs = timed(sim, () => sim.request(connection, 'Fetch', FETCH_BY_NAME, request));
    expect(waitedMs).toBeLessThan(100);
  });

  it('a consumer above its quota gets no more bytes in one response than the quota windows allow', () => {
    const { sim, connection } = start({});
    for (let i = 0; i < 20; i++) {
      const records = batchOf(['x'.repeat(1000)]);
      sim.request(connection, 'Produce', PRODUCE_BY_NAME, produceRequest('t', 0, records));
    }
    setQuota(sim, DEFAULT_USER, 'consumer_byte_rate', 1000);
    const response = sim.request(connection, 'Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 0));
    expect(response.throttleTimeMs).toBe(0);
    const records = response.responses[0]!.partitions[0]!.records as Buffer;
    expect(records.length).toBeGreaterThan(8000);
    expect(records.length).toBeLessThanOrEqual(10_000);
  });
});

describe('a client above its request_percentage quota', () => {
  it('a client above its request_percentage quota is throttled for at most one window, on any API', () => {
    const { sim, connection } = start({ request_percentage: 1 });
    sim.microsPerLook = 400_000;
    const { throttleTimeMs } = sim.request(connection, 'Metadata', 9, { topics: [] });
    expect(throttleTimeMs).toBe(1000);
    sim.microsPerLook = 0;
    const waitedMs = timed(sim, () => sim.request(connection, 'ApiVersions', 0, {}));
    expect(waitedMs).toBeGreaterThanOrEqual(990);
  });

  it('a client above its request_percentage quota is not throttled during authentication, when it has no principal yet', () => {
    const { sim } = start(
      { request_percentage: 1 },
      {
        'listener.security.protocol.map':
          'PLAINTEXT:PLAINTEXT,INNER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.inner.plain.sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="a";',
      },
    );
    sim.microsPerLook = 400_000;
    const connection = sim.connect('INNER');
    const loginMs = timed(sim, () => {
      const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };
      expect(sim.request(connection, 'ApiVersions', 3, software).throttleTimeMs).toBe(0);
      sim.request(connection, 'SaslHandshake', 1, { mechanism: 'PLAIN' });
      const authBytes = Buffer.from('\0alice\0a');
      expect(sim.request(connection, 'SaslAuthenticate', 2, { authBytes }).errorCode).toBe(0);
    });
    expect(loginMs).toBeLessThan(100);
    expect(sim.request(connection, 'Metadata', 9, { topics: [] }).throttleTimeMs).toBe(1000);
  });

  it('leaves no request time entries behind, nor do requests between nodes', () => {
    const cluster = new SimCluster().start();
    // The other nodes' metadata fetches wait on this node.
    const { sim } = cluster.findController()!;
    sim.microsPerLook = 10;
    const connection = sim.connect();
    const ops = [{ key: 'request_percentage', value: 50, remove: false }];
    connection.send('AlterClientQuotas', 1, { entries: [{ entity: DEFAULT_USER, ops }] });
    cluster.runUntil(() => sim.broker.quotas.isEnabled, 'the quota');
    const entryCount = (): number => totalOf(takeCensus(sim.broker.quotas.requestTime, []));
    cluster.runFor(2000);
    const before = entryCount();
    cluster.runFor(18_000);
    expect(entryCount()).toBeLessThanOrEqual(before);
  });

  it('a client is not charged for time measured before the quota was removed and set again', () => {
    const { sim, connection } = start({ request_percentage: 1 });
    sim.microsPerLook = 400_000;
    connection.send(
      'Fetch',
      FETCH_BY_NAME,
      fetchRequest('t', 0, 0, { minBytes: 1, maxWaitMs: 500 }),
    );
    sim.settle();
    sim.microsPerLook = 0;
    setQuota(sim, DEFAULT_USER, 'request_percentage', null);
    setQuota(sim, DEFAULT_USER, 'request_percentage', 1);
    sim.runUntil(() => connection.replies.length > 0);
    expect(connection.takeReply('Fetch').throttleTimeMs).toBe(0);
  });

  it('request time is not measured while no request_percentage quota exists', () => {
    const { sim, connection } = start({ producer_byte_rate: 1_000_000 });
    sim.microsPerLook = 400_000;
    expect(sim.request(connection, 'Metadata', 9, { topics: [] }).throttleTimeMs).toBe(0);
  });
});

describe('topic mutations above controller_mutation_rate', () => {
  const creation = (name: string, numPartitions: number) => ({
    topics: [{ name, numPartitions, replicationFactor: 1 }],
    timeoutMs: 10_000,
  });

  it('topic mutations above controller_mutation_rate are rejected for clients that support THROTTLING_QUOTA_EXCEEDED', () => {
    const { sim, connection } = start({ controller_mutation_rate: 1 });
    const first = sim.request(connection, 'CreateTopics', 7, creation('many', 13));
    expect(first).toMatchObject({ throttleTimeMs: 0, topics: [{ errorCode: 0 }] });
    const elsewhere = sim.connect();
    const refused = sim.request(elsewhere, 'CreateTopics', 7, creation('more', 1));
    expect(refused.throttleTimeMs).toBeGreaterThan(1900);
    expect(refused.topics).toMatchObject([
      {
        name: 'more',
        errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED,
        errorMessage: null,
      },
    ]);
    const grown = sim.request(sim.connect(), 'CreatePartitions', 3, {
      topics: [{ name: 't', count: 2, assignments: null }],
      timeoutMs: 1000,
    });
    expect(grown.results).toMatchObject([{ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED }]);
    const deleted = sim.request(sim.connect(), 'DeleteTopics', 6, {
      topics: [{ name: 'many' }],
      timeoutMs: 1000,
    });
    expect(deleted.responses).toMatchObject([{ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED }]);
    // The connection was muted until the quota had tokens again.
    const later = sim.request(elsewhere, 'CreateTopics', 7, creation('more', 1));
    expect(later.topics).toMatchObject([{ errorCode: 0 }]);
  });

  it('topic mutations above controller_mutation_rate are accepted from older clients, which are then throttled', () => {
    const { sim, connection } = start({ controller_mutation_rate: 1 });
    const first = sim.request(connection, 'CreateTopics', 5, creation('many', 13));
    expect(first.topics).toMatchObject([{ errorCode: 0 }]);
    expect(first.throttleTimeMs).toBeGreaterThan(1900);
    const waitedMs = timed(sim, () => sim.request(connection, 'ApiVersions', 0, {}));
    expect(waitedMs).toBeGreaterThan(1900);
  });

  it.each(['itself', 'another node'])(
    'topic mutations above controller_mutation_rate are charged to the client that auto-creates the topics, when the controller is %s',
    (where) => {
      const cluster = new SimCluster().start();
      const controllerId = cluster.findController()!.nodeId;
      const { sim } = cluster.node(where === 'itself' ? controllerId : 1 + (controllerId % 3));
      const connection = sim.connect();
      const ask = (apiName: string, version: number, body: object, clientId = 'x') => {
        connection.sendAny(apiName, version, body, clientId);
        cluster.runUntil(() => connection.replies.length > 0, apiName);
        return connection.replies.shift()!.body as { topics: { errorCode: number }[] };
      };
      const ops = [{ key: 'controller_mutation_rate', value: 1, remove: false }];
      const entity = [{ entityType: 'client-id', entityName: 'held' }];
      ask('AlterClientQuotas', 1, { entries: [{ entity, ops }] });
      const isThere = () => cluster.findController()!.sim.broker.quotas.isEnabled;
      cluster.runUntil(isThere, 'the quota');
      const createdBy = (clientId: string): number => {
        const topics = Array.from({ length: 30 }, (_, i) => ({ name: `${clientId}-${i}` }));
        ask('Metadata', 9, { topics, allowAutoTopicCreation: true }, clientId);
        const { topicsByName } = cluster.findController()!.sim.broker.image;
        return topics.filter(({ name }) => topicsByName.has(name)).length;
      };
      expect(createdBy('other')).toBe(30);
      expect(createdBy('held')).toBeLessThan(15);
      expect(createdBy('held')).toBeGreaterThan(0);
    },
  );

  it('topic mutations above controller_mutation_rate mute the connection at the broker that forwarded the request', () => {
    const cluster = new SimCluster().start();
    const nodeId = 1 + (cluster.findController()!.nodeId % 3);
    const { sim } = cluster.node(nodeId);
    const ask = (connection: SimConnection, apiName: string, version: number, body: object) => {
      connection.sendAny(apiName, version, body);
      cluster.runUntil(() => connection.replies.length > 0, apiName);
      return connection.replies.shift()!.body as { throttleTimeMs: number };
    };
    const connection = sim.connect();
    const ops = [{ key: 'controller_mutation_rate', value: 1, remove: false }];
    ask(connection, 'AlterClientQuotas', 1, { entries: [{ entity: DEFAULT_USER, ops }] });
    cluster.runUntil(() => sim.broker.quotas.isEnabled, 'the quota');
    const { throttleTimeMs } = ask(connection, 'CreateTopics', 5, creation('many', 13));
    expect(throttleTimeMs).toBeGreaterThan(1900);
    const startMs = cluster.clock.nowMs;
    ask(connection, 'ApiVersions', 0, {});
    expect(cluster.clock.nowMs - startMs).toBeGreaterThan(1500);
  });
});

describe('connections above the creation rate', () => {
  function openMany(sim: SimBroker, count: number, listener: string): SimConnection[] {
    const connections = Array.from({ length: count }, () => sim.connect(listener));
    for (const connection of connections) connection.send('ApiVersions', 0, {});
    return connections;
  }

  it('connections above the creation rate of one IP address are closed after a delay, without being served', () => {
    const { sim } = start({});
    setQuota(sim, THIS_IP, 'connection_creation_rate', 1);
    const connections = openMany(sim, 15, 'PLAINTEXT');
    sim.settle();
    expect(connections.filter(({ replies }) => replies.length === 1)).toHaveLength(10);
    expect(connections.filter(({ isClosed }) => isClosed)).toHaveLength(0);
    sim.runFor(990);
    expect(connections.filter(({ isClosed }) => isClosed)).toHaveLength(0);
    sim.runFor(20);
    expect(connections.filter(({ isClosed }) => isClosed)).toHaveLength(5);
    sim.runFor(12_000);
    expect(openMany(sim, 1, 'PLAINTEXT')[0]!.isClosed).toBe(false);
  });

  it('connections above the creation rate of one IP address do not delay other connections', () => {
    const { sim, connection } = start({}, { 'max.connection.creation.rate': '2' });
    sim.runFor(20_000);
    setQuota(sim, THIS_IP, 'connection_creation_rate', 1, connection);
    const served = (count: number): number => {
      const connections = openMany(sim, count, 'INNER');
      sim.settle();
      return connections.filter(({ replies }) => replies.length === 1).length;
    };
    expect(served(20)).toBe(10);
    setQuota(sim, THIS_IP, 'connection_creation_rate', null, connection);
    expect(served(10)).toBe(10);
  });

  it('throttled connections are released when the client closes first', () => {
    const { sim } = start({});
    setQuota(sim, THIS_IP, 'connection_creation_rate', 1);
    const before = sim.broker.connections.size;
    const connections = openMany(sim, 15, 'PLAINTEXT');
    sim.settle();
    for (const connection of connections) connection.cut();
    sim.runFor(1010);
    expect(sim.broker.connections.size).toBe(before);
  });

  it('throttled connections leave the queue, with their requests, when the client closes', () => {
    const { sim } = start({}, { 'max.connection.creation.rate': '1' });
    sim.runFor(20_000);
    openMany(sim, 10, 'INNER');
    sim.settle();
    const before = sim.broker.connections.size;
    for (const connection of openMany(sim, 50, 'INNER')) connection.cut();
    const [last] = openMany(sim, 1, 'INNER');
    sim.settle();
    expect(sim.broker.connections.size).toBe(before + 1);
    sim.runFor(1010);
    expect(last!.replies).toHaveLength(1);
  });

  it('connections above the creation rate of one listener are delayed, while other listeners are unaffected', () => {
    const { sim } = start({}, { 'listener.name.inner.max.connection.creation.rate': '1' });
    sim.runFor(20_000);
    const servedOf = (listener: string): (() => number) => {
      const connections = openMany(sim, 13, listener);
      return () => connections.filter(({ replies }) => replies.length === 1).length;
    };
    const [inner, others] = [servedOf('INNER'), servedOf('PLAINTEXT')];
    sim.settle();
    expect([inner(), others()]).toEqual([10, 13]);
    sim.runFor(11_010);
    expect(inner()).toBe(13);
  });

  it('connections above the broker-wide creation rate are delayed, except on the inter-broker listener', () => {
    const { sim } = start({}, { 'max.connection.creation.rate': '1' });
    sim.runFor(20_000);
    const connections = openMany(sim, 13, 'INNER');
    const served = (): number => connections.filter(({ replies }) => replies.length === 1).length;
    sim.settle();
    expect(served()).toBe(10);
    sim.runFor(1010);
    expect(served()).toBe(11);
    sim.runFor(10_000);
    expect(served()).toBe(13);
    const ofBrokers = openMany(sim, 13, 'PLAINTEXT');
    sim.settle();
    expect(ofBrokers.filter(({ replies }) => replies.length === 1)).toHaveLength(13);
  });
});

it.each([
  [['127.0.0.1'], true],
  [['127.0.0.1', '::1'], false],
])(
  'with connection quotas for %j, clients at 127.0.0.1 throttle one at ::1: %s',
  (addresses, isShared) => {
    const sim = new SimBroker({ properties: { 'odradek.ipv6.loopback': 'true' } });
    const ops = [{ key: 'connection_creation_rate', value: 1, remove: false }];
    const entries = addresses.map((entityName) => ({
      entity: [{ entityType: 'ip', entityName }],
      ops,
    }));
    sim.requestOnce('AlterClientQuotas', 1, { entries });
    for (let count = 0; count < 20; count++) sim.connect();
    const connection = sim.net.openClient('PLAINTEXT', '::1');
    sim.runFor(2000);
    expect(connection.isClosed).toBe(isShared);
  },
);
