/**
 * Deletes segments from a log. Their files get the suffix `.deleted` immediately and are removed after
 * `file.delete.delay.ms`. At startup, the loader removes any file with that suffix.
 */
import type { Disk } from '../disk.ts';
import { DELETED_SUFFIX } from '../file-names.ts';
import { SEGMENT_SUFFIXES, type Segment } from '../segments/segment.ts';
import type { LogState } from '../state/log-state.ts';

/**
 * Removes a segment from the log and schedules its deletion. The caller updates the log's offsets. Throws on an I/O
 * error.
 */
export function deleteSegment(log: LogState, segment: Segment, delayMs: number): void {
  log.segments.remove(segment);
  log.store.files.retire(segment.file);
  deleteSegmentFiles(log, segment, delayMs, false);
}

/**
 * Schedules the deletion of a removed segment's files. `keepsSnapshot` keeps the producer snapshot for a replacement
 * segment with the same base offset.
 */
export function deleteSegmentFiles(
  log: LogState,
  segment: Segment,
  delayMs: number,
  keepsSnapshot: boolean,
): void {
  const { disk } = log.store;
  const paths = SEGMENT_SUFFIXES.map((suffix) => segment.pathOf(suffix));
  if (!keepsSnapshot) {
    const at = log.snapshots.offsets.indexOf(segment.baseOffset);
    if (at >= 0) log.snapshots.offsets.splice(at, 1);
    paths.push(log.snapshots.pathOf(segment.baseOffset));
  }
  // No log start offset hides an uploaded segment. If a power loss restored only its indexes, it would look lost.
  const owner = log.config.remoteStorageEnable ? log : undefined;
  for (const path of paths) {
    if (!disk.exists(path)) continue;
    const deleted = path + DELETED_SUFFIX;
    disk.rename(path, deleted);
    log.store.deleteLater(log.logDirectory, deleted, false, delayMs, owner);
  }
}

/** Removes a segment's files immediately. Used for cleaner output that was never visible to readers. */
export function removeSegmentFiles(disk: Disk, segment: Segment): void {
  for (const suffix of SEGMENT_SUFFIXES) {
    const path = segment.pathOf(suffix);
    if (disk.exists(path)) disk.remove(path);
  }
}
