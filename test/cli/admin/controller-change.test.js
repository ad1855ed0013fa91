/** A controller that resigns closes the connections of its pending requests. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { startTestBroker, startTestCluster } from '../../../src/testing/index.ts';
import { waitUntil } from '../../support/progress.ts';
import { runCommand } from '../run-command.ts';

function adminOf({ bootstrapServers }) {
  const client = new Client({ bootstrapServers, clientId: 'operator' });
  onTestFinished(() => client.close());
  return new Admin(client);
}

it('topics create succeeds if its controller is cut off from the quorum, and resigns', async () => {
  const cluster = await startTestCluster({ timeoutMs: 120_000 });
  onTestFinished(() => cluster.stop());
  const admins = new Map(cluster.brokers.map((broker) => [broker.nodeId, adminOf(broker)]));
  const leaderSeenBy = async (id) => (await admins.get(id).quorum.describe()).partition.leaderId;
  const leaderId = await leaderSeenBy(1);
  const others = [...admins.keys()].filter((id) => id !== leaderId);
  const { bootstrapServers } = cluster.brokers.find(({ nodeId }) => nodeId === leaderId);
  cluster.partition([leaderId], others);
  const words = ['topics', 'create', 'orders', '--replication-factor', '1', '-b', bootstrapServers];
  const outcome = runCommand(words).then(({ stdout }) => String(stdout), String);
  await waitUntil(async () => (await leaderSeenBy(others[0])) !== leaderId);
  cluster.heal();
  expect(await outcome).toMatch(/^created orders/);
});

describe('a request whose connection is closed', () => {
  async function closingAt(api) {
    const kafka = await startTestBroker({ topics: { old: {} }, timeoutMs: 120_000 });
    onTestFinished(() => kafka.stop());
    kafka.faults.add({ api, connection: 'close', times: 1 });
    return { kafka, admin: adminOf(kafka) };
  }

  it('is repeated if that does no harm', async () => {
    const { admin } = await closingAt('CreateTopics');
    expect((await admin.topics.createOne({ name: 'orders' })).errorCode).toBe(ErrorCode.NONE);
  });

  it('is repeated if it alters the configs of one broker', async () => {
    const { kafka } = await closingAt('IncrementalAlterConfigs');
    const words = 'kafka-configs --alter --broker 1 --add-config log.cleaner.threads=2'.split(' ');
    const all = [...words, '--bootstrap-server', kafka.bootstrapServers];
    const { stdout } = await runCommand(all, [], runCommandLine);
    expect(String(stdout)).toContain('Completed updating config for broker 1');
  });

  it('is not repeated if it deletes, and the error does not blame security', async () => {
    const { kafka, admin } = await closingAt('DeleteTopics');
    await expect(admin.topics.delete(['old'])).rejects.toThrow(
      /closed the connection before it responded to DeleteTopics: check whether/,
    );
    expect(kafka.requests({ api: 'DeleteTopics' })).toHaveLength(1);
  });

  it('names authentication at once if the listener requires it', async () => {
    const kafka = await startTestBroker({ users: { alice: 'secret' }, timeoutMs: 120_000 });
    onTestFinished(() => kafka.stop());
    await expect(adminOf(kafka).topics.createOne({ name: 'orders' })).rejects.toThrow(
      'authentication (--user)',
    );
  });
});
