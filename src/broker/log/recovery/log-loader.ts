/**
 * Loads one partition directory at startup (Kafka's LogLoader). After a clean shutdown, only the end of the active
 * `.log` file is read. After an unclean shutdown, every segment from the recovery point on is recovered. The loader
 * supplies the evidence for `scan/recovery-table.ts`, and records the ranges that its verdicts give up.
 */
import { assert } from '../../../base/assert.ts';
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import {
  batchSizeBytes,
  lastOffsetDelta,
  recordCount,
} from '../../../protocol/records/record-batch.ts';
import type { CheckedBatches } from '../batch-checks.ts';
import { parsePartitionMetadata } from '../checkpoints.ts';
import type { FileInfo } from '../disk.ts';
import {
  INDEX_SUFFIX,
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  offsetName,
  offsetOfName,
  PARTITION_METADATA_FILE,
  SNAPSHOT_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import { isForeignFolder } from '../foreign-entries.ts';
import { LeaderEpochs } from '../leader-epochs.ts';
import type { LogConfig } from '../log-config.ts';
import { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import { ProducerState } from '../producers/producer-state.ts';
import { plainBounds } from '../scan/batch-order.ts';
import { type Evidence, factsOf } from '../scan/hole.ts';
import { type HoleFacts, judge } from '../scan/recovery-table.ts';
import { SegmentScan } from '../scan/segment-scan.ts';
import { Segment } from '../segments/segment.ts';
import { Segments } from '../segments/segments.ts';
import type { LogParts } from '../state/log-state.ts';
import type { LogStore } from '../state/log-store.ts';
import { describeGaps, MissingRanges } from '../state/missing-ranges.ts';
import { producersAt, rebuildProducers } from '../state/producer-rebuild.ts';
import { runBlocking } from '../tasks/task.ts';
import { jitterMs } from '../writing/log-roll.ts';
import { epochsOfFile, findOldEpochs } from './epoch-loader.ts';
import { hasSaneIndexes, leadsToBatch } from './index-sanity.ts';
import { removeLeftovers } from './leftovers.ts';
import { readSegmentEnd } from './log-end.ts';
import { findLostSegments } from './lost-segments.ts';
import type { SegmentCut } from './segment-cut.ts';
import { type RecoveredSegment, SegmentRecovery } from './segment-recovery.ts';

export type LoadRequest = {
  readonly directory: string;
  readonly config: LogConfig;
  readonly isClean: boolean;
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  /** The cleaner's checkpoint, or -1. */
  readonly cleanedEndOffset: number;
  readonly highWatermark: number;
  readonly kind: HoleFacts['log'];
  readonly writer: HoleFacts['writer'];
  readonly wallMs: number;
  /** Batches that worker threads have already validated, or null. */
  readonly checked: CheckedBatches | null;
};

/** The producer state and end offset that recovery has determined. */
type RecoveredLog = { readonly producers: ProducerState; readonly endOffset: number };

/** Returns null, and changes nothing, if the directory is a user's folder. */
export function loadLog(store: LogStore, request: LoadRequest): LogParts | null {
  const { directory } = request;
  const listed = listFiles(store, directory);
  if (isForeignFolder(directory.slice(directory.lastIndexOf('/') + 1), listed)) {
    store.logger.info(`Ignoring ${directory}: none of its files is a broker's.`);
    return null;
  }
  const loader = new LogLoader(store, request);
  try {
    return loader.load(listed);
  } catch (error) {
    loader.closeFiles();
    throw error;
  }
}

/** Lists a partition's directory. Only segment and index files need their sizes. */
function listFiles({ disk }: LogStore, directory: string): FileInfo[] {
  return disk.list(directory, (name) => offsetOfName(name) >= 0 && !name.endsWith(SNAPSHOT_SUFFIX));
}

/** Returns the topic id in `partition.metadata`, or the zero uuid if the file is missing or malformed. */
export function readTopicId(store: LogStore, directory: string): Uuid {
  const path = `${directory}/${PARTITION_METADATA_FILE}`;
  const content = store.disk.readFile(path);
  if (content === null) return ZERO_UUID;
  const topicId = parsePartitionMetadata(content);
  if (topicId === null) store.logger.warn(`${path} is malformed; treating it as missing.`);
  return topicId ?? ZERO_UUID;
}

class LogLoader {
  private readonly store: LogStore;
  private readonly request: LoadRequest;
  private readonly segments: Segments;
  private readonly missing: MissingRanges;
  /** The offset below which records are deleted, or replaced by a snapshot of the metadata. */
  private deletedEndOffset: number;
  private hasEpochFile = false;
  private wasCompacted = false;
  private epochs: LeaderEpochs;
  private snapshots: ProducerSnapshots;
  /** The offset of the newest producer snapshot before recovery, which removes it. */
  private snapshotOffset = -1;
  private recoveryPoint: number;
  private checked: CheckedBatches | null;
  /** The log end offset after a clean shutdown, or -1 if there is no segment. */
  private endOffset = -1;
  /** The offset at which recovery has last removed invalid bytes, or -1. */
  private tornOffset = -1;

  constructor(store: LogStore, request: LoadRequest) {
    this.store = store;
    this.request = request;
    this.segments = new Segments();
    this.missing = new MissingRanges(store.disk, request.directory, this.segments);
    this.deletedEndOffset = request.logStartOffset;
    this.epochs = new LeaderEpochs([]);
    this.snapshots = new ProducerSnapshots(store.disk, request.directory, []);
    this.recoveryPoint = request.recoveryPoint;
    this.checked = request.checked;
  }

  load(listed: FileInfo[]): LogParts {
    const { request, segments, store, missing } = this;
    this.loadFiles(listed);
    const recovered = request.isClean ? null : this.recoverLog();
    let logEndOffset = recovered?.endOffset ?? this.endOffset;
    if (logEndOffset < request.logStartOffset) {
      if (logEndOffset >= 0) this.dropAll(logEndOffset);
      this.addEmpty(request.logStartOffset);
      logEndOffset = request.logStartOffset;
    }
    const localStartOffset = Math.max(request.logStartOffset, segments.first.baseOffset);
    // Only the checkpoint knows where a tiered log starts.
    const { remoteStorageEnable } = request.config;
    const logStartOffset = remoteStorageEnable ? request.logStartOffset : localStartOffset;
    this.epochs.truncateFromEnd(logEndOffset);
    findOldEpochs(this.epochs, segments, localStartOffset, logEndOffset);
    this.epochs.truncateFromStart(logStartOffset);
    this.snapshots.removeStray(segments.all.map((segment) => segment.baseOffset));
    const producers = this.producersAtEnd(recovered?.producers, localStartOffset, logEndOffset);
    const { snapshots, epochs } = this;
    segments.active.loadIndexes();
    segments.active.onBecomeActive(jitterMs(request.config, store.prng.uint32()));
    // Recovered data may still be only in the page cache, so the recovery point advances only with a flush.
    const recoveryPoint = request.isClean
      ? logEndOffset
      : Math.min(this.recoveryPoint, logEndOffset);
    missing.saveLoaded(localStartOffset, logEndOffset);
    missing.saveSkipped();
    if (missing.lost.length > 0)
      this.warn(
        `${describeGaps(missing.lost)} are missing; a power loss or disk damage has removed them`,
      );
    const offsets = { logStartOffset, recoveryPoint, logEndOffset };
    return { segments, epochs, producers, snapshots, missing, ...offsets };
  }

  private loadFiles(listed: FileInfo[]): void {
    const { request, store } = this;
    const files = removeLeftovers(store, request.directory, listed)
      ? listFiles(store, request.directory)
      : listed;
    // The recovery workers' results are keyed by file names, which the cleanup may have changed.
    if (files !== listed) this.checked = null;
    const traces = request.isClean ? files : listed;
    if (request.kind === 'partition')
      files.push(...findLostSegments(traces, files, request.logStartOffset));
    const names = files.map(({ name }) => name);
    const offsetsOf = (suffix: string): number[] =>
      names
        .filter((name) => name.endsWith(suffix))
        .map((name) => offsetOfName(suffix === SNAPSHOT_SUFFIX ? name : name.replace('-', '.')))
        .filter((offset) => offset >= 0);
    if (names.includes(LEADER_EPOCH_FILE)) this.loadEpochs();
    this.missing.load(names, store.logger);
    this.deletedEndOffset = Math.max(this.deletedEndOffset, ...offsetsOf('.checkpoint'));
    const snapshotOffsets = offsetsOf(SNAPSHOT_SUFFIX);
    this.snapshots = new ProducerSnapshots(store.disk, request.directory, snapshotOffsets);
    this.snapshotOffset = this.snapshots.newestOffset;
    this.loadSegments(files);
  }

  closeFiles(): void {
    for (const segment of this.segments.all) this.store.files.close(segment.file);
  }

  private loadEpochs(): void {
    const content = this.store.disk.readFile(`${this.request.directory}/${LEADER_EPOCH_FILE}`);
    if (content === null) return;
    const epochs = epochsOfFile(content);
    if (epochs !== null) {
      this.epochs = epochs;
      this.hasEpochFile = true;
      return;
    }
    this.warn('leader-epoch-checkpoint is malformed; rebuilding it from the batches');
    this.recoveryPoint = 0;
    this.epochs.markDirty();
  }

  private loadSegments(files: readonly FileInfo[]): void {
    const { disk, files: pool } = this.store;
    const { directory, wallMs } = this.request;
    const byName = new Map(files.map((file) => [file.name, file]));
    const logs = files
      .filter((file) => file.name.endsWith(LOG_SUFFIX) && offsetOfName(file.name) >= 0)
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    for (const file of files) {
      const base = offsetOfName(file.name);
      if (base < 0 || byName.has(offsetName(base) + LOG_SUFFIX)) continue;
      if (/^\d+\.(index|timeindex|txnindex)$/.test(file.name))
        disk.remove(`${directory}/${file.name}`);
    }
    const unread: Segment[] = [];
    for (let i = 0; i < logs.length; i++) {
      const file = logs[i]!;
      const base = offsetOfName(file.name);
      const segment = new Segment(disk, pool, directory, base, file.sizeBytes, wallMs);
      if (file.modifiedAtMs >= 0) segment.onModified(file.modifiedAtMs);
      this.segments.add(segment);
      if (!byName.has(offsetName(base) + TXN_INDEX_SUFFIX)) segment.startWithoutAborted();
      const next = logs[i + 1];
      const isActive = next === undefined;
      const endOffset = isActive ? Infinity : offsetOfName(next.name);
      // A crash can restore some of the segments that retention had deleted, and so leave gaps between them.
      if (!this.request.isClean && endOffset <= this.request.logStartOffset) {
        this.dropSegment(segment);
        continue;
      }
      // A segment that will be recovered needs no sanity check.
      if (!this.request.isClean && endOffset > this.recoveryPoint) continue;
      if (!isActive) segment.markFlushedWhole();
      const isSane = hasSaneIndexes(segment, byName, isActive);
      if (!isSane || (isActive && !leadsToBatch(segment))) this.rebuildIndexes(segment, endOffset);
      else if (this.missing.wasSkipped(segment)) this.recoverFlushed(segment, endOffset);
      else if (isActive) this.checkEnd(segment);
      else unread.push(segment);
    }
    if (this.request.writer === 'foreign') for (const segment of unread) this.adoptGap(segment);
  }

  /** Judges the gap after a segment that is not read, while the checkpoints still show that another program wrote it. */
  private adoptGap(segment: Segment): void {
    const endOffset = this.segments.after(segment)!.baseOffset;
    // The time index usually names the last batch, which shows without a read that there is no gap.
    if (
      endOffset <= this.request.cleanedEndOffset ||
      segment.offsetOfMaxTimestamp === endOffset - 1
    )
      return;
    const { nextOffset: startOffset, isWhole } = readSegmentEnd(segment);
    const gap = { startOffset, endOffset, bytes: 'none' } as const;
    const evidence = this.evidenceFor(segment, Infinity);
    // The first check of the segment finds any other verdict again.
    if (isWhole && startOffset < endOffset && judge(factsOf(gap, evidence, false)) === 'assumed')
      this.missing.note('expected', gap);
    if (segment.areIndexesPersisted) segment.dropIndexes();
  }

  /** Returns whether this segment or a neighbor has a gap or a thinned batch, which no removed file explains. */
  private showsCompaction(segment: Segment): boolean {
    const at = this.segments.all.indexOf(segment);
    for (const it of this.segments.all.slice(Math.max(0, at - 1), at + 2)) {
      if (this.wasCompacted) break;
      const bounds = plainBounds(it.baseOffset, it.sizeBytes, Infinity);
      const scan: SegmentScan = new SegmentScan(it.file, bounds, (batch, i, positionBytes) => {
        // A gap before the last batch may be the one in question.
        const hasGaps =
          scan.order.hasGaps && positionBytes + batchSizeBytes(batch, i) < it.sizeBytes;
        this.wasCompacted ||= hasGaps || recordCount(batch, i) <= lastOffsetDelta(batch, i);
      });
      runBlocking(this.store, scan.run());
    }
    return this.wasCompacted;
  }

  /** Finds the log end offset after a clean shutdown. If anything contradicts the last headers, it reads the whole segment. */
  private checkEnd(segment: Segment): void {
    const { recoveryPoint, kind } = this.request;
    const { nextOffset, isWhole, lastBaseOffset, lastEpoch } = readSegmentEnd(segment);
    this.endOffset = nextOffset;
    if (kind === 'metadata' || segment.sizeBytes === 0) return;
    const { txnIndex } = segment;
    const cachedEpoch = this.epochs.epochForOffset(lastBaseOffset);
    const isConsistent =
      isWhole &&
      (recoveryPoint === 0 || nextOffset === recoveryPoint) &&
      (cachedEpoch < 0 || cachedEpoch === lastEpoch) &&
      txnIndex.ceilingEntry(nextOffset) === txnIndex.count;
    if (!isConsistent) this.recoverFlushed(segment, Infinity);
  }

  private rebuildIndexes(segment: Segment, endOffset: number): void {
    const indexes = `the indexes of segment ${segment.baseOffset}`;
    const { kind, writer } = this.request;
    // Apache Kafka can leave the metadata log's last indexes preallocated, even at a graceful shutdown.
    const isExpected = kind === 'metadata' && writer === 'foreign' && endOffset === Infinity;
    if (segment.sizeBytes > 0 && !isExpected)
      this.warn(`${indexes} are missing or corrupt; rebuilding them`);
    this.recoverFlushed(segment, endOffset);
  }

  /** Rebuilds the indexes of a segment that no power loss can have torn. */
  private recoverFlushed(segment: Segment, endOffset: number): void {
    const producers = this.producersAt(segment.baseOffset);
    const recovery = this.newRecovery(segment, producers, endOffset, Infinity);
    const { nextOffset, rest } = this.apply(recovery, recovery.survey());
    const { soundness } = segment;
    if (!this.missing.wasSkipped(segment)) soundness.onReplayDiscarded();
    // The file has been repaired or restored, and those snapshots lack its batches.
    else if (soundness.damage.length === 0) this.snapshots.removeOutside(-1, segment.baseOffset);
    // The index files of a damaged segment stay, because they may be the only sign that it has lost its end.
    if (soundness.damage.length === 0) segment.replaceIndexFiles();
    // This creates the file of a lost segment.
    else this.store.files.use(segment.file);
    for (const [i, part] of rest.entries())
      this.recoverFlushed(part, rest[i + 1]?.baseOffset ?? endOffset);
    if (endOffset < Infinity || rest.length > 0) return;
    this.endOffset = nextOffset;
    if (this.rollAfterDamage(nextOffset)) segment.markFlushedWhole();
  }

  /** Begins a new segment if the log ends with damage, because only its name can tell later where the damage ends. */
  private rollAfterDamage(logEndOffset: number): boolean {
    const { sizeBytes, soundness } = this.segments.active;
    const endsWithDamage = soundness.damage.at(-1)?.endBytes === sizeBytes;
    if (endsWithDamage) this.addEmpty(logEndOffset);
    return endsWithDamage;
  }

  private newRecovery(
    segment: Segment,
    producers: ProducerState,
    endOffset: number,
    flushedEndOffset: number,
  ): SegmentRecovery {
    const { epochs, hasEpochFile } = this;
    const { config, directory } = this.request;
    const { baseOffset: base } = segment;
    const evidence = this.evidenceFor(segment, flushedEndOffset);
    const checked =
      flushedEndOffset === Infinity ? undefined : this.checked?.get(offsetName(base) + LOG_SUFFIX);
    const log = { config, directory, epochs, hasEpochFile, producers };
    const previous = this.segments.all[this.segments.floorIndex(base - 1)];
    const request = { ...log, previous, endOffset, evidence, checked };
    return new SegmentRecovery(this.store, segment, request);
  }

  /** Cuts the surveyed segment, adds its parts to the log, and records what was given up. */
  private apply(recovery: SegmentRecovery, cut: SegmentCut | null): RecoveredSegment {
    const { segment } = recovery;
    const { endOffset } = recovery.request;
    const { kind } = this.request;
    const { sizeBytes, baseOffset: base } = segment;
    const removed = cut?.holes ?? [];
    const result = recovery.apply(cut);
    const { rest } = result;
    for (const part of rest) this.segments.add(part);
    for (const gap of result.assumed) this.missing.note('expected', gap);
    for (const { startOffset, verdict, ...hole } of kind === 'partition' ? removed : []) {
      if (verdict === 'end' && hole.bytes === 'other') this.missing.noteDamagedEnd();
      if (verdict === 'end') this.missing.noteTornEnd(recovery.scan.ambiguousEndOffset);
      const gap = { startOffset, endOffset: verdict === 'end' ? endOffset : hole.endOffset };
      if (startOffset < gap.endOffset && gap.endOffset < Infinity) this.missing.note('lost', gap);
    }
    const droppedBytes = rest.reduce(
      (sum, it) => sum - it.sizeBytes,
      sizeBytes - segment.sizeBytes,
    );
    assert(droppedBytes >= 0, 'the parts of a segment do not overlap');
    if (droppedBytes > 0) {
      const { startBytes, startOffset, reason } = removed[0]!;
      this.tornOffset = startOffset;
      this.warn(
        `segment ${base} was truncated at byte ${startBytes}, offset ` +
          `${startOffset}: invalid batch (${reason}); ${droppedBytes} bytes are dropped`,
      );
    }
    return result;
  }

  private evidenceFor(segment: Segment, flushedEndOffset: number): Evidence {
    const { missing, deletedEndOffset: logStartOffset } = this;
    const { kind, writer, isClean, recoveryPoint, highWatermark, cleanedEndOffset } = this.request;
    // The topic's config arrives only with the metadata.
    const context = { logStartOffset, cleanedEndOffset, config: { cleanupCompact: true } };
    // Only a segment's first gap is recorded (`LogState.recordInnerGap`), and a hole beside it can hide it from the scan.
    const hasRecordedGap = missing.expected.some(({ endOffset }) => endOffset > segment.baseOffset);
    return {
      log: kind,
      writer,
      flushedEndOffset,
      cleanEndOffset: isClean ? recoveryPoint : 0,
      checkpointedOffsets: [recoveryPoint, highWatermark, this.snapshotOffset],
      excuseFor: (range, hasGaps) => {
        const excuse = missing.excuseFor(
          context,
          range,
          hasGaps || hasRecordedGap || segment.soundness.hasGaps,
        );
        const looksFurther =
          excuse === 'policy' && writer === 'foreign' && range.endOffset < Infinity;
        return looksFurther && this.showsCompaction(segment) ? 'otherGaps' : excuse;
      },
      isIndexed: (range) => segment.indexesRecordsIn(range),
    };
  }

  /** The cleaner works only on flushed segments, so no power loss has shortened one, even above the recovery point. */
  private isCutAfterCleaning(segment: Segment, endOffset: number): boolean {
    const { cleanedEndOffset } = this.request;
    if (segment.sizeBytes === 0 && endOffset <= cleanedEndOffset) return true;
    // The cleaner records this range before a round's first gap, and its checkpoint only after the round.
    const isExpected = this.missing.expected.some(
      (it) => it.startOffset === 0 && endOffset <= it.endOffset,
    );
    if (endOffset > cleanedEndOffset && !isExpected) return false;
    const { nextOffset: startOffset, isWhole } = readSegmentEnd(segment);
    return isWhole && segment.indexesRecordsIn({ startOffset, endOffset });
  }

  /** Recovers the unflushed segments. Returns null if there are none. */
  private recoverLog(): RecoveredLog | null {
    const { segments } = this;
    const first = segments.at(Math.max(0, segments.floorIndex(this.recoveryPoint)));
    if (first === undefined) return null;
    const producers = this.producersAt(first.baseOffset);
    const endOffset = this.recoverFrom(first, producers);
    if (this.rollAfterDamage(endOffset)) this.snapshots.take(producers);
    // If offsets 5 to 9 are lost and the segment at 10 is empty, no reader could ever reach a log end offset of 10.
    const gap = this.missing.lost.at(-1);
    if (gap?.endOffset !== endOffset || gap.startOffset < first.baseOffset)
      return { producers, endOffset };
    // A roll does not wait for queued writes, so a kill can leave empty segments after a torn one. It leaves no bytes in them.
    if (this.tornOffset > gap.startOffset) this.missing.noteTornEnd(endOffset);
    this.endAt(segments.at(segments.floorIndex(gap.startOffset))!, gap.startOffset);
    return { producers, endOffset: gap.startOffset };
  }

  /** Recovers each segment from `first` on, including those that a cut adds. Returns the offset at which the last one ends. */
  private recoverFrom(first: Segment, producers: ProducerState): number {
    const { request, segments } = this;
    const recovered: Segment[] = [];
    for (let segment = first; ; ) {
      const bound = segments.after(segment)?.baseOffset ?? Infinity;
      const flushedEndOffset = this.isCutAfterCleaning(segment, bound)
        ? bound
        : request.recoveryPoint;
      const recovery = this.newRecovery(segment, producers, bound, flushedEndOffset);
      const cut = recovery.survey();
      if (cut !== null) this.prepareCut(segment, cut, recovered);
      const { nextOffset } = this.apply(recovery, cut);
      recovered.push(segment);
      producers.mapEndOffset = Math.max(producers.mapEndOffset, nextOffset);
      const next = segments.after(segment);
      if (next === undefined) return nextOffset;
      assert(nextOffset <= next.baseOffset, 'recovered segments do not overlap');
      // After a loss, replace the next segment's snapshot, which describes batches that no longer exist.
      if (cut !== null && nextOffset < next.baseOffset) producers.mapEndOffset = next.baseOffset;
      // Write a producer snapshot after each recovered segment except the active one. The producer state at the log end
      // stays in memory, and the next recovery reads the active segment in full again.
      this.snapshots.take(producers);
      segment = next;
    }
  }

  /** Does what must be durable before the file of `segment` changes. */
  private prepareCut(segment: Segment, cut: SegmentCut, older: readonly Segment[]): void {
    const { disk, files } = this.store;
    // The cut ends with an fsync, and a segment must not become durable before the older ones.
    if (cut.removesBytes) for (const { file } of older) disk.flushSync(files.use(file));
    if (cut.logEndOffset === null || segment === this.segments.active) return;
    assert(this.request.kind === 'metadata', 'a partition keeps the segments after a hole');
    this.endAt(segment, cut.logEndOffset);
  }

  /**
   * Returns the producer state at the log end. The state from recovery is preferred, because it has more batches per
   * producer than a snapshot and so deduplicates retries that were in flight at the crash.
   */
  private producersAtEnd(
    recovered: ProducerState | undefined,
    logStartOffset: number,
    logEndOffset: number,
  ): ProducerState {
    const { store, segments, snapshots, request } = this;
    if (recovered?.mapEndOffset === logEndOffset) {
      snapshots.removeOutside(logStartOffset, logEndOffset);
      recovered.onLogStartOffset(logStartOffset, snapshots.newestOffset);
      recovered.removeExpired(request.wallMs);
      return recovered;
    }
    const producers = new ProducerState(store.options.producerIdExpirationMs);
    const rebuild = { store, segments, snapshots, producers, logStartOffset };
    // The metadata log has no producers.
    const mayLackSnapshots = request.kind === 'metadata';
    rebuildProducers(rebuild, logEndOffset, request.isClean && mayLackSnapshots, request.wallMs);
    return producers;
  }

  /** Returns the producer state at the base offset of a segment. */
  private producersAt(baseOffset: number): ProducerState {
    const { store, segments, snapshots } = this;
    const { logStartOffset, wallMs } = this.request;
    return producersAt({ store, segments, snapshots, logStartOffset }, baseOffset, wallMs);
  }

  private dropAll(logEndOffset: number): void {
    this.warn(
      `log end offset ${logEndOffset} is below log start offset ${this.request.logStartOffset}; ` +
        'all segments are dropped',
    );
    for (const segment of [...this.segments.all]) this.dropSegment(segment);
    this.epochs.clear();
    this.snapshots.removeOutside(Infinity, -1);
  }

  /** Deletes the segments after `last` durably and newest first, so that no crash leaves another gap. */
  private endAt(last: Segment, endOffset: number): void {
    assert(last.baseOffset <= endOffset, 'a log ends in its last segment');
    this.warn(`the records from offset ${endOffset} on are lost, probably in a power loss`);
    last.markUnflushed();
    const later = this.segments.all.filter(({ baseOffset }) => baseOffset > last.baseOffset);
    this.warn(`${later.length} segment(s) after segment ${last.baseOffset} are dropped`);
    for (const segment of later.reverse()) {
      this.dropSegment(segment);
      this.store.disk.flushDirectorySync(this.request.directory);
    }
  }

  private dropSegment(segment: Segment): void {
    const { disk, files } = this.store;
    files.retire(segment.file);
    this.segments.remove(segment);
    this.snapshots.remove(segment.baseOffset);
    for (const suffix of [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX]) {
      const path = segment.pathOf(suffix);
      if (disk.exists(path)) disk.remove(path);
    }
  }

  private addEmpty(baseOffset: number): void {
    const { disk, files } = this.store;
    const { directory, wallMs } = this.request;
    const segment = new Segment(disk, files, directory, baseOffset, 0, wallMs);
    segment.startEmpty();
    // Create the segment file now, because its name is the only reliable record of a non-zero start offset.
    if (baseOffset > 0) files.use(segment.file);
    this.segments.add(segment);
  }

  private warn(message: string): void {
    this.store.logger.warn(`Loading ${this.request.directory}: ${message}.`);
  }
}
