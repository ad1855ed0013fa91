// Runs a relay with each classic mistake under `odradek run`. The broker must name the mistake within ten seeds, and must
// find nothing in the correct relay.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launcher } from '../../../support/process/odradek.js';
import { run } from '../../../support/run.js';
import { tryCase } from '../run-case.js';

const records = Array.from({ length: 20 }, (_, at) => ({
  key: `order-${at}`,
  value: 'a',
  partition: at % 2,
}));
const TOPICS = { orders: { partitions: 2, records }, bills: {}, unbilled: {} };
/** Each mistake, its finding, and the kind of fault that it needs. */
const MISTAKES = [
  ['too-far', 'commitAhead'],
  ['one-behind', 'commitBehind'],
  ['out-of-order', 'commitBackwards'],
  ['revoked', 'commitNotOwned', 'secondMember'],
  ['commit-first', 'outputMissing', 'killWorker'],
  ['ignored-error', 'sendErrorIgnored', 'failWrite'],
  ['no-flush', 'notFlushed', 'slowAck'],
];
const FAULTS = ['failWrite', 'secondMember', 'redeliver', 'slowAck', 'killWorker'];

/** Returns the JSON report of a run that has exited with 0. */
async function runRelay(relay, fault, options) {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-mistakes-'));
  const topics = join(directory, 'topics.json');
  writeFileSync(topics, JSON.stringify(TOPICS));
  const mode = fault === undefined ? ['--audit'] : ['--chaos', '--inject', fault];
  const worker = [
    '--worker',
    relay.map((it) => `"${it}"`).join(' '),
    '--expect-keys',
    'orders:bills',
  ];
  const command = fault === 'killWorker' ? [...worker, '--', 'true'] : ['--', ...relay];
  try {
    const words = [launcher, 'run', '--json', '--topics', topics, ...mode, ...options, ...command];
    const output = await run(process.execPath, words);
    return JSON.parse(output.split('\n').findLast((line) => line.startsWith('{')));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** The finding is accepted, which spares the repetitions of a failure. */
async function findMistake(relay, [mistake, kind, fault]) {
  for (let seed = 2; seed < (fault === undefined ? 3 : 12); seed++) {
    const options = ['--accept', kind, ...(fault === undefined ? [] : ['--seed', `${seed}`])];
    const { accepted } = await runRelay([...relay, mistake], fault, options);
    if (accepted.length > 0) return accepted[0].sentence;
  }
  assert.fail(`no run has found ${kind}`);
}

async function passTenSeeds(relay, fault) {
  const options = ['--seed', '1', '--runs', '10', '--fail-on', 'risk,untested'];
  const { chaos } = await runRelay([...relay, 'none'], fault, options);
  const { length } = chaos.runs.filter(({ faults }) => faults.some((it) => !it.isIncomplete));
  return `${length} seeds reached the relay`;
}

/** Defines the short form, and a suite for each client. `python` returns the interpreter's path once it is installed. */
export function mistakeSuites({ python }) {
  const suite = (name, needs, relay, mistakes, faults) => {
    const run = async (context) => {
      const cases = [
        ...mistakes.map((it) => [it[0], () => findMistake(relay(), it)]),
        ...faults.map((it) => [`correct-${it}`, () => passTenSeeds(relay(), it)]),
      ];
      for (const [title, check] of cases) await tryCase(context, title, check);
    };
    return { name, needs, waits: true, targets: ['odradek'], run };
  };
  const kafkajs = () => [process.execPath, 'node/relay.js'];
  return [
    suite(
      'mistakes',
      [],
      kafkajs,
      MISTAKES.filter(([, , fault]) => fault !== undefined),
      [],
    ),
    suite('mistakes-kafkajs', [], kafkajs, MISTAKES, FAULTS),
    suite(
      'mistakes-librdkafka',
      ['python'],
      () => [python(), 'python/relay.py'],
      [...MISTAKES, ['auto-commit', 'outputMissing', 'killWorker']],
      FAULTS,
    ),
  ];
}
