// npm run release:prepare: turns a checkout that no registry has into the commit of the first release. See `USAGE`.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from '../files.js';
import { macosNodePin } from '../node-site.js';
import { MACOS_NODE_FILE, NODE_22 } from '../platforms.js';
import { rewrittenFiles } from './rewrite.js';

const USAGE = `usage: npm run release:prepare -- --repository OWNER/NAME --group GROUP [--skip-node]

  --repository   the GitHub repository, with its exact spelling
  --group        the verified namespace on Maven Central, such as io.github.OWNER
  --skip-node    do not download and pin Node for macOS; run npm run release:node before the release`;
/** This command and its test have no use in a published project. */
const OBSOLETE = ['config/release/first-release', 'test/cli/build/first-release.test.js'];

try {
  const { values } = parseArgs({
    options: {
      repository: { type: 'string' },
      group: { type: 'string' },
      'skip-node': { type: 'boolean' },
    },
  });
  const { repository, group, 'skip-node': skipsNode } = values;
  if (repository === undefined || group === undefined)
    throw new Error(`--repository and --group are required\n\n${USAGE}`);
  // No file changes until every passage has matched and every download has succeeded.
  const files = rewrittenFiles({ repository, group });
  if (!skipsNode) files.set(MACOS_NODE_FILE, await macosNodePin());
  for (const [path, text] of files) writeFileSync(join(root, path), text);
  for (const path of OBSOLETE) rmSync(join(root, path), { recursive: true });
  console.log(
    `rewrote ${files.size} files for ${repository} and ${group}, and removed this command`,
  );
  console.log(
    skipsNode
      ? 'Node for macOS is not pinned: run npm run release:node before the release'
      : `pinned Node ${NODE_22} for macOS`,
  );
  console.log('review the result with git diff, and commit it');
} catch (error) {
  console.error(`release:prepare: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 1;
}
