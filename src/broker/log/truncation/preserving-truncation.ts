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
import { flushFileSync, withFile } from '../disk.ts';
import { spareSpaceBytes } from '../disk-space.ts';
import { findPositionSync, type Segment } from '../segments/segment.ts';
import {
  PARTIAL_SUFFIX,
  type SetAsideFile,
  type SetAsideOrigin,
  setAsidePath,
} from '../set-aside-file.ts';
import { DIRECTORY, flushOf, rootOf, runBlocking, type Task } from '../tasks/task.ts';
import type { TaskScope } from '../tasks/task-runner.ts';
import type { WritableLog } from '../writing/log-roll.ts';
import { findDamageBefore, truncateFully, truncateLog } from './log-truncation.ts';

const SLICE_BYTES = 1024 * 1024;

/** `abandoned`: the log has changed meanwhile. `noSpace`: the disk cannot hold the copy. Both leave the log as it is. */
export type TruncationOutcome = 'truncated' | 'abandoned' | 'noSpace';

export class PreservingTruncation {
  readonly log: WritableLog;
  readonly origin: SetAsideOrigin;
  /** The offsets that are removed. The end is exclusive. */
  startOffset: number;
  readonly endOffset: number;
  readonly files: SetAsideFile[] = [];
  /** The bytes that were not set aside, because a file would have exceeded `fileBytesMax`. */
  droppedBytes = 0;
  copiedBytes = 0;
  /** The result, once the task has ended. */
  outcome: TruncationOutcome = 'abandoned';
  /** Set it once the leader that asked for the truncation has been replaced. */
  isCancelled = false;
  /** No client was told of the records from this offset on. A truncation that removes only those sets nothing aside. */
  unacknowledgedOffset: number = Infinity;
  /** Whether damaged batches just before the offset stay for a repair. Otherwise they are removed too. */
  keepsDamage = false;
  /** Whether the copy may use the disk's reserve, because the caller cannot wait for space. */
  mayUseReserve = false;
  readonly scope: TaskScope;
  private readonly wantedOffset: number;
  private readonly fileBytesMax: number;
  /** The segment that the truncation cuts. The cleaner may replace it meanwhile. */
  private cut: Segment | null = null;
  private copyPath: string | null = null;

  constructor(log: WritableLog, offset: number, origin: SetAsideOrigin, fileBytesMax: number) {
    assert(offset < log.logEndOffset, 'a truncation shortens the log');
    this.log = log;
    this.origin = origin;
    this.startOffset = Math.max(offset, log.localLogStartOffset);
    this.endOffset = log.logEndOffset;
    this.fileBytesMax = fileBytesMax;
    this.wantedOffset = offset;
    const hasChanged = (): boolean =>
      log.logEndOffset !== this.endOffset || this.cut?.file.isRetired === true;
    this.scope = log.scopeOf('setting aside records of', () => this.isCancelled || hasChanged());
  }

  *run(): Task {
    const { log } = this;
    try {
      yield () => log.writes.isIdle;
      const outcome = yield* this.truncate();
      if (!log.isOffline) this.outcome = outcome;
    } finally {
      if (this.copyPath !== null) log.store.deleteLater(log.logDirectory, this.copyPath, false, 0);
    }
  }

  private *truncate(): Task<TruncationOutcome> {
    const { log, wantedOffset } = this;
    const { segments, store } = log;
    log.endSwap();
    const damage = findDamageBefore(log, this.startOffset);
    if (damage !== undefined && !this.keepsDamage) this.startOffset = damage.startOffset;
    const cut = segments.at(Math.max(0, segments.floorIndex(this.startOffset)))!;
    this.cut = cut;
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
    if (offset >= this.unacknowledgedOffset) return this.shorten(offset, isFull);
    const copyBytes = firstRenamed > cut.baseOffset ? cut.sizeBytes - positionBytes : 0;
    if (this.admits(copyBytes)) {
      const spareBytes = spareSpaceBytes(store.disk, log.logDirectory.path, this.mayUseReserve);
      if (spareBytes < copyBytes) return 'noSpace';
      yield* this.copyDurably(cut, positionBytes);
    }
    // The segments that are renamed must be durable too, oldest first as in `LogFlush`.
    if (segments.active.baseOffset >= firstRenamed && log.recoveryPoint < this.endOffset) {
      for (const { file } of segments.between(log.recoveryPoint, Infinity))
        yield flushOf(log, file);
    }
    this.copyPath = null;
    const keep = (segment: Segment): void => {
      if (segment.baseOffset >= firstRenamed && this.admits(segment.sizeBytes)) this.move(segment);
    };
    return this.shorten(offset, isFull, keep);
  }

