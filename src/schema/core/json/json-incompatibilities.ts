/**
 * Checks whether one JSON Schema accepts everything that another accepts, by the rules of Confluent
 * Schema Registry. The rules compare keyword by keyword; changes that only accept more are not reported.
 */
import { StepBudget, StepLimitError } from '../../../base/text/java-regex/bounded-matcher.ts';
import { ComparisonCache, IncomparableError } from '../comparison-cache.ts';
import type { Incompatibility } from '../incompatibility.ts';
import type { ReaderWriterLabels } from '../roles.ts';
import { coversSmallerSide } from './bipartite-matching.ts';
import {
  explainDifference,
  inProperty,
  type JsonDifference,
  type JsonErrorType,
  prefixPaths,
  printDifference,
} from './json-difference.ts';
import {
  type AdditionalRule,
  type ArrayNode,
  type CombinedNode,
  type JsonNode,
  type Limits,
  type NumberNode,
  type ObjectNode,
  type StringNode,
  targetOf,
} from './json-node.ts';

type Target = ReturnType<typeof targetOf>;

/**
 * The strictness of JSON Schema compatibility checks. `LENIENT` allows adding optional properties to an object with an
 * open content model, like adding fields in Avro.
 */
export type CompatibilityPolicy = 'STRICT' | 'LENIENT';

/**
 * Maps each keyword for additional properties or items to the prefix of its error types, such as `ADDITIONAL_ITEMS` in
 * `ADDITIONAL_ITEMS_REMOVED`.
 */
const REST_NAMES = {
  additionalProperties: 'ADDITIONAL_PROPERTIES',
  unevaluatedProperties: 'UNEVALUATED_PROPERTIES',
  additionalItems: 'ADDITIONAL_ITEMS',
  unevaluatedItems: 'UNEVALUATED_ITEMS',
} as const;

/**
 * The differences that the `LENIENT` policy ignores. It assumes that writers send only the properties that their schema
 * lists.
 */
const ALLOWED_IF_LENIENT: ReadonlySet<JsonErrorType> = new Set([
  'ADDITIONAL_PROPERTIES_NARROWED',
  'ADDITIONAL_PROPERTIES_REMOVED',
  'UNEVALUATED_PROPERTIES_NARROWED',
  'UNEVALUATED_PROPERTIES_REMOVED',
  'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL',
  'REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL',
  'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
  'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
]);

export function jsonIncompatibilities(
  reader: JsonNode,
  writer: JsonNode,
  roles: ReaderWriterLabels,
  policy: CompatibilityPolicy,
): Incompatibility[] {
  try {
    const differences = new JsonComparison(policy).compare(writer, reader);
    return differences.map((each) => ({
      message: printDifference(each, roles),
      reasons: () => [explainDifference(each, roles)],
    }));
  } catch (error) {
    if (!(error instanceof StepLimitError)) throw error;
    throw new IncomparableError(
      'matching property names against patternProperties exceeds the step limit',
    );
  }
}

/** The step limit for matching property names against patterns in one comparison: enough for about 100,000 matches. */
const STEPS_MAX = 5_000_000;
const STEPS_PER_MATCH = 45;
const NAMED_SUBSCHEMAS_MAX = 8;

class JsonComparison {
  private readonly policy: CompatibilityPolicy;
  private readonly pairs: ComparisonCache<Target, JsonDifference> = new ComparisonCache();
  private readonly budget: StepBudget = new StepBudget(STEPS_MAX);

  constructor(policy: CompatibilityPolicy) {
    this.policy = policy;
  }

  compare(writerNode: JsonNode | null, readerNode: JsonNode | null): readonly JsonDifference[] {
    if (readerNode === null) return [];
    if (writerNode === null) return [difference('SCHEMA_ADDED')];
    const writer = targetOf(writerNode);
    const reader = targetOf(readerNode);
    return this.pairs.memoize(reader, writer, () => {
      const found = this.isOneOfSeveral(writer, reader) ? [] : this.compareTargets(writer, reader);
      if (this.policy === 'STRICT') return found;
      return found.filter(({ errorType }) => !ALLOWED_IF_LENIENT.has(errorType));
    });
  }

  private accepts(writer: JsonNode, reader: JsonNode): boolean {
    return this.compare(writer, reader).length === 0;
  }

