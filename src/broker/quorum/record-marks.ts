/**
 * Finds the epoch and the fingerprint of any record in the metadata log. Every quorum message needs a few of them, nearly
 * always near the log end, so the latest batches are indexed in memory. An older one is read from its segment.
 */
import type { RecordMark } from '../core/raft/history/replica-stamp.ts';
import type { Log } from '../log/log.ts';
import type { MetadataBatch } from '../storage/metadata-batch.ts';
import { BATCH_READ_BYTES, readMetadataLogSync } from './metadata-log-reader.ts';

type IndexedBatch = Pick<
  MetadataBatch,
  'baseOffset' | 'lastOffset' | 'leaderEpoch' | 'maxTimestampMs'
>;

/** When the index reaches this size, it drops the written batches of its older half. */
const BATCHES_MAX = 4096;

export class RecordMarks {
  private readonly log: Log;
  /** The batches at the end of the log, without gaps. */
  private readonly batches: IndexedBatch[] = [];
  /** The batch that was last read from a segment. A replica that is stuck repeats the same offset. */
  private lastRead: IndexedBatch | undefined;
  private hasWarned = false;

  constructor(log: Log) {
    this.log = log;
  }

  onAppended(batch: IndexedBatch): void {
    const { batches } = this;
    batches.push(indexed(batch));
    if (batches.length < BATCHES_MAX) return;
    const count = BATCHES_MAX / 2;
    if (batches[count]!.baseOffset <= this.log.writtenEndOffset) batches.splice(0, count);
  }

  onTruncated(endOffset: number): void {
    while ((this.batches.at(-1)?.lastOffset ?? -1) >= endOffset) this.batches.pop();
    this.lastRead = undefined;
  }

  /** Returns the mark of the record at `offset`, or null if the offset is outside the log or cannot be read. */
  at(offset: number): RecordMark | null {
    if (offset < this.log.logStartOffset || offset >= this.log.logEndOffset) return null;
    const batch = this.batches.findLast((it) => it.baseOffset <= offset) ?? this.read(offset);
    return batch === undefined
      ? null
      : { offset, epoch: batch.leaderEpoch, fingerprint: batch.maxTimestampMs >>> 0 };
  }

  private read(offset: number): IndexedBatch | undefined {
    const { lastRead } = this;
    if (lastRead !== undefined && contains(lastRead, offset)) return lastRead;
    try {
      const [batch] = readMetadataLogSync(this.log, offset, BATCH_READ_BYTES);
      this.lastRead = batch !== undefined && contains(batch, offset) ? indexed(batch) : undefined;
      return this.lastRead;
    } catch (error) {
      // A snapshot covers the batch, or this node has applied it, so a lagging replica's message must not stop the node.
      if (!this.hasWarned) {
        this.log.store.logger.warn(
          `cannot read offset ${offset} of the metadata log to compare it with a peer's: ${(error as Error).message}`,
        );
      }
      this.hasWarned = true;
      return undefined;
    }
  }
}

function contains({ baseOffset, lastOffset }: IndexedBatch, offset: number): boolean {
  return baseOffset <= offset && offset <= lastOffset;
}

/** Copies the fields, so that the index does not keep the batch's records alive. */
function indexed({
  baseOffset,
  lastOffset,
  leaderEpoch,
  maxTimestampMs,
}: IndexedBatch): IndexedBatch {
  return { baseOffset, lastOffset, leaderEpoch, maxTimestampMs };
}
