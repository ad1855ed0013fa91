/** Converts Avro data between JSON and binary: https://avro.apache.org/docs/1.12.0/specification/#encodings */

import {
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
} from '../../../base/json/lossless-json.ts';
import {
  type AvroDefinition,
  type AvroType,
  branchName,
  definitionOf,
  soleBranch,
} from '../avro/avro-type.ts';
import { InvalidRecordError } from '../parsed-schema.ts';
import { logicalTypeOf } from './avro-logical-types.ts';
import { ByteWriter } from './byte-writer.ts';
import { schemaMismatchError } from './codec.ts';
import { DataReader } from './data-reader.ts';
import { fieldPath, unexpected, wellFormed } from './input-node.ts';
import type { View } from './view.ts';

const INT_BITS = 32;
const LONG_BITS = 64;
/** A `float` has between 6 and 9 significant digits. */
const SINGLE_DIGITS_MIN = 6;
const SINGLE_DIGITS_MAX = 9;

/**
 * Encodes a JSON value as Avro binary. A schema of type `bytes` has no length prefix, as in Confluent's serializers.
 */
export function encodeAvro(type: AvroType, json: Json): Buffer {
  const defined = definitionOf(type);
  if (defined.kind === 'bytes') return binaryOf(defined, json, '');
  const out = new ByteWriter();
  write(type, json, '', out);
  return out.toBuffer();
}

/** Decodes Avro binary data and returns it as JSON text. Numbers keep all their digits. */
export function decodeAvro(type: AvroType, bytes: Buffer, view: View): string {
  const defined = definitionOf(type);
  if (defined.kind === 'bytes') return valueText(defined, bytes, view);
  const from = new DataReader(bytes);
  const json = read(type, from, view);
  from.end();
  return json;
}

function write(type: AvroType, json: Json, path: string, out: ByteWriter): void {
  const defined = definitionOf(type);
  switch (defined.kind) {
    case 'null':
      if (json !== null) throw unexpected('null', json, path);
      return;
    case 'boolean':
      if (typeof json !== 'boolean') throw unexpected('true or false', json, path);
      out.byte(json ? 1 : 0);
      return;
    case 'int':
      out.zigzag(integerOf(json, INT_BITS, path));
      return;
    case 'long':
      out.zigzag(integerOf(json, LONG_BITS, path));
      return;
    case 'float':
      out.float(numberOf(json, Math.fround, path));
      return;
    case 'double':
      out.double(numberOf(json, Number, path));
      return;
    case 'string':
      out.sized(Buffer.from(wellFormed(textOf(json, path), path)));
      return;
    case 'bytes':
      out.sized(binaryOf(defined, json, path));
      return;
    default:
      writeNested(defined, json, path, out);
  }
}

type Nested = Exclude<
  AvroDefinition,
  { readonly kind: 'null' | 'boolean' | 'int' | 'long' | 'float' | 'double' | 'bytes' | 'string' }
>;

function writeNested(type: Nested, json: Json, path: string, out: ByteWriter): void {
  switch (type.kind) {
    case 'fixed': {
      const bytes = binaryOf(type, json, path);
      if (bytes.length !== type.sizeBytes) throw unexpected(`${type.sizeBytes} bytes`, json, path);
      out.bytes(bytes);
      return;
    }
    case 'enum': {
      const index = type.symbols.indexOf(textOf(json, path));
      if (index < 0) throw unexpected(`one of ${type.symbols.join(', ')}`, json, path);
      out.zigzag(BigInt(index));
      return;
    }
    case 'array':
      if (!Array.isArray(json)) throw unexpected('an array', json, path);
      writeBlock(json.length, out, () => {
        for (const [index, item] of json.entries()) {
          write(type.items, item, `${path}[${index}]`, out);
        }
      });
      return;
    case 'map': {
      const members = objectOf(json, path);
      writeBlock(members.size, out, () => {
        for (const [name, value] of members) {
          out.sized(Buffer.from(wellFormed(name, path)));
          write(type.values, value, fieldPath(path, name), out);
        }
      });
      return;
    }
    case 'union':
      writeBranch(type.branches, json, path, out);
      return;
    case 'record': {
      const members = objectOf(json, path);
      for (const { name, type: fieldType } of type.fields) {
        const value = members.get(name);
        if (value === undefined)
          throw new InvalidRecordError(`${fieldPath(path, name)} is missing`);
        write(fieldType, value, fieldPath(path, name), out);
      }
      if (members.size > type.fields.length) {
        const names = new Set(type.fields.map(({ name }) => name));
        const unknown = [...members.keys()].find((name) => !names.has(name))!;
        const place = fieldPath(path, unknown);
        throw new InvalidRecordError(`${place} is not a field of ${type.name.fullName}`);
      }
    }
  }
}

