/** Writes a frame in the format of wire-format.ts. */
import {
  type Data,
  isList,
  isMap,
  Narrow,
  type NarrowType,
  type Schema,
  Struct,
  type Value,
} from '../data/data.ts';
import { Decimal } from '../data/decimal.ts';
import { DataError } from '../data/errors.ts';
import type { RawHeaders } from '../data/hosted-plugin.ts';
import { flatToJson } from '../data/positions.ts';
import type { ConnectRecord, Header, SinkRecord, SourceRecord } from '../data/record.ts';
import { itemSchemaOf, keySchemaOf, parameterEntries } from '../data/schemas.ts';
import { JavaObject, NEW_SCHEMA, NO_SCHEMA, OrderedMap, Tag } from './wire-format.ts';

const BATCH_BYTES = 1 << 20;
const SCHEMAS_MAX = 16_384;
const UNUSED_BITS = { int8: 24, int16: 16, int32: 0 };

/** The schemas that an instance has been sent in earlier frames. */
export class SentSchemas {
  readonly ids: Map<Schema, number> = new Map();
  nextId = 0;

  clear(): void {
    this.ids.clear();
    this.nextId = 0;
  }
}

export class FrameWriter {
  private readonly schemas: SentSchemas;
  private buffer: Buffer = Buffer.allocUnsafe(512);
  private view: DataView = viewOf(this.buffer);
  private size = 4;
  private lastTopic: string | null = null;

  constructor(schemas: SentSchemas = new SentSchemas()) {
    this.schemas = schemas;
  }

  get isFull(): boolean {
    return this.size >= BATCH_BYTES;
  }

  finish(): Buffer {
    this.view.setInt32(0, this.size - 4);
    return this.buffer.subarray(0, this.size);
  }

  /** Writes an item. If that throws, it leaves nothing of the item in the frame, and returns the error. */
  attempt<Item>(write: (out: FrameWriter, item: Item) => void, item: Item): Error | null {
    const { size, lastTopic } = this;
    try {
      write(this, item);
      return null;
    } catch (error) {
      this.size = size;
      this.lastTopic = lastTopic;
      this.schemas.clear();
      return error as Error;
    }
  }

  int8(value: number): void {
    const at = this.take(1);
    this.buffer[at] = value;
  }

  bool(value: boolean): void {
    this.int8(value ? 1 : 0);
  }

  int32(value: number): void {
    const at = this.take(4);
    this.view.setInt32(at, value);
  }

  number(value: number | null | undefined): void {
    const at = this.take(8);
    this.view.setFloat64(at, value ?? NaN);
  }

  bytes(value: Uint8Array | null): void {
    this.int32(value?.length ?? -1);
    if (value === null) return;
    const at = this.take(value.length);
    this.buffer.set(value, at);
  }

  text(value: string | undefined): void {
    const at = this.take(4 + 3 * (value?.length ?? 0));
    const length = value == null ? -1 : this.buffer.write(value, at + 4);
    this.view.setInt32(at, length);
    this.size = at + 4 + Math.max(length, 0);
  }

  topic(topic: string): void {
    this.bool(topic !== this.lastTopic);
    if (topic !== this.lastTopic) this.text(topic);
    this.lastTopic = topic;
  }

  sourceRecord(record: SourceRecord): void {
    const { partition, offset } = record.position;
    this.record(record);
    this.text(flatToJson(partition));
    this.text(flatToJson(offset));
  }

  sinkRecord(record: SinkRecord): void {
    const { topic, partition, offset } = record.origin;
    this.record(record);
    this.topic(topic);
    this.int32(partition);
    this.number(offset);
    this.bool(record.isLogAppendTime === true);
  }

  headers(headers: readonly Header[]): void {
    this.int32(headers.length);
    for (const [name, data] of headers) {
      this.text(name);
      this.data(data);
    }
  }

  rawHeaders(headers: RawHeaders): void {
    this.int32(headers.length);
    for (const { key, value } of headers) {
      this.text(key);
      this.bytes(value);
    }
  }

  data({ schema, value }: Data): void {
    if (this.schemas.nextId > SCHEMAS_MAX) this.schemas.clear();
    this.schema(schema);
    this.value(schema, value);
  }

  private record(record: ConnectRecord): void {
    this.topic(record.topic);
    this.number(record.partition);
    this.number(record.timestamp);
    this.data(record.key);
    this.data(record.value);
    this.headers(record.headers);
  }

  private schema(schema: Schema | null): void {
    const id = schema === null ? NO_SCHEMA : this.schemas.ids.get(schema);
    this.int32(id ?? NEW_SCHEMA);
    if (id === undefined) this.define(schema!, this.schemas.nextId++);
  }

