// Twelve pairs of a buggy and a corrected program, each after a public report of an application that lost or doubled
// records, or got stuck. The reports were chosen without regard to what `odradek run --check` can find, so the pairs
// measure it: do not replace one, or adapt it to the check.
//
// Each program cites its report. The clients keep their defaults, except that they read from the earliest offset, and
// that some commit manually. A program's three ordinary tests pass in both versions. Its regression test, which runs only
// with the argument `regression`, provokes the bug, and so proves that the versions differ.
import { run } from '../../support/run.js';
import { runCase } from './quorum.js';
import { launcher } from './target.js';

const TIMEOUT_MS = 180_000;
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
 * outbox, a crash, a database's error, and a record that cannot be parsed.
 */
const HIDDEN = {
  node: ['shared-consumer', 'seen-before-send', 'charge-and-bill', 'kafkajs-bad-record'],
  python: [
    'outbox',
    'buffered-rows',
    'skips-refused',
    'confluent-bad-record',
    'aiokafka-bad-record',
  ],
  go: ['franz-bad-record', 'sarama-bad-record'],
};

/** A bad record has two corrections: `corrected` skips it, and `dead-letters` writes it to the topic `parked`. */
function versionsOf(name) {
  return ['buggy', 'corrected', ...(name.endsWith('-bad-record') ? ['dead-letters'] : [])];
}

function runOnPlainBroker(command, exitCode) {
  const options = { cwd: import.meta.dirname, exitCode, timeoutMs: TIMEOUT_MS };
  return run(process.execPath, [launcher, 'run', '--', ...command], options);
}

async function validate(program, name, version) {
  const command = [...program, name, version];
  await runOnPlainBroker(command, 0);
  await runOnPlainBroker([...command, 'regression'], version === 'buggy' ? 1 : 0);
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
          const title = `${name}-${version}`;
          if (!new RegExp(context.pattern).test(title)) continue;
          await runCase(context, title, () => validate(programs[language](), name, version)).catch(
            ({ message }) => context.report(`FAILED ${context.suite} ${message}`),
          );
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
