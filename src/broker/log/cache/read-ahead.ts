/**
 * Recognizes readers that go through a file sequentially, and has the bytes ahead of them loaded into the page cache. The
 * disk then works while the client handles its response.
 *
 * This is only a hint. The broker keeps none of those bytes, and reads and checks them like any others when they are
 * fetched. A truncation, a compaction or a deletion therefore has nothing to invalidate here.
 */
import type { LogFile } from '../file-pool.ts';
import type { Sendfile } from '../sendfile.ts';

type Reader = {
  readonly file: LogFile;
  /** The end of its last read. */
  endBytes: number;
  /** The end of the bytes that were requested ahead of it. */
  aheadBytes: number;
};

/** How far a reader's bytes are loaded ahead of it. */
const WINDOW_BYTES = 4 * 1024 * 1024;
/** The size of one request, which lets the window refill while its first half is still unread. */
const PIECE_BYTES = WINDOW_BYTES / 2;
/** It bounds the page cache that is filled ahead, to 256 MiB. With more readers in rotation, none is recognized. */
const READERS_MAX = 64;

export class ReadAhead {
  private readonly sendfile: Sendfile;
  /** Least recently served first. A consumer counts once for each partition. */
  private readonly readers: Reader[] = [];

  constructor(sendfile: Sendfile) {
    this.sendfile = sendfile;
  }

  /** Reports that the bytes in [startBytes, endBytes) of a file with `fileBytes` were read for a response. */
  onRead(file: LogFile, startBytes: number, endBytes: number, fileBytes: number): void {
    const { readers } = this;
    // A fetch that waits for more bytes repeats its read, so the new one may overlap the last.
    const index = readers.findIndex(
      (it) => it.file === file && startBytes <= it.endBytes && it.endBytes <= endBytes,
    );
    if (index < 0) {
      if (readers.length === READERS_MAX) readers.shift();
      readers.push({ file, endBytes, aheadBytes: endBytes });
      return;
    }
    const reader = readers.splice(index, 1)[0]!;
    readers.push(reader);
    if (reader.endBytes === endBytes) return;
    reader.endBytes = endBytes;
    reader.aheadBytes = Math.max(reader.aheadBytes, endBytes);
    while (reader.aheadBytes + PIECE_BYTES <= endBytes + WINDOW_BYTES) {
      const sizeBytes = Math.min(PIECE_BYTES, fileBytes - reader.aheadBytes);
      if (sizeBytes <= 0) return;
      this.sendfile.prefetch(file, reader.aheadBytes, sizeBytes);
      reader.aheadBytes += sizeBytes;
    }
  }
}
