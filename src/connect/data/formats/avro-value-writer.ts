/**
 * Writes Connect values as binary Avro. It matches fields by name, so the Avro type may be a registered schema that
 * was not derived from the value's own schema.
 */
import {
  type AvroDefinition,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
  definitionOf,
} from '../../../schema/core/avro/avro-type.ts';
import type { ByteWriter } from '../../../schema/core/data/byte-writer.ts';
import { readSchemaless } from '../converters/json-reader.ts';
import {
  fieldIndex,
  isList,
  isMap,
  type Schema,
  Struct,
  type StructSchema,
  typeNameOf,
  type Value,
} from '../data.ts';
import { DataError } from '../errors.ts';
import { numericOf, typeOf } from '../numbers.ts';
import { itemSchemaOf, keySchemaOf, toPhysical } from '../schemas.ts';
import { AvroMarker, type AvroOptions } from './avro-constants.ts';
import { isAnything, unionFieldName } from './avro-schema-reader.ts';
import { ANYTHING_FIELDS } from './avro-schema-writer.ts';
import { scrubName } from './data-format.ts';

/** The Avro kinds that can hold each type, the closest first. */
const KINDS: Readonly<Record<Schema['type'], readonly string[]>> = {
  int8: ['int', 'long', 'float', 'double'],
  int16: ['int', 'long', 'float', 'double'],
  int32: ['int', 'long', 'float', 'double'],
  int64: ['long', 'int', 'double', 'float'],
  float32: ['float', 'double'],
  float64: ['double', 'float'],
  boolean: ['boolean'],
  string: ['string', 'enum'],
  bytes: ['bytes', 'fixed'],
  array: ['array'],
  map: ['map', 'array', 'record'],
  struct: ['record'],
};

export class AvroValueWriter {
  readonly #options: AvroOptions;

  constructor(options: AvroOptions) {
    this.#options = options;
  }

  /** Throws `DataError` if the value does not fit the type. */
  write(use: AvroType, schema: Schema | null, logical: Value, out: ByteWriter): void {
    const type = definitionOf(use);
    if (type.kind === 'union') {
      this.#union(type, schema, logical, out);
      return;
    }
    const value = schema?.name === undefined ? logical : toPhysical(schema, logical);
    if (type.kind === 'record' && isAnything(type)) writeAnything(value, out);
    else if (value === null && type.kind !== 'null')
      throw new DataError('Found null value for non-optional schema');
    else if (type.kind === 'record') this.#record(type, value, out);
    else if (type.kind === 'array' || type.kind === 'map')
      this.#collection(type, schema, value, out);
    else writeScalar(type, schema, value, out);
  }

  #union(union: AvroUnion, schema: Schema | null, value: Value, out: ByteWriter): void {
    let [ownSchema, own] = [schema, value];
    let index = -1;
    if (value instanceof Struct && value.schema.name === AvroMarker.union) {
      const at = value.values.findIndex((each) => each !== null);
      const field = value.schema.fields[at];
      [ownSchema, own] = [field?.schema ?? null, value.values[at] ?? null];
      index = union.branches.findIndex(
        (branch) => unionFieldName(branch, this.#options.isEnhanced) === field?.name,
      );
    }
    if (index < 0) index = branchIndexOf(union, ownSchema, own);
    if (index < 0) throw mismatch(`union of ${union.branches.map(branchName).join(', ')}`, own);
    out.zigzag(index);
    this.write(union.branches[index]!, ownSchema, own, out);
  }

  #record(record: AvroRecord, value: Value, out: ByteWriter): void {
    if (!(value instanceof Struct) && !isMap(value)) throw mismatch(record.name.fullName, value);
    for (const field of record.fields) {
      const index = value instanceof Struct ? this.#indexOf(value.schema, field.name) : -1;
      if (value instanceof Struct && index >= 0) {
        const { schema } = value.schema.fields[index]!;
        this.write(
          field.type,
          schema,
          value.at(index, this.#options.replaceNullWithDefault || !schema.optional),
          out,
        );
      } else if (isMap(value) && value.has(field.name)) {
        this.write(field.type, null, value.get(field.name)!, out);
      } else if (field.default !== undefined) {
        this.write(field.type, null, readSchemaless(field.default), out);
      } else {
        throw new DataError(
          `The value has no field ${field.name}, which ${record.name.fullName} requires`,
        );
      }
    }
  }

  #indexOf(schema: StructSchema, avroName: string): number {
    const index = fieldIndex(schema, avroName);
    if (index >= 0 || !this.#options.scrubsNames) return index;
    return schema.fields.findIndex(({ name }) => scrubName(name) === avroName);
  }

