// The released commits, and their files as the git history has them.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { root, run } from '../support/run.js';

/** The released commits, oldest first. Add each release here. */
export const RELEASES = ['bff616b', 'f5cf254', 'c0b0c03', 'c1eb2e7', '06cf529', 'd55860c'];

/** The releases whose error messages have all been rewritten since. any-wording.js applies to their tests. */
export const REWORDED_RELEASES = ['bff616b', 'f5cf254'];

const git = (...args) => run('git', args, { cwd: root });

/** Rejects unless the repository has every released commit. */
export async function checkHistory() {
  for (const commit of RELEASES) {
    await git('cat-file', '-e', `${commit}^{commit}`).catch((cause) => {
      const advice = 'run "git fetch --unshallow", or set "fetch-depth: 0" for actions/checkout';
      const message = `this suite needs the git history, which lacks the released commit ${commit}: ${advice}`;
      throw new Error(message, { cause });
    });
  }
}

/** Writes the files of a commit into a new directory. */
export async function extract(commit, directory) {
  mkdirSync(directory, { recursive: true });
  const archive = join(directory, 'files.tar');
  await git('archive', '--output', archive, commit);
  await run('tar', ['xf', archive, '-C', directory]);
}

/** Returns the paths of a release that the next release, or for the last one the working tree, has changed or removed. */
export async function changedPaths(commit) {
  const range = RELEASES.slice(RELEASES.indexOf(commit)).slice(0, 2);
  const names = await git('diff', '--name-only', '--no-renames', '--diff-filter=a', '-z', ...range);
  return names.split('\0').filter((name) => name !== '');
}
