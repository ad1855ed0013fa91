/**
 * Truncates a follower's log after it has set aside the records that the truncation removes. Whole segments are
 * renamed. The end of the segment that the truncation cuts is copied in slices and fsynced asynchronously, so that the
 * broker keeps serving its other partitions.
 *
 * Invariant: the log does not change before the copy is durable. A crash can leave a record in both places, but never in
 * neither. An I/O error takes the log directory offline, and leaves the records in the log.
 */
import { assert } from '../../../base/assert.ts';
import { baseOffset, HEADER_SIZE_BYTES } from '../../../protocol/records/record-batch.ts';
import { flushFileSync } from '../disk.ts';
import { LogFile } from '../file-pool.ts';
import type { Log } from '../log.ts';
import { findPositionSync, type Segment } from '../segments/segment.ts';
import {
  PARTIAL_SUFFIX,
  type SetAsideFile,
  type SetAsideOrigin,
  setAsidePath,
} from '../set-aside-file.ts';
import type { QueuedFlush } from '../state/log-store.ts';
import { forgetGapsFrom } from '../state/offset-gaps.ts';
import { soundTruncationOffset, truncateFully, truncateLog } from './log-truncation.ts';

const SLICE_BYTES = 1024 * 1024;

/** `abandoned`: the log has changed meanwhile. `noSpace`: the disk cannot hold the copy. Both leave the log as it is. */
export type TruncationOutcome = 'truncated' | 'abandoned' | 'noSpace';

export class PreservingTruncation implements QueuedFlush {
  readonly log: Log;
  readonly origin: SetAsideOrigin;
  /** The offsets that are removed. The end is exclusive. */
  startOffset: number;
  readonly endOffset: number;
  readonly files: SetAsideFile[] = [];
  /** The bytes that were not set aside, because a file would have exceeded `fileBytesMax`. */
  droppedBytes = 0;
  copiedBytes = 0;
  outcome: TruncationOutcome | null = null;
  private readonly fileBytesMax: number;
  private readonly steps: Generator<void, TruncationOutcome>;
  /** The segment that is being copied, and the current path of its copy. */
  private copy: { readonly segment: Segment; path: string } | null = null;
  /** The fsync that is queued or in flight. */
  private flushing: LogFile | 'directory' | null = null;
  private requiredRecoveryPoint = 0;
  private isBlocking = false;

  constructor(log: Log, offset: number, origin: SetAsideOrigin, fileBytesMax: number) {
    assert(offset < log.logEndOffset, 'a truncation shortens the log');
    this.log = log;
    this.origin = origin;
    this.startOffset = Math.max(offset, log.localLogStartOffset);
    this.endOffset = log.logEndOffset;
    this.fileBytesMax = fileBytesMax;
    this.steps = this.run(offset);
  }

  /** Whether the next step needs a disk completion. */
  get isWaiting(): boolean {
    const { log } = this;
    if (this.flushing !== null) return true;
    if (log.isOffline) return false;
    return log.hasWriteInFlight || log.recoveryPoint < this.requiredRecoveryPoint;
  }

  /** Runs the next step. `isWanted` is false once the leader that asked for the truncation has been replaced. */
  advance(isWanted: boolean): void {
    assert(this.outcome === null && !this.isWaiting, 'the truncation can advance');
    const { log } = this;
    const isDone = this.attempt(() => {
      // The truncation would complete the cleaner's swap, which replaces the segments that were examined.
      if (!log.isOffline) log.endSwapSync?.();
      const hasChanged = log.logEndOffset !== this.endOffset || this.copy?.segment.file.isRetired;
      if (isWanted && !log.isOffline && !hasChanged) {
        this.outcome = this.steps.next().value ?? null;
        return;
      }
      if (this.copy !== null) log.store.deleteLater(log.logDirectory, this.copy.path, false, 0);
      this.outcome = 'abandoned';
    });
    if (!isDone || log.isOffline) this.outcome = 'abandoned';
  }

  /** Runs all steps with synchronous fsyncs. The log must have no pending write. */
  runSync(): void {
    this.isBlocking = true;
    while (this.outcome === null) this.advance(true);
  }

  start(): boolean {
    const { flushing, log } = this;
    const { store } = log;
    const isStarted = this.attempt(() => {
      const flushId = store.nextId();
      if (flushing instanceof LogFile) {
        store.disk.requestFlush(store.files.use(flushing), flushId);
        store.files.pin(flushing);
        store.files.retire(flushing);
      } else {
        store.disk.requestFlushDirectory(log.logDirectory.path, flushId);
      }
      store.flushesInFlight.set(flushId, this);
    });
    if (!isStarted) this.flushing = null;
    return true;
  }

  onFlushed(error: Error | null): void {
    const { store, logDirectory } = this.log;
    if (this.flushing instanceof LogFile) store.files.unpin(this.flushing);
    this.flushing = null;
    if (error !== null) store.fail(logDirectory, this.doing, error);
  }

  private get doing(): string {
    return `setting aside records of ${this.log.directory}`;
  }

  private attempt(action: () => void): boolean {
    return this.log.store.attempt(this.log.logDirectory, this.doing, action);
  }

