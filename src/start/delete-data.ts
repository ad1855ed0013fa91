/**
 * Deletes the data of a stopped broker or local cluster. It removes only files with a broker's names, only from a
 * directory that has a `meta.properties`, and follows no symbolic link that the user has not named. The TLS certificates
 * stay, because clients trust them.
 */

import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  statSync,
  unlinkSync,
} from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { UserError } from '../base/user-error.ts';
import type { FileInfo } from '../broker/log/disk.ts';
import {
  isEvidenceOfLog,
  isPendingFile,
  markedDirectoryName,
  PARTITION_METADATA_FILE,
  parseLogDirectoryName,
} from '../broker/log/file-names.ts';
import { isDesktopFile, isForeignFolder } from '../broker/log/foreign-entries.ts';
import { isLogDirFile, isOwnFile } from '../broker/runtime/disk/own-files.ts';
import { JOURNAL_FILE } from '../broker/runtime/disk/pending-changes.ts';
import { META_PROPERTIES_FILE } from '../broker/storage/meta-properties.ts';
import { MANIFEST_FILE } from '../broker/storage/saved-snapshot.ts';
import { METADATA_PARTITION_DIRECTORY } from '../broker/storage/storage-format.ts';
import { lockDirectories } from '../platform/files/directory-lock.ts';
import { isWithin, realPathOf } from '../platform/files/path-containment.ts';
import { isLink } from '../platform/files/symbolic-links.ts';
import { pathWord } from '../platform/process/shell-word.ts';
import { randomBytes } from '../platform/random-bytes.ts';
import { storedNodeIds } from './cluster-directories.ts';
import { DEFAULT_DATA_DIR } from './node-properties.ts';

/** Returns the formatted log directories among `dataDirs` and their `broker-N` directories. */
export function findLogDirs(dataDirs: readonly string[]): string[] {
  const isFormatted = (it: string): boolean => existsSync(join(it, META_PROPERTIES_FILE));
  const existing = dataDirs
    .map((it) => resolve(it))
    .filter((it) => existsSync(it) && statSync(it).isDirectory());
  const logDirs = existing
    .flatMap((it) =>
      isFormatted(it) ? [it] : storedNodeIds(it).map((id) => join(it, `broker-${id}`)),
    )
    .filter(isFormatted);
  const snapshot = [...existing, ...logDirs].find((it) => existsSync(join(it, MANIFEST_FILE)));
  if (snapshot !== undefined)
    throw new UserError(
      `${snapshot} is a saved snapshot, which --fresh does not delete: load it with --from`,
    );
  return [...new Set(logDirs)];
}

/**
 * Returns the log directories to empty. `named` has the absolute paths that the user has given, which may be links.
 *
 * @throws {UserError} If data is behind another link, because a startup would find that data again. A linked partition is no
 * obstacle: without its topic, the broker renames the link as stray.
 */
export function findDeletable(dataDirs: readonly string[], named: readonly string[]): string[] {
  const logDirs = findLogDirs(dataDirs);
  const links = logDirs.flatMap((logDir) => {
    const above = dataDirs.map((it) => resolve(it)).filter((it) => isWithin(it, logDir));
    // A node behind a broken link would return with the data of the deleted cluster.
    const absentNodes = above
      .filter((it) => !logDirs.includes(it))
      .flatMap((it) => storedNodeIds(it).map((id) => join(it, `broker-${id}`)))
      .filter((it) => !existsSync(it));
    return [...above, logDir, join(logDir, METADATA_PARTITION_DIRECTORY), ...absentNodes].filter(
      (it) => !named.includes(it) && isLink(it),
    );
  });
  if (links.length === 0) return logDirs;
  // `--data-dir` can name only the default directory, and not a link inside a data directory.
  const inner = links.find((it) => it !== resolve(DEFAULT_DATA_DIR));
  throw inner === undefined ? linkNotFollowed(links[0]!, links[0]) : linkNotFollowed(inner);
}

/** Returns the targets of a log directory's linked partitions, which `deleteLogDirs` leaves unchanged. */
export function linkedPartitionsOf(logDir: string): string[] {
  return readdirSync(logDir, { withFileTypes: true })
    .filter((it) => it.isSymbolicLink() && parseLogDirectoryName(it.name) !== null)
    .map((it) => join(logDir, it.name))
    .filter((it) => existsSync(join(it, PARTITION_METADATA_FILE)))
    .map((it) => realPathOf(it));
}

