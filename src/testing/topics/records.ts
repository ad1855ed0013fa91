/**
 * Encodes and decodes the records of tests. A string is UTF-8, an object or array is JSON, and anything else is bytes.
 * A value is read back in the form in which it was written.
 */

import { isUtf8 } from 'node:buffer';
import { inspect, types } from 'node:util';
import { JsonText, parseExactly, stringifyExactly } from '../../base/json/exact-json.ts';
import { isObject } from '../../base/json/is-object.ts';
import { hasImpossibleDate, parseIsoInstant } from '../../base/text/iso-instant.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import type { RecordHeader } from '../../protocol/records/record-cursor.ts';
import { checkLossless } from './json-loss.ts';
import type {
  HeaderValue,
  NewRecord,
  ReadOptions,
  RecordHeaders,
  TestRecord,
} from './record-types.ts';

/** A key or value as JSON text, and the id of its schema. The id is undefined if a header names the schema by GUID. */
export type DecodedPart = { readonly json: string; readonly schemaId: number | undefined };

/** A stored record. `key` and `value` are null unless that part has been decoded with its schema. */
export type ReadRecord = {
  readonly stored: FetchedRecord;
  readonly key: DecodedPart | null;
  readonly value: DecodedPart | null;
};

/**
 * The allowed fields of a record. `topic` and `offset` are ignored, so that a record that was read can be produced
 * unchanged.
 */
const FIELDS: readonly string[] = [
  'value',
  'key',
  'headers',
  'partition',
  'timestamp',
  'topic',
  'offset',
];

/**
 * Throws a `TypeError` unless `record` is an object. A JavaScript caller can pass any type, and reading the fields of a
 * string would not fail by itself.
 */
export function checkIsRecord(record: unknown): void {
  if (isObject(record)) return;
  throw new TypeError(
    `a record must be an object, such as { value: 'text' }, not ${inspect(record)}`,
  );
}

/** Encodes a record. Throws a `TypeError` if it is invalid. */
export function encodeRecord(record: NewRecord, partition: number, wallMs: number): ProducerRecord {
  const unknown = Object.keys(record).find((name) => !FIELDS.includes(name));
  if (unknown !== undefined) {
    throw new TypeError(
      `a record has no field ${unknown}: valid fields are ${FIELDS.slice(0, 5).join(', ')}`,
    );
  }
  if (typeof partition !== 'number') {
    throw new TypeError(`the partition of a record must be a number, not ${inspect(partition)}`);
  }
  const timestampMs = timestampOf(record, wallMs);
  return {
    key: bytesOf('key', record.key ?? null),
    value: valueBytes(record.value),
    headers: headersOf(record.headers ?? {}),
    timestampMs,
    partition,
  };
}

/** Returns a record's timestamp in ms, or `wallMs` if it has none. Throws a `TypeError` if it is invalid. */
export function timestampOf({ timestamp }: NewRecord, wallMs: number): number {
  const number = Number(timestamp ?? wallMs);
  const timeMs = Number.isNaN(number) ? parseIsoInstant(String(timestamp)) : number;
  if (Number.isSafeInteger(timeMs)) return timeMs;
  if (hasImpossibleDate(String(timestamp)))
    throw new TypeError(`the timestamp of a record has a date that does not exist: ${timestamp}`);
  throw new TypeError(
    `the timestamp of a record must be a time with a zone (2024-01-01T12:00:00Z), a Date or ms since the epoch, not ${timestamp}`,
  );
}

/** Validates a record that will be produced later. Throws a `TypeError` if it is invalid. */
export function checkRecord(record: NewRecord): void {
  checkIsRecord(record);
  encodeRecord(record, record.partition ?? 0, 0);
}

export function bytesOf(what: string, value: unknown, others: string = 'text'): Buffer | null {
  if (value === null) return null;
  if (typeof value === 'string') return Buffer.from(value);
  if (value instanceof Uint8Array) {
    return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  }
  throw new TypeError(
    `the ${what} of a record must be ${others}, bytes or null, not ${typeOf(value)}`,
  );
}

function typeOf(value: unknown): string {
  return typeof (value instanceof JsonText ? JSON.parse(value.text) : value);
}

function valueBytes(value: unknown): Buffer | null {
  if (value === undefined)
    throw new TypeError('a record requires a value: use null for a tombstone');
  const isJson = typeof value === 'object' && value !== null && !(value instanceof Uint8Array);
  const isScalar = value instanceof JsonText && !/^[[{]/.test(value.text);
  if (isJson && !isScalar) return Buffer.from(jsonOf(value));
  return bytesOf('value', value, 'an object, text');
}

function jsonOf(value: object): string {
  // Reject other binary types: JSON would turn them into `{}`, or into an object with numeric keys.
  if (types.isAnyArrayBuffer(value) || ArrayBuffer.isView(value)) {
    throw new TypeError('the bytes of a record must be a Buffer or another Uint8Array');
  }
  try {
    const json = stringifyExactly(value);
    if (!(value instanceof JsonText)) checkLossless(value, json);
    return json;
  } catch (error) {
    const { message } = error as Error;
    throw new TypeError(`the value of a record cannot be written as JSON: ${message}`);
  }
}

function headersOf(headers: RecordHeaders): RecordHeader[] {
  // A Map has no enumerable properties, so its headers would be lost silently.
  if (types.isMap(headers) || Array.isArray(headers)) {
    throw new TypeError('the headers of a record must be an object that maps names to values');
  }
  return Object.entries(headers).flatMap(([key, value]) => {
    const values = Array.isArray(value) ? value : [value];
    return values.map((one) => ({ key, value: bytesOf(`header ${key}`, one) }));
  });
}

/** Converts records to JavaScript values. `decode` replaces the default conversion of values. */
export async function decodeRecords<Value>(
  records: readonly ReadRecord[],
  decode: ReadOptions<Value>['decode'],
): Promise<TestRecord<Value>[]> {
  const decoded: TestRecord<Value>[] = [];
  for (const { stored, key, value } of records) {
    const { topic, partition, offset, timestamp } = stored;
    let data: unknown = null;
    if (value !== null) data = parseExactly(value.json);
    else if (stored.value !== null) data = (decode ?? decodeValue)(stored.value);
    decoded.push({
      topic,
      partition,
      offset,
      timestamp,
      key: key === null ? stored.key && textOf(stored.key) : (parseExactly(key.json) as string),
      // Await only a promise: awaiting every value would slow down large reads.
      value: (isThenable(data) ? await data : data) as Value,
      headers: headersByName(stored.headers),
    });
  }
  return decoded;
}

function isThenable(value: unknown): boolean {
  return typeof (value as Partial<PromiseLike<unknown>> | null)?.then === 'function';
}

export function headersByName(headers: readonly RecordHeader[]): RecordHeaders {
  const byName = new Map<string, HeaderValue | HeaderValue[]>();
  for (const { key, value } of headers) {
    const read = value === null ? null : textOf(value);
    const before = byName.get(key);
    if (before === undefined) byName.set(key, read);
    else if (Array.isArray(before)) before.push(read);
    else byName.set(key, [before, read]);
  }
  return Object.fromEntries(byName);
}

function decodeValue(bytes: Buffer): unknown {
  const text = textOf(bytes);
  if (typeof text !== 'string' || !/^\s*[[{]/.test(text)) return text;
  try {
    return parseExactly(text);
  } catch {
    return text;
  }
}

/**
 * Returns a string for UTF-8 without NUL, and otherwise the bytes. Serializer headers, such as a schema id, usually
 * contain NUL.
 */
export function textOf(bytes: Buffer): string | Buffer {
  return isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : bytes;
}
