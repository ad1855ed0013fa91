// The release files that the suites test. CI builds them once, and passes `--release DIR` to each suite.
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { root, run, temporaryDirectory } from './run.js';

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/**
 * Resolves to the directory `given`. Without one, it builds a release with these options of `npm run release`, in a
 * directory that is removed at exit.
 */
export async function releaseDirectory(given, ...options) {
  if (given !== undefined) return resolve(given);
  const directory = temporaryDirectory('release');
  await run(process.execPath, ['config/release/main.js', '--out', directory, ...options], {
    cwd: root,
  });
  return directory;
}

/** Resolves to the path of the npm package in the release `given`, or of a newly packed one. */
export async function npmPackage(given) {
  return join(await releaseDirectory(given, '--only', 'npm'), `odradek-${version}.tgz`);
}

/** Resolves to the path of this machine's executable in the release `given`, or of a newly built one. */
export async function hostExecutable(given) {
  const { hostPlatform } = await import('../../config/release/platforms.js');
  const { name } = hostPlatform();
  const directory = await releaseDirectory(given, '--only', 'executable', '--platform', name);
  return join(directory, `odradek-${version}-${name}`);
}
