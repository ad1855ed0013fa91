/** The input of an encoder as tokens, whether it is JSON text or a JavaScript value. */
import { JsonNumber } from '../../../../base/json/lossless-json.ts';
import { hasLoneSurrogate } from '../../../../base/text/lone-surrogate.ts';
import { ByteWriter, LOOP_BYTES_MAX } from '../byte-writer.ts';
import { type JsonSource, parseData, withNestingLimit } from '../codec.ts';
import { Mark } from '../json-writer.ts';
import { fieldPath, type InputNode, inputNode, isInputObject, wellFormed } from './input-node.ts';
import { hashOf, JsonScanner, Kind, NONE, Slot, type Token } from './json-scanner.ts';

/** An `Input` that has grown beyond this size is not reused. */
const KEPT_BYTES_MAX = 1024 * 1024;
const POWERS_OF_TEN = Array.from({ length: 23 }, (_, exponent) => Number(`1e${exponent}`));

/** The names of fields, symbols or branches, in which `Input.indexIn` finds a string. Of equal names, the first counts. */
export class Names {
  readonly texts: readonly string[];
  readonly encoded: readonly Buffer[];
  readonly byText: Map<string, number> = new Map();
  readonly byHash: Map<number, number> = new Map();

  constructor(texts: readonly string[]) {
    this.texts = texts;
    this.encoded = texts.map((it) => Buffer.from(it));
    for (let index = texts.length - 1; index >= 0; index--) {
      const bytes = this.encoded[index]!;
      this.byText.set(texts[index]!, index);
      this.byHash.set(hashOf(bytes, 0, bytes.length), index);
    }
  }
}

export class Input extends JsonScanner {
  /** A stack on which an encoder sorts the members of the objects that it is in. */
  readonly members: Token[] = [];
  /** The number of steps from the whole value to the current one. */
  depth: number = 0;
  /** A step is the name of a field, the index of an item, or the complement of the token of a map's key. */
  private readonly steps: (string | number)[] = [];
  /** The tokens from this one on stand for the JavaScript values in `values`. */
  private firstValue: Token = 0;
  private values: unknown[] = [];

  /** @throws InvalidRecordError */
  parse(json: JsonSource): Token {
    const isScanned = (typeof json !== 'string' || !hasLoneSurrogate(json)) && this.scan(json);
    this.firstValue = this.slotCount;
    // The full parser takes comments and repeated names, and says where an error is.
    return isScanned ? 0 : this.add(parseData(json.toString()));
  }

  add(value: unknown): Token {
    this.values.push(value);
    return this.push(Kind.UNOPENED, NONE, 0);
  }

  /** Forgets all tokens. Returns false if the input holds too much memory to be kept. */
  clear(): boolean {
    this.slotCount = this.firstValue = this.depth = 0;
    if (this.values.length > 0) this.values = [];
    return this.bytes.length + 4 * this.slots.length <= KEPT_BYTES_MAX;
  }

  /** Call it before the other methods for a token. */
  kind(token: Token): number {
    const kind = this.slots[token]!;
    if (kind !== Kind.UNOPENED) return kind;
    const opened = this.open(token, this.valueAt(token));
    this.slots[token] = opened;
    return opened;
  }

  /** Returns the first item of an array, or the value of the first member of an object, or `NONE`. */
  first(token: Token): Token {
    return this.slots[token + Slot.START]!;
  }

  next(item: Token): Token {
    return this.slots[item + Slot.NEXT]!;
  }

  size(token: Token): number {
    return this.slots[token + Slot.END]!;
  }

  nameOf(member: Token): Token {
    return member - Slot.COUNT;
  }

  isUndefined(token: Token): boolean {
    return token >= this.firstValue && this.valueAt(token) === undefined;
  }

  text(token: Token): string {
    if (token >= this.firstValue) return this.valueAt(token) as string;
    return this.bytes.toString('utf8', this.first(token), this.size(token));
  }

  /** Returns the size of a string in UTF-8. Throws if UTF-8 cannot represent it. */
  textBytes(token: Token): number {
    if (token < this.firstValue) return this.size(token) - this.first(token);
    const text = this.text(token);
    let allBits = text.length > LOOP_BYTES_MAX ? 0x80 : 0;
    for (let at = 0; at < text.length && allBits < 0x80; at++) allBits |= text.charCodeAt(at);
    return allBits < 0x80 ? text.length : Buffer.byteLength(wellFormed(text, this));
  }

  copyText(token: Token, sizeBytes: number, out: ByteWriter): void {
    if (token < this.firstValue) out.bytes(this.bytes, this.first(token), this.size(token));
    else out.text(this.text(token), sizeBytes);
  }

  /** Returns the index of a string in `names`, or `NONE`. `likely` is tried first. */
  indexIn(names: Names, token: Token, likely: number): number {
    if (token >= this.firstValue) {
      if (likely < names.texts.length && names.texts[likely] === this.text(token)) return likely;
    } else {
      if (likely < names.texts.length && this.equals(token, names.encoded[likely]!)) return likely;
      const index = names.byHash.get(hashOf(this.bytes, this.first(token), this.size(token)));
      if (index === undefined) return NONE;
      if (this.equals(token, names.encoded[index]!)) return index;
    }
    return names.byText.get(this.text(token)) ?? NONE;
  }

