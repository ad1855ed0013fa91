/** Writes JSON as UTF-8, so that the strings of a payload are copied and never decoded. */
import { ByteWriter } from './byte-writer.ts';
import { withNestingLimit } from './codec.ts';

export const Mark = {
  QUOTE: 0x22,
  COMMA: 0x2c,
  MINUS: 0x2d,
  POINT: 0x2e,
  ZERO: 0x30,
  COLON: 0x3a,
  OPEN_BRACKET: 0x5b,
  BACKSLASH: 0x5c,
  CLOSE_BRACKET: 0x5d,
  OPEN_BRACE: 0x7b,
  CLOSE_BRACE: 0x7d,
} as const;

/** The escape of each byte that needs one. */
const ESCAPES = Array.from({ length: Mark.BACKSLASH + 1 }, (_, code) =>
  JSON.stringify(String.fromCharCode(code)).slice(1, -1),
);

export class JsonWriter extends ByteWriter {
  /** Writes a string from its UTF-8. A malformed sequence becomes a replacement character, and then it returns false. */
  string(bytes: Buffer, from: number, to: number): boolean {
    const { sizeBytes } = this;
    let data = this.reserve(to - from + 2);
    let { end } = this;
    let allBits = 0;
    data[end++] = Mark.QUOTE;
    for (let at = from; at < to; at++) {
      const byte = bytes[at]!;
      allBits |= byte;
      if (byte >= 0x20 && byte !== Mark.QUOTE && byte !== Mark.BACKSLASH) data[end++] = byte;
      else {
        this.end = end;
        this.text(ESCAPES[byte]!);
        data = this.reserve(to - at);
        end = this.end;
      }
    }
    data[end] = Mark.QUOTE;
    this.end = end + 1;
    if (allBits < 0x80 || isWellFormed(bytes, from, to)) return true;
    this.truncate(sizeBytes);
    this.value(bytes.toString('utf8', from, to));
    return false;
  }

  /** Writes a string with one character for each byte. */
  latin1String(bytes: Uint8Array): void {
    this.byte(Mark.QUOTE);
    for (const byte of bytes) {
      if (byte < ESCAPES.length) this.text(ESCAPES[byte]!);
      else if (byte < 0x80) this.byte(byte);
      else {
        this.byte(0xc0 | (byte >> 6));
        this.byte(0x80 | (byte & 0x3f));
      }
    }
    this.byte(Mark.QUOTE);
  }

  /** Writes any value that `JSON.stringify` takes. */
  value(value: unknown): void {
    const json = JSON.stringify(value);
    this.text(json, Buffer.byteLength(json));
  }

  /** Writes a `bigint` or a safe integer. */
  integer(value: number | bigint): void {
    if (typeof value === 'bigint') {
      this.text(String(value));
      return;
    }
    if (value < 0) this.byte(Mark.MINUS);
    const size = Math.abs(value);
    const high = size < 1e9 ? 0 : Math.floor(size / 1e9);
    if (high > 0) this.digits(high, 1);
    this.digits(size - high * 1e9, high > 0 ? 9 : 1);
  }

  /** Writes a number as JavaScript prints it, but with the sign of -0, and with NaN and the infinities in quotes. */
  number(value: number, hasPoint: boolean): void {
    const size = Math.abs(value);
    const scaled = Math.round(size * 1e4);
    // No other decimal of up to 15 digits has the same double, so these are the shortest digits.
    if (size < 1e11 && scaled / 1e4 === size) {
      if (value < 0 || Object.is(value, -0)) this.byte(Mark.MINUS);
      const whole = Math.floor(size);
      const fraction = scaled - whole * 1e4;
      this.integer(whole);
      if (fraction === 0 && !hasPoint) return;
      this.byte(Mark.POINT);
      this.digits(fraction, 4);
      for (let left = 3; left > 0 && this.data[this.end - 1] === Mark.ZERO; left--) this.end--;
    } else if (!Number.isFinite(value)) this.text(`"${value}"`);
    else
      this.text(hasPoint && size < 1e21 && Number.isInteger(size) ? `${value}.0` : String(value));
  }

  /** Writes a number below 10^9, with leading zeros up to `countMin` digits. */
  private digits(value: number, countMin: number): void {
    let left = value | 0;
    let count = 1;
    for (let limit = 10; limit <= left; limit *= 10) count++;
    if (count < countMin) count = countMin;
    const data = this.reserve(count);
    const { end } = this;
    for (let at = end + count - 1; at >= end; at--) {
      const rest = (left / 10) | 0;
      data[at] = Mark.ZERO + left - rest * 10;
      left = rest;
    }
    this.end = end + count;
  }
}

/** Table 3-7 of the Unicode Standard. `isUtf8` would need a `Buffer` for each string. */
function isWellFormed(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; ) {
    const lead = bytes[at++]!;
    if (lead < 0x80) continue;
    const end = at + (lead < 0xe0 ? 1 : lead < 0xf0 ? 2 : 3);
    if (lead < 0xc2 || lead > 0xf4 || end > to) return false;
    const low = lead === 0xe0 ? 0xa0 : lead === 0xf0 ? 0x90 : 0x80;
    const high = lead === 0xed ? 0x9f : lead === 0xf4 ? 0x8f : 0xbf;
    if (bytes[at]! < low || bytes[at]! > high) return false;
    while (++at < end) if (bytes[at]! >> 6 !== 2) return false;
  }
  return true;
}

const shared = new JsonWriter(8192);

/** Returns the JSON that `print` writes. */
export function printedJson(print: (out: JsonWriter) => void): Buffer {
  shared.truncate(0);
  withNestingLimit(() => print(shared));
  return shared.take();
}
