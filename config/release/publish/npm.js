// Stages the npm package, which becomes public when the owner approves it. A token may not publish directly, and a trusted
// publisher cannot create a package, but both may stage. npm tries the workflow's OIDC identity first, and then the token.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run, version } from '../files.js';

/** @param {import('./main.js').Publication} publication */
export async function stagePackage({ find, option, work }) {
  const registry = new URL(option('to').replace(/\/?$/, '/'));
  await run('tar', ['xzf', ...find(/\.tgz$/)], work);
  const directory = join(work, 'package');
  const npmrc = join(work, 'npmrc');
  // npm replaces the variable, so the token is never written to disk.
  const token = `//${registry.host}${registry.pathname}:_authToken=\${NPM_TOKEN}\n`;
  writeFileSync(npmrc, process.env['NPM_TOKEN'] ? token : '');
  const tag = version.includes('-') ? 'next' : 'latest';
  const args = [`--registry=${registry}`, `--userconfig=${npmrc}`, `--tag=${tag}`, '--json'];
  const output = await run('npm', ['stage', 'publish', '--ignore-scripts', ...args], directory);
  const { stageId = 'ID (see npm stage list)' } = JSON.parse(output).odradek;
  console.log(`to publish it, run: npm stage approve ${stageId}`);
}
