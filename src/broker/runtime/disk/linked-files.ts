/**
 * Opens a broker's file for writing without changing a file that a symbolic link of that name points to. The directories
 * above it may be links, because operators move logs to other disks.
 */

import {
  chmodSync,
  closeSync,
  constants,
  copyFileSync,
  fsyncSync,
  openSync,
  renameSync,
  statSync,
} from 'node:fs';
import { basename, dirname } from 'node:path';
import { realPathOf } from '../../../platform/files/path-containment.ts';
import { isLink, withoutLink } from '../../../platform/files/symbolic-links.ts';
import { syncDirectory } from '../../../platform/files/sync-directory.ts';
import { offsetOfName } from '../../log/file-names.ts';

/** Replaces a link with a file. Only a segment's file that was moved elsewhere under its name is opened through its link. */
export function openOwnFile(path: string, flags: number): number {
  const { O_NOFOLLOW, O_CREAT, O_TRUNC } = constants;
  // Windows has no O_NOFOLLOW. Elsewhere, the flag saves a system call for each file.
  if (O_NOFOLLOW !== undefined || !isLink(path)) {
    try {
      return openSync(path, flags | (O_NOFOLLOW ?? 0));
    } catch (error) {
      if (!isLink(path)) throw error;
    }
  }
  const keepsContent = (flags & O_TRUNC) === 0;
  if (keepsContent && isMovedSegment(path)) return openSync(path, flags & ~O_CREAT);
  if (keepsContent && statSync(path, { throwIfNoEntry: false })?.isFile()) replaceWithCopy(path);
  return openSync(withoutLink(path), flags);
}

function isMovedSegment(link: string): boolean {
  const baseOffset = offsetOfName(basename(link));
  return baseOffset >= 0 && offsetOfName(basename(realPathOf(link))) === baseOffset;
}

/** A crash leaves either the link or the whole copy. */
function replaceWithCopy(link: string): void {
  const copy = withoutLink(`${link}.tmp`);
  copyFileSync(link, copy);
  // The copy has the permissions of the target, which may be read-only.
  chmodSync(copy, statSync(copy).mode | 0o600);
  const file = openSync(copy, 'r+');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(copy, link);
  syncDirectory(dirname(link));
}
