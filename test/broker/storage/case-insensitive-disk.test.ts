/** Topics whose names differ only in case, on the default file systems of macOS and Windows. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { batchOf, createTopicsRequest, fetch, produce, valuesOf } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

const { NONE, INVALID_TOPIC_EXCEPTION, KAFKA_STORAGE_ERROR } = ErrorCode;

/** A change of `rules` applies from the next startup, as if the data had been copied to another machine. */
function newDisk(rules: { ignoresCase: boolean }): SimDisk {
  return new SimDisk(new Prng(1), { writeLaterProbability: 0, delayMax: 0, rules });
}

function create(sim: SimBroker, ...names: string[]): number[] {
  const { topics } = sim.requestOnce('CreateTopics', 7, createTopicsRequest(names, 1));
  return topics.map(({ errorCode }) => errorCode);
}

function write(sim: SimBroker, topic: string, ...values: string[]): number {
  return produce(sim, sim.connect(), topic, 0, batchOf(values)).errorCode;
}

function read(sim: SimBroker, topic: string): string[] {
  return valuesOf(fetch(sim, sim.connect(), topic, 0, 0));
}

describe('a broker with a case-insensitive log directory', () => {
  it('rejects the second name, also after a restart, and keeps the records of the first', () => {
    const sim = new SimBroker({ disk: newDisk({ ignoresCase: true }) });
    create(sim, 'orders');
    write(sim, 'orders', 'a', 'b', 'c');
    expect(create(sim, 'ORDERS')).toEqual([INVALID_TOPIC_EXCEPTION]);
    sim.restart('clean');
    expect(
      sim.requestOnce('CreateTopics', 7, createTopicsRequest(['Orders'], 1)).topics[0],
    ).toMatchObject({
      errorCode: INVALID_TOPIC_EXCEPTION,
      errorMessage:
        "Topic 'Orders' collides with existing topic: orders. The names differ only in case, " +
        'and broker 1 has a case-insensitive log directory.',
    });
    expect(read(sim, 'orders')).toEqual(['a', 'b', 'c']);
  });

  it('does not show the feature of its registration to clients', () => {
    const sim = new SimBroker({ disk: newDisk({ ignoresCase: true }) });
    const request = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };
    const { supportedFeatures, finalizedFeatures } = sim.requestOnce('ApiVersions', 4, request);
    const names = [...supportedFeatures, ...finalizedFeatures].map(({ name }) => name);
    expect(names).toContain('metadata.version');
    expect(names.filter((name) => name.startsWith('odradek.'))).toEqual([]);
  });

  it('rejects a name that differs only in case within one request, on auto-creation, and for internal topics', () => {
    const sim = new SimBroker({ disk: newDisk({ ignoresCase: true }) });
    expect(create(sim, 'a', 'A', '__CLUSTER_METADATA', '__Consumer_Offsets')).toEqual([
      NONE,
      ...Array(3).fill(INVALID_TOPIC_EXCEPTION),
    ]);
    const request = { topics: [{ name: 'A' }], allowAutoTopicCreation: true };
    expect(sim.requestOnce('Metadata', 12, request).topics[0]!.errorCode).toBe(
      INVALID_TOPIC_EXCEPTION,
    );
  });

  it('accepts the name once the first topic is deleted, while its directory is still held open', () => {
    const rules = { ignoresCase: true, heldPaths: new Set<string>() };
    const sim = new SimBroker({ disk: newDisk(rules) });
    create(sim, 'orders');
    write(sim, 'orders', 'old');
    rules.heldPaths.add('/data/orders-0/partition.metadata');
    sim.requestOnce('DeleteTopics', 5, { topicNames: ['orders'], timeoutMs: 5000 });
    expect(create(sim, 'Orders')).toEqual([NONE]);
    write(sim, 'Orders', 'new');
    sim.restart('process');
    expect(read(sim, 'Orders')).toEqual(['new']);
  });

  it('keeps a replica offline that would share a directory, until the other topic is deleted', () => {
    const rules = { ignoresCase: false };
    const disk = newDisk(rules);
    const sim = new SimBroker({ disk });
    expect(create(sim, 'Orders', 'orders')).toEqual([NONE, NONE]);
    write(sim, 'orders', 'a');
    sim.stop();
    // A copy to a case-insensitive disk has only one of the two directories.
    disk.rename('/data/Orders-0', '/data/lost');
    rules.ignoresCase = true;
    sim.revive();
    expect(write(sim, 'Orders', 'b')).toBe(KAFKA_STORAGE_ERROR);
    expect(sim.linesWith('Orders-0 is offline: its name differs from orders-0')).toHaveLength(1);
    expect(read(sim, 'orders')).toEqual(['a']);
    sim.requestOnce('DeleteTopics', 5, { topicNames: ['orders'], timeoutMs: 5000 });
    sim.runFor(1000);
    expect(write(sim, 'Orders', 'b')).toBe(NONE);
    expect(read(sim, 'Orders')).toEqual(['b']);
  });

  it('does not move a replica to where it would share a directory', () => {
    const rules = { ignoresCase: false };
    const sim = new SimBroker({ disk: newDisk(rules), properties: { 'log.dirs': '/a,/b' } });
    for (const name of ['orders', 'first', 'second', 'Orders'])
      createSimTopic(sim, sim.connect(), name);
    const pathOf = (topic: string): string => sim.broker.logs.findLog(topic, 0)!.logDirectory.path;
    expect(pathOf('orders')).not.toBe(pathOf('Orders'));
    rules.ignoresCase = true;
    sim.restart('clean');
    const dirs = [{ path: pathOf('orders'), topics: [{ name: 'Orders', partitions: [0] }] }];
    const { results } = sim.requestOnce('AlterReplicaLogDirs', 2, { dirs });
    expect(results[0]!.partitions[0]!.errorCode).toBe(INVALID_TOPIC_EXCEPTION);
    expect([write(sim, 'orders', 'a'), write(sim, 'Orders', 'b')]).toEqual([NONE, NONE]);
  });
});

