/**
 * The model of a JSON Schema for compatibility checks, in which each node has one kind of constraint. A schema with
 * several, such as `type` and `enum`, becomes an `allOf` of nodes. The validator of Confluent's registry does the same,
 * and its results depend on this.
 */
import type { JsonPattern } from './json-pattern.ts';

export type JsonNode =
  | AnyNode
  | StringNode
  | NumberNode
  | ObjectNode
  | ArrayNode
  | EnumNode
  | NotNode
  | CombinedNode
  | ReferenceNode;

type Common = {
  readonly hasDefault: boolean;
  /** True if Kafka Connect marked the schema as bytes, whatever its JSON type is. */
  readonly isConnectBytes: boolean;
};

/**
 * A schema node that has no constraints to compare beyond its kind. `any` accepts every value, and `none` accepts no
 * value. `if` stands for `if`/`then`/`else`, whose subschemas are not compared.
 */
export type AnyNode = Common & { readonly kind: 'any' | 'none' | 'null' | 'boolean' | 'if' };

/** Bounds by keyword, such as `maxLength` and `minimum`. */
export type Limits = ReadonlyMap<string, number>;

export type StringNode = Common & {
  readonly kind: 'string';
  readonly limits: Limits;
  readonly pattern: string | null;
};

export type NumberNode = Common & {
  readonly kind: 'number';
  readonly limits: Limits;
  readonly multipleOf: number | null;
  readonly isInteger: boolean;
};

/** The rule for properties or items that have no schema of their own. */
export type AdditionalRule = {
  /** The keyword that sets this rule. An `unevaluated…` keyword is used if the `additional…` keyword is absent. */
  readonly keyword:
    | 'additionalProperties'
    | 'unevaluatedProperties'
    | 'additionalItems'
    | 'unevaluatedItems';
  readonly isAllowed: boolean;
  readonly schema: JsonNode | null;
};

export type ObjectNode = Common & {
  readonly kind: 'object';
  readonly limits: Limits;
  readonly properties: ReadonlyMap<string, JsonNode>;
  readonly required: ReadonlySet<string>;
  readonly patternProperties: readonly PatternProperty[];
  readonly additional: AdditionalRule;
  readonly dependentRequired: ReadonlyMap<string, ReadonlySet<string>>;
  readonly dependentSchemas: ReadonlyMap<string, JsonNode>;
};

/**
 * An entry of `patternProperties`. `pattern` is null if it cannot be evaluated, and the entry then matches no property.
 */
export type PatternProperty = { readonly pattern: JsonPattern | null; readonly schema: JsonNode };

export type ArrayNode = Common & {
  readonly kind: 'array';
  readonly limits: Limits;
  /** The schema for all items; null if there is none. */
  readonly items: JsonNode | null;
  /** The schemas for the first items, by position. */
  readonly prefixItems: readonly JsonNode[];
  readonly additional: AdditionalRule;
  readonly isUnique: boolean;
};

/** An `enum`, or a `const`, which has one value. Values are stored as JSON text. */
export type EnumNode = Common & {
  readonly kind: 'enum' | 'const';
  readonly values: ReadonlySet<string>;
};

export type NotNode = Common & { readonly kind: 'not'; readonly schema: JsonNode };

export type CombinedNode = Common & {
  readonly kind: 'combined';
  readonly criterion: 'allOf' | 'anyOf' | 'oneOf';
  readonly subschemas: readonly JsonNode[];
  /** The subschemas without duplicates. */
  readonly distinct: readonly JsonNode[];
};

/** A `$ref`. Its target is filled in after the document has been loaded, because schemas can be recursive. */
export type ReferenceNode = Common & { readonly kind: 'reference'; target: JsonNode | null };

export function targetOf(node: JsonNode): Exclude<JsonNode, ReferenceNode> {
  let target = node;
  while (target.kind === 'reference') target = target.target!;
  return target;
}

/** Returns the properties that the node declares, itself or through references and combinations. */
export function propertyNamesOf(root: JsonNode): string[] {
  const names: string[] = [];
  const nodes = new Set([targetOf(root)]);
  for (const node of nodes) {
    if (node.kind === 'object') for (const name of node.properties.keys()) names.push(name);
    if (node.kind === 'combined') for (const part of node.subschemas) nodes.add(targetOf(part));
  }
  return names;
}
