/** The data of a JSON Schema is JSON text. It is stored as written, with every digit of its numbers. */

import { withoutByteOrderMark } from '../../../base/json/byte-order-mark.ts';
import { parseWithBigInts, stringifyExactly } from '../../../base/json/exact-json.ts';
import { compactJson } from '../../../base/json/json-members.ts';
import { isJsonObject } from '../../../base/json/lossless-json.ts';
import { compileJsonValidator, type JsonValidator } from '../json/validation/json-validator.ts';
import { InvalidRecordError, type NamedSchema } from '../parsed-schema.ts';
import { parseSchemaJson } from '../schema-json.ts';
import type { DataCodec, JsonSource } from './codec.ts';
import { errorAt } from './input/input-node.ts';
import { describeJsonSchema } from './json-value-type.ts';

export function openJsonCodec(text: string, references: readonly NamedSchema[]): DataCodec {
  const schema = parseSchemaJson(text);
  const title = isJsonObject(schema) ? schema.get('title') : undefined;
  // The validator is compiled lazily, because only encoding needs it.
  let validate: JsonValidator | null = null;
  const encode = (json: JsonSource): Buffer => {
    validate ??= compile(text, references);
    const data = withoutByteOrderMark(json.toString());
    const problem = validate(parse(data), data.length);
    if (problem !== null) throw new InvalidRecordError(problem);
    return Buffer.from(compactJson(data));
  };
  return {
    recordName: typeof title === 'string' ? title : null,
    encode,
    encodeValue: (value) => encode(stringify(value)),
    decodeValue: (bytes) => parse(withoutByteOrderMark(bytes.toString('utf8')), parseWithBigInts),
    decode,
    decodeToUtf8: (bytes) => Buffer.from(decode(bytes)),
    messageNameOf: () => null,
    valueType: () => describeJsonSchema(schema, references),
  };
}

function decode(bytes: Buffer): string {
  const data = withoutByteOrderMark(bytes.toString('utf8'));
  parse(data);
  return compactJson(data);
}

/**
 * Compiles the validator for a schema. If compilation fails, it returns a validator that throws the error, so that the
 * schema is not compiled again for each record.
 */
function compile(text: string, references: readonly NamedSchema[]): JsonValidator {
  try {
    return compileJsonValidator(text, references);
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

/** Returns a value as JSON. It refuses what `JSON.stringify` would turn into `null` or `{}`. */
function stringify(value: unknown): string {
  const check = (name: string, member: unknown): unknown => {
    const tag = Object.prototype.toString.call(member);
    if (tag === '[object Map]') return Object.fromEntries(member as Map<string, unknown>);
    if (tag === '[object Set]') throw errorAt(name, 'JSON cannot represent a Set');
    if (typeof member !== 'number' || Number.isFinite(member)) return member;
    throw errorAt(name, `JSON cannot represent ${member}`);
  };
  try {
    return stringifyExactly(value, check) ?? 'null';
  } catch (error) {
    throw new InvalidRecordError((error as Error).message);
  }
}

function parse(json: string, read: (json: string) => unknown = JSON.parse): unknown {
  try {
    return read(json);
  } catch (error) {
    throw new InvalidRecordError(`Invalid JSON: ${(error as Error).message}`);
  }
}
