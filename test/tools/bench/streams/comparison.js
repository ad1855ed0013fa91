// Compares `odradek/streams` with Java's Kafka Streams on the same Odradek broker. "Apache Kafka" means the library
// here.

import { mkdirSync, rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Admin } from '../../../../dist/client/admin/admin.js';
import { Cluster, createTopics, produce, TIMEOUT_MS } from '../../../suites/streams/cluster.js';
import { kafkaJars } from '../../../support/kafka/java.js';
import { Program } from '../../../support/process/program.js';
import { run as runCommand } from '../../../support/run.js';
import { until } from '../../../support/until.js';
import { cpuSeconds, peakMegabytes, resetPeakMemory, writtenBytes } from '../machine.js';
import { median } from '../median.js';
import { formatNumber } from '../report.js';

const programs = import.meta.dirname;
/** The version that Kafka Streams depends on. The other suites do not download it. */
const ROCKSDB = 'org.rocksdb:rocksdbjni:10.1.3';
const PARTITIONS = 4;
const PIPELINE_KEYS = 10_000;
const JAVA_HEAP_MEGABYTES = 256;
/** Java's store in memory takes about 160 bytes for each of these keys. The rest is room for its garbage collector. */
const JAVA_BYTES_PER_KEY = 250;
/** Odradek saves its state every five seconds, and RocksDB compacts in the background. A round includes both. */
const SETTLE_MS = 7000;
/** In a shorter round, RocksDB may write nothing, so only the total of all rounds is comparable. */
const FLUSHING_RECORDS_MIN = 2_000_000;
/** A higher load average than one application and its broker cause. */
const OWN_LOAD_MAX = 3;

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

/** A program of `test/tools/bench/streams`, which pauses between its rounds. */
class Application {
  constructor(name, command, stateDir) {
    this.stateDir = stateDir;
    this.pausedAtMs = null;
    this.program = new Program(name, command, {}, ([word]) => {
      if (word === 'paused') this.pausedAtMs = performance.now();
      return word === 'paused';
    });
  }

  untilPaused() {
    const isPaused = () => this.pausedAtMs !== null || this.program.assertAlive();
    return until('the end of a round', TIMEOUT_MS, isPaused);
  }

  /** Processes the input up to the record with this number, or shuts the instance down if it is 'close'. */
  runTo(count) {
    this.pausedAtMs = null;
    resetPeakMemory(this.program.child.pid);
    this.program.command(count);
    return this.untilPaused();
  }

  /** Returns the CPU time and the bytes written since the start, and the peak memory of the latest round. */
  usage() {
    const { pid } = this.program.child;
    return { seconds: cpuSeconds(pid), bytes: writtenBytes(pid), megabytes: peakMegabytes(pid) };
  }

  async settledUsage() {
    await sleep(Math.max(0, this.pausedAtMs + SETTLE_MS - performance.now()));
    return this.usage();
  }

  async stop() {
    await this.program.kill();
    rmSync(this.stateDir, { recursive: true });
  }
}

class Comparison {
  constructor(bench, report, cluster, classPath) {
    Object.assign(this, { bench, report, cluster, classPath, runCount: 0, loads: [] });
    this.roundCount = bench.rounds(5, 2);
  }

  /** Starts a program as a new application, and waits for its first record. */
  async start(kind, name, args = [], javaHeapMegabytes = JAVA_HEAP_MEGABYTES) {
    const { bench, cluster, classPath } = this;
    const stateDir = bench.newDiskDirectory();
    const all = [cluster.bootstrapServers, `application-${this.runCount++}`, stateDir, ...args];
    const command =
      kind === 'kafka'
        ? ['java', [`-Xmx${javaHeapMegabytes}m`, '-cp', classPath, name, ...all]]
        : [process.execPath, [join(programs, `${name.toLowerCase()}.js`), ...all]];
    const application = new Application(name, command, stateDir);
    await application.untilPaused();
    return application;
  }

  /**
   * Runs one process of each kind through rounds with these numbers of records, in turn. Returns a map from each kind
   * to the cost of its rounds. A round counts until the next one begins, so that no deferred work is missed.
   */
  async measure(sizes, ...program) {
    const runs = [];
    for (const kind of this.bench.kinds)
      runs.push({ kind, application: await this.start(kind, ...program), usages: [] });
    let total = 0;
    for (const [round, size] of sizes.entries()) {
      total += size;
      for (const { kind, application, usages } of runs) {
        this.bench.progress(`${kind}, round ${round + 1} of ${sizes.length}`);
        usages.push(round === 0 ? application.usage() : await application.settledUsage());
        await application.runTo(total);
        this.loads.push(loadavg()[0]);
      }
    }
    for (const { application, usages } of runs) {
      const last = await application.settledUsage();
      // RocksDB writes its memtables only when they are full, or at shutdown.
      await application.runTo('close');
      usages.push({ ...last, bytes: application.usage().bytes });
      await application.stop();
    }
    const costsOf = (usages) =>
      usages.slice(1).map(({ seconds, bytes, megabytes }, round) => ({
        micros: ((seconds - usages[round].seconds) * 1e6) / sizes[round],
        bytes: (bytes - usages[round].bytes) / sizes[round],
        megabytes,
      }));
    return new Map(runs.map(({ kind, usages }) => [kind, costsOf(usages)]));
  }

