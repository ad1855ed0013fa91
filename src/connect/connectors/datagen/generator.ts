/** Compiles an Avro schema with `arg.properties` into a Connect schema and a function that generates its values. */

import { parseJson, printJson } from '../../../base/json/lossless-json.ts';
import { parseAvroSchema } from '../../../schema/core/avro/avro-schema.ts';
import { type Schema, Struct, type Value, validateValue } from '../../data/data.ts';
import { Decimal } from '../../data/decimal.ts';
import { AvroMarker } from '../../data/formats/avro-constants.ts';
import {
  arraySchema,
  dateSchema,
  decimalSchema,
  fromPhysical,
  mapSchema,
  primitiveSchema,
  structSchema,
  timeSchema,
  timestampSchema,
} from '../../data/schemas.ts';
import {
  type Annotations,
  booleans,
  decimals,
  lengths,
  numbers,
  strings,
  type ValueGenerator,
} from './annotations.ts';

export type Generator = {
  readonly schema: Schema;
  readonly generate: ValueGenerator<Value>;
  /** An upper estimate of the memory of one value. */
  readonly bytesMax: number;
};

/** An Avro type in its JSON form. The Avro parser has checked its shape. */
type AvroJson = string | readonly AvroJson[] | AvroObject;
type AvroObject = {
  readonly type: AvroJson;
  readonly name?: string;
  readonly namespace?: string;
  readonly logicalType?: string;
  readonly precision?: number;
  readonly scale?: number;
  readonly fields?: readonly { readonly name: string; readonly type: AvroJson }[];
  readonly symbols?: readonly string[];
  readonly items?: AvroJson;
  readonly values?: AvroJson;
  readonly 'arg.properties'?: Annotations;
};

/** The memory of a value besides its characters or items. */
const VALUE_BYTES = 32;
const RECORD_BYTES_MAX = 32 << 20;
const NUMBER_TYPES = { int: 'int32', long: 'int64', float: 'float32', double: 'float64' } as const;
const LOGICAL_SCHEMAS: Readonly<Record<string, Schema>> = {
  'int date': dateSchema(),
  'int time-millis': timeSchema(),
  'long timestamp-millis': timestampSchema(),
};
const NUMBER_ANNOTATIONS = ['range', 'iteration'];
/** The annotations that each type takes besides `options`. */
const ANNOTATIONS: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(Object.keys(NUMBER_TYPES).map((type) => [type, NUMBER_ANNOTATIONS])),
  boolean: ['odds'],
  string: ['regex', 'length', 'iteration', 'prefix', 'suffix'],
  bytes: ['length'],
  array: ['length'],
  map: ['length', 'keys'],
};

/** Throws an error that names the field, if the schema is invalid or uses something that is not supported. */
export function compileGenerator(schemaText: string): Generator {
  parseAvroSchema(schemaText, [], true);
  // The schema may have comments, which `JSON.parse` refuses.
  const avro = JSON.parse(printJson(parseJson(schemaText))) as AvroJson;
  const generator = new Compiler().compile(avro, '', 'the schema');
  if (generator.bytesMax <= RECORD_BYTES_MAX) return generator;
  throw new RangeError(
    'a record can be larger than 32 MiB: lower the lengths of its strings and collections',
  );
}

class FieldError extends Error {}

class Compiler {
  private readonly byName: Map<string, Generator> = new Map();

  compile(avro: AvroJson, namespace: string, path: string): Generator {
    try {
      if (Array.isArray(avro)) return this.compileUnion(avro, namespace, path);
      const object = (typeof avro === 'string' ? { type: avro } : avro) as AvroObject;
      if (object.type === 'bytes' && object.logicalType === 'decimal')
        return decimalGenerator(object);
      const annotations = checkAnnotations(object);
      const plain = this.compileType(object, annotations, namespace, path);
      return withLogicalType(
        object,
        annotations['options'] === undefined ? plain : withOptions(plain, annotations),
      );
    } catch (error) {
      throw error instanceof FieldError
        ? error
        : new FieldError(`${path}: ${(error as Error).message}`);
    }
  }

