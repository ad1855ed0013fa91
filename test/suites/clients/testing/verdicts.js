// Runs pairs of a buggy and a corrected program under `odradek run --check`, which must be red for the first and green for
// the second. The clients keep their default timeouts, retries and assignors.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launcher } from '../../../support/process/odradek.js';
import { run } from '../../../support/run.js';
import { tryCase } from '../run-case.js';
import { reportedSuites } from './reported-pairs.js';

const RUNS_MAX = 18;
const TIMEOUT_MS = 600_000;
export const records = Array.from({ length: 10 }, (_, at) => ({
  key: `order-${at}`,
  value: '10',
  partition: at % 2,
}));
/** The language, the program, its role, and the finding. The first six are tests with one record. */
export const PAIRS = [
  ['node', 'counter', 'test', 'notIdempotent'],
  ['python', 'counter', 'test', 'notIdempotent'],
  ['go', 'sarama-counter', 'test', 'notIdempotent'],
  ['go', 'franz-counter', 'test', 'notIdempotent'],
  ['python', 'journal', 'test', 'sendErrorIgnored'],
  ['python', 'unchecked', 'test', 'sendErrorIgnored'],
  ['node', 'no-flush', 'test', 'notFlushed'],
  ['node', 'revoked', 'relay', 'commitNotOwned'],
  ['python', 'auto-commit', 'relay', 'outputMissing'],
  ['python', 'ledger', 'worker', 'resultMissing'],
  ['go', 'goroutines', 'relay', 'outputMissing'],
  ['go', 'read-message', 'relay', 'outputMissing'],
  ['python', 'until-complete', 'test', 'notIdempotent'],
  ['node', 'router', 'test', 'sendErrorIgnored'],
  ['python', 'batches', 'test', 'notIdempotent'],
];

export function commandOf(program, name, role, version) {
  if (role === 'test') return ['--', ...program, name, version];
  const worker = ['--worker', [...program, name, version].map((it) => `"${it}"`).join(' ')];
  if (role === 'relay') return [...worker, '--expect-keys', 'orders:bills', '--', 'true'];
  return [...worker, '--', ...program, `${name}-test`, version];
}

/** Returns the output and the report of a check, which must fail exactly for a buggy program. */
async function check(program, name, role, version, options = []) {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-verdicts-'));
  const topics = join(directory, 'topics.json');
  const orders = role === 'test' ? {} : { partitions: 2, records };
  writeFileSync(topics, JSON.stringify({ orders, bills: {}, journal: {}, parked: {} }));
  const words = [launcher, 'run', '--check', '--json', '--topics', topics, ...options];
  const output = await run(
    process.execPath,
    [...words, ...commandOf(program, name, role, version)],
    {
      env: { LEDGERS: directory },
      exitCode: version === 'buggy' ? 1 : 0,
      timeoutMs: TIMEOUT_MS,
    },
  ).finally(() => rmSync(directory, { recursive: true }));
  return { output, ...JSON.parse(output.split('\n').findLast((it) => it.startsWith('{'))) };
}

async function judge(program, [, name, role, kind], version) {
  const { output, losses, risks, chaos } = await check(program, name, role, version);
  const covered = chaos.points.filter((it) => it.isCovered);
  if (version === 'buggy')
    assert.ok(
      [...losses, ...risks].some((it) => it.kind === kind && it.fails),
      output,
    );
  else if (name === 'until-complete') {
    // The program stops reading before a repeat or a rebalance reaches it. The check cannot tell whether a test should retry
    // its own refused input, so it reports that point as the risk `writeNotRetried`.
    const kinds = covered.map((it) => it.kind).sort();
    assert.deepEqual(kinds, [...Array(3).fill('rollingRestart'), 'slowAck'], output);
    assert.ok(
      risks.some((it) => it.kind === 'writeNotRetried'),
      output,
    );
  } else assert.ok(covered.length > chaos.points.length / 2, output);
  assert.ok(chaos.runs.length <= RUNS_MAX, output);
  return `${covered.length} of ${chaos.points.length} points in ${chaos.runs.length} runs`;
}

/** librdkafka fetches the records twice, but the handler gets them once. */
async function judgeUnseenRepeat(program) {
  const options = ['--inject', 'redeliver'];
  const { output, chaos } = await check(program, 'whole-batch', 'test', 'corrected', options);
  assert.deepEqual(
    chaos.points.map((it) => it.isCovered),
    [false],
    output,
  );
}

/** Defines the short form, and a suite for each language. */
export function verdictSuites({ python, go }) {
  const programs = {
    node: () => [process.execPath, 'node/pairs.js'],
    python: () => [python(), 'python/pairs.py'],
    go: () => [go('pairs')],
  };
  const suite = (name, language, pairs) => {
    const cases = pairs.flatMap((pair) =>
      ['buggy', 'corrected'].map((version) => [
        `${pair[1]}-${version}`,
        (program) => judge(program, pair, version),
      ]),
    );
    if (language === 'python') cases.push(['unseen-repeat', judgeUnseenRepeat]);
    const run = async (context) => {
      for (const [title, test] of cases)
        await tryCase(context, title, () => test(programs[language]()));
    };
    return {
      name,
      needs: language === 'node' ? [] : [language],
      waits: true,
      targets: ['odradek'],
      run,
    };
  };
  return [
    suite('verdicts', 'node', PAIRS.slice(0, 1)),
    ...reportedSuites({ python, go }),
    ...Object.keys(programs).map((it) =>
      suite(
        `verdicts-${it}`,
        it,
        PAIRS.filter(([language]) => language === it),
      ),
    ),
  ];
}
