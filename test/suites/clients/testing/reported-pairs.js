// Twelve pairs of a buggy and a corrected program, each after a public report of an application that lost or doubled
// records, or got stuck. The reports were chosen without regard to what `odradek run --check` can find, so the pairs
// measure it: do not replace one, or adapt it to the check.
//
// Each program cites its report. The clients keep their defaults, except that they read from the earliest offset, and
// that some commit manually. A program's three ordinary tests pass in both versions. Its regression test, which runs only
// with the argument `regression`, provokes the bug, and so proves that the versions differ.
import assert from 'node:assert/strict';
import { launcher } from '../../../support/process/odradek.js';
import { run } from '../../../support/run.js';
import { tryCase } from '../run-case.js';

const TIMEOUT_MS = 180_000;
const CHECK_TIMEOUT_MS = 900_000;
/** The programs' names, by language. */
const REPORTED = {
  node: ['failed-handler', 'off-by-one'],
  python: [
    'queue-full',
    'no-delivery-report',
    'out-of-order-store',
    'commit-on-receive',
    'tombstone',
  ],
  go: ['consume-once', 'last-commit', 'read-error', 'stays-paused', 'unflushed-shutdown'],
};
/**
 * Further pairs, which were written for bugs that a check can miss: a repeat in a later test, a retriable write error, an
 * outbox, a crash, a database's error, a record that cannot be parsed, and the last test of a long suite. In
 * `awaited-event`, the check's own timing makes the test fail, which must not count against the corrected version. In
 * `monitored-input`, a test's group reads the input too.
 */
const HIDDEN = {
  node: [
    'shared-consumer',
    'seen-before-send',
    'charge-and-bill',
    'awaited-event',
    'monitored-input',
    'kafkajs-bad-record',
  ],
  python: [
    'outbox',
    'buffered-rows',
    'skips-refused',
    'confluent-bad-record',
    'aiokafka-bad-record',
  ],
  go: ['franz-bad-record', 'sarama-bad-record', 'dropped-batch'],
};

const BAD_RECORD = { fails: 'consumerStuck', inject: 'badRecord' };
/**
 * What `--check` says about each buggy program: the finding with which it `fails`, the question that it `asks`, or the
 * entry of `neverTried` that `names` the gap which hides the bug. It finds no bug in the other versions.
 */
const VERDICTS = {
  'failed-handler': { names: 'ownError' },
  'off-by-one': { names: 'restart' },
  'queue-full': { names: 'outage' },
  'no-delivery-report': { asks: 'writeNotRetried' },
  'out-of-order-store': { names: 'crash' },
  'commit-on-receive': { names: 'crash' },
  tombstone: { names: 'noGroup' },
  'consume-once': { fails: 'consumerStuck' },
  'last-commit': { names: 'noCommit' },
  'read-error': { fails: 'consumerStuck' },
  'stays-paused': { names: 'ownError' },
  'unflushed-shutdown': { fails: 'notFlushed' },
  'shared-consumer': { fails: 'notIdempotent', inject: 'redeliver' },
  'seen-before-send': { fails: 'sendErrorIgnored', inject: 'failWrite' },
  'charge-and-bill': { fails: 'notIdempotent', inject: 'redeliver' },
  'awaited-event': { fails: 'notIdempotent', inject: 'redeliver' },
  'monitored-input': { fails: 'sendErrorIgnored', inject: 'failWrite' },
  outbox: { asks: 'writeNotRetried', inject: 'failWrite' },
  'dropped-batch': { fails: 'sendErrorIgnored' },
  'kafkajs-bad-record': BAD_RECORD,
  'confluent-bad-record': BAD_RECORD,
  'aiokafka-bad-record': BAD_RECORD,
  'franz-bad-record': BAD_RECORD,
  'sarama-bad-record': BAD_RECORD,
};

/** A bad record has two corrections: `corrected` skips it, and `dead-letters` writes it to the topic `parked`. */
function versionsOf(name) {
  if (name === 'monitored-input') return ['buggy', 'corrected', 'uncommitted'];
  return ['buggy', 'corrected', ...(name.endsWith('-bad-record') ? ['dead-letters'] : [])];
}

function runOnPlainBroker(command, exitCode) {
  const options = { exitCode, timeoutMs: TIMEOUT_MS };
  return run(process.execPath, [launcher, 'run', '--', ...command], options);
}

async function validate(program, name, version) {
  const command = [...program, name, version];
  await runOnPlainBroker(command, 0);
  await runOnPlainBroker([...command, 'regression'], version === 'buggy' ? 1 : 0);
}

async function check(program, name, version) {
  const { fails, asks, names, inject } = VERDICTS[name];
  const isBuggy = version === 'buggy';
  const words = ['run', '--check', '--json', ...(inject ? ['--inject', inject] : [])];
  const output = await run(
    process.execPath,
    [launcher, ...words, '--', ...program, name, version],
    {
      exitCode: isBuggy && fails ? 1 : 0,
      timeoutMs: CHECK_TIMEOUT_MS,
    },
  );
  const report = JSON.parse(output.split('\n').findLast((it) => it.startsWith('{')));
  if (!isBuggy) assert.equal(report.check.verdict, 'noBugFound', output);
  else if (names)
    assert.ok(
      report.check.neverTried.some(({ id }) => id === names),
      output,
    );
  else
    assert.ok(
      report.risks.some((it) => it.kind === (fails ?? asks) && it.fails === !asks),
      output,
    );
}

function defineSuites(prefix, namesByLanguage, programs) {
  return Object.entries(namesByLanguage).map(([language, names]) => ({
    name: `${prefix}-${language}`,
    needs: [language],
    waits: true,
    targets: ['odradek'],
    async run(context) {
      for (const name of names) {
        for (const version of versionsOf(name)) {
          const cases = [[`${name}-${version}`, validate]];
          if (name in VERDICTS) cases.push([`${name}-${version}-check`, check]);
          for (const [title, test] of cases)
            await tryCase(context, title, () => test(programs[language](), name, version));
        }
      }
    },
  }));
}

/** Defines a suite for each table and language. */
export function reportedSuites({ python, go }) {
  return [
    ...defineSuites('reported', REPORTED, {
      node: () => [process.execPath, 'node/reported.js'],
      python: () => [python(), 'python/reported.py'],
      go: () => [go('reported')],
    }),
    ...defineSuites('hidden', HIDDEN, {
      node: () => [process.execPath, 'node/hidden-bugs.js'],
      python: () => [python(), 'python/hidden_bugs.py'],
      go: () => [go('reported')],
    }),
  ];
}
