/**
 * Frees the space of deleted logs and segments before a startup writes anything. If they waited for `file.delete.delay.ms`
 * again, a broker on a full disk would fail at every start before their turn came.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import { type Disk, type FileInfo, isDiskError } from '../disk.ts';
import { spareSpaceBytes } from '../disk-space.ts';
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  type DirectoryKind,
  isPartitionFile,
  LOG_SUFFIX,
  parseLogDirectoryName,
  RECOVERY_POINT_FILE,
  removalOf,
} from '../file-names.ts';
import type { LogStore } from '../state/log-store.ts';
import { finishRemoval, listRemovable } from '../tasks/deletions.ts';

/**
 * Removes the `-delete` directories that nothing needs. A name without `REMOVAL_DIGITS`, such as Apache Kafka's, does not show
 * why, so it keeps its delay unless the disk is nearly full. An I/O error is left to the loader, which reports it.
 */
export function freeDeletedLogs(
  disk: Disk,
  root: string,
  logger: Pick<BrokerLogger, 'info' | 'warn'>,
  hasFailedWrite = false,
): void {
  try {
    if (!disk.exists(root)) return;
    const isFull = hasFailedWrite || spareSpaceBytes(disk, root) <= 0;
    // Where no broker has run yet, a link is left to `dropDeletedLinks`.
    const followsLinks = disk.exists(`${root}/${RECOVERY_POINT_FILE}`);
    const due = listLogs(disk, root, 'delete').filter(
      ({ name, isDirectory }) =>
        (isDirectory || followsLinks) &&
        (removalOf(name) === 'unneeded' || (isFull && removalOf(name) === null)),
    );
    // The previous process may not have fsynced the renames, and a power loss must not restore a partly deleted log.
    if (due.length > 0) disk.flushDirectorySync(root);
    for (const { name } of due) {
      const files = listRemovable(disk, `${root}/${name}`);
      if (files === null) continue;
      if (removalOf(name) === null)
        logger.info(`Removing ${root}/${name} without a delay, because the disk is nearly full.`);
      for (const { path } of files) disk.remove(path);
      finishRemoval(disk, `${root}/${name}`, logger);
    }
    for (const { name } of isFull ? listLogs(disk, root, 'log') : [])
      emptyLeftovers(disk, `${root}/${name}`);
  } catch (error) {
    if (!isDiskError(error)) throw error;
  }
}

/**
 * Removes the linked `-delete` directories of a node without metadata, and keeps their targets. Such a node has never
 * deleted a partition, so the link came with a cloned project, and may lead to another broker's live log.
 */
export function dropDeletedLinks(store: LogStore): void {
  const { disk, logger } = store;
  for (const { path, logDirectory } of store.foundDeletedLinks) {
    store.attempt(logDirectory, `removing ${path}`, () => {
      disk.removeDirectory(path);
      logger.warn(`Removed the symbolic link ${path}, and kept the files behind it.`);
    });
  }
}

function listLogs(disk: Disk, root: string, kind: DirectoryKind): FileInfo[] {
  const isWanted = (name: string): boolean => parseLogDirectoryName(name)?.kind === kind;
  return disk
    .list(root, isWanted)
    .filter((it) => (it.isDirectory || it.linksToDirectory) && isWanted(it.name));
}

/** Empties the segments that the loader will remove. Their names stay, because they tell it what a crash has interrupted. */
function emptyLeftovers(disk: Disk, directory: string): void {
  const isLeftover = (name: string): boolean =>
    isPartitionFile(name) &&
    [DELETED_SUFFIX, CLEANED_SUFFIX].some((it) => name.endsWith(LOG_SUFFIX + it));
  const files = disk
    .list(directory, isLeftover)
    .filter((it) => isLeftover(it.name) && it.sizeBytes > 0);
  if (files.length > 0) disk.flushDirectorySync(directory);
  // A truncation would also empty a backup that was made with hard links.
  for (const { name } of files) disk.writeFileAtomic(`${directory}/${name}`, Buffer.of(), false);
}
