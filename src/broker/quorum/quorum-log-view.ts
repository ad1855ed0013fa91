/** The view of the metadata log and its snapshots that core/raft uses (KafkaRaftLog). */
import { type Origin, type RecordMark, UNKNOWN_EPOCH } from '../core/raft/history/replica-stamp.ts';
import type { RaftLogView } from '../core/raft/raft-command.ts';
import type { EpochEndOffset, SnapshotId } from '../core/raft/raft-message.ts';
import type { Log } from '../log/log.ts';
import type { MetadataLogTail } from './metadata-log-tail.ts';
import type { MetadataSnapshots, SnapshotFile } from './metadata-snapshots.ts';

export class QuorumLogView implements RaftLogView {
  /** The offset up to which the log was fsynced at startup, regardless of the recovery point. */
  private flushedAtStart: number;
  private readonly log: Log;
  private readonly tail: MetadataLogTail;
  private readonly snapshots: MetadataSnapshots;

  constructor(log: Log, tail: MetadataLogTail, snapshots: MetadataSnapshots) {
    this.flushedAtStart = log.logEndOffset;
    this.log = log;
    this.tail = tail;
    this.snapshots = snapshots;
  }

  get startOffset(): number {
    return this.log.logStartOffset;
  }

  get endOffset(): number {
    return this.log.logEndOffset;
  }

  get flushedEndOffset(): number {
    // A log that a snapshot has emptied is durable up to its start offset without an fsync.
    return Math.max(this.log.flushedEndOffset, this.log.logStartOffset, this.flushedAtStart);
  }

  /** Handles a truncation: records that are appended from `endOffset` on are not durable yet. */
  onTruncated(endOffset: number): void {
    this.flushedAtStart = Math.min(this.flushedAtStart, endOffset);
  }

  splitsBatch(offset: number): boolean {
    return this.tail.splitsBatch(offset);
  }

  markAt(offset: number): RecordMark | null {
    return this.tail.marks.at(offset);
  }

  get lastEpoch(): number {
    const { latestEpoch } = this.log;
    if (latestEpoch >= 0) return latestEpoch;
    return this.snapshots.latest?.quorumEpoch ?? 0;
  }

  get end(): EpochEndOffset {
    return { epoch: this.lastEpoch, endOffset: this.endOffset };
  }

  get origin(): Origin | null {
    if (this.endOffset === 0) return null;
    if (this.startOffset === 0) return this.tail.readOrigin();
    return {
      epoch: UNKNOWN_EPOCH,
      timestampMs: this.snapshots.latest!.lastContainedLogTimestampMs,
    };
  }

  endOffsetForEpoch(leaderEpoch: number): EpochEndOffset {
    const found = this.log.endOffsetForEpoch(leaderEpoch);
    if (found.endOffset < 0) return this.end;
    // If the requested epoch appears to end at the earliest snapshot, return that snapshot's own epoch. Epochs before
    // the snapshot are unknown, even if the log still has their records, as after a restart. The requested epoch may
    // therefore never have existed.
    const earliest = this.earliestSnapshotId ?? { epoch: 0, endOffset: 0 };
    const isForgotten = found.leaderEpoch === leaderEpoch && found.endOffset === earliest.endOffset;
    return isForgotten ? earliest : { epoch: found.leaderEpoch, endOffset: found.endOffset };
  }

  get latestSnapshotId(): SnapshotId | null {
    return idOf(this.snapshots.latest);
  }

  get earliestSnapshotId(): SnapshotId | null {
    return idOf(this.snapshots.files[0]);
  }

  snapshotSizeBytes(snapshotId: SnapshotId): number {
    return this.snapshots.find(snapshotId)?.sizeBytes ?? -1;
  }
}

function idOf(file: SnapshotFile | undefined): SnapshotId | null {
  return file === undefined ? null : { endOffset: file.endOffset, epoch: file.quorumEpoch };
}
