// The manual and the examples as users of the published project read them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rewrittenFiles } from '../../../config/release/first-release/rewrite.js';
import { root } from '../../support/run.js';

/** Until the first release, the files get the text that `npm run release:prepare` would give them. */
const rewritten = rewrittenFiles({ repository: 'example/odradek', group: 'com.example' });

export function publishedText(path) {
  return rewritten.get(path) ?? readFileSync(join(root, path), 'utf8');
}

/** Returns the words of the first command on the installation page that begins with `start`. */
export function installCommand(start) {
  const lines = publishedText('docs/installing.md').split('\n');
  const line = lines.find((it) => it.startsWith(`    ${start} `));
  if (line === undefined) throw new Error(`docs/installing.md has no command ${start}`);
  return line.trim().split(' ');
}
