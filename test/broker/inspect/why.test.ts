/** Ten reasons why a client can be stuck, each with its explanation, on a whole broker in virtual time. */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
} from '../../simulator/topics.ts';
import { initProducer, produceInTransaction } from '../../simulator/transactions.ts';
import { createSimClusterTopic, createSimTopic } from '../../support/create-topic.ts';
import { subscription } from '../core/group/subscription-bytes.ts';
import { explanationsFor, findCoordinator, NamedClient, start, why } from './named-client.ts';

it('explains a dead member that blocks the rebalance', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  const join = {
    ...{ groupId: 'billing', sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 300_000 },
    ...{ memberId: '', protocolType: 'consumer' },
    protocols: [{ name: 'range', metadata: subscription(['orders']) }],
  };
  const { memberId } = new NamedClient(sim, 'c2').request('JoinGroup', 3, join);
  expect(why(sim, 'billing').sentence).toContain(`member ${memberId} is the group leader`);
  sim.runFor(5000);
  new NamedClient(sim, 'c3').send('JoinGroup', 3, join);
  sim.runFor(15_000);
  expect(why(sim, 'billing')).toEqual({
    cause: 'rebalance',
    sentence:
      `billing is rebalancing: member ${memberId} has not rejoined since the rebalance began 15 s ago, ` +
      'has sent no heartbeat for 20 s, and its session expires in 25 s',
  });
});

it('explains an open transaction that blocks read_committed consumers', () => {
  const sim = start();
  const admin = sim.connect();
  createSimTopic(sim, admin, 'orders');
  new NamedClient(sim, 'writer').produce('orders', 0, ['a']);
  const producer = initProducer(sim, admin, 'tx-7');
  expect(produceInTransaction(sim, admin, producer, 'orders', 0, ['b', 'c'])).toBe(0);
  const reader = new NamedClient(sim, 'reader');
  reader.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 1, { isolationLevel: 1 }));
  sim.runFor(52_000);
  const sentence =
    'orders-0 is readable with read_committed up to offset 1: 2 records are blocked by the transaction of tx-7, ' +
    'open for 52 s, timing out in 8 s';
  expect(why(sim, 'reader')).toEqual({ cause: 'openTransaction', sentence });
  expect(why(sim, 'orders').sentence).toBe(sentence);
  expect(why(sim, 'tx-7').sentence).toContain('tx-7 has a transaction in orders-0, open for 52 s');
});

it('explains an offset below the log start offset', () => {
  const sim = start();
  const admin = sim.connect();
  createSimTopic(sim, admin, 'orders');
  new NamedClient(sim, 'writer').produce('orders', 0, ['a', 'b', 'c', 'd']);
  const partitions = [{ partitionIndex: 0, offset: 3 }];
  sim.request(admin, 'DeleteRecords', 2, {
    topics: [{ name: 'orders', partitions }],
    timeoutMs: 1000,
  });
  const reader = new NamedClient(sim, 'reader');
  reader.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 1));
  expect(why(sim, 'reader')).toEqual({
    cause: 'offsetOutOfRange',
    sentence:
      'client reader fetched offset 1 of orders-0 just now, but the log starts at 3: ' +
      'auto.offset.reset determines where it resumes; if that is none, reset the offset manually',
  });
  reader.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 3));
  expect(why(sim, 'reader').cause).toBeNull();
});

it('explains a partition that the application has paused', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders', 2);
  findCoordinator(sim, 'billing');
  for (const partition of [0, 1]) {
    new NamedClient(sim, 'writer').produce('orders', partition, ['a']);
  }
  const reader = new NamedClient(sim, 'reader');
  const epoch = reader.heartbeat('billing', 0, ['orders']);
  reader.heartbeat('billing', epoch, null);
  reader.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 1, 0));
  reader.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 0));
  expect(why(sim, 'billing').cause).toBeNull();
  sim.runFor(12_000);
  reader.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 0));
  expect(why(sim, 'billing')).toEqual({
    cause: 'notAskedFor',
    sentence:
      'member reader-id of billing has not fetched orders-1 for 12 s, with a lag of 1 record: ' +
      'the application has paused the partition, is still processing a record from it, or fails on one',
  });
});

