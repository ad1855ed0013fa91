/** Converts an Avro schema to the Connect schema that Confluent's `AvroData` derives from it. */

import { isJsonObject, type Json, JsonNumber } from '../../../base/json/lossless-json.ts';
import {
  type AvroDefinition,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  definitionOf,
} from '../../../schema/core/avro/avro-type.ts';
import {
  type Field,
  LogicalName,
  type PrimitiveType,
  type Schema,
  Struct,
  type Value,
} from '../data.ts';
import { Decimal } from '../decimal.ts';
import { DataError } from '../errors.ts';
import { castNumber, isNumericType } from '../numbers.ts';
import { arraySchema, fromPhysical, mapSchema, structSchema } from '../schemas.ts';
import {
  AvroMarker,
  type AvroOptions,
  DEFAULT_PRECISION,
  LOGICAL_TYPES,
} from './avro-constants.ts';
import { parametersOf, textMember } from './data-format.ts';

type Concrete = Exclude<AvroDefinition, AvroUnion>;

const PRIMITIVES: Readonly<Record<string, PrimitiveType>> = {
  int: 'int32',
  long: 'int64',
  float: 'float32',
  double: 'float64',
  boolean: 'boolean',
  string: 'string',
  enum: 'string',
  bytes: 'bytes',
  fixed: 'bytes',
};
const LOGICAL_BASES: Readonly<Record<string, PrimitiveType>> = {
  [LogicalName.decimal]: 'bytes',
  [LogicalName.date]: 'int32',
  [LogicalName.time]: 'int32',
  [LogicalName.timestamp]: 'int64',
};

/** Returns null for the record that stands for schemaless data. A recursive record gives a cyclic schema. */
export function connectSchemaOfAvro(
  type: AvroType,
  options: AvroOptions,
  version?: number,
): Schema | null {
  if (isAnything(type)) return null;
  const schema = new AvroSchemaReader(options).schema(type);
  return schema.version === undefined && version !== undefined ? { ...schema, version } : schema;
}

export function isAnything(type: AvroType): boolean {
  const defined = definitionOf(type);
  return defined.kind === 'record' && defined.name.fullName === AvroMarker.anything;
}

/** Returns the name of the field that holds a branch in the struct for a union. */
export function unionFieldName(branch: AvroType, isEnhanced: boolean): string {
  const type = definitionOf(branch);
  if (!('name' in type)) return type.kind;
  return isEnhanced ? type.name.fullName : type.name.name;
}

export function nonNullBranches({ branches }: AvroUnion): readonly AvroType[] {
  return branches.filter((branch) => branch.kind !== 'null');
}

class AvroSchemaReader {
  readonly #options: AvroOptions;
  /** The fields of each record. A record that contains itself gets the array while it is still being filled. */
  readonly #fields = new Map<AvroRecord, Field[]>();

  constructor(options: AvroOptions) {
    this.#options = options;
  }

  schema(use: AvroType, fieldDefault: Json = null): Schema {
    const type = definitionOf(use);
    if (type.kind === 'union') return this.#union(type);
    const { properties } = type;
    const bare = this.#bare(type);
    const logicalName = [...LOGICAL_TYPES].find(([name, logicalType]) => {
      return logicalType === properties.get('logicalType') && LOGICAL_BASES[name!] === bare.type;
    })?.[0];
    const name =
      textMember(properties, 'connect.name') ??
      logicalName ??
      ('name' in type ? type.name.fullName : undefined);
    const version = properties.get('connect.version');
    const parameters = this.#parameters(type, name);
    if (fieldDefault !== null && !properties.has('connect.default'))
      parameters.push([AvroMarker.fieldDefault, 'true']);
    const { hasMetadata } = this.#options;
    const schema: Schema = {
      ...bare,
      name: name?.startsWith(AvroMarker.unnamed) ? undefined : name,
      version:
        version instanceof JsonNumber ? version.value : logicalName === undefined ? undefined : 1,
      doc: hasMetadata ? textMember(properties, 'connect.doc') : undefined,
      parameters: parametersOf(
        parameters,
        hasMetadata ? properties.get('connect.parameters') : undefined,
      ),
    };
    const fallback = defaultValue(
      schema,
      fieldDefault ?? properties.get('connect.default') ?? null,
    );
    return fallback === null ? schema : { ...schema, default: fallback };
  }