  /** Returns the safe integer that a number or string spells in plain digits, and otherwise NaN. */
  integer(token: Token): number {
    if (token < this.firstValue) return this.plainNumber(token, false);
    const value = this.valueAt(token);
    return Number.isSafeInteger(value) ? (value as number) : Number.NaN;
  }

  /** Returns the double that is nearest to a number. */
  double(token: Token): number {
    const value = token < this.firstValue ? this.plainNumber(token, true) : this.valueAt(token);
    if (typeof value === 'number' && !Number.isNaN(value)) return value;
    return (this.node(token) as JsonNumber).value;
  }

  /** Returns a token as a value, for the conversions and the errors that need one. */
  node(token: Token): InputNode {
    if (token >= this.firstValue) return inputNode(this.valueAt(token), this);
    const kind = this.slots[token]!;
    if (kind === Kind.TEXT) return this.text(token);
    if (kind === Kind.NUMBER) return new JsonNumber(this.text(token));
    if (kind < Kind.TEXT) return kind === Kind.NULL ? null : kind === Kind.TRUE;
    const items: Token[] = [];
    for (let item = this.first(token); item !== NONE; item = this.next(item)) items.push(item);
    if (kind === Kind.ARRAY) return items.map((it) => this.node(it));
    return new Map(items.map((it) => [this.text(this.nameOf(it)), this.node(it)]));
  }

  /** Goes down to a field or an item. The caller goes up again by decrementing `depth`. */
  enter(step: string | number): void {
    this.steps[this.depth++] = step;
  }

  enterKey(member: Token): void {
    this.enter(~this.nameOf(member));
  }

  /** The path of the current value, such as `lines[2].price`. */
  get path(): string {
    return this.steps.slice(0, this.depth).reduce((path: string, step) => {
      if (typeof step === 'string') return fieldPath(path, step);
      return step < 0 ? fieldPath(path, this.text(~step)) : `${path}[${step}]`;
    }, '');
  }

  private valueAt(token: Token): unknown {
    return this.values[(token - this.firstValue) / Slot.COUNT];
  }

  /** Returns the kind of a JavaScript value, and adds the tokens of its items. */
  private open(token: Token, value: unknown): number {
    if (typeof value === 'string') return Kind.TEXT;
    if (typeof value === 'number') return Kind.NUMBER;
    if (isPlainObject(value)) return this.addItems(token, Object.values(value), Object.keys(value));
    const node = inputNode(value, this);
    if (node === null) return Kind.NULL;
    // The result of `toJSON` replaces its object.
    this.values[(token - this.firstValue) / Slot.COUNT] = node;
    if (typeof node === 'boolean') return node ? Kind.TRUE : Kind.FALSE;
    if (typeof node === 'string') return Kind.TEXT;
    if (node instanceof JsonNumber) return Kind.NUMBER;
    if (Array.isArray(node)) return this.addItems(token, node, null);
    return isInputObject(node)
      ? this.addItems(token, [...node.values()], [...node.keys()])
      : Kind.OTHER;
  }

  private addItems(token: Token, items: readonly unknown[], names: string[] | null): number {
    let link = token + Slot.START;
    for (let at = 0; at < items.length; at++) {
      if (names !== null) this.add(names[at]);
      const item = this.add(items[at]);
      this.slots[link] = item;
      link = item + Slot.NEXT;
    }
    this.slots[token + Slot.END] = items.length;
    return names === null ? Kind.ARRAY : Kind.OBJECT;
  }

  private equals(token: Token, name: Buffer): boolean {
    const { bytes } = this;
    const start = this.first(token);
    if (this.size(token) - start !== name.length) return false;
    for (let at = 0; at < name.length; at++) if (bytes[start + at] !== name[at]) return false;
    return true;
  }

  /** Returns NaN unless the digits form a safe integer, whose division by a power of ten is rounded correctly. */
  private plainNumber(token: Token, allowsPoint: boolean): number {
    const { bytes } = this;
    const end = this.size(token);
    const isNegative = bytes[this.first(token)] === Mark.MINUS;
    const start = this.first(token) + (isNegative ? 1 : 0);
    if (start >= end || end - start > POWERS_OF_TEN.length) return Number.NaN;
    let digits = 0;
    let scale = 0;
    for (let at = start; at < end; at++) {
      const digit = bytes[at]! - Mark.ZERO;
      if (digit >= 0 && digit <= 9) digits = digits * 10 + digit;
      else if (allowsPoint && bytes[at] === Mark.POINT) scale = end - at - 1;
      else return Number.NaN;
    }
    if (digits > Number.MAX_SAFE_INTEGER) return Number.NaN;
    const size = scale === 0 ? digits : digits / POWERS_OF_TEN[scale]!;
    return isNegative ? -size : size;
  }
}

function isPlainObject(value: unknown): value is object {
  return (
    typeof value === 'object' &&
    value !== null &&
    Object.getPrototypeOf(value) === Object.prototype &&
    typeof (value as { readonly toJSON?: unknown }).toJSON !== 'function'
  );
}

let spare: { readonly input: Input; readonly out: ByteWriter } | null = null;

/** Lends an empty input and writer to `encode`, and returns what it writes. A `toJSON` method may encode too. */
export function encoded(encode: (input: Input, out: ByteWriter) => void): Buffer {
  const lent = spare ?? { input: new Input(), out: new ByteWriter(8192) };
  spare = null;
  withNestingLimit(() => encode(lent.input, lent.out));
  if (lent.input.clear()) spare = lent;
  return lent.out.take();
}