describe('a cluster in which only one broker has a case-insensitive log directory', () => {
  function createOn(cluster: SimCluster, name: string): string | null {
    const topics = [{ name, assignments: [{ partitionIndex: 0, brokerIds: [3, 1, 2] }] }];
    const request = {
      topics: topics.map((it) => ({ ...it, numPartitions: -1, replicationFactor: -1 })),
    };
    return requestNode(cluster, 1, 'CreateTopics', 7, { ...request, timeoutMs: 10_000 }).topics[0]!
      .errorMessage;
  }

  it('rejects the second name under every controller', () => {
    const cluster = new SimCluster({ newDisk: (id) => newDisk({ ignoresCase: id === 3 }) }).start();
    expect(createOn(cluster, 'orders')).toBeNull();
    expect(createOn(cluster, 'Orders')).toContain('broker 3 has a case-insensitive log directory');
    const request = { topics: [{ name: 'ORDERS' }], allowAutoTopicCreation: true };
    for (const { nodeId } of cluster.nodes) {
      const { topics } = requestNode(cluster, nodeId, 'Metadata', 12, request);
      expect(topics[0]!.errorCode).toBe(INVALID_TOPIC_EXCEPTION);
    }
    cluster.restart(cluster.findController()!.nodeId);
    cluster.start();
    expect(createOn(cluster, 'Orders')).toContain('broker 3 has a case-insensitive log directory');
  });

  it('serves a colliding topic from the other brokers', () => {
    const rules = { ignoresCase: false };
    const cluster = new SimCluster({
      newDisk: (id) => newDisk(id === 3 ? rules : { ignoresCase: false }),
    }).start();
    expect([createOn(cluster, 'orders'), createOn(cluster, 'Orders')]).toEqual([null, null]);
    cluster.runFor(1000);
    cluster.stopCleanly(3);
    cluster.node(3).sim.disk.rename('/data/Orders-0', '/data/lost');
    rules.ignoresCase = true;
    cluster.restart(3);
    cluster.runFor(20_000);
    const { topicsByName } = cluster.node(1).sim.broker.image;
    const isrOf = (name: string): number[] =>
      [...topicsByName.get(name)!.partitions[0]!.isr].sort();
    expect([isrOf('orders'), isrOf('Orders')]).toEqual([
      [1, 2, 3],
      [1, 2],
    ]);
    expect(cluster.node(3).sim.broker.logs.findLog('Orders', 0)).toBeUndefined();
  });
});
