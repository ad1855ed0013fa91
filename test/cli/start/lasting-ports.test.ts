/** A free port that a restart binds again is not one that the system assigns, or that another Odradek picks meanwhile. */
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../../src/index.ts';
import { findFreePorts } from '../../../src/platform/net/free-ports.ts';
import { accepts } from '../../support/accepts.js';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek, preloading } from '../program-process.ts';

const DETACH = 'start --detach --memory --port 0 --json';
const SERVICES = '--admin-port 0 --console --schema-registry 0 --rest 0 --connect-port 0';
let directory = '';

function launch(line: string, firstPorts: readonly number[] = [], variables: object = {}): Odradek {
  const env = {
    ...process.env,
    ...{ TMPDIR: directory, TEMP: directory, SYSTEM_PORTS: join(directory, 'system-ports') },
    NODE_OPTIONS: preloading(join(import.meta.dirname, 'port-choice.cjs')),
    FIRST_PORTS: JSON.stringify(firstPorts),
    ...variables,
  };
  return new Odradek(line.split(' '), { cwd: directory, env, endEvent: 'close' });
}

const portsIn = (text: string): number[] => [
  ...new Set([...text.matchAll(/127\.0\.0\.1:(\d+)/g)].map((it) => Number(it[1]))),
];
const addressesOf = async (program: Odradek): Promise<string> =>
  (await program.printed(/^\{"bootstrapServers.*\n/m))[0];
const portsOf = async (program: Odradek): Promise<number[]> => portsIn(await addressesOf(program));

beforeAll(buildProgram);
beforeEach(() => {
  directory = temporaryDirectory();
  writeFileSync(join(directory, 'system-ports'), '');
});
afterEach(async () => {
  await killAll();
  await launch('stop --all').ended;
});

it.each([
  [`${DETACH} ${SERVICES}`, 5],
  [`${DETACH} --testing`, 2],
  [`${DETACH} --brokers 2 --testing --schema-registry 0`, 4],
  [`${DETACH} --brokers 2 --admin-port 0 --rest 0`, 4],
  ['start --memory --port 0 --json --brokers 2 --admin-port 0', 3],
])('%s leaves none of its ports to the system', async (line, count) => {
  const ports = await portsOf(launch(line));
  expect(ports).toHaveLength(count);
  const ofSystem = readFileSync(join(directory, 'system-ports'), 'utf8').split('\n').map(Number);
  expect(ports.filter((it) => ofSystem.includes(it))).toEqual([]);
});

it('a broker in the foreground leaves its port to the system, because it never restarts', async () => {
  const [port] = await portsOf(launch('start --memory --port 0 --json'));
  expect(readFileSync(join(directory, 'system-ports'), 'utf8')).toBe(`${port}\n`);
});

it('a detached broker passes over a port that is in use, and one that fetch() refuses', async () => {
  const [taken, free] = await findFreePorts('127.0.0.1', 2);
  const server = createServer().listen(taken, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  expect(await portsOf(launch(DETACH, [10_080, taken!, free!]))).toEqual([free]);
});

it.each([DETACH, 'start --memory --port 0 --json --brokers 2'])(
  '%s passes over a port that can be bound although another server accepts its clients, as on macOS',
  async (line) => {
    const [shadowed, taken] = await findFreePorts('127.0.0.1', 2);
    const server = createServer((socket) => socket.destroy()).listen(taken, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const preloads = ['port-choice.cjs', '../../fixtures/private-ports.cjs'];
    const program = launch(line, [shadowed!], {
      NODE_OPTIONS: preloads.map((it) => preloading(join(import.meta.dirname, it))).join(' '),
      REDIRECTS: JSON.stringify({ [shadowed!]: taken }),
    });
    expect(await portsOf(program)).not.toContain(shadowed);
  },
);

it('another broker takes none of the ports of one that restarts', async () => {
  // The restarted process waits until this file is gone.
  const [gate, preload] = [join(directory, 'gate'), join(directory, 'gate.cjs')];
  writeFileSync(
    preload,
    `const fs = require('node:fs');
    if (process.argv.includes('--detach') && fs.existsSync('gate')) fs.writeFileSync('waiting', '');
    while (process.argv.includes('--detach') && fs.existsSync('gate'))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);`,
  );
  const variables = { NODE_OPTIONS: preloading(preload) };
  const ports = await portsOf(launch(`${DETACH} --admin-port 0 --rest 0`, [], variables));
  writeFileSync(gate, '');
  const restart = launch('restart --json');
  try {
    await waitUntil(() => existsSync(join(directory, 'waiting')));
    expect(await accepts(`127.0.0.1:${ports[0]}`)).toBe(false);
    const others = await portsOf(launch('start --memory --port 0 --json --brokers 2', ports));
    expect(others.filter((it) => ports.includes(it))).toEqual([]);
  } finally {
    rmSync(gate);
  }
  expect(await portsOf(restart)).toEqual(ports);
});

it.runIf(process.platform !== 'win32')(
  'another broker takes none of the ports of a killed one, which SIGUSR2 starts again',
  async () => {
    const cluster = launch('start --port 0 --admin-port 0 --brokers 3 --json -d data');
    const { adminUrl, brokers } = JSON.parse(await addressesOf(cluster));
    const ports = portsIn(`${adminUrl} ${brokers[0].bootstrapServers}`);
    process.kill(brokers[0].pid, 'SIGKILL');
    await cluster.printed(/2 of 3 brokers keep running/);
    const others = await portsOf(launch('start --memory --port 0 --json --brokers 2', ports));
    expect(others.filter((it) => ports.includes(it))).toEqual([]);
    cluster.signal('SIGUSR2');
    await cluster.printed(/broker 1 is running again/);
    await cluster.stop();
  },
);

it("a stopped broker of the library's cluster keeps its port until the cluster stops", async () => {
  await using cluster = await startCluster();
  const broker = cluster.brokers[0]!;
  const ports = portsIn(broker.bootstrapServers);
  await broker.kill();
  const others = await portsOf(launch('start --memory --port 0 --json --brokers 2', ports));
  expect(others).not.toContain(ports[0]);
  await broker.restart();
  await cluster.stop();
  expect(await portsOf(launch(DETACH, ports))).toEqual(ports);
});