  private compileType(
    avro: AvroObject,
    annotations: Annotations,
    namespace: string,
    path: string,
  ): Generator {
    const type = String(avro.type);
    switch (type) {
      case 'int':
      case 'long':
      case 'float':
      case 'double': {
        const next = numbers(type, annotations);
        const convert = type === 'long' ? BigInt : type === 'float' ? Math.fround : Number;
        return {
          schema: primitiveSchema(NUMBER_TYPES[type]),
          generate: (random, at) => convert(next(random, at)),
          bytesMax: VALUE_BYTES,
        };
      }
      case 'boolean':
        return {
          schema: primitiveSchema('boolean'),
          generate: booleans(annotations),
          bytesMax: VALUE_BYTES,
        };
      case 'string': {
        const generate = strings(annotations);
        return {
          schema: primitiveSchema('string'),
          generate,
          bytesMax: VALUE_BYTES + generate.lengthMax,
        };
      }
      case 'bytes': {
        const length = lengths(annotations);
        return {
          schema: primitiveSchema('bytes'),
          generate: (random, at) => random.bytes(length(random, at)),
          bytesMax: VALUE_BYTES + length.lengthMax,
        };
      }
      case 'array':
      case 'map':
        return collection(
          type,
          this.compile(avro.items ?? avro.values!, namespace, path),
          annotations,
        );
      case 'record':
      case 'enum':
        return this.compileNamed(avro, namespace, path);
      default: {
        const named = this.byName.get(`${namespace}.${type}`) ?? this.byName.get(type);
        if (named !== undefined) return named;
        throw new RangeError(
          `the type ${type} is not supported: null, fixed and recursive types cannot be generated`,
        );
      }
    }
  }

  private compileNamed(avro: AvroObject, outerNamespace: string, path: string): Generator {
    const { name: given = '', namespace = outerNamespace, symbols } = avro;
    const name = given.includes('.') || namespace === '' ? given : `${namespace}.${given}`;
    const generator =
      symbols === undefined ? this.compileRecord(avro, name, path) : enumGenerator(name, symbols);
    this.byName.set(name, generator);
    return generator;
  }

  private compileRecord({ fields = [] }: AvroObject, name: string, path: string): Generator {
    const namespace = name.slice(0, Math.max(0, name.lastIndexOf('.')));
    const pathOf = (field: string): string =>
      path.startsWith('field ') ? `${path}.${field}` : `field ${field}`;
    const parts = fields.map((field) => this.compile(field.type, namespace, pathOf(field.name)));
    const schema = structSchema(
      parts.map((part, at) => [fields[at]!.name, part.schema]),
      { name },
    );
    return {
      schema,
      bytesMax: parts.reduce((sum, part) => sum + part.bytesMax, VALUE_BYTES),
      generate: (random, at) =>
        new Struct(
          schema,
          parts.map((part) => part.generate(random, at)),
        ),
    };
  }

  private compileUnion(branches: readonly AvroJson[], namespace: string, path: string): Generator {
    const others = branches.filter(
      (branch) => branch !== 'null' && (branch as AvroObject).type !== 'null',
    );
    if (others.length !== 1)
      throw new RangeError('a union must have exactly one type besides null');
    const { schema, generate, bytesMax } = this.compile(others[0]!, namespace, path);
    if (branches.length === 1) return { schema, generate, bytesMax };
    const optional = { ...schema, optional: true };
    const retype = (value: Value): Value =>
      value instanceof Struct && optional.type === 'struct'
        ? new Struct(optional, value.values)
        : value;
    return {
      schema: optional,
      bytesMax,
      generate: (random, at) => (random.chance(0.5) ? null : retype(generate(random, at))),
    };
  }
}

function checkAnnotations({ type, 'arg.properties': annotations = {} }: AvroObject): Annotations {
  const allowed = ['options', ...(ANNOTATIONS[String(type)] ?? [])];
  const unknown = Object.keys(annotations).find((name) => !allowed.includes(name));
  if (unknown === undefined) return annotations;
  throw new RangeError(
    `arg.properties.${unknown} is not supported for ${type}: expected ${allowed.join(', ')}`,
  );
}

