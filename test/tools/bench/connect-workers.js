// Measures Odradek's standalone Connect worker and Java's. Both get the same properties files, and each run has a new
// Odradek broker. "Apache Kafka" means the worker here.
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { register } from 'node:module';
import { join } from 'node:path';
import { descendantsOf } from '../../support/descendants.js';
import { freePort } from '../../support/free-port.js';
import { Program } from '../../support/process/program.js';
import { until } from '../../support/until.js';
import { ENVIRONMENT, javaArguments, usualLauncher } from './broker.js';
import { cpuSeconds, peakMegabytes } from './machine.js';
import { POLL_MS, WireClient } from './wire.js';

register('../../support/typescript-hooks.js', import.meta.url);
const { installDebezium } = await import('../../suites/connect/debezium/java-capture.ts');

export const WORKERS_NOTE =
  'Standalone workers with JsonConverter. Java has the JVM options of `connect-standalone.sh`, and starts faster than by default ' +
  'because of `plugin.discovery=service_load`. The first record is timed from the launch of the worker until the record is in its topic.';
/** The JVM options of connect-standalone.sh. */
const JVM_OPTIONS = [
  ...['-Xms256M', '-Xmx2G', '-server', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'],
  ...['-XX:InitiatingHeapOccupancyPercent=35', '-XX:MaxInlineLevel=15'],
];
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';
export const TIMEOUT_MS = 600_000;
export const ROWS_PER_TRANSACTION = 1000;
const LATEST_OFFSET = -1;

// A workload has one record when the worker starts. `add` gives the source more, and `isDelivered` returns whether
// that many records in total have arrived.

export function debeziumWorker(pluginPath) {
  return {
    'key.converter.schemas.enable': false,
    'value.converter.schemas.enable': false,
    'plugin.path': pluginPath,
  };
}

export function transactionStarts(first, count) {
  return Array.from(
    { length: count / ROWS_PER_TRANSACTION },
    (_, at) => first + at * ROWS_PER_TRANSACTION,
  );
}

/** Returns a `plugin.path` with the jars of Debezium's plug-in archive. */
export function pluginPathOf(bench) {
  if (!bench.kinds.includes('kafka')) return '';
  const directory = bench.newDirectory('plugins');
  const jars = installDebezium();
  const plugin = join(directory, 'debezium');
  mkdirSync(plugin, { recursive: true });
  for (const name of readdirSync(jars)) {
    if (/^(debezium|postgresql|mysql|antlr4|protobuf|sketches)-/.test(name))
      symlinkSync(join(jars, name), join(plugin, name));
  }
  return directory;
}

export async function endOffset(client, name) {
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

/** Odradek's worker is a child of the process that the command starts, and its JVM is a child of the worker. */
function sumOver(pid, figureOf) {
  return descendantsOf(pid).reduce((sum, child) => sum + figureOf(child), figureOf(pid));
}

/** Lets a backlog build up, so that the speed of the writer does not limit the worker's throughput. */
async function whileSuspended(pid, action) {
  const pids = [pid, ...descendantsOf(pid)];
  for (const it of pids) process.kill(it, 'SIGSTOP');
  try {
    await action();
  } finally {
    for (const it of pids) process.kill(it, 'SIGCONT');
  }
}

async function measure(kind, report, broker, workload) {
  const { label, topic, count, environment, throughputRatioMin } = workload;
  const { startRatioMax = 0.1, cpuRatioMax = 1, memoryRatioMax = 0.3 } = workload;
  const add = (name, unit, value, ratioMax) =>
    report.add(
      kind,
      `${label}: ${name}`,
      unit,
      value,
      ratioMax === null ? {} : { goal: { ratioMax } },
    );
  const client = await WireClient.open(broker.port);
  await client.createTopic(topic, 1);
  const command = commandOf(kind, await writeConfigs(broker, workload));
  const startMs = performance.now();
  const variables = { ...ENVIRONMENT, ...environment };
  const worker = new Program(`the ${kind} worker`, command, variables);
  const waitFor = (what, condition, pollMs = POLL_MS) =>
    until(what, TIMEOUT_MS, async () => (await condition()) || worker.assertAlive(), pollMs);
  const deliver = async (first) => {
    if (throughputRatioMin === undefined) await workload.add(first);
    else await whileSuspended(worker.child.pid, () => workload.add(first));
    const addedMs = performance.now();
    await waitFor('the records', () => workload.isDelivered(first + count, client), 20);
    const rate = (count * 1000) / (performance.now() - addedMs);
    return { rate, seconds: sumOver(worker.child.pid, cpuSeconds) };
  };
  try {
    await waitFor('the first record', async () => (await endOffset(client, topic)) > 0, 10);
    add('time to the first record', 's', (performance.now() - startMs) / 1000, startRatioMax);
    const warmUp = await deliver(1);
    const warm = await deliver(1 + count);
    if (throughputRatioMin !== undefined) {
      const options = { better: 'higher', goal: { ratioMin: throughputRatioMin } };
      report.add(kind, `${label}: throughput`, 'records/s', warm.rate, options);
    }
    const seconds = warm.seconds - warmUp.seconds;
    add('CPU per million records, warm', 's', (seconds * 1e6) / count, cpuRatioMax);
    add('peak memory', 'MB', sumOver(worker.child.pid, peakMegabytes), memoryRatioMax);
  } finally {
    client.close();
    await worker.kill();
  }
}

/** Measures each worker in turn. `prepare` takes the round's broker, and returns the workload. */
export function measureRounds(bench, report, prepare) {
  return bench.alternate(bench.rounds(5), async (kind) => {
    const broker = await bench.start('odradek');
    try {
      await measure(kind, report, broker, await prepare(broker));
    } finally {
      await broker.discard();
    }
  });
}
