/** Rolls a log to a new segment (Kafka's UnifiedLog.roll). */
import { assert } from '../../../base/assert.ts';
import type { LogConfig } from '../log-config.ts';
import { addEndEntry, findLastBatch } from '../segments/end-entry.ts';
import { findPositionSync, Segment } from '../segments/segment.ts';
import type { LogState } from '../state/log-state.ts';
import type { LogStore } from '../state/log-store.ts';
import { DIRECTORY, type FlushTarget, type Task, targetsOf } from '../tasks/task.ts';
import { Cost } from '../tasks/tick-budget.ts';
import type { LogFlush } from './log-flush.ts';
import type { WriteQueue } from './write-queue.ts';

/** A log's state together with its write queue and its flusher. */
export type WritableLog = LogState & { readonly writes: WriteQueue; readonly flush: LogFlush };

/** From this many producers on, a roll's snapshot is so expensive that a full segment may wait for the next tick's budget. */
const MANY_PRODUCERS = 1000;
/** Positions in a segment are 32-bit integers. */
const SEGMENT_BYTES_MAX = 0x7fff_ffff;

type Append = {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly sizeBytes: number;
};

/**
 * Rolls before an append for which a roll is due. Partitions that were created together roll together, so once the tick's
 * budget is spent, the roll is left to `rollLate` if the active segment can take this append.
 */
export function rollBefore(log: WritableLog, append: Append, wallMs: number): void {
  const { rolls, lateRolls, options } = log.store;
  if (rolls.isSpent && mayRollLater(log, append)) {
    lateRolls.set(log.segments.active, `${log.topic}-${log.partition}`);
    return;
  }
  const blocks = !options.isInMemory && rollBlocks(log, append.firstOffset);
  rolls.spend(rollCost(log) + (blocks ? Cost.blockingFsync : 0));
  rollAt(log, append.firstOffset, wallMs);
}

/** Does the rolls that `rollBefore` has postponed. Compaction and retention must not wait for another append. */
export function* rollLate(store: LogStore, logs: ReadonlyMap<string, WritableLog>): Task {
  const targets: FlushTarget[] = [];
  const findDue = (segment: Segment, name: string): WritableLog | null => {
    const log = logs.get(name);
    return log?.segments.active === segment && segment.sizeBytes > 0 && !log.isOffline ? log : null;
  };
  const late = [...store.lateRolls];
  store.lateRolls.clear();
  const prepared = new Map<Segment, () => boolean>();
  for (const [segment, name] of late) {
    const log = findDue(segment, name);
    if (log !== null && rollBlocks(log, log.logEndOffset))
      prepared.set(segment, yield* prepareRoll(log, targets));
  }
  yield { kind: 'flush', targets };
  for (const [segment, name] of late) {
    const isPrepared = prepared.get(segment)?.() === true;
    const log = findDue(segment, name);
    if (log === null) continue;
    if (isPrepared || !rollBlocks(log, log.logEndOffset))
      rollAt(log, log.logEndOffset, store.wallMs, isPrepared);
    else store.lateRolls.set(segment, name);
    yield rollCost(log);
  }
}

function mayRollLater(log: LogState, { lastOffset, sizeBytes }: Append): boolean {
  const { config, producers, segments } = log;
  const { active } = segments;
  if (log.isMetadataLog || active.sizeBytes === 0) return false;
  if (!active.canHoldOffset(lastOffset) || active.isIndexFull(config)) return false;
  const bytesMax = config.segmentBytes * (producers.count >= MANY_PRODUCERS ? 2 : 1);
  return active.sizeBytes + sizeBytes <= Math.min(bytesMax, SEGMENT_BYTES_MAX);
}

/** Returns the cost of a roll without its fsyncs: a new segment file and the producer snapshot. */
export function rollCost(log: LogState): number {
  return 2 * Cost.file + log.producers.count * Cost.visit;
}

/** Returns whether a roll would block on an fsync, unless `prepareRoll` has run. */
export function rollBlocks(log: WritableLog, newBaseOffset: number): boolean {
  return needsIndexFlush(log, newBaseOffset) || needsNameFlush(log);
}

/**
 * Returns whether a roll must first make the indexes of the active segment durable. Recovery does not rebuild the indexes
 * of a segment that ends at or below the recovery point.
 */
function needsIndexFlush(log: WritableLog, newBaseOffset: number): boolean {
  return log.flush.nextRecoveryPoint >= newBaseOffset;
}

/**
 * Adds the fsyncs of a roll at the log end offset to `targets`. Once they have finished, the returned function must
 * be called. It returns whether the log is unchanged, so that `rollAt` may omit them.
 */
export function* prepareRoll(log: WritableLog, targets: FlushTarget[]): Task<() => boolean> {
  const { logEndOffset, layoutVersion, store } = log;
  const { active } = log.segments;
  log.attempt('rolling', () => {
    active.onBecomeInactive();
    recordEnd(log);
    active.markIndexesUnflushed();
    active.persistIndexesSync(false);
    store.files.use(active.file);
  });
  yield 2 * Cost.file;
  targets.push(...targetsOf(log, ...active.indexNames, DIRECTORY));
  return (): boolean => {
    if (log.isOffline || log.layoutVersion !== layoutVersion) return false;
    active.markNameFlushed();
    active.markIndexesFlushed();
    return log.logEndOffset === logEndOffset && active.areIndexesPersisted;
  };
}

