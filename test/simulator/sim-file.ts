/** A file of a `SimDisk`: its content, and what a power loss may leave of it. */

type Change =
  | { readonly kind: 'write'; readonly positionBytes: number; readonly bytes: Buffer; at: number }
  | { readonly kind: 'truncate'; readonly sizeBytes: number; at: number };

export class SimFile {
  content: Buffer;
  sizeBytes: number;
  /** The content that is guaranteed to survive a power loss. */
  durable: Buffer;
  changes: Change[];
  /** True from the file's creation until its directory is flushed. */
  isNew: boolean;
  /** True if the file was written atomically. Without a flush, a power loss may leave it intact or empty. */
  isWholeFile: boolean;
  /** The file that had this name before it was replaced. */
  previous: SimFile | null;

  constructor() {
    this.content = Buffer.alloc(0);
    this.sizeBytes = 0;
    this.durable = Buffer.alloc(0);
    this.changes = [];
    this.isNew = false;
    this.isWholeFile = false;
    this.previous = null;
  }

  bytes(): Buffer {
    return this.content.subarray(0, this.sizeBytes);
  }

  apply(change: Change): void {
    if (change.kind === 'truncate') {
      this.resize(change.sizeBytes);
      return;
    }
    const end = change.positionBytes + change.bytes.length;
    if (end > this.sizeBytes) this.resize(end);
    change.bytes.copy(this.content, change.positionBytes);
  }

  change(change: Change): void {
    this.apply(change);
    this.changes.push(change);
  }

  flush(): void {
    this.durable = Buffer.from(this.bytes());
    this.changes = [];
  }

  /** Makes `content`, the state after operation `at`, durable, unless a later flush has already covered it. */
  flushUpTo(at: number, content: Buffer): void {
    if (!this.changes.some((change) => change.at <= at)) return;
    this.durable = content;
    this.changes = this.changes.filter((change) => change.at > at);
  }

  /** Returns what a power loss leaves of a file that was replaced. */
  oldContent(): Buffer {
    return this.changes.length === 0 ? this.durable : (this.previous?.oldContent() ?? this.durable);
  }

  reset(content: Buffer): void {
    this.content = Buffer.from(content);
    this.sizeBytes = content.length;
    this.flush();
  }

  private resize(sizeBytes: number): void {
    if (sizeBytes > this.content.length) {
      const grown = Buffer.alloc(Math.max(sizeBytes, this.content.length * 2, 256));
      this.bytes().copy(grown);
      this.content = grown;
    } else if (sizeBytes < this.sizeBytes) {
      this.content.fill(0, sizeBytes, this.sizeBytes);
    }
    this.sizeBytes = sizeBytes;
  }
}
