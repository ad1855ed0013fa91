/** Reads a topic up to its present end into DuckDB, and creates the view that queries use. */
import { isUtf8 } from 'node:buffer';
import type { DuckDBAppender, DuckDBConnection } from '@duckdb/node-api';
import { LONG_NUMBER, significantDigits } from '../../base/json/exact-json.ts';
import { parsePlainJson } from '../../base/json/plain-json.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { partitionsWithLeaders } from '../../client/partition-offsets.ts';
import type { ValueType } from '../../schema/core/data/value-type.ts';
import { framedPart } from '../../schema/core/schema-id.ts';
import { printableText, printNote } from '../output.ts';
import { consume } from '../records/consume-loop.ts';
import { findBounds, type Start } from '../records/consume-start.ts';
import type { Encoding } from '../records/record-text.ts';
import type { SchemaRecords } from '../records/schema-records.ts';
import { RECORDS_SCHEMA, recordTableSql, topicViewSql } from './topic-view.ts';
import { ValueShape } from './value-shape.ts';

export type LoadOptions = {
  readonly start: Start;
  readonly isCommittedOnly: boolean;
  readonly encoding: Encoding;
  /** Decodes records with their schemas. It is null without `--schema`. */
  readonly schemas: SchemaRecords | null;
};

/** The latest time that DuckDB's TIMESTAMP and JavaScript's `Date` both hold. */
const TIME_MS_MAX = 8.64e15;

export async function loadTopic(
  client: Client,
  connection: DuckDBConnection,
  topic: string,
  reading: LoadOptions,
): Promise<void> {
  const { start, isCommittedOnly, schemas } = reading;
  const partitions = partitionsWithLeaders(await client.getTopic(topic, false));
  const bounds = await findBounds(client, partitions, start, isCommittedOnly);
  const offsetCount = [...bounds.values()].reduce((sum, it) => sum + it.end - it.start, 0);
  await connection.run(recordTableSql(topic));
  const rows = new RowWriter(
    await connection.createAppender(topic, RECORDS_SCHEMA),
    reading.encoding,
  );
  await consume(client, {
    topics: { names: [topic], patterns: [] },
    waitsForTopics: false,
    partitions: null,
    start,
    endsAtEnd: true,
    group: null,
    maxRecords: Infinity,
    idleMsMax: Infinity,
    isCommittedOnly,
    key: null,
    prepare: async (records) => schemas?.load(records),
    print(record) {
      const decoded = schemas?.decode(record) ?? record;
      rows.append(
        decoded,
        decoded.value === record.value ? undefined : schemas?.valueTypeOf(record),
      );
      return '';
    },
    progressText: (count) => `reading ${topic}: ${count} of about ${offsetCount} records`,
  });
  rows.close();
  const { sql, renamed } = topicViewSql(topic, rows.shape);
  await connection.run(sql);
  const renames = Array.from(
    renamed,
    ([from, to]) => `the values have a field ${from}, so the other column of that name is ${to}`,
  );
  for (const note of [...rows.notes(), ...renames]) printNote(`${topic}: ${printableText(note)}`);
}

/** Appends records to a topic's table, and collects the shape of their values. */
class RowWriter {
  readonly shape: ValueShape = new ValueShape();
  private readonly appender: DuckDBAppender;
  private readonly encoding: Encoding;
  private objectCount = 0;
  /** The number of values that are neither null nor JSON objects. */
  private otherCount = 0;
  private hasSchemaIds = false;
  private hasInvalidText = false;

  constructor(appender: DuckDBAppender, encoding: Encoding) {
    this.appender = appender;
    this.encoding = encoding;
  }

  /** `type` is the type of the value according to its schema. */
  append(record: FetchedRecord, type: ValueType | undefined): void {
    const { appender } = this;
    const { key, value, headers, timestamp } = record;
    const text = this.textOf(value);
    const isObject = text !== null && this.addObject(text, type);
    if (isObject) this.objectCount++;
    else if (text !== null) {
      this.otherCount++;
      this.hasSchemaIds ||= framedPart(record, 'value') !== null;
    }
    this.appendText(this.textOf(key));
    this.appendText(text);
    appender.appendBoolean(isObject);
    this.appendText(isObject ? withQuotedFractions(text) : null);
    // If several headers have the same name, the last one counts, as with `lastHeader` of Kafka's Java client.
    appender.appendVarchar(
      headers.length === 0
        ? '{}'
        : JSON.stringify(Object.fromEntries(headers.map((it) => [it.key, this.textOf(it.value)]))),
    );
    appender.appendInteger(record.partition);
    appender.appendBigInt(BigInt(record.offset));
    if (timestamp >= 0 && timestamp <= TIME_MS_MAX) appender.appendBigInt(BigInt(timestamp));
    else appender.appendNull();
    appender.endRow();
  }

  close(): void {
    this.appender.closeSync();
  }

  /** Describes what could make a query's result misleading. */
  notes(): string[] {
    const notes: string[] = [];
    if (this.hasSchemaIds && this.encoding === 'utf8')
      notes.push('some values start with a schema id: --schema decodes them');
    else if (this.hasInvalidText)
      notes.push('some bytes are not valid UTF-8 and are read as \ufffd: use --encoding base64');
    if (this.objectCount > 0 && this.otherCount > 0) {
      notes.push(`${this.otherCount} of the values are not JSON objects, so their fields are NULL`);
    }
    if (this.shape.isJson)
      notes.push(
        `the values have too many different fields for columns: select one with value->>'name'`,
      );
    return notes;
  }

  private textOf(bytes: Buffer | null): string | null {
    if (bytes === null) return null;
    const text = bytes.toString(this.encoding);
    this.hasInvalidText ||= text.includes('\ufffd') && !isUtf8(bytes);
    return text;
  }

  private appendText(text: string | null): void {
    if (text === null) this.appender.appendNull();
    else this.appender.appendVarchar(text);
  }

  /** Adds the value to the shape and returns true if it is a JSON object that DuckDB can parse. */
  private addObject(text: string, type: ValueType | undefined): boolean {
    if (!/^\s*\{/.test(text)) return false;
    // DuckDB rejects the escape of a lone surrogate, which JavaScript accepts.
    if (text.includes('\\u') && hasLoneSurrogate(text)) return false;
    try {
      this.shape.add(parseKeepingDigits(text), type);
      return true;
    } catch {
      return false;
    }
  }
}

/** Parses JSON. If a double may not hold one of its numbers, all numbers are `JsonNumber`s. */
function parseKeepingDigits(json: string): unknown {
  const value: unknown = JSON.parse(json);
  return LONG_NUMBER.test(json) ? parsePlainJson(json, (number) => number) : value;
}

/** Returns the JSON with quotes around each fraction that has other digits than its double. Returns null if there is none. */
function withQuotedFractions(json: string): string | null {
  if (!LONG_NUMBER.test(json)) return null;
  const quoted = json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) => {
    if (token.startsWith('"') || !/[.eE]/.test(token)) return token;
    return significantDigits(token) === significantDigits(String(Number(token)))
      ? token
      : `"${token}"`;
  });
  return quoted.length === json.length ? null : quoted;
}

function hasLoneSurrogate(json: string): boolean {
  const escapes = json.matchAll(/\\(?:ud[89ab]..\\ud[c-f]..|(ud[89a-f]..)|.)/gi);
  return [...escapes].some(([, lone]) => lone !== undefined);
}
