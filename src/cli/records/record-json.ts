/**
 * Parses the lines of `produce --json-input`: those of `record-line.ts`, of the console and of `kcat -J`. A line is
 * produced exactly as written or is rejected, so that a missing or misspelled field never becomes a null value.
 */
import { isUtf8 } from 'node:buffer';
import { inBatches } from '../../base/collections/batches.ts';
import { isObject } from '../../base/json/is-object.ts';
import { type JsonMember, jsonMembers, jsonString } from '../../base/json/json-members.ts';
import { shallowMembers } from '../../base/json/shallow-members.ts';
import { excerpt } from '../../base/text/excerpt.ts';
import { hasImpossibleDate } from '../../base/text/iso-instant.ts';
import { hasLoneSurrogate } from '../../base/text/lone-surrogate.ts';
import { UserError } from '../../base/user-error.ts';
import type { TransactionLabel } from '../../client/consumer/fetched-batch.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import { NO_TIMESTAMP } from '../../protocol/records/record-batch.ts';
import { headerOf, type RecordHeader } from '../../protocol/records/record-cursor.ts';
import { decodeText, type Encoding } from './record-text.ts';

const FIELDS = [
  ...['value', 'key', 'headers', 'partition', 'timestamp'],
  ...['keybase64', 'valuebase64', 'encoding', 'hex', 'decoded', 'transaction'],
  // These describe where a consumed record came from, and are ignored.
  ...['topic', 'offset', 'deliverycount'],
];
/** The fields by their usual spellings, which then need no normalization. */
const USUAL_FIELDS: ReadonlyMap<string, string> = new Map(FIELDS.map((it) => [it, it]));
/** The fields that a line of kcat has besides, and what they stand for. */
const KCAT_FIELDS: ReadonlyMap<string, string> = new Map([
  ['payload', 'value'],
  ['ts', 'timestamp'],
  ['tstype', 'tstype'],
  ['broker', 'broker'],
]);

