/** KafkaJS loses records without keys if a part of a request is refused, so restarted brokers must give it no reason to retry. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import { buildProgram, killAll, Odradek } from '../../cli/program-process.ts';
import { runCommand } from '../../cli/run-command.ts';
import { freePort } from '../../support/free-port.js';
import { TcpClient } from '../../support/tcp-client.ts';
import { until } from '../../support/until.js';

const WAIT_MS = 60_000;
const VALUES = Array.from({ length: 24 }, (_, i) => String(10 + i));

beforeAll(buildProgram);
afterEach(killAll);

/** Returns nodes that are configured as in a Compose file, with a controller listener. */
async function planNodes(count: number) {
  const root = mkdtempSync(join(tmpdir(), 'odradek-idle-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const nodes = [];
  for (let id = 1; id <= count; id++)
    nodes.push({ id, port: await freePort(), controller: `127.0.0.1:${await freePort()}` });
  const voters = nodes.map(({ id, controller }) => `${id}@${controller}`).join();
  return nodes.map(({ id, port, controller }) => {
    const properties = [
      `node.id=${id}`,
      'process.roles=broker,controller',
      `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://${controller}`,
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=${voters}`,
      'odradek.cluster.id=MkU3OEVBNTcwNTJENDM2Qg',
      `log.dirs=${join(root, String(id))}`,
      'producer.id.expiration.ms=2000',
      'producer.id.expiration.check.interval.ms=500',
    ];
    return { port, args: ['start', ...properties.flatMap((it) => ['-o', it])] };
  });
}

async function waitForFullIsr(port: number): Promise<void> {
  const client = await TcpClient.open(port);
  await until('a full ISR', WAIT_MS, async () => {
    const { topics } = await client.request('Metadata', 12, { topics: null });
    return topics[0]?.partitions.every((it) => it.isrNodes.length === it.replicaNodes.length);
  });
  await client.close();
}

async function waitForExpiry(port: number): Promise<void> {
  const client = await TcpClient.open(port);
  await until("the expiry of the producer's state", WAIT_MS, async () => {
    const request = { topics: [{ name: 't', partitionIndexes: [0, 1, 2] }] };
    const { topics } = await client.request('DescribeProducers', 0, request);
    return topics[0]!.partitions.every((it) => it.activeProducers.length === 0);
  });
  await client.close();
}

/** Starts the nodes and a producer, and creates the topic. */
async function start(count: number) {
  const nodes = await planNodes(count);
  const programs = nodes.map(({ args }) => new Odradek(args));
  const brokers = (await Promise.all(programs.map((it) => it.serving()))).flat();
  const run = async (line: string) =>
    String((await runCommand([...line.split(' '), '-b', brokers.join()])).stdout);
  const create = () => run(`topics create t --partitions 3 --replication-factor ${count}`);
  await create();
  const restart = async () => {
    for (const [i, { args, port }] of nodes.entries()) {
      expect(await programs[i]!.stop()).toBe(0);
      await new Odradek(args).serving();
      await waitForFullIsr(port);
    }
  };
  const errors: string[] = [];
  const kafka = new Kafka({
    brokers,
    connectionTimeout: WAIT_MS,
    logLevel: logLevel.ERROR,
    logCreator: () => (entry) => errors.push(entry.log.message),
  });
  // Outdated leaders would cause retries with any broker.
  const producer = kafka.producer({ idempotent: true, metadataMaxAge: 1 });
  const send = async (values: string[]) => {
    for (let i = 0; i < values.length; i += 2)
      await producer.send({
        topic: 't',
        messages: values.slice(i, i + 2).map((value) => ({ value })),
      });
  };
  const expectStored = async (values: string[]) => {
    await producer.disconnect();
    const stored = await run('consume t --from-beginning --exit --format %s');
    expect(stored.match(/../g)!.sort()).toEqual(values);
    expect(errors.filter((it) => it.includes('Produce('))).toEqual([]);
  };
  return { nodes, producer, create, restart, send, expectStored };
}

it.each([1, 3])(
  'an idle KafkaJS producer stores each record once after a rolling restart of %i node(s)',
  async (count) => {
    const { nodes, producer, restart, send, expectStored } = await start(count);
    await restart();
    await producer.connect();
    await send(VALUES.slice(0, 12));
    for (const { port } of nodes) await waitForExpiry(port);
    await send(VALUES.slice(12));
    await expectStored(VALUES);
  },
  3 * WAIT_MS,
);

it(
  'a KafkaJS producer stores each record once in a recreated topic after a rolling restart',
  async () => {
    const { nodes, producer, create, restart, send, expectStored } = await start(3);
    for (const { port } of nodes) await waitForFullIsr(port);
    await producer.connect();
    await send(VALUES.slice(0, 12));
    const client = await TcpClient.open(nodes[0]!.port);
    await client.request('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: WAIT_MS });
    await client.close();
    await create();
    await restart();
    await send(VALUES.slice(12));
    await expectStored(VALUES.slice(12));
  },
  3 * WAIT_MS,
);
