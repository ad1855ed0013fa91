/** Tests `odradek why` on three brokers, with KafkaJS consumers. */
import { expect, it } from 'vitest';
import type { Explanation } from '../../../src/broker/inspect/why.ts';
import { clientOptions } from '../../../src/cli/client-options.ts';
import { Client } from '../../../src/client/client.ts';
import type { Session } from '../../../src/console/api-types.ts';
import type { FindingList } from '../../../src/console/monitor/overview-types.ts';
import { type Broker, startCluster } from '../../../src/index.ts';
import { startTestCluster } from '../../../src/testing/index.ts';
import { runCommand } from '../../cli/run-command.ts';
import { callApi, tokenOf } from '../../console/api-client.ts';
import { startFailingConsumer, startHungConsumer } from '../../console/troubled-clients.ts';
import { freePort } from '../../support/free-port.js';
import { until } from '../../support/until.js';

const TIMEOUT_MS = 120_000;
const config = { 'offsets.topic.num.partitions': 3, 'broker.session.timeout.ms': 20_000 };
const options = { adminPort: 0, config, timeoutMs: TIMEOUT_MS };
const records = (...values: string[]) => ({ records: values.map((value) => ({ value })) });

async function why(...words: string[]): Promise<string[]> {
  const { stdout } = await runCommand(['why', ...words]);
  return stdout.toString().trimEnd().split('\n');
}

it('reports hung consumers once from every node, and a dead node beside them', {
  timeout: TIMEOUT_MS,
}, async () => {
  await using cluster = await startTestCluster({
    ...options,
    topics: { orders: records('a', 'b') },
  });
  const groups = ['billing', 'shipping'];
  const consumers = await Promise.all(groups.map((it) => startHungConsumer(cluster, it, 'orders')));
  const client = new Client(cluster);
  const coordinators = await Promise.all(groups.map((it) => client.findGroupCoordinator(it)));
  const leader = (await client.getTopic('orders', false)).partitions[0]!.leaderId;
  await client.close();
  const hung = groups.map((it) =>
    expect.stringMatching(
      `^member ${it}-1-\\S+ of ${it} has not fetched for .*, with a lag of 2 records from offset 0 of orders-0: `,
    ),
  );
  const admins = cluster.brokers.map((it) => it.adminUrl!);
  await expect
    .poll(() => why('--admin', admins[0]!), { timeout: 60_000, interval: 500 })
    .toEqual(hung);
  for (const broker of cluster.brokers) {
    expect(await why('--admin', broker.adminUrl!)).toEqual(hung);
    expect(await why('billing', '--admin', broker.adminUrl!)).toEqual([hung[0]]);
    expect(await why('-b', broker.bootstrapServers)).toEqual(hung);
  }
  expect(await why('--admin', admins.join(','))).toEqual(hung);

  // The finding about billing needs its coordinator and the leader, so the third broker dies.
  const victim = cluster.brokers.find(
    ({ nodeId }) => nodeId !== coordinators[0] && nodeId !== leader,
  )!;
  await victim.kill();
  const lines = await why('--admin', admins.join(','));
  expect(lines).toContainEqual(hung[0]);
  expect(lines).toContainEqual(
    expect.stringContaining(`cannot reach the admin server at ${admins[victim.nodeId - 1]}`),
  );
  expect(lines).toContainEqual(
    expect.stringMatching(
      `^broker ${victim.nodeId} at ${victim.bootstrapServers} (is down|does not respond)`,
    ),
  );
  await victim.restart();
  await Promise.all(consumers.map((it) => it.stop()));
});