  #collection(type: AvroDefinition, schema: Schema | null, value: Value, out: ByteWriter): void {
    const items = itemSchemaOf(schema);
    const entry = type.kind === 'array' ? definitionOf(type.items) : null;
    if (entry !== null && isList(value)) {
      writeBlock(value, out, (item) => this.write(entry, items, item, out));
    } else if (type.kind === 'map' && isMap(value)) {
      writeBlock([...value], out, ([key, item]) => {
        if (typeof key !== 'string') throw mismatch('map key', key);
        out.sized(Buffer.from(key));
        this.write(type.values, items, item, out);
      });
    } else if (entry?.kind === 'record' && entry.fields.length === 2 && isMap(value)) {
      writeBlock([...value], out, ([key, item]) => {
        this.write(entry.fields[0]!.type, keySchemaOf(schema), key, out);
        this.write(entry.fields[1]!.type, items, item, out);
      });
    } else {
      throw mismatch(type.kind, value);
    }
  }
}

function branchIndexOf({ branches }: AvroUnion, schema: Schema | null, value: Value): number {
  if (value === null) return branches.findIndex((branch) => branch.kind === 'null');
  if (branches.length === 2 && branches[0]!.kind === 'null') return 1;
  const named = branches.findIndex((branch) => branchName(branch) === schema?.name);
  if (named >= 0) return named;
  const type = schema?.type ?? typeOf(null, value);
  const indexes = (type === null ? [] : KINDS[type]).map((kind) => {
    return branches.findIndex((branch) => definitionOf(branch).kind === kind);
  });
  return indexes.find((index) => index >= 0) ?? -1;
}

function writeScalar(
  type: AvroDefinition,
  schema: Schema | null,
  value: Value,
  out: ByteWriter,
): void {
  const { kind } = type;
  const numeric = numericOf(value);
  const number = typeof numeric === 'object' ? null : numeric;
  const isInteger = typeof number === 'bigint' || Number.isInteger(number);
  if (kind === 'null' && value === null) return;
  if (kind === 'boolean' && typeof value === 'boolean') out.byte(value ? 1 : 0);
  else if (kind === 'int' && isInteger && (Number(number) | 0) === Number(number))
    out.zigzag(number!);
  else if (kind === 'long' && isInteger) out.zigzag(number!);
  else if ((kind === 'float' || kind === 'double') && number !== null) out[kind](Number(number));
  else if (kind === 'string' && typeof value === 'string') out.sized(Buffer.from(value));
  else if (kind === 'enum' && type.symbols.includes(value as string))
    out.zigzag(type.symbols.indexOf(value as string));
  else if (kind === 'bytes') out.sized(bytesOf(schema, value));
  else if (kind === 'fixed')
    out.bytes(fixedBytes(bytesOf(schema, value), type.sizeBytes, type.properties.has('precision')));
  else throw mismatch(branchName(type), value);
}

/** A schemaless string is a field's default, which has one character for each byte. */
function bytesOf(schema: Schema | null, value: Value): Uint8Array {
  if (value instanceof Uint8Array) return value;
  if (typeof value === 'string' && schema === null) return Buffer.from(value, 'latin1');
  throw mismatch('bytes', value);
}

function fixedBytes(bytes: Uint8Array, size: number, isDecimal: boolean): Uint8Array {
  if (bytes.length === size) return bytes;
  if (!isDecimal || bytes.length > size)
    throw new DataError(`Expected ${size} bytes, but found ${bytes.length}`);
  return Buffer.concat([Buffer.alloc(size - bytes.length, bytes[0]! < 0x80 ? 0 : 0xff), bytes]);
}

function writeAnything(value: Value, out: ByteWriter): void {
  const type = typeOf(null, value);
  if (value !== null && (type === null || type === 'struct'))
    throw mismatch('schemaless data', value);
  for (const kind of ANYTHING_FIELDS) {
    const isSet = type !== null && KINDS[type][0] === kind;
    out.zigzag(isSet ? 1 : 0);
    if (!isSet) continue;
    if (isList(value)) writeBlock(value, out, (item) => writeAnything(item, out));
    else if (!isMap(value)) writeScalar({ kind } as AvroDefinition, null, value, out);
    else {
      writeBlock([...value], out, ([key, item]) => {
        writeAnything(key, out);
        writeAnything(item, out);
      });
    }
  }
}

function writeBlock<Item>(
  items: readonly Item[],
  out: ByteWriter,
  writeItem: (item: Item) => void,
): void {
  if (items.length > 0) out.zigzag(items.length);
  for (const item of items) writeItem(item);
  out.zigzag(0);
}

function mismatch(expected: string, value: Value): DataError {
  return new DataError(
    `A value of type ${typeNameOf(value)} cannot be written as Avro ${expected}`,
  );
}
