/** A broker in memory at `odradek.memory.bytes`. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { startBroker } from '../../../src/index.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { batchOf, fetch, produce, produceRequest, valuesOf } from '../../simulator/topics.ts';
import {
  endTransaction,
  initProducer,
  produceInTransaction,
  readCommitted,
  TRANSACTION_PROPERTIES,
} from '../../simulator/transactions.ts';
import {
  createSimClusterTopic,
  createSimTopic,
  createTopicOverTcp,
} from '../../support/create-topic.ts';
import { TcpClient } from '../../support/tcp-client.ts';

const LIMIT_BYTES = 2 * 1024 * 1024;
const BATCH = batchOf(['x'.repeat(100_000)]);
const { NONE, POLICY_VIOLATION } = ErrorCode;

function limitedBroker() {
  const sim = new SimBroker({ properties: TRANSACTION_PROPERTIES });
  sim.stop();
  (sim.disk as MemoryDisk).handOver(() => {}, LIMIT_BYTES);
  sim.revive();
  const connection = sim.connect();
  for (const topic of ['t', 'other']) createSimTopic(sim, connection, topic);
  const append = (topic: string, batch = BATCH) => produce(sim, connection, topic, 0, batch);
  /** Returns the number of records that fitted. */
  const fill = (): number => {
    let count = 0;
    while (count < 100 && append('t').errorCode === NONE) count++;
    return count;
  };
  return { sim, connection, append, fill };
}

describe('a broker whose memory is full', () => {
  it('producers get an error that names the limit, and everything else goes on', () => {
    const { sim, connection, append, fill } = limitedBroker();
    const producer = initProducer(sim, connection, 'tx');
    expect(produceInTransaction(sim, connection, producer, 'other', 0, ['a'])).toBe(NONE);
    const count = fill();
    expect(count * BATCH.length).toBeLessThan(LIMIT_BYTES);
    expect(count * BATCH.length).toBeGreaterThan(LIMIT_BYTES / 2);
    const { errorCode, errorMessage } = append('other', batchOf(['b']));
    expect(errorCode).toBe(POLICY_VIOLATION);
    expect(errorMessage).toContain(`odradek.memory.bytes (${LIMIT_BYTES})`);
    expect(sim.linesWith(errorMessage!)[0]?.level).toBe('warn');
    expect(valuesOf(fetch(sim, connection, 't', 0, 0))).toHaveLength(count);
    expect(endTransaction(sim, connection, producer, true)).toBe(NONE);
    sim.settle();
    expect(readCommitted(sim, connection, 'other', 0)).toEqual(['a']);
    createSimTopic(sim, connection, 'new');
    sim.request(connection, 'FindCoordinator', 3, { key: 'g' });
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
    const commit = { groupId: 'g', generationIdOrMemberEpoch: -1, topics };
    const committed = () => sim.request(connection, 'OffsetCommit', 8, commit).topics[0]!;
    sim.runUntil(() => committed().partitions[0]!.errorCode === NONE);
  });

  it('the retry of a stored batch still succeeds', () => {
    const { append, fill } = limitedBroker();
    const batchAt = (baseSequence: number) =>
      batchOf(['a'], { producerId: 5, producerEpoch: 0, baseSequence });
    append('other', batchAt(0));
    fill();
    expect(append('other', batchAt(0))).toMatchObject({ errorCode: NONE, baseOffset: 0 });
    expect(append('other', batchAt(1)).errorCode).toBe(POLICY_VIOLATION);
  });

  it.each(['DeleteTopics', 'DeleteRecords'])('%s frees the memory within seconds', (api) => {
    const { sim, connection, append, fill } = limitedBroker();
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: fill() }] }];
    sim.runFor(3000);
    expect(append('other').errorCode).toBe(POLICY_VIOLATION);
    if (api === 'DeleteRecords') sim.request(connection, api, 2, { topics, timeoutMs: 1000 });
    else sim.request(connection, 'DeleteTopics', 4, { topicNames: ['t'], timeoutMs: 1000 });
    sim.runFor(3000);
    expect(append('other').errorCode).toBe(NONE);
    expect(sim.disk.space!.usedBytes).toBeLessThan(LIMIT_BYTES / 4);
    expect(sim.broker.memorySpace!.nextDeadlineMs).toBe(Infinity);
  });
});