it('reports the offset on which a handler fails in every sample, also while its consumer restarts', {
  timeout: TIMEOUT_MS,
}, async () => {
  const topics = { orders: records('a', 'b', 'bad', 'c'), refunds: records('bad') };
  await using cluster = await startTestCluster({ ...options, topics });
  const billing = await startFailingConsumer(cluster, 'billing', 'orders', 'bad');
  const refunds = await startFailingConsumer(cluster, 'refunds', 'refunds', 'bad');
  const admin = ['--admin', cluster.brokers[0]!.adminUrl!];
  const stuckRecords = async (): Promise<unknown[]> => {
    const found: Explanation[] = JSON.parse((await why('--json', ...admin)).join(''));
    const all = found.flatMap(({ reasons }) => reasons.flatMap(({ record }) => record ?? []));
    return all.sort((a, b) => a.topic.localeCompare(b.topic));
  };
  const expected = [
    { topic: 'orders', partition: 0, offset: 2 },
    { topic: 'refunds', partition: 0, offset: 0 },
  ];
  await expect.poll(stuckRecords, { timeout: 60_000, interval: 500 }).toEqual(expected);
  const end = billing.failureCount() + 10;
  await until('ten more failures', 90_000, async () => {
    expect(await stuckRecords()).toEqual(expected);
    return billing.failureCount() >= end;
  });
  const [sentence, hint] = await why('billing', '-b', cluster.bootstrapServers);
  expect(sentence).toMatch(
    /^billing is stuck at offset 2 of orders-0: billing-1 has fetched that offset \d+ times/,
  );
  const command = hint!.split('odradek ')[1]!.split(' ');
  const { stdout } = await runCommand(command);
  expect(stdout.toString()).toBe('bad\n');
  await Promise.all([billing.stop(), refunds.stop()]);
});

it('says what to do if there is no admin server', async () => {
  const port = await freePort();
  await expect(why('--admin', `http://127.0.0.1:${port}`)).rejects.toThrow(
    /ECONNREFUSED.*\nPass a broker with -b HOST:PORT, or start one with --admin-port 9644/,
  );
});

