/**
 * The decoder of binary Avro, with schema resolution: https://avro.apache.org/docs/1.12.0/specification/#encodings
 *
 * An `AvroBuilder` gives the data its form: JavaScript values (avro-values.ts) or Connect's values.
 */
import {
  type AvroArray,
  type AvroDefinition,
  type AvroEnum,
  type AvroField,
  type AvroNamed,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
  definitionOf,
  soleBranch,
} from '../avro/avro-type.ts';
import { InvalidRecordError } from '../parsed-schema.ts';
import { encodeDefault } from './avro-encoder.ts';
import { withNestingLimit } from './codec.ts';
import { DataReader } from './data-reader.ts';

export type NonUnion = Exclude<AvroDefinition, AvroUnion>;

/** An `int` or `long` is a number or a `bigint`, an enum is its symbol, and `bytes` and `fixed` share the payload's memory. */
export type AvroScalar = null | boolean | number | bigint | string | Buffer;

/**
 * Builds values from the inside out. The types are those of the reader's schema. `Context` is what a builder needs
 * to know about a value's place, such as its Connect schema.
 */
export type AvroBuilder<Value, Context = undefined> = {
  /** `written` is the writer's type. A number has not yet been promoted from it. */
  scalar(value: AvroScalar, type: NonUnion, written: NonUnion, context: Context): Value;
  array(items: Value[], type: AvroArray, context: Context): Value;
  map(entries: [string, Value][], context: Context): Value;
  record(fields: Value[], type: AvroRecord, context: Context): Value;
  union(value: Value, branch: AvroType, type: AvroUnion, context: Context): Value;
  /**
   * Returns the context of an item, or of the field or branch at `index`. Without this method, a value inherits the
   * context.
   */
  inner?(context: Context, type: AvroDefinition, index: number): Context;
};

/** How the fields of a writer's record become those of a reader's. */
type RecordPlan = {
  /** For each field of the writer, the index of the reader's field, or -1 if the reader has none. */
  readonly targets: readonly number[];
  /** The reader's fields that the writer lacks, each with the binary encoding of its default. */
  readonly defaults: readonly { readonly at: number; readonly payload: Buffer }[];
};

/** The reader types to which each writer type can be promoted. */
const PROMOTIONS: { readonly [kind: string]: readonly string[] } = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
};

/** Builds nothing, for the fields that the reader's schema lacks. */
const SKIPPING: AvroBuilder<null> = {
  scalar: () => null,
  array: () => null,
  map: () => null,
  record: () => null,
  union: () => null,
};

/** The plans by writer, and then by reader. */
const plans: WeakMap<AvroRecord, WeakMap<AvroRecord, RecordPlan>> = new WeakMap();

/**
 * Reads one value that was written with the type `writer` as the type `reader`. The caller decides about trailing bytes.
 * @throws InvalidRecordError
 */
export function readAvro<Value, Context>(
  from: DataReader,
  writer: AvroType,
  reader: AvroType,
  builder: AvroBuilder<Value, Context>,
  context: Context,
): Value {
  // A schema that is only `bytes` has no length prefix in Confluent's serializers.
  const decoder = new Decoder(from, builder, definitionOf(writer).kind === 'bytes');
  return withNestingLimit(() => decoder.read(writer, reader, context));
}

/**
 * Decodes a whole payload, and refuses trailing bytes.
 * @throws InvalidRecordError
 */
export function decodeAvro<Value>(
  payload: Buffer,
  writer: AvroType,
  reader: AvroType,
  builder: AvroBuilder<Value>,
): Value {
  const from = new DataReader(payload);
  const value = readAvro(from, writer, reader, builder, undefined);
  from.end();
  return value;
}

class Decoder<Value, Context> {
  private readonly from: DataReader;
  private readonly builder: AvroBuilder<Value, Context>;
  private readonly isRawBytes: boolean;

  constructor(from: DataReader, builder: AvroBuilder<Value, Context>, isRawBytes: boolean) {
    this.from = from;
    this.builder = builder;
    this.isRawBytes = isRawBytes;
  }

  read(writerType: AvroType, readerType: AvroType, context: Context): Value {
    const { builder } = this;
    let writer = definitionOf(writerType);
    const reader = definitionOf(readerType);
    let index = -1;
    if (writer.kind === 'union') {
      const written = this.from.choice(writer.branches.length, 'branch of a union');
      if (writer === reader) index = written;
      // A union cannot contain a union.
      writer = definitionOf(writer.branches[written]!) as NonUnion;
    }
    if (reader.kind === 'union') {
      if (index < 0) index = matchingBranch(writer, reader);
      const branch = reader.branches[index]!;
      const value = this.read(writer, branch, this.inner(context, reader, index));
      return builder.union(value, branch, reader, context);
    }
    if (writer.kind !== reader.kind && !isPromotable(writer, reader)) {
      throw unreadable(writer, branchName(reader));
    }
    switch (writer.kind) {
      case 'array': {
        const type = reader as AvroArray;
        const inner = this.inner(context, type, 0);
        const items: Value[] = [];
        for (
          let left = this.from.blockCount();
          left > 0;
          left = left - 1 || this.from.blockCount()
        ) {
          items.push(this.read(writer.items, type.items, inner));
        }
        return builder.array(items, type, context);
      }
      case 'map': {
        const { values } = reader as typeof writer;
        const inner = this.inner(context, reader, 0);
        const entries: [string, Value][] = [];
        for (
          let left = this.from.blockCount();
          left > 0;
          left = left - 1 || this.from.blockCount()
        ) {
          entries.push([this.from.string(), this.read(writer.values, values, inner)]);
        }
        return builder.map(entries, context);
      }
      case 'record': {
        const type = reader as AvroRecord;
        if (writer !== type) return this.resolvedRecord(writer, type, context);
        const fields: Value[] = [];
        for (const field of type.fields) {
          fields.push(this.read(field.type, field.type, this.inner(context, type, fields.length)));
        }
        return builder.record(fields, type, context);
      }
      default:
        return builder.scalar(this.scalar(writer, reader), reader, writer, context);
    }
  }

