// Checks the hints of `odradek run` and of failure reports with the libraries that the unit tests lack.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Program } from '../../../support/process/program.js';
import { root, run } from '../../../support/run.js';
import { until } from '../../../support/until.js';
import { go, python } from '../installed.js';
import { tryCase } from '../run-case.js';

const KAFKAS_RESPONSES = ['--strict', '--short-waits'];
const timeoutMs = 120_000;

/** Each call's name in the line, or null if it succeeds on Apache Kafka 4.4.0. */
const CALLS = {
  'kafka-go-writer': "kafka-go's WriteMessages",
  'kafka-go-group': "kafka-go's Reader with a GroupID",
  'kafka-go-offsets': "kafka-go's Client.OffsetFetch",
  'kafka-go-dial-leader': null,
  'sarama-producer': null,
  'franz-go-producer': null,
  'aiokafka-offsets': "aiokafka's list_consumer_group_offsets()",
  'aiokafka-consumer': null,
  'kafka-python-offsets': "kafka-python's list_group_offsets()",
  'kafka-python-consumer': null,
  'confluent-producer': null,
};

/**
 * The number of strict runs of which one must fail. kafka-go ignores the error of FindCoordinator, and sends OffsetFetch to any
 * broker. Its call therefore succeeds even in strict mode if a busy machine delays that request until the offsets topic exists.
 */
const ATTEMPTS_BY_CALL = { 'kafka-go-offsets': 10 };

/** `readers` are the programs of ready.js, whose members start at the end of the log. */
export async function runHintsSuite(context, readers) {
  for (const [call, name] of Object.entries(CALLS))
    await tryCase(context, call, () => checkCall(call, name));
  for (const reader of readers)
    await tryCase(context, `${reader[0]}-skips`, () => checkSkips(reader));
}

function runCall(call, options, exitCode) {
  const isGo = /^(?:kafka-go|sarama|franz-go)-/.test(call);
  const command = isGo ? [go('first-calls')] : [python(), 'python/first_calls.py'];
  const args = [join(root, 'bin', 'odradek.js'), 'run', ...options, '--', ...command, call];
  return run(process.execPath, args, { exitCode, timeoutMs });
}

async function checkCall(call, name) {
  const output = await runCall(call, [], 0);
  if (name === null) {
    assert.doesNotMatch(output, /^odradek:/m);
    return;
  }
  assert.ok(output.includes(`used ${name}`), output);
  await expectFailure(call, ATTEMPTS_BY_CALL[call] ?? 1);
  const topicOption = /--topic \w+/.exec(output)?.[0].split(' ');
  if (topicOption !== undefined) await runCall(call, [...KAFKAS_RESPONSES, ...topicOption], 0);
}

function expectFailure(call, attempts) {
  return runCall(call, KAFKAS_RESPONSES, 1).catch((error) => {
    if (attempts === 1 || !error.message.includes(': ended with 0\n')) throw error;
    return expectFailure(call, attempts - 1);
  });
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
