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
 * for work, as in Kafka's LogCleaner. `manager/retention-job.ts` carries out what this file decides.
 */

import type { Log } from '../log.ts';
import { isMaxTimestampRight, mayHaveLostTimes } from '../segments/read-check.ts';
import type { Segment } from '../segments/segment.ts';

/** The most uploaded segments of a log that one run deletes, because each waits for an fsync. */
const UPLOADED_PER_RUN_MAX = 16;

export type DueSegments = {
  /** The oldest segments of the log. They may include the active one. */
  readonly segments: Segment[];
  /** The limit or offset that makes each of `segments` due. */
  readonly reasons: string[];
  readonly countMax: number;
  /** Whether the active segment must be closed, so that it can be deleted or uploaded. */
  needsRoll: boolean;
};

/** Returns at most `countMax` segments that may be deleted. It changes nothing, but may request flushes and checks. */
export function findDueSegments(log: Log, wallMs: number, countMax: number): DueSegments {
  const due: DueSegments = { segments: [], reasons: [], countMax, needsRoll: false };
  // Skip retention while the cleaner is compacting this log, because the cleaner is about to replace segments.
  if (log.isBeingRewritten || log.isOffline) return due;
  try {
    addDue(log, wallMs, due);
  } catch (error) {
    // Reading a segment's timestamp may load its time index from disk.
    log.store.fail(log.logDirectory, `cleaning ${log.directory}`, error);
    return { segments: [], reasons: [], countMax, needsRoll: false };
  }
  if (due.segments.length === log.segments.count) due.needsRoll = true;
  return due;
}

/**
 * Returns whether the log's first segment, which was due some ticks ago, may be deleted now. Either the checkpoint hides it,
 * or the remote tier has its records. Otherwise a power loss could restore one segment without the next.
 */
export function mayDeleteFirst(log: Log): boolean {
  const endOffset = log.segments.at(1)?.baseOffset;
  if (endOffset === undefined || log.isOffline || log.isBeingRewritten) return false;
  if (endOffset <= log.logStartOffset)
    return log.isMetadataLog || endOffset <= log.checkpointedStartOffset;
  if (log.lacksStartSnapshot) return false;
  return isUploading(log) && endOffset <= Math.min(log.uploadedEndOffset, log.doubtedUploadOffset);
}

export function isUploading({ config }: Log): boolean {
  return config.remoteStorageEnable && !config.remoteLogCopyDisable;
}

/** Returns the limit for the local segments. */
export function limitOf(log: Log, total: number, local: number): number {
  return isUploading(log) && local !== -2 ? local : total;
}

function addDue(log: Log, wallMs: number, due: DueSegments): void {
  if ((log.config.cleanupDelete && !log.isFollower) || isUploading(log)) {
    const prefix = isUploading(log) ? 'local.' : '';
    addWhile(log, due, `${prefix}retention.ms`, (segment) => isTooOld(log, segment, wallMs));
    const retentionBytes = limitOf(log, log.config.retentionBytes, log.config.localRetentionBytes);
    let excessBytes = retentionBytes < 0 ? -1 : log.sizeBytes - retentionBytes;
    for (const segment of due.segments) excessBytes -= segment.sizeBytes;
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
}

function isTooOld(log: Log, segment: Segment, wallMs: number): boolean {
  const retentionMs = limitOf(log, log.config.retentionMs, log.config.localRetentionMs);
  if (retentionMs < 0) return false;
  // As in Kafka, a timestamp in the future retains the segment until `retention.ms` after that time.
  if (log.ageMs(segment, wallMs) <= retentionMs) return false;
  if (!log.isVerified || (!mayHaveLostTimes(segment) && isMaxTimestampRight(segment))) return true;
  // A damaged time index must not delete the segment early.
  log.requestCheck(segment, false);
  log.store.retentionWaits = true;
  return false;
}

function addWhile(
  log: Log,
  due: DueSegments,
  reason: string,
  isDue: (segment: Segment, nextBaseOffset: number) => boolean,
): void {
  const all = log.segments.all;
  for (let i = due.segments.length; i < Math.min(all.length, due.countMax); i++) {
    const segment = all[i]!;
    const next = all[i + 1];
    const endOffset = next?.baseOffset ?? log.logEndOffset;
    const isLastAndEmpty = next === undefined && segment.sizeBytes === 0;
    if (isLastAndEmpty || log.highWatermark < endOffset) break;
    if (!isDue(segment, next?.baseOffset ?? -1)) break;
    if (isUploading(log) && endOffset > log.logStartOffset) {
      if (endOffset > log.uploadedEndOffset) {
        // The active segment must be closed before it can be uploaded.
        if (next === undefined) due.needsRoll = true;
        break;
      }
      if (endOffset > log.doubtedUploadOffset || log.lacksStartSnapshot) break;
      if (i >= UPLOADED_PER_RUN_MAX) {
        log.store.retentionWaits = true;
        break;
      }
    }
    if (!isRestFlushed(log, endOffset, next)) {
      log.requestFlush();
      log.store.retentionWaits = true;
      break;
    }
    due.segments.push(segment);
    due.reasons.push(reason);
  }
}

function isRestFlushed(log: Log, endOffset: number, next: Segment | undefined): boolean {
  if (next === undefined || next.sizeBytes === 0) return log.recoveryPoint >= endOffset;
  return log.recoveryPoint > endOffset;
}