  /**
   * Returns true if exactly one of the two schemas is an `allOf`, `anyOf` or `oneOf`, and one of its subschemas is
   * compatible with the other schema. A reader's `allOf`, or a writer's `anyOf` or `oneOf`, qualifies only if it has a
   * single subschema.
   */
  private isOneOfSeveral(writer: Target, reader: Target): boolean {
    if (reader.kind === 'combined' && writer.kind !== 'combined') {
      const { criterion, subschemas } = reader;
      if (criterion === 'allOf' && subschemas.length !== 1) return false;
      return subschemas.some((subschema) => this.accepts(writer, subschema));
    }
    if (writer.kind === 'combined' && reader.kind !== 'combined') {
      const { criterion, subschemas } = writer;
      if (criterion !== 'allOf' && subschemas.length !== 1) return false;
      return subschemas.some((subschema) => this.accepts(subschema, reader));
    }
    return false;
  }

  private compareTargets(writer: Target, reader: Target): readonly JsonDifference[] {
    if (writer.kind === 'none' || reader.kind === 'any') return [];
    if (writer.kind === 'string' && reader.kind === 'string') return compareStrings(writer, reader);
    if (writer.kind === 'number' && reader.kind === 'number') return compareNumbers(writer, reader);
    if (writer.kind === 'object' && reader.kind === 'object')
      return this.compareObjects(writer, reader);
    if (writer.kind === 'array' && reader.kind === 'array')
      return this.compareArrays(writer, reader);
    if (writer.kind === 'combined' && reader.kind === 'combined')
      return this.compareCombined(writer, reader);
    if (writer.kind === 'const' && reader.kind === 'const') {
      return isSubset(writer.values, reader.values)
        ? []
        : [difference('ENUM_ARRAY_CHANGED', 'const')];
    }
    if (writer.kind === 'enum' && reader.kind === 'enum') {
      if (isSubset(writer.values, reader.values)) return [];
      const isNarrowed = isSubset(reader.values, writer.values);
      return [difference(isNarrowed ? 'ENUM_ARRAY_NARROWED' : 'ENUM_ARRAY_CHANGED', 'enum')];
    }
    if (writer.kind === 'not' && reader.kind === 'not') {
      // The set of values that `not` excludes may only shrink.
      return this.accepts(reader.schema, writer.schema)
        ? []
        : [difference('NOT_TYPE_EXTENDED', 'not')];
    }
    const isSame = writer.kind === reader.kind || (writer.isConnectBytes && reader.isConnectBytes);
    return isSame ? [] : [typeChange('TYPE_CHANGED', writer, reader)];
  }

  private compareObjects(writer: ObjectNode, reader: ObjectNode): JsonDifference[] {
    const required = [...writer.properties.keys()].filter((name) => {
      const now = reader.properties.get(name);
      return (
        now !== undefined &&
        reader.required.has(name) &&
        !writer.required.has(name) &&
        !now.hasDefault
      );
    });
    const names = new Set([...writer.properties.keys(), ...reader.properties.keys()]);
    const properties = [...names].flatMap((name) =>
      inProperty(name, this.compareProperty(name, writer, reader)),
    );
    return [
      ...required.map((name) => ({
        property: name,
        ...difference('REQUIRED_ATTRIBUTE_ADDED', `required/${name}`),
      })),
      ...prefixPaths('properties', properties),
      ...prefixPaths('dependencies', this.compareDependencies(writer, reader)),
      ...this.compareRest(writer.additional, reader.additional),
      ...compareLimits(writer.limits, reader.limits),
    ];
  }

  private compareProperty(
    name: string,
    writer: ObjectNode,
    reader: ObjectNode,
  ): readonly JsonDifference[] {
    const before = writer.properties.get(name);
    const now = reader.properties.get(name);
    if (now === undefined) return this.compareRemovedProperty(name, before!, reader);
    return before === undefined
      ? this.compareAddedProperty(name, writer, reader, now)
      : this.compare(before, now);
  }

  /** Checks a removed property. Old data still has it, so the reader's other keywords must accept its values. */
  private compareRemovedProperty(
    name: string,
    before: JsonNode,
    reader: ObjectNode,
  ): readonly JsonDifference[] {
    if (isOpen(reader)) return [];
    const cover = this.coverOf(name, reader);
    if (cover === null) {
      return before.kind === 'none'
        ? []
        : [difference('PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL')];
    }
    const found = this.compare(before, cover);
    const errorType = 'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL';
    return found.length === 0 ? [] : [...found, difference(errorType)];
  }

