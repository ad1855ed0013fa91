/** `odradek mirror` between Odradek and Apache Kafka, in both directions at once while it is killed, and `--verify`. */

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { createMissingTopic } from '../../../src/client/topic-setup.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { killAll, Odradek } from '../../cli/program-process.ts';
import { POLL_OPTIONS } from '../../connect/worker/herder/test-worker.ts';
import { kafkaJars } from '../../support/kafka/java.js';
import { CONNECT_KAFKA } from '../../support/kafka-releases.js';
import { startTarget } from '../../support/process/target.js';
import { writeProperties } from '../../support/properties.js';
import { run, temporaryDirectory } from '../../support/run.js';
import { cacheDirectory } from './servers/install.js';

const RECORDS_PER_ROUND = 1000;
const ROUNDS = 3;
const POLL = { timeout: 2 * POLL_OPTIONS.timeout, interval: 250 };

type Cluster = { alias: string; bootstrapServers: string; client: Client };

function clusterOf(alias: string, bootstrapServers: string): Cluster {
  const client = new Client({ bootstrapServers });
  onTestFinished(() => client.close());
  return { alias, bootstrapServers, client };
}

async function startKafka(directory: string): Promise<Cluster> {
  const configs = { 'num.partitions': 1, 'offsets.topic.num.partitions': 1 };
  const node = await startTarget('kafka', join(directory, 'data'), { configs });
  onTestFinished(() => node.kill());
  return clusterOf('kafka', node.bootstrap);
}

async function produce({ client }: Cluster, round: number): Promise<void> {
  const producer = new Producer(client, { isIdempotent: true });
  await producer.loadTopic('orders');
  for (let at = round * RECORDS_PER_ROUND; at < (round + 1) * RECORDS_PER_ROUND; at++) {
    producer.append('orders', {
      key: null,
      value: Buffer.from(String(at)),
      headers: [],
      partition: 0,
      timestampMs: Date.now(),
    });
  }
  await producer.flush();
}

async function valuesOf({ client }: Cluster, topic: string, nextOffset = 0): Promise<number[]> {
  const consumer = new Consumer(client, {
    maxWaitMs: 0,
    waitsForLeaders: false,
    usesFetchSessions: false,
  });
  consumer.assign([{ topic, partition: 0, nextOffset }]);
  const values: number[] = [];
  for (
    let records = await consumer.pollRecords();
    records.length > 0;
    records = await consumer.pollRecords()
  ) {
    values.push(...records.map(({ value }) => Number(String(value))));
  }
  return values;
}

async function translateInJava(target: Cluster, source: Cluster): Promise<string> {
  const jars = join(cacheDirectory, 'mirror-client');
  const artifact = `-Dartifact=org.apache.kafka:connect-mirror-client:${CONNECT_KAFKA}`;
  await run('mvn', ['-B', '-q', 'dependency:copy', artifact, `-DoutputDirectory=${jars}`]);
  const classPath = [join(jars, '*'), kafkaJars(CONNECT_KAFKA)].join(delimiter);
  const program = join(import.meta.dirname, 'mirror/TranslateOffsets.java');
  return run('java', [
    '-XX:TieredStopAtLevel=1',
    '-cp',
    classPath,
    program,
    target.bootstrapServers,
    source.alias,
    'billing',
  ]);
}

function mirrorProperties(clusters: readonly Cluster[]): Record<string, string | number | boolean> {
  const jobs = ['refresh.topics', 'refresh.groups', 'emit.checkpoints', 'sync.group.offsets'];
  return {
    clusters: 'odradek, kafka',
    'odradek->kafka.enabled': true,
    'kafka->odradek.enabled': true,
    'sync.group.offsets.enabled': true,
    ...Object.fromEntries(jobs.map((job) => [`${job}.interval.seconds`, 1])),
    ...Object.fromEntries(
      clusters.map((it) => [`${it.alias}.bootstrap.servers`, it.bootstrapServers]),
    ),
    ...Object.fromEntries(clusters.map((it) => [`${it.alias}.offset.flush.interval.ms`, 500])),
  };
}

async function startMirror(file: string): Promise<Odradek> {
  const mirror = new Odradek(['mirror', file]);
  onTestFailed(() => console.log(mirror.output));
  const hasStarted = () => mirror.output.includes('MirrorMaker kafka->odradek');
  await expect.poll(() => hasStarted() || mirror.child.exitCode !== null, POLL).toBe(true);
  expect(hasStarted()).toBe(true);
  return mirror;
}

