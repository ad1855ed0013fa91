/**
 * Converts between the records of the HTTP API and those of the test helpers. JSON values pass through as text in both
 * directions, so that no digit changes.
 */
import { inspect, isDeepStrictEqual } from 'node:util';
import { JsonText, parseExactly } from '../../base/json/exact-json.ts';
import { isObject } from '../../base/json/is-object.ts';
import { compactJson, jsonMembers } from '../../base/json/json-members.ts';
import { findJsonError, LEVELS_MAX } from '../../base/json/lossless-json.ts';
import { findLostField } from '../../base/json/lost-field.ts';
import { hasLoneSurrogate } from '../../base/text/lone-surrogate.ts';
import type { NewRecord } from './record-types.ts';
import {
  checkIsRecord,
  type DecodedPart,
  headersByName,
  type ReadRecord,
  textOf,
} from './records.ts';
import type { TestTopic } from './topic-types.ts';

type Fields = { [name: string]: unknown };

const SCHEMA_FIELDS = ['keySchema', 'valueSchema'] as const;

/** Matches base64 in the standard or the URL-safe alphabet. Node's decoder would skip other characters silently. */
const BASE64 = /^[\w+/-]*={0,2}$/;

/** Matches one escaped character of a JSON string. */
const ESCAPE = /\\ud[89ab]..\\ud[c-f]..|\\u....|\\./gi;

/** Returns the source text of each member of a JSON object. As in `JSON.parse`, the last of repeated settings counts. */
function memberTexts(json: string): Map<string, string> {
  const members = jsonMembers(json);
  const problem = findLostField(members);
  if (problem !== null) throw new TypeError(problem);
  return new Map(members.map(({ name, text }) => [name, text]));
}

/** Replaces the parts of a topic whose digits matter with their source text. `json` is the topic's source text. */
export function topicFromJson(topic: TestTopic, json: string): TestTopic {
  const texts = memberTexts(json);
  const exact = { ...topic };
  const { records, config } = topic;
  if (isObject(config)) {
    const values = memberTexts(texts.get('config')!);
    const entries = Object.entries(config).map(([key, value]) => {
      return [
        key,
        Number.isInteger(value) && !Number.isSafeInteger(value) ? values.get(key) : value,
      ];
    });
    exact.config = Object.fromEntries(entries);
  }
  if (Array.isArray(records)) exact.records = recordsFromJson(records, texts.get('records')!);
  for (const field of SCHEMA_FIELDS) {
    const given = topic[field];
    if (typeof given?.schema !== 'object') continue;
    const schema = new JsonText(memberTexts(texts.get(field)!).get('schema')!);
    exact[field] = { ...given, schema };
  }
  return exact;
}

/** Converts a JSON array of records. `json` is its source text. */
export function recordsFromJson(records: readonly unknown[], json: string): NewRecord[] {
  return jsonMembers(json).map(({ text }, at) => recordFromJson(records[at], text));
}

/** Converts one record. `json` is its source text. The test helpers validate the fields that both APIs share. */
export function recordFromJson(record: unknown, json: string): NewRecord {
  checkIsRecord(record);
  const given = record as Fields;
  const { keyBase64: _k, valueBase64: _v, keySchemaId: _ki, valueSchemaId: _vi, ...fields } = given;
  const texts = memberTexts(json);
  fields['key'] = partOf(given, 'key', texts.get('key'));
  fields['value'] = partOf(given, 'value', texts.get('value'));
  if (isObject(given['headers'])) fields['headers'] = headersFromJson(texts.get('headers')!);
  return fields as NewRecord;
}

/** A header has several values if it is given as an array, or if its name is repeated. */
function headersFromJson(json: string): Fields {
  const headers = new Map<string, unknown[]>();
  for (const { name, text } of jsonMembers(json)) {
    const values = headers.get(name) ?? [];
    const what = `header ${name}`;
    for (const one of [JSON.parse(text)].flat())
      values.push(bytesIn(one, what) ?? encodable(one, what));
    headers.set(encodable(name, what), values);
  }
  return Object.fromEntries(headers);
}

function encodable<Data>(data: Data, what: string): Data {
  if (typeof data !== 'string' || !hasLoneSurrogate(data)) return data;
  throw new TypeError(`${what} has a lone surrogate, which UTF-8 cannot represent`);
}

