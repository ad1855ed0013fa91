/** Converts a Connect schema to the Avro schema that Confluent's `AvroData` derives from it. */
import { type Json, JsonNumber, printJson } from '../../../base/json/lossless-json.ts';
import {
  isList,
  isMap,
  LogicalName,
  type MapSchema,
  type Schema,
  Struct,
  type StructSchema,
  schemasEqual,
  type Value,
} from '../data.ts';
import { DataError } from '../errors.ts';
import { itemSchemaOf, parameterEntries, scaleOf, toPhysical } from '../schemas.ts';
import { javaText } from '../text/value-text.ts';
import {
  AvroMarker,
  type AvroOptions,
  DEFAULT_PRECISION,
  LOGICAL_TYPES,
  NAMESPACE,
} from './avro-constants.ts';
import { identifierOf, jsonObject, splitName } from './data-format.ts';

const PRIMITIVES = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes',
} as const;

/** The fields of the record `Anything`, of which at most one is set. */
export const ANYTHING_FIELDS: readonly string[] =
  'boolean bytes double float int long string array map'.split(' ');

const ANYTHING = JSON.stringify({
  type: 'record',
  name: 'Anything',
  namespace: NAMESPACE,
  fields: ANYTHING_FIELDS.map((name) => {
    const entry = {
      type: 'record',
      name: 'MapEntry',
      fields: ['key', 'value'].map((it) => ({ name: it, type: 'Anything' })),
    };
    const type =
      name === 'array' || name === 'map'
        ? { type: 'array', items: name === 'map' ? entry : 'Anything' }
        : name;
    return { name, type: ['null', type], default: null };
  }),
});

export function printAvroSchema(schema: Schema | null, options: AvroOptions): string {
  return schema === null ? ANYTHING : printJson(new AvroSchemaWriter(options).type(schema));
}

class AvroSchemaWriter {
  readonly #options: AvroOptions;
  /** The named types so far. Avro defines each once, and refers to it by name afterwards. */
  readonly #defined = new Map<string, Schema>();

  constructor(options: AvroOptions) {
    this.#options = options;
  }

