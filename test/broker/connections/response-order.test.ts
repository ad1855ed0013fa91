/** The order in which one tick sends the responses of different connections. */
import { describe, expect, it, vi } from 'vitest';
import { SimBroker } from '../../simulator/sim-broker.ts';
import type { SimConnection } from '../../simulator/sim-net.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
} from '../../simulator/topics.ts';
import {
  initProducer,
  produceInTransaction,
  TRANSACTION_PROPERTIES,
} from '../../simulator/transactions.ts';
import { createSimClusterTopic, createSimTopic } from '../../support/create-topic.ts';
import { Bench, Member } from '../coordinators/share-partitions/share-bench.ts';
import { ReplicaCluster } from '../replication/replica-cluster.ts';

const LONG_POLL = { maxWaitMs: 60_000 };
/** A response with a large record is sent as soon as it is encoded. */
const RECORDS = [
  ['a small record', 'a'],
  ['a large record', 'a'.repeat(200_000)],
] as const;

/** Returns a function that lists the names of these connections in the order of the sends since this call. */
function watchSends(sim: SimBroker, connections: Record<string, SimConnection>): () => string[] {
  const send = vi.spyOn(sim.net, 'send');
  const names = new Map(Object.entries(connections).map(([name, it]) => [it.connectionId, name]));
  return () => send.mock.calls.flatMap(([connectionId]) => names.get(connectionId) ?? []);
}

function startWithTopic(properties = {}) {
  const sim = new SimBroker({ properties });
  const [consumer, producer] = [sim.connect(), sim.connect()];
  createSimTopic(sim, consumer, 't');
  return { sim, consumer, producer };
}

describe.each(RECORDS)('with %s', (_, value) => {
  const sendRecord = (producer: SimConnection, acks = -1) =>
    producer.send('Produce', PRODUCE_BY_NAME, produceRequest('t', 0, batchOf([value]), acks));

  it.each([-1, 1])('a Produce with acks=%i is answered before the Fetch that it wakes', (acks) => {
    const { sim, consumer, producer } = startWithTopic();
    const other = sim.connect();
    consumer.send('Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 0, LONG_POLL));
    sim.settle();
    const sends = watchSends(sim, { consumer, other, producer });
    other.send('ApiVersions', 0, {});
    sendRecord(producer, acks);
    sim.settle();
    // The records still wait for no other response.
    expect(sends()).toEqual(['producer', 'consumer', 'other']);
  });

  it('a Produce is answered before the ShareFetch that it wakes', () => {
    const bench = new Bench();
    const { sim } = bench;
    const [member, producer] = [new Member(bench, 'm'), sim.connect()];
    member.fetch();
    member.connection.send('ShareFetch', 2, member.request([], LONG_POLL));
    sim.settle();
    const sends = watchSends(sim, { consumer: member.connection, producer });
    sendRecord(producer);
    sim.settle();
    expect(sends()).toEqual(['producer', 'consumer']);
  });

  it.each([true, false])(
    'an EndTxn (committed: %s) is answered before the Fetch that it wakes',
    (committed) => {
      const { sim, consumer, producer } = startWithTopic(TRANSACTION_PROPERTIES);
      const session = initProducer(sim, producer, 'id');
      expect(produceInTransaction(sim, producer, session, 't', 0, [value])).toBe(0);
      const poll = fetchRequest('t', 0, 0, { ...LONG_POLL, isolationLevel: 1 });
      consumer.send('Fetch', FETCH_BY_NAME, poll);
      sim.settle();
      const sends = watchSends(sim, { consumer, producer });
      producer.send('EndTxn', 5, { ...session, committed });
      sim.runUntil(() => sends().length === 2);
      expect(sends()).toEqual(['producer', 'consumer']);
    },
  );

  it('a Produce to a replicated partition is answered before the Fetch that its commit wakes', () => {
    const cluster = new ReplicaCluster([1, 2]);
    const { sim } = cluster.node(1);
    const [consumer, producer] = [sim.connect(), sim.connect()];
    consumer.send('Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 0, LONG_POLL));
    cluster.runFor(100);
    const sends = watchSends(sim, { consumer, producer });
    sendRecord(producer);
    cluster.runUntil(() => sends().length === 2, 'both responses');
    expect(sends()).toEqual(['producer', 'consumer']);
  });
});

it.each([
  ['has another partition', [['alone', 't']]],
  ['follows one on its connection', [['t'], ['alone']]],
])('a Fetch does not wait for a Produce that %s that is not committed yet', (_, requests) => {
  const cluster = new ReplicaCluster([1, 2]);
  const { sim } = cluster.node(1);
  const [consumer, producer] = [sim.connect(), sim.connect()];
  createSimClusterTopic(cluster, 1, 'alone', { replicas: [[1]] });
  consumer.send('Fetch', FETCH_BY_NAME, fetchRequest('alone', 0, 0, LONG_POLL));
  cluster.runFor(100);
  const sends = watchSends(sim, { consumer, producer });
  const fetching = vi.spyOn(cluster.node(2).sim.broker.follower, 'onDeadlines').mockReturnValue();
  for (const names of requests) {
    const topicData = names.map((name) => {
      return { name, partitionData: [{ index: 0, records: batchOf(['a']) }] };
    });
    producer.send('Produce', PRODUCE_BY_NAME, { acks: -1, timeoutMs: 30_000, topicData });
  }
  cluster.runFor(100);
  expect(sends()).toEqual(['consumer']);

  fetching.mockRestore();
  cluster.runUntil(() => producer.replies.length === requests.length, 'the acknowledgements');
  expect(producer.replies.map(({ body }) => body)).toMatchObject(
    requests.map((names) => ({ responses: names.map((name) => ({ name })) })),
  );
});
