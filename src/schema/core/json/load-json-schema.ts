/** Loads a JSON Schema of drafts 4 to 2020-12 into the nodes that compatibility checks compare. */

import {
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  printJson,
  sortJson,
} from '../../../base/json/lossless-json.ts';
import { JavaRegexError } from '../../../base/text/java-regex/java-regex.ts';
import { InvalidSchemaError } from '../parsed-schema.ts';
import type { Dialect, KeywordGroup } from './dialect.ts';
import { baseUriOf, JsonDocuments, type LocatedSchema } from './json-documents.ts';
import { JsonIdentities } from './json-identities.ts';
import type {
  AdditionalRule,
  ArrayNode,
  CombinedNode,
  JsonNode,
  Limits,
  ObjectNode,
  ReferenceNode,
} from './json-node.ts';
import { isEcmaScriptPattern, type JsonPattern, JsonPatterns } from './json-pattern.ts';

const CRITERIA = ['allOf', 'anyOf', 'oneOf'] as const;
/** The maximum number of `patternProperties` entries in a schema. Each pattern takes about a millisecond to compile. */
const PATTERNS_MAX = 1000;
const NO_SCHEMA = { hasDefault: false, isConnectBytes: false };

/**
 * Loads a JSON Schema for comparison.
 * @throws InvalidSchemaError with the invalid keyword and its location.
 */
export function loadJsonSchema(root: Json, references: ReadonlyMap<string, Json>): JsonNode {
  return new JsonSchemaLoader(new JsonDocuments(root, references)).loadAll();
}

class JsonSchemaLoader {
  private readonly dialect: Dialect;
  private readonly documents: JsonDocuments;
  private readonly nodes: Map<JsonObject, JsonNode> = new Map();
  private readonly identities: JsonIdentities = new JsonIdentities();
  private readonly patterns: JsonPatterns = new JsonPatterns();
  private patternCount = 0;
  private readonly references: { readonly node: ReferenceNode; readonly located: LocatedSchema }[] =
    [];

  constructor(documents: JsonDocuments) {
    this.dialect = documents.root.dialect;
    this.documents = documents;
  }

  loadAll(): JsonNode {
    const root = this.load(this.documents.root, '#');
    // Load the target of each `$ref`. A target can contain further `$ref`s, which are appended to the list during the
    // loop.
    for (const { node, located } of this.references) {
      node.target = this.load(located, '#');
    }
    for (const { node } of this.references) shorten(node);
    return root;
  }

  private load(located: LocatedSchema, place: string): JsonNode {
    const { schema, dialect } = located;
    if (typeof schema === 'boolean') return { kind: schema ? 'any' : 'none', ...NO_SCHEMA };
    if (!isJsonObject(schema)) throw wrongType(place, 'JsonObject', schema);
    const known = this.nodes.get(schema);
    if (known !== undefined) return known;
    const outerUri = baseUriOf(located);
    const loadPart = (part: Json, at: string): JsonNode =>
      this.load({ schema: part, outerUri, dialect }, at);
    const parts = this.parts(new Keywords(schema, place, loadPart), located);
    const node = combine(parts, schema);
    this.nodes.set(schema, node);
    return node;
  }

  /** Returns one node for each group of keywords in the schema. */
  private parts(keywords: Keywords, located: LocatedSchema): JsonNode[] {
    const reference =
      keywords.text('$ref') ?? keywords.text('$dynamicRef') ?? keywords.text('$recursiveRef');
    const parts: JsonNode[] = [];
    if (reference !== null) {
      const node: ReferenceNode = { kind: 'reference', target: null, ...keywords.common };
      this.references.push({ node, located: this.documents.find(reference, located) });
      if (!this.dialect.readsBesideRef) return [node];
      parts.push(node);
    }
    const values = keywords.array('enum');
    if (values !== null) parts.push({ kind: 'enum', values: textsOf(values), ...keywords.common });
    for (const criterion of CRITERIA) {
      const subschemas = keywords.schemas(criterion);
      if (subschemas !== null) parts.push(this.combined(criterion, subschemas, keywords));
    }
    const not = keywords.schema('not');
    if (not !== null) parts.push({ kind: 'not', schema: not, ...keywords.common });
    const constant = this.dialect.hasConst ? keywords.get('const') : undefined;
    if (constant !== undefined) {
      parts.push({ kind: 'const', values: textsOf([constant]), ...keywords.common });
    }
    return [...parts, ...this.typedParts(keywords)];
  }

