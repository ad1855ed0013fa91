// Keeps the promise that a program which follows the manual keeps working: it takes the last release from the git history, and
// checks what its manual shows against today's build. The short form compares the names that the npm package and the Connect
// worker offer. `--all` also runs the release's examples, and compares the worker's responses and the APIs of the Python, Java
// and Go libraries. A failure is a break to repair, unless intended-breaks.js lists it with its upgrade step.
// test/support/suite.js has the options, besides:
//
//   --release DIR    the output of `npm run release`, for the libraries. Default: build one

import { releaseDirectory } from '../../support/release.js';
import { parseOptions, runSuite, selectByPattern } from '../../support/suite.js';
import { installTools } from '../install/tools.js';
import { Workspace } from '../sdk/workspace.js';
import { runPipelineExample, runPluginSamples } from './connect/examples.js';
import { compareConnectNames } from './connect/names.js';
import { compareResponses } from './connect/responses.js';
import { loadStreamsExamples, runTestExamples } from './examples.js';
import { judge, outcomeOf } from './judge.js';
import { compareGoApi, runGoExample } from './libraries/go.js';
import { compareJavaApi, runJavaExamples } from './libraries/java.js';
import { comparePythonApi, runPythonExamples } from './libraries/python.js';
import { createReleaseFolder } from './project.js';
import { compareNames } from './surface.js';

const options = parseOptions({ release: { type: 'string' } });

let folder;
let workspace;

/** Gives a check the workspace in which the sdk suite's functions install today's libraries. */
const withLibraries = (check) => async () => {
  workspace ??= new Workspace(await releaseDirectory(options.release));
  return check(folder, workspace);
};
/** Adapts a check that fails by rejecting. */
const asOne = (title, check) => async () => [await outcomeOf(title, check(folder))];

/** Each check takes the folder of the release, and resolves to its outcomes. */
const CHECKS = {
  names: compareNames,
  'connect names': compareConnectNames,
  examples: runTestExamples,
  'streams examples': loadStreamsExamples,
  'connect responses': compareResponses,
  'connect plug-ins': asOne('the plug-ins of the manual', runPluginSamples),
  'connect pipeline': asOne('the pipeline', runPipelineExample),
  'python API': asOne('the API', withLibraries(comparePythonApi)),
  'python examples': withLibraries(runPythonExamples),
  'java API': asOne('the API', withLibraries(compareJavaApi)),
  'java examples': withLibraries(runJavaExamples),
  'go API': asOne('the API', withLibraries(compareGoApi)),
  'go examples': withLibraries(runGoExample),
};

const cases = Object.entries(CHECKS).map(([name, check]) => ({
  name,
  isLong: !name.endsWith('names'),
  run: async (totals) => judge(name, await check(folder), totals),
}));

async function prepare(selected) {
  if (selected.some(({ isLong }) => isLong)) await installTools();
}

async function setUp() {
  folder = await createReleaseFolder();
}

await runSuite({ cases: selectByPattern(cases, options), prepare, setUp }, options);
