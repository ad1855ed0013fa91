/** Splits the UTF-8 of standard JSON into tokens, without creating a string or an object for any of them. */
import { LEVELS_MAX } from '../../../../base/json/lossless-json.ts';
import { Mark } from '../json-writer.ts';

export const Kind = {
  NULL: 0,
  FALSE: 1,
  TRUE: 2,
  TEXT: 3,
  NUMBER: 4,
  ARRAY: 5,
  OBJECT: 6,
  /** A `Date` or bytes. */
  OTHER: 7,
  /** A JavaScript value that has not been examined yet. */
  UNOPENED: 8,
} as const;

/**
 * A token is the index of its four slots. The first is its kind. A string or number has the range of its bytes, and an
 * array or object has its first item and its size. The token before a member's value is the member's name.
 */
export type Token = number;
export const Slot = { START: 1, END: 2, NEXT: 3, COUNT: 4 } as const;
export const NONE = -1;

/** The names of a larger object are compared through a `Set`. */
const PAIRWISE_NAMES_MAX = 32;
const LITERALS = ['null', 'false', 'true'];
const UNESCAPED = new Map(
  [...'"\\/bfnrt'].map((it) => [it.charCodeAt(0), JSON.parse(`"\\${it}"`).charCodeAt(0)]),
);

export class JsonScanner {
  /** A copy of the input that ends with a zero byte. Its strings are unescaped in place. */
  protected bytes: Buffer = Buffer.allocUnsafeSlow(4096);
  protected slots: Int32Array = new Int32Array(1024);
  protected slotCount = 0;
  /** The hashes of the names in the objects that are open. */
  private readonly hashes: number[] = [];

  /**
   * Returns false unless the text is standard JSON, and also if it may repeat a name in an object, or has the escape of a
   * lone surrogate. The whole value is token 0.
   */
  protected scan(json: string | Buffer): boolean {
    const sizeBytes = typeof json === 'string' ? Buffer.byteLength(json) : json.length;
    if (sizeBytes >= this.bytes.length) this.bytes = Buffer.allocUnsafeSlow(2 * sizeBytes);
    if (typeof json === 'string') this.bytes.write(json);
    else this.bytes.set(json);
    this.bytes[sizeBytes] = 0;
    const end = this.scanValue(skipSpace(this.bytes, 0), 0, 0);
    return end !== NONE && skipSpace(this.bytes, end) === sizeBytes;
  }

  protected push(kind: number, start: number, end: number): Token {
    const token = this.slotCount;
    if (token === this.slots.length) {
      const larger = new Int32Array(2 * token);
      larger.set(this.slots);
      this.slots = larger;
    }
    const { slots } = this;
    slots[token] = kind;
    slots[token + Slot.START] = start;
    slots[token + Slot.END] = end;
    slots[token + Slot.NEXT] = NONE;
    this.slotCount = token + Slot.COUNT;
    return token;
  }

  /** Like the other scanning methods, it returns the position after the value, or `NONE`. */
  private scanValue(start: number, level: number, hashCount: number): number {
    const { bytes } = this;
    const first = bytes[start]!;
    if (first === Mark.QUOTE) return this.scanString(start);
    if (first === Mark.OPEN_BRACE || first === Mark.OPEN_BRACKET)
      return level === LEVELS_MAX ? NONE : this.scanItems(start, level + 1, hashCount);
    if (first < Mark.COLON) {
      const end = skipNumber(bytes, start);
      this.push(Kind.NUMBER, start, end);
      return end;
    }
    const kind = first === 0x6e ? Kind.NULL : first === 0x66 ? Kind.FALSE : Kind.TRUE;
    const literal = LITERALS[kind]!;
    for (let at = 0; at < literal.length; at++)
      if (bytes[start + at] !== literal.charCodeAt(at)) return NONE;
    this.push(kind, 0, 0);
    return start + literal.length;
  }

  private scanItems(start: number, level: number, hashCount: number): number {
    const { bytes, hashes } = this;
    const isObject = bytes[start] === Mark.OPEN_BRACE;
    const close = isObject ? Mark.CLOSE_BRACE : Mark.CLOSE_BRACKET;
    const token = this.push(isObject ? Kind.OBJECT : Kind.ARRAY, NONE, 0);
    let at = skipSpace(bytes, start + 1);
    if (bytes[at] === close) return at + 1;
    let hashEnd = hashCount;
    for (let link = token + Slot.START, count = 1; ; count++) {
      if (isObject) {
        const name = this.slotCount;
        at = bytes[at] === Mark.QUOTE ? this.scanString(at) : NONE;
        if (at === NONE) return NONE;
        const { slots } = this;
        hashes[hashEnd++] = hashOf(bytes, slots[name + Slot.START]!, slots[name + Slot.END]!);
        at = skipSpace(bytes, at);
        if (bytes[at] !== Mark.COLON) return NONE;
        at = skipSpace(bytes, at + 1);
      }
      this.slots[link] = this.slotCount;
      link = this.slotCount + Slot.NEXT;
      at = this.scanValue(at, level, hashEnd);
      if (at === NONE) return NONE;
      at = skipSpace(bytes, at);
      if (bytes[at] !== Mark.COMMA) {
        this.slots[token + Slot.END] = count;
        return bytes[at] === close && areDistinct(hashes, hashCount, hashEnd) ? at + 1 : NONE;
      }
      at = skipSpace(bytes, at + 1);
    }
  }

