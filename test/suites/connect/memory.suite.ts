/**
 * The inputs that could exhaust a container with 512 MB. The broker must keep responding through each of them, and its
 * memory and that of its Connect worker must together always stay below that limit. The suite reads Linux's `/proc`.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Admin, CompressionTypes, Kafka, logLevel, type Message } from 'kafkajs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { IN_512_MEGABYTES, Odradek } from '../../cli/program-process.ts';
import { type RestClient, restClient } from '../../connect/worker/herder/test-worker.ts';
import { until } from '../../support/until.js';
import { connectorConfig } from './debezium/capture.ts';
import { mysqlConfig, startBinlogServer } from './debezium/mysql-capture.ts';
import type { DatabaseServer } from './servers/database-server.ts';
import { startPostgres } from './servers/postgres.ts';

const LIMIT_MEGABYTES = 512;
const TIMEOUT_MS = 600_000;
const POLL_MS = 250;
const SAMPLE_MS = 20;
/** The command of `/proc/PID/clear_refs` that resets `VmHWM`. */
const RESET_PEAK = '5';
const CRASH = /service failed/;

let directory: string;
let program: Odradek;
let kafka: Kafka;
let admin: Admin;
let api: RestClient;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-memory-'));
  writeFileSync(
    join(directory, 'worker.properties'),
    'key.converter=StringConverter\nvalue.converter=StringConverter\n',
  );
  const line =
    'start -d data -p 0 --with-parent --connect-port 0 --connect-worker worker.properties';
  program = new Odradek(line.split(' '), { cwd: directory, env: IN_512_MEGABYTES });
  kafka = new Kafka({ brokers: await program.serving(), logLevel: logLevel.NOTHING });
  const announced = /Connect on http:\/\/(\S+)/;
  await until('Connect', TIMEOUT_MS, () => announced.test(program.output));
  api = restClient(announced.exec(program.output)![1]!);
  admin = kafka.admin();
  await admin.connect();
});

afterEach(async () => {
  await admin.disconnect();
  await program.stop('SIGKILL');
  rmSync(directory, { recursive: true });
});

async function create(name: string, config: object): Promise<void> {
  const { status, text } = await api.send('PUT', `/connectors/${name}/config`, config);
  expect(status, text).toBe(201);
}

async function produce(topic: string, messages: Message[]): Promise<void> {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages, compression: CompressionTypes.GZIP });
  await producer.disconnect();
}

async function endOffset(topic: string): Promise<number> {
  return Number((await admin.fetchTopicOffsets(topic))[0]!.high);
}

/** Returns the most memory that a process has held since the last call, without the mapped files that the kernel can reclaim. */
function takePeakMegabytes(pid: number): number {
  let megabytes = 0;
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const kilobytes = (name: string) => Number(new RegExp(`${name}:\\s*(\\d+)`).exec(status)![1]);
    megabytes = Math.round((kilobytes('VmHWM') - kilobytes('RssFile')) / 1024);
    writeFileSync(`/proc/${pid}/clear_refs`, RESET_PEAK);
  } catch {
    // The worker has just ended.
  }
  return megabytes;
}

/** Waits for a condition, during which the broker must keep responding, and checks the peak memory. */
async function expectFits(condition: () => boolean | Promise<boolean>): Promise<void> {
  const broker = program.child.pid!;
  let peak = { broker: 0, worker: 0 };
  const sample = () => {
    const worker = Number(readFileSync(`/proc/${broker}/task/${broker}/children`, 'utf8'));
    const now = { broker: takePeakMegabytes(broker), worker: takePeakMegabytes(worker) };
    if (now.broker + now.worker > peak.broker + peak.worker) peak = now;
  };
  const sampler = setInterval(sample, SAMPLE_MS);
  const holds = () => admin.describeCluster().then(condition);
  await until('the connector', TIMEOUT_MS, holds, POLL_MS).finally(() => clearInterval(sampler));
  sample();
  const peaks = `peak memory: broker ${peak.broker} MB, Connect ${peak.worker} MB`;
  console.log(peaks);
  expect(Math.min(peak.broker, peak.worker), peaks).toBeGreaterThan(0);
  expect(peak.broker + peak.worker, peaks).toBeLessThan(LIMIT_MEGABYTES);
}

