/** The life cycle of a launch: nodes and services that join later, failed startups, restores and failovers. */
import { existsSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { StoppedAtStartError } from '../../src/broker/runtime/broker-process.ts';
import { checkPortFree } from '../../src/platform/net/free-ports.ts';
import { type LaunchPlan, prepareLaunch } from '../../src/start/launch.ts';
import type { LocalCluster } from '../../src/start/local-cluster.ts';
import { plainNode } from '../../src/start/single-node.ts';
import { startTestBroker, startTestCluster } from '../../src/testing/index.ts';
import { freePort, freePorts } from '../support/free-port.js';
import { launchWithApi } from '../testing/launch-with-api.ts';

const HOST = '127.0.0.1';
const PLAN: LaunchPlan = { port: 0, memory: true, logLevel: 'silent' };

const expectFree = (port: number) =>
  expect(checkPortFree('test', HOST, port)).resolves.toBeUndefined();

async function post(
  url: string,
  body: object,
  type: string = 'application/json',
): Promise<Response> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': type },
    body: JSON.stringify(body),
  });
  expect(response.ok, await response.clone().text()).toBe(true);
  return response;
}

it('nodes with their own properties form a cluster, which a node and a service can join later', async () => {
  const ports = await freePorts(3);
  const node = (id: number) =>
    new Map([
      ['node.id', String(id)],
      ['process.roles', id === 0 ? 'controller' : 'broker'],
      ['listeners', `${id === 0 ? 'CONTROLLER' : 'PLAINTEXT'}://${HOST}:${ports[id]}`],
      ['controller.listener.names', 'CONTROLLER'],
      ['controller.quorum.voters', `0@${HOST}:${ports[0]}`],
    ]);
  const launch = await launchWithApi({ cluster: { nodes: [node(0), node(1)] } });
  onTestFinished(() => launch.kill());
  const cluster = launch.nodes as unknown as LocalCluster;
  await expect(cluster.add(node(1))).rejects.toThrow('two nodes of the cluster have node.id=1');
  await cluster.add(node(2));
  expect(launch.addresses.brokers.map(({ nodeId }) => nodeId)).toEqual([1, 2]);
  const { target } = launch.nodes;
  await target.restore(await target.snapshot());
  await target.time.advance('1h', { expireSessions: true });
  for (const path of ['audit', 'report', 'positions?group=g'])
    expect((await fetch(`${launch.addresses.adminUrl}/testing/${path}`)).status, path).toBe(200);
  const rest = await launch.addService({ kind: 'rest', port: 0 });
  expect(await (await fetch(`${rest.url}/brokers`)).json()).toEqual({
    brokers: expect.arrayContaining([1, 2]),
  });
  await rest.close();
  expect(launch.addresses.restUrl).toBeUndefined();
  await launch.stop();
  for (const port of ports) await expectFree(port);
});

it('a failed step leaves no port and no CA file', async () => {
  const [port = 0, restPort = 0] = await freePorts(2);
  const onReady = () => Promise.reject(new Error('no luck'));
  const launch = await prepareLaunch(
    { ...PLAN, port, tls: 'temporary', services: [{ kind: 'rest', port: restPort }], onReady },
    plainNode,
  );
  const { caFile } = launch.security.tls!;
  await expect(launch.start()).rejects.toThrow('no luck');
  expect(existsSync(caFile)).toBe(false);
  await expectFree(port);
  await expectFree(restPort);
});

it('no service starts after a shutdown has interrupted the startup', async () => {
  const port = await freePort();
  const topics: LaunchPlan['topics'] = { names: [], create: (it) => it.stop() };
  const launch = await prepareLaunch(
    { ...PLAN, topics, services: [{ kind: 'rest', port }] },
    plainNode,
  );
  await expect(launch.start()).rejects.toThrow(StoppedAtStartError);
  await expectFree(port);
});

it('after a restore, the REST proxy keeps its consumers but not the schemas of reused ids', async () => {
  await using kafka = await startTestBroker({
    schemaRegistry: true,
    rest: true,
    timeoutMs: 60_000,
    topics: { t: {} },
  });
  const type = 'application/vnd.kafka.avro.v2+json';
  await post(`${kafka.restUrl}/consumers/g`, { name: 'c' }, 'application/vnd.kafka.v2+json');
  await post(`${kafka.schemaRegistryUrl}/subjects/first/versions`, { schema: '"int"' });
  const before = await kafka.snapshot();
  for (const names of [
    ['a', 'b'],
    ['b', 'a'],
    ['a', 'b'],
  ]) {
    const schema = JSON.stringify({
      type: 'record',
      name: 'R',
      fields: names.map((name) => ({ name, type: 'int' })),
    });
    await post(`${kafka.schemaRegistryUrl}/subjects/t-value/versions`, { schema });
    await post(
      `${kafka.restUrl}/topics/t`,
      { value_schema_id: 2, records: [{ value: { a: 1, b: 2 } }] },
      type,
    );
    expect(await kafka.records('t', { schema: true })).toMatchObject([{ value: { a: 1, b: 2 } }]);
    await kafka.restore(before);
  }
  expect(
    (await fetch(`${kafka.restUrl}/consumers/g/instances/c`, { method: 'DELETE' })).status,
  ).toBe(204);
});

it('the services of a cluster keep working when its first broker is killed', async () => {
  await using kafka = await startTestCluster({
    schemaRegistry: true,
    rest: true,
    timeoutMs: 60_000,
    topics: { t: {} },
  });
  const produce = async (value: number): Promise<void> => {
    const body = { value_schema: value === 1 ? '"int"' : '"long"', records: [{ value }] };
    await post(`${kafka.restUrl}/topics/t`, body, 'application/vnd.kafka.avro.v2+json');
  };
  await produce(1);
  for (const topic of ['_schemas', 't']) await kafka.moveLeader(topic, 0, kafka.brokers[0]!.nodeId);
  await kafka.brokers[0]!.kill();
  await produce(2);
  expect(await kafka.records('t', { schema: true, count: 2 })).toMatchObject([
    { value: 1 },
    { value: 2 },
  ]);
});
