// Runs small programs with classic bugs under `odradek run --chaos`. Each must pass without faults and fail within ten
// seeds, and its corrected version must pass all ten.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { launcher } from '../../../support/process/odradek.js';
import { run } from '../../../support/run.js';
import { runCase, tryCase } from '../run-case.js';
import { mistakeSuites } from './mistakes.js';
import { verdictSuites } from './verdicts.js';

const TOPICS = ['--topic', 'orders', '--topic', 'bills'];

/** Runs `odradek run --chaos`, and returns its JSON report. */
async function runChaos(options, [command, args], exitCode) {
  const words = [
    launcher,
    'run',
    '--chaos',
    '--json',
    ...TOPICS,
    ...options,
    '--',
    command,
    ...args,
  ];
  const output = await run(process.execPath, words, { exitCode });
  return JSON.parse(output.split('\n').findLast((line) => line.startsWith('{'))).chaos;
}

/** `bugs` maps the name of each of the client's programs to the outcome that chaos must report for it. */
async function runChaosSuite(context, [command, args], bugs) {
  const tenSeeds = ['--seed', process.env['CHAOS_SEED'] ?? '1', '--runs', '10'];
  const cases = Object.entries(bugs).flatMap(([name, outcome]) => [
    [
      `${name}-buggy`,
      async () => {
        const { runs, failure } = await runChaos(tenSeeds, [command, [...args, name, 'buggy']], 1);
        assert.equal(runs[0].outcome, 'passed', 'the run without faults');
        assert.equal(failure.outcome, outcome);
        const failed = runs.filter((it) => it.outcome !== 'passed').map(({ seed }) => seed);
        const texts = failure.faults.map(({ text }) => text).join(' ');
        return `seeds ${failed}, repeated ${failure.repeated} of ${failure.repetitions}: ${texts}`;
      },
    ],
    [
      `${name}-fixed`,
      async () => {
        const { runs } = await runChaos(tenSeeds, [command, [...args, name, 'fixed']], 0);
        const counts = runs.slice(1).map(({ faults }) => faults.length);
        assert.equal(counts.length, 10);
        assert.ok(Math.min(...counts) > 0, 'every seed injects a fault');
        return `${Math.min(...counts)} to ${Math.max(...counts)} faults a run`;
      },
    ],
  ]);
  for (const [name, check] of cases) await tryCase(context, name, check);
}

/** Defines the short form, and a suite for each client. `python` and `go` return the paths of programs once these are installed. */
export function chaosSuites({ python, go }) {
  const suite = (client, needs, program, bugs) => {
    const run = (context) => runChaosSuite(context, program(), bugs);
    return { name: `chaos-${client}`, needs, waits: true, targets: ['odradek'], run };
  };
  return [
    { name: 'chaos', needs: [], targets: ['odradek'], run: runShortChaosSuite },
    suite('kafkajs', [], () => [process.execPath, ['node/chaos-programs.js']], {
      'retry-without-idempotence': 'doubled',
      'offset-reset-latest': 'lost',
      'auto-commit-with-async-work': 'failed',
    }),
    suite('librdkafka', ['python'], () => [python(), ['python/chaos_programs.py']], {
      'retries-off': 'lost',
      'commit-before-processing': 'failed',
      'offsets-outside-transaction': 'failed',
    }),
    suite('franz-go', ['go'], () => [go('chaos-programs'), []], {
      'without-acks': 'lost',
      'ignored-revocation': 'failed',
    }),
    ...mistakeSuites({ python }),
    ...verdictSuites({ python, go }),
  ];
}

/** The short form: one run with the fault that doubles a record. */
function runShortChaosSuite(context) {
  const program = [join('node', 'chaos-programs.js'), 'retry-without-idempotence', 'buggy'];
  return runCase(context, 'a-lost-acknowledgement', async () => {
    const options = ['--seed', '7', '--faults', 'write-1-1'];
    const { failure } = await runChaos(options, [process.execPath, program], 1);
    assert.equal(failure.outcome, 'doubled');
    assert.deepEqual(
      failure.faults.map(({ text }) => text),
      [
        'The broker handled the 1st write of client shop to orders, but the acknowledgement was lost.',
      ],
    );
  });
}