/** Returns a record as JSON text. */
export function recordToJson({ stored, key, value }: ReadRecord): string {
  const { topic, partition, offset, timestamp } = stored;
  const headers = Object.entries(headersByName(stored.headers)).map(([name, it]) => {
    return [name, Array.isArray(it) ? it.map(shown) : shown(it)];
  });
  const keyJson = key?.json ?? partToJson('key', stored.key);
  const valueJson = value?.json ?? partToJson('value', stored.value);
  return (
    `{"topic":${JSON.stringify(topic)},"partition":${partition},"offset":${offset},"timestamp":${timestamp},` +
    `"key":${keyJson},"value":${valueJson},"headers":${JSON.stringify(Object.fromEntries(headers))},` +
    `"keyBase64":${base64Json(stored.key)},"valueBase64":${base64Json(stored.value)}` +
    `${idField('key', key)}${idField('value', value)}}`
  );
}

function base64Json(bytes: Buffer | null): string {
  return bytes === null ? 'null' : `"${bytes.toString('base64')}"`;
}

function idField(part: 'key' | 'value', decoded: DecodedPart | null): string {
  return decoded?.schemaId === undefined ? '' : `,"${part}SchemaId":${decoded.schemaId}`;
}

/** Returns a key or value for the test helpers: bytes, a string, JSON text, null, or undefined if it is absent. */
function partOf(record: Fields, part: 'key' | 'value', json: string | undefined): unknown {
  const data = record[part];
  const base64 = record[`${part}Base64`] ?? null;
  if (base64 !== null) {
    const bytes = decodeBase64(base64, `${part}Base64`);
    if (json === undefined || isUnchanged(json, partToJson(part, bytes))) return bytes;
    // A record that was read has both fields and an offset. Its `value` counts if the test has changed that.
    if (record['offset'] === undefined) {
      throw new TypeError(`a record has both ${part} and ${part}Base64, and they differ`);
    }
  }
  if (json === undefined) return record[`${part}Base64`];
  if (data === null || typeof data === 'string') return encodable(data, part);
  const tooDeep = json.length > LEVELS_MAX ? findJsonError(json) : null;
  if (tooDeep !== null) throw new TypeError(tooDeep);
  // Languages escape different characters, and must all store the same bytes.
  const normalize = (escaped: string): string =>
    JSON.stringify(JSON.parse(`"${escaped}"`)).slice(1, -1);
  return new JsonText(compactJson(json).replace(ESCAPE, normalize));
}

/**
 * Returns whether posted JSON equals the JSON that was read, either exactly or as a client with doubles rounds it. Any
 * other difference is an edit, even in a digit that a double cannot hold.
 */
function isUnchanged(posted: string, read: string): boolean {
  const value = parseExactly(posted);
  const rounded = JSON.stringify(JSON.parse(read));
  return [read, rounded].some((it) => isDeepStrictEqual(value, parseExactly(it)));
}

function partToJson(part: 'key' | 'value', bytes: Buffer | null): string {
  const text = bytes && textOf(bytes);
  if (part === 'value' && typeof text === 'string' && isJsonDocument(text))
    return compactJson(text);
  return JSON.stringify(shown(text));
}

function isJsonDocument(text: string): boolean {
  if (!/^\s*[[{]/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Returns bytes as `{ "base64": … }`, and anything else unchanged. */
function shown(data: unknown): unknown {
  return Buffer.isBuffer(data) ? { base64: data.toString('base64') } : data;
}

/** Returns the bytes of `{ "base64": … }`, or null for any other value. */
function bytesIn(data: unknown, what: string): Buffer | null {
  return isObject(data) && 'base64' in data ? decodeBase64(data['base64'], what) : null;
}

function decodeBase64(text: unknown, what: string): Buffer {
  // Some encoders wrap their output in lines.
  const joined = typeof text === 'string' ? text.replace(/\r?\n/g, '') : null;
  if (joined !== null && BASE64.test(joined) && joined.replace(/=/g, '').length % 4 !== 1) {
    return Buffer.from(joined, 'base64');
  }
  throw new TypeError(`${what} must be base64, not ${inspect(text, { maxStringLength: 40 })}`);
}
