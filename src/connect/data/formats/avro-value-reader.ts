/** Builds Connect values from decoded Avro data. */
import {
  type AvroType,
  type AvroUnion,
  definitionOf,
} from '../../../schema/core/avro/avro-type.ts';
import {
  type AvroBuilder,
  type AvroScalar,
  type NonUnion,
  readAvro,
} from '../../../schema/core/data/avro-decoder.ts';
import type { DataReader } from '../../../schema/core/data/data-reader.ts';
import { Narrow, type Schema, Struct, type Value } from '../data.ts';
import { DataError } from '../errors.ts';
import { fromPhysical } from '../schemas.ts';
import { AvroMarker } from './avro-constants.ts';
import { isAnything, nonNullBranches } from './avro-schema-reader.ts';

type StructSchema = Extract<Schema, { type: 'struct' }>;
type Entry = [Value, Value];

/**
 * The context of a value is its Connect schema. A map whose keys are not strings is an Avro array of records with a key
 * and a value. Those records have the schema of the map.
 */
const WITH_SCHEMA: AvroBuilder<Value, Schema> = {
  scalar(scalar, type, _written, schema) {
    const value = physicalValue(scalar, type);
    return schema.name === undefined ? value : fromPhysical(schema, value);
  },
  array: (items, _type, schema) => (schema.type === 'map' ? new Map(items as Entry[]) : items),
  map: (entries) => new Map(entries),
  record: (fields, _type, schema) =>
    schema.type === 'struct' ? new Struct(schema, fields) : fields,
  union(value, branch, type, schema) {
    if (branch.kind === 'null' || !isUnionStruct(schema)) return value;
    const index = fieldIndex(type, branch);
    return new Struct(
      schema,
      schema.fields.map((_, at) => (at === index ? value : null)),
    );
  },
  inner(schema, type, index) {
    if (type.kind === 'union') {
      const branch = type.branches[index]!;
      if (branch.kind === 'null' || !isUnionStruct(schema)) return schema;
      return schema.fields[fieldIndex(type, branch)]!.schema;
    }
    if (schema.type === 'struct') return schema.fields[index]!.schema;
    if (schema.type === 'array') return schema.values;
    if (schema.type !== 'map' || type.kind === 'array') return schema;
    return type.kind === 'record' && index === 0 ? schema.keys : schema.values;
  },
};

/** Schemaless data is a record with a nullable field for each type. Its maps are arrays of records with a key and a value. */
const SCHEMALESS: AvroBuilder<Value> = {
  scalar(scalar, type) {
    const value = physicalValue(scalar, type);
    const isNarrow = type.kind === 'int' || type.kind === 'float';
    return isNarrow ? new Narrow(`${type.kind}32` as 'int32' | 'float32', value as number) : value;
  },
  array(items, type) {
    const item = definitionOf(type.items);
    return item.kind === 'record' && !isAnything(item) ? new Map(items as Entry[]) : items;
  },
  map: (entries) => new Map(entries),
  record: (fields, type) =>
    isAnything(type) ? (fields.findLast((it) => it !== null) ?? null) : fields,
  union: (value) => value,
};

/** Reads one value. `schema` is the result of `connectSchemaOfAvro` for the type. */
export function readConnectValue(from: DataReader, type: AvroType, schema: Schema | null): Value {
  if (schema === null) return readAvro(from, type, type, SCHEMALESS, undefined);
  return readAvro(from, type, type, WITH_SCHEMA, schema);
}

function physicalValue(scalar: AvroScalar, type: NonUnion): Value {
  if (type.kind === 'long') return BigInt(scalar as number | bigint);
  if (type.kind !== 'int') return scalar;
  const value = Number(scalar);
  if ((value | 0) === value) return value;
  throw new DataError(`The Avro int ${scalar} does not fit in 32 bits`);
}

function isUnionStruct(schema: Schema): schema is StructSchema {
  return schema.type === 'struct' && schema.name === AvroMarker.union;
}

/** Returns the index of the field that holds a branch in the struct for a union. */
function fieldIndex(union: AvroUnion, branch: AvroType): number {
  return nonNullBranches(union).indexOf(branch);
}
