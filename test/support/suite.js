// The runner of every suite that does not run under vitest, and of CI itself. It prints `ok NAME` or `FAILED NAME: reason`
// for each case, and ends with `N passed, N failed`. Every suite takes these options:
//
//   --all            also run the long cases; without it, a suite runs its short form
//   --case PATTERN   run the cases whose names match, including long ones
//   --list           list the cases
//   --prepare        only install what the cases need
//
// This file imports only Node's modules, because it also runs before the build, and under Wine.
import { parseArgs } from 'node:util';

/**
 * @typedef {{ passed: number, failed: number }} Totals
 *
 * @typedef {Totals & { name: string, seconds: number }} Result
 *
 * @typedef {object} Case
 * @property {string} name
 * @property {(totals: Totals) => Promise<unknown>} run Fails by throwing. A case that runs several tests counts them in
 *   `totals`; any other case counts as one test.
 * @property {boolean} [countsTests] The case is no test itself, even if `--case` leaves it none to run.
 * @property {boolean} [isLong] The case runs only with `--all`, or when it is selected by name.
 * @property {boolean} [isExclusive] No other case runs at the same time.
 * @property {string[]} [after] The case does not start while one of these earlier cases runs.
 * @property {string} [lock] Cases with the same lock run one after the other. Later cases overtake those that wait.
 *
 * @typedef {object} Suite
 * @property {Case[]} cases
 * @property {number} [jobs] The number of cases that run at once. Default: 1.
 * @property {(cases: Case[]) => Promise<unknown>} [prepare] Installs what the cases need. It is quick if that is done.
 * @property {() => Promise<unknown>} [setUp] Runs after `prepare`. If either fails, no case runs.
 * @property {(results: Result[]) => unknown} [tearDown] Runs last, also if `setUp` has failed.
 */

const OPTIONS = {
  all: { type: 'boolean', default: false },
  case: { type: 'string' },
  list: { type: 'boolean', default: false },
  prepare: { type: 'boolean', default: false },
};

/** Parses the command line: the options of every suite, and the suite's own. Exits with code 2 if it is invalid. */
export function parseOptions(own = {}) {
  const options = { ...OPTIONS, ...own };
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    return exitWithUsageError(`${error.message}\noptions: --${Object.keys(options).join(', --')}`);
  }
}

/** Returns the cases that `--case` and `--all` select. */
export function selectByPattern(cases, options) {
  if (options.case === undefined) return selectByName(cases, undefined, options);
  try {
    const pattern = new RegExp(options.case);
    return cases.filter(({ name }) => pattern.test(name));
  } catch (error) {
    return exitWithUsageError(`--case: ${error.message}`);
  }
}

/** Returns the cases with these names, or without names the cases of the short or full form. `--list` shows both. */
export function selectByName(cases, names, { all, list }) {
  if (names === undefined) return cases.filter(({ isLong }) => all || list || !isLong);
  const known = cases.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return cases.filter(({ name }) => names.includes(name));
  return exitWithUsageError(`unknown name "${unknown}": expected one of ${known.join(', ')}`);
}

/**
 * Runs the suite as the options say, and sets the exit code. A suite that ran no test fails.
 * @param {Suite} suite
 * @param {{ list: boolean, prepare: boolean }} options
 */
export async function runSuite({ cases, jobs = 1, prepare, setUp, tearDown }, options) {
  if (options.list) {
    for (const { name, isLong } of cases) console.log(isLong ? `${name} (with --all)` : name);
    return;
  }
  if (options.prepare) return void (await prepare?.(cases));
  const results = [];
  try {
    await prepare?.(cases);
    await setUp?.();
    await runCases(cases, jobs, results);
  } catch (error) {
    results.push({ name: 'set-up', seconds: process.uptime(), passed: 0, failed: 1 });
    console.log(`FAILED set-up: ${error.stack}`);
  } finally {
    await tearDown?.(results);
  }
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const failed = results.reduce((sum, result) => sum + result.failed, 0);
  if (passed + failed === 0) console.log('no test matches');
  console.log(`${passed} passed, ${failed} failed`);
  process.exitCode = failed > 0 || passed === 0 ? 1 : 0;
  // A failed case may have left a process or a server running. The handlers of `exit` end those.
  if (failed > 0) setTimeout(() => process.exit(), 1000).unref();
}

/** Adds the counts of a line `N passed, N failed` to `totals`. Returns false for any other line. */
export function addTotalsLine(totals, line) {
  const [, passed, failed] = /^(\d+) passed, (\d+) failed\r?$/.exec(line) ?? [];
  if (passed === undefined) return false;
  totals.passed += Number(passed);
  totals.failed += Number(failed);
  return true;
}

async function runCases(cases, jobs, results) {
  const waiting = [...cases];
  const running = new Map();
  // Each running case listens for `beforeExit`.
  process.setMaxListeners(process.getMaxListeners() + jobs);
  const isFree = ({ lock = null, after = [] }) =>
    ![...running.keys()].some((it) => it.lock === lock || after.includes(it.name));
  while (waiting.length > 0) {
    const next = waiting.find(isFree);
    if (next === undefined || running.size > (next.isExclusive ? 0 : jobs - 1)) {
      await Promise.race(running.values());
      continue;
    }
    waiting.splice(waiting.indexOf(next), 1);
    const done = runCase(next).then((result) => {
      results.push(result);
      running.delete(next);
    });
    running.set(next, done);
    if (next.isExclusive) await done;
  }
  await Promise.all(running.values());
}

/** @returns {Promise<Result>} */
async function runCase({ name, run, countsTests = false }) {
  const startMs = performance.now();
  const totals = { passed: 0, failed: 0 };
  let reason = null;
  try {
    await unlessStalled(run(totals));
    if (totals.failed > 0) reason = `${totals.failed} of its tests failed`;
    else if (!countsTests) totals.passed ||= 1;
  } catch (error) {
    reason = error.stack;
    totals.failed ||= 1;
  }
  const seconds = (performance.now() - startMs) / 1000;
  const title = `${name} (${Math.round(seconds)} s)`;
  console.log(reason === null ? `ok ${title}` : `FAILED ${title}: ${reason}`);
  return { name, seconds, ...totals };
}

/** Rejects if nothing is left that could settle `work`. Node would exit with code 13, and name no case. */
function unlessStalled(work) {
  let onEmpty;
  const stalled = new Promise((_, reject) => {
    const message = 'the event loop is empty, but the case still waits for a promise';
    // The immediate revives the loop, so that `beforeExit` is emitted again if the next case stalls too.
    onEmpty = () => setImmediate(reject, new Error(message));
    process.once('beforeExit', onEmpty);
  });
  return Promise.race([work, stalled]).finally(() => process.off('beforeExit', onEmpty));
}

export function exitWithUsageError(message) {
  console.error(message);
  process.exit(2);
}
