/** Converts the schema of a struct to a proto3 file with one top-level message. */
import { type Field, LogicalName, type Schema, type StructSchema, schemasEqual } from '../data.ts';
import { DataError } from '../errors.ts';
import { parameterEntries, scaleOf } from '../schemas.ts';
import { identifierOf, splitName } from './data-format.ts';
import { LOGICAL_MESSAGES, ProtobufMarker, type ProtobufOptions } from './protobuf-constants.ts';

const SCALARS = {
  int8: 'int32',
  int16: 'int32',
  int32: 'int32',
  int64: 'int64',
  float32: 'float',
  float64: 'double',
  boolean: 'bool',
  string: 'string',
  bytes: 'bytes',
} as const;

/** A message that is being written. */
type Scope = {
  readonly parent: Scope | null;
  readonly fieldNames: ReadonlySet<string>;
  /** The types that are nested in it, by name. */
  readonly types: Map<string, Schema>;
  readonly definitions: string[];
  nextTag: number;
};

export function printProtobufSchema(schema: Schema | null, options: ProtobufOptions): string {
  if (schema?.type !== 'struct') {
    throw new DataError(
      `ProtobufConverter writes only structs, but found ${schema?.type ?? 'schemaless data'}`,
    );
  }
  return new ProtobufSchemaWriter(options).file(schema);
}

class ProtobufSchemaWriter {
  readonly #options: ProtobufOptions;
  readonly #imports = new Set<string>();
  #unnamedCount = 0;

  constructor(options: ProtobufOptions) {
    this.#options = options;
  }

  file(schema: StructSchema): string {
    const scope: Scope = {
      parent: null,
      fieldNames: new Set(),
      types: new Map(),
      definitions: [],
      nextTag: 1,
    };
    this.#typeName(schema, scope);
    const { namespace } = splitName(schema.name ?? 'Unnamed', this.#options.scrubsNames);
    const imports = [...this.#imports].sort().map((file) => `import "${file}";`);
    return [
      'syntax = "proto3";',
      ...(namespace === '' ? [] : [`package ${namespace};`]),
      ...imports,
      ...scope.definitions,
      '',
    ].join('\n');
  }

  /** Returns the name of a field's type, and defines the type in `scope` unless it is visible there. */
  #typeName(schema: Schema, scope: Scope): string {
    const logical = LOGICAL_MESSAGES.get(schema.name);
    if (logical !== undefined) {
      this.#imports.add(logical[1]);
      return `.${logical[0]}`;
    }
    if (schema.type === 'array' || schema.type === 'map') {
      throw new DataError(
        'Protobuf cannot represent an array or map directly within an array, a map or a oneof',
      );
    }
    const enumName =
      schema.type === 'string' ? schema.parameters?.[ProtobufMarker.enum] : undefined;
    if (schema.type !== 'struct' && enumName === undefined) return SCALARS[schema.type];
    const fullName = enumName ?? schema.name ?? `ConnectDefault${++this.#unnamedCount}`;
    let { name } = splitName(fullName, this.#options.scrubsNames);
    // The fields and the nested types of a message share one namespace.
    while (scope.fieldNames.has(name)) name += 'Message';
    for (let outer: Scope | null = scope; outer !== null; outer = outer.parent) {
      const known = outer.types.get(name);
      if (known === undefined) continue;
      if (
        known.type === schema.type &&
        (schema.type !== 'struct' || hasSameFields(known as StructSchema, schema))
      )
        return name;
      if (outer === scope)
        throw new DataError(
          `Two different schemas have the name ${name}, which Protobuf does not allow`,
        );
      break;
    }
    scope.types.set(name, schema);
    scope.definitions.push(
      schema.type === 'struct' ? this.#message(name, schema, scope) : enumText(name, schema),
    );
    return name;
  }

  #message(name: string, schema: StructSchema, parent: Scope): string {
    const names = schema.fields.flatMap((field) => [
      field,
      ...(isUnion(field.schema) ? field.schema.fields : []),
    ]);
    const fieldNames = new Set(
      names.map((field) => identifierOf(field.name, this.#options.scrubsNames)),
    );
    const scope: Scope = { parent, fieldNames, types: new Map(), definitions: [], nextTag: 1 };
    const fields = schema.fields.map((field) => {
      const { schema: each } = field;
      if (!isUnion(each)) return this.#field(field, scope, true);
      const members = each.fields.map((member) => this.#field(member, scope, false));
      return block(
        `oneof ${identifierOf(field.name.replace(/_\d+$/, ''), this.#options.scrubsNames)}`,
        members,
      );
    });
    return block(`message ${name}`, [...fields, ...scope.definitions]);
  }

  #field({ name, schema }: Field, scope: Scope, hasLabel: boolean): string {
    const tag = Number(schema.parameters?.[ProtobufMarker.tag] ?? scope.nextTag);
    scope.nextTag = Math.max(scope.nextTag, tag + 1);
    const item =
      hasLabel && (schema.type === 'array' || schema.type === 'map') ? schema.values : schema;
    let type = this.#typeName(item, scope);
    if (schema.type === 'array') type = `repeated ${type}`;
    else if (schema.type === 'map') type = `map<${mapKeyOf(schema.keys)}, ${type}>`;
    else if (
      hasLabel &&
      schema.optional &&
      schema.type !== 'struct' &&
      this.#options.hasOptionalLabels
    )
      type = `optional ${type}`;
    return `${type} ${identifierOf(name, this.#options.scrubsNames)} = ${tag}${this.#meta(item)};`;
  }

  /** Returns the option that keeps the scale of a decimal, or the width of a small integer. */
  #meta(schema: Schema): string {
    const isDecimal = schema.name === LogicalName.decimal;
    if (!isDecimal && schema.type !== 'int8' && schema.type !== 'int16') return '';
    const [key, value] = isDecimal ? ['scale', scaleOf(schema)] : ['connect.type', schema.type];
    this.#imports.add('confluent/meta.proto');
    return ` [(confluent.field_meta) = { params: [{ key: "${key}", value: "${value}" }] }]`;
  }
}

function isUnion(schema: Schema): schema is StructSchema & { readonly name: string } {
  return schema.type === 'struct' && schema.name?.startsWith(ProtobufMarker.union) === true;
}

function hasSameFields(a: StructSchema, b: StructSchema): boolean {
  return schemasEqual({ type: 'struct', fields: a.fields }, { type: 'struct', fields: b.fields });
}

function mapKeyOf({ type, name }: Schema): string {
  if (LOGICAL_MESSAGES.has(name) || !/^(int|string|boolean)/.test(type)) {
    throw new DataError(`Protobuf cannot represent a map with keys of type ${name ?? type}`);
  }
  return SCALARS[type as keyof typeof SCALARS];
}

function enumText(name: string, { parameters = {} }: Schema): string {
  const values = parameterEntries(parameters).filter(([key]) =>
    key.startsWith(`${ProtobufMarker.enum}.`),
  );
  return block(
    `enum ${name}`,
    values.map(
      ([key, number]) =>
        `${identifierOf(key.slice(ProtobufMarker.enum.length + 1), false)} = ${Number(number)};`,
    ),
  );
}

function block(head: string, members: readonly string[]): string {
  return `${head} {\n${members.map((member) => `${member.replace(/^/gm, '  ')}\n`).join('')}}`;
}
