/** The checks for lost markers refuse, abort and report nothing while no marker is lost. */
import { describe, expect, it, vi } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { ResponseOf } from '../../simulator/messages.ts';
import { produceRequest } from '../../simulator/topics.ts';
import { transactionalBatch } from '../../simulator/transactions.ts';
import { Bench } from '../coordinators/transactions/lost-markers-bench.ts';
import { alarmsOf, reassign } from './quiet-cluster.ts';

function restart(bench: Bench, nodeId: number): void {
  bench.cluster.stopCleanly(nodeId);
  bench.start(nodeId);
}

function awaitNextEpoch({ cluster }: Bench, nodeId: number): void {
  const partition = cluster.node(nodeId).sim.broker.partitions.find('t', 0)!;
  cluster.runUntil(() => partition.leaderEpoch > 0, 'the next leader epoch');
}

const CHANGES: [string, number[], (bench: Bench) => void][] = [
  ['a restart of the only broker', [1], (bench) => restart(bench, 1)],
  ['a restart of its leader', [2], (bench) => restart(bench, 2)],
  [
    'a leader change',
    [2, 3],
    (bench) => {
      bench.cluster.node(2).sim.broker.beginControlledShutdown();
      awaitNextEpoch(bench, 3);
    },
  ],
  [
    'a new epoch of the same leader',
    [2, 3],
    (bench) => {
      reassign(bench.cluster, [2]);
      awaitNextEpoch(bench, 2);
    },
  ],
];

describe.each([1, 2])('transaction version %i', (version) => {
  it.each(CHANGES)(
    'an open transaction continues without an error right after %s',
    (_, replicas, change) => {
      const bench = new Bench(version, { coordinatorId: 1, replicas });
      bench.transact('aborted', false);
      bench.write('a');
      change(bench);
      expect(bench.tryWrite('b')).toBe(ErrorCode.NONE);
      bench.end(true);
      expect(bench.read()).toEqual(['a', 'b']);
      expect(alarmsOf(bench.cluster)).toEqual([]);
    },
  );

  it('a deposed leader does not warn of a marker that its successor has', () => {
    const bench = new Bench(version, { coordinatorId: 4, replicas: [2, 3] });
    const { cluster } = bench;
    bench.write('a');
    // The next leader, broker 3, cannot check the transaction until it is deposed.
    cluster.cuts.add('3:4').add('4:3');
    restart(bench, 2);
    const partition = cluster.node(3).sim.broker.partitions.find('t', 0)!;
    const isr = () =>
      cluster.node(1).sim.broker.image.topicsById.get(partition.topicId)!.partitions[0]!.isr;
    cluster.runUntil(() => isr().length === 2, 'two replicas in sync');
    cluster.partition([3]);
    cluster.runUntil(() => bench.leaderId === 2, 'a successor');
    bench.end(true);
    for (const it of ['3:4', '4:3']) cluster.cuts.delete(it);
    cluster.runUntil(() => partition.log!.logEndOffset === 2, "the deposed leader's marker");
    cluster.heal();
    cluster.runUntil(() => partition.log!.highWatermark === 2, 'a follower with the marker');
    expect(bench.read()).toEqual(['a']);
    expect(cluster.node(3).sim.linesWith('has no marker')).toEqual([]);
  });

  it('records and offsets commit right after a restart of their leader, and of their coordinator', () => {
    const bench = new Bench(version, { coordinatorId: 3, replicas: [2] });
    for (const nodeId of [2, 3]) {
      bench.write(`before ${nodeId}`);
      bench.writeOffset(nodeId);
      restart(bench, nodeId);
      bench.end(true);
      expect(bench.log.lastStableOffset).toBe(bench.log.logEndOffset);
      expect(bench.readOffset()).toBe(nodeId);
    }
    expect(bench.read()).toEqual(['before 2', 'before 3']);
    expect(alarmsOf(bench.cluster)).toEqual([]);
  });
});

describe('pipelined writes that wait for a stopped coordinator', () => {
  function park() {
    const bench = new Bench(2, { coordinatorId: 3, replicas: [2] });
    const { cluster, producer } = bench;
    bench.write('a');
    cluster.stopCleanly(3);
    restart(bench, 2);
    const connection = cluster.node(2).sim.connect();
    for (const sequence of [1, 2]) {
      const request = produceRequest('t', 0, transactionalBatch(producer, ['b'], sequence));
      connection.send('Produce', 12, { ...request, transactionalId: 'tx' });
    }
    cluster.runFor(100);
    const results = () =>
      connection.replies.map(
        ({ body }) => (body as ResponseOf<'Produce'>).responses[0]!.partitionResponses[0]!,
      );
    expect(results()).toEqual([]);
    return { cluster, results };
  }

  it('are stored in order when the coordinator returns', () => {
    const { cluster, results } = park();
    cluster.restart(3);
    cluster.runUntil(() => results().length === 2, 'both responses');
    expect(results()).toMatchObject([{ baseOffset: 1 }, { baseOffset: 2 }]);
  });

  it("do not delay their leader's shutdown", () => {
    const { cluster, results } = park();
    cluster.node(2).sim.broker.beginStop();
    cluster.runFor(100);
    expect(results()[0]).toMatchObject({ errorCode: ErrorCode.NOT_ENOUGH_REPLICAS });
  });
});

it('a coordinator with a full ISR responds to a read without waiting for a timer', () => {
  const bench = new Bench(2, { coordinatorId: 1, replicas: [1, 2] });
  const connection = bench.cluster.node(1).sim.connect();
  const topics = [{ name: 't', partitions: [{ committedOffset: 7 }] }];
  connection.send('OffsetCommit', 8, { groupId: 'g', generationIdOrMemberEpoch: -1, topics });
  connection.send('OffsetFetch', 7, { groupId: 'g', topics: null });
  bench.cluster.runFor(100);
  expect(connection.replies[1]?.body).toMatchObject({ topics });
});

it('a producer whose transaction has timed out during a restart is fenced without a retry', () => {
  const bench = new Bench(2, { coordinatorId: 3, replicas: [2] });
  bench.write('a');
  bench.cluster.stopCleanly(2);
  bench.cluster.runFor(75_000);
  bench.start(2);
  expect(bench.tryWrite('b')).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
});

it('a write also waits for the abort marker if its transaction times out long after the restart', () => {
  const bench = new Bench(2, { coordinatorId: 3, replicas: [2] });
  const { cluster, producer } = bench;
  bench.write('a');
  restart(bench, 2);
  cluster.runFor(40_000);
  const { partitions, transactions } = cluster.node(2).sim.broker;
  const { resolver } = transactions;
  // The leader must learn of the abort from its own check, so the marker has to be retried.
  const hold = vi.spyOn(resolver, 'holdsMarker').mockReturnValue(true);
  const partition = partitions.find('t', 0)!;
  cluster.runUntil(
    () => resolver.findUnchecked(partition, producer.producerId) !== undefined,
    'the abort',
  );
  hold.mockRestore();
  expect(bench.tryWrite('b')).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
});
