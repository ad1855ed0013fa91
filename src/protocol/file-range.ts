/** Bytes of a response that stay in a file until the transport sends them (Kafka's FileRecords). */

/** A file, whose handle is negative while it is closed. Files are compared by identity, because the system reuses handles. */
export type RangeFile = { readonly handle: number };

export class FileRange {
  readonly file: RangeFile;
  readonly positionBytes: number;
  /** The size in bytes, named as in a buffer. */
  readonly length: number;

  constructor(file: RangeFile, positionBytes: number, length: number) {
    this.file = file;
    this.positionBytes = positionBytes;
    this.length = length;
  }
}

/** A piece of an encoded response. */
export type Chunk = Uint8Array | FileRange;

export function areInMemory(chunks: readonly Chunk[]): chunks is readonly Uint8Array[] {
  for (let i = 0; i < chunks.length; i++) if (chunks[i] instanceof FileRange) return false;
  return true;
}