  add(kind, label, unit, values, ratioMax) {
    for (const value of values) this.report.add(kind, label, unit, value, { goal: { ratioMax } });
  }

  async pipeline(warmUpCount, roundSize) {
    const { bench, cluster, roundCount } = this;
    await createTopics(cluster.client, ['orders', 'large'], PARTITIONS);
    await produce(cluster.client, 'orders', orders(warmUpCount + roundCount * roundSize));
    await bench.alternate(roundCount, async (kind) => {
      const application = await this.start(kind, 'Pipeline');
      this.add(kind, 'pipeline: CPU to the first record', 's', [application.usage().seconds], 0.1);
      await application.stop();
    });
    const sizes = [warmUpCount, ...Array(roundCount).fill(roundSize)];
    for (const [kind, [, ...costs]] of await this.measure(sizes, 'Pipeline')) {
      this.add(kind, 'pipeline: CPU per record, warm', 'µs', pluck(costs, 'micros'), 0.9);
      this.add(kind, 'pipeline: peak memory', 'MB', pluck(costs, 'megabytes'), 0.5);
    }
    await new Admin(cluster.client).topics.delete(['orders', 'large']);
  }

  async state(keyCount, updatesPerRound, storages) {
    const { report, cluster, roundCount } = this;
    const input = `visits-${keyCount}`;
    await createTopics(cluster.client, [input], PARTITIONS);
    await produce(cluster.client, input, visits(keyCount, roundCount * updatesPerRound));
    const sizes = [Math.floor(keyCount / roundCount), updatesPerRound].flatMap((size) =>
      Array(roundCount).fill(size),
    );
    for (const storage of storages) {
      const isOnDisk = storage === 'disk';
      const title = `${keyCount / 1e6}M keys ${isOnDisk ? 'on disk' : 'in memory'}`;
      const storeMegabytes = isOnDisk ? 0 : Math.ceil((keyCount * JAVA_BYTES_PER_KEY) / 2 ** 20);
      const program = ['State', [input, storage], JAVA_HEAP_MEGABYTES + storeMegabytes];
      const costsByKind = await this.measure(sizes, ...program);
      for (const [kind, costs] of costsByKind) {
        const [insert, update] = [costs.slice(0, roundCount), costs.slice(roundCount)];
        const cpuGoal = isOnDisk ? 1 : 0.6;
        this.add(kind, `${title}: CPU per insert`, 'µs', pluck(insert, 'micros'), cpuGoal);
        this.add(kind, `${title}: CPU per update`, 'µs', pluck(update, 'micros'), cpuGoal);
        if (isOnDisk && sizes[0] >= FLUSHING_RECORDS_MIN)
          this.add(kind, `${title}: written per insert`, 'B', pluck(insert, 'bytes'), 2);
        this.add(kind, `${title}: peak memory`, 'MB', pluck(update, 'megabytes'), 0.5);
      }
      if (costsByKind.size === 2)
        report.note(`${title}: ${totalsText(costsByKind, sizes, isOnDisk)}.`);
    }
  }
}

const pluck = (costs, field) => costs.map((it) => it[field]);

/** Returns the ratios over all rounds, because a median hides the rounds with a large merge. */
function totalsText(costsByKind, sizes, isOnDisk) {
  const ratio = (total) =>
    formatNumber(total(costsByKind.get('odradek')) / total(costsByKind.get('kafka')));
  const sum = (field) => (costs) => costs.reduce((all, it, at) => all + it[field] * sizes[at], 0);
  const memory = ratio((costs) => Math.max(...pluck(costs, 'megabytes')));
  const written = isOnDisk ? `, written ${ratio(sum('bytes'))}` : '';
  return `CPU ${ratio(sum('micros'))}, peak memory ${memory}${written}`;
}

/** Compiles the Java programs, and returns their class path. */
async function compileJava(directory) {
  const jars = kafkaJars();
  const copy = ['dependency:copy', `-Dartifact=${ROCKSDB}`, `-DoutputDirectory=${directory}`];
  await runCommand('mvn', ['-B', '-q', ...copy]);
  const sources = ['Pipeline', 'Rounds', 'State'].map((name) => join(programs, `${name}.java`));
  await runCommand('javac', ['-proc:none', '-nowarn', '-cp', jars, '-d', directory, ...sources]);
  return `${jars}:${directory}:${directory}/*`;
}

/** Starts the broker, and calls `measure` with a comparison and the factor for its numbers of records. */
export async function compare(bench, report, measure) {
  const directory = bench.newDirectory('streams');
  mkdirSync(directory, { recursive: true });
  const classPath = bench.kinds.includes('kafka') ? await compileJava(directory) : '';
  const cluster = await Cluster.start('odradek', directory, 1);
  try {
    const comparison = new Comparison(bench, report, cluster, classPath);
    await measure(comparison, bench.isQuick ? 0.1 : 1);
    const load = median(comparison.loads);
    if (load > OWN_LOAD_MAX)
      report.note(
        `The machine had other load (a load average of ${Math.round(load)}), which raises the CPU times of both libraries, and not equally.`,
      );
  } finally {
    await cluster.stop();
  }
  return report;
}
