// Runs the JavaScript examples of the last release against today's package.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { root, run } from '../../support/run.js';
import { outcomeOf } from './judge.js';

const VITEST = join(root, 'node_modules/vitest/vitest.mjs');
const JEST = [join(root, 'test/suites/install/node_modules/jest/bin/jest.js'), '--rootDir', '.'];
const MOCHA = join(root, 'test/suites/install/node_modules/mocha/bin/mocha.js');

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

export async function runTestExamples(folder) {
  const outcomes = [];
  for (const [name, args] of Object.entries(ARGS_BY_EXAMPLE)) {
    const cwd = join(folder, 'docs/examples', name);
    outcomes.push(await outcomeOf(name, run(process.execPath, args, { cwd, env: { CI: 'true' } })));
  }
  return outcomes;
}

/** Builds the topology and the tasks of each Streams example. */
export async function loadStreamsExamples(folder) {
  const cwd = join(folder, 'docs/examples/streams');
  const outcomes = [];
  for (const name of readdirSync(cwd)) {
    const program = `import { app } from './${name}'; app.test({ partitions: 3 });`;
    // An example starts its application if the first argument is its own path.
    const args = ['--input-type=module', '--eval', program, 'not-the-example'];
    outcomes.push(await outcomeOf(name, run(process.execPath, args, { cwd })));
  }
  return outcomes;
}
