/** Resolves `$ref`: within the schema, by `$id` and anchors, and to the schemas that it references. */

import { isJsonObject, type Json, type JsonObject } from '../../../base/json/lossless-json.ts';
import { percentDecoded } from '../../../base/text/percent-encoding.ts';
import { InvalidSchemaError } from '../parsed-schema.ts';
import { type Dialect, dialectOf } from './dialect.ts';

export type LocatedSchema = {
  readonly schema: Json;
  /** The base URI against which the schema's own `$id` is resolved. */
  readonly outerUri: string;
  /** The draft of the document that contains the schema. */
  readonly dialect: Dialect;
};

/** The base URI of a document without `$id`. Most references to other schemas are plain names. */
const REGISTRY_URI = 'schema://registry/';
/** The keywords whose values are instance data, not schemas. An `$id` inside such a value is ignored. */
const DATA_KEYWORDS: ReadonlySet<string> = new Set(['const', 'default', 'enum', 'examples']);
/**
 * The keywords whose values map user-chosen names to schemas. Such a name is not a keyword, even if spelled like one.
 */
const MAP_KEYWORDS: ReadonlySet<string> = new Set([
  'properties',
  'patternProperties',
  'dependencies',
  'dependentSchemas',
  'definitions',
  '$defs',
]);
/**
 * Maps `$defs` and `definitions` to each other. They are interchangeable in a JSON pointer, as in Confluent's registry,
 * because schema generators often mix them up.
 */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['$defs', 'definitions'],
  ['definitions', '$defs'],
]);

export class JsonDocuments {
  readonly root: LocatedSchema;
  /**
   * The documents and identified subschemas, keyed by absolute URI. A key has no fragment, or an anchor as its
   * fragment.
   */
  private readonly byUri: Map<string, LocatedSchema> = new Map();
  /**
   * The schemas that declare a dynamic anchor, keyed by anchor name and then by resource URI. `$recursiveAnchor` has
   * the empty name.
   */
  private readonly dynamicAnchors: Map<string, Map<string, LocatedSchema>> = new Map();

  constructor(root: Json, references: ReadonlyMap<string, Json>) {
    const dialect = dialectOf(root);
    this.root = { schema: root, outerUri: REGISTRY_URI, dialect };
    const rootUri = baseUriOf(this.root);
    this.addDocument(rootUri, this.root);
    for (const [name, schema] of references) {
      for (const base of [rootUri, REGISTRY_URI]) {
        const uri = resolveUri(name, base);
        this.addDocument(uri, { schema, outerUri: uri, dialect: dialectOf(schema, dialect) });
      }
    }
  }

  /**
   * Returns the target of a reference in the schema `from`.
   * @throws InvalidSchemaError If there is no such schema.
   */
  find(reference: string, from: LocatedSchema): LocatedSchema {
    // Before 2019-09, an `$id` beside a `$ref` does not change the base URI, so the outer URI is tried first. Many
    // schemas assume that it does, so the URI from `$id` is tried next.
    const isNested = !from.dialect.readsBesideRef && this.byUri.has(withoutFragment(from.outerUri));
    const found =
      (isNested ? this.lookUp(resolveUri(reference, from.outerUri)) : undefined) ??
      this.lookUp(resolveUri(reference, baseUriOf(from)));
    if (found === undefined) throw new InvalidSchemaError(`Cannot resolve $ref: ${reference}`);
    return found;
  }

  /** Returns the schemas that declare the dynamic anchor, by the URI of their resource. */
  findDynamicAnchors(name: string): ReadonlyMap<string, LocatedSchema> {
    return this.dynamicAnchors.get(name) ?? new Map();
  }

  private lookUp(uri: string): LocatedSchema | undefined {
    const document = withoutFragment(uri);
    const fragment = uri.slice(document.length + 1);
    const anchored = this.byUri.get(uri);
    if (anchored !== undefined) return anchored;
    const located = this.byUri.get(document);
    return located === undefined || fragment === '' ? located : follow(located, fragment);
  }

  private addDocument(uri: string, located: LocatedSchema): void {
    this.register(withoutFragment(uri), located);
    this.index(located);
  }

  /** Registers every subschema that has an `$id` or an anchor. */
  private index(located: LocatedSchema): void {
    const { schema, outerUri, dialect } = located;
    if (Array.isArray(schema)) {
      for (const item of schema) this.index({ schema: item, outerUri, dialect });
    }
    if (!isJsonObject(schema)) return;
    const baseUri = baseUriOf(located);
    if (baseUri !== outerUri) this.register(withoutFragment(baseUri), located);
    this.indexAnchors(schema, withoutFragment(baseUri), located);
    for (const [keyword, value] of schema) {
      if (typeof value !== 'object' || DATA_KEYWORDS.has(keyword)) continue;
      const members = MAP_KEYWORDS.has(keyword) && isJsonObject(value) ? value.values() : [value];
      for (const member of members) this.index({ schema: member, outerUri: baseUri, dialect });
    }
  }

  private indexAnchors(schema: JsonObject, resource: string, located: LocatedSchema): void {
    const id = schema.get(located.dialect.idKeyword);
    const dynamic = schema.get('$recursiveAnchor') === true ? '' : schema.get('$dynamicAnchor');
    const idAnchor = typeof id === 'string' ? id.slice(withoutFragment(id).length + 1) : '';
    for (const anchor of [idAnchor, schema.get('$anchor'), dynamic]) {
      if (typeof anchor === 'string' && anchor !== '')
        this.register(`${resource}#${anchor}`, located);
    }
    if (typeof dynamic !== 'string') return;
    const byResource = this.dynamicAnchors.get(dynamic) ?? new Map<string, LocatedSchema>();
    if (!byResource.has(resource)) byResource.set(resource, located);
    this.dynamicAnchors.set(dynamic, byResource);
  }

  private register(uri: string, located: LocatedSchema): void {
    if (!this.byUri.has(uri)) this.byUri.set(uri, located);
  }
}

/** The URI of the schema's resource, against which its references and subschemas are resolved. */
export function baseUriOf({ schema, outerUri, dialect }: LocatedSchema): string {
  const id = isJsonObject(schema) ? schema.get(dialect.idKeyword) : undefined;
  return typeof id === 'string' ? withoutFragment(resolveUri(id, outerUri)) : outerUri;
}

/** Follows a JSON pointer (RFC 6901) that is percent-encoded as a URI fragment. */
function follow(start: LocatedSchema, fragment: string): LocatedSchema | undefined {
  if (!fragment.startsWith('/')) return undefined;
  let located = start;
  for (const part of percentDecoded(fragment).slice(1).split('/')) {
    const name = part.replaceAll('~1', '/').replaceAll('~0', '~');
    const { schema, dialect } = located;
    let next: Json | undefined;
    if (Array.isArray(schema)) next = schema[Number(name)];
    if (isJsonObject(schema)) next = schema.get(name) ?? schema.get(SYNONYMS.get(name) ?? name);
    if (next === undefined) return undefined;
    located = { schema: next, outerUri: baseUriOf(located), dialect };
  }
  return located;
}

function withoutFragment(uri: string): string {
  const at = uri.indexOf('#');
  return at < 0 ? uri : uri.slice(0, at);
}

/**
 * Resolves a reference against a base URI. A name that is not a URI, or is relative to an opaque base such as `urn:`,
 * is returned unchanged.
 */
function resolveUri(reference: string, baseUri: string): string {
  if (reference.startsWith('#')) return `${withoutFragment(baseUri)}${reference}`;
  return URL.canParse(reference, baseUri) ? new URL(reference, baseUri).href : reference;
}
