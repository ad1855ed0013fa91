/**
 * Extracts the topics, partitions, groups and transactional ids from a message of any API, by the roles of its fields.
 */
import type { FieldRole, FieldShape, MessageShape } from '../../protocol/message-shape.ts';

/**
 * What one struct of a message refers to: the topic, partition, group and other ids in it and its enclosing structs.
 */
export type ResourceIds = { readonly [role in Exclude<FieldRole, 'error'>]?: string | number };

/** A filter on topic, partition and other ids. A `ResourceIds` must match every field that is set. */
export type ResourceSelector = {
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  readonly group?: string | undefined;
  readonly transactionalId?: string | undefined;
};

/** A message or one of its structs, as values by field name. */
export type Fields = { [name: string]: unknown };

/** Resolves a topic id to its name, because newer API versions identify topics only by id. */
export type TopicNames = (topicId: string) => string | undefined;

export function isInVersion({ firstVersion, lastVersion }: FieldShape, version: number): boolean {
  return version >= firstVersion && version <= lastVersion;
}

/**
 * Returns the ids (topic, partition, group and so on) in one struct, added to `around`, the ids of its enclosing
 * structs.
 */
export function resourceIdsOf(
  shape: MessageShape,
  fields: Fields,
  around: ResourceIds,
  version: number,
): ResourceIds {
  const subject: { [role: string]: string | number } = { ...around };
  for (const field of shape) {
    if (field.role === null || field.role === 'error' || field.kind !== 'value') continue;
    if (!isInVersion(field, version)) continue;
    const value = fields[field.name];
    if (typeof value === 'string' || typeof value === 'number') subject[field.role] = value;
  }
  return subject;
}

export function isSelected(
  { topic, partition, group, transactionalId }: ResourceSelector,
  subject: ResourceIds,
  topicNames: TopicNames,
): boolean {
  if (topic !== undefined) {
    const name = subject.topic || (subject.topicId && topicNames(String(subject.topicId)));
    if (name !== topic) return false;
  }
  if (partition !== undefined && subject.partition !== partition) return false;
  const key = subject.coordinatorKey;
  if (group !== undefined && subject.group !== group && key !== group) return false;
  return (
    transactionalId === undefined ||
    subject.transactionalId === transactionalId ||
    key === transactionalId
  );
}

/** Yields the ids (topic, partition, group and so on) of every struct in the message, outer structs first. */
export function* resourceIdsIn(
  shape: MessageShape,
  fields: Fields,
  version: number,
  around: ResourceIds = {},
): Generator<ResourceIds> {
  const subject = resourceIdsOf(shape, fields, around, version);
  yield subject;
  for (const field of shape) {
    const value = fields[field.name];
    if (!isInVersion(field, version) || !Array.isArray(value)) continue;
    if (field.kind === 'structs') {
      for (const each of value)
        yield* resourceIdsIn(field.fields, each as Fields, version, subject);
    } else if (field.role !== null) {
      for (const each of value) yield { ...subject, [field.role]: each as string | number };
    }
  }
}

/** Returns the field roles, such as topic or group, that occur in any version of this message. */
export function rolesIn(shape: MessageShape): Set<FieldRole> {
  const roles = new Set<FieldRole>();
  for (const { role, fields } of shape) {
    if (role !== null) roles.add(role);
    for (const inner of rolesIn(fields)) roles.add(inner);
  }
  return roles;
}
