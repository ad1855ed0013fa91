/** Splits a stream of bytes into lines, and tracks the byte position after each line. */
import { withoutByteOrderMark } from '../../../base/json/byte-order-mark.ts';
import { lineDecoder } from '../../../base/text/decode-text.ts';
import { DataError } from '../../data/errors.ts';

export type Line = { readonly text: string; readonly endPosition: number };

type Encoding = {
  /** The size of a code unit. */
  readonly unitBytes: 1 | 2;
  /** The index, within a code unit, of the byte that holds an ASCII character. */
  readonly asciiByte: 0 | 1;
};

/** Bounds the memory that a file without line breaks can take. */
const LINE_BYTES_MAX = 64 * 1024 * 1024;
const LF = 0x0a;
const CR = 0x0d;

const UTF16: { readonly [charset: string]: Encoding } = {
  'utf-16le': { unitBytes: 2, asciiByte: 0 },
  'utf-16be': { unitBytes: 2, asciiByte: 1 },
};
/** In every other charset, the bytes of LF and CR are never part of another character. */
const ASCII_SUPERSET: Encoding = { unitBytes: 1, asciiByte: 0 };

/**
 * A line ends with LF, CRLF or CR. As in Java's connector, a final CR is held back until the next character shows
 * whether it belongs to a CRLF. A byte order mark at position 0 is dropped.
 */
export class LineSplitter {
  private readonly charset: string;
  private readonly encoding: Encoding;
  private readonly decode: (line: Buffer) => string;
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

  /** `charset` is a standard name. If `replacesInvalid`, invalid bytes become U+FFFD. */
  constructor(charset: string, position: number, replacesInvalid: boolean) {
    this.charset = charset;
    this.encoding = UTF16[charset] ?? ASCII_SUPERSET;
    this.decode = lineDecoder(charset, !replacesInvalid);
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

  /** Returns the next complete line, or null. A line with invalid bytes throws a `DataError`, and is not consumed. */
  next(): Line | null {
    const { bytes, start, encoding } = this;
    if (this.nextLf < start) this.nextLf = this.find(LF);
    if (this.nextCr < start) this.nextCr = this.find(CR);
    const end = Math.min(this.nextLf, this.nextCr);
    const afterBreak = end + encoding.unitBytes;
    const isCr = end === this.nextCr;
    if (afterBreak + (isCr ? encoding.unitBytes : 0) > bytes.length) return null;
    const text = this.textUpTo(end);
    this.start = afterBreak + (isCr && this.nextLf === afterBreak ? encoding.unitBytes : 0);
    return { text, endPosition: this.basePosition + this.start };
  }

  private textUpTo(end: number): string {
    const position = this.basePosition + this.start;
    try {
      const text = this.decode(this.bytes.subarray(this.start, end));
      return position === 0 ? withoutByteOrderMark(text) : text;
    } catch {
      throw new DataError(
        `the line at byte ${position} is not valid ${this.charset.toUpperCase()}: set charset to the file's encoding, ` +
          'such as windows-1252, or set behavior.on.invalid.bytes=replace',
      );
    }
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
