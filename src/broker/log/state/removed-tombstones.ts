/**
 * Knows up to which offset a log may lack tombstones and transaction markers. Every record that it lacks from there on was
 * aborted, or superseded by a later one, so a follower that has reached that offset can simply append the rest.
 *
 * The offset is stored in `tombstones.deleted`. Apache Kafka would compact the log without updating
 * that file, but it removes every `.deleted` file when it loads a partition. Without the file, startup assumes that
 * tombstones may be missing anywhere in the log.
 *
 * Invariant: if the file exists, it covers each removal before the log shows it. The methods that write throw on an I/O error.
 */
import { parseLines, writeLines } from '../checkpoints.ts';
import type { Disk } from '../disk.ts';
import { REMOVED_TOMBSTONES_FILE } from '../file-names.ts';
import { DIRECTORY, type FileOwner, flushOf, type Task } from '../tasks/task.ts';

type Owner = { readonly directory: string };

export class RemovedTombstones {
  private readonly disk: Disk;
  private readonly owner: Owner;
  private offset = 0;
  /** The offset for the file. It is ahead of `offset` from `extendForCleaner` until the cleaned segment is swapped in. */
  private fileOffset = 0;
  /** The highest offset that this process has fsynced. The file that it has loaded may only be in the page cache. */
  private flushedOffset = 0;
  private hasFile = false;

  constructor(disk: Disk, owner: Owner) {
    this.disk = disk;
    this.owner = owner;
  }

  /** The offset after the last tombstone or marker that may have been removed. It can lie beyond the log end offset. */
  get endOffset(): number {
    return this.offset;
  }

  /** A log has the file if it has had the policy `compact`, or its leader has stated that it is compacted. */
  get isStored(): boolean {
    return this.hasFile;
  }

  /** Reads the file. A malformed one counts as missing, because a power loss can tear it. */
  load(): void {
    const content = this.disk.readFile(this.path) ?? Buffer.of();
    const text = parseLines(content)?.join('\n') ?? '';
    this.hasFile = /^\d+$/.test(text);
    if (this.hasFile) this.offset = Number(text);
  }

  onLogLoaded(logEndOffset: number): void {
    if (!this.hasFile) this.offset = logEndOffset;
  }

  /** Returns whether the log may already lose tombstones and markers below `endOffset`. */
  covers(endOffset: number): boolean {
    return endOffset <= this.offset && (!this.hasFile || endOffset <= this.flushedOffset);
  }

  /** Must be called before the log loses, or skips, a tombstone or a marker below `endOffset`. It can block on an fsync. */
  extendTo(endOffset: number): void {
    if (this.covers(endOffset)) return;
    this.offset = Math.max(this.offset, endOffset);
    if (!this.hasFile) return;
    this.write(true);
    this.flushedOffset = Math.max(this.offset, this.fileOffset);
  }

  /**
   * Extends only the file, and fsyncs it in the background: until `onCleaned`, a follower can still fetch the tombstones. It
   * also creates the file if the log has other replicas.
   */
  *extendForCleaner(log: FileOwner & { readonly hasPeers: boolean }, endOffset: number): Task {
    const offset = Math.max(this.offset, endOffset);
    this.fileOffset = Math.max(this.fileOffset, offset);
    if (this.hasFile ? this.covers(endOffset) : !log.hasPeers) return;
    this.write(false);
    yield flushOf(log, REMOVED_TOMBSTONES_FILE, DIRECTORY);
    this.flushedOffset = Math.max(this.flushedOffset, offset);
  }

  /** Must be called when the log begins to show the removals that `extendForCleaner` has announced. */
  onCleaned(endOffset: number): void {
    this.offset = Math.max(this.offset, endOffset);
  }

  /** Creates the file without an fsync, unless it exists. */
  ensureStored(): void {
    if (!this.hasFile) this.write(false);
  }

  private write(isDurable: boolean): void {
    const offset = Math.max(this.offset, this.fileOffset);
    writeLines(this.disk, this.path, [String(offset)], isDurable);
    this.hasFile = true;
  }

  private get path(): string {
    return `${this.owner.directory}/${REMOVED_TOMBSTONES_FILE}`;
  }
}
