/**
 * Checks whether a reader schema can read data of a writer schema, by Avro's schema resolution rules. It reports every
 * incompatibility with its location, like `SchemaCompatibility` of Avro's Java library.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import { excerpt } from '../../../base/text/excerpt.ts';
import { ComparisonCache, IncomparableError } from '../comparison-cache.ts';
import { type Incompatibility, reasonText } from '../incompatibility.ts';
import type { ReaderWriterLabels } from '../roles.ts';
import {
  type AvroDefinition,
  type AvroEnum,
  type AvroField,
  type AvroFixed,
  type AvroNamed,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
  definitionOf,
  PRIMITIVES,
} from './avro-type.ts';

type Difference = {
  readonly errorType:
    | 'NAME_MISMATCH'
    | 'FIXED_SIZE_MISMATCH'
    | 'MISSING_ENUM_SYMBOLS'
    | 'READER_FIELD_MISSING_DEFAULT_VALUE'
    | 'TYPE_MISMATCH'
    | 'MISSING_UNION_BRANCH';
  /** The location, as a JSON pointer into the reader schema. */
  readonly path: string;
  readonly info: string;
  readonly reader: AvroDefinition;
  readonly writer: AvroDefinition;
  /** The innermost field that contains the location, as `Record.field`. */
  readonly field?: string;
  /** For a missing union branch: why the reader's branch of the same name cannot read the writer's. */
  readonly causes?: readonly Difference[];
};

/** For each reader type, the writer types that can be promoted to it. */
const PROMOTED: { readonly [reader: string]: readonly string[] } = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
};

export function avroIncompatibilities(
  reader: AvroType,
  writer: AvroType,
  roles: ReaderWriterLabels,
): Incompatibility[] {
  return new AvroComparison().compare(reader, writer, []).map((each) => {
    const description = describe(each, roles);
    return {
      message: `{errorType:'${each.errorType}', description:'${description}', additionalInfo:'${each.info}'}`,
      reasons: () => reasonsOf(each, undefined, roles, new Set()),
    };
  });
}

class AvroComparison {
  private readonly pairs: ComparisonCache<AvroDefinition, Difference> = new ComparisonCache();
  private readonly branchesByName: Map<AvroUnion, ReadonlyMap<string, readonly AvroType[]>> =
    new Map();

  compare(
    readerUse: AvroType,
    writerUse: AvroType,
    path: readonly string[],
  ): readonly Difference[] {
    const reader = definitionOf(readerUse);
    const writer = definitionOf(writerUse);
    const compare = (): readonly Difference[] => this.compareDefinitions(reader, writer, path);
    // Comparisons with a primitive type are not memoized. Primitive types are shared objects, so a memoized result
    // would report the path of another occurrence.
    return isPrimitive(reader) || isPrimitive(writer)
      ? compare()
      : this.pairs.memoize(reader, writer, compare);
  }

  private compareDefinitions(
    reader: AvroDefinition,
    writer: AvroDefinition,
    path: readonly string[],
  ): readonly Difference[] {
    if (writer.kind === 'union') {
      if (reader.kind === 'union') return this.compareUnions(reader, writer, path);
      return writer.branches.flatMap((branch, index) =>
        this.compare(reader, branch, [...path, `${index}`]),
      );
    }
    if (reader.kind === 'union') return this.compareWithBranches(reader, writer, path);
    if (reader.kind === 'array' && writer.kind === 'array') {
      return this.compare(reader.items, writer.items, [...path, 'items']);
    }
    if (reader.kind === 'map' && writer.kind === 'map') {
      return this.compare(reader.values, writer.values, [...path, 'values']);
    }
    if (reader.kind === 'fixed' && writer.kind === 'fixed') {
      return [...compareNames(reader, writer, path), ...compareSizes(reader, writer, path)];
    }
    if (reader.kind === 'enum' && writer.kind === 'enum') {
      return [...compareNames(reader, writer, path), ...compareSymbols(reader, writer, path)];
    }
    if (reader.kind === 'record' && writer.kind === 'record') {
      return [...compareNames(reader, writer, path), ...this.compareFields(reader, writer, path)];
    }
    if (reader.kind === writer.kind || PROMOTED[reader.kind]?.includes(writer.kind)) return [];
    const [from, to] = [writer.kind.toUpperCase(), reader.kind.toUpperCase()];
    const info = `reader type: ${to} not compatible with writer type: ${from}`;
    return [{ errorType: 'TYPE_MISMATCH', path: pointer(path), info, reader, writer }];
  }

