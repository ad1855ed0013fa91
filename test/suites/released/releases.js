// The last release, and the files of a commit as the git history has them.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { root, run } from '../../support/run.js';

/** The commit of the last release. Replace it after each release, and then empty intended-breaks.js. */
export const LAST_RELEASE = '6defb8e';

const git = (...args) => run('git', args, { cwd: root });

/** Writes the files of a commit into a new directory. */
export async function extract(commit, directory) {
  await git('cat-file', '-e', `${commit}^{commit}`).catch((cause) => {
    const advice = 'run "git fetch --unshallow", or set "fetch-depth: 0" for actions/checkout';
    const message = `this suite needs the git history, which lacks the commit ${commit}: ${advice}`;
    throw new Error(message, { cause });
  });
  mkdirSync(directory, { recursive: true });
  const archive = join(directory, 'files.tar');
  await git('archive', '--output', archive, commit);
  await run('tar', ['xf', archive, '-C', directory]);
}
