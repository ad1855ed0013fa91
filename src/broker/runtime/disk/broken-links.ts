/**
 * Tells a user's broken symbolic link, such as an editor's `.#notes.md`, from one that stands for a broker's data. That data
 * may be on a disk that is not mounted, so it must never count as empty. A link loop counts as broken.
 */
import { existsSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isLink } from '../../../platform/files/symbolic-links.ts';
import type { FileInfo } from '../../log/disk.ts';
import {
  CATCH_UP_FILE,
  type DirectoryKind,
  isEvidenceOfLog,
  OFFSET_GAP_FILE,
  parseLogDirectoryName,
  REMOVED_TOMBSTONES_FILE,
  SKIPPED_DAMAGE_FILE,
} from '../../log/file-names.ts';
import { brokenLinkError } from '../../log/foreign-entries.ts';
import { META_PROPERTIES_FILE } from '../../storage/meta-properties.ts';
import { METADATA_PARTITION_DIRECTORY } from '../../storage/storage-format.ts';
import { isLogDirFile, isOwnFile } from './own-files.ts';

/** The files that a broker writes, but does not read after a restart. */
const UNREAD_FILE =
  /\.(?:tmp|part|partial|deleted|cleaned|damaged|(?:committed|unconfirmed)\.log)$/;

/** The endings of the files whose absence means that they are empty. A broker rebuilds the others, such as producer snapshots. */
const NOT_REBUILT: readonly string[] = [
  'index',
  META_PROPERTIES_FILE,
  OFFSET_GAP_FILE,
  REMOVED_TOMBSTONES_FILE,
  CATCH_UP_FILE,
  SKIPPED_DAMAGE_FILE,
];

/** The loader decides about a partition's directory, because only the checkpoints show whether it was one. */
function isNeeded(path: string): boolean {
  const [name, kind] = [basename(path), kindOf(dirname(path))];
  if (kind === 'delete' || kind === 'stray') return false;
  if (name === METADATA_PARTITION_DIRECTORY) return true;
  const isOwn = kind === undefined ? isLogDirFile(name) || isEvidenceOfLog(name) : isOwnFile(name);
  return isOwn && (name === REMOVED_TOMBSTONES_FILE || !UNREAD_FILE.test(name));
}

/** Returns undefined for a log directory, also if its name is like a partition's, as `broker-1` is. */
function kindOf(directory: string): DirectoryKind | undefined {
  const kind = parseLogDirectoryName(basename(directory))?.kind;
  return kind === undefined || existsSync(join(directory, META_PROPERTIES_FILE)) ? undefined : kind;
}

function isBrokenLink(path: string): boolean {
  return isLink(path) && !existsSync(path);
}

/** Returns whether `path` is a broken link that no broker needs. */
export function isIgnoredLink(path: string): boolean {
  return isBrokenLink(path) && !isNeeded(path);
}

/** Throws if `path` is a broken link that a broker needs. */
export function refuseBrokenLink(path: string): void {
  if (isBrokenLink(path) && isNeeded(path)) throw brokenLinkError(path);
}

/** Like `refuseBrokenLink`, for a file that a read has not found. */
export function checkMissingFile(path: string): void {
  if (NOT_REBUILT.some((it) => path.endsWith(it))) refuseBrokenLink(path);
}

/** Returns whether a file stands in place of the directory of `path`. Windows reports ENOENT for that, instead of ENOTDIR. */
export function isBelowFile(path: string): boolean {
  if (process.platform !== 'win32') return false;
  return statSync(dirname(path), { throwIfNoEntry: false })?.isFile() === true;
}

/**
 * Measures a listed entry that is not a directory. Returns null for a user's file that has been removed since, and for a
 * removed file that Windows still lists because a handle to it is open.
 */
export function measureEntry(directory: string, name: string): FileInfo | null {
  const path = `${directory}/${name}`;
  const unmeasured = { name, isDirectory: false, sizeBytes: 0, modifiedAtMs: -1 };
  let stats: Stats;
  try {
    stats = statSync(path);
  } catch (error) {
    refuseBrokenLink(path);
    if (isLink(path) && !isNeeded(path)) return { ...unmeasured, isBrokenLink: true };
    const { code } = error as { code?: string };
    if (code === 'ENOENT' && !isNeeded(path)) return null;
    if (code === 'EPERM' && process.platform === 'win32') return null;
    throw error;
  }
  if (stats.isDirectory()) return { ...unmeasured, linksToDirectory: true };
  return { ...unmeasured, sizeBytes: stats.size, modifiedAtMs: Math.floor(stats.mtimeMs) };
}