/** `dataDir` is the value of `--data-dir` with which `--fresh` would follow the link, if there is one. */
export function linkNotFollowed(link: string, dataDir?: string): UserError {
  const problem = `${link} is a symbolic link, which --fresh does not follow`;
  const deletion = `delete the data in ${realPathOf(dataDir ?? link)}`;
  if (dataDir === undefined)
    return new UserError(`${problem}: remove the link, or ${deletion} yourself`);
  // A comma would separate two log directories.
  const word = pathWord(dataDir.includes(',') ? relative('.', dataDir) : dataDir);
  return new UserError(
    `${problem}: to ${deletion}, stop its broker if it is running, and add --data-dir ${word} to odradek start --fresh`,
  );
}

/**
 * Returns the stray directories that now hold the files which a user had put into partitions.
 *
 * @throws {DirectoryInUseError} If a broker uses one of the directories. Nothing has been deleted then.
 */
export async function deleteLogDirs(
  dataDirs: readonly string[],
  named: readonly string[] = [],
): Promise<string[]> {
  const logDirs = findDeletable(dataDirs, named);
  const strays: string[] = [];
  const locks = await lockDirectories(logDirs);
  try {
    // The note describes the data that is about to go.
    locks.note = '';
    for (const logDir of logDirs) {
      for (const entry of readdirSync(logDir, { withFileTypes: true })) {
        const stray = entry.isDirectory() ? deletePartition(logDir, entry.name) : null;
        if (stray !== null) strays.push(stray);
      }
      deleteLogDirFiles(logDir);
    }
    // These files go last, so that an interrupted deletion can be repeated.
    for (const logDir of logDirs) unlinkSync(join(logDir, META_PROPERTIES_FILE));
  } finally {
    locks.release();
  }
  // A cluster's size is read from the names of its directories.
  const given = dataDirs.map((it) => resolve(it));
  for (const logDir of logDirs) if (!given.includes(logDir)) removeIfEmpty(logDir);
  return strays;
}

/**
 * Deletes the log in the folder `name`, if it has one. A user's files in it would keep a new partition from taking that name,
 * so the folder then becomes stray, as after a topic's deletion. Returns its new path, or null.
 */
function deletePartition(logDir: string, name: string): string | null {
  const [log, path] = [parseLogDirectoryName(name), join(logDir, name)];
  // A copy of a whole log directory, such as `backup-1`, has a name like a partition's.
  if (log === null || existsSync(join(path, META_PROPERTIES_FILE))) return null;
  const entries = entriesOf(path);
  if (isForeignFolder(name, entries)) return null;
  const others = entries.filter((it) => it.isDirectory || !isOwnFile(it.name));
  if (log.kind === 'stray' || others.every(isDesktopFile) || !isForeignFolder(name, others)) {
    deleteOwnFiles(path);
    removeIfEmpty(path);
    return null;
  }
  const id = randomBytes(16).toString('hex');
  const stray = join(logDir, markedDirectoryName(log.topic, log.partition, id, 'stray'));
  renameSync(path, stray);
  deleteOwnFiles(stray);
  return stray;
}

function entriesOf(directory: string): Pick<FileInfo, 'name' | 'isDirectory'>[] {
  return readdirSync(directory, { withFileTypes: true }).map((it) => {
    return { name: it.name, isDirectory: it.isDirectory() };
  });
}

/** A file such as `3.pending` is a broker's only if the journal of pending changes names it. */
function deleteLogDirFiles(logDir: string): void {
  const path = join(logDir, JOURNAL_FILE);
  const journal = existsSync(path) ? readFileSync(path, 'utf8') : '';
  deleteFiles(logDir, (name) => isPendingFile(name) && journal.includes(JSON.stringify(name)));
  deleteFiles(logDir, isLogDirFile);
}

/** The files that identify a log go last, so that an interrupted deletion can be repeated. */
function deleteOwnFiles(partition: string): void {
  deleteFiles(partition, (name) => isOwnFile(name) && !isEvidenceOfLog(name));
  deleteFiles(partition, isOwnFile);
}

/** If a file is a symbolic link, this removes the link and keeps its target. */
function deleteFiles(directory: string, isDeleted: (name: string) => boolean): void {
  for (const { name, isDirectory } of entriesOf(directory)) {
    if (!isDirectory && isDeleted(name) && name !== META_PROPERTIES_FILE)
      unlinkSync(join(directory, name));
  }
}

/** The files of Finder and Explorer do not count. */
function removeIfEmpty(directory: string): void {
  const entries = entriesOf(directory);
  if (!entries.every(isDesktopFile)) return;
  for (const { name } of entries) unlinkSync(join(directory, name));
  rmdirSync(directory);
}
