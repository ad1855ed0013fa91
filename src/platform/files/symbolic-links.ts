/**
 * Keeps writes from following a symbolic link that the user has not named. Git stores links, so a cloned project can have
 * one in place of any file whose name Odradek chooses.
 */
import { lstatSync, unlinkSync } from 'node:fs';
import { orElse } from '../../base/or-else.ts';

/** Returns false also for a path that cannot be reached. A Windows junction counts as a link. */
export function isLink(path: string): boolean {
  return orElse(() => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true, false);
}

/** Removes a link at `path`, so that the next write creates a file there. Returns `path`. */
export function withoutLink(path: string): string {
  if (isLink(path)) unlinkSync(path);
  return path;
}
