/**
 * Presents an encoder's input one level at a time, whether it is parsed JSON or a JavaScript value. Whatever
 * `JSON.stringify` would change silently, such as NaN or a `Set`, is either kept or refused.
 */
import { significantDigits } from '../../../../base/json/exact-json.ts';
import { JsonNumber } from '../../../../base/json/lossless-json.ts';
import { excerpt } from '../../../../base/text/excerpt.ts';
import { hasLoneSurrogate } from '../../../../base/text/lone-surrogate.ts';
import { InvalidRecordError } from '../../parsed-schema.ts';

export type InputNode = InputScalar | readonly unknown[] | InputObject;
export type InputScalar = null | boolean | string | JsonNumber | Uint8Array | InputDate;
export type InputObject = ReadonlyMap<string, unknown>;
/** The path of a value, or something that works it out when an error needs it. */
export type Place = string | { readonly path: string };

/** The number of significant digits that every double keeps. */
const DOUBLE_DIGITS = 15;
const SHOWN_CHARS_MAX = 60;
/** Matches the result of `Date.prototype.toISOString`. */
const UTC_TIME = /^[+-]?\d+-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;

/** A number that came from a JavaScript `number`, and not from text or a `bigint`. */
class Double extends JsonNumber {}

/** A valid `Date`. It stays distinct from its ISO 8601 text, so that an error names what the caller has passed. */
export class InputDate {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export function inputNode(value: unknown, path: Place): InputNode {
  if (value === null || value === undefined) return null;
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number') return new Double(Object.is(value, -0) ? '-0' : String(value));
  if (typeof value === 'bigint') return new JsonNumber(String(value));
  if (value instanceof JsonNumber || value instanceof InputDate || Array.isArray(value))
    return value;
  // The tag identifies built-in classes also if the value comes from another realm, as it does in Jest.
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (tag === 'Uint8Array') return value as Uint8Array;
  if (tag === 'Map') return checkedKeys(value as ReadonlyMap<unknown, unknown>, path);
  const { toJSON } = value as { readonly toJSON?: unknown };
  if (typeof toJSON === 'function') {
    const json: unknown = toJSON.call(value);
    if (json === null && tag === 'Date') throw errorAt(path, 'the Date is invalid');
    // A subclass of `Date` may have a JSON form of its own, such as a calendar day.
    const isPlainDate = tag === 'Date' && typeof json === 'string' && UTC_TIME.test(json);
    return isPlainDate ? new InputDate(json) : inputNode(json, path);
  }
  if (tag === 'Object') return new Map(Object.entries(value));
  throw errorAt(path, `a ${tag} cannot be encoded`);
}

export function isInputObject(node: InputNode): node is InputObject {
  return (
    typeof node === 'object' &&
    node !== null &&
    !(node instanceof JsonNumber) &&
    !(node instanceof InputDate) &&
    !Array.isArray(node) &&
    !ArrayBuffer.isView(node)
  );
}

/** Throws for a JavaScript number with so many digits that it has probably been rounded. Call it for exact types. */
export function checkExact(node: InputNode, path: Place): void {
  if (!(node instanceof Double) || Number.isSafeInteger(node.value)) return;
  if (significantDigits(node.text).length <= DOUBLE_DIGITS) return;
  const remedy = Number.isInteger(node.value) ? 'use a bigint' : 'round it, or use a string';
  throw errorAt(path, `the number ${node.text} may not be exact: ${remedy}`);
}

/** Returns the text, or throws if UTF-8 cannot represent it. */
export function wellFormed(text: string, path: Place): string {
  if (!hasLoneSurrogate(text)) return text;
  throw unexpected('a string without lone surrogates', text, path);
}

export function fieldPath(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}

export function errorAt(place: Place, problem: string): InvalidRecordError {
  const path = typeof place === 'string' ? place : place.path;
  return new InvalidRecordError(path === '' ? problem : `${path}: ${problem}`);
}

/** `detail` is appended to the message. */
export function unexpected(
  expected: string,
  found: unknown,
  path: Place,
  detail: string = '',
): InvalidRecordError {
  return errorAt(
    path,
    `expected ${expected}, found ${excerpt(preview(found, 0), SHOWN_CHARS_MAX)}${detail}`,
  );
}

/** Prints the beginning of a value. Its depth and width are limited, because the value may be huge or cyclic. */
function preview(value: unknown, depth: number): string {
  const node = inputNode(value, '');
  if (node instanceof JsonNumber) return node.text;
  if (node instanceof InputDate) return `a Date (${node.text})`;
  if (node === null || typeof node !== 'object') return JSON.stringify(node);
  if (ArrayBuffer.isView(node)) return `${node.length} bytes`;
  if (depth === 3) return '…';
  const first = <Item>(items: Iterable<Item>): Item[] => [...items].slice(0, 30);
  if (!isInputObject(node)) return `[${first(node).map((item) => preview(item, depth + 1))}]`;
  return `{${first(node).map(([name, it]) => `${JSON.stringify(name)}:${preview(it, depth + 1)}`)}}`;
}

function checkedKeys(map: ReadonlyMap<unknown, unknown>, path: Place): InputObject {
  for (const key of map.keys()) {
    if (typeof key !== 'string') throw unexpected('strings as the keys of a Map', key, path);
  }
  return map as InputObject;
}
