// Checks the hints of `odradek run` and of failure reports with the libraries that the unit tests lack.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Program } from '../../../support/process/program.js';
import { root, run } from '../../../support/run.js';
import { until } from '../../../support/until.js';
import { go, python } from '../installed.js';
import { tryCase } from '../run-case.js';
import { runServiceHints } from './service-hints.js';

const timeoutMs = 120_000;

/** Whether each call succeeds on an Apache Kafka 4.4.0 that has been running, and lacks the topic. */
const CALLS = {
  'kafka-go-writer': false,
  'kafka-go-group': false,
  'kafka-go-offsets': true,
  'kafka-go-dial-leader': true,
  'sarama-producer': true,
  'franz-go-producer': true,
  'aiokafka-offsets': true,
  'aiokafka-consumer': true,
  'kafka-python-offsets': true,
  'kafka-python-consumer': true,
  'confluent-producer': true,
};

/** `readers` are the programs of ready.js, whose members start at the end of the log. */
export async function runHintsSuite(context, readers) {
  for (const [call, succeeds] of Object.entries(CALLS))
    await tryCase(context, call, () => checkCall(call, succeeds));
  for (const reader of readers)
    await tryCase(context, `${reader[0]}-skips`, () => checkSkips(reader));
  await runServiceHints(context);
}

function runCall(call, options, exitCode) {
  const isGo = /^(?:kafka-go|sarama|franz-go)-/.test(call);
  const command = isGo ? [go('first-calls')] : [python(), 'python/first_calls.py'];
  const args = [join(root, 'bin', 'odradek.js'), 'run', ...options, '--', ...command, call];
  return run(process.execPath, args, { exitCode, timeoutMs });
}

async function checkCall(call, succeeds) {
  const output = await runCall(call, [], succeeds ? 0 : 1);
  if (succeeds) {
    assert.doesNotMatch(output, /^odradek:/m);
    return;
  }
  for (const advised of ['--topic orders', '--override odradek.auto.create.immediate=true']) {
    assert.ok(output.includes(advised), output);
    await runCall(call, advised.split(' '), 0);
  }
}

/** Each group has one topic with its own name, and a record from before its members start. */
async function checkSkips([client, [command, args], types]) {
  const { startTestBroker } = await import('../../../../dist/testing/index.js');
  const groups = types.map((type) => `${client}-${type}`);
  const topics = Object.fromEntries(groups.map((it) => [it, { records: [{ value: 'a' }] }]));
  const kafka = await startTestBroker({ topics });
  const environment = { BOOTSTRAP: kafka.bootstrapServers };
  const program = new Program(client, [command, [...args, ...types]], environment);
  try {
    // A report has five lines. On a busy machine, it also counts the members that joined late.
    const isNamed = (group) => kafka.report().includes(`of ${group}-0 and skipped offset 0, `);
    const wanted = () => `a line for each of ${groups}: ${kafka.report()}`;
    await until(wanted, timeoutMs, () => groups.every(isNamed));
    assert.doesNotMatch(kafka.report(), /the last response|not exist/);
  } finally {
    await program.kill();
    await kafka.stop();
  }
}
