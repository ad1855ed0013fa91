// Tells whether dist/ was built from the current sources.
import { existsSync, readdirSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const builtMark = join(root, 'dist', '.built');
/** The lock file is an input because the bundle embeds packages. */
const INPUTS = ['src', 'config/build', 'package.json', 'package-lock.json', 'tsconfig.json'];

export function isBuildCurrent() {
  if (!existsSync(builtMark)) return false;
  const builtMs = statSync(builtMark).mtimeMs;
  return INPUTS.every((name) => newestMs(join(root, name)) <= builtMs);
}

/**
 * Records when the build started, because it may have missed a file that was saved while it ran.
 * @param {Date} startedAt
 */
export function markBuilt(startedAt) {
  writeFileSync(builtMark, '');
  utimesSync(builtMark, startedAt, startedAt);
}

/** @type {(path: string) => number} */
function newestMs(path) {
  // The lock file may have been deleted, and Emacs marks an unsaved file with a dangling link.
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return 0;
  if (!stat.isDirectory()) return stat.mtimeMs;
  return Math.max(stat.mtimeMs, ...readdirSync(path).map((name) => newestMs(join(path, name))));
}
