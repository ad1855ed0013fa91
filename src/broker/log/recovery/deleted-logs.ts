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
  removalOf,
} from '../file-names.ts';
import { finishRemoval, listRemovable } from '../tasks/deletions.ts';

/**
 * Removes the `-delete` directories that nothing needs. Those of Apache Kafka and earlier releases do not show why they were
 * deleted, so they keep their delay unless the disk is nearly full. An I/O error is left to the loader, which reports it.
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
    const due = listLogs(disk, root, 'delete').filter(
      ({ name }) => removalOf(name) === 'unneeded' || (isFull && removalOf(name) === null),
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
