/**
 * Decides when to snapshot the committed image and when to delete old snapshots (SnapshotGenerator,
 * KafkaMetadataLog.maybeClean). A snapshot is due after a number of bytes or a time since the last one, but never
 * during a metadata transaction, which may still abort (KIP-868). A failed snapshot loses nothing, since the log has
 * all records.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import { type MetadataImageView, metadataVersionOf } from '../core/metadata/image.ts';
import { snapshotRecords } from '../core/metadata/snapshot-records.ts';
import type { VoterSet } from '../core/raft/voters/voter-set.ts';
import type { MetadataSnapshots } from './metadata-snapshots.ts';

export type SnapshotPolicy = {
  /** `metadata.log.max.record.bytes.between.snapshots`: a snapshot is due after this many bytes have been committed. */
  readonly maxRecordBytesBetweenSnapshots: number;
  /** `metadata.log.max.snapshot.interval.ms`. 0 disables time-based snapshots. */
  readonly maxSnapshotIntervalMs: number;
  /**
   * `metadata.max.retention.bytes`: old snapshots are deleted while the log and snapshots together exceed this size.
   */
  readonly maxRetentionBytes: number;
  /** `metadata.max.retention.ms`: a snapshot older than this is deleted, unless it is the newest. */
  readonly maxRetentionMs: number;
};

/** The interval between retention checks, as in KafkaMetadataLog. */
const CLEAN_INTERVAL_MS = 60_000;

export class SnapshotSchedule {
  private readonly snapshots: MetadataSnapshots;
  private readonly policy: SnapshotPolicy;
  private readonly logger: BrokerLogger;
  private bytesSinceSnapshot: number;
  /** When the last snapshot was started, or the startup time if there has been none since. */
  lastSnapshotAtMs: number;
  private lastCleanAtMs: number;
  /** Whether the last snapshot that was started replaces damaged files. */
  isReplacement = false;
  /** The offset that the next snapshot must cover because its file is damaged, or `Infinity`. */
  private damagedOffset = Infinity;

  constructor(
    snapshots: MetadataSnapshots,
    policy: SnapshotPolicy,
    logger: BrokerLogger,
    nowMs: number,
  ) {
    this.snapshots = snapshots;
    this.policy = policy;
    this.logger = logger;
    this.bytesSinceSnapshot = 0;
    this.lastSnapshotAtMs = nowMs;
    this.lastCleanAtMs = nowMs;
  }

  onCommitted(sizeBytes: number): void {
    this.bytesSinceSnapshot += sizeBytes;
  }

  /** Resets the byte count after a snapshot from the leader was installed. */
  onInstalled(): void {
    this.bytesSinceSnapshot = 0;
  }

  /** Makes a snapshot due once the image has the record at this offset. Returns false if one is already on its way. */
  requestReplacement(offset: number): boolean {
    if (this.damagedOffset < Infinity || (this.isReplacement && this.snapshots.isWriting))
      return false;
    this.snapshots.abortWrite();
    this.damagedOffset = offset;
    return true;
  }

  /** Returns whether a snapshot must be started or continued. */
  isDue(image: MetadataImageView, nowMs: number): boolean {
    return this.snapshots.isWriting || this.dueAtMs(image) <= nowMs;
  }

  nextDeadlineMs(image: MetadataImageView, nowMs: number): number {
    if (this.snapshots.isWriting) return nowMs;
    return Math.min(this.lastCleanAtMs + CLEAN_INTERVAL_MS, this.dueAtMs(image));
  }

  private dueAtMs(image: MetadataImageView): number {
    const { maxSnapshotIntervalMs, maxRecordBytesBetweenSnapshots } = this.policy;
    if (image.transaction !== null) return Infinity;
    if (image.metadataOffset >= this.damagedOffset) return this.lastSnapshotAtMs;
    if (this.bytesSinceSnapshot === 0) return Infinity;
    if (this.bytesSinceSnapshot >= maxRecordBytesBetweenSnapshots) return this.lastSnapshotAtMs;
    return maxSnapshotIntervalMs === 0 ? Infinity : this.lastSnapshotAtMs + maxSnapshotIntervalMs;
  }

  /** Writes the next part of the due snapshot, starting it if necessary. Returns true when it is complete. */
  write(
    image: MetadataImageView,
    votersBefore: (endOffset: number) => VoterSet,
    nowMs: number,
    wallMs: number,
  ): boolean {
    if (!this.snapshots.isWriting) {
      this.lastSnapshotAtMs = nowMs;
      this.bytesSinceSnapshot = 0;
      const endOffset = image.metadataOffset + 1;
      this.isReplacement = endOffset > this.damagedOffset;
      if (this.isReplacement) this.damagedOffset = Infinity;
      else if (endOffset <= (this.snapshots.latest?.endOffset ?? -1)) return false;
      this.begin(image, votersBefore(endOffset), wallMs);
    }
    return this.writeSome();
  }

  private begin(
    image: MetadataImageView,
    { kraftVersion, voters }: VoterSet,
    wallMs: number,
  ): void {
    this.snapshots.begin({
      endOffset: image.metadataOffset + 1,
      quorumEpoch: image.metadataEpoch,
      lastContainedLogTimestampMs: image.metadataTimestampMs,
      kraftVersion,
      voters,
      records: snapshotRecords(image),
      metadataVersion: metadataVersionOf(image),
      wallMs,
    });
  }

  /**
   * Writes the next part of the snapshot, and returns true if it is now complete. Each tick writes only one part,
   * because the write blocks all other work.
   */
  private writeSome(): boolean {
    try {
      const endOffset = this.snapshots.writeSome();
      if (endOffset < 0) return false;
      this.logger.info(`Wrote a metadata snapshot with end offset ${endOffset}`);
      return true;
    } catch (error) {
      this.logger.error(`failed to write a metadata snapshot: ${error}`);
      return false;
    }
  }

  /** Periodically deletes old snapshots. Returns the new log start offset, or -1 if it is unchanged. */
  deleteOld(logSizeBytes: number, nowMs: number, wallMs: number): number {
    if (nowMs - this.lastCleanAtMs < CLEAN_INTERVAL_MS) return -1;
    this.lastCleanAtMs = nowMs;
    const { maxRetentionBytes, maxRetentionMs } = this.policy;
    return this.snapshots.deleteOld(logSizeBytes, maxRetentionBytes, maxRetentionMs, wallMs);
  }
}
