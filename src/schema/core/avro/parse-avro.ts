/**
 * Parses Avro schemas like Avro's Java library, which Confluent's registry uses. It accepts forward references, Unicode
 * letters in names, and defaults that match any branch of a union.
 */
import {
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  printJson,
} from '../../../base/json/lossless-json.ts';
import { InvalidSchemaError } from '../parsed-schema.ts';
import { isValidDefault } from './avro-default.ts';
import {
  type AvroEnum,
  type AvroField,
  type AvroFixed,
  type AvroName,
  type AvroNamed,
  type AvroNameReference,
  type AvroPrimitive,
  type AvroRecord,
  type AvroType,
  PRIMITIVES,
  qualify,
} from './avro-type.ts';
import { printAvro, printAvroDefinition } from './print-avro.ts';

const TYPE_ATTRIBUTES = [
  'doc',
  'fields',
  'items',
  'name',
  'namespace',
  'size',
  'symbols',
  'values',
  'type',
  'aliases',
];
const FIELD_ATTRIBUTES = ['default', 'doc', 'name', 'order', 'type', 'aliases'];

// All schemas share these empty values to save memory: a subject with hundreds of large versions can have over 100,000
// fields.
const NO_PROPERTIES: JsonObject = new Map();
const NO_ALIASES: readonly string[] = [];
const PLAIN_PRIMITIVES: ReadonlyMap<string, AvroPrimitive> = new Map(
  PRIMITIVES.map((kind) => [kind, { kind, properties: NO_PROPERTIES }]),
);

/** Parses a schema and its references, and holds the named types that they define. */
export class AvroParser {
  private readonly definitions: Map<string, AvroNamed> = new Map();
  private readonly redefinitions: AvroNamed[] = [];
  /**
   * The references to named types in the schema being parsed. They are resolved after the whole schema has been read.
   */
  private readonly nameUses: Map<
    AvroNameReference,
    { readonly written: string; readonly name: AvroName }
  > = new Map();
  private readonly fieldsWithDefault: AvroField[] = [];

  /**
   * Parses one schema and returns its root type. Later calls can refer to the named types that it defines.
   * @param validates Also checks defaults and namespaces, which older Avro libraries did not.
   * @throws InvalidSchemaError
   */
  parse(schema: Json, validates: boolean): AvroType {
    const knownCount = this.definitions.size;
    const type = this.type(schema, '');
    if (validates) {
      for (const { name } of [...this.definitions.values()].slice(knownCount)) checkNamespace(name);
    }
    for (const [use, { written, name }] of this.nameUses) {
      // If the name is not in the enclosing namespace, try the null namespace.
      use.definition = this.definitions.get(name.fullName) ?? this.definitions.get(written) ?? null;
      if (use.definition === null)
        throw new InvalidSchemaError(`Undefined schema: ${name.fullName}`);
    }
    this.nameUses.clear();
    for (const again of this.redefinitions.splice(0)) {
      const { fullName } = again.name;
      if (printAvroDefinition(again) !== printAvroDefinition(this.definitions.get(fullName)!))
        throw new InvalidSchemaError(`Can't redefine: ${fullName}`);
    }
    for (const field of this.fieldsWithDefault.splice(0)) {
      if (!validates || isValidDefault(field.type, field.default)) continue;
      const value = printJson(field.default!);
      throw new InvalidSchemaError(
        `Invalid default for field ${field.name}: ${value} not a ${printAvro(field.type)}`,
      );
    }
    return type;
  }

  private type(schema: Json, namespace: string): AvroType {
    if (typeof schema === 'string') return this.named(schema, namespace);
    if (Array.isArray(schema)) return this.union(schema, namespace);
    if (!isJsonObject(schema))
      throw new InvalidSchemaError(`Schema not yet supported: ${printJson(schema)}`);
    const kind = requiredText(schema, 'type', 'No type');
    switch (kind) {
      case 'record':
      case 'error':
        return this.record(schema, namespace, kind === 'error');
      case 'enum':
        return this.define(readEnum(schema, namespace));
      case 'fixed':
        return this.define(readFixed(schema, namespace));
      case 'array':
        return {
          kind,
          items: this.type(required(schema, 'items', 'Array has no items type'), namespace),
          properties: propertiesOf(schema, TYPE_ATTRIBUTES),
        };
      case 'map':
        return {
          kind,
          values: this.type(required(schema, 'values', 'Map has no values type'), namespace),
          properties: propertiesOf(schema, TYPE_ATTRIBUTES),
        };
      default:
        return isPrimitive(kind)
          ? { kind, properties: propertiesOf(schema, TYPE_ATTRIBUTES) }
          : this.named(kind, namespace);
    }
  }

