/**
 * Frees the space of deleted logs before a startup writes anything. If they waited for `file.delete.delay.ms` again, a
 * broker on a full disk would fail at every start before their turn came.
 */
import { type Disk, isDiskError } from '../disk.ts';
import { spareSpaceBytes } from '../disk-space.ts';
import { parseLogDirectoryName, removalOf } from '../file-names.ts';
import { removalSteps } from '../tasks/deletions.ts';

/**
 * Removes the `-delete` directories that nothing needs. Those of Apache Kafka and earlier releases do not show why they were
 * deleted, so they keep their delay unless the disk is nearly full. An I/O error is left to the loader, which reports it.
 */
export function freeDeletedLogs(disk: Disk, root: string): void {
  try {
    if (!disk.exists(root)) return;
    const due = disk.list(root, isDeletedLog).filter(({ name, isDirectory, linksToDirectory }) => {
      if (!isDeletedLog(name) || !(isDirectory || linksToDirectory)) return false;
      const removal = removalOf(name);
      return removal === null ? spareSpaceBytes(disk, root) <= 0 : removal === 'unneeded';
    });
    // The previous process may not have fsynced the renames, and a power loss must not restore a partly deleted log.
    if (due.length > 0) disk.flushDirectorySync(root);
    for (const { name, isDirectory } of due) {
      for (const step of removalSteps(disk, `${root}/${name}`, !isDirectory)) {
        if (step.isDirectory) disk.removeDirectory(step.path);
        else disk.remove(step.path);
      }
    }
  } catch (error) {
    if (!isDiskError(error)) throw error;
  }
}

function isDeletedLog(name: string): boolean {
  return name.endsWith('-delete') && parseLogDirectoryName(name) !== null;
}