  private shorten(offset: number, isFull: boolean, keep?: (segment: Segment) => void): 'truncated' {
    const { log } = this;
    const { store } = log;
    // Truncating into the remote part would drop the older leader epochs. An empty log bootstraps them again.
    if (isFull) truncateFully(log, Math.min(offset, log.logStartOffset), store.wallMs, keep);
    else truncateLog(log, offset, store.wallMs, keep, this.keepsDamage);
    return 'truncated';
  }

  /** Returns whether to create a file of this size, and otherwise counts its bytes as dropped. */
  private admits(sizeBytes: number): boolean {
    if (sizeBytes <= this.fileBytesMax) return sizeBytes > 0;
    this.droppedBytes += sizeBytes;
    return false;
  }

  private *copyDurably(segment: Segment, positionBytes: number): Task {
    const { log, origin } = this;
    const path = setAsidePath(origin, this.startOffset);
    const root = rootOf(log.logDirectory);
    this.copyPath = path + PARTIAL_SUFFIX;
    yield* this.copySlices(segment, positionBytes, this.copyPath);
    yield flushOf(root, this.copyPath.slice(root.directory.length + 1));
    log.store.disk.rename(this.copyPath, path);
    this.copyPath = path;
    yield flushOf(root, DIRECTORY);
    this.files.push({ origin, path, sizeBytes: segment.sizeBytes - positionBytes });
  }

  /** Holds neither memory nor an open file between two slices. */
  private *copySlices(segment: Segment, positionBytes: number, path: string): Task {
    const { disk, files, logger } = this.log.store;
    const lostBytes = segment.sizeBytes - disk.sizeBytes(files.use(segment.file));
    if (lostBytes > 0)
      logger.warn(
        `${segment.file.path} has lost its last ${lostBytes} bytes. The copy that is set aside has zeros in their place.`,
      );
    for (let at = positionBytes; at < segment.sizeBytes; at += SLICE_BYTES) {
      if (at > positionBytes) yield 'slice';
      this.copySlice(segment, at, path, at - positionBytes);
    }
  }

  private copySlice(segment: Segment, fromBytes: number, path: string, toBytes: number): void {
    const { disk, files } = this.log.store;
    const slice = Buffer.allocUnsafe(Math.min(SLICE_BYTES, segment.sizeBytes - fromBytes));
    const source = files.use(segment.file);
    const readBytes = disk.readSync(source, fromBytes, slice);
    if (readBytes < slice.length && disk.sizeBytes(source) > fromBytes + readBytes)
      throw new Error(`a read of ${segment.file.path} has ended before the file does`);
    slice.fill(0, readBytes);
    withFile(disk, path, true, (target) => disk.writeSync(target, toBytes, slice));
    this.copiedBytes += slice.length;
  }

  private move(segment: Segment): void {
    const { log, origin } = this;
    const { store } = log;
    const path = setAsidePath(origin, segment.baseOffset);
    if (segment.file.pins === 0) store.files.close(segment.file);
    try {
      store.disk.rename(segment.file.path, path);
    } catch {
      // On Windows, a file cannot leave its directory while another program has it open, or while its rename is deferred.
      const partial = path + PARTIAL_SUFFIX;
      runBlocking(store, this.copySlices(segment, 0, partial));
      flushFileSync(store.disk, partial);
      store.disk.rename(partial, path);
    }
    store.disk.flushDirectorySync(log.logDirectory.path);
    this.files.push({ origin, path, sizeBytes: segment.sizeBytes });
  }
}