  private *run(wantedOffset: number): Generator<void, TruncationOutcome> {
    const { log } = this;
    const { segments, store } = log;
    this.startOffset = soundTruncationOffset(log, this.startOffset);
    const cut = segments.at(Math.max(0, segments.floorIndex(this.startOffset)))!;
    const positionBytes = findPositionSync(cut, this.startOffset, null);
    const header = Buffer.allocUnsafe(HEADER_SIZE_BYTES);
    // A leader with another history can name an offset inside a batch, which is removed whole.
    if (
      cut.skipDamage(positionBytes) === positionBytes &&
      cut.readHeaderSync(positionBytes, header)
    ) {
      this.startOffset = Math.min(this.startOffset, baseOffset(header, 0));
    }
    const offset = Math.min(wantedOffset, this.startOffset);
    const isFull = offset < log.localLogStartOffset || offset === log.logStartOffset;
    const firstRenamed = isFull && positionBytes === 0 ? cut.baseOffset : cut.baseOffset + 1;
    const copyBytes = firstRenamed > cut.baseOffset ? cut.sizeBytes - positionBytes : 0;
    if (this.admits(copyBytes)) {
      const usableBytes = store.disk.usableSpaceBytes(log.logDirectory.path);
      if (usableBytes >= 0 && usableBytes < copyBytes && !this.isBlocking) return 'noSpace';
      yield* this.copyDurably(cut, positionBytes);
    }
    if (this.isBlocking) {
      for (const { file } of segments.between(log.recoveryPoint, Infinity))
        flushFileSync(store.disk, file.path);
    } else if (segments.active.baseOffset >= firstRenamed && log.recoveryPoint < this.endOffset) {
      this.requiredRecoveryPoint = this.endOffset;
      log.requestFlush();
      yield;
    }
    if (this.copy === null && cut.file.isRetired) return 'abandoned';
    const keep = (segment: Segment): void => {
      if (segment.baseOffset >= firstRenamed && this.admits(segment.sizeBytes)) this.move(segment);
    };
    // Truncating into the remote part would drop the older leader epochs. An empty log bootstraps them again.
    if (isFull) truncateFully(log, Math.min(offset, log.logStartOffset), store.wallMs, keep);
    else truncateLog(log, offset, store.wallMs, keep);
    forgetGapsFrom(log, isFull ? 0 : offset);
    return 'truncated';
  }

  /** Returns whether to create a file of this size, and otherwise counts its bytes as dropped. */
  private admits(sizeBytes: number): boolean {
    if (sizeBytes <= this.fileBytesMax) return sizeBytes > 0;
    this.droppedBytes += sizeBytes;
    return false;
  }

  private *copyDurably(segment: Segment, positionBytes: number): Generator<void> {
    const { log, origin } = this;
    const path = setAsidePath(origin, this.startOffset);
    this.copy = { segment, path: path + PARTIAL_SUFFIX };
    yield* this.copySlices(segment, positionBytes, this.copy.path);
    yield this.requestFlush(new LogFile(this.copy.path));
    log.store.disk.rename(this.copy.path, path);
    this.copy.path = path;
    yield this.requestFlush('directory');
    this.files.push({ origin, path, sizeBytes: segment.sizeBytes - positionBytes });
  }

  /** Holds neither memory nor an open file between two slices. */
  private *copySlices(segment: Segment, positionBytes: number, path: string): Generator<void> {
    for (let at = positionBytes; at < segment.sizeBytes; at += SLICE_BYTES) {
      if (at > positionBytes) yield;
      this.copySlice(segment, at, path, at - positionBytes);
    }
  }

  private copySlice(segment: Segment, fromBytes: number, path: string, toBytes: number): void {
    const { disk, files } = this.log.store;
    const slice = Buffer.allocUnsafe(Math.min(SLICE_BYTES, segment.sizeBytes - fromBytes));
    if (disk.readSync(files.use(segment.file), fromBytes, slice) < slice.length) {
      throw new Error(`${segment.file.path} is shorter than ${segment.sizeBytes} bytes`);
    }
    const target = disk.open(path, true);
    try {
      disk.writeSync(target, toBytes, slice);
    } finally {
      disk.close(target);
    }
    this.copiedBytes += slice.length;
  }

  private requestFlush(target: LogFile | 'directory'): void {
    const { store, logDirectory } = this.log;
    if (!this.isBlocking) {
      this.flushing = target;
      store.wantFlush.push(this);
    } else if (target === 'directory') {
      store.disk.flushDirectorySync(logDirectory.path);
    } else {
      flushFileSync(store.disk, target.path);
    }
  }

  private move(segment: Segment): void {
    const { log, origin } = this;
    const { store } = log;
    const path = setAsidePath(origin, segment.baseOffset);
    if (segment.file.pins === 0) store.files.close(segment.file);
    try {
      store.disk.rename(segment.file.path, path);
    } catch {
      // Windows refuses to move a file that another program has open, and only a rename within a directory is deferred.
      const partial = path + PARTIAL_SUFFIX;
      Array.from(this.copySlices(segment, 0, partial));
      flushFileSync(store.disk, partial);
      store.disk.rename(partial, path);
    }
    store.disk.flushDirectorySync(log.logDirectory.path);
    this.files.push({ origin, path, sizeBytes: segment.sizeBytes });
  }
}
