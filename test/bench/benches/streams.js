// Compares `odradek/streams` with Java's Kafka Streams on the same Odradek broker. "Apache Kafka" means the library
// here.
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '../../../dist/client/admin/admin.js';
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
import { peakMegabytes, writtenMegabytes } from '../machine.js';

const programs = join(import.meta.dirname, '../streams');
/** The version that Kafka Streams 4.3.1 depends on. The other suites do not download it. */
const ROCKSDB = 'org.rocksdb:rocksdbjni:10.1.3';
const PARTITIONS = 4;
const PIPELINE_KEYS = 10_000;
const JAVA_HEAP_MEGABYTES = 256;
/** Java's store in memory takes about 160 bytes for each of these keys. The rest is room for its garbage collector. */
const JAVA_HEAP_BYTES_PER_KEY = 250;
/** The number of updates of random keys that follow the inserts, at most. */
const UPDATES_MAX = 1_000_000;

function* orders(count) {
  for (let id = 0; id < count; id++) {
    const customer = `customer-${id % PIPELINE_KEYS}`;
    const order = { id, customer, amount: id % 100, currency: 'EUR', note: 'n'.repeat(64) };
    yield [customer, JSON.stringify(order), Date.now()];
  }
}

/** Yields every key once, and then `updateCount` of them again. Both orders are unrelated to the order of the keys. */
function* visits(keyCount, updateCount) {
  const scramble = (number) => Math.imul(number, 2654435761) >>> 0;
  for (let at = 0; at < keyCount + updateCount; at++)
    yield [`user-${scramble(at < keyCount ? at : scramble(at) % keyCount)}`, 'v', Date.now()];
}

class Comparison {
  constructor(bench, report, cluster, classPath) {
    Object.assign(this, { bench, report, cluster, classPath, runCount: 0 });
  }

  /**
   * Runs a program of `test/bench/streams` as a new application, until it has printed its CPU time three times. Returns
   * those times, its peak memory, and what it has written to disk after the first.
   */
  async measure(kind, name, args, javaHeapMegabytes = JAVA_HEAP_MEGABYTES) {
    const { bench, cluster, classPath } = this;
    const id = `application-${this.runCount++}`;
    const stateDir = bench.newDiskDirectory();
    const all = [cluster.bootstrapServers, id, ...args.map(String), stateDir];
    const command =
      kind === 'kafka'
        ? ['java', [`-Xmx${javaHeapMegabytes}m`, '-cp', classPath, name, ...all]]
        : [process.execPath, [join(programs, `${name.toLowerCase()}.js`), ...all]];
    const [cpu, written] = [[], []];
    const program = new Program(name, command, {}, ([word, seconds]) => {
      if (word !== 'cpu') return false;
      written.push(writtenMegabytes(program.child.pid));
      return cpu.push(Number(seconds));
    });
    await until('the end of the work', TIMEOUT_MS, () => cpu.length === 3 || program.assertAlive());
    const megabytes = peakMegabytes(program.child.pid);
    await program.kill();
    rmSync(stateDir, { recursive: true });
    await new Admin(cluster.client).topics.delete([`${id}-counts-changelog`]);
    return { cpu, megabytes, writtenMegabytes: written[2] - written[0] };
  }

  async pipeline(count) {
    const { bench, report, cluster } = this;
    await createTopics(cluster.client, ['orders', 'large'], PARTITIONS);
    await produce(cluster.client, 'orders', orders(count));
    await bench.alternate(bench.rounds(5), async (kind) => {
      const { cpu, megabytes } = await this.measure(kind, 'Pipeline', [count]);
      const add = (label, unit, value, ratioMax) =>
        report.add(kind, `pipeline: ${label}`, unit, value, { goal: { ratioMax } });
      add('CPU to the first record', 's', cpu[0], 0.1);
      add('CPU per record, warm', 'µs', ((cpu[2] - cpu[1]) * 2e6) / count, 0.6);
      add('peak memory', 'MB', megabytes, 0.5);
    });
    await new Admin(cluster.client).topics.delete(['orders', 'large']);
  }

  async state(keyCount) {
    const { bench, report, cluster } = this;
    const updateCount = Math.min(keyCount, UPDATES_MAX);
    const input = `visits-${keyCount}`;
    await createTopics(cluster.client, [input], PARTITIONS);
    await produce(cluster.client, input, visits(keyCount, updateCount));
    for (const [storage, place] of [
      ['memory', 'in memory'],
      ['disk', 'on disk'],
    ]) {
      const isOnDisk = storage === 'disk';
      const heapMegabytes =
        JAVA_HEAP_MEGABYTES +
        (isOnDisk ? 0 : Math.ceil((keyCount * JAVA_HEAP_BYTES_PER_KEY) / 2 ** 20));
      await bench.alternate(bench.rounds(5), async (kind) => {
        const args = [input, keyCount, keyCount + updateCount, storage];
        const { cpu, megabytes, writtenMegabytes } = await this.measure(
          kind,
          'State',
          args,
          heapMegabytes,
        );
        const prefix = `${keyCount.toLocaleString('en-US')} keys ${place}`;
        const add = (label, unit, value, ratioMax) =>
          report.add(kind, `${prefix}: ${label}`, unit, value, { goal: { ratioMax } });
        add('CPU per insert', 'µs', ((cpu[1] - cpu[0]) * 1e6) / keyCount, isOnDisk ? 1 : 0.6);
        add('CPU per update', 'µs', ((cpu[2] - cpu[1]) * 1e6) / updateCount, isOnDisk ? 1 : 0.6);
        add('peak memory', 'MB', megabytes, 0.5);
        if (isOnDisk) add('written', 'MB', writtenMegabytes, 2);
      });
    }
  }
}

/** Compiles the Java programs, and returns their class path. */
async function compileJava(directory) {
  const jars = (await runCommand('bash', [kafkaScript, 'jars'])).stdout.trim();
  const copy = ['dependency:copy', `-Dartifact=${ROCKSDB}`, `-DoutputDirectory=${directory}`];
  await runCommand('mvn', ['-B', '-q', ...copy]);
  const sources = ['Pipeline.java', 'State.java'].map((name) => join(programs, name));
  await runCommand('javac', ['-proc:none', '-nowarn', '-cp', jars, '-d', directory, ...sources]);
  return `${jars}:${directory}:${directory}/*`;
}

export async function run(bench) {
  const report = bench.report('streams', 'Stream processing: odradek/streams and Kafka Streams');
  const directory = bench.newDirectory('streams');
  mkdirSync(directory, { recursive: true });
  const classPath = bench.kinds.includes('kafka') ? await compileJava(directory) : '';
  const cluster = await Cluster.start('odradek', directory, 1);
  const scale = bench.isQuick ? 0.1 : 1;
  try {
    const comparison = new Comparison(bench, report, cluster, classPath);
    await comparison.pipeline(3_000_000 * scale);
    for (const millions of bench.isFull ? [1, 10] : [1])
      await comparison.state(millions * 1_000_000 * scale);
  } finally {
    await cluster.stop();
  }
  return report;
}
