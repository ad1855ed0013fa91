/**
 * Flushes one log and advances its recovery point (KAFKA-615 and related issues). Everything before the recovery point
 * is flushed, so recovery after an unclean shutdown starts there.
 *
 * An inactive segment is flushed with its indexes and its producer snapshot, because recovery will not read it again.
 * For the active segment the `.log` file is enough, since the segment that contains the recovery point is always
 * recovered in full.
 *
 * The flushes are asynchronous and run one at a time, oldest segment first. A power loss between two of them must not
 * leave a newer segment without the end of an older one.
 */
import type { Uuid } from '../../../base/uuid.ts';
import {
  INDEX_SUFFIX,
  LEADER_EPOCH_FILE,
  offsetName,
  PARTITION_METADATA_FILE,
  SNAPSHOT_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import { LogFile } from '../file-pool.ts';
import { firstUnflushed, type LogState } from '../state/log-state.ts';
import type { LogStore } from '../state/log-store.ts';
import type { WriteQueue } from './write-queue.ts';

/** One fsync: of `file`, or of `directory` if `file` is null. */
type Step = { readonly file: LogFile | null; readonly directory: string };

export class LogFlush {
  private readonly store: LogStore;
  private readonly log: LogState;
  private readonly writes: WriteQueue;
  private wantedOffset: number;
  /** A last stable offset whose transactions all have their markers below `wantedOffset`. */
  private wantedStableOffset: number;
  private targetOffset: number;
  private targetStableOffset: number;
  /** The topic id that the running flush makes durable. */
  private targetTopicId: Uuid | null;
  private isListed: boolean;
  private readonly steps: Step[];
  /** The fsync in flight, or null. Its file is pinned, so that the file pool keeps it open. */
  private current: Step | null;

  constructor(store: LogStore, log: LogState, writes: WriteQueue) {
    this.store = store;
    this.log = log;
    this.writes = writes;
    this.wantedOffset = 0;
    this.wantedStableOffset = 0;
    this.targetOffset = 0;
    this.targetStableOffset = 0;
    this.targetTopicId = null;
    this.isListed = false;
    this.steps = [];
    this.current = null;
  }

  /** Requests a flush that advances the recovery point to `offset`. It starts once those records are written. */
  request(offset: number): void {
    if (offset > this.wantedOffset) this.wantedOffset = offset;
    // Under constant writes the high watermark has passed `offset` when the flush starts, so take the value now.
    this.noteStableOffset();
    if (this.isListed || this.current !== null) return;
    this.isListed = true;
    const { wantFlush, files } = this.store;
    // Queue the metadata log's fsync first, so that the Raft quorum does not wait behind thousands of partitions.
    if (this.log.isMetadataLog && wantFlush.length >= files.inFlightMax) wantFlush.unshift(this);
    else wantFlush.push(this);
  }

  get isIdle(): boolean {
    return this.current === null && this.steps.length === 0 && !this.isListed;
  }

  /** The recovery point once the running flush, if there is one, has finished. */
  get nextRecoveryPoint(): number {
    return Math.max(this.log.recoveryPoint, this.targetOffset);
  }

  /** Lowers the flush targets after a truncation, so that new records at or past `offset` do not count as flushed. */
  truncateTo(offset: number): void {
    this.wantedOffset = Math.min(this.wantedOffset, offset);
    this.targetOffset = Math.min(this.targetOffset, offset);
    // The truncation may remove the marker of a transaction that began anywhere before it.
    this.wantedStableOffset = 0;
    this.targetStableOffset = 0;
  }

  /** The last stable offset rests on markers up to the high watermark, so it counts only if the flush reaches that far. */
  private noteStableOffset(): void {
    const { log } = this;
    if (this.wantedOffset >= log.highWatermark) this.wantedStableOffset = log.lastStableOffset;
  }

  /**
   * Starts the requested flush; called once per tick, after the writes. Returns false if it must still wait for a
   * write.
   */
  start(): boolean {
    const log = this.log;
    if (this.current !== null || log.isOffline || this.wantedOffset <= log.recoveryPoint) {
      this.isListed = false;
      return true;
    }
    if (log.writtenEndOffset < this.wantedOffset && !this.writes.isIdle) return false;
    this.isListed = false;
    this.targetOffset = Math.min(log.writtenEndOffset, this.wantedOffset);
    this.noteStableOffset();
    this.targetStableOffset = this.wantedStableOffset;
    this.attempt(() => this.listSteps());
    this.next();
    return true;
  }

  onFlushed(error: Error | null): void {
    const step = this.current;
    this.current = null;
    if (step?.file) this.store.files.unpin(step.file);
    if (error !== null) {
      this.store.fail(this.log.logDirectory, `flushing ${this.log.directory}`, error);
    }
    this.next();
  }

  private next(): void {
    const { store, log } = this;
    if (log.isOffline) this.steps.length = 0;
    let step = this.steps.shift();
    while (step?.file && store.files.isGone(step.file)) step = this.steps.shift();
    if (step === undefined) {
      this.finish();
      return;
    }
    const flushId = store.nextId();
    const isStarted = this.attempt(() => {
      if (step.file === null) {
        store.disk.requestFlushDirectory(step.directory, flushId);
        return;
      }
      const handle = store.files.use(step.file);
      store.disk.requestFlush(handle, flushId);
      store.files.pin(step.file);
    });
    if (!isStarted) return;
    this.current = step;
    store.flushesInFlight.set(flushId, this);
  }

  private listSteps(): void {
    const log = this.log;
    const active = log.segments.active;
    let i = firstUnflushed(log);
    for (let segment = log.segments.at(i); segment; segment = log.segments.at(++i)) {
      if (segment.baseOffset >= this.targetOffset) break;
      this.steps.push({ file: segment.file, directory: '' });
      if (segment === active && !this.store.isClosing) continue;
      if (segment === active) segment.onBecomeInactive();
      segment.isFlushedWhole = true;
      segment.persistIndexesSync(false);
      this.addPath(segment.pathOf(INDEX_SUFFIX));
      this.addPath(segment.pathOf(TIME_INDEX_SUFFIX));
      if (segment.txnIndex.count > 0) this.addPath(segment.pathOf(TXN_INDEX_SUFFIX));
    }
    for (const offset of log.snapshots.offsets) {
      if (offset < log.recoveryPoint || offset > this.targetOffset) continue;
      this.addPath(`${log.directory}/${offsetName(offset)}${SNAPSHOT_SUFFIX}`);
    }
    if (log.epochsAreDirty) {
      log.epochsAreDirty = false;
      this.addPath(`${log.directory}/${LEADER_EPOCH_FILE}`);
    }
    if (log.identityIsDirty) this.addPath(`${log.directory}/${PARTITION_METADATA_FILE}`);
    if (log.directoryIsDirty) {
      log.directoryIsDirty = false;
      this.steps.push({ file: null, directory: log.directory });
    }
    if (log.identityIsDirty) {
      this.targetTopicId = log.topicId;
      this.steps.push({ file: null, directory: log.logDirectory.path });
    }
  }

  /** Queues an fsync of a file that is opened only for that fsync. Does nothing if the file does not exist. */
  private addPath(path: string): void {
    if (!this.store.disk.exists(path)) return;
    const file = new LogFile(path);
    file.isRetired = true;
    this.steps.push({ file, directory: '' });
  }

  private attempt(action: () => void): boolean {
    return this.store.attempt(this.log.logDirectory, `flushing ${this.log.directory}`, action);
  }

  private finish(): void {
    if (this.log.isOffline) return;
    if (this.targetTopicId === this.log.topicId) this.log.identityIsDirty = false;
    this.log.onFlushed(this.targetOffset, this.targetStableOffset);
    if (this.wantedOffset > this.log.recoveryPoint) this.request(this.wantedOffset);
  }
}
