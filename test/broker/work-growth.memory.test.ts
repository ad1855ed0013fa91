/** The broker's work follows what has changed, and not how much exists. Work is measured in function calls. */
import { expect, it } from 'vitest';
import { TransactionIndex } from '../../src/broker/log/segments/transaction-index.ts';
import { SimCluster } from '../simulator/sim-cluster.ts';
import { countCalls } from '../support/count-calls.ts';
import { createSimClusterTopic } from '../support/create-topic.ts';
import { idleSession } from './handlers/records/idle-session.ts';

it("a leader does not check the idle partitions of a follower's session again", async () => {
  const cluster = new SimCluster({ nodes: 2, delayMsMax: 0 }).start();
  const workWith = (topic: string, count: number): Promise<number> => {
    createSimClusterTopic(cluster, 1, topic, { replicas: Array(count).fill([1, 2]) });
    cluster.runFor(1000);
    return countCalls(() => cluster.runFor(2000));
  };
  const [few, many] = [await workWith('a', 1), await workWith('b', 60)];
  // The follower fetches every 500 ms. A partition then costs about 25 calls, and 80 with all checks.
  const callsPerPartitionAndFetch = (many - few) / 60 / 4;
  expect(callsPerPartitionAndFetch).toBeLessThan(45);
});

it('a fetch in a large session reads only the partition that has received a record', async () => {
  const workWith = (partitionCount: number): Promise<number> => {
    const { send, receive, append } = idleSession(partitionCount);
    // The partitions of the new topic need some ticks to settle.
    for (let i = 0; i < 5; i++) {
      append(0);
      send(0);
      receive();
    }
    return countCalls(() => {
      send(10_000);
      append(7);
      expect(receive()).toHaveLength(1);
    });
  };
  const [few, many] = [await workWith(100), await workWith(200)];
  expect(many - few).toBeLessThan(100);
});

it('the transaction index reads only a few entries for a fetch at the log end', async () => {
  const workWith = (count: number): Promise<number> => {
    const index = new TransactionIndex(null);
    for (let at = 0; at < 2 * count; at += 2)
      index.append({
        producerId: 1,
        firstOffset: at,
        lastOffset: at + 1,
        lastStableOffset: at + 2,
      });
    return countCalls(() => index.collect(2 * count - 1, 2 * count, []));
  };
  expect(await workWith(10_000)).toBeLessThan(3 * (await workWith(100)));
});
