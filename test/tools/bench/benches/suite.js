// Measures what a test suite experiences: the wait for the first record of a new group, and the time that a broker in
// each test file adds to a run. It compares Odradek with Apache Kafka and kfake, each run in its
// usual way: in the test's process or as a separate program. --full adds librdkafka's mock cluster, more clients, and
// the times of an import and of a start.
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Child } from '../../../support/process/child.js';
import { classPath, ENVIRONMENT } from '../broker.js';
import { root } from '../commits.js';
import { driverPath, runClient } from '../load.js';
import { treeMegabytes } from '../machine.js';
import { median } from '../median.js';
import { kindNames } from '../report.js';
import { startServer } from '../server.js';
import { WireClient } from '../wire.js';

const tests = join(import.meta.dirname, '..', 'tests');
const drivers = join(import.meta.dirname, '..', 'drivers');
const PROGRAMS = ['kfake', 'mock'];
const TOPIC = 'orders';
const STARTS = 30;
/** librdkafka's mock gets fewer rounds, because its shutdown takes a second. */
const MOCK_STARTS = 3;
const FIRST_RECORD_MS_MAX = 30_000;
export const FILES = 100;
/** Without --full, a round runs this many files, and its times are scaled to `FILES`. */
export const FILES_PER_ROUND = 20;
const SAMPLE_MS = 200;
const GOAL = { goal: { isAhead: true } };

/** The client programs. Each one finishes loading before the broker is started. */
const CLIENTS = {
  kafkajs: () => [process.execPath, [join(tests, 'new-group.js')]],
  librdkafka: () => [driverPath('group'), []],
  Java: () => ['java', ['-Xmx256m', '-cp', classPath(), join(drivers, 'NewGroup.java')]],
};

/** Runs a program, and returns its stdout parsed as JSON. */
function runProgram(command, args) {
  const options = { cwd: root, env: ENVIRONMENT, encoding: 'utf8', timeout: 120_000 };
  const { status, stdout, stderr } = spawnSync(command, args, options);
  if (status === 0) return JSON.parse(stdout);
  throw new Error(`${command} ${args.join(' ')} ended with ${status}\n${stderr}`);
}

function measureImport(report) {
  for (const name of ['odradek', 'odradek/testing']) {
    const code = `const startMs = performance.now(); await import('${name}'); console.log(performance.now() - startMs)`;
    const ms = runProgram(process.execPath, ['--input-type=module', '-e', code]);
    report.add('odradek', `import('${name}')`, 'ms', ms);
  }
}

function measureStarts(report) {
  const label = 'start and stop in a running process';
  const [first, ...others] = runProgram(process.execPath, [
    join(tests, 'start-stop.js'),
    `${STARTS}`,
  ]);
  report.add('odradek', 'the first start and stop of a process', 'ms', first);
  report.add('odradek', label, 'ms', median(others), GOAL);
  report.add('kfake', label, 'ms', median(runProgram(driverPath('kfake'), [`${STARTS}`, '0'])));
  report.add('mock', label, 'ms', median(runProgram(driverPath('mock'), [`${MOCK_STARTS}`, '0'])));
}

/** Starts a broker of the given kind. The returned `startMs` is its exec time on the `performance.now()` clock. */
async function openServer(bench, kind) {
  if (PROGRAMS.includes(kind)) {
    const patterns = { serving: /^serving on (\S+)/ };
    const { startMs, lines, stop } = await startServer(driverPath(kind), ['serve'], patterns);
    return { startMs, bootstrap: lines.serving.text, close: stop };
  }
  const broker = await bench.start(kind);
  const startMs = performance.now() - broker.readyMs;
  const client = await WireClient.open(broker.port);
  await client.createTopic(TOPIC, 1);
  client.close();
  return { startMs, bootstrap: broker.bootstrap, close: () => broker.discard() };
}

/** Measures the time from exec to a new group's first record. Returns whether a record arrived in time. */
async function measureFirstRecord(bench, report, kind, name) {
  const [command, args] = CLIENTS[name]();
  const client = runClient(command, args, { hasInput: true });
  await client.ready;
  const server = await openServer(bench, kind);
  const timer = setTimeout(client.stop, FIRST_RECORD_MS_MAX);
  try {
    client.tell(`${server.bootstrap}\n`);
    // The client prints the time at which it received the record, in ms since the epoch.
    const gotMs = Number(await client.finished) - performance.timeOrigin;
    const label = `exec to the first record of a new group, ${name}`;
    report.add(kind, label, 'ms', gotMs - server.startMs, GOAL);
    return true;
  } catch (error) {
    bench.progress(`${kind}, ${name}: ${error.message}`);
    report.note(`${name} gets no record from ${kindNames[kind]}.`);
    return false;
  } finally {
    clearTimeout(timer);
    await server.close();
  }
}

