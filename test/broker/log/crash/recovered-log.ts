/**
 * Reads a recovered log batch by batch and reports inconsistencies that are wrong for any history. The offset, time and
 * transaction indexes, leader epochs and producer state must match what a scan of the batches yields.
 */

import { crc32c } from '../../../../src/base/crc32c.ts';
import type { Disk } from '../../../../src/broker/log/disk.ts';
import type { Log } from '../../../../src/broker/log/log.ts';
import { readEndTxnMarker } from '../../../../src/broker/log/producers/end-txn-marker.ts';
import type { OffsetRange } from '../../../../src/broker/log/scan/hole.ts';
import type { Segment } from '../../../../src/broker/log/segments/segment.ts';
import {
  baseOffset,
  batchSizeBytes,
  CRC_START,
  crc,
  HEADER_SIZE_BYTES,
  hasProducerId,
  isControlBatch,
  isTransactional,
  lastOffset,
  lastSequence,
  maxTimestamp,
  partitionLeaderEpoch,
  producerEpoch,
  producerId,
} from '../../../../src/protocol/records/record-batch.ts';

export type FoundBatch = {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Equal for the same batch at the same offsets. */
  readonly identity: string;
  readonly bytes: Buffer;
};

export type RecoveredLog = {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly batches: readonly FoundBatch[];
  /** The offsets that the log reports as lost. */
  readonly gaps: readonly OffsetRange[];
  readonly problems: readonly string[];
  /** Equal for logs that clients cannot distinguish. */
  readonly identity: string;
};

type FoldedProducer = {
  producerEpoch: number;
  lastSequence: number;
  lastOffset: number;
  /** First offset of the open transaction, or -1 if none is open. */
  openFrom: number;
};

type Abort = { readonly producerId: number; readonly firstOffset: number; lastOffset: number };

/** The log may forget the producers and transactions of records below `deletedBelow`, even if a crash has restored them. */
export function examineLog(disk: Disk, log: Log, deletedBelow = 0): RecoveredLog {
  const examination = new Examination(disk, log, Math.max(deletedBelow, log.logStartOffset));
  examination.run();
  return examination.result();
}

class Examination {
  private readonly disk: Disk;
  private readonly log: Log;
  private readonly deletedBelow: number;
  private readonly problems: string[];
  private readonly batches: FoundBatch[];
  private readonly producers: Map<number, FoldedProducer>;
  private nextOffset: number;

  constructor(disk: Disk, log: Log, deletedBelow: number) {
    this.disk = disk;
    this.log = log;
    this.deletedBelow = deletedBelow;
    this.problems = [];
    this.batches = [];
    this.producers = new Map();
    this.nextOffset = 0;
  }

  run(): void {
    const { log } = this;
    for (const segment of log.segments.all) this.examineSegment(segment);
    if (this.nextOffset > log.logEndOffset) {
      this.wrong(`the log ends at ${log.logEndOffset}, its batches at ${this.nextOffset}`);
    }
    if (log.logStartOffset > log.logEndOffset) this.wrong('it ends before it starts');
    if (log.recoveryPoint > log.logEndOffset) this.wrong('its recovery point is past its end');
    this.examineEpochs();
    this.examineProducers();
  }

  result(): RecoveredLog {
    const { log, batches, problems } = this;
    const { logStartOffset: startOffset, logEndOffset: endOffset } = log;
    // A producer whose records are all deleted may be forgotten, and so may the newest leader epoch
    // while it has no record.
    const producers = [...log.producers.activeProducers()]
      .filter((producer) => producer.lastDataOffset >= startOffset)
      .map((producer) => {
        const { producerId: id, producerEpoch: epoch, currentTxnFirstOffset } = producer;
        return [id, epoch, producer.lastSequence, currentTxnFirstOffset].join('/');
      });
    const epochs = log.epochs
      .list()
      .filter((entry) => entry.startOffset < endOffset)
      .map((entry) => `${entry.leaderEpoch}@${entry.startOffset}`);
    const shown = batches.filter((batch) => batch.lastOffset >= startOffset);
    const identity = [
      `${log.topicId} [${startOffset}, ${endOffset})`,
      shown.map((batch) => batch.identity).join(' '),
      `gaps ${JSON.stringify(log.missing.lost)}`,
      `producers ${producers.sort().join(' ')}`,
      // Compaction may have removed the first batch of an epoch.
      log.config.cleanupCompact ? '' : `epochs ${epochs.join(' ')}`,
    ].join('\n');
    return { startOffset, endOffset, batches, gaps: log.missing.lost, problems, identity };
  }