  private combined(
    criterion: CombinedNode['criterion'],
    subschemas: JsonNode[],
    keywords: Keywords,
  ): CombinedNode {
    const distinct = new Map<number, JsonNode>();
    keywords.array(criterion)!.forEach((each, index) => {
      const identity = this.identities.of(each);
      if (!distinct.has(identity)) distinct.set(identity, subschemas[index]!);
    });
    return combinedOf(criterion, subschemas, [...distinct.values()], keywords.common);
  }

  /**
   * Returns the nodes for the schema's `type` and its type-specific keywords. Keywords of a type that `type` does not
   * list, such as `minLength` without `"type": "string"`, get a separate node, and so does `if`/`then`/`else`.
   */
  private typedParts(keywords: Keywords): JsonNode[] {
    const parts: JsonNode[] = [];
    const type = keywords.get('type');
    const names = Array.isArray(type) ? type : type === undefined ? [] : [type];
    const nodes = names.map((name) => this.typed(name, keywords));
    if (Array.isArray(type)) parts.push(combinedOf('anyOf', nodes, nodes, keywords.common));
    else parts.push(...nodes);
    const taken = new Set(nodes.map((node) => node.kind));
    for (const [group, own] of Object.entries(this.dialect.keywords) as [
      KeywordGroup,
      string[],
    ][]) {
      if (!taken.has(group) && own.some((name) => keywords.has(name)))
        parts.push(this.ofGroup(group, keywords));
    }
    if (this.dialect.hasIf && ['if', 'then', 'else'].some((name) => keywords.has(name))) {
      parts.push({ kind: 'if', ...keywords.common });
    }
    return parts;
  }

  private typed(name: Json, keywords: Keywords): JsonNode {
    switch (name) {
      case 'null':
      case 'boolean':
        return { kind: name, ...keywords.common };
      case 'integer':
        return this.ofGroup('number', keywords, true);
      case 'string':
      case 'number':
      case 'object':
      case 'array':
        return this.ofGroup(name, keywords);
      default:
        throw new InvalidSchemaError(`${keywords.place}: unknown type: [${textOf(name)}]`);
    }
  }

  private ofGroup(group: KeywordGroup, keywords: Keywords, isInteger = false): JsonNode {
    const limits = keywords.limits(this.dialect.limits[group]);
    switch (group) {
      case 'string':
        return { kind: group, limits, pattern: this.checkedPattern(keywords), ...keywords.common };
      case 'number': {
        const multipleOf = keywords.number('multipleOf');
        if (multipleOf === 0)
          throw new InvalidSchemaError(`${keywords.place}: multipleOf should not be 0`);
        return { kind: group, limits, multipleOf, isInteger, ...keywords.common };
      }
      case 'object':
        return objectNode(limits, keywords, (pattern) => this.namePattern(pattern, keywords.place));
      case 'array':
        return this.arrayNode(limits, keywords);
    }
  }

  private checkedPattern(keywords: Keywords): string | null {
    const pattern = keywords.text('pattern');
    // Compatibility checks compare `pattern` as text, so only its syntax is validated here. The slower Java-compatible
    // compiler runs only if JavaScript's `RegExp` rejects the pattern.
    if (pattern !== null && !isEcmaScriptPattern(pattern))
      this.compilePattern(pattern, keywords.place);
    return pattern;
  }