  private named(name: string, namespace: string): AvroType {
    const primitive = PLAIN_PRIMITIVES.get(name);
    if (primitive !== undefined) return primitive;
    const use: AvroNameReference = { kind: 'name', definition: null };
    this.nameUses.set(use, { written: name, name: qualify(name, namespace) });
    return use;
  }

  private union(schemas: Json[], namespace: string): AvroType {
    const branches = schemas.map((schema) => this.type(schema, namespace));
    const names = new Set<string>();
    for (const branch of branches) {
      if (branch.kind === 'union')
        throw new InvalidSchemaError(`Nested union: ${printJson(schemas)}`);
      const name = this.branchName(branch);
      if (names.has(name)) throw new InvalidSchemaError(`Duplicate in union:${name}`);
      names.add(name);
    }
    return { kind: 'union', branches };
  }

  private branchName(branch: AvroType): string {
    if (branch.kind === 'name') return this.nameUses.get(branch)!.name.fullName;
    return 'name' in branch ? branch.name.fullName : branch.kind;
  }

  private record(schema: JsonObject, namespace: string, isError: boolean): AvroNamed {
    const named = readNamed(schema, namespace);
    const fields = schema.get('fields');
    if (!Array.isArray(fields))
      throw new InvalidSchemaError(`Record has no fields: ${printJson(schema)}`);
    const names = new Set<string>();
    const record: AvroRecord = {
      kind: 'record',
      ...named,
      isError,
      fields: fields.map((each) => {
        const field = this.field(each, named.name.namespace);
        if (names.has(field.name)) {
          throw new InvalidSchemaError(
            `Duplicate field ${field.name} in record ${named.name.fullName}`,
          );
        }
        names.add(field.name);
        return field;
      }),
    };
    return this.define(record);
  }

  private field(schema: Json, namespace: string): AvroField {
    if (!isJsonObject(schema)) throw new InvalidSchemaError(`No field name: ${printJson(schema)}`);
    const order = optionalText(schema, 'order')?.toLowerCase() ?? 'ascending';
    if (order !== 'ascending' && order !== 'descending' && order !== 'ignore') {
      throw new InvalidSchemaError(`No order of fields: ${order}`);
    }
    const field: AvroField = {
      name: validName(requiredText(schema, 'name', 'No field name')),
      type: this.type(required(schema, 'type', 'No field type'), namespace),
      doc: optionalText(schema, 'doc'),
      default: schema.get('default'),
      order,
      aliases: aliasesOf(schema),
      properties: propertiesOf(schema, FIELD_ATTRIBUTES),
    };
    if (field.default !== undefined) this.fieldsWithDefault.push(field);
    return field;
  }

  private define(type: AvroNamed): AvroNamed {
    const known = this.definitions.get(type.name.fullName);
    if (known === undefined) this.definitions.set(type.name.fullName, type);
    else this.redefinitions.push(type);
    return known ?? type;
  }
}

function readEnum(schema: JsonObject, namespace: string): AvroEnum {
  const named = readNamed(schema, namespace);
  const symbols = schema.get('symbols');
  if (!Array.isArray(symbols))
    throw new InvalidSchemaError(`Enum has no symbols: ${printJson(schema)}`);
  const names = new Set<string>();
  for (const symbol of symbols) {
    if (typeof symbol !== 'string')
      throw new InvalidSchemaError(`No enum symbol: ${printJson(symbol)}`);
    if (names.has(symbol)) throw new InvalidSchemaError(`Duplicate enum symbol: ${symbol}`);
    names.add(validName(symbol));
  }
  const defaultSymbol = optionalText(schema, 'default');
  if (defaultSymbol !== null && !names.has(defaultSymbol)) {
    throw new InvalidSchemaError(
      `The Enum Default: ${defaultSymbol} is not in the enum symbol set: [${[...names].join(', ')}]`,
    );
  }
  const properties = propertiesOf(schema, [...TYPE_ATTRIBUTES, 'default']);
  return { kind: 'enum', ...named, symbols: [...names], defaultSymbol, properties };
}

