// npm run release:node: pins the Node project's builds of `NODE_22` (platforms.js) for macOS, with their checksums.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './files.js';
import { macosNodePin } from './node-site.js';
import { MACOS_NODE_FILE, NODE_22 } from './platforms.js';

try {
  writeFileSync(join(root, MACOS_NODE_FILE), await macosNodePin());
  console.log(`pinned Node ${NODE_22} for macOS in ${MACOS_NODE_FILE}`);
} catch (error) {
  console.error(`release:node: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 1;
}