  private define(schema: Schema, id: number): void {
    this.int32(id);
    this.text(schema.type);
    this.bool(schema.optional === true);
    this.text(schema.name);
    this.number(schema.version);
    this.text(schema.doc);
    const parameters = new OrderedMap(parameterEntries(schema.parameters ?? {}));
    this.value(null, parameters.size === 0 ? null : parameters);
    if (schema.type === 'map') this.schema(schema.keys);
    if (schema.type === 'map' || schema.type === 'array') this.schema(schema.values);
    if (schema.type === 'struct') {
      // In Java, only a struct's schema can be referred to before it is complete.
      this.schemas.ids.set(schema, id);
      this.int32(schema.fields.length);
      for (const field of schema.fields) {
        this.text(field.name);
        this.schema(field.schema);
      }
    }
    this.value(schema, schema.default ?? null);
    this.schemas.ids.set(schema, id);
  }

  private value(schema: Schema | null, value: Value): void {
    if (value === null) this.int8(Tag.null);
    else if (typeof value === 'string') this.string(value);
    else if (typeof value === 'number') this.numeric(schema?.type, value);
    else if (typeof value === 'bigint') this.int64(value);
    else if (typeof value === 'boolean') this.int8(value ? Tag.true : Tag.false);
    else if (value instanceof Narrow) this.numeric(value.type, value.value);
    else this.composite(schema, value);
  }

  private composite(schema: Schema | null, value: Value): void {
    if (value instanceof Struct) {
      const { fields } = value.schema;
      this.int8(Tag.struct);
      this.schema(value.schema);
      for (let at = 0; at < fields.length; at++)
        this.value(fields[at]!.schema, value.values[at] ?? null);
    } else if (isMap(value)) {
      this.int8(value instanceof OrderedMap ? Tag.map : Tag.hashMap);
      this.int32(value.size);
      for (const [key, item] of value) {
        this.value(keySchemaOf(schema), key);
        this.value(itemSchemaOf(schema), item);
      }
    } else if (isList(value)) {
      this.int8(Tag.list);
      this.int32(value.length);
      for (const item of value) this.value(itemSchemaOf(schema), item);
    } else if (value instanceof Uint8Array) {
      this.int8(Tag.bytes);
      this.bytes(value);
    } else if (value instanceof Decimal) {
      this.int8(Tag.decimal);
      this.bytes(value.toBytes());
      this.int32(value.scale);
    } else if (value instanceof Date && !Number.isNaN(value.getTime())) {
      this.int8(Tag.date);
      this.number(value.getTime());
    } else if (value instanceof JavaObject) {
      this.int8(Tag.object);
      this.int32(value.id);
    } else {
      throw new DataError(`${String(value)} is not a value of Connect's data model`);
    }
  }

  private string(value: string): void {
    const isWellFormed = (value as string & { isWellFormed(): boolean }).isWellFormed();
    this.int8(isWellFormed ? Tag.utf8 : Tag.utf16);
    if (isWellFormed) this.text(value);
    else this.bytes(Buffer.from(value, 'utf16le'));
  }

  private numeric(type: Schema['type'] | undefined, value: number): void {
    if (type !== 'int8' && type !== 'int16' && type !== 'int32') {
      this.int8(type === 'float32' ? Tag.float32 : Tag.float64);
      this.number(value);
      return;
    }
    if ((value << UNUSED_BITS[type]) >> UNUSED_BITS[type] !== value) throw outOfRange(value, type);
    this.int8(Tag[type]);
    this.int32(value);
  }

  private int64(value: bigint): void {
    if (BigInt.asIntN(64, value) !== value) throw outOfRange(value, 'int64');
    this.int8(Tag.int64);
    const at = this.take(8);
    this.view.setBigInt64(at, value);
  }

  /** Reserves bytes and returns their position. It may replace `buffer` and `view`. */
  private take(length: number): number {
    const at = this.size;
    this.size += length;
    if (this.size > this.buffer.length) {
      const larger = Buffer.allocUnsafe(this.size + 2 * this.buffer.length);
      this.buffer.copy(larger, 0, 0, at);
      this.buffer = larger;
      this.view = viewOf(larger);
    }
    return at;
  }
}

function viewOf(buffer: Buffer): DataView {
  return new DataView(buffer.buffer, buffer.byteOffset, buffer.length);
}

function outOfRange(value: number | bigint, type: NarrowType | 'int64'): DataError {
  return new DataError(`${value} is not a valid ${type}`);
}
