/**
 * Tells a user's folders from partitions. A data directory may be a project's folder, in which names such as `2024-01` or
 * `release-0` look like those of partitions. Only the contents can tell, so a broker never renames, adopts or deletes a
 * folder that holds something, but no file of a log.
 *
 * Departure from Apache Kafka, which takes every folder with such a name for a partition.
 */
import { CLUSTER_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import { type Disk, type FileInfo, isDiskError } from './disk.ts';
import {
  isEvidenceOfLog,
  isPartitionFile,
  LOG_SUFFIX,
  parseLogDirectoryName,
} from './file-names.ts';
import type { LogDirectory } from './log-directory.ts';

/** No event tells the broker that a user has moved a folder, so it looks again at this interval. */
export const BLOCKED_RETRY_MS = 1000;

type Entry = Pick<FileInfo, 'name' | 'isDirectory'>;

/** Returns whether a broker has created this entry of a partition's directory. A broker creates no folders there. */
export function isBrokerEntry({ name, isDirectory }: Entry): boolean {
  return !isDirectory && isPartitionFile(name);
}

/** Returns whether Finder or Explorer has written this entry about a folder, without a user's doing. */
export function isDesktopFile({ name, isDirectory }: Entry): boolean {
  if (isDirectory) return false;
  if (name.startsWith('._')) return isPartitionFile(name.slice(2));
  return name === '.DS_Store' || name === 'Thumbs.db' || name === 'desktop.ini';
}

/**
 * Returns whether the folder `name` of a log directory is a user's, given its direct entries. An empty folder is not, and
 * neither is an empty volume, which has only `lost+found`. The name of the metadata log is reserved.
 */
export function isForeignFolder(name: string, entries: readonly Entry[]): boolean {
  if (name === `${CLUSTER_METADATA_TOPIC_NAME}-0`) return false;
  // An interrupted deletion can leave any file of a log. A directory with the suffix `-stray` may still be a user's.
  const kind = parseLogDirectoryName(name)?.kind;
  const isEvidence = kind === 'delete' || kind === 'future' ? isPartitionFile : isEvidenceOfLog;
  if (entries.some((it) => !it.isDirectory && isEvidence(it.name))) return false;
  return entries.some((it) => it.name !== 'lost+found');
}

/**
 * Describes the user's file, folder or link that has the name `name` in a log directory, such as "/data/release-0 is a
 * file". Returns null if a log may take the name. The common case, a free name, costs no listing.
 */
export function describeForeignEntry(
  disk: Disk,
  { path: root, ignoresCase }: LogDirectory,
  name: string,
): string | null {
  try {
    const what = describeKind(disk, root, name);
    if (what === null) return null;
    const isVariant = (it: Entry): boolean => it.name.toLowerCase() === name.toLowerCase();
    const found = ignoresCase ? disk.list(root, () => false).find(isVariant) : undefined;
    return `${root}/${found?.name ?? name} is ${what}`;
  } catch (error) {
    if (!isDiskError(error)) throw error;
    // The disk may have failed. Creating the log will then take its directory offline.
    return null;
  }
}

/** Returns the I/O error for a broken link that stands for a broker's data. */
export function brokenLinkError(path: string): Error {
  // This layer joins names with slashes, also on Windows.
  const shown = /^[a-z]:\\/i.test(path) ? path.replaceAll('/', '\\') : path;
  const message = `${shown} is a broken symbolic link: mount or restore its target, or remove the link if that data is lost`;
  return Object.assign(new Error(message), { code: 'ENOLINK' });
}

export function isBrokenLinkError(error: unknown): error is Error {
  return (error as { code?: string }).code === 'ENOLINK';
}

/** Returns whether a folder has a segment with records. Throws on an I/O error. */
export function hasRecords(disk: Disk, directory: string): boolean {
  return disk
    .list(directory, isPartitionFile)
    .some((it) => it.name.endsWith(LOG_SUFFIX) && isBrokerEntry(it) && it.sizeBytes > 0);
}

/** Returns whether a new log at `path` would overwrite records. An I/O error is left to the creation of that log. */
export function wouldOverwriteRecords(disk: Disk, path: string): boolean {
  try {
    return disk.exists(path) && hasRecords(disk, path);
  } catch (error) {
    if (!isDiskError(error)) throw error;
    return false;
  }
}

function describeKind(disk: Disk, root: string, name: string): string | null {
  const path = `${root}/${name}`;
  if (!disk.exists(path)) return disk.isLink?.(path) ? 'a broken symbolic link' : null;
  try {
    const entries = disk.list(path, () => false);
    if (!isForeignFolder(name, entries)) return null;
    // The example matters if the file is hidden.
    const [example] = entries.map((it) => it.name).sort();
    return `a folder with files that are not a broker's, such as ${example}`;
  } catch (error) {
    const { code } = error as { code?: string };
    if (code === 'EACCES' || code === 'EPERM') return 'a folder that the broker may not read';
    // A disk in memory has no directory of that name.
    if (code === 'ENOTDIR' || code === 'ENOENT') return disk.exists(path) ? 'a file' : null;
    throw error;
  }
}
