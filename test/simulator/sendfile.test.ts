/** File ranges that are still queued while their log changes. `SimSendfile` fails a test if a range changes. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { LentFiles } from '../../src/broker/log/cache/lent-files.ts';
import { createSimClusterTopic } from '../support/create-topic.ts';
import { requestNode } from './request-node.ts';
import { SimCluster } from './sim-cluster.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from './topics.ts';

/** Node 1 leads a partition with a record that node 2 lacks, and has queued both records for a stalled consumer. */
function stalledConsumer() {
  const cluster = new SimCluster({ hasSendfile: true }).start();
  const configs = { 'unclean.leader.election.enable': 'true' };
  createSimClusterTopic(cluster, 3, 't', { replicas: [[1, 2]], configs });
  const partitionOn = (nodeId: number) => cluster.node(nodeId).sim.broker.partitions.find('t', 0);
  const append = (nodeId: number, value: string): void => {
    cluster.runUntil(() => partitionOn(nodeId)?.leader != null, 'a leader');
    requestNode(
      cluster,
      nodeId,
      'Produce',
      PRODUCE_BY_NAME,
      produceRequest('t', 0, batchOf([value])),
    );
  };
  append(1, 'kept');
  cluster.stopCleanly(2);
  append(1, 'lost');
  // The restart empties the tail.
  cluster.stopCleanly(1);
  cluster.restart(1);
  cluster.runUntil(() => partitionOn(1)?.leader != null, 'a leader');
  const { sim } = cluster.node(1);
  sim.sendfile!.coldProbability = 0;
  // Only verified bytes are sent as a range.
  requestNode(cluster, 1, 'Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 0));
  const consumer = sim.connect();
  consumer.isReading = false;
  consumer.send('Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 0));
  cluster.runUntil(() => consumer.unsentBytes > 0, 'the response');
  const resume = (): void => {
    consumer.isReading = true;
    cluster.runUntil(() => consumer.isClosed || consumer.replies.length > 0, 'the delivery');
  };
  const electUncleanly = (): void => {
    cluster.partition([1]);
    cluster.restart(2);
    append(2, 'next');
    cluster.heal();
    cluster.runUntil(() => partitionOn(2)!.isrCount === 2, 'the truncation');
  };
  return { cluster, sim, consumer, resume, electUncleanly };
}

describe('a queued file range', () => {
  it('a queued range is sent whole after its topic was deleted', () => {
    const { cluster, sim, consumer, resume } = stalledConsumer();
    requestNode(cluster, 3, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 10_000 });
    cluster.runUntil(() => sim.broker.logs.findLog('t', 0) === undefined, 'the deletion');
    sim.broker.logs.removeDeleted(cluster.clock.nowMs);
    cluster.runFor(100);
    resume();
    expect(valuesOf(consumer.takeReply('Fetch').responses[0]!.partitions[0]!)).toEqual([
      'kept',
      'lost',
    ]);
    expect(sim.sendfile!.sentBytes).toBeGreaterThan(0);
  });

  it('an unclean election resets the connection of a queued range', () => {
    const { consumer, electUncleanly } = stalledConsumer();
    electUncleanly();
    expect([consumer.isClosed, consumer.receivedBytes]).toEqual([true, 0]);
  });

  it('the simulator detects a truncation that resets no connection', () => {
    const spy = vi.spyOn(LentFiles.prototype, 'beforeTruncation').mockImplementation(() => {});
    onTestFinished(() => spy.mockRestore());
    const { resume, electUncleanly } = stalledConsumer();
    electUncleanly();
    expect(resume).toThrow('a file range changed');
  });
});