  private inner(context: Context, type: AvroDefinition, index: number): Context {
    return this.builder.inner === undefined ? context : this.builder.inner(context, type, index);
  }

  private scalar(writer: NonUnion, reader: NonUnion): AvroScalar {
    const { from } = this;
    switch (writer.kind) {
      case 'boolean':
        return from.byte() !== 0;
      case 'int':
      case 'long':
        return from.zigzag();
      case 'float':
        return from.floatLE();
      case 'double':
        return from.doubleLE();
      case 'string':
      case 'bytes': {
        const sizeBytes = this.isRawBytes ? from.remaining : from.length();
        return reader.kind === 'string' ? from.text(sizeBytes) : from.take(sizeBytes);
      }
      case 'fixed':
        if (writer.sizeBytes === (reader as typeof writer).sizeBytes) {
          return from.take(writer.sizeBytes);
        }
        throw unreadable(writer, `${branchName(reader)} of another size`);
      case 'enum': {
        const symbol = writer.symbols[from.choice(writer.symbols.length, 'symbol')]!;
        return writer === reader ? symbol : resolvedSymbol(symbol, reader as AvroEnum);
      }
      default:
        return null;
    }
  }

  private resolvedRecord(writer: AvroRecord, reader: AvroRecord, context: Context): Value {
    const { targets, defaults } = planOf(writer, reader);
    const fields: Value[] = [];
    for (const [writtenAt, { type }] of writer.fields.entries()) {
      const at = targets[writtenAt]!;
      if (at < 0) new Decoder(this.from, SKIPPING, false).read(type, type, undefined);
      else fields[at] = this.read(type, reader.fields[at]!.type, this.inner(context, reader, at));
    }
    for (const { at, payload } of defaults) {
      const { type } = reader.fields[at]!;
      const inner = this.inner(context, reader, at);
      fields[at] = readAvro(new DataReader(payload), type, type, this.builder, inner);
    }
    return this.builder.record(fields, reader, context);
  }
}

/** Returns the index of the branch that reads the writer's type. */
function matchingBranch(writer: NonUnion, reader: AvroUnion): number {
  const { branches } = reader;
  const branch =
    branches.find((it) => isSameType(writer, definitionOf(it))) ??
    branches.find((it) => isPromotable(writer, definitionOf(it))) ??
    (writer.kind === 'null' ? null : soleBranch(reader));
  if (branch === null) throw unreadable(writer, branches.map(branchName).join(' or '));
  return branches.indexOf(branch);
}

function resolvedSymbol(symbol: string, reader: AvroEnum): string {
  if (reader.symbols.includes(symbol)) return symbol;
  if (reader.defaultSymbol !== null) return reader.defaultSymbol;
  throw new InvalidRecordError(`enum ${reader.name.fullName} has no symbol "${symbol}"`);
}

function planOf(writer: AvroRecord, reader: AvroRecord): RecordPlan {
  const byReader = plans.get(writer) ?? new WeakMap<AvroRecord, RecordPlan>();
  const known = byReader.get(reader);
  if (known !== undefined) return known;
  const writtenAt = new Map(writer.fields.map(({ name }, at) => [name, at]));
  const targets = writer.fields.map(() => -1);
  const defaults = reader.fields.flatMap((field, at) => {
    const name = [field.name, ...field.aliases].find(
      (it) => targets[writtenAt.get(it) ?? -1] === -1,
    );
    if (name === undefined) return [{ at, payload: defaultPayload(field) }];
    targets[writtenAt.get(name)!] = at;
    return [];
  });
  const plan = { targets, defaults };
  plans.set(writer, byReader.set(reader, plan));
  return plan;
}

function defaultPayload(field: AvroField): Buffer {
  if (field.default !== undefined) return encodeDefault(field);
  throw new InvalidRecordError(`the record has no field "${field.name}", which has no default`);
}

function isSameType(writer: NonUnion, reader: AvroDefinition): boolean {
  if (writer.kind !== reader.kind) return false;
  if (!('name' in writer)) return true;
  const { name, aliases } = reader as AvroNamed;
  return [name, ...aliases].some((it) => it.fullName === writer.name.fullName);
}

/** Returns whether the types resolve to each other although they differ in their kind or their namespace. */
function isPromotable(writer: NonUnion, reader: AvroDefinition): boolean {
  if (!('name' in writer)) return PROMOTIONS[writer.kind]?.includes(reader.kind) === true;
  return writer.kind === reader.kind && writer.name.name === reader.name.name;
}

function unreadable(writer: NonUnion, wanted: string): InvalidRecordError {
  return new InvalidRecordError(`${branchName(writer)} cannot be read as ${wanted}`);
}