  private compareWithBranches(
    reader: AvroUnion,
    writer: AvroDefinition,
    path: readonly string[],
  ): Difference[] {
    let causes: readonly Difference[] = [];
    for (const branch of this.branchesFor(writer, reader)) {
      const found = this.compare(branch, writer, []);
      if (found.length === 0) return [];
      if (definitionOf(branch).kind === writer.kind) causes = found;
    }
    const info = `reader union lacking writer type: ${writer.kind.toUpperCase()}`;
    return [
      { errorType: 'MISSING_UNION_BRANCH', path: pointer(path), info, reader, writer, causes },
    ];
  }

  private compareUnions(
    reader: AvroUnion,
    writer: AvroUnion,
    path: readonly string[],
  ): Difference[] {
    return writer.branches.flatMap((branch, index) =>
      this.compare(reader, branch, []).map((it) => ({
        ...it,
        path: pointer([...path, `${index}`]),
      })),
    );
  }

  /**
   * Returns the branches of the reader's union that could read the type `writer`. They are looked up by type name
   * instead of being tried in turn, because a union can have thousands of record branches.
   */
  private branchesFor(writer: AvroDefinition, reader: AvroUnion): readonly AvroType[] {
    const byName = getOrMake(this.branchesByName, reader, () => groupByName(reader.branches));
    return byName.get('name' in writer ? writer.name.name : '') ?? [];
  }

  private compareFields(
    reader: AvroRecord,
    writer: AvroRecord,
    path: readonly string[],
  ): Difference[] {
    let byName: ReadonlyMap<string, AvroField> | null = null;
    const found: Difference[] = [];
    for (const [index, field] of reader.fields.entries()) {
      // Try the writer's field at the same index first: most fields keep their position between versions.
      let source = writer.fields[index];
      // The reader's field is new if it lies past the writer's last field and all earlier fields matched by position.
      // No lookup by name is needed then.
      const isAppended = source === undefined && byName === null;
      if (field.aliases.length > 0 || (source?.name !== field.name && !isAppended)) {
        byName ??= fieldsByName(writer);
        source = findWriterField(field, byName);
      }
      if (source === undefined) {
        if (field.default !== undefined) continue;
        const errorType = 'READER_FIELD_MISSING_DEFAULT_VALUE';
        const at = pointer([...path, 'fields', `${index}`]);
        found.push(
          inField(reader, field, { errorType, path: at, info: field.name, reader, writer }),
        );
      } else if (!isSameSimpleType(field.type, source.type)) {
        const nested = this.compare(field.type, source.type, [
          ...path,
          'fields',
          `${index}`,
          'type',
        ]);
        found.push(...nested.map((it) => inField(reader, field, it)));
      }
    }
    return found;
  }
}

function fieldsByName({ fields }: AvroRecord): ReadonlyMap<string, AvroField> {
  const byName = new Map<string, AvroField>();
  for (const field of fields) byName.set(field.name, field);
  return byName;
}

const PRIMITIVE_KINDS: ReadonlySet<string> = new Set(PRIMITIVES);

function isPrimitive({ kind }: AvroType): boolean {
  return PRIMITIVE_KINDS.has(kind);
}

/**
 * Returns true if both types are the same primitive, or the same union of primitives. This fast path does not allocate.
 */
function isSameSimpleType(reader: AvroType, writer: AvroType): boolean {
  if (reader.kind === 'union' && writer.kind === 'union') {
    const { branches } = writer;
    if (reader.branches.length !== branches.length) return false;
    return reader.branches.every((branch, index) => isSameSimpleType(branch, branches[index]!));
  }
  return reader.kind === writer.kind && isPrimitive(reader);
}

/** Groups union branches by simple name and by alias. Unnamed types are under the empty name. */
function groupByName(branches: readonly AvroType[]): ReadonlyMap<string, readonly AvroType[]> {
  const byName = new Map<string, AvroType[]>();
  for (const branch of branches) {
    const type = definitionOf(branch);
    const names = 'name' in type ? [type.name, ...type.aliases].map(({ name }) => name) : [''];
    for (const name of new Set(names)) {
      const others = byName.get(name);
      if (others === undefined) byName.set(name, [branch]);
      else others.push(branch);
    }
  }
  return byName;
}

/** Finds the writer's field that matches a reader's field, by name or by one of the reader's aliases. */
function findWriterField(
  { name, aliases }: AvroField,
  written: ReadonlyMap<string, AvroField>,
): AvroField | undefined {
  if (aliases.length === 0) return written.get(name);
  const [found, ...others] = [name, ...aliases].filter((each) => written.has(each));
  if (others.length > 0)
    throw new IncomparableError(`field ${name} matches several fields of the writer schema`);
  return found === undefined ? undefined : written.get(found);
}

