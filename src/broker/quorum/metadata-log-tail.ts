/**
 * The decoded, uncommitted end of the metadata log, whether appended as leader or fetched as follower. It can still be
 * truncated, so the loader and the controller of this node see a batch only after it is committed.
 *
 * Invariant: the tail holds every batch from the high watermark (or the latest snapshot) to the end of the log.
 */

import { assert } from '../../base/assert.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { maxTimestamp } from '../../protocol/records/record-batch.ts';
import { METADATA_VERSION_FEATURE, MetadataVersion } from '../core/metadata/features.ts';
import type { MetadataRecord } from '../core/metadata/metadata-record.ts';
import { encodeMetadataRecord } from '../core/metadata/record-codec.ts';
import { encodeControlRecord, type OffsetControlRecord } from '../core/raft/control-record.ts';
import type { Origin } from '../core/raft/history/replica-stamp.ts';
import type { RaftEffect } from '../core/raft/raft-command.ts';
import type { RaftBatch } from '../core/raft/raft-message.ts';
import type { Disk } from '../log/disk.ts';
import type { Log } from '../log/log.ts';
import { encodeMetadataBatch, type MetadataBatch } from '../storage/metadata-batch.ts';
import { metadataLogFailed } from './metadata-log.ts';
import { readMetadataLogSync } from './metadata-log-reader.ts';
import { RecordMarks } from './record-marks.ts';

/** A batch in the form that the loader applies once it is committed. */
export type CommittedBatch = {
  readonly lastOffset: number;
  readonly quorumEpoch: number;
  readonly timestampMs: number;
  readonly sizeBytes: number;
  /** The metadata records. Empty for a control batch. */
  readonly records: readonly MetadataRecord[];
};

type UndecidedBatch = CommittedBatch & { readonly baseOffset: number };

/** The payload of a batch that was fetched from another replica. */
export type FetchedBatch = { readonly bytes: Buffer; readonly batch: MetadataBatch };

export class MetadataLogTail {
  /** The `metadata.version` that determines the record versions that a leader writes. */
  metadataVersion: number;
  readonly marks: RecordMarks;
  private readonly log: Log;
  private readonly undecided: UndecidedBatch[];
  /** The origin of a log whose first batch has left the tail. */
  private committedOrigin: Origin | null = null;

  constructor(log: Log) {
    this.metadataVersion = MetadataVersion.MINIMUM;
    this.marks = new RecordMarks(log);
    this.log = log;
    this.undecided = [];
  }

  /**
   * Loads the metadata log from `startOffset` into the tail at startup, and returns its control records. It fsyncs the
   * log first, because the quorum treats the loaded records as durable.
   */
  loadFrom(startOffset: number, disk: Disk): OffsetControlRecord[] {
    const { segments, recoveryPoint, logEndOffset, store } = this.log;
    for (const segment of segments.between(recoveryPoint, logEndOffset)) {
      disk.flushSync(store.files.use(segment.file));
    }
    const controls: OffsetControlRecord[] = [];
    for (const batch of readMetadataLogSync(this.log, startOffset)) {
      this.add(batch);
      for (const control of batch.controlRecords) controls.push(control);
    }
    return controls;
  }

  appendAsLeader(effect: RaftEffect & { kind: 'appendAsLeader' }, wallMs: number): void {
    const { baseOffset, leaderEpoch, controls } = effect;
    const isControl = controls !== null;
    const records = isControl ? [] : (effect.payload as readonly MetadataRecord[]);
    const values = isControl
      ? controls.map(encodeControlRecord)
      : records.map((record) => this.encode(record));
    const batch = encodeMetadataBatch({ baseOffset, leaderEpoch, isControl, wallMs }, values);
    const info = this.log.appendAsLeader(batch, leaderEpoch, wallMs, 'replication');
    this.checkAppended(info.errorCode);
    const sizeBytes = batch.length;
    const { lastOffset } = info;
    const quorumEpoch = leaderEpoch;
    this.marks.onAppended({
      baseOffset,
      lastOffset,
      leaderEpoch,
      maxTimestampMs: maxTimestamp(batch, 0),
    });
    this.undecided.push({
      baseOffset,
      lastOffset,
      quorumEpoch,
      timestampMs: wallMs,
      sizeBytes,
      records,
    });
  }