  private wrong(problem: string): void {
    this.problems.push(problem);
  }

  private examineSegment(segment: Segment): void {
    const content = this.disk.readFile(segment.file.path) ?? Buffer.alloc(0);
    const where = `segment ${segment.baseOffset}`;
    if (segment.baseOffset < this.nextOffset) this.wrong(`${where} overlaps`);
    const first = this.batches.length;
    const positions: number[] = [];
    const aborts: Abort[] = [];
    let at = 0;
    while (at + HEADER_SIZE_BYTES <= content.length) {
      const sizeBytes = batchSizeBytes(content, at);
      if (sizeBytes < HEADER_SIZE_BYTES || at + sizeBytes > content.length) break;
      if (crc32c(content, at + CRC_START, at + sizeBytes) !== crc(content, at)) break;
      if (baseOffset(content, at) < Math.max(this.nextOffset, segment.baseOffset)) break;
      positions.push(at);
      this.addBatch(content.subarray(at, at + sizeBytes), aborts);
      at += sizeBytes;
    }
    if (at !== content.length) this.wrong(`${where}: bad bytes at ${at} of ${content.length}`);
    if (segment.sizeBytes !== content.length) {
      this.wrong(`${where} has ${content.length} bytes, the log believes ${segment.sizeBytes}`);
    }
    const batches = this.batches.slice(first);
    this.examineOffsetIndex(segment, batches, positions);
    this.examineTimeIndex(segment, batches);
    this.examineTransactions(segment, aborts);
  }

  private addBatch(bytes: Buffer, aborts: Abort[]): void {
    const first = baseOffset(bytes, 0);
    const last = lastOffset(bytes, 0);
    const identity = `${first}-${last}/${partitionLeaderEpoch(bytes, 0)}/${crc(bytes, 0)}`;
    this.batches.push(sharedBatch(identity, first, last, bytes));
    this.nextOffset = last + 1;
    if (hasProducerId(bytes, 0) && last >= this.deletedBelow) this.fold(bytes, first, last, aborts);
  }

  private fold(bytes: Buffer, first: number, last: number, aborts: Abort[]): void {
    const id = producerId(bytes, 0);
    const known = this.producers.get(id);
    const folded = known ?? { producerEpoch: -1, lastSequence: -1, lastOffset: -1, openFrom: -1 };
    this.producers.set(id, folded);
    folded.producerEpoch = producerEpoch(bytes, 0);
    if (isControlBatch(bytes, 0)) {
      const marker = readEndTxnMarker(bytes, 0);
      if (marker?.isAbort && folded.openFrom >= 0) {
        aborts.push({ producerId: id, firstOffset: folded.openFrom, lastOffset: first });
      }
      folded.openFrom = -1;
      return;
    }
    folded.lastSequence = lastSequence(bytes, 0);
    folded.lastOffset = last;
    if (isTransactional(bytes, 0) && folded.openFrom < 0) folded.openFrom = first;
  }

  /** Checks that every entry is correct. The index may be sparser than a rebuilt one. */
  private examineOffsetIndex(
    segment: Segment,
    batches: readonly FoundBatch[],
    positions: readonly number[],
  ): void {
    const { offsetIndex } = segment;
    const byOffset = new Map(batches.map((batch, i) => [batch.lastOffset, positions[i]!]));
    let previous = -1;
    for (let i = 0; i < offsetIndex.count; i++) {
      const offset = offsetIndex.offsetAt(i);
      const position = offsetIndex.positionAt(i);
      if (byOffset.get(offset) !== position || offset <= previous) {
        this.wrong(`segment ${segment.baseOffset}: index entry ${offset} -> ${position}`);
      }
      previous = offset;
    }
  }

  private examineTimeIndex(segment: Segment, batches: readonly FoundBatch[]): void {
    const { timeIndex } = segment;
    for (let i = 0; i < timeIndex.count; i++) {
      const offset = timeIndex.offsetAt(i);
      const before = batches.filter((batch) => batch.lastOffset <= offset);
      if (largest(before) !== timeIndex.timestampAt(i) || before.at(-1)?.lastOffset !== offset) {
        this.wrong(
          `segment ${segment.baseOffset}: time index entry ${timeIndex.timestampAt(i)} -> ${offset}`,
        );
      }
    }
    if (segment.maxTimestamp !== largest(batches)) {
      this.wrong(`segment ${segment.baseOffset}: largest timestamp ${segment.maxTimestamp}`);
    }
  }

