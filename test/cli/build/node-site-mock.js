// The Node project's download site on 127.0.0.1, and copies of the checkout that download from it.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { basename, dirname, join } from 'node:path';
import { create } from 'tar';
import { onTestFinished } from 'vitest';
import { NODE_22 } from '../../../config/release/platforms.js';
import { root, temporaryDirectory } from '../../support/run.js';

/** What builds and suites leave in a checkout. */
const OUTPUTS = ['node_modules', 'dist', 'target', 'results', '__pycache__'];

export const sha256 = (content) => createHash('sha256').update(content).digest('hex');
export const executableOf = (cpu) => `Node for ${cpu}`;
export const archiveOf = (cpu) => `node-v${NODE_22}-darwin-${cpu}.tar.gz`;

/** Returns the site's files for macOS by name. `executable` returns the content of `bin/node`. */
export function siteFiles(executable = executableOf) {
  const cwd = temporaryDirectory('site');
  const archives = ['arm64', 'x64'].map((cpu) => {
    const folder = basename(archiveOf(cpu), '.tar.gz');
    const contents = { LICENSE: 'MIT', 'bin/node': executable(cpu), 'lib/npm/bin/node': 'other' };
    for (const [path, content] of Object.entries(contents)) {
      if (content === undefined) continue;
      mkdirSync(dirname(join(cwd, folder, path)), { recursive: true });
      writeFileSync(join(cwd, folder, path), content);
    }
    return [archiveOf(cpu), create({ cwd, gzip: true, sync: true }, [folder]).read()];
  });
  const sums = archives.map(([name, content]) => `${sha256(content)}  ${name}\n`);
  return new Map([...archives, ['SHASUMS256.txt', sums.join('')]]);
}

/** Serves the files until the test ends, and resolves to the variables that select this site. */
export async function serveSite(files) {
  const server = createServer(({ url }, response) => {
    const content = files.get(url.replace(`/dist/v${NODE_22}/`, ''));
    response.writeHead(content === undefined ? 404 : 200).end(content);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { NODEJS_ORG_MIRROR: `http://127.0.0.1:${server.address().port}/dist/` };
}

/** Returns a new directory with these paths of the checkout, and with its packages. */
export function copyOfCheckout(paths) {
  const directory = temporaryDirectory('copy');
  const filter = (path) => !OUTPUTS.includes(basename(path));
  for (const path of paths)
    cpSync(join(root, path), join(directory, path), { recursive: true, filter });
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'), 'junction');
  return directory;
}