  private scanString(quote: number): number {
    const { bytes } = this;
    let at = quote + 1;
    for (let byte = bytes[at]!; byte !== Mark.QUOTE; byte = bytes[++at]!) {
      if (byte === Mark.BACKSLASH) return this.scanEscapes(quote + 1, at);
      if (byte < 0x20) return NONE;
    }
    this.push(Kind.TEXT, quote + 1, at);
    return at + 1;
  }

  private scanEscapes(start: number, backslash: number): number {
    const { bytes } = this;
    let end = backslash;
    let at = backslash;
    for (let byte = bytes[at++]!; byte !== Mark.QUOTE; byte = bytes[at++]!) {
      if (byte < 0x20) return NONE;
      if (byte !== Mark.BACKSLASH) bytes[end++] = byte;
      else if (UNESCAPED.has(bytes[at]!)) bytes[end++] = UNESCAPED.get(bytes[at++]!);
      else {
        let code = escapedUnit(bytes, at - 1);
        at += 5;
        if (code >= 0xd800 && code < 0xe000) {
          const low = escapedUnit(bytes, at) - 0xdc00;
          if (code >= 0xdc00 || low < 0 || low >= 0x400) return NONE;
          code = 0x10000 + ((code - 0xd800) << 10) + low;
          at += 6;
        }
        if (code === NONE) return NONE;
        const tailCount = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
        bytes[end++] = tailCount === 0 ? code : (0xf80 >> tailCount) | (code >> (6 * tailCount));
        for (let left = tailCount - 1; left >= 0; left--)
          bytes[end++] = 0x80 | ((code >> (6 * left)) & 0x3f);
      }
    }
    this.push(Kind.TEXT, start, end);
    return at;
  }
}

export function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0;
  for (let at = start; at < end; at++) hash = (Math.imul(hash, 16_777_619) + bytes[at]!) | 0;
  // V8 stores 31 bits without an allocation.
  return (hash << 1) >> 1;
}

function areDistinct(hashes: readonly number[], start: number, end: number): boolean {
  if (end - start > PAIRWISE_NAMES_MAX)
    return new Set(hashes.slice(start, end)).size === end - start;
  for (let at = start + 1; at < end; at++)
    for (let other = start; other < at; other++) if (hashes[other] === hashes[at]) return false;
  return true;
}

/** Returns the UTF-16 code unit of an escape such as `\u00e9`, or `NONE`. */
function escapedUnit(bytes: Buffer, start: number): number {
  if (bytes[start] !== Mark.BACKSLASH || bytes[start + 1] !== 0x75) return NONE;
  let unit = 0;
  for (let at = start + 2; at < start + 6; at++) {
    const letter = (bytes[at]! | 0x20) - 0x61;
    if (isDigit(bytes[at]!)) unit = 16 * unit + bytes[at]! - Mark.ZERO;
    else if (letter >= 0 && letter < 6) unit = 16 * unit + 10 + letter;
    else return NONE;
  }
  return unit;
}

function skipSpace(bytes: Buffer, start: number): number {
  for (let at = start; ; at++) {
    const byte = bytes[at]!;
    if (byte > 0x20 || (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09))
      return at;
  }
}

function skipNumber(bytes: Buffer, start: number): number {
  const first = bytes[start] === Mark.MINUS ? start + 1 : start;
  let at = bytes[first] === Mark.ZERO ? first + 1 : skipDigits(bytes, first);
  if (at !== NONE && bytes[at] === Mark.POINT) at = skipDigits(bytes, at + 1);
  if (at === NONE || (bytes[at]! | 0x20) !== 0x65) return at;
  return skipDigits(
    bytes,
    bytes[at + 1] === Mark.MINUS || bytes[at + 1] === 0x2b ? at + 2 : at + 1,
  );
}

/** Returns `NONE` if there is no digit. */
function skipDigits(bytes: Buffer, start: number): number {
  let at = start;
  while (isDigit(bytes[at]!)) at++;
  return at === start ? NONE : at;
}

function isDigit(byte: number): boolean {
  return byte >= Mark.ZERO && byte < Mark.COLON;
}
