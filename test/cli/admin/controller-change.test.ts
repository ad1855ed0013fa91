/** A controller that resigns closes the connections of its pending requests. */
import { expect, it, onTestFinished } from 'vitest';
import { startTestCluster } from '../../../src/testing/index.ts';
import { waitUntil } from '../../support/progress.ts';
import { runCommand } from '../run-command.ts';

/** Runs a command on the active controller, which is cut off from its quorum until another node leads. */
async function runWhileControllerResigns(words: string[]) {
  const cluster = await startTestCluster({ topics: { old: {} }, timeoutMs: 120_000 });
  onTestFinished(() => cluster.stop());
  const leaderSeenBy = async (broker) => {
    const args = ['quorum', 'describe', '--json', '-b', broker.bootstrapServers];
    return JSON.parse(String((await runCommand(args)).stdout)).leaderId;
  };
  const leaderId = await leaderSeenBy(cluster.brokers[0]);
  const leader = cluster.brokers.find(({ id }) => id === leaderId);
  const others = cluster.brokers.filter((it) => it !== leader);
  cluster.partition([leaderId], others.map(({ id }) => id));
  const outcome = runCommand([...words, '-b', leader.bootstrapServers]).catch((error) => error);
  await waitUntil(() => false);
}
