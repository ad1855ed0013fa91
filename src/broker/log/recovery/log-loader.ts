/**
 * Loads one partition directory at startup (Kafka's LogLoader). After a clean shutdown, only the end of the active
 * `.log` file is read. After an unclean shutdown, every segment from the recovery point on is recovered. Unlike Kafka,
 * the loader keeps the segments after one that has lost its end, and records the gap (`offset-gaps.ts`).
 * `recovery.ts` describes what happens to invalid batches.
 *
 * Leftover `.deleted` and `.cleaned` files are removed, as are `.swap` files of an incomplete split (KAFKA-6264). Other
 * `.swap` files replace the segments that they were built from.
 */
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import {
  baseOffset,
  HEADER_SIZE_BYTES,
  lastOffset,
  MAGIC_V2,
  magic,
} from '../../../protocol/records/record-batch.ts';
import type { CheckedBatches } from '../batch-checks.ts';
import { parsePartitionMetadata } from '../checkpoints.ts';
import type { FileInfo } from '../disk.ts';
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  INDEX_SUFFIX,
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  offsetName,
  offsetOfName,
  PARTITION_METADATA_FILE,
  SNAPSHOT_SUFFIX,
  SWAP_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import { LeaderEpochs } from '../leader-epochs.ts';
import type { LogConfig } from '../log-config.ts';
import { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import { ProducerState } from '../producers/producer-state.ts';
import { OFFSET_ENTRY_BYTES } from '../segments/offset-index.ts';
import { Segment } from '../segments/segment.ts';
import { Segments } from '../segments/segments.ts';
import { TIME_ENTRY_BYTES } from '../segments/time-index.ts';
import { ABORTED_ENTRY_BYTES } from '../segments/transaction-index.ts';
import type { LogParts } from '../state/log-state.ts';
import type { LogStore } from '../state/log-store.ts';
import { describeGaps } from '../state/offset-gaps.ts';
import { producersAt, rebuildProducers } from '../state/producer-rebuild.ts';
import { jitterMs } from '../writing/log-roll.ts';
import { epochsOfFile, findOldEpochs } from './epoch-loader.ts';
import { GapFinder } from './gap-finder.ts';
import { readSegmentEnd, refuseOldFormat } from './log-end.ts';
import { findLostSegments } from './lost-segments.ts';
import { type RecoveredSegment, recoverSegment } from './recovery.ts';

export type LoadRequest = {
  readonly directory: string;
  readonly config: LogConfig;
  readonly isClean: boolean;
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  /** The cleaner's checkpoint, or -1. */
  readonly cleanedEndOffset: number;
  /** Whether the log must end at its first gap. The metadata log commits nothing that follows an unflushed record. */
  readonly endsAtGap: boolean;
  readonly wallMs: number;
  /** Batches that worker threads have already validated, or null. */
  readonly checked: CheckedBatches | null;
};

/** The producer state and end offset that recovery has determined. */
type RecoveredLog = { readonly producers: ProducerState; readonly endOffset: number };

export function loadLog(store: LogStore, request: LoadRequest): LogParts {
  const loader = new LogLoader(store, request);
  try {
    return loader.load();
  } catch (error) {
    loader.closeFiles();
    throw error;
  }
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
  private readonly gaps: GapFinder;
  private epochs: LeaderEpochs;
  private snapshots: ProducerSnapshots;
  private recoveryPoint: number;
  private checked: CheckedBatches | null;
  /** The log end offset after a clean shutdown, or -1 if there is no segment. */
  private endOffset = -1;

  constructor(store: LogStore, request: LoadRequest) {
    this.store = store;
    this.request = request;
    this.segments = new Segments();
    const { recoveryPoint, logStartOffset, cleanedEndOffset } = request;
    // The cleaner's checkpoint explains the gaps in logs that Apache Kafka or an earlier release has compacted.
    const trustedEndOffset = Math.max(recoveryPoint, logStartOffset, cleanedEndOffset);
    this.gaps = new GapFinder(store, request.directory, trustedEndOffset);
    this.epochs = new LeaderEpochs([]);
    this.snapshots = new ProducerSnapshots(store.disk, request.directory, []);
    this.recoveryPoint = request.recoveryPoint;
    this.checked = request.checked;
  }

  load(): LogParts {
    const { request, segments, store } = this;
    const listed = this.list();
    const files = this.cleanUp(listed);
    const traces = request.isClean ? files : listed;
    if (!request.endsAtGap) files.push(...findLostSegments(traces, files, request.logStartOffset));
    this.loadEpochs(files);
    this.gaps.load(files);
    const snapshotOffsets = files
      .filter((file) => file.name.endsWith(SNAPSHOT_SUFFIX))
      .map((file) => offsetOfName(file.name))
      .filter((offset) => offset >= 0);
    this.snapshots = new ProducerSnapshots(store.disk, request.directory, snapshotOffsets);
    this.loadSegments(files);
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
    const producers = this.producersAtEnd(
      recovered?.producers ?? null,
      localStartOffset,
      logEndOffset,
    );
    const { snapshots, epochs } = this;
    segments.active.loadIndexes();
    segments.active.rollJitterMs = jitterMs(request.config, store.prng.uint32());
    // Recovered data may still be only in the page cache, so the recovery point advances only with a flush.
    const recoveryPoint = request.isClean
      ? logEndOffset
      : Math.min(this.recoveryPoint, logEndOffset);
    const { lost: gaps, expected } = this.gaps.save(segments, localStartOffset, logEndOffset);
    if (gaps.length > 0) {
      this.warn(`${describeGaps(gaps)} are missing; a power loss or disk damage has removed them`);
    }
    return {
      segments,
      epochs,
      producers,
      snapshots,
      logStartOffset,
      recoveryPoint,
      logEndOffset,
      gaps,
      expectedGaps: expected,
    };
  }

  /** Lists the partition directory. Only segment and index files need their sizes. */
  private list(): FileInfo[] {
    return this.store.disk.list(this.request.directory, (name) => {
      return offsetOfName(name) >= 0 && !name.endsWith(SNAPSHOT_SUFFIX);
    });
  }

  closeFiles(): void {
    for (const segment of this.segments.all) this.store.files.close(segment.file);
  }

  /** Removes or renames leftover files and returns the resulting listing. */
  private cleanUp(files: FileInfo[]): FileInfo[] {
    const { disk } = this.store;
    const pathOf = (name: string): string => `${this.request.directory}/${name}`;
    const isOurs = (name: string): boolean => offsetOfName(name) >= 0;
    const names = new Set(files.map((file) => file.name));
    let cleanedMin = Infinity;
    let hasLeftovers = false;
    for (const { name } of files) {
      if (name.endsWith(DELETED_SUFFIX) && !name.endsWith(`.checkpoint${DELETED_SUFFIX}`)) {
        if (isHalfDeleted(name, names)) {
          disk.rename(pathOf(name), pathOf(name.slice(0, -DELETED_SUFFIX.length)));
        } else {
          disk.remove(pathOf(name));
        }
        hasLeftovers = true;
      } else if (name.endsWith(CLEANED_SUFFIX) && isOurs(name)) {
        cleanedMin = Math.min(cleanedMin, offsetOfName(name));
        disk.remove(pathOf(name));
        hasLeftovers = true;
      }
    }
    const swaps = files.filter((file) => file.name.endsWith(SWAP_SUFFIX) && isOurs(file.name));
    if (swaps.length > 0) {
      this.finishSwaps(swaps, cleanedMin);
      hasLeftovers = true;
    }
    if (!hasLeftovers) return files;
    // Discard the recovery workers' results, because they are keyed by file names that the cleanup may have changed.
    this.checked = null;
    return this.list();
  }

  private finishSwaps(swaps: readonly FileInfo[], cleanedMin: number): void {
    const { disk, files } = this.store;
    const { directory, wallMs } = this.request;
    let from = Infinity;
    let end = -1;
    const good = swaps.filter((swap) => {
      if (offsetOfName(swap.name) < cleanedMin) return true;
      disk.remove(`${directory}/${swap.name}`);
      return false;
    });
    for (const swap of good) {
      if (!swap.name.endsWith(LOG_SUFFIX + SWAP_SUFFIX)) continue;
      const base = offsetOfName(swap.name);
      const segment = new Segment(disk, files, directory, base, swap.sizeBytes, wallMs);
      segment.startEmpty();
      segment.file.path += SWAP_SUFFIX;
      from = Math.min(from, base);
      end = Math.max(end, readSegmentEnd(this.store, segment).nextOffset);
      files.close(segment.file);
    }
    // Remove the segments that the `.swap` files replace. Also remove every index file with the base offset of a
    // `.swap` file, because such an index could describe either the old or the new `.log` file.
    const bases = new Set(good.map((swap) => offsetOfName(swap.name)));
    for (const { name } of disk.list(directory)) {
      const base = offsetOfName(name);
      const isReplaced = base >= from && base < end && !name.endsWith(SWAP_SUFFIX);
      const isIndex = bases.has(base) && name.includes('index');
      if (isIndex || (isReplaced && name !== offsetName(from) + LOG_SUFFIX)) {
        if (!name.includes('.checkpoint')) disk.remove(`${directory}/${name}`);
      }
    }
    disk.flushDirectorySync(directory);
    for (const { name } of good) {
      if (!name.endsWith(LOG_SUFFIX + SWAP_SUFFIX)) continue;
      disk.rename(`${directory}/${name}`, `${directory}/${name.slice(0, -SWAP_SUFFIX.length)}`);
    }
  }

  private loadEpochs(files: readonly FileInfo[]): void {
    if (!files.some(({ name }) => name === LEADER_EPOCH_FILE)) return;
    const content = this.store.disk.readFile(`${this.request.directory}/${LEADER_EPOCH_FILE}`);
    if (content === null) return;
    const epochs = epochsOfFile(content);
    if (epochs !== null) {
      this.epochs = epochs;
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
      if (/\.(index|timeindex|txnindex)$/.test(file.name)) disk.remove(`${directory}/${file.name}`);
    }
    for (let i = 0; i < logs.length; i++) {
      const file = logs[i]!;
      const base = offsetOfName(file.name);
      const segment = new Segment(disk, pool, directory, base, file.sizeBytes, wallMs);
      if (file.modifiedAtMs >= 0) segment.modifiedAtMs = file.modifiedAtMs;
      this.segments.add(segment);
      if (!byName.has(offsetName(base) + TXN_INDEX_SUFFIX)) segment.startWithoutAborted();
      const next = logs[i + 1];
      const isActive = next === undefined;
      if (!this.request.isClean && !isActive && this.isBelowStart(next)) {
        this.dropSegment(segment);
        continue;
      }
      // A segment that will be recovered needs no sanity check.
      const isUnflushed = isActive || offsetOfName(next.name) > this.recoveryPoint;
      if (!this.request.isClean && isUnflushed) continue;
      segment.isFlushedWhole = !isActive;
      const isSane = this.hasSaneIndexes(segment, byName, isActive);
      if (!isSane || (isActive && !this.leadsToBatch(segment))) this.rebuildIndexes(segment, next);
      else if (isActive) this.checkEnd(segment);
    }
  }

  /** Finds the log end offset after a clean shutdown. If anything contradicts the last headers, it reads the whole segment. */
  private checkEnd(segment: Segment): void {
    const { recoveryPoint, endsAtGap } = this.request;
    const { nextOffset, isWhole, lastBaseOffset, lastEpoch } = readSegmentEnd(this.store, segment);
    this.endOffset = nextOffset;
    if (endsAtGap || segment.sizeBytes === 0) return;
    const { txnIndex } = segment;
    const cachedEpoch = this.epochs.epochForOffset(lastBaseOffset);
    const isConsistent =
      isWhole &&
      (recoveryPoint === 0 || nextOffset === recoveryPoint) &&
      (cachedEpoch < 0 || cachedEpoch === lastEpoch) &&
      txnIndex.ceilingEntry(nextOffset) === txnIndex.count;
    if (!isConsistent) this.recoverFlushed(segment, undefined);
  }

  /**
   * Returns whether the segment that precedes `next` lies entirely below the log start offset. The broker had deleted
   * such a segment or was about to. A crash may have restored only some of them, which would leave offset gaps.
   */
  private isBelowStart(next: FileInfo): boolean {
    return offsetOfName(next.name) <= this.request.logStartOffset;
  }

  private hasSaneIndexes(
    segment: Segment,
    byName: ReadonlyMap<string, FileInfo>,
    isActive: boolean,
  ): boolean {
    const name = offsetName(segment.baseOffset);
    const offsets = byName.get(name + INDEX_SUFFIX);
    const times = byName.get(name + TIME_INDEX_SUFFIX);
    if (offsets === undefined || times === undefined) return false;
    if (offsets.sizeBytes % OFFSET_ENTRY_BYTES !== 0) return false;
    if (times.sizeBytes % TIME_ENTRY_BYTES !== 0) return false;
    const abortedBytes = byName.get(name + TXN_INDEX_SUFFIX)?.sizeBytes ?? 0;
    if (abortedBytes % ABORTED_ENTRY_BYTES !== 0) return false;
    if (segment.sizeBytes === 0) return isActive || times.sizeBytes === 0;
    return isActive ? segment.areIndexesSane() : segment.areIndexEndsSane();
  }

  /**
   * Returns whether the offset index is empty or its last entry points to a valid batch. The search for the log end
   * offset starts at that entry. The batch may end below the entry's offset, because before Kafka 4.1 an entry held the
   * last offset of all batches that were appended together.
   */
  private leadsToBatch(segment: Segment): boolean {
    const { count, lastPositionBytes, lastOffset: entryOffset } = segment.offsetIndex;
    if (count === 0) return true;
    refuseOldFormat(this.store, segment, lastPositionBytes);
    const header = Buffer.allocUnsafe(HEADER_SIZE_BYTES);
    if (!segment.readHeaderSync(lastPositionBytes, header)) return false;
    const isInside = baseOffset(header, 0) >= segment.baseOffset;
    return isInside && magic(header, 0) === MAGIC_V2 && lastOffset(header, 0) <= entryOffset;
  }

  private rebuildIndexes(segment: Segment, next: FileInfo | undefined): void {
    if (segment.sizeBytes > 0) {
      this.warn(
        `the indexes of segment ${segment.baseOffset} are missing or corrupt; rebuilding them`,
      );
    }
    this.recoverFlushed(segment, next);
  }

  /** Rebuilds the indexes of a segment that no power loss can have torn. */
  private recoverFlushed(segment: Segment, next: FileInfo | undefined): void {
    const producers = this.producersAt(segment.baseOffset);
    const endOffset = next === undefined ? Infinity : offsetOfName(next.name);
    const { nextOffset } = this.recover(segment, producers, endOffset, Infinity, () => {});
    const { soundness } = segment;
    // The producer state comes from a later snapshot.
    soundness.wasReplayedDamaged = false;
    // The index files of a damaged segment stay, because they may be the only sign that it has lost its end.
    if (soundness.damage.length === 0) segment.replaceIndexFiles();
    // This creates the file of a lost segment.
    else this.store.files.use(segment.file);
    if (next !== undefined) return;
    this.endOffset = nextOffset;
    segment.isFlushedWhole = this.rollAfterDamage(nextOffset);
  }

  /** Begins a new segment if the log ends with damage, because only its name can tell later where the damage ends. */
  private rollAfterDamage(logEndOffset: number): boolean {
    const { sizeBytes, soundness } = this.segments.active;
    const endsWithDamage = soundness.damage.at(-1)?.endBytes === sizeBytes;
    if (endsWithDamage) this.addEmpty(logEndOffset);
    return endsWithDamage;
  }

  private recover(
    segment: Segment,
    producers: ProducerState,
    endOffset: number,
    flushedEndOffset: number,
    beforeCut: () => void,
  ): RecoveredSegment {
    const { request, gaps } = this;
    const { recoveryPoint, logStartOffset, cleanedEndOffset, endsAtGap } = request;
    const { sizeBytes } = segment;
    const isFlushed = flushedEndOffset === Infinity;
    const result = recoverSegment(this.store, segment, {
      config: request.config,
      directory: request.directory,
      epochs: this.epochs,
      producers,
      endOffset,
      flushedEndOffset,
      endsAtDamage: endsAtGap,
      cleanEndOffset: request.isClean && !endsAtGap ? recoveryPoint : 0,
      checked: isFlushed
        ? undefined
        : this.checked?.get(offsetName(segment.baseOffset) + LOG_SUFFIX),
      isGapExpected: (start, end) =>
        endsAtGap ||
        start >= flushedEndOffset ||
        end <= logStartOffset ||
        gaps.isKnownLoss(start, end) ||
        !segment.indexesRecordsFrom(start, end),
      mayPrecedeLast: (start, end, nextOffset) =>
        nextOffset === recoveryPoint ||
        gaps.isExpected(start, end, Math.max(logStartOffset, cleanedEndOffset)),
      beforeCut,
    });
    const { cut, rest } = result;
    if (cut !== null) {
      const droppedBytes = rest.reduce((sum, it) => sum - it.sizeBytes, sizeBytes - cut.startBytes);
      this.warn(
        `segment ${segment.baseOffset} was truncated at byte ${cut.startBytes}, offset ` +
          `${cut.startOffset}: invalid batch (${cut.reason}); ${droppedBytes} bytes are dropped`,
      );
    }
    return result;
  }

  /** Recovers the unflushed segments. Returns null if there are none. */
  private recoverLog(): RecoveredLog | null {
    const { store, request, segments } = this;
    const unflushed = segments.count === 0 ? [] : segments.between(this.recoveryPoint, Infinity);
    if (unflushed.length === 0) return null;
    const producers = this.producersAt(unflushed[0]!.baseOffset);
    let endOffset = -1;
    for (const [i, segment] of unflushed.entries()) {
      const beforeCut = (): void => {
        // Flush older segments first, because a later segment must not become durable before them.
        for (const older of unflushed.slice(0, i)) {
          store.disk.flushSync(store.files.use(older.file));
        }
        if (request.endsAtGap && segment !== segments.active) this.dropAfter(segment);
      };
      const bound = unflushed[i + 1]?.baseOffset ?? Infinity;
      // The cleaner rewrites only flushed segments, so no power loss has emptied one below its checkpoint.
      const isEmptied = segment.sizeBytes === 0 && bound <= request.cleanedEndOffset;
      const flushedEndOffset = isEmptied ? bound : request.recoveryPoint;
      const result = this.recover(segment, producers, bound, flushedEndOffset, beforeCut);
      for (const part of result.rest) segments.add(part);
      unflushed.splice(i + 1, 0, ...result.rest);
      endOffset = result.nextOffset;
      const wasCut = result.cut !== null;
      const next = unflushed[i + 1];
      producers.mapEndOffset = Math.max(producers.mapEndOffset, endOffset);
      if (next === undefined && this.rollAfterDamage(endOffset)) this.snapshots.take(producers);
      if (next === undefined || segment === segments.active) break;
      // After a loss, replace the next segment's snapshot, which describes batches that no longer exist.
      if (this.gaps.check(endOffset, next.baseOffset, wasCut))
        producers.mapEndOffset = next.baseOffset;
      // Write a producer snapshot after each recovered segment except the active one. The producer state at the log end
      // stays in memory, and the next recovery reads the active segment in full again.
      this.snapshots.take(producers);
    }
    return { producers, endOffset: this.endAtGap(endOffset) };
  }

  /**
   * Ends the log at a gap that no record follows, because a follower or consumer could never reach an end offset beyond
   * it. Returns the new log end offset.
   */
  private endAtGap(endOffset: number): number {
    const { segments, request } = this;
    const gap = this.gaps.newGaps.find((it) => request.endsAtGap || it.endOffset === endOffset);
    if (gap === undefined) return endOffset;
    this.warn(`the records from offset ${gap.startOffset} on are lost, probably in a power loss`);
    this.dropAfter(segments.at(segments.floorIndex(gap.startOffset))!);
    segments.active.isFlushedWhole = false;
    return gap.startOffset;
  }

  /**
   * Returns the producer state at the log end. The state from recovery is preferred, because it has more batches per
   * producer than a snapshot and so deduplicates retries that were in flight at the crash.
   */
  private producersAtEnd(
    recovered: ProducerState | null,
    logStartOffset: number,
    logEndOffset: number,
  ): ProducerState {
    const { store, segments, snapshots, request } = this;
    if (recovered !== null && recovered.mapEndOffset === logEndOffset) {
      snapshots.removeOutside(logStartOffset, logEndOffset);
      recovered.onLogStartOffset(logStartOffset, snapshots.newestOffset);
      recovered.removeExpired(request.wallMs);
      return recovered;
    }
    const producers = new ProducerState(store.options.producerIdExpirationMs);
    const rebuild = { store, segments, snapshots, producers, logStartOffset };
    // The metadata log has no producers.
    const mayLackSnapshots = request.endsAtGap;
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
  private dropAfter(last: Segment): void {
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

/**
 * Returns whether `name` is a `.txnindex.deleted` file whose `.log` file still has its normal name, because a power
 * loss undid part of the segment's deletion. The loader must rename such an index back. It rebuilds missing offset and
 * time indexes, but cannot tell that a transaction index is missing.
 */
function isHalfDeleted(name: string, names: ReadonlySet<string>): boolean {
  if (!name.endsWith(TXN_INDEX_SUFFIX + DELETED_SUFFIX)) return false;
  if (names.has(name.slice(0, -DELETED_SUFFIX.length))) return false;
  const log = offsetName(offsetOfName(name)) + LOG_SUFFIX;
  return names.has(log) && !names.has(log + DELETED_SUFFIX);
}
