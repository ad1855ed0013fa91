// Finds the Git commit of the sources, and writes it into the compiled code.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const PLACEHOLDER = 'export const COMMIT = null;';

/**
 * Returns the commit that is checked out in `root`. Returns null if no commit describes the files: they have uncommitted
 * changes, `root` is not the top of a repository, or Git is not installed.
 * @param {string} root
 * @returns {string | null}
 */
export function findCommit(root) {
  if (!existsSync(join(root, '.git'))) return null;
  // A Git hook of another repository sets variables such as GIT_INDEX_FILE.
  const env = Object.fromEntries(Object.entries(process.env).filter(([it]) => !/^GIT_/.test(it)));
  /** @param {string[]} args */
  const git = (...args) => {
    // Without `--git-dir`, Git would skip an invalid `.git` and use a repository further up.
    const all = ['--no-optional-locks', '--git-dir=.git', '--work-tree=.', ...args];
    const { status, stdout } = spawnSync('git', all, { cwd: root, env, encoding: 'utf8' });
    return status === 0 ? stdout.trim() : null;
  };
  const isClean = git('status', '--porcelain', '--untracked-files=normal') === '';
  return isClean ? git('rev-parse', '--verify', 'HEAD') : null;
}

/**
 * Sets `COMMIT` in the compiler's output, before it is bundled. Throws if the constant has another form.
 * @param {string} root
 * @param {string} commit
 */
export function writeCommit(root, commit) {
  const path = join(root, 'dist/base/version.js');
  const code = readFileSync(path, 'utf8');
  if (!code.includes(PLACEHOLDER)) throw new Error(`${path} does not contain "${PLACEHOLDER}"`);
  writeFileSync(path, code.replace(PLACEHOLDER, `export const COMMIT = '${commit}';`));
}
