/**
 * Decides whether a log needs compaction, and finds its cleanable range (Kafka's LogCleanerManager and LogToClean). A log is
 * clean up to its cleaner checkpoint and dirty from there to the first uncleanable segment. The active segment, records at or
 * past the last stable offset, and records younger than `min.compaction.lag.ms` are never cleaned.
 */
import type { Log } from '../log.ts';
import { NEVER } from '../log-config.ts';

export type LogToClean = {
  readonly log: Log;
  readonly firstDirtyOffset: number;
  /** Base offset of the first segment that this compaction round must not clean. */
  readonly firstUncleanableOffset: number;
  readonly cleanableBytes: number;
  readonly cleanableRatio: number;
  /** Whether a dirty segment is older than `max.compaction.lag.ms`. */
  readonly isOverdue: boolean;
};

/** Returns the log's cleanable range if it exceeds `min.cleanable.dirty.ratio` or `max.compaction.lag.ms`, or else null. */
export function findWork(log: Log, wallMs: number): LogToClean | null {
  if (!log.config.cleanupCompact || log.isOffline || log.isMetadataLog) return null;
  if (log.isMoving || log.isBeingRewritten) return null;
  // Skip a log that has only its active segment, as most logs do: the active segment is never cleaned.
  if (log.segments.count < 2) return null;
  // The lost batches could be the ones that supersede a record or decide a transaction.
  if (log.damage.length > 0) return null;
  const work = tryMeasure(log, wallMs);
  if (work === null || work.cleanableBytes === 0) return null;
  return work.isOverdue || work.cleanableRatio > log.config.minCleanableDirtyRatio ? work : null;
}

/** Returns whether records before `endOffset` could be compacted if they were flushed. `findWork` requests that flush. */
export function awaitsFlush(log: Log, endOffset: number): boolean {
  if (!log.config.cleanupCompact || log.recoveryPoint >= log.logEndOffset) return false;
  const offset = Math.min(endOffset, log.lastStableOffset, log.segments.active.baseOffset);
  return log.segments.count > 1 && !log.flush.isIdle && log.flushedStableOffset < offset;
}

/**
 * Computes a log's cleanable range and dirty ratio. Returns null if an index could not be read, which takes the log
 * directory offline.
 */
function tryMeasure(log: Log, wallMs: number): LogToClean | null {
  let work: LogToClean | null = null;
  log.attempt('reading', () => {
    work = measureLog(log, wallMs);
  });
  return work;
}

function measureLog(log: Log, wallMs: number): LogToClean {
  const firstDirtyOffset = findFirstDirtyOffset(log);
  const uncleanableFrom = Math.max(
    firstDirtyOffset,
    findUncleanable(log, firstDirtyOffset, wallMs),
  );
  const { segments } = log;
  const active = segments.active;
  const firstUncleanableOffset =
    uncleanableFrom >= active.baseOffset
      ? active.baseOffset
      : segments.at(Math.max(0, segments.floorIndex(uncleanableFrom)))!.baseOffset;
  let cleanBytes = 0;
  for (const segment of segments.all) {
    if (segment.baseOffset < firstDirtyOffset) cleanBytes += segment.sizeBytes;
  }
  let cleanableBytes = 0;
  if (firstDirtyOffset < firstUncleanableOffset) {
    for (const segment of segments.between(firstDirtyOffset, firstUncleanableOffset)) {
      cleanableBytes += segment.sizeBytes;
    }
  }
  const totalBytes = cleanBytes + cleanableBytes;
  return {
    log,
    firstDirtyOffset,
    firstUncleanableOffset,
    cleanableBytes,
    cleanableRatio: totalBytes === 0 ? 0 : cleanableBytes / totalBytes,
    isOverdue: isOverdue(log, firstDirtyOffset, wallMs),
  };
}

/**
 * Returns the first offset that has not been compacted: the cleaner checkpoint, or the log start offset if the
 * checkpoint is outside the log's offset range.
 */
function findFirstDirtyOffset(log: Log): number {
  const { cleanedEndOffset, logStartOffset, logEndOffset } = log;
  const isValid = cleanedEndOffset >= logStartOffset && cleanedEndOffset <= logEndOffset;
  return isValid ? cleanedEndOffset : logStartOffset;
}

function findUncleanable(log: Log, firstDirtyOffset: number, wallMs: number): number {
  const { segments, config } = log;
  let offset = Math.min(log.lastStableOffset, segments.active.baseOffset);
  // Do not compact records that are not fsynced, or transactions whose marker is not. Otherwise the cleaner could
  // remove an old record, and a power loss could then lose the newer record with the same key. Request a flush so that
  // the next compaction round can include those records.
  const isFlushed = log.recoveryPoint >= log.logEndOffset;
  if (!isFlushed && log.flushedStableOffset < offset) {
    offset = log.flushedStableOffset;
    log.requestFlush();
  }
  if (config.minCompactionLagMs <= 0) return offset;
  for (const segment of dirtySegments(log, firstDirtyOffset)) {
    if (log.ageMs(segment, wallMs) >= config.minCompactionLagMs) continue;
    offset = Math.min(offset, segment.baseOffset);
    break;
  }
  return offset;
}

function isOverdue(log: Log, firstDirtyOffset: number, wallMs: number): boolean {
  const { maxCompactionLagMs } = log.config;
  if (maxCompactionLagMs >= NEVER) return false;
  for (const segment of dirtySegments(log, firstDirtyOffset)) {
    const { baseOffset, firstBatchTimestamp } = segment;
    const timestamp = log.store.skippedTime.batchMs(log, baseOffset, firstBatchTimestamp);
    if (timestamp > 0 && timestamp < wallMs - Math.max(0, maxCompactionLagMs)) return true;
  }
  return false;
}

function dirtySegments(log: Log, firstDirtyOffset: number): ReturnType<Log['segments']['between']> {
  const { segments } = log;
  const active = segments.active;
  if (firstDirtyOffset > active.baseOffset) return [];
  return segments
    .between(firstDirtyOffset, active.baseOffset)
    .filter((segment) => segment !== active);
}