describe('a FileStream sink', { timeout: TIMEOUT_MS }, () => {
  const SINK = { 'connector.class': 'FileStreamSink', file: 'out', topics: 'lines' };

  it('writes 1,000 gzip records of 900 kB', async () => {
    // Such a batch is close to the most that the broker decompresses.
    const count = 50;
    const messages = Array(count).fill({ value: Buffer.alloc(899_999, 'x') });
    for (let sent = 0; sent < 1000; sent += count) await produce('lines', messages);
    await create('sink', SINK);
    const size = () => statSync(join(directory, 'out'), { throwIfNoEntry: false })?.size;
    await expectFits(() => size() === 900_000_000);
    expect(program.output).not.toMatch(CRASH);
  });

  it('leaves the broker its disk while eight tasks wait for the reader of a named pipe', async () => {
    execFileSync('mkfifo', [join(directory, 'out')]);
    await admin.createTopics({ topics: [{ topic: 'lines', numPartitions: 8 }] });
    await produce(
      'lines',
      Array.from({ length: 8 }, (_, partition) => ({ partition, value: 'a' })),
    );
    await create('sink', { ...SINK, 'tasks.max': '8' });
    await expectFits(() => /has no reader/.test(program.output));
    // Another connector needs the worker's thread pool, and the broker's to create its topic.
    writeFileSync(join(directory, 'in'), 'a\n');
    await admin.createTopics({ topics: [{ topic: 'other' }] });
    await create('source', { 'connector.class': 'FileStreamSource', file: 'in', topic: 'other' });
    await expectFits(async () => (await endOffset('other')) === 1);
  });
});

const WIDE_TOPIC = 'shop.wide';

/** `start` creates a connector with these further settings, and gives it the rows. */
function describeWideRows(
  title: string,
  start: (name: string, settings: object) => Promise<void>,
): void {
  const settings = {
    'value.converter': 'JsonConverter',
    transforms: 'route',
    'transforms.route.type': 'org.apache.kafka.connect.transforms.RegexRouter',
    'transforms.route.regex': '.*\\.wide.*',
    'transforms.route.replacement': WIDE_TOPIC,
  };
  const hasFailed = async (name: string) =>
    (await api.send('GET', `/connectors/${name}/status`)).text.includes('"FAILED"');
  const traceOf = async (name: string) =>
    (await api.get(`/connectors/${name}/status`)).tasks[0].trace;

  describe(title, () => {
    it('fails its task if the topic refuses such records', async () => {
      await start('refused', settings);
      await expectFits(() => hasFailed('refused'));
      expect(await traceOf('refused')).toMatch(/TOO_LARGE/);
      expect(program.output).not.toMatch(CRASH);
    });

    it('writes every row, or fails for lack of memory, if the topic takes such records', async () => {
      const configEntries = [{ name: 'max.message.bytes', value: '40000000' }];
      await admin.createTopics({ topics: [{ topic: WIDE_TOPIC, configEntries }] });
      await start('taken', settings);
      const isComplete = async () => (await endOffset(WIDE_TOPIC)) >= 30;
      await expectFits(async () => (await isComplete()) || hasFailed('taken'));
      if (!(await isComplete())) expect(await traceOf('taken')).toContain('out of memory');
    });
  });
}

describe('a PostgreSQL table with 30 rows of 30 MB', { timeout: TIMEOUT_MS }, () => {
  let server: DatabaseServer;
  beforeAll(async () => {
    server = await startPostgres();
    await server.sql(`create table wide (id int primary key, text text);
      insert into wide select n, repeat('x', 30000000) from generate_series(1, 30) n`);
  });
  afterAll(() => server?.close());

  describeWideRows("Debezium's snapshot", (name, settings) =>
    create(name, { ...connectorConfig(server, 'postgres'), name, 'slot.name': name, ...settings }),
  );
  describeWideRows('the JDBC source', (name, settings) =>
    create(name, {
      'connector.class': 'io.confluent.connect.jdbc.JdbcSourceConnector',
      'connection.url': server.jdbcUrl(),
      'connection.user': server.user,
      'connection.password': server.password,
      mode: 'incrementing',
      'incrementing.column.name': 'id',
      'topic.prefix': 'shop.public.',
      ...settings,
    }),
  );
});

describe('a MySQL table with 30 rows of 30 MB', { timeout: TIMEOUT_MS }, () => {
  let server: DatabaseServer;
  beforeAll(async () => {
    server = await startBinlogServer('mysql');
    await server.sql(`set sql_log_bin = 0; create table wide (id int primary key, text longtext);
      insert into wide with recursive ids (n) as (select 1 union all select n + 1 from ids where n < 30)
      select n, repeat('x', 30000000) from ids`);
  }, TIMEOUT_MS);
  afterAll(() => server?.close());
  const capture = async (name: string, table: string, settings: object) => {
    const bootstrapServers = (await program.serving()).join();
    const config = mysqlConfig({ flavor: 'mysql', server, bootstrapServers });
    await create(name, { ...config, name, 'table.include.list': `test.${table}`, ...settings });
  };

  describeWideRows("Debezium's snapshot", (name, settings) => capture(name, 'wide', settings));
  describeWideRows("Debezium's stream", async (name, settings) => {
    const table = `wide_${name}`;
    await capture(name, table, settings);
    // The snapshot's schema change events come after it has chosen its position in the binlog.
    await expectFits(async () => (await admin.listTopics()).includes('db'));
    await server.sql(`create table ${table} like wide; insert into ${table} select * from wide`);
  });
});
