/**
 * Reads every file of every partition at a limited rate, so that damage is found and repaired while another replica
 * still has a good copy. A pass begins every `odradek.scrub.interval.ms`, and the first one some time after startup.
 */
import { parseEpochs, parsePartitionMetadata } from '../checkpoints.ts';
import { LEADER_EPOCH_FILE, PARTITION_METADATA_FILE } from '../file-names.ts';
import type { Log } from '../log.ts';
import { parseProducerSnapshot } from '../producers/producer-snapshot.ts';
import type { Segment } from '../segments/segment.ts';
import { reportRebuilt, verifySegment } from '../soundness/verify-segment.ts';
import type { LogStore } from '../state/log-store.ts';
import { producersAt } from '../state/producer-rebuild.ts';
import type { Task } from '../tasks/task.ts';
import type { Lane } from '../tasks/task-runner.ts';

export type ScrubOptions = {
  /** odradek.scrub.bytes.per.second. 0 disables the scrubber. */
  readonly bytesPerSecond: number;
  /** odradek.scrub.interval.ms */
  readonly intervalMs: number;
};

export type ScrubProgress = {
  /** The part of the running pass that is done, from 0 to 1. Null between passes. */
  readonly ratio: number | null;
  readonly passCount: number;
  /** The monotonic time at which the last pass ended, or null if none has. */
  readonly endedAtMs: number | null;
  readonly readBytes: number;
};

/** A broker that has just started has caches to fill and replicas to catch up, and a test's broker is gone by then. */
const FIRST_PASS_AFTER_MS = 10 * 60_000;
/** What opening a segment's files counts as, so that thousands of small partitions are paced too. */
const SEGMENT_COST_BYTES = 64 * 1024;

export class Scrubber {
  readonly lane: Lane;
  private readonly store: LogStore;
  private readonly logs: ReadonlyMap<string, Log>;
  private readonly options: ScrubOptions;
  /** The logs that the running pass has not finished, last first. Null between passes. */
  private remaining: Log[] | null = null;
  /** The base offset from which the current log's segments are still to be checked. */
  private nextOffset = 0;
  private passBytes = 0;
  private passStartReadBytes = 0;
  private passCount = 0;
  private endedAtMs: number | null = null;
  /** The start of the last pass, or startup. */
  private startedAtMs = Infinity;
  private nextSliceAtMs = 0;

  constructor(store: LogStore, logs: ReadonlyMap<string, Log>, options: ScrubOptions) {
    this.store = store;
    this.logs = logs;
    this.options = options;
    this.lane = store.runner.newLane();
  }

  get progress(): ScrubProgress {
    const { passCount, endedAtMs } = this;
    const { readBytes } = this.lane;
    const ratio = Math.min(1, (readBytes - this.passStartReadBytes) / Math.max(1, this.passBytes));
    return { ratio: this.remaining && ratio, passCount, endedAtMs, readBytes };
  }

  start(nowMs: number): void {
    this.startedAtMs = nowMs;
  }

  nextDeadlineMs(): number {
    const { bytesPerSecond, intervalMs } = this.options;
    if (bytesPerSecond === 0 || this.store.isClosing || this.lane.isWaiting) return Infinity;
    if (this.remaining !== null) return this.nextSliceAtMs;
    const waitMs = this.passCount === 0 ? Math.min(intervalMs, FIRST_PASS_AFTER_MS) : intervalMs;
    return Math.max(this.startedAtMs + waitMs, this.nextSliceAtMs);
  }

  advance(nowMs: number): void {
    if (nowMs < this.nextDeadlineMs()) return;
    const { lane } = this;
    const startsSegment = lane.isEmpty;
    if (startsSegment) this.startNext(nowMs);
    const { readBytes } = lane;
    lane.advance();
    const costBytes = lane.readBytes - readBytes + (startsSegment ? SEGMENT_COST_BYTES : 0);
    this.nextSliceAtMs = nowMs + (costBytes * 1000) / this.options.bytesPerSecond;
  }

  private startNext(nowMs: number): void {
    if (this.remaining === null) {
      this.remaining = [...this.logs.values()].filter((log) => !log.isMetadataLog).reverse();
      this.passBytes = this.remaining.reduce((sum, log) => sum + log.sizeBytes, 0);
      this.passStartReadBytes = this.lane.readBytes;
      this.startedAtMs = nowMs;
    }
    for (let log = this.remaining.at(-1); log !== undefined; log = this.remaining.at(-1)) {
      const segment = log.segments.at(log.segments.floorIndex(this.nextOffset - 1) + 1);
      if (segment !== undefined && !log.isOffline && log.logEndOffset > 0) {
        // Segments that roll meanwhile wait for the next pass, which a busy log would otherwise never allow.
        this.nextOffset = segment === log.segments.active ? Infinity : segment.baseOffset + 1;
        this.lane.add(
          this.scrub(log, segment),
          log.scopeOf('verifying', () => segment.file.isRetired),
        );
        return;
      }
      this.remaining.pop();
      this.nextOffset = 0;
    }
    this.remaining = null;
    this.passCount++;
    this.endedAtMs = nowMs;
  }

  private *scrub(log: Log, segment: Segment): Task {
    if (segment === log.segments.active) scrubControlFiles(log);
    scrubSnapshot(log, segment.baseOffset);
    // The check must see the index files, not their copies in memory.
    if (segment.isFlushedWhole && segment.areIndexesPersisted) segment.dropIndexes();
    if (segment.sizeBytes > 0 || segment !== log.segments.active)
      yield* verifySegment(log, segment);
  }
}

/** Rewrites the files whose content the broker has in memory. */
function scrubControlFiles(log: Log): void {
  const { disk } = log.store;
  const idPath = `${log.directory}/${PARTITION_METADATA_FILE}`;
  const id = disk.readFile(idPath);
  if (!log.isUnidentified && (id === null || parsePartitionMetadata(id) !== log.topicId)) {
    reportRebuilt(log, idPath, `it lacks the topic id ${log.topicId}`);
    log.restoreTopicId(log.topicId);
  }
  const epochsPath = `${log.directory}/${LEADER_EPOCH_FILE}`;
  const content = disk.readFile(epochsPath);
  const saved = content === null ? [] : parseEpochs(content);
  if (!log.epochs.isDirty && JSON.stringify(saved) !== JSON.stringify(log.epochs.list())) {
    reportRebuilt(log, epochsPath, 'it does not match the leader epochs of the log');
    log.epochs.markDirty();
  }
  log.saveEpochs();
}

function scrubSnapshot(log: Log, offset: number): void {
  const { store, snapshots } = log;
  if (!snapshots.offsets.includes(offset)) return;
  const content = store.disk.readFile(snapshots.pathOf(offset));
  // The rebuild reports the file as it removes it.
  if (content === null || parseProducerSnapshot(content) === null)
    producersAt(log, offset, store.wallMs);
}
