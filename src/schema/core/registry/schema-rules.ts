/**
 * Broker-side schema validation: a record's schema id must be registered for the topic's subject. Only the id is
 * checked, never the payload. The rules are those of Confluent Server's schema ID validation, whose configs also work
 * here:
 * https://docs.confluent.io/platform/current/schema-registry/schema-validation.html
 */

import { DEFAULT_CONTEXT } from '../subject-name.ts';
import { SCHEMAS_TOPIC_NAME } from './registry-record.ts';
import type { RegistryView } from './registry-state.ts';

export type RecordSide = 'key' | 'value';

/** Selects the subjects, in the default context, whose schemas a record may use. */
export type SubjectRule =
  /** `TopicNameStrategy`: only the subject `<topic>-key` or `<topic>-value` is allowed. */
  | { readonly kind: 'one'; readonly subject: string }
  /** `TopicRecordNameStrategy`: any subject that starts with `<topic>-` is allowed. */
  | { readonly kind: 'startsWith'; readonly prefix: string }
  /** `RecordNameStrategy`: every subject is allowed. */
  | { readonly kind: 'any' };

/** The rules for keys and for values; null where that part is not validated. */
export type SchemaRules = { readonly [side in RecordSide]: SubjectRule | null };

/** Returns the rules that a topic's configs define, or null if validation is disabled. */
export function schemaRulesOf(
  topic: string,
  configs: ReadonlyMap<string, string>,
): SchemaRules | null {
  const key = ruleOf(topic, 'key', configs);
  const value = ruleOf(topic, 'value', configs);
  return key === null && value === null ? null : { key, value };
}

function ruleOf(
  topic: string,
  side: RecordSide,
  configs: ReadonlyMap<string, string>,
): SubjectRule | null {
  const isOn = (name: string): boolean => configs.get(name)?.trim().toLowerCase() === 'true';
  const names = [`odradek.${side}.schema.validation`, `confluent.${side}.schema.validation`];
  if (!names.some(isOn)) return null;
  const strategy = configs.get(`confluent.${side}.subject.name.strategy`)?.trim() ?? '';
  if (strategy.endsWith('.RecordNameStrategy')) return { kind: 'any' };
  if (strategy.endsWith('.TopicRecordNameStrategy')) {
    return { kind: 'startsWith', prefix: `${topic}-` };
  }
  return { kind: 'one', subject: `${topic}-${side}` };
}

/**
 * Returns the error message for the producer if a key or value is rejected, otherwise null. `schemaId` is the record's
 * schema id or GUID, or null if it has none (`findSchemaId`).
 */
export function schemaProblem(
  registry: RegistryView,
  rule: SubjectRule,
  side: RecordSide,
  schemaId: number | string | null,
): string | null {
  if (schemaId === null) {
    return `The ${side} does not begin with the id of a schema that is registered for ${describeRule(rule)}`;
  }
  if (isRegistered(registry, rule, schemaId)) return null;
  // If `_schemas` has no schemas, the error says so: the client's registry may use another cluster or topic.
  const isEmpty = registry.versionsBySubject.size === 0;
  const why = isEmpty ? `: ${SCHEMAS_TOPIC_NAME} of this cluster has no schemas` : '';
  return `Schema ${schemaId}, used by the ${side}, is not registered for ${describeRule(rule)}${why}`;
}

function isRegistered(
  registry: RegistryView,
  rule: SubjectRule,
  schemaId: number | string,
): boolean {
  const ids = registry.idsByContext.get(DEFAULT_CONTEXT);
  const id = typeof schemaId === 'string' ? ids?.idByGuid.get(schemaId) : schemaId;
  const versions = id === undefined ? undefined : ids?.versionsById.get(id);
  if (versions === undefined) return false;
  for (const { subject, isDeleted } of versions.values()) {
    if (!isDeleted && ruleAppliesTo(rule, subject)) return true;
  }
  return false;
}

function ruleAppliesTo(rule: SubjectRule, subject: string): boolean {
  switch (rule.kind) {
    case 'one':
      return subject === rule.subject;
    case 'startsWith':
      return subject.startsWith(rule.prefix);
    case 'any':
      return true;
  }
}

function describeRule(rule: SubjectRule): string {
  switch (rule.kind) {
    case 'one':
      return `the subject ${rule.subject}`;
    case 'startsWith':
      return `a subject that begins with ${rule.prefix}`;
    case 'any':
      return 'any subject';
  }
}
