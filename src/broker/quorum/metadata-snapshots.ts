/**
 * The metadata snapshots on disk: the one from which the image is loaded, and those that are old enough to delete
 * (KafkaMetadataLog.maybeClean). The newest is always kept. A snapshot is deleted only together with the log up to the
 * next one, so that the remaining files can always rebuild the image.
 */
import { assert } from '../../base/assert.ts';
import type { SnapshotId as RaftSnapshotId } from '../core/raft/raft-message.ts';
import type { Disk } from '../log/disk.ts';
import {
  type DecodedSnapshot,
  decodeSnapshot,
  isSoundSnapshot,
  parseSnapshotFileName,
  type SnapshotContent,
  SnapshotEncoder,
  type SnapshotId,
  snapshotFileName,
  snapshotTimestampMs,
} from '../storage/snapshot-file.ts';
import { StorageError } from '../storage/storage-format.ts';
import { haltIfUnsupported } from './metadata-log.ts';

/** Matches the files that a crash of Odradek or Kafka can leave while it writes or deletes a snapshot. */
const LEFTOVER = /^\d{20}-\d{10}\.checkpoint\.(part|deleted|tmp)$/;

export type SnapshotFile = SnapshotId & {
  readonly sizeBytes: number;
  /** The timestamp from the snapshot's header, read lazily. It is -1 until then. */
  lastContainedLogTimestampMs: number;
};

/** An upper bound of a snapshot's header batch, including the voters. */
const HEADER_BYTES_MAX = 64 * 1024;
/** The number of snapshot batches that one tick writes. A batch of 1,024 records takes about 3 ms. */
const BATCHES_PER_TICK = 1;

type Writing = {
  readonly content: SnapshotContent;
  readonly encoder: SnapshotEncoder;
  sizeBytes: number;
};

export type LoadedSnapshot = SnapshotId & DecodedSnapshot;

export class MetadataSnapshots {
  /** The snapshot files, oldest first. */
  readonly files: SnapshotFile[];
  private readonly disk: Disk;
  private readonly directory: string;
  private writing: Writing | null;

  constructor(disk: Disk, directory: string) {
    this.files = [];
    this.disk = disk;
    this.directory = directory;
    this.writing = null;
    for (const { name, sizeBytes } of disk.list(directory)) {
      const id = parseSnapshotFileName(name);
      if (id !== null) this.files.push({ ...id, sizeBytes, lastContainedLogTimestampMs: -1 });
      else if (LEFTOVER.test(name)) disk.remove(`${directory}/${name}`);
    }
    this.files.sort((a, b) => a.endOffset - b.endOffset || a.quorumEpoch - b.quorumEpoch);
  }

  get latest(): SnapshotFile | undefined {
    return this.files.at(-1);
  }

  get sizeBytes(): number {
    return this.files.reduce((sum, file) => sum + file.sizeBytes, 0);
  }

  /**
   * Loads the newest snapshot, or returns null if there is none. Throws a `StorageError` if it is corrupt, because the
   * metadata cannot be rebuilt without it.
   */
  loadLatest(): LoadedSnapshot | null {
    const latest = this.latest;
    if (latest === undefined) return null;
    const snapshot = this.load(latest);
    latest.lastContainedLogTimestampMs = snapshot.lastContainedLogTimestampMs;
    return { ...latest, ...snapshot };
  }

  /** Whether a snapshot is being written, through calls of `writeSome`. */
  get isWriting(): boolean {
    return this.writing !== null;
  }

  begin(content: SnapshotContent): void {
    this.writing = { content, encoder: new SnapshotEncoder(content), sizeBytes: 0 };
  }

  abortWrite(): void {
    this.writing = null;
  }

  /**
   * Writes the next `BATCHES_PER_TICK` batches of the snapshot in progress. Returns the snapshot's end offset if it is
   * now complete, and otherwise -1.
   */
  writeSome(): number {
    const { writing } = this;
    assert(writing !== null, 'no snapshot is being written');
    // Clear `writing` first, so that a failed write abandons the snapshot. A later attempt or the next startup removes
    // the partial file.
    this.writing = null;
    const { content, encoder } = writing;
    const { endOffset, quorumEpoch, lastContainedLogTimestampMs } = content;
    const id = { endOffset, epoch: quorumEpoch };
    const bytes = encoder.encode(BATCHES_PER_TICK);
    this.writeChunk(id, writing.sizeBytes, bytes);
    writing.sizeBytes += bytes.length;
    if (!encoder.isDone) {
      this.writing = writing;
      return -1;
    }
    this.putInPlace(id);
    const { sizeBytes } = writing;
    // A snapshot that replaces a damaged one may have the same name.
    if (this.find(id) !== undefined) this.files.pop();
    this.files.push({ endOffset, quorumEpoch, sizeBytes, lastContainedLogTimestampMs });
    return endOffset;
  }

  find({ endOffset, epoch }: RaftSnapshotId): SnapshotFile | undefined {
    return this.files.find((it) => it.endOffset === endOffset && it.quorumEpoch === epoch);
  }

  /** Returns the path of a listed snapshot whose file is damaged or missing, and otherwise null. */
  findDamage({ endOffset, epoch }: RaftSnapshotId): string | null {
    const path = this.pathOf({ endOffset, quorumEpoch: epoch });
    return isSoundSnapshot(this.disk.readFile(path)) ? null : path;
  }

