/** Reads Connect values from binary Avro. */
import {
  type AvroDefinition,
  type AvroType,
  type AvroUnion,
  definitionOf,
} from '../../../schema/core/avro/avro-type.ts';
import type { DataReader } from '../../../schema/core/data/data-reader.ts';
import { Narrow, type Schema, Struct, type Value } from '../data.ts';
import { DataError } from '../errors.ts';
import { fromPhysical } from '../schemas.ts';
import { AvroMarker } from './avro-constants.ts';
import { nonNullBranches } from './avro-schema-reader.ts';
import { ANYTHING_FIELDS } from './avro-schema-writer.ts';

/** `schema` is the result of `connectSchemaOfAvro` for the type. */
export function readAvro(use: AvroType, schema: Schema, from: DataReader): Value {
  const type = definitionOf(use);
  if (type.kind === 'union') return readUnion(type, schema, from);
  if (type.kind === 'record' && schema.type === 'struct') {
    return new Struct(
      schema,
      type.fields.map((field, index) => readAvro(field.type, schema.fields[index]!.schema, from)),
    );
  }
  if (type.kind === 'array' && schema.type === 'array')
    return readBlocks(from, () => readAvro(type.items, schema.values, from));
  if (schema.type !== 'map') {
    const value = readScalar(type, from);
    return schema.name === undefined ? value : fromPhysical(schema, value);
  }
  const entry = type.kind === 'array' ? definitionOf(type.items) : type;
  const readEntry = (): readonly [Value, Value] => {
    if (entry.kind === 'record') {
      return [
        readAvro(entry.fields[0]!.type, schema.keys, from),
        readAvro(entry.fields[1]!.type, schema.values, from),
      ];
    }
    return [
      from.sized().toString(),
      entry.kind === 'map' ? readAvro(entry.values, schema.values, from) : null,
    ];
  };
  return new Map(readBlocks(from, readEntry));
}

/** Reads the record that stands for schemaless data. */
export function readAnything(from: DataReader): Value {
  let value: Value = null;
  for (const kind of ANYTHING_FIELDS) {
    if (from.length() === 0) continue;
    if (kind === 'array') value = readBlocks(from, () => readAnything(from));
    else if (kind === 'map')
      value = new Map(readBlocks(from, () => [readAnything(from), readAnything(from)] as const));
    else value = readScalar({ kind } as AvroDefinition, from);
    if (kind === 'int' || kind === 'float') value = new Narrow(`${kind}32`, value as number);
  }
  return value;
}

function readUnion(union: AvroUnion, schema: Schema, from: DataReader): Value {
  const branch = union.branches[from.length()];
  if (branch === undefined)
    throw new DataError('The record selects a branch that its Avro union does not have');
  if (branch.kind === 'null') return null;
  if (schema.type !== 'struct' || schema.name !== AvroMarker.union)
    return readAvro(branch, schema, from);
  const index = nonNullBranches(union).indexOf(branch);
  return new Struct(
    schema,
    schema.fields.map((field, at) => (at === index ? readAvro(branch, field.schema, from) : null)),
  );
}

function readScalar(type: AvroDefinition, from: DataReader): Value {
  switch (type.kind) {
    case 'boolean':
      return from.byte() !== 0;
    case 'int':
      return Number(from.zigzag()) | 0;
    case 'long':
      return BigInt(from.zigzag());
    case 'float':
      return from.float();
    case 'double':
      return from.double();
    case 'string':
      return from.sized().toString();
    case 'bytes':
      return from.sized();
    case 'fixed':
      return from.take(type.sizeBytes);
    case 'enum': {
      const symbol = type.symbols[from.length()];
      if (symbol === undefined)
        throw new DataError(`The record selects a symbol that ${type.name.fullName} does not have`);
      return symbol;
    }
    default:
      return null;
  }
}

function readBlocks<Item>(from: DataReader, readItem: () => Item): Item[] {
  const items: Item[] = [];
  for (let count = Number(from.zigzag()); count !== 0; count = Number(from.zigzag())) {
    // A negative count is followed by the block's size in bytes.
    if (count < 0) from.zigzag();
    from.expectItems(Math.abs(count));
    for (let left = Math.abs(count); left > 0; left--) items.push(readItem());
  }
  return items;
}
