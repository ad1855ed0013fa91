/**
 * Converts Kafka's JSON form of a message to our message objects. In that form, bytes and records are base64, uuids are
 * base64url, and a tagged field with its default value is omitted. A 64-bit integer that a double cannot hold becomes a
 * bigint, as `ExactWireReader` reads it.
 */
import { parsePlainJson } from '../../src/base/json/plain-json.ts';
import { ZERO_UUID } from '../../src/base/uuid.ts';
import type { Field, Message } from '../../src/protocol/generator/parse-schema.ts';
import { includes } from '../../src/protocol/generator/versions.ts';

export type JsonObject = { readonly [name: string]: unknown };

/** Parses JSON like `JSON.parse`, but returns integers beyond 2^53 as bigints. */
export function parseJsonExactly(text: string): unknown {
  return parsePlainJson(text, ({ text: digits, value }) =>
    /^-?\d+$/.test(digits) && !Number.isSafeInteger(value) ? BigInt(digits) : value,
  );
}

/** Returns the default value of an absent field, by the rules of Kafka's own message generator. */
export function defaultOf(field: Field): unknown {
  if (field.defaultText === 'null') return null;
  if (field.isArray) return [];
  if (field.struct !== null) {
    return Object.fromEntries(field.struct.fields.map((each) => [each.name, defaultOf(each)]));
  }
  switch (field.type) {
    case 'string':
      return field.defaultText ?? '';
    case 'uuid':
      return ZERO_UUID;
    case 'bool':
      return field.defaultText === 'true';
    case 'bytes':
      return Buffer.alloc(0);
    case 'records':
      return null;
    default:
      return Number(field.defaultText ?? 0);
  }
}

function elementFromJson(field: Field, json: unknown, version: number): unknown {
  if (json === null) return null;
  if (field.struct !== null)
    return fieldsFromJson(field.struct.fields, json as JsonObject, version);
  if (field.type === 'bytes' || field.type === 'records')
    return Buffer.from(String(json), 'base64');
  return field.type === 'float64' ? Number(json) : json;
}

function fieldsFromJson(
  fields: readonly Field[],
  json: JsonObject,
  version: number,
): Record<string, unknown> {
  const message: Record<string, unknown> = {};
  for (const field of fields) {
    const value = json[field.name];
    if (value === undefined || !includes(field.versions, version)) {
      message[field.name] = defaultOf(field);
    } else if (field.isArray && Array.isArray(value)) {
      message[field.name] = value.map((element) => elementFromJson(field, element, version));
    } else message[field.name] = elementFromJson(field, value, version);
  }
  return message;
}

export function messageFromJson(
  message: Message,
  json: JsonObject,
  version: number,
): Record<string, unknown> {
  return fieldsFromJson(message.fields, json, version);
}