/** Returns the bytes of a `bytes` or `fixed` value. */
function binaryOf(type: AvroDefinition, json: Json, path: string): Buffer {
  const logical = logicalTypeOf(type);
  const isMistaken = typeof json === 'string' && logical?.isMistakenText?.(json) === true;
  if (logical === null || (typeof json === 'string' && !isMistaken)) return bytesOf(json, path);
  const form = "as a string of its bytes, which is Avro's JSON encoding";
  throw unexpected(`${logical.expected} ${form}`, json, path);
}

/** Writes all items as one block, followed by the empty block that ends an array or map. */
function writeBlock(count: number, out: ByteWriter, writeItems: () => void): void {
  if (count > 0) {
    out.zigzag(BigInt(count));
    writeItems();
  }
  out.zigzag(0n);
}

/** Writes a union value, given as `null` or as an object whose only key names the branch. */
function writeBranch(
  branches: readonly AvroType[],
  json: Json,
  path: string,
  out: ByteWriter,
): void {
  const [name, value] = isJsonObject(json) && json.size === 1 ? [...json][0]! : ['null', json];
  const index = branches.findIndex((branch) => branchName(branch) === name);
  if (index < 0 || (name === 'null' && json !== null)) {
    throw unexpected(branchForms(branches), json, path);
  }
  out.zigzag(BigInt(index));
  write(branches[index]!, value, path, out);
}

/** Lists the forms that the value of a union can have, for error messages. */
export function branchForms(branches: readonly AvroType[]): string {
  return branches
    .map(branchName)
    .map((it) => (it === 'null' ? it : `{"${it}": …}`))
    .join(' or ');
}

/** Returns the error for a value whose kind does not fit its type, such as an array for an `int`. */
export function kindMismatch(
  type: AvroDefinition,
  found: unknown,
  path: string,
): InvalidRecordError {
  return unexpected(logicalTypeOf(type)?.expected ?? `the type ${branchName(type)}`, found, path);
}

function read(type: AvroType, from: DataReader, view: View): string {
  const defined = definitionOf(type);
  switch (defined.kind) {
    case 'null':
      return 'null';
    case 'boolean':
      return from.byte() === 0 ? 'false' : 'true';
    case 'int':
    case 'long':
      return valueText(defined, from.zigzag(), view);
    case 'float':
      return numberText(from.float(), true);
    case 'double':
      return numberText(from.double(), false);
    case 'string':
      return JSON.stringify(from.sized().toString('utf8'));
    case 'bytes':
      return valueText(defined, from.sized(), view);
    case 'fixed':
      return valueText(defined, from.take(defined.sizeBytes), view);
    case 'enum':
      return JSON.stringify(choose(defined.symbols, from, 'symbol'));
    case 'array':
      return `[${readItems(from, () => read(defined.items, from, view))}]`;
    case 'map': {
      const readMember = (): string => {
        const name = JSON.stringify(from.sized().toString('utf8'));
        return `${name}:${read(defined.values, from, view)}`;
      };
      return `{${readItems(from, readMember)}}`;
    }
    case 'union': {
      const branch = choose(defined.branches, from, 'branch of a union');
      const name = branchName(branch);
      const value = read(branch, from, view);
      const isPlain =
        view !== 'encoded' && view.namesBranches !== true && soleBranch(defined) !== null;
      return name === 'null' || isPlain ? value : `{${JSON.stringify(name)}:${value}}`;
    }
    case 'record': {
      let members = '';
      for (const { name, type: fieldType } of defined.fields) {
        members += `${members === '' ? '' : ','}${JSON.stringify(name)}:${read(fieldType, from, view)}`;
      }
      return `{${members}}`;
    }
  }
}

