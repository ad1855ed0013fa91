/**
 * Decodes Avro binary data to JavaScript values in the natural view, with schema resolution:
 * https://avro.apache.org/docs/1.12.0/specification/#schema-resolution
 */
import { JsonNumber } from '../../../base/json/lossless-json.ts';
import { shortestFloat } from '../../../base/text/shortest-float.ts';
import {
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
import { choose, encodeAvro, readBlocks } from './avro-data.ts';
import { encodedDefault } from './avro-input.ts';
import { logicalTypeOf } from './avro-logical-types.ts';
import { DataReader } from './data-reader.ts';
import type { NaturalView } from './view.ts';

type Members = Record<string, unknown>;
type NonUnion = Exclude<AvroDefinition, AvroUnion>;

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

/** The plans by writer, and then by reader. */
const plans: WeakMap<AvroRecord, WeakMap<AvroRecord, RecordPlan>> = new WeakMap();

/** Decodes a payload that was written with the type `writer` to a value of the type `reader`. */
export function decodeAvroValue(
  writer: AvroType,
  reader: AvroType,
  payload: Buffer,
  view: NaturalView,
): unknown {
  const from = new DataReader(payload);
  const value = new ValueReader(from, view, definitionOf(writer)).read(writer, reader);
  from.end();
  return value;
}

class ValueReader {
  private readonly from: DataReader;
  private readonly view: NaturalView;
  /** Whether the whole schema is `bytes`, which has no length prefix in Confluent's serializers. */
  private readonly isRawBytes: boolean;

  constructor(from: DataReader, view: NaturalView, root: AvroDefinition) {
    this.from = from;
    this.view = view;
    this.isRawBytes = root.kind === 'bytes';
  }

  read(writerType: AvroType, readerType: AvroType): unknown {
    const writer = definitionOf(writerType);
    if (writer.kind === 'union') {
      return this.read(choose(writer.branches, this.from, 'branch of a union'), readerType);
    }
    const reader = definitionOf(readerType);
    if (reader.kind === 'union') return this.branch(writer, reader);
    if (writer.kind !== reader.kind && !isPromotable(writer, reader)) {
      throw unreadable(writer, branchName(reader));
    }
    return this.resolved(writer, reader);
  }

  private branch(writer: NonUnion, reader: AvroUnion): unknown {
    const sole = soleBranch(reader);
    const branch =
      reader.branches.find((it) => isSameType(writer, definitionOf(it))) ??
      reader.branches.find((it) => isPromotable(writer, definitionOf(it))) ??
      (writer.kind === 'null' ? null : sole);
    if (branch === null) throw unreadable(writer, reader.branches.map(branchName).join(' or '));
    const value = this.read(writer, branch);
    const isPlain = branch.kind === 'null' || (sole !== null && this.view.namesBranches !== true);
    return isPlain ? value : { [branchName(branch)]: value };
  }

  /** Reads a value whose types have the same kind, or allow a promotion. */
  private resolved(writer: NonUnion, reader: NonUnion): unknown {
    const { from } = this;
    switch (writer.kind) {
      case 'null':
        return null;
      case 'boolean':
        return from.byte() !== 0;
      case 'int':
      case 'long':
        return this.integer(from.zigzag(), writer, reader);
      case 'float':
        return reader.kind === 'float' ? shortestFloat(from.float()) : from.float();
      case 'double':
        return from.double();
      case 'string':
      case 'bytes':
        return binary(this.isRawBytes ? from.take(from.left) : from.sized(), writer, reader);
      case 'fixed':
        if (writer.sizeBytes === (reader as typeof writer).sizeBytes) {
          return binary(from.take(writer.sizeBytes), writer, reader);
        }
        throw unreadable(writer, `${branchName(reader)} of another size`);
      case 'enum':
        return symbolOf(choose(writer.symbols, from, 'symbol'), writer, reader as AvroEnum);
      case 'array': {
        const items: unknown[] = [];
        readBlocks(from, () =>
          items.push(this.read(writer.items, (reader as typeof writer).items)),
        );
        return items;
      }
      case 'map': {
        const members: Members = {};
        const { values } = reader as typeof writer;
        readBlocks(from, () => {
          setMember(members, from.sized().toString(), this.read(writer.values, values));
        });
        return members;
      }
      case 'record':
        return this.record(writer, reader as AvroRecord);
    }
  }

  private integer(written: number | bigint, writer: NonUnion, reader: NonUnion): unknown {
    if (reader.kind === 'double') return Number(written);
    if (reader.kind === 'float') return shortestFloat(Math.fround(Number(written)));
    const logical = logicalTypeOf(reader);
    const value = logical === null ? written : inReaderUnit(written, writer, reader);
    const text = this.view.hasNumericTimes === true ? null : logical?.format(BigInt(value));
    if (typeof text === 'string') return text.slice(1, -1);
    return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  }

  private record(writer: AvroRecord, reader: AvroRecord): Members {
    const members: Members = {};
    if (writer === reader) {
      for (const { name, type } of writer.fields) setMember(members, name, this.read(type, type));
      return members;
    }
    const { targets, defaults } = planOf(writer, reader);
    const values: unknown[] = [];
    for (const [at, { type }] of writer.fields.entries()) {
      const target = reader.fields[targets[at]!];
      const value = this.read(type, target?.type ?? type);
      if (target !== undefined) values[targets[at]!] = value;
    }
    for (const { at, payload } of defaults) {
      const { type } = reader.fields[at]!;
      values[at] = decodeAvroValue(type, type, payload, this.view);
    }
    for (const [at, { name }] of reader.fields.entries()) setMember(members, name, values[at]);
    return members;
  }
}

/** Converts a date or time whose unit differs between the schemas. Throws if the reader's unit cannot hold it. */
function inReaderUnit(value: number | bigint, writer: NonUnion, reader: NonUnion): number | bigint {
  const [written, wanted] = [logicalTypeOf(writer), logicalTypeOf(reader)!];
  if (written === null || written === wanted) return value;
  const text = written.format(BigInt(value));
  const converted = text === null ? undefined : wanted.parse(text.slice(1, -1));
  if (converted instanceof JsonNumber) return BigInt(converted.text);
  throw new InvalidRecordError(`expected ${wanted.expected}, found ${text ?? value}`);
}

function binary(bytes: Buffer, writer: NonUnion, reader: NonUnion): unknown {
  if (reader.kind === 'string') return bytes.toString();
  const wanted = logicalTypeOf(reader);
  // Only the writer's scale gives the bytes of a decimal their meaning.
  const logical = wanted && (logicalTypeOf(writer) ?? wanted);
  const text = logical?.format(bytes) ?? null;
  if (text === null) return bytes.toString('latin1');
  return logical!.type.kind === 'decimal' ? text : JSON.parse(text);
}

function symbolOf(symbol: string, writer: AvroEnum, reader: AvroEnum): string {
  if (writer === reader || reader.symbols.includes(symbol)) return symbol;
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
  if (field.default !== undefined) return encodeAvro(field.type, encodedDefault(field));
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

/** Sets a property. Assigning to `__proto__` would replace the prototype instead. */
function setMember(members: Members, name: string, value: unknown): void {
  if (name !== '__proto__') members[name] = value;
  else {
    const property = { value, enumerable: true, writable: true, configurable: true };
    Object.defineProperty(members, name, property);
  }
}
