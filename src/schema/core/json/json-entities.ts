/**
 * Confluent's entity paths for JSON Schema. A path names each step from the root: `object.card` is a
 * property, `object.card.object` its record, and `array.object.sku`, `oneof.1.object.sku` and
 * `object.definitions.Item.object.sku` lead through items, alternatives and definitions.
 */

import { isJsonObject, type Json, type JsonObject } from '../../../base/json/lossless-json.ts';
import type { EntityFinder, SchemaEntity } from '../inline-tags.ts';

type Step = { readonly path: string; readonly schema: JsonObject; readonly isProperty: boolean };

const CRITERIA = ['allOf', 'anyOf', 'oneOf'] as const;

export const jsonEntities: EntityFinder = {
  list: (root) =>
    isJsonObject(root) ? entitiesOf({ path: '', schema: root, isProperty: false }) : [],
  find: (root, entity) => (isJsonObject(root) ? find(root, entity.entityPath, entity) : undefined),
};

function* entitiesOf(step: Step): Generator<readonly [SchemaEntity, JsonObject]> {
  const { path, schema, isProperty } = step;
  const prefix = path === '' ? '' : `${path}.`;
  yield isProperty
    ? [{ entityPath: path, entityType: 'sr_field' }, schema]
    : [{ entityPath: `${prefix}object`, entityType: 'sr_record' }, schema];
  for (const next of stepsFrom(schema)) yield* entitiesOf({ ...next, path: prefix + next.path });
}

function find(schema: JsonObject, path: string, entity: SchemaEntity): JsonObject | undefined {
  if (path === 'object') return entity.entityType === 'sr_record' ? schema : undefined;
  // Property names may contain dots, so more than one step can be a prefix of the path.
  for (const step of stepsFrom(schema)) {
    if (path === step.path) return step.schema;
    if (!path.startsWith(`${step.path}.`)) continue;
    const found = find(step.schema, path.slice(step.path.length + 1), entity);
    if (found !== undefined) return found;
  }
  // Skip a path step for a combination that is only implied. Confluent treats `"type": ["null", "object"]` as an anyOf,
  // and `type` beside `if` as an allOf.
  const [implied, criterion] = /^(any|all)of\.\d+\./.exec(path) ?? [];
  if (implied === undefined || schema.has(`${criterion}Of`)) return undefined;
  return find(schema, path.slice(implied.length), entity);
}

function stepsFrom(schema: JsonObject): Step[] {
  const steps: Step[] = [];
  const add = (path: string, next: Json | undefined, isProperty = false): void => {
    if (isJsonObject(next)) steps.push({ path, schema: next, isProperty });
  };
  for (const [name, next] of membersOf(schema, 'properties')) add(`object.${name}`, next, true);
  for (const keyword of ['definitions', '$defs']) {
    for (const [name, next] of membersOf(schema, keyword)) add(`object.${keyword}.${name}`, next);
  }
  add('array', schema.get('items'));
  add('not', schema.get('not'));
  for (const keyword of ['if', 'then', 'else']) add(`conditional.${keyword}`, schema.get(keyword));
  for (const criterion of CRITERIA) {
    const branches = schema.get(criterion);
    if (!Array.isArray(branches)) continue;
    for (const [index, branch] of sortBranches(branches).entries()) {
      add(`${criterion.toLowerCase()}.${index}`, branch);
    }
  }
  return steps;
}

function membersOf(schema: JsonObject, keyword: string): JsonObject {
  const members = schema.get(keyword);
  return isJsonObject(members) ? members : new Map();
}

/**
 * Sorts the branches of an `allOf`, `anyOf` or `oneOf` in the order in which entity paths number them: by kind, title,
 * description and property names.
 */
function sortBranches(branches: readonly Json[]): Json[] {
  return branches
    .map((branch) => ({ branch, key: sortKeyOf(branch) }))
    .sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))
    .map(({ branch }) => branch);
}

function sortKeyOf(branch: Json): string {
  if (!isJsonObject(branch)) return String(branch);
  const names = [...membersOf(branch, 'properties').keys()].sort();
  const texts = ['title', 'description'].map((keyword) => branch.get(keyword) ?? '');
  return [kindOf(branch), ...texts, String(names.length).padStart(9, '0'), ...names].join('\0');
}

function kindOf(schema: JsonObject): string {
  if (schema.has('$ref')) return 'reference';
  const type = schema.get('type') ?? (schema.has('properties') ? 'object' : undefined);
  const others = ['const', 'enum', 'not'].filter((keyword) => schema.has(keyword));
  const kinds =
    typeof type === 'string' ? [type === 'integer' ? 'number' : type, ...others] : others;
  const isCombined = Array.isArray(type) || CRITERIA.some((criterion) => schema.has(criterion));
  return isCombined || kinds.length > 1 ? 'combined' : (kinds[0] ?? 'empty');
}
