// Runs the public API tests and the examples of a release.
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { findProgram, root, run, temporaryDirectory } from '../../support/run.js';
import { judge, readExceptions } from './exceptions.js';
import { REWORDED_RELEASES } from './releases.js';
import { selectTests } from './selection.js';

const VITEST = join(root, 'node_modules/vitest/vitest.mjs');
const JEST = [join(root, 'test/suites/install/node_modules/jest/bin/jest.js'), '--rootDir', '.'];
const MOCHA = join(root, 'test/suites/install/node_modules/mocha/bin/mocha.js');
const FAILURE_LINES_MAX = 6;

/** The folders in which releases have kept their examples. */
const EXAMPLE_FOLDERS = ['test/install/examples', 'docs/examples'];
const ARGS_BY_EXAMPLE = {
  'node-test': ['--test'],
  mocha: [MOCHA, '*.test.js'],
  vitest: [VITEST, 'run'],
  'vitest-shared': [VITEST, 'run'],
  'vitest-hosted': [VITEST, 'run'],
  jest: JEST,
  'jest-hosted': JEST,
  'jest-shared': JEST,
  'ts-jest': JEST,
};

/** Runs the examples that the next release has changed. The install suite runs today's. */
export async function runExamples({ folder, changed }, totals) {
  for (const parent of EXAMPLE_FOLDERS) {
    for (const [name, args] of Object.entries(ARGS_BY_EXAMPLE)) {
      if (!changed.some((path) => path.startsWith(`${parent}/${name}/`))) continue;
      await run(process.execPath, args, { cwd: join(folder, parent, name), env: { CI: 'true' } });
      totals.passed++;
    }
  }
}

/**
 * Runs the selected test files of a scope whose paths match `pattern`, and judges them by exceptions.txt.
 *
 * @param {import('./project.js').Release} release
 * @param {import('./selection.js').Scope} scope
 */
export async function runTests({ commit, folder, changed }, scope, pattern, totals) {
  const exceptions = readExceptions(commit).filter(
    ({ file }) => scope.tests.test(file) && pattern.test(file),
  );
  const omitted = exceptions.filter(({ isRun }) => !isRun);
  const files = selectTests(folder, changed, scope)
    .filter((file) => pattern.test(file))
    .filter((file) => !omitted.some((it) => it.file === file && it.title === undefined));
  const titles = omitted.flatMap(({ title }) => title ?? []);
  const anyWording = join(import.meta.dirname, 'any-wording.js');
  const resetExitCode = join(import.meta.dirname, 'reset-exit-code.js');
  const test = {
    include: files,
    replaced: scope.replaced,
    setupFiles: REWORDED_RELEASES.includes(commit) ? [resetExitCode, anyWording] : [resetExitCode],
  };
  const outcomes = files.length === 0 ? [] : await runVitest(folder, test, titles);
  judge(commit, outcomes, exceptions, totals);
}

/** @returns {Promise<import('./exceptions.js').Outcome[]>} */
async function runVitest(folder, test, omittedTitles) {
  const report = join(temporaryDirectory('vitest'), 'report.json');
  const args = [
    ...[VITEST, 'run', '--config', join(root, 'test/suites/released/vitest.config.ts')],
    ...['--reporter=dot', '--reporter=json', `--outputFile.json=${report}`],
    `--testNamePattern=^${omittedTitles.map((it) => `(?!.*${it.replace(/\W/g, '\\$&')})`).join('')}`,
  ];
  const lines = [];
  const env = { ...asOnOldestNode(), RELEASED_TESTS: JSON.stringify(test), NO_COLOR: '1' };
  // A listed failure also makes vitest fail, so only a missing report is an error here.
  await run(process.execPath, args, { cwd: folder, env, onLine: (it) => lines.push(it) }).catch(
    (cause) => {
      if (!existsSync(report)) throw new Error(lines.join('\n'), { cause });
    },
  );
  // The report omits errors that belong to no test.
  const at = lines.findIndex((line) => line.includes('Unhandled Errors'));
  const failure = lines.slice(at).join('\n');
  const unhandled = at < 0 ? [] : [{ file: 'test', title: '(unhandled errors)', failure }];
  const { testResults } = JSON.parse(readFileSync(report, 'utf8'));
  return [...testResults.flatMap((result) => outcomesOf(folder, result)), ...unhandled];
}

/** The old tests were written for an installation of Node 20. Returns the variables that hide what differs elsewhere. */
function asOnOldestNode() {
  return {
    // KafkaJS causes this warning in the programs whose output the tests compare.
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --disable-warning=TimeoutNegativeWarning`,
    // Node keeps this cache in the temporary directory, which some tests expect to be empty.
    NODE_DISABLE_COMPILE_CACHE: '1',
    // A Node from the npm registry has no npm beside it.
    npm_execpath: process.env['npm_execpath'] ?? realpathSync(findProgram('npm')),
  };
}

function outcomesOf(folder, { name, status, message, assertionResults }) {
  const file = relative(folder, name);
  const shorten = (text) => text.split('\n').slice(0, FAILURE_LINES_MAX).join('\n');
  const outcomes = assertionResults
    .filter((test) => test.status === 'passed' || test.status === 'failed')
    .map((test) => ({
      file,
      title: test.fullName,
      failure: test.status === 'passed' ? null : shorten(test.failureMessages[0]),
    }));
  const isExplained = status === 'passed' || outcomes.some(({ failure }) => failure !== null);
  if (message !== '' || !isExplained)
    outcomes.push({ file, title: '(file)', failure: shorten(message || 'a hook has failed') });
  return outcomes;
}
