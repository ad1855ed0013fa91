/** The topics that a container creates at startup, in a cluster whose nodes start one after the other. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';
import { runCommand } from '../run-command.ts';

const PATIENTLY = { timeout: 60_000, interval: 200 };
let cwd: string;
let controllerPort: number;

beforeAll(buildProgram);
beforeEach(async () => {
  cwd = temporaryDirectory();
  controllerPort = await freePort();
});
afterEach(killAll);

/** Starts a broker. Node 1 is also the only controller. */
async function startNode(id: number, variables: Record<string, string>): Promise<Odradek> {
  const controller = id === 1 ? `,CONTROLLER://127.0.0.1:${controllerPort}` : '';
  const env = {
    ...process.env,
    KAFKA_NODE_ID: String(id),
    KAFKA_PROCESS_ROLES: id === 1 ? 'broker,controller' : 'broker',
    KAFKA_LISTENERS: `PLAINTEXT://127.0.0.1:${await freePort()}${controller}`,
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_VOTERS: `1@127.0.0.1:${controllerPort}`,
    KAFKA_LOG_DIRS: join(cwd, String(id)).replaceAll('\\', '/'),
    ...variables,
  };
  return new Odradek(['start', '--container'], { cwd, env });
}

async function ask(node: Odradek, line: string): Promise<string> {
  const servers = (await node.serving()).join();
  return (await runCommand([...line.split(' '), '-b', servers])).stdout.toString();
}

async function replicasOf(node: Odradek, topic: string): Promise<string | undefined> {
  const servers = (await node.serving()).join();
  const words = ['kafka-topics', '--bootstrap-server', servers, '--describe', '--topic', topic];
  const program = new Odradek(words);
  await new Promise((resolve) => program.child.once('close', resolve));
  return /ReplicationFactor: (\d+)/.exec(program.output)?.[1];
}

it('ODRADEK_TOPICS_FILE waits for enough brokers, but not at a restart', async () => {
  writeFileSync(join(cwd, 'topics.json'), '{ "orders": { "records": [{ "value": "a" }] } }');
  const variables = { ODRADEK_TOPICS_FILE: 'topics.json', KAFKA_DEFAULT_REPLICATION_FACTOR: '2' };
  const first = await startNode(1, variables);
  await expect.poll(() => first.output, PATIENTLY).toContain('need 2 brokers');
  const second = await startNode(2, variables);
  await second.serving();
  expect(await replicasOf(first, 'orders')).toBe('2');
  expect(await ask(first, 'consume orders --from-beginning --exit')).toBe('a\n');
  await second.stop();
  await first.stop();
  const again = await startNode(1, variables);
  expect(await ask(again, 'consume orders --from-beginning --exit')).toBe('a\n');
});

it('a node with a topics file restarts while a partition has no leader', async () => {
  const first = await startNode(1, {});
  const second = await startNode(2, {});
  await second.serving();
  await ask(first, 'topics create orders --partitions 2 --replication-factor 1');
  await second.stop();
  await first.stop();
  writeFileSync(join(cwd, 'topics.json'), '{ "orders": { "records": [{ "value": "a" }] } }');
  const again = await startNode(1, { ODRADEK_TOPICS_FILE: 'topics.json' });
  await again.serving();
  await expect.poll(() => again.output).toContain('orders has a partition without a leader');
});

it('KAFKA_CREATE_TOPICS creates a topic when its brokers have joined', async () => {
  const first = await startNode(1, { KAFKA_CREATE_TOPICS: 'wide:1:2,narrow:1:1,widest:1:3' });
  expect(await ask(first, 'topics list')).toMatch(/^(?![\s\S]*wide)[\s\S]*narrow/);
  expect(first.output).toContain('wide does not exist yet: it will be created when 2 brokers');
  await startNode(2, {});
  await expect.poll(() => ask(first, 'topics list'), PATIENTLY).toContain('wide');
  expect(await replicasOf(first, 'wide')).toBe('2');
  expect(await first.stop()).toBe(0);
});