  private namePattern(pattern: string, place: string): JsonPattern | null {
    this.patternCount++;
    if (this.patternCount > PATTERNS_MAX) {
      throw new InvalidSchemaError(`${place}: more than ${PATTERNS_MAX} patternProperties`);
    }
    return this.compilePattern(pattern, place);
  }

  /** Compiles a pattern, and throws if it is invalid. Returns null for a valid pattern that cannot be evaluated. */
  private compilePattern(pattern: string, place: string): JsonPattern | null {
    const compiled = this.patterns.compile(pattern);
    if (!(compiled instanceof JavaRegexError)) return compiled;
    if (compiled.isUnsupported) return null;
    const shown = JSON.stringify(pattern.slice(0, 200));
    throw new InvalidSchemaError(`${place}: invalid pattern ${shown}: ${compiled.message}`);
  }

  private arrayNode(limits: Limits, keywords: Keywords): ArrayNode {
    const items = keywords.get('items');
    const isTuple = Array.isArray(items);
    const hasPrefix = !isTuple && this.dialect.hasPrefixItems;
    const prefixItems =
      (isTuple || hasPrefix ? keywords.schemas(isTuple ? 'items' : 'prefixItems') : null) ?? [];
    // Since 2020-12, `items` replaces `additionalItems`.
    const isRest = hasPrefix && (prefixItems.length > 0 || items === false);
    const restName = isRest ? 'items' : 'additionalItems';
    const coversAll = keywords.has(restName) || (items !== undefined && !isTuple);
    return {
      kind: 'array',
      limits,
      items: isTuple || isRest ? null : keywords.schema('items'),
      prefixItems,
      additional: coversAll
        ? keywords.rest('additionalItems', restName)
        : keywords.rest('unevaluatedItems'),
      isUnique: keywords.get('uniqueItems') === true,
      ...keywords.common,
    };
  }
}

function objectNode(
  limits: Limits,
  keywords: Keywords,
  toPattern: (pattern: string) => JsonPattern | null,
): ObjectNode {
  const dependencies = [...(keywords.object('dependencies') ?? [])];
  const required = [...(keywords.object('dependentRequired') ?? []), ...dependencies].filter(
    ([, names]) => Array.isArray(names),
  );
  const isSchema = ([, value]: [string, Json]): boolean => !Array.isArray(value);
  return {
    kind: 'object',
    limits,
    properties: keywords.schemasByName('properties'),
    required: new Set((keywords.array('required') ?? []).map(textOf)),
    patternProperties: [...keywords.schemasByName('patternProperties')].map(
      ([pattern, schema]) => ({
        pattern: toPattern(pattern),
        schema,
      }),
    ),
    additional: keywords.rest(
      keywords.has('additionalProperties') ? 'additionalProperties' : 'unevaluatedProperties',
    ),
    dependentRequired: new Map(
      required.map(([name, names]) => [name, new Set((names as Json[]).map(textOf))]),
    ),
    dependentSchemas: new Map([
      ...keywords.schemasByName('dependentSchemas'),
      ...keywords.schemasByName('dependencies', isSchema),
    ]),
    ...keywords.common,
  };
}

/** Reads the keywords of one schema, and checks the type of each as it is read. */
class Keywords {
  readonly place: string;
  readonly common: { readonly hasDefault: boolean; readonly isConnectBytes: boolean };
  private readonly schemaJson: JsonObject;
  private readonly load: (schema: Json, place: string) => JsonNode;

  constructor(schema: JsonObject, place: string, load: (schema: Json, place: string) => JsonNode) {
    this.schemaJson = schema;
    this.place = place;
    this.load = load;
    this.common = commonOf(schema);
  }

  has(name: string): boolean {
    return this.schemaJson.has(name);
  }

  get(name: string): Json | undefined {
    return this.schemaJson.get(name);
  }

  text(name: string): string | null {
    return this.typed(name, 'String', (value) => typeof value === 'string');
  }