function readFixed(schema: JsonObject, namespace: string): AvroFixed {
  const named = readNamed(schema, namespace);
  const size = schema.get('size');
  if (!(size instanceof JsonNumber) || !/^\d{1,10}$/.test(size.text) || size.value > 0x7fffffff) {
    throw new InvalidSchemaError(`Invalid or no size: ${printJson(schema)}`);
  }
  return { kind: 'fixed', ...named, sizeBytes: size.value };
}

function readNamed(
  schema: JsonObject,
  outerNamespace: string,
): Pick<AvroNamed, 'name' | 'doc' | 'aliases' | 'properties'> {
  const written = requiredText(schema, 'name', 'No name in schema');
  const name = qualify(written, optionalText(schema, 'namespace') ?? outerNamespace);
  validName(name.name);
  if (isPrimitive(name.fullName)) {
    throw new InvalidSchemaError(`Schemas may not be named after primitives: ${name.fullName}`);
  }
  return {
    name,
    doc: optionalText(schema, 'doc'),
    aliases: aliasesOf(schema).map((alias) => {
      const other = qualify(alias, name.namespace);
      validName(other.name);
      return other;
    }),
    properties: propertiesOf(schema, TYPE_ATTRIBUTES),
  };
}

function aliasesOf(schema: JsonObject): readonly string[] {
  const aliases = schema.get('aliases');
  if (aliases === undefined) return NO_ALIASES;
  if (!Array.isArray(aliases))
    throw new InvalidSchemaError(`aliases not an array: ${printJson(schema)}`);
  const names = aliases.map((alias) => {
    if (typeof alias === 'string') return alias;
    throw new InvalidSchemaError(`alias not a string: ${printJson(alias)}`);
  });
  return [...new Set(names)];
}

function validName(name: string): string {
  const problem = findNameProblem(name);
  if (problem !== null) throw new InvalidSchemaError(problem);
  return name;
}

function checkNamespace({ namespace }: AvroName): void {
  if (namespace === '') return;
  for (const part of namespace.split('.')) {
    const problem = findNameProblem(part);
    if (problem === null) continue;
    throw new InvalidSchemaError(`Namespace part "${part}" is invalid: ${problem}`);
  }
}

function findNameProblem(name: string): string | null {
  if (/^[\p{L}_][\p{L}\p{Nd}_]*$/u.test(name)) return null;
  if (name === '') return 'Empty name';
  return /^[\p{L}_]/u.test(name)
    ? `Illegal character in: ${name}`
    : `Illegal initial character: ${name}`;
}

function isPrimitive(name: string): name is AvroPrimitive['kind'] {
  return (PRIMITIVES as readonly string[]).includes(name);
}

function propertiesOf(schema: JsonObject, specified: readonly string[]): JsonObject {
  let properties: Map<string, Json> | null = null;
  for (const name of schema.keys()) {
    if (specified.includes(name)) continue;
    properties ??= new Map();
    properties.set(name, schema.get(name)!);
  }
  return properties ?? NO_PROPERTIES;
}

function optionalText(schema: JsonObject, attribute: string): string | null {
  const value = schema.get(attribute);
  return typeof value === 'string' ? value : null;
}

function requiredText(schema: JsonObject, attribute: string, otherwise: string): string {
  const value = optionalText(schema, attribute);
  if (value === null) throw new InvalidSchemaError(`${otherwise}: ${printJson(schema)}`);
  return value;
}

function required(schema: JsonObject, attribute: string, otherwise: string): Json {
  const value = schema.get(attribute);
  if (value === undefined) throw new InvalidSchemaError(`${otherwise}: ${printJson(schema)}`);
  return value;
}
