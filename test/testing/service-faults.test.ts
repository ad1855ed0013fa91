/** Faults and failure reports leave out the schema registry and the bookkeeping of Connect workers. */
import { Kafka, logLevel } from 'kafkajs';
import { beforeEach, describe, expect, it } from 'vitest';
import { apiVersionsRequest } from '../../src/client/request-builders.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { Chaos } from '../../src/testing/chaos/chaos.ts';
import { pendingRequestsOf, reportText } from '../../src/testing/faults/failure-report.ts';
import { TestFaults } from '../../src/testing/faults/faults.ts';
import type { FaultOptions } from '../../src/testing/faults/types.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { findCoordinator, NamedClient } from '../broker/inspect/named-client.ts';
import { SimBroker } from '../simulator/sim-broker.ts';
import { FETCH_BY_NAME, fetchRequest } from '../simulator/topics.ts';
import { createSimTopic } from '../support/create-topic.ts';
import { waitUntil } from '../support/progress.ts';

const REGISTRY = 'odradek-schema-registry';
const ELECTION = 'odradek-schema-registry-election';
const SERVICES = [REGISTRY, ELECTION, 'connect-broker-1', 'connect-10.0.0.1:8083'];
const REFUSAL = { api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER' } as const;

describe('by client id', () => {
  let faults: TestFaults;
  let sim: SimBroker;
  /** Connects a client. A service introduces itself, as Odradek's client does. */
  const connect = (clientId: string): NamedClient => {
    const client = new NamedClient(sim, clientId);
    if (SERVICES.includes(clientId)) client.request('ApiVersions', 3, apiVersionsRequest());
    return client;
  };
  const write = (clientId: string, topic = 'state'): number =>
    connect(clientId).produce(topic, 0, ['a']);
  const report = (): string =>
    reportText(faults.sent.listReported(), pendingRequestsOf(sim.broker, sim.clock.nowMs));

  beforeEach(() => {
    faults = new TestFaults();
    sim = new SimBroker({ faultPort: faults.newPort(1) });
    for (const topic of ['state', 'orders']) createSimTopic(sim, sim.connect(), topic);
    faults.clearRequests();
  });

  it.each<FaultOptions>([
    REFUSAL,
    { ...REFUSAL, partition: 0 },
    { ...REFUSAL, broker: 1, nth: 1 },
    { delayMs: 10 },
  ])('the fault %j spares services, and hits connectors and the REST proxy', (options) => {
    for (const user of ['connector-producer-orders-0', 'odradek-rest', 'odradek-cli']) {
      const fault = faults.add({ ...options, times: 1 });
      for (const service of SERVICES) expect(write(service)).toBe(ErrorCode.NONE);
      expect(fault.hits).toBe(0);
      write(user);
      expect(fault.hits).toBe(1);
    }
  });

  it.each([
    ...SERVICES,
    ...['connect-api:8080', 'connector-offsets-app', 'odradek-connect-demo'],
    ...['odradek-2024-demo', 'odradek-testing', 'odradek-console'],
  ])('a fault hits an application with the client id %s', (clientId) => {
    faults.add(REFUSAL);
    const [nameless, java] = [new NamedClient(sim, clientId), new NamedClient(sim, clientId)];
    java.request('ApiVersions', 3, {
      clientSoftwareName: 'apache-kafka-java',
      clientSoftwareVersion: '4.4.0',
    });
    for (const client of [nameless, java])
      expect(client.produce('orders', 0, ['a'])).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(report()).toContain(`from ${clientId}, returned NOT_LEADER_OR_FOLLOWER`);
  });

  it('hit() names only the spared clients whose requests would have matched', async () => {
    const fault = faults.add({ ...REFUSAL, partition: 0 });
    connect(ELECTION).produce('state', 1, ['a']);
    const peer = new NamedClient(sim, 'odradek-2-replica');
    peer.request('ApiVersions', 3, apiVersionsRequest());
    peer.produce('state', 0, ['a']);
    await expect(fault.hit({ timeoutMs: 0 })).rejects.toThrow(/clients have sent nothing$/);
    for (const clientId of [REGISTRY, 'connect-broker-1', REGISTRY]) write(clientId);
    await expect(fault.hit({ timeoutMs: 0 })).rejects.toThrow(
      `The fault spared Odradek's own clients (${REGISTRY}, connect-broker-1): to hit one, set clientId`,
    );
  });

  it.each(SERVICES)('a fault hits %s if it names its client id, topic or group', (clientId) => {
    findCoordinator(sim, 'workers');
    const named = [
      faults.add({ ...REFUSAL, clientId, times: 1 }),
      faults.add({ ...REFUSAL, topic: 'state', times: 1 }),
      faults.add({ api: 'Heartbeat', group: 'workers', error: 'REBALANCE_IN_PROGRESS' }),
      faults.add({ api: 'InitProducerId', transactionalId: 'leader', error: 'NOT_COORDINATOR' }),
    ];
    const client = connect(clientId);
    for (let i = 0; i < 2; i++) expect(write(clientId)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    client.request('Heartbeat', 3, { groupId: 'workers' });
    client.request('InitProducerId', 4, { transactionalId: 'leader', transactionTimeoutMs: 1000 });
    expect(named.map(({ hits }) => hits)).toEqual([1, 1, 1, 1]);
  });

  it("a service's metadata requests do not count towards a fault for the user's topic", () => {
    const error = 'LEADER_NOT_AVAILABLE';
    const fault = faults.add({ api: 'Metadata', topic: 'orders', error, nth: 2 });
    const topics = [{ name: 'orders' }];
    const [registry, shop] = [connect(REGISTRY), connect('shop')];
    registry.request('Metadata', 12, { topics: [] });
    registry.request('Metadata', 12, { topics, includeTopicAuthorizedOperations: true });
    shop.request('Metadata', 12, { topics });
    expect(fault.hits).toBe(0);
    shop.request('Metadata', 12, { topics });
    expect(fault.hits).toBe(1);
  });

  it("a fault with hasRecords spares a service's Fetch unless it names the topic", () => {
    write('shop');
    const any = faults.add({ api: 'Fetch', hasRecords: true, delayMs: 10 });
    const named = faults.add({ api: 'Fetch', hasRecords: true, delayMs: 10, topic: 'state' });
    connect(REGISTRY).request('Fetch', FETCH_BY_NAME, fetchRequest('state', 0, 0));
    expect([any.hits, named.hits]).toEqual([0, 1]);
  });

  it('a restore refuses services too, and an application with the client id of a broker', () => {
    const clients = [connect(REGISTRY), connect('odradek-1')];
    faults.refuseClients();
    for (const client of clients) client.send('Metadata', 12, { topics: [] });
    sim.settle();
    expect(clients.map((it) => it.connection.isClosed)).toEqual([true, true]);
  });

  it('chaos still counts and hits the writes of a worker in its own process, but not of the registry', () => {
    const streams: string[] = [];
    const chaos = new Chaos(faults, {
      next: (moment, key) => {
        streams.push(key);
        return { id: 'write-1-1', moment, action: 'dropConnection', position: 1 };
      },
    });
    chaos.start();
    expect(write(REGISTRY)).toBe(ErrorCode.NONE);
    expect(new NamedClient(sim, 'connect-broker-1').produce('state', 0, ['a'])).toBe(
      ErrorCode.NONE,
    );
    const worker = connect('connect-10.0.0.1:8083');
    expect(() => worker.produce('state', 0, ['a'])).toThrow();
    chaos.stop();
    expect(worker.connection.isClosed).toBe(true);
    expect(streams).toEqual(['state connect-10.0.0.1:8083']);
  });

  it('the report has the sent and pending requests of a service only once a fault names it', () => {
    const parked = { ...fetchRequest('state', 0, 0), minBytes: 1e6, maxWaitMs: 600_000 };
    connect(REGISTRY).send('Fetch', FETCH_BY_NAME, parked);
    write(REGISTRY);
    faults.add({ ...REFUSAL, topic: 'orders' });
    write(REGISTRY);
    expect(report()).toBe('Clients have sent nothing.\nNo pending requests.');
    faults.add({ ...REFUSAL, topic: 'state' });
    write(REGISTRY);
    expect(report()).toContain(`from ${REGISTRY}, returned NOT_LEADER_OR_FOLLOWER: state(0)`);
    expect(report()).toContain('parkedFetch');
    expect(
      faults.requests({ clientId: REGISTRY }).filter(({ api }) => api !== 'ApiVersions'),
    ).toHaveLength(4);
  });

  it("a service's polling does not displace the user's requests from the report", () => {
    write('shop', 'orders');
    const election = connect(ELECTION);
    for (let i = 0; i < 1000; i++) election.request('Metadata', 12, { topics: [] });
    expect(faults.requests({ clientId: 'shop' })).toEqual([]);
    expect(report()).toContain('from shop: orders(0)');
  });
});

it('a producer that never retries takes the fault, although its schema is registered first', async () => {
  await using kafka = await startTestBroker({ schemaRegistry: true, topics: { orders: {} } });
  const fault = kafka.faults.add({ ...REFUSAL, times: 1 });
  const heartbeat = kafka.faults.add({ api: 'Heartbeat', error: 'REBALANCE_IN_PROGRESS' });
  const registered = await fetch(`${kafka.schemaRegistryUrl}/subjects/orders-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  });
  expect(await registered.json()).toMatchObject({ id: 1 });
  await waitUntil(() => kafka.requests({ api: 'Heartbeat' })[0]?.errors);
  expect([fault.hits, heartbeat.hits]).toEqual([0, 0]);
  await expect(fault.hit({ timeoutMs: 0 })).rejects.toThrow(
    `other clients have sent nothing. The fault spared Odradek's own clients (${REGISTRY})`,
  );
  expect(kafka.report()).toBe('Clients have sent nothing.\nNo pending requests.');
  expect(new Set(kafka.requests().map((it) => it.clientId))).toEqual(new Set([REGISTRY, ELECTION]));
  expect((await kafka.audit()).producedRecords).toBe(1);

  const brokers = kafka.bootstrapServers.split(',');
  const timeouts = { connectionTimeout: 60_000, requestTimeout: 60_000 };
  const client = new Kafka({ brokers, logLevel: logLevel.NOTHING, ...timeouts });
  const producer = client.producer({ retry: { retries: 0 } });
  await producer.connect();
  const sent = producer.send({ topic: 'orders', messages: [{ value: 'a' }] });
  await expect(sent.finally(() => producer.disconnect())).rejects.toThrow('not the leader');
  expect(fault.hits).toBe(1);
});

it("a connector's records take the fault, and its worker's bookkeeping does not", async () => {
  await using kafka = await startTestBroker({ connect: {}, timeoutMs: 120_000 });
  const fault = kafka.faults.add({ ...REFUSAL, times: 1 });
  await kafka.connector('orders').apply({
    'connector.class': 'Datagen',
    'kafka.topic': 'orders',
    quickstart: 'orders',
    iterations: 1,
  });
  await kafka.records('orders', { count: 1 });
  const refused = kafka.requests({ api: 'Produce' }).filter(({ errors }) => errors?.length);
  expect(refused.map(({ clientId }) => clientId)).toEqual(['connector-producer-orders-0']);
  expect(fault.hits).toBe(1);
  expect(kafka.report()).toContain('from connector-producer-orders-0');
  expect(kafka.report()).not.toMatch(/connect-(broker|configs|status|offsets)/);
});

it('faults and the audit see a KafkaJS producer whose client id looks like one of ours', async () => {
  await using kafka = await startTestBroker({ topics: { orders: {} } });
  const brokers = kafka.bootstrapServers.split(',');
  const options = { brokers, logLevel: logLevel.NOTHING, connectionTimeout: 60_000 };
  for (const clientId of ['connect-api:8080', 'odradek-1']) {
    kafka.faults.add({ api: 'Produce', error: 'INVALID_RECORD', times: 1 });
    const producer = new Kafka({ ...options, clientId }).producer();
    await producer.connect();
    const sent = producer.send({ topic: 'orders', messages: [{ value: 'a' }] });
    await expect(sent.finally(() => producer.disconnect())).rejects.toMatchObject({
      type: 'INVALID_RECORD',
    });
  }
  expect((await kafka.audit()).producedRecords).toBe(2);
});
