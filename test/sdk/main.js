// Builds a release, and tests its files as a user without Node would use them. The last line is `N passed, N failed`.
//
//   npm run test:sdk                    all cases
//   npm run test:sdk -- --case python   the cases whose names match
//   npm run test:sdk -- --release DIR   the output of an earlier `npm run release`
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { executableCases } from './executable.js';
import { goCases } from './go.js';
import { javaCases } from './java.js';
import { pythonCases } from './python.js';
import { Workspace } from './workspace.js';

/**
 * The cases by suite. A case takes the `Workspace`, and resolves to its number of tests if it runs several. Suites run
 * two at a time, and the cases of a suite in order.
 */
const SUITES = { java: javaCases, python: pythonCases, executable: executableCases, go: goCases };

const { values: options } = parseArgs({
  options: { case: { type: 'string', default: '' }, release: { type: 'string' } },
});
const workspace = new Workspace(options.release && resolve(options.release));
const totals = { passed: 0, failed: 0 };

try {
  if (options.release === undefined) await runCase('npm run release', () => workspace.build());
  const waiting = totals.failed === 0 ? Object.entries(SUITES) : [];
  const work = async () => {
    while (waiting.length > 0) await runSuite(...waiting.shift());
  };
  await Promise.all([work(), work()]);
} finally {
  workspace.remove();
}
console.log(`${totals.passed} passed, ${totals.failed} failed`);
if (totals.failed > 0 || totals.passed === 0) process.exitCode = 1;

async function runSuite(suite, cases) {
  for (const [name, run] of Object.entries(cases)) {
    const title = `${suite}: ${name}`;
    if (new RegExp(options.case).test(title)) await runCase(title, run);
  }
}

async function runCase(title, run) {
  const startMs = performance.now();
  try {
    const count = await run(workspace);
    totals.passed += typeof count === 'number' ? count : 1;
    console.log(`ok ${title} (${((performance.now() - startMs) / 1000).toFixed(0)} s)`);
  } catch (error) {
    totals.failed++;
    console.log(`FAILED ${title}: ${error.message}\n`);
  }
}
