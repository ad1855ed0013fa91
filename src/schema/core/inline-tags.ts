/** Tags inside a schema's text (`confluent:tags`), by which data contract rules select fields. */
import { type Json, type JsonObject, printJson } from '../../base/json/lossless-json.ts';
import { InvalidSchemaError } from './parsed-schema.ts';
import { parseSchemaJson } from './schema-json.ts';

export const ENTITY_TYPES = ['sr_field', 'sr_record'] as const;

/** A field or a record, such as `shop.Order.card` in Avro or `object.card` in JSON Schema. */
export type SchemaEntity = {
  readonly entityPath: string;
  readonly entityType: (typeof ENTITY_TYPES)[number];
};

export type EntityTags = SchemaEntity & { readonly tags: readonly string[] };

/** Finds the taggable fields and records (entities) in a schema that is written in JSON: Avro or JSON Schema. */
export type EntityFinder = {
  list(root: Json): Iterable<readonly [SchemaEntity, JsonObject]>;
  /**
   * Returns the JSON object that defines a field or record, or undefined if there is none. It accepts the paths that
   * `list` returns and alternative spellings of them. Each call takes time linear in the size of the schema.
   */
  find(root: Json, entity: SchemaEntity): JsonObject | undefined;
};

const TAGS = 'confluent:tags';

export function listInlineTags(finder: EntityFinder, text: string): EntityTags[] {
  return [...finder.list(parseSchemaJson(text))]
    .map(([entity, node]) => ({ tags: tagsOf(node), ...entity }))
    .filter(({ tags }) => tags.length > 0);
}

/**
 * Returns the schema text after adding the tags in `toAdd` and then removing those in `toRemove`.
 * @throws InvalidSchemaError If the schema does not have one of the entities.
 */
export function editInlineTags(
  finder: EntityFinder,
  text: string,
  toAdd: readonly EntityTags[],
  toRemove: readonly EntityTags[],
): string {
  const root = parseSchemaJson(text);
  const keyOf = ({ entityType, entityPath }: SchemaEntity): string => `${entityType} ${entityPath}`;
  const listed = new Map([...finder.list(root)].map(([entity, node]) => [keyOf(entity), node]));
  const edit = (entity: SchemaEntity, change: (tags: string[]) => string[]): void => {
    // The cast to a mutable map is safe, because the tree was parsed for this call alone.
    const node = (listed.get(keyOf(entity)) ?? finder.find(root, entity)) as
      | Map<string, Json>
      | undefined;
    if (node === undefined) {
      throw new InvalidSchemaError(`No matching path '${entity.entityPath}' found in the schema`);
    }
    const tags = [...new Set(change(tagsOf(node)))];
    if (tags.length === 0) node.delete(TAGS);
    else node.set(TAGS, tags);
  };
  for (const added of toAdd) edit(added, (tags) => [...tags, ...added.tags]);
  for (const removed of toRemove) {
    const names = new Set(removed.tags);
    edit(removed, (tags) => tags.filter((tag) => !names.has(tag)));
  }
  return printJson(root);
}

function tagsOf(node: JsonObject): string[] {
  const tags = node.get(TAGS);
  return Array.isArray(tags) ? tags.filter((tag) => typeof tag === 'string') : [];
}