function collection(type: 'array' | 'map', item: Generator, annotations: Annotations): Generator {
  const length = lengths(annotations);
  const times = <Item>(make: ValueGenerator<Item>): ValueGenerator<Item[]> => {
    return (random, at) => Array.from({ length: length(random, at) }, () => make(random, at));
  };
  const bytesOf = (itemBytes: number): number => VALUE_BYTES + length.lengthMax * itemBytes;
  if (type === 'array')
    return {
      schema: arraySchema(item.schema),
      generate: times(item.generate),
      bytesMax: bytesOf(item.bytesMax),
    };
  const key = new Compiler().compile(
    { type: 'string', 'arg.properties': (annotations['keys'] ?? {}) as Annotations },
    '',
    'keys',
  );
  const entries = times(
    (random, at) => [key.generate(random, at), item.generate(random, at)] as const,
  );
  return {
    schema: mapSchema(key.schema, item.schema),
    generate: (random, at) => new Map(entries(random, at)),
    bytesMax: bytesOf(key.bytesMax + item.bytesMax),
  };
}

function decimalGenerator({
  precision = 0,
  scale = 0,
  'arg.properties': annotations = {},
}: AvroObject): Generator {
  const other = Object.keys(annotations).find((name) => name !== 'range');
  if (other !== undefined)
    throw new RangeError(`arg.properties.${other} is not supported for a decimal: expected range`);
  if (!(precision > 0)) throw new RangeError('a decimal needs a precision');
  const next = decimals(annotations, precision, scale);
  return {
    schema: decimalSchema(scale, { parameters: { [AvroMarker.precision]: String(precision) } }),
    generate: (random, at) => new Decimal(next(random, at), scale),
    bytesMax: VALUE_BYTES,
  };
}

/** An enum is a string whose schema lists the symbols, as in Confluent's Avro converter. */
function enumGenerator(name: string, symbols: readonly string[]): Generator {
  if (symbols.length === 0) throw new RangeError('an enum needs a symbol');
  const key = 'io.confluent.connect.avro.Enum';
  const parameters = {
    [key]: name,
    ...Object.fromEntries(symbols.map((symbol) => [`${key}.${symbol}`, symbol])),
  };
  return {
    schema: primitiveSchema('string', { name, parameters }),
    generate: (random) => symbols[random.below(symbols.length)]!,
    bytesMax: symbols.reduce((max, it) => Math.max(max, it.length), VALUE_BYTES),
  };
}

function withOptions(
  { schema }: Generator,
  { options, prefix = '', suffix = '' }: Annotations,
): Generator {
  if (!Array.isArray(options) || options.length === 0)
    throw new RangeError('options must be a list of values');
  const values = options.map((option) => {
    const value = optionValue(schema, option);
    validateValue(schema, value);
    return typeof value === 'string' ? `${prefix}${value}${suffix}` : value;
  });
  const lengthMax = options.reduce<number>(
    (max, it) => Math.max(max, JSON.stringify(it).length),
    0,
  );
  const bytesMax = VALUE_BYTES + `${prefix}${suffix}`.length + lengthMax;
  return { schema, generate: (random) => values[random.below(values.length)]!, bytesMax };
}

/** Converts an option from JSON. A value of another type is returned unchanged, and then fails validation. */
function optionValue(schema: Schema, json: unknown): Value {
  if (schema.type === 'int64' && Number.isInteger(json)) return BigInt(json as number);
  if (schema.type === 'bytes' && typeof json === 'string') return Buffer.from(json, 'latin1');
  if (typeof json !== 'object' || json === null) return (json ?? null) as Value;
  if (schema.type === 'array' && Array.isArray(json))
    return json.map((item) => optionValue(schema.values, item));
  if (schema.type === 'map')
    return new Map(
      Object.entries(json).map(([key, item]) => [key, optionValue(schema.values, item)]),
    );
  if (schema.type !== 'struct') return json as Value;
  const members = json as Record<string, unknown>;
  return new Struct(
    schema,
    schema.fields.map((field) => optionValue(field.schema, members[field.name])),
  );
}

function withLogicalType(
  { type, logicalType, 'arg.properties': annotations }: AvroObject,
  plain: Generator,
): Generator {
  const schema = LOGICAL_SCHEMAS[`${type} ${logicalType}`];
  if (schema === undefined) return plain;
  if (annotations === undefined)
    throw new RangeError(`${logicalType} needs a range, an iteration or options`);
  return {
    schema,
    generate: (random, at) => fromPhysical(schema, plain.generate(random, at)),
    bytesMax: VALUE_BYTES,
  };
}
