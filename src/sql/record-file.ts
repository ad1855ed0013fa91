/** Writes a topic's records as a Parquet file for DuckDB, and collects the shape of their values. */
import { isUtf8 } from 'node:buffer';
import { excerpt } from '../base/text/excerpt.ts';
import type { FetchedRecord } from '../client/consumer/fetched-batch.ts';
import type { ValueType } from '../schema/core/data/value-type.ts';
import { framedPart } from '../schema/core/schema-id.ts';
import { ParquetColumn, ParquetWriter } from './parquet-writer.ts';
import { ShapeMatcher } from './shape-matcher.ts';
import { parseObject, withQuotedFractions } from './value-json.ts';
import { ValueShape } from './value-shape.ts';

/** The latest time that DuckDB's TIMESTAMP and JavaScript's `Date` both hold. */
const TIME_MS_MAX = 8.64e15;

export class RecordFile {
  readonly shape: ValueShape = new ValueShape();
  private readonly matcher: ShapeMatcher = new ShapeMatcher(this.shape);
  private readonly columns = {
    key: new ParquetColumn('key', 'text'),
    value: new ParquetColumn('value', 'text'),
    /** NULL unless the value is something other than a JSON object or a tombstone. */
    notObject: new ParquetColumn('not_object', 'integer'),
    /** The value with quotes around the numbers that DuckDB's JSON parser would round, if it has any. */
    exactValue: new ParquetColumn('exact_value', 'text'),
    headers: new ParquetColumn('headers', 'text'),
    partition: new ParquetColumn('partition', 'integer'),
    offset: new ParquetColumn('offset', 'integer'),
    timeMs: new ParquetColumn('time_ms', 'integer'),
  };
  private readonly writer: ParquetWriter;
  private readonly encoding: BufferEncoding;
  private objectCount = 0;
  /** The number of values that are neither null nor JSON objects. */
  private otherCount = 0;
  private hasSchemaIds = false;
  private hasInvalidText = false;

  /** @param output Appends bytes to the file. It must not keep them. */
  constructor(output: (bytes: Buffer) => void, encoding: BufferEncoding) {
    this.writer = new ParquetWriter(Object.values(this.columns), output);
    this.encoding = encoding;
  }

  /** `type` is the type of the value according to its schema. */
  append(record: FetchedRecord, type: ValueType | undefined): void {
    const { columns } = this;
    const { row } = this.writer;
    const { key, value, headers, timestamp } = record;
    const readsUtf8 = this.encoding === 'utf8';
    if (key !== null) {
      if (readsUtf8 && isUtf8(key)) columns.key.setUtf8(row, key);
      else columns.key.setText(row, this.textOf(key));
    }
    if (value !== null) {
      if (readsUtf8 && this.matcher.matches(value, type)) {
        columns.value.setUtf8(row, value);
        this.objectCount++;
      } else this.appendParsedValue(record, this.textOf(value), type);
    }
    if (headers.length > 0) {
      // If several headers have the same name, the last one counts, as with `lastHeader` of Kafka's Java client.
      const entries = headers.map((it) => [it.key, it.value && this.textOf(it.value)]);
      columns.headers.setText(row, JSON.stringify(Object.fromEntries(entries)));
    }
    columns.partition.setInteger(row, record.partition);
    columns.offset.setInteger(row, record.offset);
    if (timestamp >= 0 && timestamp <= TIME_MS_MAX) columns.timeMs.setInteger(row, timestamp);
    this.writer.endRow();
  }

  finish(): void {
    this.writer.finish();
  }

  /** Describes what could make a query's result misleading. `usesSchemas` says whether `--schema` was given. */
  notes(usesSchemas: boolean = false): string[] {
    const notes: string[] = [];
    if (this.hasSchemaIds && this.encoding === 'utf8' && !usesSchemas)
      notes.push('some values start with a schema id: --schema decodes them');
    else if (this.hasInvalidText) {
      const advice = usesSchemas ? '' : ': use --encoding base64';
      notes.push(`some bytes are not valid UTF-8 and are read as \ufffd${advice}`);
    }
    if (this.objectCount > 0 && this.otherCount > 0) {
      notes.push(`${this.otherCount} of the values are not JSON objects, so their fields are NULL`);
    }
    if (this.shape.hasOffsetsAsText)
      notes.push(
        'times with nanoseconds and a UTC offset are VARCHAR: to compare them, cast them to TIMESTAMPTZ',
      );
    const mixed = this.shape.mixedPaths().map((path) => path.join('.'));
    if (mixed.length > 0)
      notes.push(
        `the values of ${excerpt(mixed.join(', '))} have no common type, and are read as text: cast them to compare them`,
      );
    if (this.shape.isJson)
      notes.push(
        `the values have too many different fields for columns: select one with value->>'name'`,
      );
    return notes;
  }

  private appendParsedValue(
    record: FetchedRecord,
    text: string,
    type: ValueType | undefined,
  ): void {
    const { columns } = this;
    const { row } = this.writer;
    columns.value.setText(row, text);
    const object = parseObject(text);
    if (object !== null) {
      this.shape.add(object, type);
      this.objectCount++;
      const exact = withQuotedFractions(text);
      if (exact !== null) columns.exactValue.setText(row, exact);
    } else {
      this.otherCount++;
      this.hasSchemaIds ||= framedPart(record, 'value') !== null;
      columns.notObject.setInteger(row, 1);
    }
  }

  private textOf(bytes: Buffer): string {
    const text = bytes.toString(this.encoding);
    this.hasInvalidText ||= text.includes('\ufffd') && !isUtf8(bytes);
    return text;
  }
}
