/**
 * Splits a stream into consecutive JSON objects, and yields each as soon as it is complete. The objects may be wrapped
 * in an array.
 */
import { BYTE_ORDER_MARK } from '../../base/json/byte-order-mark.ts';
import { badRequest } from '../rest-error.ts';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const BRACE = 0x7b;
const BRACE_END = 0x7d;
const BRACKET = 0x5b;
const BRACKET_END = 0x5d;
/** The bytes that are skipped between objects: whitespace, commas and array brackets. */
const BETWEEN: ReadonlySet<number> = new Set([0x20, 0x09, 0x0a, 0x0d, 0x2c, BRACKET, BRACKET_END]);

export class JsonSplitter {
  private readonly bytesMax: number;
  /** The bytes of the incomplete current object. */
  private parts: Buffer[];
  private partBytes: number;
  private depth: number;
  private isInString: boolean;
  private isEscaped: boolean;
  private isFirst: boolean;

  /** `bytesMax` is the size limit for one object. */
  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
    this.parts = [];
    this.partBytes = 0;
    this.depth = 0;
    this.isInString = false;
    this.isEscaped = false;
    this.isFirst = true;
  }

  /** Yields the objects that end in this chunk. Throws a `RestError` if the stream contains anything but objects. */
  *push(chunk: Buffer): Generator<Buffer> {
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at]!;
      if (this.depth === 0) {
        if (byte !== BRACE) {
          this.checkBetween(byte, chunk, at);
          continue;
        }
        start = at;
        this.isFirst = false;
      }
      if (this.step(byte)) {
        const parts = [...this.parts, chunk.subarray(start, at + 1)];
        this.parts = [];
        this.partBytes = 0;
        yield Buffer.concat(parts);
      }
    }
    if (this.depth > 0) this.keep(chunk.subarray(start));
  }

  /** Throws if the stream has ended inside an object. */
  end(): void {
    if (this.depth > 0) throw badRequest('Error processing JSON: the input ends inside an object');
  }

  /** Consumes one byte, and returns whether it completes the object. */
  private step(byte: number): boolean {
    if (this.isEscaped) this.isEscaped = false;
    else if (this.isInString) {
      if (byte === BACKSLASH) this.isEscaped = true;
      else if (byte === QUOTE) this.isInString = false;
    } else if (byte === QUOTE) this.isInString = true;
    else if (byte === BRACE || byte === BRACKET) this.depth++;
    else if (byte === BRACE_END || byte === BRACKET_END) return --this.depth === 0;
    return false;
  }

  private checkBetween(byte: number, chunk: Buffer, at: number): void {
    if (BETWEEN.has(byte)) return;
    // Skip the three bytes of a leading byte-order mark.
    if (this.isFirst && byte >= 0x80 && BYTE_ORDER_MARK_BYTES.has(byte)) return;
    const found = chunk.toString('utf8', at, at + 20);
    throw badRequest(`Error processing JSON: expected an object, not ${JSON.stringify(found)}`);
  }

  private keep(part: Buffer): void {
    this.partBytes += part.length;
    if (this.partBytes > this.bytesMax) {
      throw badRequest(`a record exceeds the limit of ${this.bytesMax} bytes`);
    }
    // Copy the bytes, because the stream may reuse the chunk's buffer.
    this.parts.push(Buffer.from(part));
  }
}

const BYTE_ORDER_MARK_BYTES: ReadonlySet<number> = new Set(Buffer.from(BYTE_ORDER_MARK));
