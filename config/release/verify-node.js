// Fails unless the Node that runs this script is a build that platforms.js pins for this platform. The release workflow
// runs it with the Node project's own download, because a third party maintains the npm packages of the builds.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hostPlatform } from './platforms.js';

const { name, nodeSha256 } = hostPlatform();
const actual = createHash('sha256').update(readFileSync(process.execPath)).digest('hex');
if (actual !== nodeSha256[process.versions.node]) {
  console.error(
    `Node ${process.version} has the checksum ${actual}, but ${name} pins ${JSON.stringify(nodeSha256)}`,
  );
  process.exitCode = 1;
}
