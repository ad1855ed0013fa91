/**
 * Recognizes directories whose metadata a user has removed, where waiting or refusing to start would protect nothing. The
 * caller must know that no other node exists: it runs a standalone node, or all nodes of a local cluster.
 */
import { parseOffsets } from '../log/checkpoints.ts';
import type { Disk } from '../log/disk.ts';
import {
  isLiveLogName,
  parseLogDirectoryName,
  RECOVERY_POINT_FILE,
  TOPIC_ID_FILE,
} from '../log/file-names.ts';
import { brokenLinkError, hasRecords } from '../log/foreign-entries.ts';
import { FLUSHED_OFFSET_FILE, readFlushedEnd } from './flushed-offset.ts';
import { QUORUM_STATE_FILE } from './quorum-state.ts';
import { parseSnapshotFileName } from './snapshot-file.ts';
import { METADATA_PARTITION_DIRECTORY } from './storage-format.ts';

/**
 * If every `.log` file is gone or empty, returns the files that would make the nodes wait for the lost metadata. The caller
 * removes them, and reports `describeRemovedLogs`. Returns none while any record is left, or may be.
 */
export function findRemovedLogs(disk: Disk, logDirs: readonly string[]): string[] {
  try {
    const used = logDirs
      .map((logDir) => `${logDir}/${METADATA_PARTITION_DIRECTORY}`)
      .filter((directory) => (readFlushedEnd(disk, directory)?.endOffset ?? 0) > 0);
    if (used.length === 0 || used.some((directory) => hasRecords(disk, directory))) return [];
    if (logDirs.some((logDir) => mayHaveRecords(disk, logDir))) return [];
    return used
      .filter((it) => !isInSnapshot(disk, it))
      .flatMap((it) => [`${it}/${QUORUM_STATE_FILE}`, `${it}/${FLUSHED_OFFSET_FILE}`])
      .filter((path) => disk.exists(path));
  } catch {
    // Startup reports the unreadable directory.
    return [];
  }
}

export function describeRemovedLogs(logDirs: readonly string[]): string {
  return (
    `Every .log file in ${logDirs.join(', ')} is missing or empty, so the records, and the topics, configs and ACLs of the ` +
    'metadata log, are lost. Startup continues without them. Check whether a .gitignore or a cleanup job matches *.log.'
  );
}

/**
 * Returns whether the directory has been used, but `__cluster_metadata-0` has no records, snapshots or votes. Throws if that
 * is a broken link, whose target may be on a disk that is not mounted.
 */
export function isMetadataRemoved(disk: Disk, logDir: string): boolean {
  const directory = `${logDir}/${METADATA_PARTITION_DIRECTORY}`;
  if (disk.exists(`${directory}/${QUORUM_STATE_FILE}`)) return false;
  if (disk.isLink?.(directory) && !disk.exists(directory)) throw brokenLinkError(directory);
  if (
    disk.exists(directory) &&
    (hasRecords(disk, directory) || snapshotEnds(disk, directory).length > 0)
  )
    return false;
  const recoveryPoints =
    parseOffsets(disk.readFile(`${logDir}/${RECOVERY_POINT_FILE}`) ?? Buffer.of()) ?? [];
  return (
    disk.exists(`${logDir}/${TOPIC_ID_FILE}`) || recoveryPoints.some(({ offset }) => offset > 0)
  );
}

/** A directory without any log may be the mount point of an absent volume. */
function mayHaveRecords(disk: Disk, logDir: string): boolean {
  const hasLogName = (name: string): boolean => parseLogDirectoryName(name) !== null;
  const entries = disk.list(logDir, hasLogName);
  if (entries.some((it) => it.isBrokenLink && isLiveLogName(it.name))) return true;
  const logs = entries.filter(
    (it) => (it.isDirectory || it.linksToDirectory) && hasLogName(it.name),
  );
  return logs.length === 0 || logs.some(({ name }) => hasRecords(disk, `${logDir}/${name}`));
}

function isInSnapshot(disk: Disk, directory: string): boolean {
  return Math.max(...snapshotEnds(disk, directory)) >= readFlushedEnd(disk, directory)!.endOffset;
}

function snapshotEnds(disk: Disk, directory: string): number[] {
  return disk.list(directory).flatMap(({ name }) => parseSnapshotFileName(name)?.endOffset ?? []);
}