it('copies every record through kills, and a group resumes at the translated offset', async () => {
  const directory = temporaryDirectory('mirror');
  const broker = await startTestBroker();
  onTestFinished(() => killAll().then(() => broker.stop()));
  const [odradek, kafka] = [
    clusterOf('odradek', broker.bootstrapServers),
    await startKafka(directory),
  ];
  const flows = [
    [odradek, kafka],
    [kafka, odradek],
  ] as const;
  const file = writeProperties(
    join(directory, 'mm2.properties'),
    mirrorProperties([odradek, kafka]),
  );
  for (const [source] of flows) {
    await new Admin(source.client).topics.createOne({ name: 'orders', partitions: 1 });
    await expect.poll(() => valuesOf(source, 'orders'), POLL).toEqual([]);
  }

  let mirror: Odradek | undefined;
  for (let round = 0; round < ROUNDS; round++) {
    for (const [source] of flows) await produce(source, round);
    await mirror?.stop('SIGKILL');
    mirror = await startMirror(file);
    const expected = [...Array((round + 1) * RECORDS_PER_ROUND).keys()];
    for (const [source, target] of flows) {
      await expect
        .poll(async () => [...new Set(await valuesOf(target, `${source.alias}.orders`))], POLL)
        .toEqual(expected);
    }
  }

  // The group reads everything in the source. In the target it must then start with the first record that follows.
  const end = ROUNDS * RECORDS_PER_ROUND;
  for (const [source, target] of flows) {
    const topic = `${source.alias}.orders`;
    await produce(source, ROUNDS);
    await new Admin(source.client).groups.alterOffsets('billing', [
      { topic: 'orders', partition: 0, offset: end + RECORDS_PER_ROUND },
    ]);
    const committed = async () =>
      (await new Admin(target.client).groups.offsetsByTopic('billing')).get(topic)?.get(0);
    await expect
      .poll(async () => (await valuesOf(target, topic)).at(-1), POLL)
      .toBe(end + RECORDS_PER_ROUND - 1);
    const { length } = await valuesOf(target, topic);
    await expect.poll(committed, POLL).toBe(length);
    const output = await translateInJava(target, source);
    expect(output).toContain(`upstream [${source.alias}]`);
    expect(output).toContain(`${topic}-0 ${length}\n`);
    await produce(source, ROUNDS + 1);
    await expect
      .poll(async () => (await valuesOf(target, topic, length))[0], POLL)
      .toBe(end + RECORDS_PER_ROUND);
    expect(await new Admin(source.client).topics.names()).not.toContain(`${target.alias}.${topic}`);
  }
  expect(await mirror!.stop()).toBe(0);
});

const MILLION = 1_000_000;
const PARTITIONS = 4;

/** Writes a million records of 200 bytes. `valuesAt` returns the values to write in place of a record's own. */
async function produceMillion(
  { client }: Cluster,
  timestampMs: number,
  valuesAt = (_at: number, value: string) => [value],
): Promise<void> {
  await createMissingTopic(client, { name: 'events', partitions: PARTITIONS });
  const producer = new Producer(client, { isIdempotent: true });
  await producer.loadTopic('events');
  for (let at = 0; at < MILLION; at++) {
    const fields = {
      key: Buffer.from(String(at)),
      headers: [],
      partition: at % PARTITIONS,
      timestampMs,
    };
    for (const value of valuesAt(at, String(at).padEnd(200, '.')))
      producer.append('events', { ...fields, value: Buffer.from(value) });
    if (producer.isFull) await producer.waitForBufferSpace();
  }
  await producer.flush();
  await producer.close();
}

it('--verify finds one changed, missing or duplicated record among a million, in bounded memory', async () => {
  const directory = temporaryDirectory('verify');
  const broker = await startTestBroker();
  onTestFinished(() => killAll().then(() => broker.stop()));
  const [odradek, kafka] = [
    clusterOf('odradek', broker.bootstrapServers),
    await startKafka(directory),
  ];
  const [probe, peakFile] = [join(directory, 'peak.cjs'), join(directory, 'peak')];
  // `maxRSS` would include the size of this process, which a child inherits at its fork.
  const peak =
    "/VmHWM:\\s*(\\d+)/.exec(require('node:fs').readFileSync('/proc/self/status', 'utf8'))[1]";
  writeFileSync(
    probe,
    `process.on('exit', () => require('node:fs').writeFileSync(${JSON.stringify(peakFile)}, ${peak}));`,
  );
  const mirror = async (...words: string[]) => {
    const servers = ['--from', kafka.bootstrapServers, '-b', odradek.bootstrapServers];
    // Node 24 lets the young generation grow to 128 MB of garbage, whatever the program keeps. This is Node 20's limit.
    const options = `--max-semi-space-size=16 --require ${JSON.stringify(probe)}`;
    const env = { ...process.env, NODE_OPTIONS: options };
    const startMs = performance.now();
    const program = new Odradek(['mirror', 'events', ...words, ...servers], { env });
    const [status] = await once(program.child, 'close');
    const peakMb = Math.round(Number(readFileSync(peakFile, 'utf8')) / 1024);
    console.log(
      `mirror ${words}: ${Math.round(performance.now() - startMs)} ms, ${peakMb} MiB: ${program.output}`,
    );
    // The records of both sides have more than 400 MB.
    if (words.length > 0) expect(peakMb).toBeLessThan(200);
    return [status, program.output];
  };
  const timestampMs = Date.now();
  await produceMillion(kafka, timestampMs);
  expect(await mirror()).toEqual([0, 'copied 1000000 records of events\n']);
  expect(await mirror('--verify')).toEqual([0, 'verified 1000000 records of events\n']);

  // The fault is at offset 249,000 of the last partition, so nearly all records are compared before it.
  const faults: [(value: string) => string[], string][] = [
    [(value) => [`${value.slice(0, -1)}!`], 'offset 249000 of your events-3 differs in its value'],
    [() => [], "offset 249000 of the source's events-3 is missing in your copy"],
    [(value) => [value, value], 'offset 249001 of your events-3 is a duplicate of offset 249000'],
  ];
  for (const [replace, message] of faults) {
    await new Admin(odradek.client).topics.delete(['events']);
    await produceMillion(odradek, timestampMs, (at, value) =>
      at === 249_000 * PARTITIONS + 3 ? replace(value) : [value],
    );
    expect(await mirror('--verify')).toEqual([1, expect.stringContaining(message)]);
  }
}, 900_000);