  /** Checks an added property. A writer with an open content model may have written any value under its name. */
  private compareAddedProperty(
    name: string,
    writer: ObjectNode,
    reader: ObjectNode,
    now: JsonNode,
  ): readonly JsonDifference[] {
    const isRequired = reader.required.has(name);
    if (isOpen(writer)) {
      if (now.kind === 'any') return [];
      if (!isRequired) return [difference('OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL')];
      const errorType = now.hasDefault
        ? 'REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL'
        : 'REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL';
      return [difference(errorType)];
    }
    const cover = this.coverOf(name, writer);
    const found = cover === null ? [] : [...this.compare(cover, now)];
    if (found.length > 0)
      found.push(difference('PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'));
    if (isRequired && !now.hasDefault)
      found.push(difference('REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL'));
    return found;
  }

  /** Returns the schema that applies to an undeclared property, or null if no schema covers it. */
  private coverOf(name: string, { additional, patternProperties }: ObjectNode): JsonNode | null {
    const found = patternProperties.find(({ pattern }) => {
      this.budget.spend(STEPS_PER_MATCH);
      return pattern?.find(name, this.budget) === true;
    });
    return found?.schema ?? additional.schema;
  }

  private compareDependencies(writer: ObjectNode, reader: ObjectNode): JsonDifference[] {
    const required = [...reader.dependentRequired].flatMap(([name, names]) => {
      const before = writer.dependentRequired.get(name);
      if (before === undefined) return [difference('DEPENDENCY_ARRAY_ADDED', name)];
      if (isSubset(names, before)) return [];
      return [
        difference(
          isSubset(before, names) ? 'DEPENDENCY_ARRAY_EXTENDED' : 'DEPENDENCY_ARRAY_CHANGED',
          name,
        ),
      ];
    });
    const schemas = [...reader.dependentSchemas].flatMap(([name, schema]) => {
      const before = writer.dependentSchemas.get(name);
      return before === undefined
        ? [difference('DEPENDENCY_SCHEMA_ADDED', name)]
        : prefixPaths(name, this.compare(before, schema));
    });
    return [...required, ...schemas];
  }

  private compareArrays(writer: ArrayNode, reader: ArrayNode): JsonDifference[] {
    const count = Math.max(writer.prefixItems.length, reader.prefixItems.length);
    const prefixItems = Array.from({ length: count }, (_, index) =>
      prefixPaths(`items/${index}`, this.comparePrefixItem(index, writer, reader)),
    );
    return [
      ...prefixPaths('items', this.compare(writer.items, reader.items)),
      ...prefixItems.flat(),
      ...this.compareRest(writer.additional, reader.additional),
      ...compareLimits(writer.limits, reader.limits),
      ...(reader.isUnique && !writer.isUnique
        ? [difference('UNIQUE_ITEMS_ADDED', 'uniqueItems')]
        : []),
    ];
  }

  private comparePrefixItem(
    index: number,
    writer: ArrayNode,
    reader: ArrayNode,
  ): readonly JsonDifference[] {
    const before = writer.prefixItems[index];
    const now = reader.prefixItems[index];
    if (before !== undefined && now !== undefined) return this.compare(before, now);
    const rest = now === undefined ? reader.additional : writer.additional;
    if (rest.schema === null) {
      // A removed item is compatible if the reader allows extra items or the writer's schema for the item was `false`.
      // An added item is compatible if the writer forbade extra items or the reader accepts any value there.
      const isFitting =
        now === undefined
          ? rest.isAllowed || before?.kind === 'none'
          : !rest.isAllowed || now.kind === 'any';
      if (isFitting) return [];
      return [
        difference(
          now === undefined
            ? 'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL'
            : 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL',
        ),
      ];
    }
    const found = this.compare(before ?? rest.schema, now ?? rest.schema);
    if (found.length === 0) return [];
    const errorType =
      now === undefined
        ? 'ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
        : 'ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL';
    return [...found, difference(errorType)];
  }

  private compareRest(writer: AdditionalRule, reader: AdditionalRule): JsonDifference[] {
    const { keyword } = reader;
    const name = REST_NAMES[keyword];
    if (writer.isAllowed !== reader.isAllowed) {
      return reader.isAllowed ? [] : [difference(`${name}_REMOVED`, keyword)];
    }
    if (reader.schema === null) return [];
    if (writer.schema === null) return [difference(`${name}_NARROWED`, keyword)];
    return prefixPaths(keyword, this.compare(writer.schema, reader.schema));
  }

