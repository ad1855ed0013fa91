// Runs the black-box suites: real clients over TCP. Each suite gets a new broker, and prints `ok SUITE CASE` or `FAILED SUITE
// CASE: reason` for every case. test/support/suite.js has the options, besides these:
//
//   --suite NAME            run one suite; the option can be repeated. `--case` selects among its cases
//   --target kafka          run the same cases against Apache Kafka
//   --count N               the number of records that each client produces
//   --jobs N                the number of suites that run at once. Default: 3, because they mostly wait
//   --keep                  keep the data directories
//   --record                record each broker's inputs, and replay them
//   --record-megabytes N    with a size limit that rotates the recording often
//
// Every client produces the same records, and each partition must contain exactly these, in order. For record `i` of
// `COUNT`:
// - The partition is `i % 3`, if the client allows choosing it.
// - The value is null, empty or non-ASCII text if `i % 11` is 0, 1 or 2. Otherwise it is `value i `, followed by
//   `abcdefghij` repeated `i % 10` times.
// - The key is `key-i`, or null if `i % 7 == 0` and the value is not null.
// - Every fifth record has the headers `number=i` and `empty=`.
//
// A client that cannot send null sends empty keys and values instead.
import { mkdtempSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { CURRENT_KAFKA } from '../../support/kafka-releases.js';
import { startTarget } from '../../support/process/target.js';
import { run } from '../../support/run.js';
import { parseOptions, runSuite, selectByName } from '../../support/suite.js';
import { suites } from './suites.js';

const SUITE_TIMEOUT_MS = 480_000;

const options = parseOptions({
  target: { type: 'string', default: 'odradek' },
  suite: { type: 'string', multiple: true },
  count: { type: 'string' },
  jobs: { type: 'string', default: '3' },
  keep: { type: 'boolean', default: false },
  record: { type: 'boolean', default: false },
  'record-megabytes': { type: 'string' },
});
const isShortForm = !options.all && options.suite === undefined;

// The suites name their programs by paths that are relative to this folder.
process.chdir(import.meta.dirname);
process.env['CLIENTS_CACHE'] ??= join(homedir(), '.cache', 'odradek-clients');
if (options.record) process.env['RECORD'] = options['record-megabytes'] ?? '';
if (options.all) {
  process.env['KILLS'] ??= '3';
  process.env['PROTOC_FULL'] ??= '1';
}

/** Runs a suite's program, and reports its case lines. Its other output is shown only if a case failed. */
async function runProgram(context, command, args = [], environment = {}) {
  let hasPassed = true;
  const otherLines = [];
  const onLine = (line) => {
    if (!/^(ok|FAILED) /.test(line)) return void otherLines.push(line);
    hasPassed &&= line.startsWith('ok ');
    context.report(line);
  };
  const env = {
    SUITE: context.suite,
    BOOTSTRAP: context.server?.bootstrap ?? '',
    COUNT: context.count,
    CASE: context.pattern,
    DIRECTORY: context.directory,
    ...environment,
  };
  await run(command, args, { env, timeoutMs: context.timeoutMs, onLine }).catch((error) =>
    onLine(`FAILED ${context.suite} program: ${error.message}`),
  );
  if (!hasPassed) console.log(otherLines.slice(-60).join('\n'));
  return hasPassed;
}

/** Runs the programs of a suite that needs nothing but one broker. */
async function runAgainstBroker(suite, context) {
  const data = join(context.directory, 'data');
  context.server = await startTarget(options.target, data, { configs: suite.configs });
  let hasPassed = await context.runProgram(...suite.program());
  if (suite.nextProgram)
    hasPassed = (await context.runProgram(...suite.nextProgram())) && hasPassed;
  if (!hasPassed) console.log(`the end of the broker's log:\n${context.server.logTail()}`);
}

async function runClientSuite(suite, totals) {
  const directory = mkdtempSync(join(tmpdir(), `odradek-${suite.name}-`));
  const context = {
    suite: suite.name,
    target: options.target,
    kafkaVersion: suite.kafkaVersion ?? CURRENT_KAFKA,
    count: options.count ?? (isShortForm ? '10000' : '100000'),
    isShortForm,
    pattern: options.case ?? '',
    directory,
    timeoutMs: suite.timeoutMs ?? SUITE_TIMEOUT_MS,
    report(line) {
      totals[line.startsWith('ok ') ? 'passed' : 'failed']++;
      console.log(line);
    },
    runProgram: (...rest) => runProgram(context, ...rest),
  };
  try {
    await (suite.run ? suite.run(context) : runAgainstBroker(suite, context));
  } finally {
    await context.server?.stop().catch((error) => {
      context.report(`FAILED ${suite.name} broker: ${error.message}\n${context.server.logTail()}`);
    });
    if (!options.keep) rmSync(directory, { recursive: true, force: true });
  }
  // A suite that ran nothing must not look like one that passed.
  if (options.case === undefined && totals.passed + totals.failed === 0)
    throw new Error('no case ran');
}

/** Installs what the suites need, one step of `prepare.sh` at a time. */
async function prepare(cases) {
  // The `java` step also installs Apache Kafka itself.
  const steps = [
    ...(options.target === 'kafka' ? ['java'] : []),
    ...cases.flatMap(({ needs }) => needs),
  ];
  for (const step of new Set(steps)) {
    const startMs = performance.now();
    await run('bash', ['prepare.sh', step]);
    console.log(`prepared ${step} (${Math.round((performance.now() - startMs) / 1000)} s)`);
  }
}

const cases = suites
  .filter(({ targets }) => targets?.includes(options.target) ?? true)
  .map((suite) => ({
    ...suite,
    countsTests: true,
    run: (totals) => runClientSuite(suite, totals),
  }));
await runSuite(
  { cases: selectByName(cases, options.suite, options), jobs: Number(options.jobs), prepare },
  options,
);
