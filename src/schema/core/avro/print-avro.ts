/**
 * Prints Avro schemas with attributes in the order of Avro's Java library (`Schema.toString`), which is also the text
 * that clients send when they look up a schema.
 */

import {
  isJsonObject,
  type Json,
  JsonNumber,
  printJson,
  sortedByName,
  sortJson,
} from '../../../base/json/lossless-json.ts';
import { javaNumberText } from '../../../base/text/java-number.ts';
import {
  type AvroField,
  type AvroName,
  type AvroNamed,
  type AvroType,
  definitionOf,
  PRIMITIVES,
} from './avro-type.ts';

const TYPE_NAMES: readonly string[] = [
  ...PRIMITIVES,
  'record',
  'enum',
  'array',
  'map',
  'union',
  'fixed',
];
/** The logical types that Avro's library knows. In a normalized schema, they and their parameters are printed first. */
const LOGICAL_TYPES: ReadonlySet<string> = new Set([
  'decimal',
  'big-decimal',
  'uuid',
  'duration',
  'date',
  'time-millis',
  'time-micros',
  'timestamp-millis',
  'timestamp-micros',
  'timestamp-nanos',
  'local-timestamp-millis',
  'local-timestamp-micros',
  'local-timestamp-nanos',
]);

export type PrintAvroOptions = {
  /** The full names of types that are defined elsewhere, and so are printed as references. */
  readonly defined?: Iterable<string>;
  /** Prints the same text for schemas that differ only in the order of attributes. */
  readonly normalizes?: boolean;
};

export function printAvro(type: AvroType, options: PrintAvroOptions = {}): string {
  const printer = new AvroPrinter(new Set(options.defined), options.normalizes === true);
  return printJson(printer.type(type, ''));
}

/** Prints the definition of this type only, with other named types as references. */
export function printAvroDefinition(type: AvroNamed): string {
  const everyName: KnownNames = { has: () => true, add: () => null };
  return printJson(new AvroPrinter(everyName, false).definition(type, ''));
}

type KnownNames = { has(name: string): boolean; add(name: string): unknown };

class AvroPrinter {
  /** The full names printed so far. A type is defined at its first occurrence and referenced afterwards. */
  private readonly defined: KnownNames;
  private readonly normalizes: boolean;

  constructor(defined: KnownNames, normalizes: boolean) {
    this.defined = defined;
    this.normalizes = normalizes;
  }

  type(use: AvroType, namespace: string): Json {
    const type = definitionOf(use);
    switch (type.kind) {
      case 'union':
        return type.branches.map((branch) => this.type(branch, namespace));
      case 'record':
      case 'enum':
      case 'fixed':
        return this.named(type, namespace);
      case 'array':
        return this.object(
          ['type', 'array'],
          ['items', this.type(type.items, namespace)],
          ...this.properties(type.properties),
        );
      case 'map':
        return this.object(
          ['type', 'map'],
          ['values', this.type(type.values, namespace)],
          ...this.properties(type.properties),
        );
      default:
        if (type.properties.size === 0) return type.kind;
        return this.object(['type', type.kind], ...this.properties(type.properties));
    }
  }

  private named(type: AvroNamed, namespace: string): Json {
    if (this.defined.has(type.name.fullName)) return shorten(type.name, namespace);
    this.defined.add(type.name.fullName);
    return this.definition(type, namespace);
  }

  definition(type: AvroNamed, namespace: string): Json {
    const { name } = type;
    return this.object(
      ['type', type.kind === 'record' && type.isError ? 'error' : type.kind],
      ['name', name.name],
      ['namespace', name.namespace === namespace ? undefined : name.namespace],
      ['doc', type.doc === null || (this.normalizes && type.doc === '') ? undefined : type.doc],
      ...this.content(type),
      ...this.properties(type.properties),
      [
        'aliases',
        this.aliases(
          type.aliases.map((alias) => alias.fullName),
          type,
        ),
      ],
    );
  }

  private content(type: AvroNamed): [string, Json | undefined][] {
    switch (type.kind) {
      case 'record':
        return [['fields', type.fields.map((field) => this.field(field, type.name.namespace))]];
      case 'enum':
        return [
          ['symbols', [...type.symbols]],
          ['default', type.defaultSymbol ?? undefined],
        ];
      case 'fixed':
        return [['size', new JsonNumber(`${type.sizeBytes}`)]];
    }
  }

  private field(field: AvroField, namespace: string): Json {
    return this.object(
      ['name', field.name],
      ['type', this.type(field.type, namespace)],
      ['doc', field.doc ?? undefined],
      ['default', field.default === undefined ? undefined : this.value(field.default)],
      ['order', field.order === 'ascending' ? undefined : field.order],
      ['aliases', this.aliases(field.aliases, null)],
      ...this.properties(field.properties),
    );
  }

  /**
   * Returns the JSON list of aliases, or undefined if there are none. `of` is the named type that has the aliases, and
   * they are printed relative to its namespace. `of` is null for a field, whose aliases have no namespace.
   */
  private aliases(names: readonly string[], of: AvroNamed | null): Json | undefined {
    if (names.length === 0) return undefined;
    const ordered = this.normalizes ? names.toSorted() : names;
    if (of === null) return [...ordered];
    const byFullName = new Map(of.aliases.map((alias) => [alias.fullName, alias]));
    return ordered.map((name) => shorten(byFullName.get(name)!, of.name.namespace));
  }

  private properties(properties: ReadonlyMap<string, Json>): [string, Json][] {
    if (!this.normalizes) return [...properties].map(([name, value]) => [name, this.value(value)]);
    const logicalType = properties.get('logicalType');
    const first: string[] = [];
    if (typeof logicalType === 'string' && LOGICAL_TYPES.has(logicalType)) {
      first.push('logicalType', ...(logicalType === 'decimal' ? ['precision', 'scale'] : []));
    }
    const others = sortedByName(properties).filter(([name]) => !first.includes(name));
    const leading = first.flatMap((name): [string, Json][] => {
      const value = properties.get(name);
      return value === undefined ? [] : [[name, value]];
    });
    return [...leading, ...others].map(([name, value]) => [name, this.value(value)]);
  }

  private value(value: Json): Json {
    const printed = withJavaNumbers(value);
    return this.normalizes ? sortJson(printed) : printed;
  }

  private object(...members: [string, Json | undefined][]): Json {
    return new Map(members.filter((member): member is [string, Json] => member[1] !== undefined));
  }
}

/** Omits the namespace if it is the enclosing one, unless the simple name would be read as a built-in Avro type. */
function shorten(name: AvroName, namespace: string): string {
  return name.namespace === namespace && !TYPE_NAMES.includes(name.name)
    ? name.name
    : name.fullName;
}

/** Formats floating-point numbers like Java's `Double.toString`. */
function withJavaNumbers(value: Json): Json {
  if (Array.isArray(value)) return value.map(withJavaNumbers);
  if (isJsonObject(value))
    return new Map([...value].map(([name, each]) => [name, withJavaNumbers(each)]));
  if (!(value instanceof JsonNumber) || /^-?\d+$/.test(value.text) || !Number.isFinite(value.value))
    return value;
  return new JsonNumber(javaNumberText(value.value));
}
