// Tells whether dist/ was built from the current sources.
import {
  existsSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const builtMark = join(root, 'dist', '.built');
/** The lock file is an input because the bundle embeds packages, and `bin` because a change there invalidates the commit. */
const INPUTS = ['src', 'bin', 'config/build', 'package.json', 'package-lock.json', 'tsconfig.json'];

export function isBuildCurrent() {
  if (!existsSync(builtMark)) return false;
  const builtMs = statSync(builtMark).mtimeMs;
  return INPUTS.every((name) => newestMs(join(root, name)) <= builtMs);
}

/** Returns the commit from which dist/ was built, or null if it is unknown. */
export function builtCommit() {
  return readFileSync(builtMark, 'utf8') || null;
}

/**
 * Records when the build started, because it may have missed a file that was saved while it ran.
 * @param {Date} startedAt
 * @param {string | null} commit
 */
export function markBuilt(startedAt, commit) {
  writeFileSync(builtMark, commit ?? '');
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
