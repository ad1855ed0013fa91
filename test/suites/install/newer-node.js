// Runs the tests of the code that uses Node's private APIs on the newer Node versions. CI runs `npm test` on Node 20,
// which has no zstd, so that code would otherwise never run.
import { join } from 'node:path';
import { nodeOf, OLDEST_NODE } from '../../support/kept-packages.js';
import { here, nodes, run } from './project.js';

const root = join(here, '../../..');
const FILES = [
  'protocol/compression',
  'base/decompress-into',
  'broker/runtime/net/direct-receive',
  'broker/runtime/tls/same-subject',
  'broker/runtime/tls/tls-listener',
];
const VITEST = [
  'node_modules/vitest/vitest.mjs',
  'run',
  '--config',
  'config/build/vitest.config.ts',
];

export const newerNodeCases = nodes
  .filter((major) => major !== OLDEST_NODE)
  .map((major) => ({
    table: 'Own tests',
    row: "Node's private APIs",
    column: `Node ${major}`,
    isQuick: major === nodes.at(-1),
    run: async () => {
      const node = await nodeOf(major);
      await run(node, [...VITEST, ...FILES], { cwd: root, node });
    },
  }));
