/**
 * Knows up to which offset a log may lack tombstones and transaction markers. Every record that it lacks from there on was
 * aborted, or superseded by a later one, so a follower that has reached that offset can simply append the rest.
 *
 * The offset is stored in `tombstones.deleted`. Apache Kafka and earlier releases would compact the log without updating
 * that file, but they remove every `.deleted` file when they load a partition. Without the file, startup assumes that
 * tombstones may be missing anywhere in the log.
 *
 * Invariant: if the file exists, it covers each removal before the log shows it. The methods that write throw on an I/O error.
 */
import { parseLines, writeLines } from '../checkpoints.ts';
import type { Disk } from '../disk.ts';
import { REMOVED_TOMBSTONES_FILE } from '../file-names.ts';

type Owner = { readonly directory: string };

export class RemovedTombstones {
  private readonly disk: Disk;
  private readonly owner: Owner;
  private offset = 0;
  private isStored = false;

  constructor(disk: Disk, owner: Owner) {
    this.disk = disk;
    this.owner = owner;
  }

  /** The offset after the last tombstone or marker that may have been removed. It can lie beyond the log end offset. */
  get endOffset(): number {
    return this.offset;
  }

  /** Reads the file. A malformed one counts as missing, because a power loss can tear its first version. */
  load(): void {
    const content = this.disk.readFile(this.path) ?? Buffer.of();
    const text = parseLines(content)?.join('\n') ?? '';
    this.isStored = /^\d+$/.test(text);
    if (this.isStored) this.offset = Number(text);
  }

  onLogLoaded(logEndOffset: number): void {
    if (!this.isStored) this.offset = logEndOffset;
  }

  /** Must be called before the log loses, or skips, a tombstone or a marker below `endOffset`. */
  extendTo(endOffset: number): void {
    if (endOffset <= this.offset) return;
    if (this.isStored) writeLines(this.disk, this.path, [String(endOffset)], true);
    this.offset = endOffset;
  }

  /** Creates the file, unless it exists. Only a compacted log with other replicas needs it. */
  ensureStored(isDurable: boolean): void {
    if (!this.isStored) writeLines(this.disk, this.path, [String(this.offset)], isDurable);
    this.isStored = true;
  }

  private get path(): string {
    return `${this.owner.directory}/${REMOVED_TOMBSTONES_FILE}`;
  }
}
