// `odradek partitions` against a test cluster. test/suites/clients/cluster/replication-tools.js compares the drop-in tools with Kafka's.
import { expect, it, vi } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { startTestCluster } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

async function open() {
  const cluster = await startTestCluster({
    timeoutMs: 60_000,
    config: {
      'auto.leader.rebalance.enable': false,
      // The tests expect certain leaders, so a stalled process must neither fence a broker nor depose the controller.
      'broker.session.timeout.ms': 60_000,
      'odradek.broker.disconnect.timeout.ms': 60_000,
      'controller.quorum.fetch.timeout.ms': 10_000,
    },
  });
  const run = async (line: string) => {
    const words = [...line.split(' '), '--bootstrap-server', cluster.bootstrapServers];
    const { stdout, stderr } = await runCommand(words, [], () => runCommandLine(words));
    return stdout.toString() + stderr;
  };
  /** Waits until the topic has these partitions, each given as its leader and replicas. */
  const expectLayout = (topic: string, expected: string) =>
    vi.waitFor(async () => {
      const [{ partitions }] = JSON.parse(await run(`topics describe ${topic} --json`));
      const layout = partitions.map(
        (it: { leader: number; replicas: number[] }) => `${it.leader}:${it.replicas}`,
      );
      expect(layout.join(' ')).toBe(expected);
    }, 60_000);
  return { cluster, run, expectLayout, [Symbol.asyncDispose]: () => cluster.stop() };
}

it('previews, moves and balances replicas without losing a record', async () => {
  await using it = await open();
  const { cluster, run, expectLayout } = it;
  await run('kafka-topics --create --topic orders --replica-assignment 1,1,1');
  await expectLayout('orders', '1:1 1:1 1:1');
  await cluster.produce(
    'orders',
    [0, 1, 2].map((partition) => ({ partition, value: `to ${partition}` })),
  );
  expect(await run('partitions move orders:0 --to 2,1')).toMatch(
    /^TOPIC +PARTITION +REPLICAS +NEW-REPLICAS +TO-COPY\norders +0 +1 +2,1 +\d\d B\n1 partition to reassign, \d\d B to copy\ndry run/,
  );
  await expectLayout('orders', '1:1 1:1 1:1');
  expect(await run('partitions move orders:0 --to 2,1 --execute --throttle 1000000')).toMatch(
    /removed the throttle of 1 topic\nreassigned 1 partition\n$/,
  );
  await expectLayout('orders', '2:2,1 1:1 1:1');
  await run('partitions balance orders -r 1 --execute');
  await expectLayout('orders', '2:2 3:3 1:1');
  expect(await run('partitions balance orders')).toBe('nothing to move\n');
  await run('partitions balance --brokers 3 --execute');
  await expectLayout('orders', '3:3 3:3 3:3');
  expect((await run('consume orders --exit')).split('\n').sort()).toEqual([
    '',
    'to 0',
    'to 1',
    'to 2',
  ]);
  await expect(run('partitions move orders --to 4')).rejects.toThrow(
    'broker 4 is not running: the running brokers are 1,2,3',
  );
  await expect(run('partitions move orders:3 --to 1')).rejects.toThrow('orders has no partition 3');
  await expect(run('partitions balance -r 4')).rejects.toThrow(
    'orders-0 needs 4 replicas, but the plan has only 3 brokers',
  );
});

it('shows and cancels a reassignment that is throttled, and elects leaders', async () => {
  await using it = await open();
  const { cluster, run, expectLayout } = it;
  await run('kafka-topics --create --topic orders --replica-assignment 1:2');
  await expectLayout('orders', '1:1,2');
  // Only the first fetch of 1 MiB passes the throttle.
  await run(
    'kafka-producer-perf-test --topic orders --num-records 100 --record-size 40000 --throughput -1',
  );
  await run('partitions move orders --to 1,3 --execute --no-wait --throttle 1024');
  expect(await run('partitions status')).toMatch(
    /\norders +0 +1,3,2 +3 +2 +[\d.]+ [KM]?B of 3.8 MB\n$/,
  );
  await expect(run('partitions balance')).rejects.toThrow('orders-0 is already being reassigned');
  expect(await run('partitions cancel')).toBe(
    'removed the throttle of 1 topic\ncancelled 1 reassignment\n',
  );
  await expectLayout('orders', '1:1,2');

  await cluster.brokers[0]!.stop();
  await expectLayout('orders', '2:1,2');
  await expect(run('partitions elect --execute')).rejects.toThrow('PREFERRED_LEADER_NOT_AVAILABLE');
  // A broker learns of the new leader before it learns that the former one is fenced.
  await vi.waitFor(
    () =>
      expect(run('partitions balance')).rejects.toThrow('broker 1 has replicas but is not running'),
    60_000,
  );
  await cluster.brokers[0]!.restart();
  await vi.waitFor(
    async () =>
      expect(await run('partitions elect')).toMatch(/\norders +0 +2 +1,2 +\d,\d\ndry run/),
    60_000,
  );
  expect(await run('partitions elect orders:0 --execute')).toMatch(/elected 1 leader\n$/);
  await expectLayout('orders', '1:1,2');
  expect(await run('partitions elect --unclean')).toBe('every partition has a leader\n');
});
