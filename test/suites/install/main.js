// Tests the package as users consume it: installing it, testing with it, and compiling against it. The short form uses this
// Node and npm, an installation on the oldest Node, npm 12, every test runner, and the oldest and newest compilers. `--all` adds
// every package manager, git URLs, every Node and compiler, and the publishing rehearsal. test/support/suite.js has the options, besides:
//
//   --release DIR   the output of `npm run release`. Default: build what the cases need
import { runSuite, selectByPattern } from '../../support/suite.js';
import { checkoutCases } from './checkout.js';
import { installingCases } from './installing.js';
import { newerNodeCases } from './newer-node.js';
import { npmVersionCases } from './npm-versions.js';
import { packedManualCases } from './packed-manual.js';
import { peerCases } from './peers.js';
import { options } from './project.js';
import { publishingCases } from './publishing.js';
import { runnerCases } from './runners.js';
import { runtimeCases } from './runtimes.js';
import { streamsCases } from './streams.js';
import { installTools } from './tools.js';
import { typeCases } from './types.js';

const cases = [
  ...typeCases,
  ...runnerCases,
  ...newerNodeCases,
  ...installingCases,
  ...peerCases,
  ...packedManualCases,
  ...npmVersionCases,
  ...runtimeCases,
  ...checkoutCases,
  ...streamsCases,
  ...publishingCases,
].map(({ table, row, column, isQuick, run }) => {
  return { name: `${table}: ${row}, ${column}`, isLong: !isQuick, run: () => run() };
});

await runSuite({ cases: selectByPattern(cases, options), jobs: 2, prepare: installTools }, options);
