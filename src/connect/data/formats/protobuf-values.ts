/** Converts between Connect values and Protobuf messages. */

import { civilDateOf, daysOf } from '../../../base/text/java-date/calendar.ts';
import {
  type DescField,
  type DescMessage,
  loadReflection,
  type ReflectList,
  type ReflectMap,
  type ReflectMessage,
} from '../../../schema/core/protobuf/protobuf-runtime.ts';
import {
  isList,
  isMap,
  LogicalName,
  type Schema,
  Struct,
  type StructSchema,
  typeNameOf,
  type Value,
} from '../data.ts';
import { Decimal } from '../decimal.ts';
import { DataError } from '../errors.ts';
import { numericOf } from '../numbers.ts';
import { DAY_MS, dateOf, epochMsOf, itemSchemaOf, splitDate } from '../schemas.ts';
import { scrubName } from './data-format.ts';
import { ProtobufMarker, type ProtobufOptions } from './protobuf-constants.ts';
import { plainFieldsOf } from './protobuf-schema-reader.ts';

/** The `FieldDescriptorProto.Type` of the scalars that the runtime represents as a `bigint`. */
const LONG_TYPES: ReadonlySet<number | undefined> = new Set([3, 4, 6, 16, 18]);
const UNSIGNED_LONG_TYPES: ReadonlySet<number | undefined> = new Set([4, 6]);
/** `FeatureSet.FieldPresence.IMPLICIT`: an unset field has its type's zero value. */
const IMPLICIT_PRESENCE = 2;

/** `schema` is the result of `ProtobufSchemaReader` for the message's type. */
export function readMessage(message: ReflectMessage, schema: StructSchema): Struct {
  const { oneofs } = message.desc;
  const unions = oneofs.map((oneof, index) => {
    const union = schema.fields[index]!.schema as StructSchema;
    if (message.oneofCase(oneof) === undefined) return null;
    return new Struct(
      union,
      oneof.fields.map((field, at) => readField(message, field, union.fields[at]!.schema)),
    );
  });
  const plain = plainFieldsOf(message.desc).map((field, index) =>
    readField(message, field, schema.fields[oneofs.length + index]!.schema),
  );
  return new Struct(schema, [...unions, ...plain]);
}

function readField(message: ReflectMessage, field: DescField, schema: Schema): Value {
  if (schema.type === 'array')
    return [...(message.get(field) as ReflectList)].map((item) =>
      readItem(field, schema.values, item),
    );
  if (schema.type === 'map') {
    const entries = [...(message.get(field) as ReflectMap)];
    return new Map(
      entries.map(([key, item]) => [
        readScalar(schema.keys, key),
        readItem(field, schema.values, item),
      ]),
    );
  }
  if (field.presence !== IMPLICIT_PRESENCE && !message.isSet(field)) return null;
  return readItem(field, schema, message.get(field));
}

function readItem(field: DescField, schema: Schema, item: unknown): Value {
  if (field.enum !== undefined)
    return (
      field.enum.value[item as number]?.name ?? `UNKNOWN_ENUM_VALUE_${field.enum.name}_${item}`
    );
  if (field.message === undefined) return readScalar(schema, item);
  const message = item as ReflectMessage;
  if (schema.type === 'struct') return readMessage(message, schema);
  const parts = message.fields.map((each) => message.get(each) as unknown);
  const [first = 0, second = 0, third = 0, fourth = 0] = parts.map(Number);
  switch (schema.name) {
    case LogicalName.decimal: {
      const bytes = parts[0] as Uint8Array;
      return bytes.length === 0 ? new Decimal(0n, third) : Decimal.fromBytes(bytes, third);
    }
    case LogicalName.date:
      return dateOf(daysOf(first, second, third) * DAY_MS);
    case LogicalName.time:
      return dateOf(((first * 60 + second) * 60 + third) * 1000 + Math.trunc(fourth / 1e6));
    default:
      return dateOf(first * 1000 + Math.trunc(second / 1e6));
  }
}