/**
 * Returns the JSON text of a decoded `int`, `long`, `bytes` or `fixed` value. In the natural view, a value with a
 * logical type is printed as a date, a decimal and so on.
 */
function valueText(type: AvroDefinition, value: number | bigint | Buffer, view: View): string {
  const isEncoded =
    view === 'encoded' || (view.hasNumericTimes === true && typeof value !== 'object');
  const logical = isEncoded ? null : logicalTypeOf(type);
  const natural = logical?.format(typeof value === 'number' ? BigInt(value) : value) ?? null;
  if (natural !== null) return natural;
  return typeof value === 'object' ? JSON.stringify(value.toString('latin1')) : String(value);
}

/**
 * Returns the items of an array or map, separated by commas. It concatenates them, because `join` would copy each item
 * once for every enclosing list.
 */
function readItems(from: DataReader, readItem: () => string): string {
  let items = '';
  readBlocks(from, () => {
    items += `${items === '' ? '' : ','}${readItem()}`;
  });
  return items;
}

/** Reads the blocks of an array or map up to the empty last block. */
export function readBlocks(from: DataReader, readItem: () => void): void {
  for (let count = Number(from.zigzag()); count !== 0; count = Number(from.zigzag())) {
    // A negative count is followed by the block's size in bytes.
    if (count < 0) from.zigzag();
    from.expectItems(Math.abs(count));
    for (let left = Math.abs(count); left > 0; left--) readItem();
  }
}

export function choose<Choice>(choices: readonly Choice[], from: DataReader, what: string): Choice {
  const choice = choices[from.length()];
  if (choice !== undefined) return choice;
  throw schemaMismatchError(`no such ${what}`);
}

/**
 * Formats a float or double as JSON, like Java: the shortest text that parses to the same value, with a decimal point,
 * and NaN and the infinities in quotes.
 */
function numberText(value: number, isSingle: boolean): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  let shown = value;
  for (let digits = SINGLE_DIGITS_MIN; isSingle && digits <= SINGLE_DIGITS_MAX; digits++) {
    shown = Number(value.toPrecision(digits));
    if (Math.fround(shown) === value) break;
  }
  const text = Object.is(shown, -0) ? '-0' : String(shown);
  return /^-?\d+$/.test(text) ? `${text}.0` : text;
}

function integerOf(json: Json, bits: number, path: string): bigint {
  const text = json instanceof JsonNumber ? json.text.replace(/\.0+$/, '') : '';
  const value = /^-?\d+$/.test(text) && text.length <= 20 ? BigInt(text) : null;
  if (value !== null && BigInt.asIntN(bits, value) === value) return value;
  throw unexpected(`a whole number of ${bits} bits`, json, path);
}

/** `round` rounds a number to the precision of the type. A finite number must not become infinite by that. */
function numberOf(json: Json, round: (value: number) => number, path: string): number {
  const text = json instanceof JsonNumber ? json.text : json;
  if (text === 'NaN' || text === 'Infinity' || text === '-Infinity') return Number(text);
  if (!(json instanceof JsonNumber)) throw unexpected('a number', json, path);
  if (Number.isFinite(round(json.value))) return json.value;
  throw unexpected('a number in the range of the type', json, path);
}

function textOf(json: Json, path: string): string {
  if (typeof json === 'string') return json;
  throw unexpected('a string', json, path);
}

/** Converts a string with one character per byte, which is Avro's JSON encoding of bytes. */
function bytesOf(json: Json, path: string): Buffer {
  const text = textOf(json, path);
  if (/^[\0-\xff]*$/.test(text)) return Buffer.from(text, 'latin1');
  throw unexpected('a character from \\u0000 to \\u00ff for each byte', json, path);
}

function objectOf(json: Json, path: string): JsonObject {
  if (isJsonObject(json)) return json;
  throw unexpected('an object', json, path);
}
