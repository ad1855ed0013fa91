/** Encodes JSON as binary Avro: https://avro.apache.org/docs/1.12.0/specification/#encodings */

import {
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
} from '../../../base/json/lossless-json.ts';
import { type AvroDefinition, type AvroType, branchName, definitionOf } from '../avro/avro-type.ts';
import { InvalidRecordError } from '../parsed-schema.ts';
import { logicalTypeOf } from './avro-logical-types.ts';
import { ByteWriter } from './byte-writer.ts';
import type { Warn } from './codec.ts';
import { fieldPath, unexpected, wellFormed } from './input-node.ts';

const INT_BITS = 32;
const LONG_BITS = 64;

class AvroWriter extends ByteWriter {
  readonly warn: Warn | undefined;

  constructor(warn: Warn | undefined) {
    super();
    this.warn = warn;
  }
}

/**
 * Encodes a JSON value as Avro binary. A schema of type `bytes` has no length prefix, as in Confluent's serializers.
 */
export function encodeAvro(type: AvroType, json: Json, warn?: Warn): Buffer {
  const defined = definitionOf(type);
  if (defined.kind === 'bytes') return binaryOf(defined, json, '', warn);
  const out = new AvroWriter(warn);
  write(type, json, '', out);
  return out.toBuffer();
}

function write(type: AvroType, json: Json, path: string, out: AvroWriter): void {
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
      out.sized(binaryOf(defined, json, path, out.warn));
      return;
    default:
      writeNested(defined, json, path, out);
  }
}

type Nested = Exclude<
  AvroDefinition,
  { readonly kind: 'null' | 'boolean' | 'int' | 'long' | 'float' | 'double' | 'bytes' | 'string' }
>;

function writeNested(type: Nested, json: Json, path: string, out: AvroWriter): void {
  switch (type.kind) {
    case 'fixed': {
      const bytes = binaryOf(type, json, path, out.warn);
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
function binaryOf(type: AvroDefinition, json: Json, path: string, warn?: Warn): Buffer {
  const logical = logicalTypeOf(type);
  if (logical === null) return bytesOf(json, path);
  const form = "as a string of its bytes, which is Avro's JSON encoding";
  if (typeof json !== 'string' || logical.isMistakenText?.(json))
    throw unexpected(`${logical.expected} ${form}`, json, path);
  const bytes = bytesOf(json, path);
  if (warn !== undefined && logical.spellsValue?.(json)) {
    const result = `"${json}" is encoded as ${logical.format(bytes)}`;
    warn(`${path && `${path}: `}${result}, because a decimal is read ${form}`);
  }
  return bytes;
}

/** Writes all items as one block, followed by the empty block that ends an array or map. */
function writeBlock(count: number, out: AvroWriter, writeItems: () => void): void {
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
  out: AvroWriter,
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