  private compareCombined(writer: CombinedNode, reader: CombinedNode): JsonDifference[] {
    if (!mayReplace(writer, reader)) return [typeChange('COMBINED_TYPE_CHANGED', writer, reader)];
    const found: JsonDifference[] = [];
    const isProduct = reader.criterion === 'allOf';
    const growth = reader.distinct.length - writer.distinct.length;
    if (isProduct && growth > 0) found.push(difference('PRODUCT_TYPE_EXTENDED'));
    // Fewer subschemas narrow an anyOf or oneOf. Dropping a subschema of an allOf only accepts more values.
    if (writer.criterion !== 'allOf' && growth < 0)
      found.push(typeChange('SUM_TYPE_NARROWED', writer, reader));
    const isAccepted = (before: number, now: number): boolean =>
      this.accepts(writer.distinct[before]!, reader.distinct[now]!);
    if (!coversSmallerSide(writer.distinct.length, reader.distinct.length, isAccepted)) {
      found.push(typeChange('COMBINED_TYPE_SUBSCHEMAS_CHANGED', writer, reader));
    }
    return found;
  }
}

/**
 * Returns whether the reader's combining keyword (`allOf`, `anyOf` or `oneOf`) may replace the writer's. `anyOf` can
 * replace any other, and with one subschema all are equivalent.
 */
function mayReplace(writer: CombinedNode, reader: CombinedNode): boolean {
  if (writer.criterion === reader.criterion || reader.criterion === 'anyOf') return true;
  if (writer.subschemas.length !== 1) return false;
  return reader.criterion === 'oneOf' || reader.subschemas.length === 1;
}

function compareStrings(writer: StringNode, reader: StringNode): JsonDifference[] {
  const found = compareLimits(writer.limits, reader.limits);
  if (reader.pattern === null || reader.pattern === writer.pattern) return found;
  return [
    ...found,
    difference(writer.pattern === null ? 'PATTERN_ADDED' : 'PATTERN_CHANGED', 'pattern'),
  ];
}

function compareNumbers(writer: NumberNode, reader: NumberNode): JsonDifference[] {
  const found = compareLimits(writer.limits, reader.limits);
  const [before, now] = [writer.multipleOf, reader.multipleOf];
  if (now !== null && now !== before && (before === null || !isMultiple(before, now))) {
    const errorType = isMultiple(now, before ?? Number.NaN)
      ? 'MULTIPLE_OF_EXPANDED'
      : 'MULTIPLE_OF_CHANGED';
    found.push(difference(before === null ? 'MULTIPLE_OF_ADDED' : errorType, 'multipleOf'));
  }
  if (reader.isInteger && !writer.isInteger)
    found.push(typeChange('TYPE_NARROWED', writer, reader));
  return found;
}

/** Tests for a multiple with a tolerance: 0.3 is a multiple of 0.1, though not in binary floating point. */
function isMultiple(value: number, of: number): boolean {
  const ratio = value / of;
  return Math.abs(ratio - Math.round(ratio)) < 1e-9;
}

/** Compares bounds. A maximum may increase, a minimum may decrease, and either may be removed. */
function compareLimits(writer: Limits, reader: Limits): JsonDifference[] {
  return [...reader].flatMap(([keyword, now]): JsonDifference[] => {
    const before = writer.get(keyword);
    const name = snakeCase(keyword);
    if (before === undefined) return [difference(`${name}_ADDED`, keyword)];
    const isMaximum = /^max|Max/.test(keyword);
    if (isMaximum ? now >= before : now <= before) return [];
    const found = difference(isMaximum ? `${name}_DECREASED` : `${name}_INCREASED`, keyword);
    return [{ change: [`${before}`, `${now}`], ...found }];
  });
}

/** Returns whether the object has an open content model, in which undeclared properties may have any value. */
function isOpen({ additional, patternProperties }: ObjectNode): boolean {
  return patternProperties.length === 0 && additional.schema === null && additional.isAllowed;
}

function difference(errorType: JsonErrorType, place?: string): JsonDifference {
  return { errorType, path: place === undefined ? '' : `/${place}` };
}

function typeChange(errorType: JsonErrorType, writer: Target, reader: Target): JsonDifference {
  return { errorType, path: '', change: [typeName(writer), typeName(reader)] };
}

/** Names a type, and the first subschemas of a combined one, as in `anyOf(null, string)`. */
function typeName(node: Target, isNested: boolean = false): string {
  if (node.kind === 'number' && node.isInteger) return 'integer';
  if (node.kind !== 'combined') return node.kind;
  if (isNested) return node.criterion;
  const names = node.distinct
    .slice(0, NAMED_SUBSCHEMAS_MAX)
    .map((it) => typeName(targetOf(it), true));
  return `${node.criterion}(${names.join(', ')}${node.distinct.length > names.length ? ', …' : ''})`;
}

function isSubset(part: ReadonlySet<string>, whole: ReadonlySet<string>): boolean {
  return [...part].every((each) => whole.has(each));
}

function snakeCase(keyword: string): string {
  return keyword.replace(/[A-Z]/g, '_$&').toUpperCase();
}