  private encode(record: MetadataRecord): { key: null; value: Buffer } {
    if (record.kind === 'FeatureLevelRecord' && record.name === METADATA_VERSION_FEATURE) {
      this.metadataVersion = record.featureLevel;
    }
    return { key: null, value: encodeMetadataRecord(record, this.metadataVersion) };
  }

  appendAsFollower(batches: readonly RaftBatch[], wallMs: number): void {
    const fetched = batches.map(({ payload }) => payload as FetchedBatch);
    const bytes = Buffer.concat(fetched.map((it) => it.bytes));
    this.checkAppended(this.log.appendAsFollower(bytes, wallMs).errorCode);
    for (const { batch } of fetched) this.add(batch);
  }

  private add(batch: MetadataBatch): void {
    this.undecided.push(undecidedBatchOf(batch));
    this.marks.onAppended(batch);
  }

  private checkAppended(errorCode: ErrorCode): void {
    const { error } = this.log.logDirectory;
    if (error !== null) throw metadataLogFailed(error);
    assert(
      errorCode === ErrorCode.NONE,
      `the metadata log rejected an append with error ${errorCode}`,
    );
    this.log.requestFlush();
  }

  /** Returns the epoch and the timestamp of the batch at offset 0, which the log must have. */
  readOrigin(): Origin {
    const [first] = this.undecided;
    if (first?.baseOffset === 0) return originOf(first);
    if (this.committedOrigin === null) {
      const [batch] = readMetadataLogSync(this.log, 0);
      this.committedOrigin = originOf(undecidedBatchOf(batch!));
    }
    return this.committedOrigin;
  }

  /** Whether the tail proves that the log has committed records: a broker is unfenced only after it has applied some. */
  get provesCommit(): boolean {
    return this.undecided.some(({ records }) =>
      records.some((it) => it.kind === 'BrokerRegistrationChangeRecord' && it.fenced < 0),
    );
  }

  /**
   * An offset below which the tail proves the log to be committed, or 0. A controller, also one of Apache Kafka, writes
   * metadata records only after it has applied all earlier epochs. It may do so before its own first batch is committed.
   */
  get provenEndOffset(): number {
    const epoch = this.undecided.findLast(({ records }) => records.length > 0)?.quorumEpoch;
    return this.undecided.find(({ quorumEpoch }) => quorumEpoch === epoch)?.baseOffset ?? 0;
  }

  /** Whether the first metadata record is not one with which a controller begins a log. The tail must start at offset 0. */
  get lacksBootstrapRecords(): boolean {
    const [first] = this.records();
    return (
      first !== undefined && !['BeginTransactionRecord', 'FeatureLevelRecord'].includes(first.kind)
    );
  }

  splitsBatch(offset: number): boolean {
    return this.undecided.some((batch) => batch.baseOffset < offset && offset <= batch.lastOffset);
  }

  truncate(endOffset: number, wallMs: number): void {
    this.log.truncateTo(endOffset, wallMs);
    this.marks.onTruncated(endOffset);
    while (this.undecided.length > 0 && this.undecided.at(-1)!.lastOffset >= endOffset) {
      this.undecided.pop();
    }
  }

  /** Empties the log and restarts it at `offset`, after a snapshot has replaced it. */
  startAt(offset: number, wallMs: number): void {
    this.log.truncateFullyAndStartAt(offset, wallMs);
    this.marks.onTruncated(0);
    this.undecided.length = 0;
  }

  /** Yields the records that `takeBefore` has not removed, in log order. */
  *records(): Generator<MetadataRecord> {
    for (const batch of this.undecided) yield* batch.records;
  }

  /** Removes and returns the batches before `endOffset`, in log order. */
  takeBefore(endOffset: number): CommittedBatch[] {
    const { undecided } = this;
    let count = 0;
    while (count < undecided.length && undecided[count]!.lastOffset < endOffset) count++;
    if (count === 0) return [];
    if (undecided[0]!.baseOffset === 0) this.committedOrigin = originOf(undecided[0]!);
    return undecided.splice(0, count);
  }
}

function originOf({ quorumEpoch, timestampMs }: UndecidedBatch): Origin {
  return { epoch: quorumEpoch, timestampMs };
}

function undecidedBatchOf(batch: MetadataBatch): UndecidedBatch {
  return {
    baseOffset: batch.baseOffset,
    lastOffset: batch.lastOffset,
    quorumEpoch: batch.leaderEpoch,
    timestampMs: batch.maxTimestampMs,
    sizeBytes: batch.sizeBytes,
    records: batch.records,
  };
}
