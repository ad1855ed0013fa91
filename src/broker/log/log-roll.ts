/** Rolls a log to a new segment (Kafka's UnifiedLog.roll). */
import type { LogConfig } from './log-config.ts';
import type { LogFlush } from './log-flush.ts';
import type { LogState } from './log-state.ts';
import { expectGaps } from './offset-gaps.ts';
import { findPositionSync, Segment } from './segments/segment.ts';
import type { WriteQueue } from './write-queue.ts';

/** A log's state together with its write queue and its flusher. */
export type WritableLog = LogState & { readonly writes: WriteQueue; readonly flush: LogFlush };

/** Rolls a new active segment at `newBaseOffset`. An I/O error takes the log directory offline. */
export function rollAt(log: WritableLog, newBaseOffset: number, wallMs: number): void {
  const rolled = log.store.attempt(log.logDirectory, `rolling ${log.directory}`, () => {
    const { active } = log.segments;
    active.onBecomeInactive();
    // Recovery will not rebuild the indexes of a segment below the recovery point, so fsync them before rolling.
    if (log.flush.nextRecoveryPoint >= newBaseOffset) {
      active.persistIndexesSync(true);
      log.store.disk.flushDirectorySync(log.directory);
    }
    flushFirstSegmentName(log);
    // A follower copies the gaps that compaction has left in its leader's log.
    const batchEndOffset = findBatchEndOffset(log);
    if (newBaseOffset > batchEndOffset) expectGaps(log, batchEndOffset, newBaseOffset);
    log.producers.mapEndOffset = newBaseOffset;
    log.snapshots.take(log.producers);
    addSegment(log, newBaseOffset, wallMs);
  });
  if (rolled) log.flush.request(newBaseOffset);
}

/** Returns the offset after the last batch. A truncation into a gap leaves it below the log end offset. */
function findBatchEndOffset(log: WritableLog): number {
  const { active } = log.segments;
  const mayEndInGap = log.layoutVersion > 0 && log.writes.isIdle;
  if (!mayEndInGap || log.store.disk.replaysEarlierRelease) return log.logEndOffset;
  let endOffset = active.baseOffset;
  findPositionSync(active, log.logEndOffset, (lastOffset) => {
    endOffset = lastOffset + 1;
  });
  return endOffset;
}

/**
 * Makes the file name of a log's only segment durable before a second segment exists. Recovery detects a missing segment
 * between two others, but a missing first segment looks like the work of retention.
 */
function flushFirstSegmentName({ segments, store, recoveryPoint, directory }: WritableLog): void {
  if (segments.count > 1 || recoveryPoint > segments.first.baseOffset) return;
  if (store.disk.replaysEarlierRelease) return;
  store.files.use(segments.first.file);
  store.disk.flushDirectorySync(directory);
}

export function addSegment(log: WritableLog, newBaseOffset: number, wallMs: number): void {
  const { disk, files, prng } = log.store;
  const segment = new Segment(disk, files, log.directory, newBaseOffset, 0, wallMs);
  segment.startEmpty();
  segment.rollJitterMs = jitterMs(log.config, prng.uint32());
  log.directoryIsDirty = true;
  // Create the new segment's file now only if no writes are pending; otherwise its first write creates it. After a
  // crash, an existing new file could hide that pending bytes never reached the previous segment.
  if (log.writes.isIdle) files.use(segment.file);
  log.segments.add(segment);
}

export function jitterMs(config: LogConfig, random: number): number {
  const bound = Math.min(config.segmentJitterMs, config.segmentMs);
  return bound <= 0 ? 0 : Math.floor((random / 0x1_0000_0000) * bound);
}
