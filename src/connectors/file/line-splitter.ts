/** Splits a stream of bytes into lines, and tracks the byte position after each line. */
import { DataError } from '../../core/connect-data/errors.ts';

export type Line = { readonly text: string; readonly endPosition: number };

/** Bounds the memory that a file without line breaks can take. */
const LINE_BYTES_MAX = 64 * 1024 * 1024;
const LF = 0x0a;
const CR = 0x0d;
const BOM = '\ufeff';

/**
 * A line ends with LF, CRLF or CR. As in Java's connector, a final CR is held back until the next byte shows whether it
 * belongs to a CRLF. The bytes are UTF-8, and a byte order mark at position 0 is dropped.
 */
export class LineSplitter {
  /** The chunks of an unfinished line. They are joined only when its end has arrived, which keeps the cost linear. */
  private parts: Buffer[] = [];
  private partsBytes = 0;
  private bytes: Buffer = Buffer.alloc(0);
  /** The stream position of `bytes[0]`. */
  private basePosition: number;
  private start = 0;
  /** The index of the next LF and CR in `bytes`, or its length if there is none. An index before `start` is stale. */
  private nextLf = -1;
  private nextCr = -1;

  constructor(position: number) {
    this.basePosition = position;
  }

  /** Adds bytes. Call it only after `next` has returned null. */
  push(chunk: Buffer): void {
    this.parts.push(chunk);
    this.partsBytes += chunk.length;
    const rest = this.bytes.subarray(this.start);
    if (rest.at(-1) !== CR && !chunk.includes(LF) && !chunk.includes(CR)) {
      if (rest.length + this.partsBytes <= LINE_BYTES_MAX) return;
      throw new DataError(
        `the line at byte ${this.basePosition + this.start} is longer than 64 MiB`,
      );
    }
    this.bytes = Buffer.concat([rest, ...this.parts]);
    this.basePosition += this.start;
    this.parts = [];
    this.partsBytes = this.start = 0;
    this.nextLf = this.nextCr = -1;
  }

  /** Returns the next complete line, or null. */
  next(): Line | null {
    const { bytes, start } = this;
    if (this.nextLf < start) this.nextLf = indexOrLength(bytes, LF, start);
    if (this.nextCr < start) this.nextCr = indexOrLength(bytes, CR, start);
    const end = Math.min(this.nextLf, this.nextCr);
    const isCr = bytes[end] === CR;
    if (end + (isCr ? 1 : 0) >= bytes.length) return null;
    this.start = end + (isCr && bytes[end + 1] === LF ? 2 : 1);
    const text = bytes.toString('utf8', start, end);
    const hasBom = this.basePosition + start === 0 && text.startsWith(BOM);
    return { text: hasBom ? text.slice(1) : text, endPosition: this.basePosition + this.start };
  }
}

function indexOrLength(bytes: Buffer, byte: number, start: number): number {
  const index = bytes.indexOf(byte, start);
  return index < 0 ? bytes.length : index;
}
