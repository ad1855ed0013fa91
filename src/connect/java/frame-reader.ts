/** Reads a frame in the format of wire-format.ts. */
import {
  type Data,
  Narrow,
  type NarrowType,
  type Schema,
  Struct,
  type StructSchema,
  type Value,
} from '../data/data.ts';
import { Decimal } from '../data/decimal.ts';
import { HostError, type RawHeaders } from '../data/hosted-plugin.ts';
import type { ConnectRecord, Header } from '../data/record.ts';
import { itemSchemaOf, keySchemaOf, orderedParameters } from '../data/schemas.ts';
import { JavaObject, NEW_SCHEMA, NO_SCHEMA, OrderedMap, Tag } from './wire-format.ts';

export class FrameReader {
  /** The schemas that the instance has sent, by id. */
  schemas: Schema[] = [];
  private readonly buffer: Buffer;
  private readonly view: DataView;
  private position = 0;
  private lastTopic: string | null = null;

  constructor(buffer: Buffer) {
    this.buffer = buffer;
    this.view = new DataView(buffer.buffer, buffer.byteOffset, buffer.length);
  }

  int8(): number {
    return this.view.getInt8(this.take(1));
  }

  bool(): boolean {
    return this.int8() !== 0;
  }

  int32(): number {
    return this.view.getInt32(this.take(4));
  }

  /** Returns a copy, because a small value that is retained would otherwise retain the whole frame. */
  bytes(): Buffer | null {
    const length = this.int32();
    return length < 0 ? null : Buffer.from(this.buffer.subarray(this.take(length), this.position));
  }

  text(): string | null {
    const length = this.int32();
    return length < 0 ? null : this.buffer.toString('utf8', this.take(length), this.position);
  }

  json<Result>(): Result {
    return JSON.parse(this.text()!) as Result;
  }

  record(): ConnectRecord {
    if (this.bool()) this.lastTopic = this.text();
    return {
      // A connector may leave the topic to a transform. The pipeline rejects a record that still has none.
      topic: this.lastTopic!,
      partition: this.number(),
      timestamp: this.number(),
      key: this.data(),
      value: this.data(),
      headers: this.headers(),
    };
  }

  headers(): Header[] {
    const headers: Header[] = [];
    for (let left = this.int32(); left > 0; left--) headers.push([this.text()!, this.data()]);
    return headers;
  }

  rawHeaders(): RawHeaders {
    return this.list(() => ({ key: this.text()!, value: this.bytes() }));
  }

  data(): Data {
    const schema = this.schema();
    return { schema, value: this.value(schema) };
  }

  private float64(): number {
    return this.view.getFloat64(this.take(8));
  }

  private number(): number | null {
    const value = this.float64();
    return Number.isNaN(value) ? null : value;
  }

  private list<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    for (let left = this.int32(); left > 0; left--) items.push(read());
    return items;
  }

  private schema(): Schema | null {
    const id = this.int32();
    if (id === NO_SCHEMA) return null;
    return id === NEW_SCHEMA ? this.define(this.int32()) : this.schemas[id]!;
  }

  /** Registers the schema before it reads the parts, which may refer to it. */
  private define(id: number): Schema {
    const schema = { type: this.text(), optional: this.bool() } as Schema;
    const set = (name: string, value: unknown): void => {
      if (value !== null) Object.assign(schema, { [name]: value });
    };
    this.schemas[id] = schema;
    set('name', this.text());
    set('version', this.number());
    set('doc', this.text());
    const parameters = this.value(null) as Map<string, string> | null;
    set('parameters', parameters && orderedParameters([...parameters]));
    if (schema.type === 'map') set('keys', this.schema());
    if (schema.type === 'map' || schema.type === 'array') set('values', this.schema());
    if (schema.type === 'struct')
      set(
        'fields',
        this.list(() => ({ name: this.text(), schema: this.schema() })),
      );
    set('default', this.value(schema));
    return schema;
  }

  private value(schema: Schema | null): Value {
    const tag = this.int8();
    switch (tag) {
      case Tag.null:
        return null;
      case Tag.false:
      case Tag.true:
        return tag === Tag.true;
      case Tag.int8:
        return narrow(schema, 'int8', this.int32());
      case Tag.int16:
        return narrow(schema, 'int16', this.int32());
      case Tag.int32:
        return narrow(schema, 'int32', this.int32());
      case Tag.int64:
        return this.view.getBigInt64(this.take(8));
      case Tag.float32:
        return narrow(schema, 'float32', this.float64());
      case Tag.float64:
        return this.float64();
      case Tag.utf8:
        return this.text();
      case Tag.utf16:
        return this.bytes()!.toString('utf16le');
      case Tag.bytes:
        return this.bytes();
      case Tag.decimal:
        return Decimal.fromBytes(this.bytes()!, this.int32());
      case Tag.date:
        return new Date(this.float64());
      case Tag.list:
        return this.array(itemSchemaOf(schema));
      case Tag.map:
        return this.map(keySchemaOf(schema), itemSchemaOf(schema));
      case Tag.struct:
        return this.struct(this.schema() as StructSchema);
      case Tag.object:
        return new JavaObject(this.int32(), this.text()!, this.text()!) as unknown as Value;
      default:
        throw new HostError(`The JVM has sent the unknown tag ${tag}`);
    }
  }

  private array(items: Schema | null): Value {
    return this.list(() => this.value(items));
  }

  private map(keys: Schema | null, items: Schema | null): Value {
    const map = new OrderedMap<Value, Value>();
    for (let left = this.int32(); left > 0; left--) map.set(this.value(keys), this.value(items));
    return map;
  }

  private struct(schema: StructSchema): Struct {
    return new Struct(
      schema,
      schema.fields.map((field) => this.value(field.schema)),
    );
  }

  private take(length: number): number {
    this.position += length;
    return this.position - length;
  }
}

function narrow(schema: Schema | null, type: NarrowType, value: number): Value {
  return schema?.type === type ? value : new Narrow(type, value);
}