  #bare(type: Concrete): Schema {
    switch (type.kind) {
      case 'null':
        throw new DataError('Standalone null schemas are not supported by this converter');
      case 'map':
        return mapSchema({ type: 'string' }, this.schema(type.values));
      case 'array': {
        const item = definitionOf(type.items);
        if (item.kind !== 'record' || !isMapEntry(item)) return arraySchema(this.schema(item));
        return mapSchema(this.schema(item.fields[0]!.type), this.schema(item.fields[1]!.type));
      }
      case 'record':
        return { type: 'struct', fields: this.#fieldsOf(type) };
      default: {
        const narrow = type.kind === 'int' ? type.properties.get('connect.type') : undefined;
        return { type: narrow === 'int8' || narrow === 'int16' ? narrow : PRIMITIVES[type.kind]! };
      }
    }
  }

  #fieldsOf(record: AvroRecord): readonly Field[] {
    let fields = this.#fields.get(record);
    if (fields === undefined) {
      fields = [];
      this.#fields.set(record, fields);
      for (const field of record.fields)
        fields.push({ name: field.name, schema: this.schema(field.type, field.default) });
    }
    return fields;
  }

  #union(union: AvroUnion): Schema {
    const branches = nonNullBranches(union);
    const optional = branches.length < union.branches.length;
    if (optional && branches.length === 1) return { ...this.schema(branches[0]!), optional };
    const fields = branches.map((branch) => {
      return [
        unionFieldName(branch, this.#options.isEnhanced),
        { ...this.schema(branch), optional: true },
      ] as const;
    });
    return structSchema(fields, { name: AvroMarker.union, optional });
  }

  #parameters(type: Concrete, name: string | undefined): [string, string][] {
    const entries: [string, string][] = [];
    if (name === LogicalName.decimal) {
      const [scale, precision] = ['scale', 'precision'].map((key) => type.properties.get(key));
      entries.push(['scale', scale instanceof JsonNumber ? scale.text : '0']);
      if (precision instanceof JsonNumber && precision.value !== DEFAULT_PRECISION) {
        entries.push([AvroMarker.precision, precision.text]);
      }
    }
    if (type.kind === 'fixed') entries.push([AvroMarker.fixedSize, String(type.sizeBytes)]);
    if (type.kind === 'enum') {
      entries.push([AvroMarker.enum, type.name.fullName]);
      for (const symbol of type.symbols) entries.push([`${AvroMarker.enum}.${symbol}`, symbol]);
    }
    if (type.kind === 'record' && this.#options.hasMetadata) {
      if (type.doc !== null) entries.push([AvroMarker.recordDoc, type.doc]);
      for (const field of type.fields)
        if (field.doc !== null) entries.push([AvroMarker.fieldDoc + field.name, field.doc]);
    }
    for (const [key, value] of type.properties)
      if (key.startsWith('avro') && typeof value === 'string') entries.push([key, value]);
    return entries;
  }
}

function isMapEntry({ name, properties, fields }: AvroRecord): boolean {
  const isMarked =
    name.fullName === AvroMarker.mapEntry || properties.get('connect.internal.type') === 'MapEntry';
  return isMarked && fields.map((field) => field.name).join() === 'key,value';
}

/** Converts a default from Avro's JSON. Returns null for one of the wrong type, which old Avro libraries accepted. */
function defaultValue(schema: Schema, json: Json): Value {
  if (json === null) return null;
  if (isNumericType(schema.type)) {
    return json instanceof JsonNumber
      ? fromPhysical(schema, castNumber(Decimal.parse(json.text) ?? json.value, schema.type))
      : null;
  }
  switch (schema.type) {
    case 'bytes':
      if (typeof json !== 'string' || (json === '' && schema.name === LogicalName.decimal))
        return null;
      return fromPhysical(schema, Buffer.from(json, 'latin1'));
    case 'array':
      return Array.isArray(json) ? json.map((item) => defaultValue(schema.values, item)) : null;
    case 'map': {
      const entryOf = (entry: Json): Json[] =>
        isJsonObject(entry) ? [...entry.values()] : Array.isArray(entry) ? entry : [];
      const entries = isJsonObject(json)
        ? [...json]
        : Array.isArray(json)
          ? json.map(entryOf)
          : null;
      return (
        entries &&
        new Map(
          entries.map(([key = null, item = null]) => [
            defaultValue(schema.keys, key),
            defaultValue(schema.values, item),
          ]),
        )
      );
    }
    case 'struct':
      if (!isJsonObject(json) || schema.name === AvroMarker.union) return null;
      return new Struct(
        schema,
        schema.fields.map((field) => defaultValue(field.schema, json.get(field.name) ?? null)),
      );
    default:
      return (typeof json === 'string' || typeof json === 'boolean') && typeof json === schema.type
        ? json
        : null;
  }
}
