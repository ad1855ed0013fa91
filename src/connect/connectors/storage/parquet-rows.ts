/**
 * Packs the rows of a Parquet row group into bytes until the group is complete. As objects they would take several
 * times the memory, and could not be spilled.
 *
 * Each value starts with a presence byte and eight bytes for its number, length or count. Even a null takes all nine,
 * so that the packed size bounds the memory of the unpacked values.
 */
import { ByteWriter } from '../../../schema/core/data/byte-writer.ts';
import {
  LogicalName,
  type Schema,
  type Struct,
  type StructSchema,
  type Value,
  validateValue,
} from '../../data/data.ts';
import { Decimal } from '../../data/decimal.ts';
import { DataError } from '../../data/errors.ts';
import { toPhysical } from '../../data/schemas.ts';

const HEAD_BYTES = 9;
const INT64 = Buffer.alloc(8);

/** Throws `DataError` for an invalid value, which the library would notice only at the end of the row group. */
export function packRow(schema: StructSchema, value: Value): Buffer {
  validateValue(schema, value);
  const out = new ByteWriter();
  packFields(schema, value as Struct, out);
  return out.toBuffer();
}

/** Returns the columns of consecutive packed rows, with values in the form that `hyparquet-writer` takes. */
export function unpackColumns(
  schema: StructSchema,
  rows: Buffer,
): { readonly name: string; readonly data: unknown[] }[] {
  const columns = schema.fields.map(({ name }) => ({ name, data: [] as unknown[] }));
  const cursor = { bytes: rows, at: 0 };
  while (cursor.at < rows.length) {
    for (const [index, field] of schema.fields.entries())
      columns[index]!.data.push(unpack(field.schema, cursor));
  }
  return columns;
}

function packFields({ fields }: StructSchema, struct: Struct, out: ByteWriter): void {
  for (const [index, field] of fields.entries()) pack(field.schema, struct.at(index), out);
}

function pack(schema: Schema, value: Value, out: ByteWriter): void {
  out.byte(value === null ? 0 : 1);
  if (value === null) out.double(0);
  else if (schema.type === 'struct') {
    out.double(0);
    packFields(schema, value as Struct, out);
  } else if (schema.type === 'array') {
    const items = value as readonly Value[];
    out.double(items.length);
    for (const item of items) pack(schema.values, item, out);
  } else if (schema.type === 'map') {
    const entries = value as ReadonlyMap<Value, Value>;
    if (entries.has(null))
      throw new DataError('Parquet cannot represent a null as the key of a map');
    out.double(entries.size);
    for (const [key, item] of entries) {
      pack(schema.keys, key, out);
      pack(schema.values, item, out);
    }
  } else {
    const physical = value instanceof Decimal ? String(value.unscaled) : toPhysical(schema, value);
    packPrimitive(schema, physical, out);
  }
}

function packPrimitive({ type }: Schema, physical: Value, out: ByteWriter): void {
  if (type === 'string' || type === 'bytes') {
    const bytes = typeof physical === 'string' ? Buffer.from(physical) : (physical as Uint8Array);
    out.double(bytes.length);
    out.bytes(bytes);
  } else if (type === 'int64') {
    INT64.writeBigInt64LE(BigInt(physical as bigint));
    out.bytes(INT64);
  } else out.double(Number(physical));
}

function unpack(schema: Schema, cursor: { readonly bytes: Buffer; at: number }): unknown {
  const { bytes, at } = cursor;
  cursor.at += HEAD_BYTES;
  if (bytes[at] === 0) return null;
  const number = bytes.readDoubleLE(at + 1);
  switch (schema.type) {
    case 'struct':
      return Object.fromEntries(schema.fields.map((it) => [it.name, unpack(it.schema, cursor)]));
    case 'array':
      return Array.from({ length: number }, () => unpack(schema.values, cursor));
    case 'map':
      return Array.from({ length: number }, () => ({
        key: unpack(schema.keys, cursor),
        value: unpack(schema.values, cursor),
      }));
    case 'string':
    case 'bytes': {
      const start = cursor.at;
      cursor.at += number;
      if (schema.type === 'string') return bytes.toString('utf8', start, cursor.at);
      if (schema.name === LogicalName.decimal)
        return BigInt(bytes.toString('latin1', start, cursor.at));
      return new Uint8Array(bytes.buffer, bytes.byteOffset + start, number);
    }
    case 'int64':
      return bytes.readBigInt64LE(at + 1);
    case 'boolean':
      return number === 1;
    default:
      return number;
  }
}
