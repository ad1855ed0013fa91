// Keeps the promise that programs keep working: it takes each released commit from the git history, and checks it against
// today's build. The short form compares the names that the release offers. `--all` also runs the release's examples and its
// tests of the public API, except for those that the next release or today's tree still has unchanged. A test that fails is
// a break to repair, unless exceptions.txt gives its reason. test/support/suite.js has the options, besides:
//
//   --file PATTERN   run only the old test files whose paths match
import { installTools } from '../install/tools.js';
import { parseOptions, runSuite, selectByPattern } from '../support/suite.js';
import { runExamples, runTests } from './old-tests.js';
import { checkHistory, RELEASES } from './releases.js';
import { checkSurface } from './surface.js';

const options = parseOptions({ file: { type: 'string', default: '' } });
const long = { isLong: true, countsTests: true };

const cases = RELEASES.flatMap((commit) => [
  { name: `${commit} names`, run: () => checkSurface(commit) },
  { name: `${commit} examples`, ...long, run: (totals) => runExamples(commit, totals) },
  {
    name: `${commit} tests`,
    ...long,
    run: (totals) => runTests(commit, new RegExp(options.file), totals),
  },
]);

async function prepare(selected) {
  await checkHistory();
  if (selected.some(({ isLong }) => isLong)) await installTools();
}

await runSuite({ cases: selectByPattern(cases, options), prepare }, options);