  private examineTransactions(segment: Segment, aborts: readonly Abort[]): void {
    const { txnIndex } = segment;
    // Transactions below the log start offset are never looked up.
    const found = new Map<string, number>();
    for (let i = 0; i < txnIndex.count; i++) {
      const { producerId: id, firstOffset, lastOffset: last } = txnIndex.entryAt(i);
      if (last >= this.deletedBelow) found.set(`${id} to ${last}`, firstOffset);
    }
    for (const { producerId: id, firstOffset, lastOffset: last } of aborts) {
      const name = `${id} to ${last}`;
      const known = found.get(name) ?? Infinity;
      if (!this.isBegin(known, firstOffset) && !this.isCompactedBegin(id, known, firstOffset)) {
        this.wrong(`aborted transaction ${name} from ${firstOffset}: ${found.get(name)}`);
      }
      found.delete(name);
    }
    // All batches of an aborted transaction may have been deleted or compacted away.
    for (const [name, firstOffset] of found) {
      if (this.log.config.cleanupCompact || firstOffset < this.shownFrom) continue;
      this.wrong(`aborted transaction ${name} from ${firstOffset} is not in the log`);
    }
  }

  /** Whether a transaction's recorded first offset is valid. It may lie before the first remaining record. */
  private isBegin(known: number, found: number): boolean {
    return known === found || known < this.shownFrom;
  }

  /**
   * Whether compaction can have removed an aborted transaction's batches from `known` up to `found`. As in Kafka, the
   * cleaner copies the index entry unchanged. The entry must not cover an earlier batch of the same producer, because
   * consumers would drop its records, and it must not begin in a batch of another producer.
   */
  private isCompactedBegin(id: number, known: number, found: number): boolean {
    if (!this.log.config.cleanupCompact || known > found) return false;
    return this.batches
      .filter((batch) => batch.lastOffset >= known && batch.firstOffset < found)
      .every((batch) => batch.firstOffset > known && producerId(batch.bytes, 0) !== id);
  }

  private get shownFrom(): number {
    return Math.max(this.deletedBelow, this.batches[0]?.firstOffset ?? 0);
  }

  private examineEpochs(): void {
    const { log } = this;
    for (const { firstOffset, lastOffset: last, bytes } of this.batches) {
      if (last < log.logStartOffset) continue;
      const offset = Math.max(firstOffset, log.logStartOffset);
      const wanted = partitionLeaderEpoch(bytes, 0);
      if (log.epochForOffset(offset) !== wanted) {
        this.wrong(`leader epoch at ${offset}: ${log.epochForOffset(offset)}, not ${wanted}`);
      }
    }
    for (const { leaderEpoch, startOffset } of log.epochs.list()) {
      if (startOffset > log.logEndOffset) this.wrong(`leader epoch ${leaderEpoch} past the end`);
    }
  }

  private examineProducers(): void {
    const { log } = this;
    for (const [id, wanted] of this.producers) {
      if (wanted.lastOffset < this.deletedBelow) continue;
      const entry = log.producers.find(id);
      const found = {
        producerEpoch: entry?.producerEpoch ?? -1,
        lastSequence: entry?.lastSequence ?? -1,
        lastOffset: entry?.lastDataOffset ?? -1,
        openFrom: entry?.currentTxnFirstOffset ?? -1,
      };
      const isOpen = found.openFrom >= 0 && wanted.openFrom >= 0;
      if (isOpen && this.isBegin(found.openFrom, wanted.openFrom)) found.openFrom = wanted.openFrom;
      const [a, b] = [JSON.stringify(found), JSON.stringify(wanted)];
      if (a !== b) this.wrong(`producer ${id}: ${a}, a rebuild yields ${b}`);
    }
    for (const entry of log.producers.activeProducers()) {
      if (this.producers.has(entry.producerId)) continue;
      if (entry.lastDataOffset >= this.deletedBelow) {
        this.wrong(`producer ${entry.producerId} has no batch at ${entry.lastDataOffset}`);
      }
    }
  }
}

/** Interns batches, because thousands of recovered logs contain the same ones. */
const batchesByIdentity = new Map<string, FoundBatch>();

function sharedBatch(
  identity: string,
  firstOffset: number,
  last: number,
  bytes: Buffer,
): FoundBatch {
  let batch = batchesByIdentity.get(identity);
  if (batch === undefined || !batch.bytes.equals(bytes)) {
    batch = { firstOffset, lastOffset: last, identity, bytes: Buffer.from(bytes) };
    batchesByIdentity.set(identity, batch);
  }
  return batch;
}

function largest(batches: readonly FoundBatch[]): number {
  let timestamp = -1;
  for (const batch of batches) timestamp = Math.max(timestamp, maxTimestamp(batch.bytes, 0));
  return timestamp;
}
