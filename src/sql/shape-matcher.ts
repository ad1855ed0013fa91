/**
 * Recognizes the values that the inference can skip, from their bytes and without building objects. Most values of a topic
 * look like earlier ones, and parsing them takes longer than the query.
 *
 * A match guarantees that the value is a JSON object in valid UTF-8, that adding it to the shape would change no column, and
 * that DuckDB's parser rounds none of its numbers. In any doubt the matcher declines, and the caller parses the value.
 */
import { isUtf8 } from 'node:buffer';
import type { ValueType } from '../schema/core/data/value-type.ts';
import type { ScalarShape } from './scalar-shape.ts';
import { memberType, type ValueShape } from './value-shape.ts';

/** The methods that read a value return the position after it, or this. No byte is at this position. */
const NO_MATCH = -1;
const DEPTH_MAX = 64;
/** A double keeps every digit of a fraction with at most this many characters. */
const SHORT_FRACTION_LENGTH = 15;
/** BIGINT holds every integer with fewer digits, and every one with this many that does not start with 9. */
const BIGINT_DIGITS = 19;
/** A valid escape, except that of a surrogate, which may lack its partner. */
const ESCAPE = /^\\(?:["\\/bfnrt]|u(?![dD][89a-fA-F])[\da-fA-F]{4})/;

const SPACE = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const OPEN_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const NULL = Buffer.from('null');
const TRUE = Buffer.from('true');
const FALSE = Buffer.from('false');

/** A place in a document, with the members that came first in it and next after it the last time. */
class Place {
  readonly shape: ValueShape;
  /** The type that the value's schema gives the place. */
  readonly declared: ValueType | undefined;
  /** The member's name as JSON. Comparing it is much cheaper than decoding a name and looking it up. */
  readonly name: Buffer;
  readonly members: Map<string, Place> = new Map();
  element: Place | null = null;
  first: Place | null = null;
  next: Place | null = null;

  constructor(shape: ValueShape, declared: ValueType | undefined, name = '') {
    this.shape = shape;
    this.declared = declared;
    this.name = Buffer.from(JSON.stringify(name));
  }

  /** Returns null if the shape has no such field yet. */
  member(name: string): Place | null {
    const shape = this.shape.fields.get(name);
    if (shape === undefined) return null;
    if (!this.members.has(name))
      this.members.set(name, new Place(shape, memberType(this.declared, name), name));
    return this.members.get(name)!;
  }
}

export class ShapeMatcher {
  private readonly root: Place;
  private readonly typedRoots: WeakMap<ValueType, Place> = new WeakMap();
  private bytes: Buffer = NULL;
  private isAscii = true;

  /** The shape may grow between two calls of `matches`. */
  constructor(shape: ValueShape) {
    this.root = new Place(shape, undefined);
  }

  /** `type` is the type of the value according to its schema. */
  matches(bytes: Buffer, type?: ValueType): boolean {
    this.bytes = bytes;
    this.isAscii = true;
    const start = skipSpace(bytes, 0);
    if (byteAt(bytes, start) !== OPEN_BRACE) return false;
    const end = this.value(start, type === undefined ? this.root : this.rootOf(type), 0);
    return skipSpace(bytes, end) === bytes.length && (this.isAscii || isUtf8(bytes));
  }

  private rootOf(type: ValueType): Place {
    const known = this.typedRoots.get(type);
    return known ?? this.typedRoots.set(type, new Place(this.root.shape, type)).get(type)!;
  }

  /** `given` is null inside a value of the type JSON, where any valid JSON matches. */
  private value(at: number, given: Place | null, depth: number): number {
    const { bytes } = this;
    const place = given === null || given.shape.isJson ? null : given;
    const first = byteAt(bytes, at);
    if (first === OPEN_BRACE || first === OPEN_BRACKET) {
      if (depth === DEPTH_MAX) return NO_MATCH;
      return first === OPEN_BRACE
        ? this.object(at, place, depth + 1)
        : this.array(at, place, depth + 1);
    }
    if (first === NULL[0]) return skipLiteral(bytes, at, NULL);
    if (place !== null && place.shape.type !== 'SCALAR') return NO_MATCH;
    const scalars = place === null ? null : place.shape.scalars;
    if (first === QUOTE) {
      const end = this.string(at);
      return end === NO_MATCH || place === null || holdsString(place, bytes, at + 1, end - 1)
        ? end
        : NO_MATCH;
    }
    if (first !== TRUE[0] && first !== FALSE[0])
      return matchNumber(bytes, at, scalars, place?.declared);
    if (scalars !== null && !scalars.isBoolean && !scalars.isText) return NO_MATCH;
    return skipLiteral(bytes, at, first === TRUE[0] ? TRUE : FALSE);
  }

  private object(start: number, place: Place | null, depth: number): number {
    const { bytes } = this;
    if (place !== null && place.shape.type !== 'STRUCT') return NO_MATCH;
    let at = skipSpace(bytes, start + 1);
    if (byteAt(bytes, at) === CLOSE_BRACE) return at + 1;
    for (let previous: Place | null = null; ; at = skipSpace(bytes, at + 1)) {
      let member: Place | null = previous === null ? (place?.first ?? null) : previous.next;
      let end = member === null ? NO_MATCH : skipLiteral(bytes, at, member.name);
      if (end === NO_MATCH) {
        end = byteAt(bytes, at) === QUOTE ? this.string(at) : NO_MATCH;
        if (end === NO_MATCH) return NO_MATCH;
        if (place !== null) {
          member = place.member(JSON.parse(bytes.toString('utf8', at, end)));
          if (member === null) return NO_MATCH;
          if (previous === null) place.first = member;
          else previous.next = member;
        }
      }
      at = skipSpace(bytes, end);
      if (byteAt(bytes, at) !== COLON) return NO_MATCH;
      at = skipSpace(bytes, this.value(skipSpace(bytes, at + 1), member, depth));
      if (byteAt(bytes, at) !== COMMA) return byteAt(bytes, at) === CLOSE_BRACE ? at + 1 : NO_MATCH;
      previous = member;
    }
  }

  private array(start: number, place: Place | null, depth: number): number {
    const { bytes } = this;
    if (place !== null) {
      if (place.shape.type !== 'LIST') return NO_MATCH;
      place.element ??= new Place(place.shape.element!, memberType(place.declared, ''));
    }
    let at = skipSpace(bytes, start + 1);
    if (byteAt(bytes, at) === CLOSE_BRACKET) return at + 1;
    for (; ; at = skipSpace(bytes, at + 1)) {
      at = skipSpace(bytes, this.value(at, place?.element ?? null, depth));
      const mark = byteAt(bytes, at);
      if (mark !== COMMA) return mark === CLOSE_BRACKET ? at + 1 : NO_MATCH;
    }
  }

  private string(start: number): number {
    const { bytes } = this;
    for (let at = start + 1; at < bytes.length; at++) {
      const byte = bytes[at]!;
      if (byte === QUOTE) return at + 1;
      if (byte < SPACE) return NO_MATCH;
      if (byte >= 0x80) this.isAscii = false;
      else if (byte === BACKSLASH) {
        const isCommon = byteAt(bytes, at + 1) === QUOTE;
        if (!isCommon && !ESCAPE.test(bytes.toString('latin1', at, at + 6))) return NO_MATCH;
        at++;
      }
    }
    return NO_MATCH;
  }
}

function holdsString(
  { shape, declared }: Place,
  bytes: Buffer,
  start: number,
  end: number,
): boolean {
  const { scalars } = shape;
  switch (declared?.kind) {
    case 'float':
      return scalars.isDouble;
    case 'integer':
      return matchNumber(bytes, start, scalars, declared) === end;
    case 'time':
      return scalars.isText || scalars.isTimeOfDay;
    case 'text':
      return scalars.isText;
    default:
      return scalars.isText || scalars.holdsTime(bytes.toString('latin1', start, end));
  }
}

/** Matches a number without an exponent. With an exponent, the caller finds no delimiter after it. */
function matchNumber(
  bytes: Buffer,
  start: number,
  scalars: ScalarShape | null,
  declared: ValueType | undefined,
): number {
  const first = byteAt(bytes, start) === MINUS ? start + 1 : start;
  const isBelowOne = byteAt(bytes, first) === ZERO;
  const point = isBelowOne ? first + 1 : skipDigits(bytes, first);
  if (point === first) return NO_MATCH;
  const wholeDigits = isBelowOne ? 0 : point - first;
  if (byteAt(bytes, point) !== POINT) {
    const isBigint = wholeDigits + (bytes[first] === NINE ? 1 : 0) <= BIGINT_DIGITS;
    return scalars === null || (isBigint && scalars.holdsNumber(wholeDigits, 0, declared))
      ? point
      : NO_MATCH;
  }
  const end = skipDigits(bytes, point + 1);
  if (end === point + 1) return NO_MATCH;
  if (end - first > SHORT_FRACTION_LENGTH) {
    const text = bytes.toString('latin1', start, end);
    return (scalars?.isDouble ?? true) && String(Number(text)) === text ? end : NO_MATCH;
  }
  let last = end - 1;
  while (bytes[last] === ZERO) last--;
  return scalars === null || scalars.holdsNumber(wholeDigits, last - point, declared)
    ? end
    : NO_MATCH;
}

/** Returns -1 outside the bytes. V8 deoptimizes a function that reads there. */
function byteAt(bytes: Buffer, at: number): number {
  return at >= 0 && at < bytes.length ? bytes[at]! : -1;
}

function skipSpace(bytes: Buffer, start: number): number {
  for (let at = start; ; at++) {
    const byte = byteAt(bytes, at);
    if (byte > SPACE || (byte !== SPACE && byte !== 0x0a && byte !== 0x0d && byte !== 0x09))
      return at;
  }
}

function skipDigits(bytes: Buffer, start: number): number {
  let at = start;
  while (at < bytes.length && bytes[at]! >= ZERO && bytes[at]! <= NINE) at++;
  return at;
}

function skipLiteral(bytes: Buffer, start: number, literal: Buffer): number {
  const { length } = literal;
  if (start + length > bytes.length) return NO_MATCH;
  for (let at = 0; at < length; at++) if (bytes[start + at] !== literal[at]) return NO_MATCH;
  return start + length;
}
