/**
 * Recovers one segment after an unclean shutdown (Kafka's LogSegment.recover). Each batch is validated for size, magic,
 * CRC and offset order, and the file is truncated at the first invalid one. Indexes, leader epochs and producer state
 * are rebuilt from the valid batches.
 */
import { crc32c } from '../../../base/crc32c.ts';
import {
  baseOffset,
  batchSizeBytes,
  CRC_START,
  crc,
  HEADER_SIZE_BYTES,
  lastOffset,
  MAGIC_V2,
  magic,
  maxTimestamp,
  partitionLeaderEpoch,
} from '../../../protocol/records/record-batch.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import type { LeaderEpochs } from '../leader-epochs.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogStore } from '../log-store.ts';
import { ProducerAppend } from '../producers/producer-append.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import type { Segment } from '../segments/segment.ts';
import { checkedSizeBytes } from './batch-checks.ts';
import {
  isLegacyMessage,
  LEGACY_HEADER_BYTES,
  legacyMessageBytes,
  OldFormatError,
} from './legacy-message-format.ts';

const WINDOW_BYTES = 256 * 1024;

export type RecoveredSegment = {
  readonly truncatedBytes: number;
  /** Why the segment was truncated, or null if it is intact. */
  readonly reason: string | null;
  readonly nextOffset: number;
};

export function recoverSegment(
  store: LogStore,
  segment: Segment,
  config: LogConfig,
  epochs: LeaderEpochs,
  producers: ProducerState,
  beforeCut: (nextOffset: number) => void,
  checked: Buffer = EMPTY_BYTES,
): RecoveredSegment {
  segment.resetIndexes();
  const append = new ProducerAppend();
  const reader = new BatchReader(store, segment, checked);
  let position = 0;
  let nextOffset = segment.baseOffset;
  let reason: string | null = null;
  while (position < segment.sizeBytes) {
    reason = reader.load(position);
    if (reason !== null) break;
    const { buffer, at } = reader;
    if (lastOffset(buffer, at) < nextOffset || baseOffset(buffer, at) < nextOffset) {
      reason = `offset ${baseOffset(buffer, at)} is not above ${nextOffset - 1}`;
      break;
    }
    if (!segment.canHoldOffset(lastOffset(buffer, at))) {
      reason = `offset ${lastOffset(buffer, at)} is out of range for the segment`;
      break;
    }
    const sizeBytes = batchSizeBytes(buffer, at);
    recoverBatch(segment, config, epochs, append, producers, buffer, at, position);
    position += sizeBytes;
    nextOffset = lastOffset(buffer, at) + 1;
  }
  store.recoveredBytes += position;
  const truncatedBytes = segment.sizeBytes - position;
  if (truncatedBytes > 0) {
    beforeCut(nextOffset);
    const handle = store.files.use(segment.file);
    store.disk.truncate(handle, position);
    // Without this fsync, the truncated bytes could reappear after newly appended ones.
    store.disk.flushSync(handle);
    segment.sizeBytes = position;
    segment.writtenBytes = position;
  }
  // Append the largest timestamp to the time index, as a clean close of the segment would.
  segment.onBecomeInactive();
  segment.bytesSinceLastIndexEntry = 0;
  return { truncatedBytes, reason, nextOffset };
}

function recoverBatch(
  segment: Segment,
  config: LogConfig,
  epochs: LeaderEpochs,
  append: ProducerAppend,
  producers: ProducerState,
  buffer: Buffer,
  at: number,
  position: number,
): void {
  const sizeBytes = batchSizeBytes(buffer, at);
  const last = lastOffset(buffer, at);
  segment.indexBatch(config, last, maxTimestamp(buffer, at), position, sizeBytes);
  const leaderEpoch = partitionLeaderEpoch(buffer, at);
  if (leaderEpoch >= 0) epochs.onRecoveredBatch(leaderEpoch, baseOffset(buffer, at));
  append.begin(producers, 'replication', 0);
  append.check(buffer, at, baseOffset(buffer, at));
  append.commit();
  for (const completed of append.completed) {
    if (completed.isAborted) {
      const lastStableOffset = producers.lastStableOffsetAfter(completed);
      segment.txnIndex.append({ lastStableOffset, ...completed });
    }
    producers.completeTransaction(completed);
  }
  producers.mapEndOffset = last + 1;
}