  array(name: string): Json[] | null {
    return this.typed(name, 'JsonArray', Array.isArray);
  }

  object(name: string): JsonObject | null {
    return this.typed(name, 'JsonObject', isJsonObject);
  }

  number(name: string): number | null {
    return this.typed(name, 'Number', (value) => value instanceof JsonNumber)?.value ?? null;
  }

  schema(name: string): JsonNode | null {
    const value = this.get(name);
    return value === undefined ? null : this.load(value, `${this.place}/${name}`);
  }

  schemas(name: string): JsonNode[] | null {
    return (
      this.array(name)?.map((each, index) => this.load(each, `${this.place}/${name}/${index}`)) ??
      null
    );
  }

  schemasByName(
    name: string,
    accepts: (member: [string, Json]) => boolean = () => true,
  ): Map<string, JsonNode> {
    const members = [...(this.object(name) ?? [])].filter(accepts);
    return new Map(
      members.map(([key, each]) => [key, this.load(each, `${this.place}/${name}/${key}`)]),
    );
  }

  /**
   * Returns the rule for properties or items that have no schema of their own. `name` is the keyword as the schema's
   * draft spells it.
   */
  rest(keyword: AdditionalRule['keyword'], name: string = keyword): AdditionalRule {
    const value = this.get(name) ?? true;
    const schema = typeof value === 'boolean' ? null : this.schema(name);
    return { keyword, isAllowed: value !== false, schema };
  }

  /** Returns the numeric bounds. Draft 4's boolean exclusive bounds are not compared. */
  limits(names: readonly string[]): Limits {
    const given = names.filter((name) => this.has(name) && typeof this.get(name) !== 'boolean');
    return new Map(given.map((name) => [name, this.number(name)!]));
  }

  private typed<T extends Json>(
    name: string,
    type: string,
    is: (value: Json) => value is T,
  ): T | null {
    const value = this.get(name);
    if (value === undefined) return null;
    if (!is(value)) throw wrongType(`${this.place}/${name}`, type, value);
    return value;
  }
}

function commonOf(schema: JsonObject): Keywords['common'] {
  return {
    hasDefault: schema.has('default'),
    isConnectBytes: schema.get('connect.type') === 'bytes',
  };
}

function combine(parts: readonly JsonNode[], schema: JsonObject): JsonNode {
  if (parts.length === 0) return { kind: 'any', ...commonOf(schema) };
  return parts.length === 1 ? parts[0]! : combinedOf('allOf', parts, parts, commonOf(schema));
}

function combinedOf(
  criterion: CombinedNode['criterion'],
  subschemas: readonly JsonNode[],
  distinct: readonly JsonNode[],
  common: Keywords['common'],
): CombinedNode {
  return { kind: 'combined', criterion, subschemas, distinct, ...common };
}

function textsOf(values: readonly Json[]): Set<string> {
  return new Set(values.map((value) => printJson(sortJson(value))));
}

function textOf(value: Json): string {
  return typeof value === 'string' ? value : printJson(value);
}

/** Collapses a chain of references, so that each points directly to the final target. */
function shorten(start: ReferenceNode): void {
  const passed = new Set<ReferenceNode>();
  let node: JsonNode = start;
  while (node.kind === 'reference') {
    if (passed.has(node)) throw new InvalidSchemaError('A $ref refers to itself');
    passed.add(node);
    node = node.target!;
  }
  for (const each of passed) each.target = node;
}

function wrongType(place: string, expected: string, found: Json): InvalidSchemaError {
  return new InvalidSchemaError(
    `${place}: expected type: ${expected}, found: ${typeNameOf(found)}`,
  );
}

function typeNameOf(value: Json): string {
  if (value === null) return 'Null';
  if (value instanceof JsonNumber) return 'Number';
  if (Array.isArray(value)) return 'JsonArray';
  if (isJsonObject(value)) return 'JsonObject';
  return typeof value === 'string' ? 'String' : 'Boolean';
}
