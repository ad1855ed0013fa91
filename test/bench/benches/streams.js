// Compares `odradek/streams` with Java's Kafka Streams on the same Odradek broker. "Apache Kafka" means the library
// here.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Program } from '../../clients/program.js';
import {
  Cluster,
  createTopics,
  kafkaScript,
  produce,
  run as runCommand,
  TIMEOUT_MS,
} from '../../streams/suite/cluster.js';
import { until } from '../../support/until.js';
import { peakMegabytes } from '../machine.js';

const programs = join(import.meta.dirname, '../streams');
const KEYS = 10_000;
/** The pipeline's records for each megabyte of the table: three million by default. */
const ORDERS_PER_MEGABYTE = 3_000_000 / 640;
/** Node 20's size of the young generation. Newer versions default to four times as much. */
const SMALL_YOUNG_GENERATION = '--max-semi-space-size=16';
const SMALL_YOUNG_LABEL = `peak memory with node ${SMALL_YOUNG_GENERATION}, one run`;
/** By default, the table's state is ten times this heap. */
const HEAP_MEGABYTES = 64;
const ROW_BYTES = 1000;

const megabytesOf = ({ options }) =>
  options.megabytes ?? (options.isQuick ? 1 : 10) * HEAP_MEGABYTES;

function* orders(count) {
  for (let id = 0; id < count; id++) {
    const order = {
      id,
      customer: `customer-${id % KEYS}`,
      amount: id % 100,
      currency: 'EUR',
      note: 'n'.repeat(64),
    };
    yield [order.customer, JSON.stringify(order), Date.now()];
  }
}

function* rows(count) {
  for (let id = 0; id < count; id++)
    yield [`${Math.imul(id, 2654435761) >>> 0}`, 'v'.repeat(ROW_BYTES), Date.now()];
}

/** Runs a program until it has printed its CPU time `markCount` times. */
async function measure(command, markCount) {
  const cpu = [];
  const program = new Program(
    command[0],
    command,
    {},
    ([word, seconds]) => word === 'cpu' && cpu.push(Number(seconds)),
  );
  await until(
    'the end of the work',
    TIMEOUT_MS,
    () => cpu.length === markCount || program.assertAlive(),
  );
  const megabytes = markCount > 1 ? peakMegabytes(program.child.pid) : null;
  await program.kill();
  return { cpu, megabytes };
}

async function measurePipelines(bench, report, { client, bootstrapServers }, directory) {
  const count = 2 * Math.round((megabytesOf(bench) * ORDERS_PER_MEGABYTE) / 2);
  await produce(client, 'orders', orders(count));
  const java = bench.kinds.includes('kafka') ? await compileJava(directory) : [];
  for (let round = 0; round < bench.rounds(5); round++) {
    for (const kind of bench.kinds) {
      const args = [bootstrapServers, `${kind}${round}`, String(count)];
      const command =
        kind === 'kafka'
          ? ['java', [...java, ...args, directory]]
          : [process.execPath, [join(programs, 'pipeline.js'), ...args]];
      const { cpu, megabytes } = await measure(command, 3);
      report.add(kind, 'CPU to the first record', 's', cpu[0], { goal: { ratioMax: 0.1 } });
      report.add(kind, 'CPU per million records, warm', 's', ((cpu[2] - cpu[1]) * 2e6) / count, {
        goal: { ratioMax: 0.6 },
      });
      report.add(kind, 'peak memory', 'MB', megabytes, { goal: { ratioMax: 0.5 } });
      if (kind === 'kafka') report.add(kind, SMALL_YOUNG_LABEL, 'MB', megabytes);
    }
  }
  if (bench.kinds.includes('odradek')) {
    const args = [
      SMALL_YOUNG_GENERATION,
      join(programs, 'pipeline.js'),
      bootstrapServers,
      'small',
      String(count),
    ];
    report.add(
      'odradek',
      SMALL_YOUNG_LABEL,
      'MB',
      (await measure([process.execPath, args], 3)).megabytes,
    );
  }
  report.note(
    `${count} JSON records, ${KEYS} keys, 4 partitions, state in memory. "Warm" is the second half. Java has a heap of 256 MB.`,
  );
}

async function compileJava(directory) {
  const jars = (await runCommand('bash', [kafkaScript, 'jars'])).stdout.trim();
  await runCommand('javac', [
    '-proc:none',
    '-nowarn',
    '-cp',
    jars,
    '-d',
    directory,
    join(programs, 'Pipeline.java'),
  ]);
  return ['-Xmx256m', '-cp', `${jars}:${directory}`, 'Pipeline'];
}

async function measureState(bench, report, { client, bootstrapServers }, directory) {
  const count = Math.round((megabytesOf(bench) * 1e6) / ROW_BYTES);
  await produce(client, 'rows', rows(count));
  const table = [join(programs, 'table.js'), bootstrapServers, String(count)];
  const onDisk = (name) => [
    `--max-old-space-size=${HEAP_MEGABYTES}`,
    ...table,
    join(directory, name),
  ];
  for (const [label, args] of [
    ['write to LMDB and the changelog', onDisk('first')],
    ['restore into LMDB', onDisk('second')],
    ['restore into memory', table],
  ]) {
    const startMs = performance.now();
    const { cpu } = await measure([process.execPath, args], 1);
    const rowsPerSecond = (1000 * count) / (performance.now() - startMs);
    report.add('odradek', `throughput: ${label}`, 'rows/s', rowsPerSecond, { better: 'higher' });
    report.add('odradek', `CPU per million rows: ${label}`, 's', (cpu[0] * 1e6) / count);
  }
  report.note(
    `The table has ${count} rows of ${ROW_BYTES} bytes with random keys. With LMDB the heap is limited to ${HEAP_MEGABYTES} MB.`,
  );
}

export async function run(bench) {
  const report = bench.report('streams', 'Stream processing: odradek/streams and Kafka Streams');
  const directory = bench.newDirectory('streams');
  mkdirSync(directory, { recursive: true });
  const cluster = await Cluster.start('odradek', directory, 1);
  try {
    await createTopics(cluster.client, ['orders', 'large', 'rows'], 4);
    await measurePipelines(bench, report, cluster, directory);
    if (bench.kinds.includes('odradek')) await measureState(bench, report, cluster, directory);
  } finally {
    await cluster.stop();
  }
  return report;
}
