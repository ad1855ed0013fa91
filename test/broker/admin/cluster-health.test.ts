/** Tests `/health/cluster`, and the same findings in `odradek why`, with controller-only nodes and two brokers. */
import { afterEach, expect, it } from 'vitest';
import type { ClusterHealth } from '../../../src/broker/admin/cluster-health.ts';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { BrokerProcess } from '../../../src/broker/runtime/broker-process.ts';
import { LazyPinoLogger } from '../../../src/platform/process/pino-logger.ts';
import { startAdmin } from '../../../src/start/admin.ts';
import { runCommand } from '../../cli/run-command.ts';
import { freePorts } from '../../support/free-port.js';

type Properties = Record<string, string>;

const POLL = { interval: 20 };
const SET_ASIDE = {
  cause: 'recordsSetAside',
  sentence: 'orders-0 lost 3',
  topic: 'orders',
} as const;
const nodes: BrokerProcess[] = [];

afterEach(async () => {
  for (const node of nodes.splice(0).reverse()) await node.kill();
});

/** Starts a majority of the voters, and the brokers 11 and 12. */
async function start(voterCount: number, ofBrokers: Properties = {}) {
  const ports = await freePorts(voterCount);
  const add = (nodeId: number, own: Properties): BrokerProcess => {
    const properties = {
      'node.id': String(nodeId),
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': ports.map((it, i) => `${i + 1}@127.0.0.1:${it}`).join(','),
      'odradek.admin.listener': '127.0.0.1:0',
      'odradek.cluster.id': 'MkU3OEVBNTcwNTJENDM2Qg',
      'odradek.memory': 'true',
      'min.insync.replicas': '2',
      ...own,
    };
    const config = new KafkaConfig(new Map(Object.entries(properties)));
    const logger = new LazyPinoLogger({ level: 'silent', fd: 2, pretty: false });
    nodes.push(new BrokerProcess({ config, logger, startAdmin }));
    return nodes.at(-1)!;
  };
  for (const [i, port] of ports.slice(0, (voterCount + 1) / 2).entries()) {
    add(i + 1, { 'process.roles': 'controller', listeners: `CONTROLLER://127.0.0.1:${port}` });
  }
  const broker = { 'process.roles': 'broker', listeners: 'PLAINTEXT://127.0.0.1:0', ...ofBrokers };
  const [first, second] = [add(11, broker), add(12, broker)];
  await Promise.all(nodes.map((it) => it.start()));
  const unfenced = (node: BrokerProcess) =>
    [...node.broker!.image.brokers.values()].filter((it) => !it.fenced);
  await expect.poll(() => nodes.every((it) => unfenced(it).length === 2), POLL).toBe(true);
  return { controller: nodes[0]!, first, second };
}

async function check(
  node: BrokerProcess,
  user?: string,
): Promise<ClusterHealth & { code: number }> {
  const headers = user === undefined ? {} : { authorization: `Basic ${btoa(user)}` };
  const response = await fetch(`${node.adminUrl}/health/cluster`, { headers });
  return { code: response.status, ...((await response.json()) as ClusterHealth) };
}

async function causes(node: BrokerProcess): Promise<string[]> {
  return [...new Set((await check(node)).findings.map(({ cause }) => cause))].sort();
}

async function why(...words: string[]): Promise<string> {
  return (await runCommand(['why', ...words])).stdout.toString();
}

it("every node reports a broker's finding, a broker that is down, and its partitions", async () => {
  const { controller, first, second } = await start(1);
  const to = ['-b', first.bootstrapServers];
  await runCommand(['topics', 'create', 'orders', '--replication-factor', '2', ...to]);
  await runCommand(['topics', 'create', 'single', '--partitions', '50', ...to]);
  const healthy = { code: 200, status: 'healthy', findings: [], omittedCount: 0, unchecked: [] };
  for (const node of nodes) await expect.poll(() => check(node), POLL).toEqual(healthy);

  second.broker!.findings.raise('orders-0', SET_ASIDE);
  for (const node of nodes) {
    expect(await check(node)).toMatchObject({
      code: 503,
      findings: [{ ...SET_ASIDE, nodeId: 12 }],
    });
    expect(await why('--admin', node.adminUrl!)).toBe('orders-0 lost 3\n');
  }
  expect(await why('orders', ...to)).toBe('orders-0 lost 3\n');
  expect((await fetch(`${second.adminUrl}/health/in-sync`)).status).toBe(200);

  await second.stop();
  for (const node of [controller, first]) {
    await expect
      .poll(() => causes(node), POLL)
      .toEqual(['brokerDown', 'noLeader', 'replicasBehind']);
    expect(await check(node)).toMatchObject({ code: 503, omittedCount: 5 });
  }
});

it('an unused volume is advice, which changes neither the status nor the alert metric', async () => {
  const { first } = await start(1, { 'odradek.advice.volume': 'mount it elsewhere' });
  await expect.poll(async () => (await check(first)).unchecked, POLL).toEqual([]);
  expect(await check(first)).toMatchObject({
    code: 200,
    status: 'healthy',
    findings: [],
    advice: [11, 12].map((nodeId) => ({ nodeId, cause: 'volumeUnused' })),
  });
  const metrics = await (await fetch(`${first.adminUrl}/metrics`)).text();
  expect(metrics).toMatch(/^odradek_durability_findings\S* 0$/m);
  expect(await why('--admin', first.adminUrl!)).toContain('mount it elsewhere');
});

it("shows another broker's findings only to a caller who could ask that broker", async () => {
  const { controller, first, second } = await start(1, {
    listeners: 'PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_ops="secret";',
  });
  second.broker!.findings.raise('orders-0', SET_ASIDE);
  for (const node of [controller, first]) {
    const anonymous = await check(node);
    expect(anonymous).toMatchObject({ code: 200, status: 'partial', findings: [] });
    expect(anonymous.unchecked.join()).toMatch(/broker 12 .* requires authentication/);
    expect(await check(node, 'ops:wrong')).toMatchObject({ status: 'partial', findings: [] });
    expect(await check(node, 'ops:secret')).toMatchObject({ code: 503, findings: [SET_ASIDE] });
  }
});

it('every node reports a controller-only voter that does not fetch, and then the lost majority', async () => {
  const { controller, first } = await start(3);
  for (const node of nodes) {
    await expect.poll(() => causes(node), POLL).toEqual(['voterMissing']);
  }
  expect(await why('-b', first.bootstrapServers)).toMatch(/^voter 3 does not count/);
  await controller.kill();
  await expect.poll(() => causes(nodes[1]!), POLL).toContain('noController');
  expect(await causes(first)).toContain('noController');
});