/** Runs test files with Node's test runner, which starts one process per file. `broker` configures with-broker.js. */
export async function runFiles(bench, count, broker) {
  const directory = bench.newDirectory('files');
  mkdirSync(directory, { recursive: true });
  const used = join(tests, 'with-broker.js');
  const files = Array.from({ length: count }, (_, index) => join(directory, `${index}.test.mjs`));
  for (const file of files) writeFileSync(file, `import ${JSON.stringify(used)};\n`);
  const env = { ...ENVIRONMENT, ...broker };
  const startMs = performance.now();
  const args = ['--test', '--test-concurrency=2', '--test-reporter=dot', ...files];
  const child = new Child(process.execPath, args, { env, stdio: ['ignore', 'ignore', 'inherit'] });
  let peakMegabytes = 0;
  while (child.isRunning) {
    peakMegabytes = Math.max(peakMegabytes, treeMegabytes(child.pid));
    await Promise.race([child.ended, sleep(SAMPLE_MS)]);
  }
  if (child.exitCode !== 0)
    throw new Error(`test files with ${JSON.stringify(broker)} ended with ${child.exitCode}`);
  return { seconds: (performance.now() - startMs) / 1000, peakMegabytes };
}

/** Returns the environment of with-broker.js for each kind that can run in a test file. */
function findTestBrokers(kinds) {
  const library = pathToFileURL(join(root, 'dist', 'bundle', 'testing.js')).href;
  const brokers = new Map();
  for (const kind of kinds) {
    if (kind === 'odradek') brokers.set(kind, { LIBRARY: library });
    if (PROGRAMS.includes(kind)) brokers.set(kind, { PROGRAM: driverPath(kind) });
  }
  return brokers;
}

async function measureFiles(bench, report, brokers, count) {
  const label = `${FILES} test files with a broker each`;
  const without = await runFiles(bench, count, {});
  const scale = FILES / count;
  report.add('odradek', `${FILES} test files without a broker`, 's', without.seconds * scale);
  for (const [kind, broker] of brokers) {
    const { seconds, peakMegabytes } = await runFiles(bench, count, broker);
    const added = (seconds - without.seconds) * scale;
    report.add(kind, `${label}: time added to the run`, 's', added);
    report.add(kind, `${label}: peak memory of all processes`, 'MB', peakMegabytes);
  }
}

function chooseKinds({ kinds, isFull }) {
  if (kinds.length === 1) return kinds;
  return ['odradek', 'kafka', 'kfake', ...(isFull ? ['mock'] : [])];
}

export async function run(bench) {
  const kinds = chooseKinds(bench);
  const report = bench.report('suite', 'the cost in a test suite', kinds);
  const rounds = bench.rounds(5);
  const count = bench.isQuick ? 4 : bench.isFull ? FILES : FILES_PER_ROUND;
  const testBrokers = findTestBrokers(kinds);
  for (const broker of testBrokers.values()) await runFiles(bench, 1, broker);
  /** The pairs of broker and client that got no record. They are skipped in later rounds. */
  const silent = new Set();
  for (let round = 0; round < rounds; round++) {
    bench.progress(`round ${round + 1} of ${rounds}`);
    await measureFiles(bench, report, testBrokers, count);
    if (bench.isFull) {
      measureImport(report);
      measureStarts(report);
    }
    for (const name of bench.isFull ? Object.keys(CLIENTS) : ['kafkajs']) {
      for (const kind of kinds) {
        const pair = `${kind} ${name}`;
        if (silent.has(pair)) continue;
        if (!(await measureFirstRecord(bench, report, kind, name))) silent.add(pair);
      }
    }
  }
  const scaled = count === FILES ? '' : `, and its times are scaled to ${FILES} files`;
  report.note(
    `Each test file sends ten records with kafkajs. A round runs ${count} files, two at a time${scaled}. ` +
      "One file runs before the first round, and saves Odradek's code cache.",
  );
  return report;
}
