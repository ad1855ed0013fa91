/** The brokers of a local cluster share a disk, so one of them could fail for space that another is about to free. */
import { checkNotInUse, DirectoryInUseError } from '../../platform/files/directory-lock.ts';
import { isDiskError } from '../log/disk.ts';
import { freeDeletedLogs } from '../log/recovery/deleted-logs.ts';
import { withPendingChanges } from './disk/deferring-disk.ts';
import { FileDisk } from './disk/file-disk.ts';

/** Frees the deleted logs in these directories. It skips one that is in use or unreadable, which its broker then reports. */
export function freeSharedDisk(
  logDirs: readonly string[],
  onRemoval: (message: string) => void,
): void {
  const disk = withPendingChanges(new FileDisk(() => {}), logDirs);
  for (const logDir of logDirs) {
    try {
      checkNotInUse(logDir);
      freeDeletedLogs(disk, logDir, { info: onRemoval, warn: onRemoval });
    } catch (error) {
      if (!(error instanceof DirectoryInUseError) && !isDiskError(error)) throw error;
    }
  }
}
