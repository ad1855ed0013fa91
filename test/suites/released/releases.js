// The released commits, and their files as the git history has them.
import { mkdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { root, run } from '../../support/run.js';

/** The released commits, oldest first. Add each release here. */
export const RELEASES = [
  'bff616b',
  'f5cf254',
  'c0b0c03',
  'c1eb2e7',
  '06cf529',
  'd55860c',
  '4edff11',
  '652c000',
  'c30f6d4',
  'c2acb79',
];

/** The releases whose error messages have all been rewritten since. any-wording.js applies to their tests. */
export const REWORDED_RELEASES = ['bff616b', 'f5cf254'];

/** The releases that have Connect, and the Python, Java and Go libraries. */
export const FULL_RELEASES = RELEASES.slice(RELEASES.indexOf('c0b0c03'));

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

/**
 * Returns the paths of a release that the next release, or for the last one the working tree, has changed or removed. A new
 * version of Odradek in an example's POM is no change, because the suites replace it.
 */
export async function changedPaths(commit) {
  const range = RELEASES.slice(RELEASES.indexOf(commit)).slice(0, 2);
  const diff = (...args) => git('diff', '--no-renames', '--diff-filter=a', ...range, ...args);
  const changed = [];
  for (const path of namesIn(await diff('--name-only', '-z'))) {
    const isPom = path.endsWith('/pom.xml');
    if (!isPom || /^@@/m.test(await diff('-I<odradek.version>', '--', path))) changed.push(path);
  }
  return changed;
}

export async function allPaths(commit) {
  return namesIn(await git('ls-tree', '-r', '--name-only', '-z', commit));
}

/** Resolves to a file's text in the next release, or after the last one in the working tree. A missing file is empty. */
export async function nextVersionOf(commit, path) {
  const next = RELEASES[RELEASES.indexOf(commit) + 1];
  const text = next ? git('show', `${next}:${path}`) : readFile(join(root, path), 'utf8');
  return text.catch(() => '');
}

function namesIn(output) {
  return output.split('\0').filter((name) => name !== '');
}
