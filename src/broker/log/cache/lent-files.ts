/**
 * The segment files that responses reference through file ranges. A range is read after the tick that created it, so
 * two rules keep its bytes the same until then:
 *
 * - The file stays pinned. Deleting or replacing it is then harmless, and its descriptor is not reused.
 * - Before the file is truncated below the end of a range, the connections that were given its ranges are reset. Ranges
 *   end below the high watermark, so only an unclean leader election causes that.
 *
 * A range must reach the transport before the next truncation or tick, or be discarded. It needs no release.
 */
import { FileRange } from '../../../protocol/file-range.ts';
import type { FilePool, LogFile } from '../file-pool.ts';
import type { Sendfile } from '../sendfile.ts';

/** Slow readers may pin one in this many of the files that the pool can open. Further reads are copied. */
const OPEN_FILES_PER_LENT_FILE = 4;

export class LentFiles {
  readonly sendfile: Sendfile;
  private readonly files: FilePool;
  private readonly pinnedMax: number;
  private readonly pinned: Set<LogFile> = new Set();
  /** The end of the furthest range of each file, whether sent yet or not. */
  private readonly endBytesByFile: WeakMap<LogFile, number> = new WeakMap();

  constructor(sendfile: Sendfile, files: FilePool, openFilesMax: number) {
    this.sendfile = sendfile;
    this.files = files;
    this.pinnedMax = Math.floor(openFilesMax / OPEN_FILES_PER_LENT_FILE);
  }

  canLend(file: LogFile): boolean {
    return this.pinned.size < this.pinnedMax || this.pinned.has(file);
  }

  /** Returns a range of an open file, and pins the file. */
  lend(file: LogFile, startBytes: number, endBytes: number): FileRange {
    if (!this.pinned.has(file)) this.files.pin(file);
    this.pinned.add(file);
    this.endBytesByFile.set(file, Math.max(endBytes, this.endBytesByFile.get(file) ?? 0));
    return new FileRange(file, startBytes, endBytes - startBytes);
  }

  /** Unpins the files whose ranges have all been sent or discarded. Called between ticks. */
  reclaim(): void {
    for (const file of this.pinned) {
      if (this.sendfile.holds(file)) continue;
      this.pinned.delete(file);
      this.files.unpin(file);
    }
  }

  beforeTruncation(file: LogFile, sizeBytes: number): void {
    if (sizeBytes >= (this.endBytesByFile.get(file) ?? 0)) return;
    this.sendfile.revoke(file);
    this.endBytesByFile.delete(file);
  }
}