function inField(record: AvroRecord, { name }: AvroField, found: Difference): Difference {
  return found.field === undefined ? { field: `${record.name.name}.${name}`, ...found } : found;
}

/** Compares simple names, so namespaces may differ. A reader's alias must match the writer's full name. */
function compareNames(reader: AvroNamed, writer: AvroNamed, path: readonly string[]): Difference[] {
  const { name, fullName } = writer.name;
  if (reader.name.name === name || reader.aliases.some((alias) => alias.fullName === fullName))
    return [];
  return [
    {
      errorType: 'NAME_MISMATCH',
      path: pointer([...path, 'name']),
      info: `expected: ${fullName}`,
      reader,
      writer,
    },
  ];
}

function compareSizes(reader: AvroFixed, writer: AvroFixed, path: readonly string[]): Difference[] {
  if (reader.sizeBytes === writer.sizeBytes) return [];
  const info = `expected: ${writer.sizeBytes}, found: ${reader.sizeBytes}`;
  return [
    { errorType: 'FIXED_SIZE_MISMATCH', path: pointer([...path, 'size']), info, reader, writer },
  ];
}

/** Reports enum symbols that the reader lacks, unless the reader has a default symbol to replace them. */
function compareSymbols(reader: AvroEnum, writer: AvroEnum, path: readonly string[]): Difference[] {
  const symbols = new Set(reader.symbols);
  const missing = writer.symbols.filter((symbol) => !symbols.has(symbol));
  if (missing.length === 0 || reader.defaultSymbol !== null) return [];
  const info = `[${missing.toSorted().join(', ')}]`;
  return [
    {
      errorType: 'MISSING_ENUM_SYMBOLS',
      path: pointer([...path, 'symbols']),
      info,
      reader,
      writer,
    },
  ];
}

function pointer(path: readonly string[]): string {
  return `/${path.join('/')}`;
}

function describe(
  { errorType, path, info }: Difference,
  { reader, writer }: ReaderWriterLabels,
): string {
  switch (errorType) {
    case 'FIXED_SIZE_MISMATCH':
      return (
        `The size of FIXED type field at path '${path}' in the ${reader} schema does not match with the ` +
        `${writer} schema`
      );
    case 'TYPE_MISMATCH':
      return `The type (path '${path}') of a field in the ${reader} schema does not match with the ${writer} schema`;
    case 'NAME_MISMATCH':
      return `The name of the schema has changed (path '${path}')`;
    case 'MISSING_ENUM_SYMBOLS':
      return `The ${reader} schema is missing enum symbols '${info}' at path '${path}' in the ${writer} schema`;
    case 'MISSING_UNION_BRANCH':
      return `The ${reader} schema is missing a type inside a union field at path '${path}' in the ${writer} schema`;
    case 'READER_FIELD_MISSING_DEFAULT_VALUE':
      return (
        `The field '${info}' at path '${path}' in the ${reader} schema has no default value and is missing in the ` +
        `${writer} schema`
      );
  }
}

/** Replaces a missing union branch with its causes. `seen` keeps a shared type from being explained at each use. */
function reasonsOf(
  found: Difference,
  outerField: string | undefined,
  roles: ReaderWriterLabels,
  seen: Set<Difference>,
): string[] {
  if (seen.has(found)) return [];
  seen.add(found);
  const { field = outerField, causes = [], errorType } = found;
  if (causes.length === 0) return [reasonText(field, problemOf(found, roles), errorType)];
  return causes.flatMap((it) => reasonsOf(it, field, roles, seen));
}

function problemOf(
  { errorType, info, reader, writer }: Difference,
  roles: ReaderWriterLabels,
): string {
  const schema = `the ${roles.reader} schema`;
  const mismatch = `${schema} cannot read ${typeName(writer)} as ${typeName(reader)}`;
  switch (errorType) {
    case 'READER_FIELD_MISSING_DEFAULT_VALUE':
      return `${schema} has no default for this field, which the ${roles.writer} schema lacks`;
    case 'MISSING_ENUM_SYMBOLS':
      return `${schema} lacks the symbols ${info} of the enum ${typeName(reader)}, and has no default symbol`;
    case 'NAME_MISMATCH':
      return `${mismatch}, because it has no alias for that name`;
    default:
      return mismatch;
  }
}

function typeName(type: AvroDefinition): string {
  if (type.kind === 'union') return excerpt(`[${type.branches.map(branchName).join(', ')}]`);
  return type.kind === 'fixed'
    ? `${branchName(type)} of ${type.sizeBytes} bytes`
    : branchName(type);
}
