// Compares Odradek's standalone Connect worker with Java's. Both get the same properties files, and each run has a new
// Odradek broker. "Apache Kafka" means the worker here.
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { register } from 'node:module';
import { join } from 'node:path';
import { Program } from '../../clients/program.js';
import { freePort } from '../../support/free-port.js';
import { until } from '../../support/until.js';
import { ENVIRONMENT, javaArguments, usualLauncher } from '../broker.js';
import { childrenOf, cpuSeconds, peakMegabytes } from '../machine.js';
import { POLL_MS, WireClient } from '../wire.js';

register('../../support/typescript-hooks.js', import.meta.url);
const { installDebezium } = await import('../../connect/suite/debezium/java-capture.ts');
const { startPostgres } = await import('../../connect/suite/servers/postgres.ts');
const { mysqlConfig, startBinlogServer } = await import(
  '../../connect/suite/debezium/mysql-capture.ts'
);

/** The JVM options of connect-standalone.sh. */
const JVM_OPTIONS = [
  ...['-Xms256M', '-Xmx2G', '-server', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'],
  ...['-XX:InitiatingHeapOccupancyPercent=35', '-XX:MaxInlineLevel=15'],
];
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';
const TIMEOUT_MS = 600_000;
const ROWS_PER_TRANSACTION = 1000;
const LATEST_OFFSET = -1;

// A workload has one record when the worker starts. `add` gives the source more, and `isDelivered` returns whether
// that many records in total have arrived.

/** Lines of JSON text go from a file through a topic into another file. */
function fileStream(directory, count) {
  const [input, output] = [join(directory, 'in.txt'), join(directory, 'out.txt')];
  const line = (id) => `{"id":${1e8 + id},"currency":"EUR","note":"${'n'.repeat(56)}"}\n`;
  writeFileSync(input, line(0));
  writeFileSync(output, '');
  const connector = (kind) => `org.apache.kafka.connect.file.FileStream${kind}Connector`;
  return {
    label: 'FileStream',
    topic: 'lines',
    count,
    worker: {},
    connectors: [
      { name: 'source', 'connector.class': connector('Source'), file: input, topic: 'lines' },
      { name: 'sink', 'connector.class': connector('Sink'), file: output, topics: 'lines' },
    ],
    add: (first) =>
      appendFileSync(input, Array.from({ length: count }, (_, at) => line(first + at)).join('')),
    isDelivered: (total) => statSync(output).size >= total * line(0).length,
  };
}

/** Inserts go from PostgreSQL's write-ahead log into a topic. */
async function debezium(postgres, pluginPath, count) {
  await until(
    'the replication slot to be released',
    TIMEOUT_MS,
    async () => {
      return (await postgres.sql('select from pg_replication_slots where active')).length === 0;
    },
    POLL_MS,
  );
  const insert = (first, last) => `begin; insert into orders select id, 'customer-' || id % 10000,
    id % 10000 / 100.0, now(), repeat('n', 32) from generate_series(${first}, ${last}) id; commit;`;
  await postgres.sql('select pg_drop_replication_slot(slot_name) from pg_replication_slots');
  await postgres.sql(`drop table if exists orders; create table orders (id bigint primary key,
    customer text, amount numeric(9, 2), placed_at timestamptz, note text); ${insert(0, 0)}`);
  const topic = 'shop.public.orders';
  return {
    label: 'Debezium',
    topic,
    count,
    worker: debeziumWorker(pluginPath),
    connectors: [
      {
        name: 'shop',
        'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
        'database.hostname': '127.0.0.1',
        'database.port': postgres.port,
        'database.user': postgres.user,
        'database.password': postgres.password,
        'database.dbname': 'postgres',
        'plugin.name': 'pgoutput',
        'topic.prefix': 'shop',
      },
    ],
    add(first) {
      const starts = transactionStarts(first, count);
      return postgres.sql(starts.map((it) => insert(it, it + ROWS_PER_TRANSACTION - 1)).join(''));
    },
    isDelivered: async (total, client) => (await endOffset(client, topic)) >= total,
  };
}

/** The same inserts go from MySQL's binlog into a topic. */
async function debeziumMysql(server, broker, pluginPath, count) {
  await server.sql(`drop table if exists orders; create table orders (id bigint primary key, customer varchar(32),
    amount decimal(9, 2), placed_at timestamp(6), note text); insert into orders (id) values (0)`);
  const insert = (
    first,
  ) => `insert into orders with recursive ids (id) as (select ${first} union all select id + 1
    from ids where id < ${first + ROWS_PER_TRANSACTION - 1}) select id, concat('customer-', id % 10000),
    id % 10000 / 100, now(6), repeat('n', 32) from ids;`;
  const topic = 'db.test.orders';
  const { 'poll.interval.ms': _, ...connector } = mysqlConfig({
    flavor: 'mysql',
    server,
    bootstrapServers: broker.bootstrap,
  });
  return {
    label: 'Debezium MySQL',
    topic,
    count,
    worker: debeziumWorker(pluginPath),
    connectors: [connector],
    add: (first) => server.sql(transactionStarts(first, count).map(insert).join('')),
    isDelivered: async (total, client) => (await endOffset(client, topic)) >= total,
  };
}

function debeziumWorker(pluginPath) {
  return {
    'key.converter.schemas.enable': false,
    'value.converter.schemas.enable': false,
    'plugin.path': pluginPath,
  };
}

function transactionStarts(first, count) {
  return Array.from(
    { length: count / ROWS_PER_TRANSACTION },
    (_, at) => first + at * ROWS_PER_TRANSACTION,
  );
}

/** Returns a `plugin.path` with the jars of Debezium's plug-in archive. */
function linkPlugin(directory) {
  const jars = installDebezium();
  const plugin = join(directory, 'debezium');
  mkdirSync(plugin, { recursive: true });
  for (const name of readdirSync(jars)) {
    if (/^(debezium|postgresql|mysql|antlr4|protobuf|sketches)-/.test(name))
      symlinkSync(join(jars, name), join(plugin, name));
  }
  return directory;
}

async function endOffset(client, name) {
  const partition = { partitionIndex: 0, currentLeaderEpoch: -1, timestamp: LATEST_OFFSET };
  const { topics } = await client.request('ListOffsets', {
    replicaId: -1,
    isolationLevel: 0,
    topics: [{ name, partitions: [partition] }],
    timeoutMs: TIMEOUT_MS,
  });
  return Number(topics[0].partitions[0].offset);
}

async function writeConfigs({ directory, bootstrap }, workload) {
  const worker = {
    'bootstrap.servers': bootstrap,
    listeners: `http://127.0.0.1:${await freePort()}`,
    'offset.storage.file.filename': join(directory, 'offsets'),
    'key.converter': JSON_CONVERTER,
    'value.converter': JSON_CONVERTER,
    // By default, Java's worker also scans every class for plug-ins, which takes most of its startup time.
    'plugin.discovery': 'service_load',
    ...workload.worker,
  };
  return [worker, ...workload.connectors].map((properties) => {
    const file = join(directory, `${properties.name ?? 'worker'}.properties`);
    const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(file, lines.join(''));
    return file;
  });
}

function commandOf(kind, files) {
  if (kind === 'odradek')
    return [process.execPath, [usualLauncher, 'connect-standalone', ...files]];
  const args = javaArguments('org.apache.kafka.connect.cli.ConnectStandalone', files);
  return ['java', [...JVM_OPTIONS, ...args]];
}

/** Odradek's worker is a child of the process that the command starts. */
function sumOver(pid, figureOf) {
  return childrenOf(pid).reduce((sum, child) => sum + figureOf(child), figureOf(pid));
}

async function measure(kind, report, broker, workload) {
  const { label, topic, count } = workload;
  const add = (name, unit, value, ratioMax) =>
    report.add(kind, `${label}: ${name}`, unit, value, { goal: { ratioMax } });
  const client = await WireClient.open(broker.port);
  await client.createTopic(topic, 1);
  const command = commandOf(kind, await writeConfigs(broker, workload));
  const startMs = performance.now();
  const worker = new Program(`the ${kind} worker`, command, ENVIRONMENT, () => false);
  const waitFor = (what, condition, pollMs = POLL_MS) =>
    until(what, TIMEOUT_MS, async () => (await condition()) || worker.assertAlive(), pollMs);
  const deliver = async (first) => {
    await workload.add(first);
    await waitFor('the records', () => workload.isDelivered(first + count, client), 20);
    return sumOver(worker.child.pid, cpuSeconds);
  };
  try {
    await waitFor('the first record', async () => (await endOffset(client, topic)) > 0, 10);
    add('time to the first record', 's', (performance.now() - startMs) / 1000, 0.1);
    const warmSeconds = await deliver(1);
    const seconds = (await deliver(1 + count)) - warmSeconds;
    add('CPU per million records, warm', 's', (seconds * 1e6) / count, 1);
    add('peak memory', 'MB', sumOver(worker.child.pid, peakMegabytes), 0.3);
  } finally {
    client.close();
    await worker.kill();
  }
}

export async function run(bench) {
  const report = bench.report('connect', "Kafka Connect: Odradek's worker and Java's");
  const [lines, rows] = bench.isQuick ? [5000, 2000] : bench.isFull ? [1e6, 1e6] : [1e5, 25_000];
  const pluginPath = bench.kinds.includes('kafka') ? linkPlugin(bench.newDirectory('plugins')) : '';
  const postgres = await startPostgres();
  const mysql = await startBinlogServer('mysql');
  const workloads = [
    (broker) => fileStream(broker.directory, lines),
    () => debezium(postgres, pluginPath, rows),
    (broker) => debeziumMysql(mysql, broker, pluginPath, rows),
  ];
  try {
    for (const prepare of workloads) {
      await bench.alternate(bench.rounds(5), async (kind) => {
        const broker = await bench.start('odradek');
        try {
          await measure(kind, report, broker, await prepare(broker));
        } finally {
          await broker.discard();
        }
      });
    }
  } finally {
    await Promise.all([postgres.close(), mysql.close()]);
  }
  report.note(
    'Standalone workers with JsonConverter. Java has the JVM options of `connect-standalone.sh`, and starts faster than by default ' +
      'because of `plugin.discovery=service_load`. The first record is timed from the launch of the worker until the record is in its topic. ' +
      `FileStream copies lines of 100 bytes with a source and a sink. Debezium streams inserts of five columns from PostgreSQL or MySQL, ${ROWS_PER_TRANSACTION} ` +
      `in a transaction, without schemas in the JSON. CPU time is scaled from ${lines} lines or ${rows} rows, after as many for warm-up.`,
  );
  if (!bench.isFull)
    report.note(
      'The JVM still compiles code during so short a run, so a long run costs it less per record. `--full` measures a million records.',
    );
  return report;
}
