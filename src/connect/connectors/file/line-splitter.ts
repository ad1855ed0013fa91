/** Splits a stream of bytes into lines, and tracks the byte position after each line. */
import { isUtf8 } from 'node:buffer';
import { DataError } from '../../data/errors.ts';

export type Line = { readonly text: string; readonly endPosition: number };

export type Encoding = {
  /** The size of a code unit. */
  readonly unitBytes: 1 | 2;
  /** The index, within a code unit, of the byte that holds an ASCII character. */
  readonly asciiByte: 0 | 1;
  decode(bytes: Buffer, start: number, end: number): string;
};

/** Bounds the memory that a file without line breaks can take. */
const LINE_BYTES_MAX = 64 * 1024 * 1024;
const LF = 0x0a;
const CR = 0x0d;
const BOM = '\ufeff';

/** A line that is not valid UTF-8 is read as Latin-1, like every other file that a user gives to Odradek. */
const UTF8: Encoding = {
  unitBytes: 1,
  asciiByte: 0,
  decode(bytes, start, end) {
    const text = bytes.toString('utf8', start, end);
    const isValid = !text.includes('\ufffd') || isUtf8(bytes.subarray(start, end));
    return isValid ? text : bytes.toString('latin1', start, end);
  },
};
const UTF16_LE: Encoding = {
  unitBytes: 2,
  asciiByte: 0,
  decode: (bytes, start, end) => bytes.toString('utf16le', start, end),
};
const UTF16_BE: Encoding = {
  unitBytes: 2,
  asciiByte: 1,
  decode: (bytes, start, end) =>
    Buffer.from(bytes.subarray(start, end)).swap16().toString('utf16le'),
};

/** Returns the encoding of a stream that begins with these bytes: UTF-16 after its byte order mark, or else UTF-8. */
export function detectEncoding(head: Buffer): Encoding {
  if (head[0] === 0xff && head[1] === 0xfe) return UTF16_LE;
  return head[0] === 0xfe && head[1] === 0xff ? UTF16_BE : UTF8;
}

/**
 * A line ends with LF, CRLF or CR. As in Java's connector, a final CR is held back until the next character shows
 * whether it belongs to a CRLF. A byte order mark at position 0 is dropped.
 */
export class LineSplitter {
  private readonly encoding: Encoding;
  /** The chunks of an unfinished line. They are joined only when its end may have arrived, which keeps the cost linear. */
  private parts: Buffer[] = [];
  private partsBytes = 0;
  private bytes: Buffer = Buffer.alloc(0);
  /** The stream position of `bytes[0]`. */
  private basePosition: number;
  private start = 0;
  /** The index of the next LF and CR in `bytes`, or its length if there is none. An index before `start` is stale. */
  private nextLf = -1;
  private nextCr = -1;

  constructor(encoding: Encoding, position: number) {
    this.encoding = encoding;
    this.basePosition = position;
  }

  /** Adds bytes. Call it only after `next` has returned null. */
  push(chunk: Buffer): void {
    const rest = this.bytes.subarray(this.start);
    if (rest.length + this.partsBytes > LINE_BYTES_MAX) {
      throw new DataError(
        `the line at byte ${this.basePosition + this.start} is longer than 64 MiB`,
      );
    }
    this.parts.push(chunk);
    this.partsBytes += chunk.length;
    const mayEndLine = (bytes: Buffer): boolean => bytes.includes(LF) || bytes.includes(CR);
    if (!mayEndLine(chunk) && !mayEndLine(rest.subarray(-2 * this.encoding.unitBytes))) return;
    this.bytes = Buffer.concat([rest, ...this.parts]);
    this.basePosition += this.start;
    this.parts = [];
    this.partsBytes = this.start = 0;
    this.nextLf = this.nextCr = -1;
  }

  /** Ends an unfinished line with a line feed, and returns whether there was one. Call it only after `next` has returned null. */
  end(): boolean {
    if (this.start === this.bytes.length && this.partsBytes === 0) return false;
    const lineFeed = Buffer.alloc(this.encoding.unitBytes);
    lineFeed[this.encoding.asciiByte] = LF;
    this.push(lineFeed);
    return true;
  }

  /** Returns the next complete line, or null. */
  next(): Line | null {
    const { bytes, start, encoding } = this;
    if (this.nextLf < start) this.nextLf = this.find(LF);
    if (this.nextCr < start) this.nextCr = this.find(CR);
    const end = Math.min(this.nextLf, this.nextCr);
    const afterBreak = end + encoding.unitBytes;
    const isCr = end === this.nextCr;
    if (afterBreak + (isCr ? encoding.unitBytes : 0) > bytes.length) return null;
    this.start = afterBreak + (isCr && this.nextLf === afterBreak ? encoding.unitBytes : 0);
    const text = encoding.decode(bytes, start, end);
    const hasBom = this.basePosition + start === 0 && text.startsWith(BOM);
    return { text: hasBom ? text.slice(1) : text, endPosition: this.basePosition + this.start };
  }

  /** Returns the index of the next code unit that is this ASCII character, or the length of `bytes`. */
  private find(character: number): number {
    const { bytes, start } = this;
    const { unitBytes, asciiByte } = this.encoding;
    for (let at = bytes.indexOf(character, start); at >= 0; at = bytes.indexOf(character, at + 1)) {
      const unit = at - asciiByte;
      if (unitBytes === 1 || ((unit - start) % 2 === 0 && bytes[unit + 1 - asciiByte] === 0))
        return unit;
    }
    return bytes.length;
  }
}
