/**
 * Parses request bodies as Confluent REST Proxy does: missing and unknown fields are rejected, and values keep their
 * source text. For an absent field, the `find…` functions return null and the `get…` functions throw.
 */

import { jsonMembers } from '../base/json/json-members.ts';
import { findLostField } from '../base/json/lost-field.ts';
import { decodeText } from '../base/text/decode-text.ts';
import { hasLoneSurrogate } from '../base/text/lone-surrogate.ts';
import { badRequest, unprocessable } from './rest-error.ts';

/** The fields of a JSON object, each as its source text. */
export type Fields = ReadonlyMap<string, string>;

/** Returns the trimmed text of a body. Throws if it is neither empty nor valid JSON. */
export function parseBody(bytes: Buffer): string {
  try {
    const text = decodeText(bytes).trim();
    if (text !== '') JSON.parse(text);
    return text;
  } catch (error) {
    throw badRequest(`Error processing JSON: ${(error as Error).message}`);
  }
}

/** Splits an object into its fields, and rejects any that is not in `names`. An empty body has no fields. */
export function fieldsOf(
  json: unknown,
  names: readonly string[],
  what: string = 'the body',
  isRecord: boolean = false,
): Fields {
  const fields = new Map<string, string>();
  if (typeof json !== 'string' || json === '') return fields;
  if (!json.startsWith('{')) throw unprocessable(`${what} must be a JSON object`);
  const members = jsonMembers(json);
  for (const { name, text } of members) {
    if (!names.includes(name)) throw unprocessable(`Unrecognized field: ${name}`);
    fields.set(name, text);
  }
  const problem = isRecord && fields.size < members.length ? findLostField(members) : null;
  if (problem !== null) throw unprocessable(problem);
  return fields;
}

/** Like `fieldsOf`, but also rejects a repeated field that would replace a record's data. */
export function recordFieldsOf(json: unknown, names: readonly string[], what?: string): Fields {
  return fieldsOf(json, names, what, true);
}

/** Returns the elements of an array field, or null if the field is absent. */
export function findItems(fields: Fields, name: string): string[] | null {
  const json = fields.get(name) ?? 'null';
  if (json === 'null') return null;
  if (!json.startsWith('[')) throw unprocessable(`${name} must be an array`);
  return jsonMembers(json).map(({ text }) => text);
}

export function getItems(fields: Fields, name: string): string[] {
  const items = findItems(fields, name);
  if (items === null) throw unprocessable(`${name} may not be null`);
  return items;
}

export function findText(fields: Fields, name: string): string | null {
  const json = fields.get(name) ?? 'null';
  if (json === 'null') return null;
  // Like Confluent REST Proxy, treat true and "true", or 1 and "1", as the same value.
  if (json.startsWith('{') || json.startsWith('[')) throw unprocessable(`${name} must be a string`);
  return parseText(json, name);
}

/** Parses a JSON scalar as text that can be stored unchanged. */
export function parseText(json: string, name: string): string {
  const text = String(JSON.parse(json));
  if (!hasLoneSurrogate(text)) return text;
  throw badRequest(`${name} has a lone surrogate, which UTF-8 cannot represent`);
}

export function getText(fields: Fields, name: string): string {
  const text = findText(fields, name);
  if (text === null) throw unprocessable(`${name} may not be null`);
  return text;
}

export function findInteger(fields: Fields, name: string): number | null {
  const text = findText(fields, name);
  if (text === null) return null;
  const value = /^-?\d+$/.test(text.trim()) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(value)) return value;
  throw unprocessable(`${name} must be a whole number, not ${JSON.stringify(text.slice(0, 100))}`);
}

export function getInteger(fields: Fields, name: string): number {
  const value = findInteger(fields, name);
  if (value === null) throw unprocessable(`${name} may not be null`);
  return value;
}

export function findFlag(fields: Fields, name: string): boolean {
  const text = findText(fields, name)?.toLowerCase() ?? 'false';
  if (text === 'true' || text === 'false') return text === 'true';
  throw unprocessable(`${name} must be true or false`);
}
