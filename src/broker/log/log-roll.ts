/** Rolls a log to a new segment (Kafka's UnifiedLog.roll). */
import type { LogConfig } from './log-config.ts';
import type { LogFlush } from './log-flush.ts';
import type { LogState } from './log-state.ts';
import type { QueuedFlush } from './log-store.ts';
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
    if (needsNameFlush(log)) {
      log.store.files.use(active.file);
      log.store.disk.flushDirectorySync(log.directory);
    }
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
export function findBatchEndOffset(log: WritableLog): number {
  const { active } = log.segments;
  const mayEndInGap = log.layoutVersion > 0 && log.writes.isIdle;
  if (!mayEndInGap || log.store.disk.replaysEarlierRelease) return log.logEndOffset;
  let endOffset = active.baseOffset;
  findPositionSync(active, log.logEndOffset, (lastOffset) => {
    endOffset = lastOffset + 1;
  });
  // The offsets of damaged batches are no gap to expect.
  return Math.max(endOffset, active.soundness.damage.at(-1)?.endOffset ?? 0);
}

/**
 * Returns whether the next roll must first make the file name of the log's only segment durable. Recovery detects a
 * missing segment between two others, but a missing first segment looks like the work of retention.
 */
function needsNameFlush({ segments, store, recoveryPoint }: LogState): boolean {
  if (segments.count > 1 || recoveryPoint > segments.first.baseOffset) return false;
  return !segments.first.isNameFlushed && !store.disk.replaysEarlierRelease;
}

/**
 * Spares a log's first roll its blocking fsync, by doing it in the background. Thousands of partitions that were created
 * together reach `segment.ms` together.
 */
export function flushFirstSegmentNameLater(log: LogState): void {
  if (log.isOffline || !needsNameFlush(log) || log.segments.first.writtenBytes === 0) return;
  const { store, logDirectory } = log;
  const { first } = log.segments;
  const doing = `flushing ${log.directory}`;
  const flush: QueuedFlush = {
    start(): boolean {
      if (log.isOffline || store.isClosing || !needsNameFlush(log)) return true;
      store.attempt(logDirectory, doing, () => {
        const flushId = store.nextId();
        store.disk.requestFlushDirectory(log.directory, flushId);
        store.flushesInFlight.set(flushId, flush);
      });
      return true;
    },
    onFlushed(error: Error | null): void {
      if (error === null) first.isNameFlushed = true;
      else if (!log.isDeleted) store.fail(logDirectory, doing, error);
    },
  };
  store.wantFlush.push(flush);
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
