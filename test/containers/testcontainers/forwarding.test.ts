/** Tests what reaches the daemon, with a server that records it. The image suite has a case with a real daemon. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { buildProgram } from '../../cli/program-process.ts';
import { accepts } from '../../support/accepts.js';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { DockerRun, IMAGE } from './docker-client.ts';
import { clientOf, produce, REGISTRY, STORE, SuiteNetwork } from './suite-network.ts';

const directory = temporaryDirectory();
const daemonPath = join(directory, 'daemon.sock');
let seen: { route: string; body: string }[] = [];
let credentials: unknown;
let responses: Record<string, object> = {};
let hasImage = true;
let failingRoutes: string[] = [];
let run: DockerRun;

const daemon = createServer(async (request, response) => {
  const route = `${request.method} ${request.url!.replace(/^\/v1.44|\?.*/g, '')}`;
  seen.push({ route, body: await text(request) });
  if (route === 'POST /images/create') credentials = request.headers['x-registry-auth'];
  hasImage ||= route === 'POST /images/create';
  response.statusCode = failingRoutes.includes(route) ? 500 : hasImage ? 200 : 404;
  response.end(JSON.stringify(responses[route] ?? { Id: 'real' }));
}).on('upgrade', async (_request, socket, head) => {
  socket.write('HTTP/1.1 101 UPGRADED\r\n\r\n');
  let input = head.toString();
  socket.on('data', (chunk) => (input += chunk)).on('end', () => socket.end(input.toUpperCase()));
});
const routes = (): string[] => seen.map(({ route }) => route);
/** A script that is between two polls finds a copied file only after the response to the copy. */
const untilMoved = () => waitUntil(() => routes().includes('POST /containers/real/start'));

beforeAll(async () => {
  buildProgram();
  await once(daemon.listen(daemonPath), 'listening');
  run = await DockerRun.start(daemonPath);
});
beforeEach(() => {
  seen = [];
  failingRoutes = [];
  responses = { 'GET /containers/json': [{ Id: 'real' }] };
});
afterAll(async () => {
  await run.end();
  daemon.close();
});

it('another image goes to the daemon unchanged, and Kafka does not', async () => {
  await run.json('POST /containers/create', { Image: 'postgres:16' });
  await run.json('POST /containers/real/start');
  const { id } = await run.kafka();
  expect(seen).toEqual([
    { route: 'POST /containers/create', body: '{"Image":"postgres:16"}' },
    { route: 'POST /containers/real/start', body: '' },
  ]);
  expect(await run.json('GET /containers/json')).toMatchObject([{ Id: id }, { Id: 'real' }]);
  expect(run.variables).not.toHaveProperty('TESTCONTAINERS_RYUK_DISABLED');
});

it('an upgraded connection carries output after its input has ended', async () => {
  const socket = connect({ path: run.socketPath, allowHalfOpen: true });
  socket.end(
    'POST /exec/real/start HTTP/1.1\r\nHost: d\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\ninput',
  );
  expect(await text(socket)).toBe('HTTP/1.1 101 UPGRADED\r\n\r\nINPUT');
});

it('Kafka on a network goes to the daemon, which pulls the image first', async () => {
  hasImage = false;
  const spec = { Image: IMAGE, HostConfig: { NetworkMode: 'shop' } };
  expect(await run.json('POST /containers/create', spec)).toEqual({ Id: 'real' });
  expect(routes().slice(1)).toEqual(['POST /images/create', 'POST /containers/create']);
  await run.printed(
    `${IMAGE} runs in Docker, because other containers may reach it over a network`,
  );
});

it('a container that asks for TLS in its start script moves to the daemon with its port and files', async () => {
  const { id, port } = await run.waiting();
  await run.copy(id, 'start.sh', 'KAFKA_LISTENERS=SSL://:9092 /etc/kafka/docker/run');
  await run.json(`GET /containers/${id}/json`);
  expect(seen).toMatchObject([
    { route: 'POST /containers/create', body: expect.stringContaining(`"HostPort":"${port}"`) },
    { route: 'PUT /containers/real/archive', body: expect.stringContaining('SSL://:9092') },
    { route: 'POST /containers/real/start' },
    { route: 'GET /containers/real/json' },
  ]);
  expect(await accepts(`127.0.0.1:${port}`)).toBe(false);
});

it.each(['GET /containers/ID/logs?follow=1&stdout=1', 'POST /containers/ID/wait'])(
  'an open request follows its container to the daemon: %s',
  async (route) => {
    const { id } = await run.waiting();
    const response = await run.open(route.replace('ID', id));
    await run.copy(id, 'start.sh', 'keytool');
    expect(await text(response)).toBe('{"Id":"real"}');
    expect(routes()).toContain(route.replace('ID', 'real').split('?')[0]);
  },
);

it('a failed move leaves no container in the daemon, and tells a waiting client', async () => {
  failingRoutes = ['POST /containers/real/start'];
  const { id } = await run.waiting();
  const waiting = await run.open(`POST /containers/${id}/wait`);
  await expect(run.copy(id, 'start.sh', 'keytool')).rejects.toThrow('500');
  expect(routes().at(-1)).toBe('DELETE /containers/real');
  expect(JSON.parse(await text(waiting))).toHaveProperty('Error.Message');
});

it('a failed move names the container that it cannot remove', async () => {
  failingRoutes = ['POST /containers/real/start', 'DELETE /containers/real'];
  const { id } = await run.waiting();
  await expect(run.copy(id, 'start.sh', 'keytool')).rejects.toThrow('500');
  await run.printed('Run: docker rm -fv real');
});

it('a container that joins a network after its creation moves to the daemon', async () => {
  const { Id } = await run.json('POST /containers/create', { Image: IMAGE });
  await run.json('POST /networks/shop/connect', { Container: Id });
  expect(routes()).toEqual(['POST /containers/create', 'POST /networks/shop/connect']);
  expect(seen[1]!.body).toBe('{"Container":"real"}');
});

it('a container whose broker has started fails instead of moving without its records', async () => {
  const { id } = await run.waiting();
  await run.copy(id, 'start.sh', '/etc/kafka/docker/run & cub kafka-ready 1 60; keytool');
  expect(await run.json(`POST /containers/${id}/wait`)).toEqual({ StatusCode: 1 });
  expect(routes()).toEqual([]);
});

it.each([
  [
    { Env: ['KAFKA_LISTENERS=SASL_PLAINTEXT://:9092'] },
    'its listener SASL_PLAINTEXT uses SASL_PLAINTEXT',
  ],
  [{ Env: ['KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:1,2@b:1'] }, 'it is one node of a cluster'],
  [{ Env: ['KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181'] }, 'it uses ZooKeeper in another container'],
  [{ Image: REGISTRY }, 'its image is not replaced by default'],
])('%j goes to the daemon, and the line names the option', async (spec, reason) => {
  expect(await run.json('POST /containers/create', { Image: IMAGE, ...spec })).toEqual({
    Id: 'real',
  });
  await run.printed(`runs in Docker, because ${reason} (--replace-all replaces it)`);
});

it.each([
  ['opt/jmx_prometheus_javaagent.jar', '/etc/kafka/docker/run'],
  ['opt/server.properties', 'kafka-server-start /opt/server.properties'],
])('a broker with its own %s goes to the daemon by default', async (path, script) => {
  const { id } = await run.waiting();
  await run.copy(id, path, 'listeners=PLAINTEXT://:9092');
  await run.copy(id, 'start.sh', script);
  await untilMoved();
  await run.printed(`it has its own /${path} (--replace-all replaces it)`);
});

it.each([
  'id',
  'openssl rand -hex 1',
  'f() { :; }',
  '[[ a ]]',
  'echo $((1))',
  'echo {1..2}',
  'a=(1)',
  'set +e',
  'echo a | sed s/a/b/',
  '[ 1 -eq 1 ]',
  '[ a = a -a b = b ]',
  'exec 2>&1',
  'echo a | grep -e a',
  '[ -f /opt/kafka/testcontainers_start.sh ]',
  '/opt/bitnami/scripts/kafka/run.sh',
  'rpk redpanda start --set redpanda.enable_sasl=true',
])('a start script that is not basic goes to the daemon by default: %s', async (script) => {
  const { id } = await run.waiting();
  await run.copy(id, 'start.sh', `${script}\n/etc/kafka/docker/run`);
  await untilMoved();
});

it.each(['[ -f /opt/kafka/kafka.Kafka ]', '. /etc/kafka/docker/configure'])(
  "a start script that uses the files of Apache's image goes to the daemon by default: %s",
  async (script) => {
    const { id } = await run.waiting({ Image: 'apache/kafka-native:4.2.0' });
    await run.copy(id, 'start.sh', `${script}\n/etc/kafka/docker/run`);
    await untilMoved();
  },
);

it.each(['edenhill/kcat:1.7.1', 'alpine/socat', 'alpine/openssl', 'testcontainers/sshd'])(
  '%s goes to the daemon by default',
  async (Image) => {
    expect(await run.json('POST /containers/create', { Image })).toEqual({ Id: 'real' });
  },
);

it('--replace-all forwards a container that shares the network of another one', async () => {
  const own = await DockerRun.start(daemonPath, '--replace-all');
  onTestFinished(async () => void (await own.end()));
  failingRoutes = ['GET /networks/container%3Adb'];
  const spec = { Image: 'app', HostConfig: { NetworkMode: 'container:db' } };
  expect(await own.json('POST /containers/create', spec)).toEqual({ Id: 'real' });
});

it('--replace-all replaces Kafka on a network, and reports only the real containers that refer to it', async () => {
  const own = await DockerRun.start(daemonPath, '--replace-all');
  onTestFinished(async () => void (await own.end()));
  const network = new SuiteNetwork(own);
  responses[`GET /networks/${network.name}`] = { Name: 'shop' };
  const HostConfig = { NetworkMode: network.name };
  expect(await produce(clientOf(await network.kafka('kafka', {}, {}, 'id')), 't')).toBe(0);
  await own.json('POST /containers/create', { Image: 'edenhill/kcat:1.7.1', HostConfig });
  expect(routes()).not.toContain('POST /containers/create');
  await own.json('POST /containers/create', {
    Image: 'postgres',
    HostConfig,
    Env: ['POSTGRES_DB=kafka'],
  });
  await own.json('POST /containers/create?name=other', {
    Image: 'app',
    HostConfig,
    Env: ['URL=kafka:9093'],
  });
  await own.printed('app runs in Docker and refers to kafka, but cannot reach it');
  expect(own.program.output).not.toContain('postgres');
  await network.registry({ [`${STORE}_BOOTSTRAP_SERVERS`]: 'other:9092' });
  await own.printed(
    `${REGISTRY} runs in Docker, because it connects to other, which is not replaced`,
  );
});

it('the pull of a Kafka image that turns out to need Docker has the credentials of the library', async () => {
  hasImage = false;
  const Image = 'mirror.example/apache/kafka:4.0.0';
  expect((await run.call(`GET /images/${Image}/json`)).status).toBe(404);
  await text(
    await run.open(`POST /images/create?fromImage=${Image}`, undefined, {
      'x-registry-auth': 'token',
    }),
  );
  await run.json(`GET /images/${Image}/json`);
  expect(routes()).not.toContain('POST /images/create');
  await run.json('POST /containers/create', { Image, HostConfig: { NetworkMode: 'shop' } });
  expect(credentials).toBe('token');
});

it('a real Kafka of an earlier run is reused only if it would go to the daemon anyway', async () => {
  responses = {
    'GET /containers/json': ['plain', 'networked'].map((Id) => ({ Id, Image: IMAGE })),
    'GET /containers/networked/json': { HostConfig: { NetworkMode: 'shop' } },
  };
  const route = 'GET /containers/json?filters={"label":["org.testcontainers.hash=1"]}';
  expect(await run.json(route)).toMatchObject([{ Id: 'networked' }]);
});

it('a daemon that has stopped gives an error at once', async () => {
  await once(daemon.close(), 'close');
  await expect(run.json('GET /info')).rejects.toThrow(/502.*cannot reach the Docker daemon/);
  await once(daemon.listen(daemonPath), 'listening');
});
