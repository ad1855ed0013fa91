/** Lists and edits the inline tags of a schema of any type. */
import { avroEntities } from './avro/avro-entities.ts';
import {
  type EntityFinder,
  type EntityTags,
  editInlineTags,
  listInlineTags,
} from './inline-tags.ts';
import { jsonEntities } from './json/json-entities.ts';
import type { NamedSchema, SchemaType } from './parsed-schema.ts';
import { editProtobufTags, listProtobufTags } from './protobuf/protobuf-tags.ts';

/**
 * Returns the inline tags of a schema, for each tagged field or record.
 * @throws InvalidSchemaError
 */
export function listSchemaTags(
  type: SchemaType,
  text: string,
  references: readonly NamedSchema[],
): EntityTags[] {
  if (type === 'PROTOBUF') return listProtobufTags(text, references);
  return listInlineTags(finderOf(type), text);
}

/**
 * Returns the schema text after adding the tags in `toAdd` and then removing those in `toRemove`.
 * @throws InvalidSchemaError If the schema does not have one of the entities.
 */
export function editSchemaTags(
  type: SchemaType,
  text: string,
  references: readonly NamedSchema[],
  toAdd: readonly EntityTags[],
  toRemove: readonly EntityTags[],
): string {
  if (toAdd.length === 0 && toRemove.length === 0) return text;
  if (type === 'PROTOBUF') return editProtobufTags(text, references, toAdd, toRemove);
  return editInlineTags(finderOf(type), text, toAdd, toRemove);
}

function finderOf(type: 'AVRO' | 'JSON'): EntityFinder {
  return type === 'AVRO' ? avroEntities : jsonEntities;
}
