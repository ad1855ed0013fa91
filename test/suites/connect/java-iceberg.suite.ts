/** Apache Iceberg's sink needs Kafka's worker. The command that validation suggests must make it commit rows. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DuckDBInstance } from '@duckdb/node-api';
import { expect, it, onTestFailed, onTestFinished, vi } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { Odradek } from '../../cli/program-process.ts';
import { type Json, restClient } from '../../connect/worker/herder/test-worker.ts';
import { CACHE, installPlugin, QUICK_JVM } from './java-plugins/install.ts';

vi.setConfig({ testTimeout: 900_000 });

const SLOW_START = { timeout: 400_000, interval: 200 };

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-iceberg-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** The command's temporary files go to `cwd` too. */
function run(args: string[], cwd: string) {
  const env = { ...process.env, ...CACHE, JAVA_TOOL_OPTIONS: QUICK_JVM.join(' '), TMPDIR: cwd };
  const program = new Odradek(args, { cwd, env });
  const stop = () => {
    program.signal('SIGTERM');
    return program.ended;
  };
  onTestFailed(() => console.log(program.output));
  onTestFinished(async () => void (await stop()));
  return { program, stop };
}

/** Returns the number of rows in the table's current snapshot. */
function committedRows(table: string): number {
  const read = (name: string) => readFileSync(join(table, 'metadata', name), 'utf8');
  const metadata: Json = JSON.parse(read(`v${read('version-hint.text')}.metadata.json`));
  return Number(metadata.snapshots.at(-1)?.summary['total-records']);
}

async function rowsIn(table: string): Promise<unknown[]> {
  const database = await DuckDBInstance.create();
  onTestFinished(() => database.closeSync());
  const query = 'select id::int as id, text, origin from read_parquet($1) order by id';
  const connection = await database.connect();
  return (await connection.runAndReadAll(query, [join(table, 'data/*.parquet')])).getRowObjects();
}

it("refuses Iceberg's sink with a command that commits each row once, also across a restart", async () => {
  const plugins = [installPlugin('iceberg')];
  vi.stubEnv('ODRADEK_CACHE', CACHE['ODRADEK_CACHE']);
  onTestFinished(() => void vi.unstubAllEnvs());
  const kafka = await startTestBroker({ connect: { plugins } });
  onTestFinished(() => kafka.stop());
  const directory = newDirectory();
  const config = {
    'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
    topics: 'events',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': false,
    transforms: 'origin',
    'transforms.origin.type': 'org.apache.kafka.connect.transforms.InsertField$Value',
    'transforms.origin.static.field': 'origin',
    'transforms.origin.static.value': 'Zürich 🙂',
    'iceberg.tables': 'shop.events',
    'iceberg.tables.auto-create-enabled': true,
    'iceberg.catalog.type': 'hadoop',
    'iceberg.catalog.warehouse': join(directory, 'warehouse'),
    'iceberg.control.commit.interval-ms': 1000,
    'iceberg.control.commit.timeout-ms': 5000,
  };
  const rest = restClient(new URL(kafka.connectUrl!).host);
  const { status, json } = await rest.send('POST', '/connectors', { name: 'lake', config });
  expect(status).toBe(400);
  expect(json.message).toMatch(/1 error.*KafkaUtils accesses the worker's own consumer/s);
  const args = /`odradek (.*)`/.exec(json.message)![1]!.split(' ');
  writeFileSync(join(directory, 'connector.json'), JSON.stringify({ name: 'lake', config }));
  const table = join(directory, 'warehouse/shop/events');
  const rows = [0, 1, 2, 3].map((id) => ({ id, text: `Grüße ${id}` }));
  for (const count of [2, 4]) {
    await kafka.produce(
      'events',
      rows.slice(count - 2, count).map((it) => ({ value: JSON.stringify(it) })),
    );
    const { stop } = run(args, directory);
    const committed = async () => {
      // The sink reads its control topic only in `put`, which an idle worker calls once a minute. It ignores tombstones.
      await kafka.produce('events', [{ value: null }]);
      return committedRows(table);
    };
    await expect.poll(committed, SLOW_START).toBe(count);
    expect(await stop()).toBe(0);
  }
  expect(await rowsIn(table)).toEqual(rows.map((it) => ({ ...it, origin: 'Zürich 🙂' })));
  expect(readdirSync(directory).filter((it) => it.startsWith('odradek-kafka-worker'))).toEqual([]);
});

it("passes --user to the tasks of Kafka's worker, and fails if that worker does", async () => {
  const plugins = installPlugin('file-stream');
  const kafka = await startTestBroker({ users: { alice: 'sesame' } });
  onTestFinished(() => kafka.stop());
  const directory = newDirectory();
  await kafka.produce('in', [{ value: 'a' }]);
  writeFileSync(
    join(directory, 'worker.properties'),
    'group.id=other\nvalue.converter=StringConverter',
  );
  const sink = 'name=file\nconnector.class=FileStreamSink\ntopics=in\nfile=out';
  writeFileSync(join(directory, 'sink.properties'), sink);
  const args = [
    ...['connect', 'apache-kafka', 'sink.properties', '--worker', 'worker.properties'],
    ...['--plugin', plugins, '--bootstrap-server', kafka.bootstrapServers, '--user'],
  ];
  const { program } = run([...args, 'alice:sesame'], directory);
  await expect.poll(() => readFileSync(join(directory, 'out'), 'utf8'), SLOW_START).toBe('a\n');
  expect(program.output).toContain("do not apply to Apache Kafka's worker: group.id");
  const rest = restClient(/worker on http:\/\/(127\.0\.0\.1:\d+)/.exec(program.output)![1]!);
  await rest.waitForStates('file', 'RUNNING', 'RUNNING');
  const refused = run([...args, 'alice:wrong'], directory).program;
  expect(await refused.ended).toBe(1);
  await expect.poll(() => refused.output).toMatch(/SaslAuthenticationException.*worker has ended/s);
});