/**
 * Rolls a new active segment at `newBaseOffset`. An I/O error takes the log directory offline. `isPrepared` means that
 * `prepareRoll` has made the indexes durable.
 */
export function rollAt(
  log: WritableLog,
  newBaseOffset: number,
  wallMs: number,
  isPrepared = false,
): void {
  assert(newBaseOffset >= log.logEndOffset, 'a new segment overlaps no record');
  assert(!isPrepared || newBaseOffset === log.logEndOffset, 'a prepared roll leaves no gap');
  const rolled = log.attempt('rolling', () => {
    const { active } = log.segments;
    active.onBecomeInactive();
    closeIndexes(log, !isPrepared && needsIndexFlush(log, newBaseOffset));
    if (needsNameFlush(log)) {
      log.store.files.use(active.file);
      log.store.disk.flushDirectorySync(log.directory);
    }
    expectGapBefore(log, newBaseOffset);
    log.producers.mapEndOffset = newBaseOffset;
    log.snapshots.take(log.producers);
    addSegment(log, newBaseOffset, wallMs);
  });
  if (rolled) log.flush.request(newBaseOffset);
}

/** Adds the end entry to the active segment's indexes. With `mustFlush`, it makes all their other entries durable. */
function closeIndexes(log: WritableLog, mustFlush: boolean): void {
  const { active } = log.segments;
  // This loads the offset index, without which the next line would take it for persisted.
  const { entries } = active.offsetIndex;
  const wereDurable = active.areIndexesPersisted && !active.hasUnflushedIndexes;
  recordEnd(log);
  if (!mustFlush) return;
  // The file is stale if the end entry has taken the place of another entry.
  const lacksOnlyEndEntry = wereDurable && !entries.fileIsStale;
  // The end entry alone can wait for the next flush, because a segment without one is sound.
  active.persistIndexesSync(!lacksOnlyEndEntry);
  if (lacksOnlyEndEntry) active.markIndexesUnflushed();
  log.store.disk.flushDirectorySync(log.directory);
}

/**
 * Records that the offsets between the last batch and the new segment, if there are any, are not lost. A follower copies
 * the gaps that compaction has left in its leader's log.
 */
function expectGapBefore(log: WritableLog, newBaseOffset: number): void {
  const { active } = log.segments;
  const gap = { startOffset: findBatchEndOffset(log), endOffset: newBaseOffset };
  if (gap.endOffset <= gap.startOffset) return;
  // After a truncation or a recovery, the index files may still name offsets of the gap, which would look lost.
  if (log.dirty.truncation && (active.hasUnflushedIndexes || active.indexesRecordsIn(gap)))
    active.persistIndexesSync(true);
  log.missing.expect(gap.startOffset, gap.endOffset);
}

function recordEnd({ segments, writes, config, isVerified }: WritableLog): void {
  if (!isVerified) return;
  if (writes.isIdle) findLastBatch(segments.active);
  addEndEntry(segments.active, config);
}

/** Returns the offset after the last batch. A truncation into a gap leaves it below the log end offset. */
export function findBatchEndOffset(log: WritableLog): number {
  const { active } = log.segments;
  // A pending write is a batch that ends at the log end offset.
  if (!log.mayHaveBeenTruncated || !log.writes.isIdle) return log.logEndOffset;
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
function needsNameFlush({ segments, recoveryPoint }: LogState): boolean {
  if (segments.count > 1 || recoveryPoint > segments.first.baseOffset) return false;
  return !segments.first.isNameFlushed;
}

/**
 * Spares a log's first roll its blocking fsync, by doing it in the background. Thousands of partitions that were created
 * together reach `segment.ms` together.
 */
export function* flushFirstSegmentNames(logs: Iterable<LogState>): Task {
  const due = [...logs].filter(
    (log) => !log.isOffline && needsNameFlush(log) && log.segments.first.writtenBytes > 0,
  );
  const segments = due.map((log) => log.segments.first);
  yield { kind: 'flush', targets: due.flatMap((log) => targetsOf(log, DIRECTORY)) };
  for (const segment of segments) segment.markNameFlushed();
}

export function addSegment(log: WritableLog, newBaseOffset: number, wallMs: number): void {
  const { disk, files, prng } = log.store;
  const segment = new Segment(disk, files, log.directory, newBaseOffset, 0, wallMs);
  segment.startEmpty();
  segment.onBecomeActive(jitterMs(log.config, prng.uint32()));
  log.markDirty('directory');
  // Create the new segment's file now only if no writes are pending; otherwise its first write creates it. After a
  // crash, an existing new file could hide that pending bytes never reached the previous segment.
  if (log.writes.isIdle) files.use(segment.file);
  log.segments.add(segment);
}

export function jitterMs(config: LogConfig, random: number): number {
  const bound = Math.min(config.segmentJitterMs, config.segmentMs);
  return bound <= 0 ? 0 : Math.floor((random / 0x1_0000_0000) * bound);
}
