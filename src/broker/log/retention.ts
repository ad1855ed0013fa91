/**
 * Selects the old segments to delete (Kafka's UnifiedLog.deleteOldSegments): those past `retention.ms`, those in excess
 * of `retention.bytes`, and those entirely below the log start offset. The first two apply only if `cleanup.policy`
 * contains `delete`. Records at or above the high watermark are never deleted. The data after a segment must be flushed
 * before it is deleted, or a power loss could make the log restart at offset 0.
 *
 * Only the leader applies the two limits. A follower's clock, config or segment sizes may differ from the leader's, so it
 * deletes only what is below the log start offset that the leader has sent, or what the remote tier has.
 *
 * While a log is uploaded to the remote tier, the limits are those of `local.retention.*`. A segment is then deleted only
 * after its upload is committed, and the log start offset stays.
 *
 * Retention runs every `log.retention.check.interval.ms`. For compacted logs it also runs whenever the cleaner looks
 * for work, as in Kafka's LogCleaner.
 */

import { ageMs } from '../../base/data-age.ts';
import type { Log } from './log.ts';
import { deleteSegment } from './log-deletion.ts';
import { rollAt } from './log-roll.ts';
import type { Segment } from './segments/segment.ts';
import { isMaxTimestampRight } from './soundness/read-check.ts';

/** The most uploaded segments of a log that one run deletes, because each can take a synchronous fsync. */
const UPLOADED_PER_RUN_MAX = 16;

/**
 * Advances the log start offset past the deletable segments and returns them for `deleteDueSegments`. The caller must
 * make the new start offset durable in between. Otherwise a power loss could restore one segment without the next.
 */
export function findDueSegments(log: Log, wallMs: number): readonly Segment[] {
  // Skip retention while the cleaner is compacting this log, because the cleaner is about to replace segments.
  if (log.isBeingCleaned) return [];
  let due: readonly Segment[] = [];
  // An I/O error is possible here, because reading a segment's timestamp may load its time index from disk.
  const isDone = log.store.attempt(log.logDirectory, `cleaning ${log.directory}`, () => {
    if (!log.isDeleted) due = findDue(log, wallMs);
  });
  if (!isDone || due.length === 0) return [];
  // If every segment is due for deletion, including the active one, roll a new active segment first.
  if (due.length === log.segments.count) rollAt(log, log.logEndOffset, wallMs);
  // Stop if an I/O error during the roll took the log directory offline.
  if (log.isOffline) return [];
  if (!isUploading(log)) log.moveLogStartOffset(log.segments.at(due.length)!.baseOffset);
  return due;
}

export function deleteDueSegments(log: Log, due: readonly Segment[]): void {
  log.store.attempt(log.logDirectory, `deleting from ${log.directory}`, () => {
    for (const segment of due) {
      const isInLog = log.segments.at(1)!.baseOffset > log.logStartOffset;
      // The log start offset does not hide an uploaded segment that a power loss restores. To leave no gap after such a
      // segment, each deletion must be durable before the next one.
      const mayBeUnflushed = log.directoryIsDirty || !log.flush.isIdle;
      if (isInLog && mayBeUnflushed) log.store.disk.flushDirectorySync(log.directory);
      deleteSegment(log, segment, log.config.fileDeleteDelayMs);
      if (isInLog) log.directoryIsDirty = true;
    }
  });
}

function isUploading({ config }: Log): boolean {
  return config.remoteStorageEnable && !config.remoteLogCopyDisable;
}

/** Returns the limit for the local segments. */
export function limitOf(log: Log, total: number, local: number): number {
  return isUploading(log) && local !== -2 ? local : total;
}

function findDue(log: Log, wallMs: number): readonly Segment[] {
  const due: Segment[] = [];
  if ((log.config.cleanupDelete && !log.isFollower) || isUploading(log)) {
    const prefix = isUploading(log) ? 'local.' : '';
    addWhile(log, due, `${prefix}retention.ms`, (segment) => isTooOld(log, segment, wallMs));
    const retentionBytes = limitOf(log, log.config.retentionBytes, log.config.localRetentionBytes);
    let excessBytes = retentionBytes < 0 ? -1 : log.sizeBytes - retentionBytes;
    for (const segment of due) excessBytes -= segment.sizeBytes;
    addWhile(log, due, `${prefix}retention.bytes`, (segment) => {
      if (excessBytes < segment.sizeBytes) return false;
      excessBytes -= segment.sizeBytes;
      return true;
    });
  }
  addWhile(log, due, 'log start offset', (_segment, nextBaseOffset) => {
    if (nextBaseOffset >= 0) return nextBaseOffset <= log.logStartOffset;
    return log.isFollower && log.logEndOffset <= log.logStartOffset;
  });
  return due;
}

function isTooOld(log: Log, segment: Segment, wallMs: number): boolean {
  const retentionMs = limitOf(log, log.config.retentionMs, log.config.localRetentionMs);
  if (retentionMs < 0) return false;
  // As in Kafka, a timestamp in the future retains the segment until `retention.ms` after that time.
  if (ageMs(segment.retentionTimestamp, wallMs, log.store.snapshotPeriods) <= retentionMs)
    return false;
  if (!log.isVerified || isMaxTimestampRight(segment)) return true;
  // A damaged time index must not delete the segment early.
  log.requestCheck(segment, false);
  log.store.retentionWaits = true;
  return false;
}

function addWhile(
  log: Log,
  due: Segment[],
  reason: string,
  isDue: (segment: Segment, nextBaseOffset: number) => boolean,
): void {
  const before = due.length;
  const all = log.segments.all;
  for (let i = before; i < all.length; i++) {
    const segment = all[i]!;
    const next = all[i + 1];
    const endOffset = next?.baseOffset ?? log.logEndOffset;
    const isLastAndEmpty = next === undefined && segment.sizeBytes === 0;
    if (isLastAndEmpty || log.highWatermark < endOffset) break;
    if (!isDue(segment, next?.baseOffset ?? -1)) break;
    if (isUploading(log) && endOffset > log.logStartOffset) {
      if (endOffset > log.uploadedEndOffset) {
        // The active segment must be closed before it can be uploaded.
        if (next === undefined) log.roll(log.store.wallMs);
        break;
      }
      if (endOffset > log.doubtedUploadOffset) break;
      if (due.length >= UPLOADED_PER_RUN_MAX) {
        log.store.retentionWaits = true;
        break;
      }
    }
    if (!isRestFlushed(log, endOffset, next)) {
      log.requestFlush();
      log.store.retentionWaits = true;
      break;
    }
    due.push(segment);
  }
  const count = due.length - before;
  if (count === 0) return;
  log.store.logger.info(`Deleting ${count} segment(s) of ${log.directory} due to ${reason}.`);
}

function isRestFlushed(log: Log, endOffset: number, next: Segment | undefined): boolean {
  if (next === undefined || next.sizeBytes === 0) return log.recoveryPoint >= endOffset;
  return log.recoveryPoint > endOffset;
}