const KCAT_START = /^\{"topic":.*"payload":/s;

export type ParsedRecord = ProducerRecord & {
  /** The parts in which the export has replaced the stored bytes with their decoded text. */
  readonly decoded?: readonly string[];
  readonly transaction?: TransactionLabel;
};

/** kcat writes any bytes into its strings unchanged, so such a line is read with one character for each byte. */
type StringEncoding = Encoding | 'latin1';

type ImportOptions = {
  /** Whether the user has named the encoding, which then overrides that of a line. */
  readonly isEncodingGiven?: boolean | undefined;
  warn(text: string): void;
};

type LineFormat = Pick<ImportOptions, 'warn'> & {
  readonly isKcat: boolean;
  /** The encoding of the names of headers. */
  readonly names: StringEncoding;
  /** Returns the encoding of `key`, `value` or `headers.NAME`. */
  encodingOf(part: string): StringEncoding;
};

/** The JSON text of each member of an object, by name. */
type Fields = ReadonlyMap<string, string>;

/**
 * Parses a JSON line into a record, or returns null for a blank line. `defaults` supplies a missing key or timestamp.
 */
export function parseRecordJson(
  line: Buffer,
  encoding: Encoding,
  defaults: Pick<ProducerRecord, 'key' | 'timestampMs'>,
  options: ImportOptions = { warn: () => {} },
): ParsedRecord | null {
  const isText = isUtf8(line);
  const json = line.toString(isText ? 'utf8' : 'latin1').trim();
  if (json === '') return null;
  if (!isText && !KCAT_START.test(json))
    throw new UserError('invalid UTF-8: JSON input must be UTF-8');
  const { fields, isKcat } = readFields(json);
  if (!fields.has('value') && !fields.has('valuebase64')) {
    throw new UserError('the field "value" is missing: use {"value": null} for a null value');
  }
  const format = formatOf(fields, isKcat, isText ? encoding : 'latin1', options);
  const key = partOf(fields, 'key', format.encodingOf('key'), format);
  const transaction = choiceOf(fields, 'transaction', ['aborted', 'undecided']);
  const decoded = partsOf(fields, 'decoded');
  return {
    key: key === undefined ? defaults.key : key,
    value: partOf(fields, 'value', format.encodingOf('value'), format) ?? null,
    headers: headersOf(fields.get('headers') ?? 'null', format),
    timestampMs: timestampOf(fields.get('timestamp') ?? 'null') ?? defaults.timestampMs,
    partition: partitionOf(fields.get('partition') ?? 'null'),
    ...(decoded.length > 0 && { decoded }),
    ...(transaction && { transaction }),
  };
}

function formatOf(
  fields: Fields,
  isKcat: boolean,
  fallback: StringEncoding,
  { isEncodingGiven, warn }: ImportOptions,
): LineFormat {
  const stated = choiceOf(fields, 'encoding', ['utf8', 'base64', 'hex']) ?? fallback;
  const encoding = isEncodingGiven ? fallback : stated;
  if (encoding !== stated)
    warn(`--encoding ${encoding} overrides the export's encoding, ${stated}`);
  const hex = partsOf(fields, 'hex');
  return {
    isKcat,
    warn,
    names: fallback === 'latin1' ? 'latin1' : 'utf8',
    encodingOf: (part) => (hex.includes(part) ? 'hex' : encoding),
  };
}

function choiceOf<const Choice extends string>(
  fields: Fields,
  name: string,
  choices: readonly Choice[],
): Choice | null {
  const json = fields.get(name) ?? 'null';
  if (json === 'null') return null;
  const choice = choices.find((it) => json === `"${it}"`);
  if (choice !== undefined) return choice;
  throw new UserError(`${name} must be one of ${choices.join(', ')}, got ${excerpt(json)}`);
}

function partsOf(fields: Fields, name: string): string[] {
  const json = fields.get(name) ?? 'null';
  if (json === 'null') return [];
  const parts: unknown = JSON.parse(json);
  const isPart = (it: unknown): boolean =>
    typeof it === 'string' && /^(?:key$|value$|headers\.)/.test(it);
  if (Array.isArray(parts) && parts.every(isPart)) return parts;
  throw new UserError(
    `${name} must be a list of "key", "value" and "headers.NAME", got ${excerpt(json)}`,
  );
}

/** Returns the key or value of a record or header. An edited text overrides its base64 field, which a script may not know. */
function partOf(
  fields: Fields,
  name: 'key' | 'value',
  encoding: StringEncoding,
  { warn }: LineFormat,
): Buffer | null | undefined {
  const json = fields.get(name);
  const exact = fields.get(name === 'key' ? 'keybase64' : 'valuebase64');
  const shown = json === undefined ? undefined : bytesOf(json, encoding);
  if (exact === undefined || (exact === 'null' && json !== undefined)) return shown;
  if (!exact.startsWith('"'))
    throw new UserError(`${name}Base64 must be a string, got ${excerpt(exact)}`);
  const bytes = bytesOf(exact, 'base64')!;
  if (shown === undefined || shown?.toString() === bytes.toString()) return bytes;
  warn(`a ${name} that has been edited is produced in place of its ${name}Base64`);
  return shown;
}

function checkedMembers(json: string): JsonMember[] {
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
  return jsonMembers(json);
}

function readFields(json: string): { fields: Fields; isKcat: boolean } {
  const members = shallowMembers(json) ?? checkedMembers(json);
  const isKcat =
    members.some((it) => it.name === 'payload') && members.some((it) => it.name === 'offset');
  const fields = new Map<string, string>();
  for (const { name, text } of members) {
    const ofKcat = isKcat ? KCAT_FIELDS.get(name) : undefined;
    const field = ofKcat ?? USUAL_FIELDS.get(name) ?? USUAL_FIELDS.get(name.trim().toLowerCase());
    if (field === undefined) {
      const known = FIELDS.slice(0, 5).join(', ');
      throw new UserError(
        `unknown field ${name}: expected one of ${known} (omit --json-input to produce each line unchanged)`,
      );
    }
    if (fields.has(field)) throw new UserError(`field ${field} occurs more than once`);
    fields.set(field, text);
  }
  return { fields, isKcat };
}

/**
 * Converts the JSON text of a field to bytes. A JSON string is decoded with `encoding`, and JSON `null` returns null.
 * For any other JSON value, the bytes are its source text.
 */
function bytesOf(json: string, encoding: StringEncoding): Buffer | null {
  if (json === 'null') return null;
  if (!json.startsWith('"')) return Buffer.from(json, encoding === 'latin1' ? 'latin1' : 'utf8');
  const text = encodable(jsonString(json));
  if (encoding !== 'latin1') return decodeText(text, encoding);
  if (/[\u0100-\uffff]/.test(text)) throw new UserError('invalid UTF-8: JSON input must be UTF-8');
  return Buffer.from(text, 'latin1');
}

function encodable(text: string): string {
  if (!hasLoneSurrogate(text)) return text;
  const shown = excerpt(JSON.stringify(text));
  throw new UserError(`${shown} has a lone surrogate, which UTF-8 cannot represent`);
}

/**
 * Parses headers given as `[{"key", "value"}]`, which `consume --json` prints, or as `{"a": "1"}` or `[{"a": "1"}]`.
 */
function headersOf(json: string, format: LineFormat): RecordHeader[] {
  if (json === 'null') return [];
  if (json.startsWith('{')) return namedHeaders(json, format);
  if (!json.startsWith('[')) throw headersError(json);
  const items = jsonMembers(json).map(({ text }) => text);
  if (format.isKcat) return kcatHeaders(items, format);
  return items.flatMap((text) => {
    if (!text.startsWith('{')) throw headersError(text);
    const members = jsonMembers(text);
    if (!members.some(({ name }) => name === 'key' || name === 'value'))
      return namedHeaders(text, format);
    const known = members.filter(({ name }) => /^(?:key|value)(?:Base64)?$/.test(name));
    const fields = new Map(known.map((it) => [it.name.toLowerCase(), it.text]));
    if (fields.size !== members.length || !/^["\d-]/.test(fields.get('key') ?? ''))
      throw headersError(text);
    const key = partOf(fields, 'key', format.names, format)!;
    const value = partOf(fields, 'value', format.encodingOf(`headers.${key}`), format);
    if (value === undefined) throw headersError(text);
    return [headerOf(key, value)];
  });
}

function namedHeaders(json: string, format: LineFormat): RecordHeader[] {
  return jsonMembers(json).map(({ name, text }) =>
    pairedHeader(JSON.stringify(name), text, format),
  );
}

/** kcat lists names and values in turn. */
function kcatHeaders(items: readonly string[], format: LineFormat): RecordHeader[] {
  return Array.from(inBatches(items, 2), ([name, value]) => {
    if (!name!.startsWith('"') || value === undefined)
      throw new UserError(
        `the headers of kcat must be ["name", "value", ...]: ${excerpt(items.join())}`,
      );
    return pairedHeader(name!, value, format);
  });
}

function pairedHeader(nameJson: string, valueJson: string, format: LineFormat): RecordHeader {
  const key = bytesOf(nameJson, format.names)!;
  return headerOf(key, bytesOf(valueJson, format.encodingOf(`headers.${key}`)));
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
