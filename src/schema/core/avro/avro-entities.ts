/** In Avro, a record's entity path is its full name, and a field's path appends the field name. */

import { isJsonObject, type Json, type JsonObject } from '../../../base/json/lossless-json.ts';
import type { EntityFinder, SchemaEntity } from '../inline-tags.ts';
import { qualify } from './avro-type.ts';

export const avroEntities: EntityFinder = {
  list: (root) => entitiesOf(root, ''),
  find(root, { entityPath, entityType }) {
    // Confluent accepts a leading dot for a record without a namespace.
    const path = entityPath.replace(/^\./, '');
    for (const [entity, node] of entitiesOf(root, '')) {
      if (entity.entityPath === path && entity.entityType === entityType) return node;
    }
    return undefined;
  },
};

function* entitiesOf(
  type: Json | undefined,
  outerNamespace: string,
): Generator<readonly [SchemaEntity, JsonObject]> {
  if (Array.isArray(type)) for (const branch of type) yield* entitiesOf(branch, outerNamespace);
  if (!isJsonObject(type)) return;
  const fields = type.get('fields');
  if (!Array.isArray(fields)) {
    yield* entitiesOf(type.get('items') ?? type.get('values'), outerNamespace);
    return;
  }
  const own = type.get('namespace');
  const name = qualify(String(type.get('name')), typeof own === 'string' ? own : outerNamespace);
  yield [{ entityPath: name.fullName, entityType: 'sr_record' }, type];
  for (const field of fields.filter(isJsonObject)) {
    yield [{ entityPath: `${name.fullName}.${field.get('name')}`, entityType: 'sr_field' }, field];
    yield* entitiesOf(field.get('type'), name.namespace);
  }
}
