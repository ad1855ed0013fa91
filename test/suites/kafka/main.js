// Runs Apache Kafka's own integration tests against Odradek in strict mode. It needs Java 17 to 23, and Maven. The short
// form runs the tests in sample.txt. test/support/suite.js has the options, besides these:
//
//   --target odradek|kafka   the brokers. Apache Kafka shows whether a test can pass in this harness at all
//   --workers N              the number of tests that run at once
//   --attempts N             how often a test may run. Default: 3, because many depend on timing; Kafka's CI repeats them too
//   --logs DIR               keeps the configs and logs of each failed attempt in this directory
import { readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { CURRENT_KAFKA } from '../../support/kafka-releases.js';
import { temporaryDirectory } from '../../support/run.js';
import { parseOptions, runSuite, selectByPattern } from '../../support/suite.js';
import { isExpectedFailure, readExclusions } from './exclusions.js';
import { install, maven } from './install.js';
import { WORKERS_MAX, Worker } from './worker.js';

const options = parseOptions({
  target: { type: 'string', default: 'odradek' },
  workers: { type: 'string' },
  attempts: { type: 'string', default: '3' },
  logs: { type: 'string' },
});
const { target } = options;
const jobs = Number(options.workers ?? (options.all ? 8 : 3));
if (!['odradek', 'kafka'].includes(target)) throw new Error('--target is odradek or kafka');
if (!(jobs >= 1 && jobs <= WORKERS_MAX)) throw new Error(`--workers is 1 to ${WORKERS_MAX}`);

// The list of the cases comes from the jars, so even `--list` installs them.
const classPathByName = new Map(
  (await install()).map(({ name, classPaths }) => [name, classPaths[target]]),
);
const names = [...classPathByName.keys()];
const exclusions = readExclusions();
const sample = readFileSync(join(import.meta.dirname, 'sample.txt'), 'utf8').match(/^\w\S*/gm);
const logs = resolve(options.logs ?? temporaryDirectory('logs'));
const settings = { target, logs };
const idleWorkers = Array.from({ length: jobs }, (_, index) => new Worker(index, settings));
/** The number of tests that passed, and of those that failed for each listed kind of reason. */
const verdicts = new Map();

async function runOnce(name, attempt) {
  const worker = idleWorkers.pop();
  const logDirectory = join(logs, `${name.replace(/.*\./, '').replace('#', '.')}-${attempt}`);
  try {
    const outcome = await worker.run(name, classPathByName.get(name), logDirectory);
    // Neither another attempt nor an exclusion excuses a crash.
    if (outcome.crashes.length > 0) throw new Error(outcome.crashes.join('; '));
    if (outcome.failures.length === 0) rmSync(logDirectory, { recursive: true, force: true });
    return outcome;
  } finally {
    idleWorkers.push(worker);
  }
}

/** Prints the reason and returns if the test gets another attempt, and otherwise fails its case. */
function repeatOrFail(name, reason, mayRepeat) {
  const line = reason.replace(/\s+/g, ' ').replace(/^(.{400}).*(.{200})$/, '$1 … $2');
  if (!mayRepeat) throw Object.assign(new Error(), { stack: line });
  console.log(`repeating ${name}: ${line}`);
}

async function expectPass(name) {
  for (let attempt = 1; ; attempt++) {
    const { passed, failures, unsupported } = await runOnce(name, attempt);
    if (failures.length === 0) return passed > 0 ? 'passed' : 'disabled';
    const reason =
      unsupported.length > 0 ? `no stand-in for ${unsupported.join(', ')}` : failures[0];
    repeatOrFail(name, reason, unsupported.length === 0 && attempt < Number(options.attempts));
  }
}

async function expectFailure(name, { kind, expected }) {
  for (let attempt = 1; ; attempt++) {
    const { failures } = await runOnce(name, attempt);
    if (failures.length === 0)
      throw new Error(`the test passes: remove it from [${kind}] in exclusions.txt`);
    const other = failures.find((failure) => !isExpectedFailure(expected, failure));
    if (other === undefined) return kind;
    const reason = `exclusions.txt expects "${expected}", but the test fails with ${other}`;
    repeatOrFail(name, reason, attempt < Number(options.attempts));
  }
}

function caseOf(name) {
  const exclusion = exclusions.find(({ matcher }) => matcher.test(name));
  if (exclusion?.isRun === false) return [];
  const run = async () => {
    const isListed = exclusion !== undefined && target === 'odradek';
    const verdict = await (isListed ? expectFailure(name, exclusion) : expectPass(name));
    verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
  };
  return [{ name, run, isLong: !sample.some((it) => name.endsWith(`.${it}`)) }];
}

async function checkLists() {
  const stale = [
    ...exclusions
      .filter(({ matcher }) => !names.some((name) => matcher.test(name)))
      .map(({ pattern }) => pattern),
    ...sample.filter((it) => !names.some((name) => name.endsWith(`.${it}`))),
  ];
  if (stale.length > 0) throw new Error(`no test matches ${stale.join(', ')}`);
}

function tearDown() {
  for (const worker of idleWorkers) worker.stop();
  const counts = [...verdicts].map(([verdict, count]) => `${verdict}: ${count}`);
  console.log(`Apache Kafka has ${names.length} test methods. ${counts.join(', ')}`);
}

const cases = [
  { name: 'each line of exclusions.txt and sample.txt names a test', run: checkLists },
  { name: 'Checkstyle on the harness', run: () => maven(CURRENT_KAFKA, 'checkstyle:check') },
  ...names.flatMap(caseOf),
];
await runSuite({ cases: selectByPattern(cases, options), jobs, tearDown }, options);