function readScalar({ type }: Schema, item: unknown): Value {
  return type === 'int64' ? BigInt.asIntN(64, BigInt(item as number | bigint)) : (item as Value);
}

/** Builds a message from a struct's fields of the same names. Throws if a value does not fit its field. */
export function writeMessage(
  type: DescMessage,
  struct: Value,
  options: ProtobufOptions,
): ReflectMessage {
  if (!(struct instanceof Struct))
    throw new DataError(`A ${typeNameOf(struct)} cannot be written as ${type.typeName}`);
  const message = loadReflection().reflect(type);
  const writeFields = (from: Struct): void => {
    for (const [index, { name, schema }] of from.schema.fields.entries()) {
      const value = from.at(index, options.replaceNullWithDefault || !schema.optional);
      if (value === null) continue;
      if (value instanceof Struct && schema.name?.startsWith(ProtobufMarker.union)) {
        writeFields(value);
        continue;
      }
      const field =
        type.fields.find((each) => each.name === name) ??
        type.fields.find((each) => each.name === scrubName(name));
      if (field === undefined) throw new DataError(`${type.typeName} has no field ${name}`);
      writeField(message, field, schema, value, options);
    }
  };
  writeFields(struct);
  return message;
}

function writeField(
  message: ReflectMessage,
  field: DescField,
  schema: Schema,
  value: Value,
  options: ProtobufOptions,
): void {
  const itemOf = (item: Value): unknown => {
    const own = item ?? itemSchemaOf(schema)?.default ?? null;
    if (own === null)
      throw new DataError(`Protobuf cannot represent the null in the field ${field.name}`);
    if (field.message !== undefined)
      return logicalMessage(field.message, own) ?? writeMessage(field.message, own, options);
    return field.enum === undefined
      ? scalarOf(field.scalar, own)
      : field.enum.values.find(({ name }) => name === own)?.number;
  };
  if (field.fieldKind === 'list' && isList(value)) {
    const list = message.get(field);
    for (const item of value) list.add(itemOf(item));
  } else if (field.fieldKind === 'map' && isMap(value)) {
    const map = message.get(field);
    for (const [key, item] of value) map.set(scalarOf(field.mapKey, key), itemOf(item));
  } else {
    message.set(field, itemOf(value));
  }
}

function scalarOf(type: number | undefined, value: Value): unknown {
  const number = numericOf(value);
  if (number === null || number instanceof Decimal) return value;
  if (!LONG_TYPES.has(type)) return Number(number);
  return UNSIGNED_LONG_TYPES.has(type) ? BigInt.asUintN(64, BigInt(number)) : BigInt(number);
}

/** Returns null unless the value is a decimal or a date, and the type is a message that represents it. */
function logicalMessage(type: DescMessage, value: Value): ReflectMessage | null {
  const parts = logicalParts(type.typeName, value);
  if (parts === null) return null;
  const message = loadReflection().reflect(type);
  for (const [index, part] of parts.entries()) message.set(type.fields[index]!, part);
  return message;
}

function logicalParts(typeName: string, value: Value): readonly unknown[] | null {
  if (value instanceof Decimal && typeName === 'confluent.type.Decimal') {
    return [value.toBytes(), String(value.unscaled).replace('-', '').length, value.scale];
  }
  if (!(value instanceof Date)) return null;
  const { days, msOfDay } = splitDate(value);
  const nanos = (msOfDay % 1000) * 1e6;
  if (typeName === 'google.protobuf.Timestamp')
    return [(epochMsOf(value) - BigInt(msOfDay % 1000)) / 1000n, nanos];
  if (typeName === 'google.type.Date') return Object.values(civilDateOf(days));
  if (typeName !== 'google.type.TimeOfDay') return null;
  const seconds = Math.floor(msOfDay / 1000);
  return [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60, nanos];
}