it('names the offset at which a consumer has stopped, and does not call its records unread', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  new NamedClient(sim, 'writer').produce('orders', 0, ['a']);
  new NamedClient(sim, 'reader').request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 0));
  sim.runFor(12_000);
  expect(why(sim, 'reader').sentence).toBe(
    'client reader has not fetched for 12 s, with a lag of 1 record from offset 0 of orders-0: ' +
      'the application is still processing a record, fails on one, or has paused its partitions',
  );
});

it('does not call a member silent within the default heartbeat interval', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  const join = {
    ...{ groupId: 'billing', sessionTimeoutMs: 6000, rebalanceTimeoutMs: 6000 },
    ...{ memberId: '', protocolType: 'consumer' },
    protocols: [{ name: 'range', metadata: subscription(['orders']) }],
  };
  new NamedClient(sim, 'c2').request('JoinGroup', 3, join);
  sim.runFor(2900);
  expect(why(sim, 'billing').sentence).toContain('it is alive');
  sim.runFor(2100);
  expect(why(sim, 'billing').sentence).toContain('has sent no heartbeat for 5 s');
});

it("gives the reason for a refused record without the preamble of Kafka's message", () => {
  const sim = start({ properties: { 'log.cleanup.policy': 'compact' } });
  createSimTopic(sim, sim.connect(), 'orders');
  new NamedClient(sim, 'writer').produce('orders', 0, ['a']);
  expect(why(sim, 'writer').sentence).toMatch(
    /validation: Compacted topic cannot accept message without key in topic partition orders-0 \[/,
  );
});

it('states once why a replication factor was refused', () => {
  const sim = start();
  const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 3 }];
  new NamedClient(sim, 'admin').request('CreateTopics', 5, { topics, timeoutMs: 1000 });
  expect(why(sim, 'admin').sentence).toMatch(/just now: Unable to replicate .*\w \[INVALID_REPL/);
});

it('explains a full disk', () => {
  const disk = new SimDisk(new Prng(5), { writeLaterProbability: 0, delayMax: 1 });
  const properties = { 'log.dirs': '/data-a,/data-b', 'metadata.log.dir': '/meta' };
  const sim = start({ disk, properties });
  createSimTopic(sim, sim.connect(), 'orders');
  const writer = new NamedClient(sim, 'writer');
  expect(writer.produce('orders', 0, ['a'])).toBe(0);
  disk.failNext('write', 'ENOSPC');
  writer.produce('orders', 0, ['b']);
  const { cause, sentence } = why(sim, 'writer');
  expect(cause).toBe('logDirectoryFailed');
  expect(sentence).toMatch(
    /^client writer received an error from Produce for orders-0 just now: the log of orders-0 is offline until the broker is restarted: \/data-[ab]: the disk is full/,
  );
});

it('explains a missing ACL', () => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const properties = { 'authorizer.class.name': authorizer, 'super.users': 'User:ANONYMOUS' };
  const sim = start({ properties });
  createSimTopic(sim, sim.connect(), 'orders');
  const reader = new NamedClient(sim, 'reader');
  const { connectionId } = reader.connection;
  sim.broker.connections.find(connectionId)!.requester.principal = 'User:alice';
  reader.request('Metadata', 12, { topics: [{ name: 'orders' }] });
  expect(why(sim, 'reader')).toEqual({
    cause: 'denied',
    sentence:
      'client reader, as User:alice, is not authorized to DESCRIBE topic orders: no ACL allows it (requested just now)',
  });
  expect(explanationsFor(sim, 'orders').map(({ name }) => name)).toEqual(['orders', 'reader']);
});

it('explains a client that a quota throttles', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  const entity = [{ entityType: 'client-id', entityName: 'writer' }];
  const ops = [{ key: 'producer_byte_rate', value: 1000, remove: false }];
  sim.requestOnce('AlterClientQuotas', 1, { entries: [{ entity, ops }] });
  new NamedClient(sim, 'writer').produce('orders', 0, ['x'.repeat(20_000)]);
  const { cause, sentence } = why(sim, 'writer');
  expect(cause).toBe('quota');
  expect(sentence).toMatch(
    /^client writer is throttled for another \d+ s: it exceeds its quota, producer_byte_rate=1000$/,
  );
});