describe('a follower whose memory is nearly full', () => {
  it.each(['DeleteTopics', 'DeleteRecords'])('%s frees the memory within seconds', (api) => {
    const cluster = new SimCluster().start();
    const { disk } = cluster.node(2).sim;
    cluster.stopCleanly(2);
    (disk as MemoryDisk).handOver(() => {}, LIMIT_BYTES);
    cluster.restart(2);
    cluster.start();
    createSimClusterTopic(cluster, 1, 't', { replicas: [[1, 2]] });
    let offset = 0;
    for (; disk.space!.usedBytes < LIMIT_BYTES * 0.8 && offset < 100; offset++)
      requestNode(cluster, 1, 'Produce', 9, produceRequest('t', 0, BATCH));
    expect(offset).toBeLessThan(100);
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset }] }];
    if (api === 'DeleteRecords') requestNode(cluster, 1, api, 2, { topics, timeoutMs: 1000 });
    else requestNode(cluster, 1, 'DeleteTopics', 4, { topicNames: ['t'], timeoutMs: 1000 });
    cluster.runFor(3000);
    expect(disk.space!.usedBytes).toBeLessThan(LIMIT_BYTES / 4);
  });
});

describe('odradek.memory.bytes', () => {
  async function errorOfFullBroker(config: Record<string, number>): Promise<string | null> {
    const broker = await startBroker({ port: 0, config });
    onTestFinished(() => broker.stop());
    const client = await TcpClient.open(broker.listeners[0]!.port);
    await createTopicOverTcp(client, 't');
    let message: string | null = null;
    for (let i = 0; i < 100 && message === null; i++) {
      const { responses } = await client.request('Produce', 9, produceRequest('t', 0, BATCH));
      message = responses[0]!.partitionResponses[0]!.errorMessage;
    }
    await client.close();
    return message;
  }

  it('the config sets the limit', async () => {
    expect(await errorOfFullBroker({ 'odradek.memory.bytes': 1_500_000 })).toContain('(1500000)');
  });

  it('a limit that is tiny, or would be ignored, fails startup', () => {
    const start = (isInMemory: string, limit: string) => () =>
      new SimBroker({
        properties: { 'odradek.memory': isInMemory, 'odradek.memory.bytes': limit },
      });
    expect(start('true', '512')).toThrow('odradek.memory.bytes must be -1 or at least 1048576');
    expect(start('false', '2000000')).toThrow('but odradek.memory is false');
  });
});

describe('the used space of a disk in memory', () => {
  it('it covers the files after any operations, and returns to zero', () => {
    const prng = new Prng(1);
    const disk = new MemoryDisk();
    disk.handOver(() => {}, LIMIT_BYTES);
    disk.makeDirectory('/d');
    const anyPath = (): string => `/d/${prng.below(4)}`;
    for (let i = 0; i < 500; i++) {
      const path = anyPath();
      const file = disk.open(path, true);
      const bytes = Buffer.alloc(prng.below(20_000));
      const operations = [
        () => disk.writeSync(file, disk.sizeBytes(file), bytes),
        () => disk.truncate(file, bytes.length),
        () => disk.writeFileAtomic(path, bytes, false),
        () => disk.rename(path, anyPath()),
        () => disk.takeContentOf(disk.fork()),
        () => {
          disk.remove(path);
          disk.writeSync(file, 0, bytes);
        },
      ];
      operations[prng.below(operations.length)]!();
      const sizeBytes = disk.list('/d').reduce((sum, it) => sum + it.sizeBytes, 0);
      expect(disk.space!.usedBytes).toBeGreaterThanOrEqual(sizeBytes);
    }
    for (const { name } of disk.list('/d')) disk.remove(`/d/${name}`);
    expect(disk.space!.usedBytes).toBe(0);
  });
});
