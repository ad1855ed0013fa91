// Replaces the disks of Odradek voters beside an Apache Kafka voter, without `controller.quorum.auto.join.enable`.

import { startTimeoutMs } from '../../../support/process/node.js';
import { until } from '../../../support/until.js';
import { runCase } from '../run-case.js';
import { checkEqualLogs, checkQuorum, expectEqual, withCluster } from './quorum.js';
import { QuorumCluster } from './quorum-cluster.js';

export async function runDisksSuite(context, javaProgram) {
  const cluster = new QuorumCluster(context.directory, javaProgram);
  await withCluster(cluster, async () => {
    const theirs = await cluster.addNode(1, 'kafka', 'controller');
    const ours = [
      await cluster.addNode(2, 'odradek', 'controller'),
      await cluster.addNode(3, 'odradek', 'controller'),
    ];
    const untilVotes = (node) =>
      until(`the vote of node ${node.id}`, startTimeoutMs, async () => {
        const status = await cluster.status(theirs).catch(() => null);
        return status?.CurrentVoters.includes(node.directoryId());
      });
    await runCase(context, 'two empty voters of ours elect their survivor', async () => {
      await cluster.formatAll();
      for (const node of cluster.controllers) node.start();
      await untilVotes(theirs);
      await checkQuorum(cluster, [1, 2, 3], []);
      const voters = cluster.controllers.map((it) => `${it.id}@${it.address}:${it.directoryId()}`);
      await Promise.all(ours.map((node) => node.kill()));
      for (const node of ours) {
        node.wipe();
        await node.format('--initial-controllers', voters.join());
      }
      for (const node of ours) node.start();
      await checkQuorum(cluster, [1, 2, 3], []);
      expectEqual('the leader', (await cluster.leader()).id, theirs.id);
    });
    const [node] = ours;
    await runCase(context, 'a new disk votes again under their leader', async () => {
      await node.kill();
      node.wipe();
      await node.format('--no-initial-controllers');
      node.start();
      await untilVotes(node);
      expectEqual('the leader', (await cluster.leader()).id, theirs.id);
    });
    await runCase(context, 'Apache Kafka takes over that disk', async () => {
      await node.stop();
      node.kind = 'kafka';
      node.start();
      await until('Apache Kafka to start', startTimeoutMs, () =>
        cluster.status(node).catch(() => null),
      );
      await checkQuorum(cluster, [1, 2, 3], []);
      await cluster.killAll();
      return checkEqualLogs(cluster.controllers);
    });
  });
}