it('explains a record over the size limit', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders', 1, { 'max.message.bytes': '1000' });
  new NamedClient(sim, 'writer').produce('orders', 0, ['x'.repeat(2000)]);
  const { cause, sentence } = why(sim, 'writer');
  expect(cause).toBe('recordTooLarge');
  expect(sentence).toMatch(
    /^client writer received an error from Produce for orders-0 just now: a batch in a request of 2,\d+ bytes exceeds the topic's max.message.bytes, 1,000 bytes/,
  );
});

it('explains a replica that is not in sync', () => {
  const cluster = new SimCluster().start();
  createSimClusterTopic(cluster, 1, 't', {
    replicas: [[1, 2]],
    configs: { 'min.insync.replicas': '2' },
  });
  const { sim } = cluster.node(1);
  const isrCount = (): number | undefined => {
    return sim.broker.image.topicsByName.get('t')?.partitions[0]?.isr.length;
  };
  cluster.runUntil(() => isrCount() === 2, 'two replicas');
  cluster.kill(2);
  const writer = sim.connect();
  writer.sendAny('Produce', PRODUCE_BY_NAME, produceRequest('t', 0, batchOf(['a'])), 'writer');
  cluster.runFor(1000);
  expect(why(sim, 'writer').sentence).toBe(
    'client writer has waited 1 s for a Produce response: t-0 is waiting for broker 2 to replicate 1 record, ' +
      'lagging for 1 s; a follower leaves the ISR after replica.lag.time.max.ms',
  );
  cluster.runUntil(() => isrCount() === 1, 'a smaller set');
  expect(why(sim, 't')).toEqual({
    cause: 'replicasBehind',
    sentence:
      't-0 rejects writes with acks=all until broker 2 is online and has caught up: ' +
      'the ISR has 1 replica, min.insync.replicas is 2',
  });
});

it('explains a quorum without a majority, but not an election', () => {
  const cluster = new SimCluster().start();
  const first = cluster.findController()!.nodeId;
  const survivor = (first % 3) + 1;
  const { sim } = cluster.node(survivor);
  const causes = () =>
    explanationsFor(sim, String(survivor)).map(({ reasons }) => reasons[0]?.cause);
  cluster.kill(first);
  cluster.runUntil(() => {
    expect(causes()).toEqual([]);
    return ![undefined, first].includes(cluster.findController()?.nodeId);
  }, 'the election');
  cluster.kill(6 - first - survivor);
  cluster.runUntil(() => causes().length > 0, 'the heartbeat to time out');
  expect(why(sim, String(survivor))).toEqual({
    cause: 'noController',
    sentence: expect.stringContaining(`broker ${survivor} gets no response from a controller`),
  });
  cluster.restart(first);
  cluster.runUntil(() => causes().length === 0, 'a new controller');
});

it('names the likely topic instead of advising to create a misspelled one', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  const reader = new NamedClient(sim, 'reader');
  reader.heartbeat('billing', 0, ['ordres']);
  reader.request('Fetch', FETCH_BY_NAME, fetchRequest('ordres', 0, 0));
  const ending = 'requests topic ordres, which does not exist. Did you mean orders?';
  expect(why(sim, 'billing').sentence).toBe(`group billing ${ending}`);
  expect(why(sim, 'reader').sentence).toBe(`client reader ${ending}`);
});

it('explains a deleted topic', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  const reader = new NamedClient(sim, 'reader');
  reader.heartbeat('billing', 0, ['orders']);
  expect(why(sim, 'billing').cause).toBeNull();
  sim.requestOnce('DeleteTopics', 5, { topicNames: ['orders'], timeoutMs: 1000 });
  expect(why(sim, 'billing')).toEqual({
    cause: 'noTopic',
    sentence: 'group billing requests topic orders, which does not exist: create the topic',
  });
});