  type(schema: Schema): Json {
    if (schema.type === 'struct' && schema.name === AvroMarker.union) {
      return [
        ...(schema.optional ? ['null'] : []),
        ...schema.fields.map((field) => this.#required(field.schema)),
      ];
    }
    const type = this.#required(schema);
    if (!schema.optional) return type;
    // A default must have the type of the union's first branch.
    return (schema.default ?? null) === null ? ['null', type] : [type, 'null'];
  }

  #required(schema: Schema): Json {
    const type = this.#bare(schema);
    if (typeof type === 'string') return type;
    for (const [name, value] of this.#properties(schema)) type.set(name, value);
    return type.size === 1 ? type.get('type')! : type;
  }

  /** Returns a string for a reference to a named type. */
  #bare(schema: Schema): Map<string, Json> | string {
    const parameters = schema.parameters ?? {};
    switch (schema.type) {
      case 'array':
        return jsonObject({ type: 'array', items: this.type(schema.values) });
      case 'map':
        if (hasStringKeys(schema))
          return jsonObject({ type: 'map', values: this.type(schema.values) });
        return jsonObject({ type: 'array', items: this.#mapEntry(schema) });
      case 'struct':
        return this.#record(schema);
      default:
    }
    const enumName = this.#options.isEnhanced ? parameters[AvroMarker.enum] : undefined;
    if (schema.type === 'string' && enumName !== undefined) {
      const symbols = parameterEntries(parameters).filter(([name]) =>
        name.startsWith(`${AvroMarker.enum}.`),
      );
      return this.#named('enum', enumName, schema, () => ({
        symbols: symbols.map(([, symbol]) => symbol),
      }));
    }
    const size = parameters[AvroMarker.fixedSize];
    if (
      schema.type === 'bytes' &&
      size !== undefined &&
      schema.name !== undefined &&
      !LOGICAL_TYPES.has(schema.name)
    ) {
      return this.#named('fixed', schema.name, schema, () => ({
        size: new JsonNumber(String(Number(size))),
      }));
    }
    return jsonObject({ type: PRIMITIVES[schema.type] });
  }

  #record(schema: StructSchema): Map<string, Json> | string {
    const fullName = schema.name ?? this.#freeName(AvroMarker.unnamed, schema);
    return this.#named('record', fullName, schema, () => ({
      doc: schema.parameters?.[AvroMarker.recordDoc],
      fields: schema.fields.map(({ name, schema: each }) => {
        return this.#field(name, each, schema.parameters?.[AvroMarker.fieldDoc + name]);
      }),
    }));
  }

  #mapEntry(schema: MapSchema): Json {
    const fullName = schema.name ?? this.#freeName(AvroMarker.mapEntry, schema);
    return this.#named('record', fullName, schema, () => ({
      fields: [this.#field('key', schema.keys), this.#field('value', schema.values)],
      'connect.internal.type': fullName === AvroMarker.mapEntry ? undefined : 'MapEntry',
    }));
  }

  /** Numbers the generated names of different types: `ConnectDefault`, `ConnectDefault2`. */
  #freeName(base: string, schema: Schema): string {
    for (let number = 1; ; number++) {
      const name = number === 1 ? base : `${base}${number}`;
      const known = this.#defined.get(name);
      if (known === undefined || isSameType(known, schema)) return name;
    }
  }

  #named(
    type: string,
    fullName: string,
    schema: Schema,
    body: () => Readonly<Record<string, Json | undefined>>,
  ): Map<string, Json> | string {
    const { name, namespace } = splitName(fullName, this.#options.scrubsNames);
    const known = this.#defined.get(fullName);
    if (known === undefined) {
      this.#defined.set(fullName, schema);
      return jsonObject({ type, name, namespace, ...body() });
    }
    if (schema.type === 'struct' && !isSameType(known, schema)) {
      throw new DataError(
        `Two different schemas have the name ${fullName}, which Avro does not allow`,
      );
    }
    return namespace === '' ? name : `${namespace}.${name}`;
  }

  #field(name: string, schema: Schema, doc?: string): Json {
    const fallback = schema.default ?? null;
    return jsonObject({
      name: identifierOf(name, this.#options.scrubsNames),
      type: this.type(schema),
      doc,
      default: fallback === null && !schema.optional ? undefined : defaultJson(schema, fallback),
    });
  }

  #properties(schema: Schema): Map<string, Json> {
    const { type, name, version, parameters = {}, default: fallback = null } = schema;
    const isDecimal = name === LogicalName.decimal;
    const precision = Number(parameters[AvroMarker.precision] ?? DEFAULT_PRECISION);
    const entries = parameterEntries(parameters).filter(([key]) => key !== AvroMarker.fieldDefault);
    const hasOwnDefault = fallback !== null && parameters[AvroMarker.fieldDefault] === undefined;
    return jsonObject({
      ...(isDecimal && {
        scale: new JsonNumber(String(scaleOf(schema))),
        precision: new JsonNumber(String(precision)),
      }),
      ...(this.#options.hasMetadata && {
        'connect.doc': schema.doc,
        'connect.version': version === undefined ? undefined : new JsonNumber(String(version)),
        'connect.parameters': entries.length === 0 ? undefined : new Map(entries),
        'connect.default': hasOwnDefault ? defaultJson(schema, fallback) : undefined,
        'connect.name': name,
        'connect.type': type === 'int8' || type === 'int16' ? type : undefined,
      }),
      logicalType: LOGICAL_TYPES.get(name),
      ...Object.fromEntries(entries.filter(([key]) => key.startsWith('avro'))),
    });
  }
}

function hasStringKeys({ keys }: MapSchema): boolean {
  return keys.type === 'string' && !keys.optional;
}

/** Compares what a named Avro type defines, and ignores what depends on the place of its use. */
function isSameType(a: Schema, b: Schema): boolean {
  const use = {
    optional: false,
    default: undefined,
    doc: undefined,
    version: undefined,
    parameters: undefined,
  };
  return schemasEqual({ ...a, ...use }, { ...b, ...use });
}

function defaultJson(schema: Schema, logical: Value): Json {
  const value = toPhysical(schema, logical);
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
  if (value instanceof Struct) {
    return new Map(
      value.schema.fields.map((field, index) => [
        field.name,
        defaultJson(field.schema, value.at(index)),
      ]),
    );
  }
  if (isList(value)) return value.map((item) => defaultJson(itemSchemaOf(schema)!, item));
  if (isMap(value) && schema.type === 'map') {
    const entries = [...value].map(([key, item]) => [
      defaultJson(schema.keys, key),
      defaultJson(schema.values, item),
    ]);
    if (hasStringKeys(schema)) return new Map(entries as [string, Json][]);
    return entries.map(([key, item]) => jsonObject({ key, value: item }));
  }
  const text = javaText(schema, value);
  return Number.isFinite(Number(text)) ? new JsonNumber(text) : text;
}