/** Starts a cluster with SASL and ACLs, in which only `root` has any rights. */
function startSecureCluster() {
  const users =
    'username="root" password="secret" user_root="secret" user_ops="secret" user_app="secret"';
  return startCluster({
    adminPort: 0,
    config: {
      ...config,
      'odradek.console': true,
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${users};`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:root;User:ANONYMOUS',
    },
  });
}

/** Expects each user of a broker's console to see only the stuck groups that the user may describe. */
async function expectConsoleRights(broker: Pick<Broker, 'adminUrl'>): Promise<void> {
  const page = { 'x-odradek-token': await tokenOf(broker) };
  expect((await callApi(broker, 'GET', 'findings', page)).status).toBe(401);
  for (const [user, groups] of Object.entries({
    root: ['billing', 'payroll'],
    ops: ['billing'],
    app: [],
  })) {
    const login = await callApi<Session>(broker, 'POST', 'login', page, {
      user,
      password: 'secret',
    });
    const headers = { ...page, 'x-odradek-session': login.body.session };
    const stuckGroups = async (): Promise<string[] | undefined> => {
      const { body } = await callApi<Partial<FindingList>>(broker, 'GET', 'findings', headers);
      return body.findings?.filter(({ kind }) => kind === 'group').map(({ name }) => name);
    };
    await expect.poll(stuckGroups, { timeout: 60_000, interval: 500 }).toEqual(groups);
  }
}

it("asks the other brokers with the caller's rights only", {
  timeout: 2 * TIMEOUT_MS,
}, async () => {
  await using cluster = await startSecureCluster();
  const { bootstrapServers } = cluster;
  const root = new Client(
    clientOptions({ bootstrapServer: bootstrapServers, user: 'root:secret' }, {}),
  );
  const asRoot = ['-b', bootstrapServers, '--user', 'root:secret'];
  for (const topic of ['orders', 'salaries']) await runCommand(['produce', topic, 'a', ...asRoot]);
  const sasl = { mechanism: 'plain', username: 'root', password: 'secret' } as const;
  const consumers = [
    await startHungConsumer({ bootstrapServers, sasl }, 'billing', 'orders'),
    await startHungConsumer({ bootstrapServers, sasl }, 'payroll', 'salaries'),
  ];
  const allow = [
    'acls',
    'add',
    '--allow-principal',
    'User:ops',
    '--operation',
    'describe',
    ...asRoot,
  ];
  await runCommand([...allow, '--cluster', '--topic', 'orders', '--group', 'billing']);
  const coordinator = await root.findGroupCoordinator('payroll');
  await root.close();
  const other = cluster.brokers.find(({ nodeId }) => nodeId !== coordinator)!;
  const groupsFor = async (user: string | null) => {
    const headers = user === null ? {} : { authorization: `Basic ${btoa(user)}` };
    const response = await fetch(`${other.adminUrl}/inspect/why?kind=group`, { headers });
    const { explanations, unasked } = (await response.json()) as {
      explanations: Explanation[];
      unasked: { sentence: string }[];
    };
    return {
      seesPayroll: explanations.some(({ name }) => name === 'payroll'),
      unasked: unasked.map((it) => it.sentence),
    };
  };
  const refused = (text: string) => ({
    seesPayroll: false,
    unasked: [0, 1].map(() => expect.stringContaining(text)),
  });
  // On a busy machine, a broker's first authentication can take longer than `why` waits for it.
  await expect.poll(() => groupsFor('root:secret')).toEqual({ seesPayroll: true, unasked: [] });
  await expect.poll(() => groupsFor('ops:secret')).toEqual({ seesPayroll: false, unasked: [] });
  expect(await groupsFor(null)).toEqual(refused('requires authentication'));
  expect(await groupsFor('app:secret')).toEqual(
    refused('requires the Describe permission on the cluster'),
  );
  expect(await groupsFor('root:wrong')).toEqual(refused('could not be asked'));

  const asOps = ['-b', bootstrapServers, '--user', 'ops:secret'];
  await expect
    .poll(async () => (await why(...asRoot)).length, { timeout: 60_000, interval: 500 })
    .toBe(2);
  expect(await why(...asOps)).toEqual([
    expect.stringMatching(/^member billing-1-\S+ of billing has not fetched/),
  ]);
  expect((await why('payroll-1', '--json', ...asOps)).join()).not.toContain('salaries');
  await expect(why('salaries', ...asOps)).rejects.toThrow('the cluster has no group');
  await expectConsoleRights(other);
  await Promise.all(consumers.map((it) => it.stop()));
});

it('reports the lag on other brokers only to a scraper that may describe the topic', {
  timeout: TIMEOUT_MS,
}, async () => {
  await using cluster = await startSecureCluster();
  const asRoot = ['-b', cluster.bootstrapServers, '--user', 'root:secret'];
  for (const topic of ['orders', 'salaries']) {
    await runCommand(['topics', 'create', topic, '--partitions', '3', ...asRoot]);
    await runCommand([
      'groups',
      'reset-offsets',
      'audit',
      '--topic',
      topic,
      '--to-earliest',
      '--execute',
      ...asRoot,
    ]);
  }
  const allow = ['acls', 'add', '--allow-principal', 'User:ops', '--operation', 'describe'];
  await runCommand([...allow, '--topic', 'orders', ...asRoot]);
  const seenBy = async (user: string | null) => {
    const headers = user === null ? {} : { authorization: `Basic ${btoa(user)}` };
    let text = '';
    for (const { adminUrl } of cluster.brokers)
      text += await (await fetch(`${adminUrl}/metrics?lag=true`, { headers })).text();
    const countOf = (topic: string) =>
      text.split(`kafka_consumergroup_lag{consumergroup="audit",topic="${topic}"`).length - 1;
    const denied = [...text.matchAll(/^odradek_consumergroup_lag_denied_topics (\d+)/gm)];
    return {
      orders: countOf('orders'),
      salaries: countOf('salaries'),
      denied: Math.max(...denied.map(([, count]) => Number(count))),
    };
  };
  const poll = (user: string) => expect.poll(() => seenBy(user));
  await poll('root:secret').toEqual({ orders: 3, salaries: 3, denied: 0 });
  await poll('ops:secret').toEqual({ orders: 3, salaries: 1, denied: 1 });
  // The coordinator leads one partition of each topic, and its own state is open to every scraper.
  for (const user of [null, 'app:secret', 'root:wrong'])
    expect(await seenBy(user), String(user)).toEqual({ orders: 1, salaries: 1, denied: 2 });
});