  /** Reads up to `sizeBytesMax` bytes at `positionBytes` from a listed snapshot. A file that is gone has none. */
  readChunk(id: RaftSnapshotId, positionBytes: number, sizeBytesMax: number): Buffer {
    const file = this.find(id);
    assert(file !== undefined, 'the snapshot to read does not exist');
    const sizeBytes = Math.max(0, Math.min(sizeBytesMax, file.sizeBytes - positionBytes));
    if (this.isGone(file)) return Buffer.alloc(0);
    const chunk = Buffer.allocUnsafeSlow(sizeBytes);
    const handle = this.disk.open(this.pathOf(file), false);
    const readBytes = this.disk.readSync(handle, positionBytes, chunk);
    this.disk.close(handle);
    return chunk.subarray(0, readBytes);
  }

  /** Writes a chunk to a snapshot's partial file. Position 0 restarts the file. */
  writeChunk(id: RaftSnapshotId, positionBytes: number, chunk: Buffer): void {
    const path = this.partPathOf(id);
    if (positionBytes === 0 && this.disk.exists(path)) this.disk.remove(path);
    const handle = this.disk.open(path, true);
    this.disk.writeSync(handle, positionBytes, chunk);
    this.disk.close(handle);
  }

  /**
   * Durably installs a snapshot fetched from the leader. If it is corrupt, removes it and returns null. Throws a
   * `HaltError` if a newer release has written it.
   */
  install(id: RaftSnapshotId): LoadedSnapshot | null {
    const path = this.partPathOf(id);
    const content = this.disk.readFile(path);
    if (content !== null) haltIfUnsupported(content);
    const snapshot = content === null ? null : decodeSnapshot(content);
    if (content === null || snapshot === null) {
      if (content !== null) this.disk.remove(path);
      return null;
    }
    const snapshotId = { endOffset: id.endOffset, quorumEpoch: id.epoch };
    this.putInPlace(id);
    const { lastContainedLogTimestampMs } = snapshot;
    const sizeBytes = content.length;
    this.files.push({ ...snapshotId, sizeBytes, lastContainedLogTimestampMs });
    return { ...snapshotId, ...snapshot };
  }

  /**
   * Deletes all snapshots but the newest, after the log was emptied and restarted at that snapshot's end offset. The
   * older ones belong to the discarded log, and would give a wrong epoch for the log start
   * (KafkaRaftLog.forgetSnapshotsBefore).
   */
  deleteAllButLatest(): void {
    for (const file of this.files.splice(0, this.files.length - 1)) this.remove(file);
  }

  /**
   * Deletes the snapshots before the log start offset that a crash has left behind. They would report a wrong epoch for
   * the log start (KafkaRaftLog.recoverSnapshots).
   */
  deleteBefore(logStartOffset: number): void {
    while ((this.files[0]?.endOffset ?? Infinity) < logStartOffset) {
      this.remove(this.files.shift()!);
    }
  }

  /**
   * Deletes the snapshots that exceed retention, except the newest. Returns the new log start offset, or -1 if nothing
   * was deleted.
   */
  deleteOld(
    logSizeBytes: number,
    retentionBytes: number,
    retentionMs: number,
    wallMs: number,
  ): number {
    let logStartOffset = -1;
    for (;;) {
      const [oldest, next] = this.files;
      if (oldest === undefined || next === undefined) return logStartOffset;
      const isTooMuch = retentionBytes >= 0 && logSizeBytes + this.sizeBytes > retentionBytes;
      if (!isTooMuch && !this.isOlderThan(oldest, retentionMs, wallMs)) return logStartOffset;
      this.remove(oldest);
      this.files.shift();
      logStartOffset = next.endOffset;
    }
  }

  private remove(file: SnapshotFile): void {
    if (!this.isGone(file)) this.disk.remove(this.pathOf(file));
  }

  private isGone(file: SnapshotFile): boolean {
    return !this.disk.exists(this.pathOf(file));
  }

  private isOlderThan(file: SnapshotFile, retentionMs: number, wallMs: number): boolean {
    if (retentionMs < 0) return false;
    if (file.lastContainedLogTimestampMs < 0) {
      const { endOffset, quorumEpoch: epoch } = file;
      const start = this.readChunk({ endOffset, epoch }, 0, HEADER_BYTES_MAX);
      // A snapshot without a header is unusable, so it counts as expired.
      file.lastContainedLogTimestampMs = snapshotTimestampMs(start) ?? 0;
    }
    return wallMs - file.lastContainedLogTimestampMs > retentionMs;
  }

  private putInPlace(id: RaftSnapshotId): void {
    const path = this.partPathOf(id);
    const handle = this.disk.open(path, false);
    this.disk.flushSync(handle);
    this.disk.close(handle);
    this.disk.rename(path, this.pathOf({ endOffset: id.endOffset, quorumEpoch: id.epoch }));
    this.disk.flushDirectorySync(this.directory);
  }

  private load(id: SnapshotId): DecodedSnapshot {
    const path = this.pathOf(id);
    const content = this.disk.readFile(path);
    const snapshot = content === null ? null : decodeSnapshot(content);
    if (snapshot === null) throw new StorageError(`the metadata snapshot ${path} is damaged`);
    return snapshot;
  }

  private partPathOf({ endOffset, epoch }: RaftSnapshotId): string {
    return `${this.pathOf({ endOffset, quorumEpoch: epoch })}.part`;
  }

  private pathOf(id: SnapshotId): string {
    return `${this.directory}/${snapshotFileName(id.endOffset, id.quorumEpoch)}`;
  }
}
