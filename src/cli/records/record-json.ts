/**
 * Converts records to and from JSON lines: `produce --json-input` reads what `consume --json` prints. A line is
 * produced exactly as written or is rejected, so that a missing or misspelled field never becomes a null value.
 */
import { isUtf8 } from 'node:buffer';
import { isObject } from '../../base/json/is-object.ts';
import { jsonMembers } from '../../base/json/json-members.ts';
import { excerpt } from '../../base/text/excerpt.ts';
import { hasImpossibleDate } from '../../base/text/iso-instant.ts';
import { hasLoneSurrogate } from '../../base/text/lone-surrogate.ts';
import { UserError } from '../../base/user-error.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import { NO_TIMESTAMP } from '../../protocol/records/record-batch.ts';
import type { RecordHeader } from '../../protocol/records/record-cursor.ts';
import { decodeText, type Encoding, encodeBytes } from './record-text.ts';

/** The accepted fields. The last three describe where a consumed record came from, and are ignored on input. */
const FIELDS = [
  ...['value', 'key', 'headers', 'partition', 'timestamp'],
  ...['topic', 'offset', 'deliverycount'],
];

export function recordJson(record: FetchedRecord, encoding: Encoding): string {
  return JSON.stringify({
    topic: record.topic,
    partition: record.partition,
    offset: record.offset,
    timestamp: record.timestamp,
    deliveryCount: record.deliveryCount,
    key: encodeBytes(record.key, encoding),
    value: encodeBytes(record.value, encoding),
    headers: record.headers.map(({ key, value }) => ({
      key,
      value: encodeBytes(value, encoding),
    })),
  });
}

/**
 * Parses a JSON line into a record, or returns null for a blank line. `defaults` supplies a missing key or timestamp.
 */
export function parseRecordJson(
  line: Buffer,
  encoding: Encoding,
  defaults: Pick<ProducerRecord, 'key' | 'timestampMs'>,
): ProducerRecord | null {
  if (!isUtf8(line)) throw new UserError('invalid UTF-8: JSON input must be UTF-8');
  const json = line.toString('utf8').trim();
  if (json === '') return null;
  const fields = readFields(json);
  const value = fields.get('value');
  if (value === undefined) {
    throw new UserError('the field "value" is missing: use {"value": null} for a null value');
  }
  const key = fields.get('key');
  return {
    key: key === undefined ? defaults.key : bytesOf(key, encoding),
    value: bytesOf(value, encoding),
    headers: headersOf(fields.get('headers') ?? 'null', encoding),
    timestampMs: timestampOf(fields.get('timestamp') ?? 'null') ?? defaults.timestampMs,
    partition: partitionOf(fields.get('partition') ?? 'null'),
  };
}

function readFields(json: string): Map<string, string> {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch (error) {
    const isPart = /^[[{](?!.*[\]}]$)/s.test(json);
    const filter = json.startsWith('[') ? "'.[]'" : '.';
    const advice = isPart
      ? ` (each record must be on one line: convert the input with jq -c ${filter})`
      : '';
    throw new UserError(`invalid JSON: ${(error as Error).message}${advice}`);
  }
  if (!isObject(value)) {
    throw new UserError(`expected an object with value, key, headers: ${excerpt(json)}`);
  }
  const fields = new Map<string, string>();
  for (const { name, text } of jsonMembers(json)) {
    const field = name.trim().toLowerCase();
    if (!FIELDS.includes(field)) {
      const known = FIELDS.slice(0, 5).join(', ');
      throw new UserError(
        `unknown field ${name}: expected one of ${known} (omit --json-input to produce each line unchanged)`,
      );
    }
    if (fields.has(field)) throw new UserError(`field ${field} occurs more than once`);
    fields.set(field, text);
  }
  return fields;
}

/**
 * Converts the JSON text of a field to bytes. A JSON string is decoded with `encoding`, and JSON `null` returns null.
 * For any other JSON value, the bytes are its source text.
 */
function bytesOf(json: string, encoding: Encoding): Buffer | null {
  if (json === 'null') return null;
  return json.startsWith('"')
    ? decodeText(encodable(JSON.parse(json)), encoding)
    : Buffer.from(json);
}

function encodable(text: string): string {
  if (!hasLoneSurrogate(text)) return text;
  const shown = excerpt(JSON.stringify(text));
  throw new UserError(`${shown} has a lone surrogate, which UTF-8 cannot represent`);
}

/**
 * Parses headers given as `[{"key", "value"}]`, which `consume --json` prints, or as `{"a": "1"}` or `[{"a": "1"}]`.
 */
function headersOf(json: string, encoding: Encoding): RecordHeader[] {
  if (json === 'null') return [];
  if (json.startsWith('{')) return namedHeaders(json, encoding);
  if (!json.startsWith('[')) throw headersError(json);
  return jsonMembers(json).flatMap(({ text }) => {
    if (!text.startsWith('{')) throw headersError(text);
    const members = jsonMembers(text);
    const key = members.find(({ name }) => name === 'key')?.text;
    const value = members.find(({ name }) => name === 'value')?.text;
    if (key === undefined && value === undefined) return namedHeaders(text, encoding);
    if (members.length !== 2 || value === undefined || !/^["\d-]/.test(key ?? '')) {
      throw headersError(text);
    }
    return [{ key: encodable(String(JSON.parse(key!))), value: bytesOf(value, encoding) }];
  });
}

function namedHeaders(json: string, encoding: Encoding): RecordHeader[] {
  return jsonMembers(json).map(({ name, text }) => ({
    key: encodable(name),
    value: bytesOf(text, encoding),
  }));
}

function headersError(json: string): UserError {
  return new UserError(
    `headers must be {"name": "value"} or [{"key": "name", "value": "value"}]: ${excerpt(json)}`,
  );
}

function partitionOf(json: string): number | null {
  if (json === 'null') return null;
  // Spreadsheets and other exports put numbers into quotes.
  const partition = Number(/^"\s*(\d+)\s*"$/.exec(json)?.[1] ?? json);
  if (!Number.isSafeInteger(partition) || partition < 0) {
    throw new UserError(`partition must be a whole number, got ${excerpt(json)}`);
  }
  return partition;
}

const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d([.,]\d+)?)? ?(Z|[+-]\d\d:?\d\d)$/i;

function timestampOf(json: string): number | null {
  if (json === 'null') return null;
  const value: unknown = JSON.parse(json);
  const timeMs = typeof value === 'string' ? parseTimestamp(value.trim()) : value;
  if (timeMs === NO_TIMESTAMP) return null;
  if (typeof timeMs !== 'number' || !Number.isSafeInteger(timeMs) || timeMs < 0) {
    throw new UserError(
      `timestamp must be milliseconds, or a time with a zone (2026-11-20T12:00:00Z), got ${excerpt(json)}`,
    );
  }
  return timeMs;
}

function parseTimestamp(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  if (hasImpossibleDate(text))
    throw new UserError(`timestamp has a date that does not exist: ${excerpt(text)}`);
  return ISO_TIME.test(text) ? Date.parse(text.replace(',', '.')) : Number.NaN;
}