/**
 * Reads one batch at a time: first the headers that a worker thread has validated, then complete batches through a
 * sliding window over the file.
 */
class BatchReader {
  buffer: Buffer;
  /** Position of the current batch in `buffer`. */
  at: number;
  private readonly store: LogStore;
  private readonly segment: Segment;
  private readonly checked: Buffer;
  private checkedAt: number;
  private window: Buffer;
  private windowStart: number;
  private windowBytes: number;

  constructor(store: LogStore, segment: Segment, checked: Buffer) {
    // All segments share one read buffer, because allocating one for each of thousands costs as much as reading them.
    store.recoveryWindow ??= Buffer.allocUnsafeSlow(WINDOW_BYTES);
    this.window = store.recoveryWindow;
    this.buffer = this.window;
    this.at = 0;
    this.checked = checked;
    this.checkedAt = 0;
    this.store = store;
    this.segment = segment;
    this.windowStart = 0;
    this.windowBytes = 0;
  }

  /** Loads the batch at this position. Returns null if it is valid, otherwise the reason why it is not. */
  load(position: number): string | null {
    if (this.checkedAt < this.checked.length) {
      this.buffer = this.checked;
      this.at = this.checkedAt;
      this.checkedAt += checkedSizeBytes(this.checked, this.at);
      return null;
    }
    this.buffer = this.window;
    this.refuseOldFormat(position);
    if (!this.ensure(position, HEADER_SIZE_BYTES)) return 'it is shorter than a header';
    const sizeBytes = batchSizeBytes(this.buffer, this.at);
    if (magic(this.buffer, this.at) !== MAGIC_V2) {
      return `its magic is ${magic(this.buffer, this.at)}`;
    }
    if (sizeBytes < HEADER_SIZE_BYTES) return `its length is ${sizeBytes}`;
    if (position + sizeBytes > this.segment.sizeBytes) return 'it is incomplete';
    if (!this.ensure(position, sizeBytes)) return 'it is incomplete';
    const start = this.at + CRC_START;
    const computed = crc32c(this.buffer, start, this.at + sizeBytes);
    return computed === crc(this.buffer, this.at) ? null : 'its CRC is wrong';
  }

  private refuseOldFormat(position: number): void {
    if (!this.ensure(position, LEGACY_HEADER_BYTES)) return;
    const sizeBytes = legacyMessageBytes(this.buffer, this.at);
    if (sizeBytes < 0 || !this.ensure(position, sizeBytes)) return;
    if (!isLegacyMessage(this.buffer, this.at, sizeBytes)) return;
    throw new OldFormatError(this.segment.file.path, position, magic(this.buffer, this.at));
  }

  private ensure(position: number, sizeBytes: number): boolean {
    const isInside =
      position >= this.windowStart && position + sizeBytes <= this.windowStart + this.windowBytes;
    if (!isInside) {
      if (position + sizeBytes > this.segment.sizeBytes) return false;
      if (sizeBytes > this.window.length) this.window = Buffer.allocUnsafe(sizeBytes);
      this.buffer = this.window;
      const handle = this.store.files.use(this.segment.file);
      const wantedBytes = Math.min(this.buffer.length, this.segment.sizeBytes - position);
      this.windowStart = position;
      this.windowBytes = this.store.disk.readSync(
        handle,
        position,
        this.buffer.subarray(0, wantedBytes),
      );
      if (this.windowBytes < sizeBytes) return false;
    }
    this.at = position - this.windowStart;
    return true;
  }
}
