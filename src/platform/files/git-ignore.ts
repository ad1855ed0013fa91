/** Hides a directory that Odradek adds to a project from Git and from other users. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { syncDirectory } from './sync-directory.ts';

/**
 * Creates the directory with a `.gitignore` that excludes all of it. Only this user can enter it, because topics can hold
 * passwords. An existing directory is left as it is, because its owner may have chosen to share or commit it.
 * Errors are ignored: the first write of data reports them with the name of its config.
 */
export function createIgnoredDirectory(directory: string): void {
  try {
    mkdirSync(directory, { mode: 0o700 });
    syncDirectory(dirname(resolve(directory)));
    writeFileSync(join(directory, '.gitignore'), '*\n', { flag: 'wx' });
  } catch {}
}
