/**
 * The records of the `_schemas` topic, in the JSON format of Confluent Schema Registry. The topic is compacted, so both
 * registries must write byte-identical keys.
 */

import { DEFAULT_CONTEXT } from '../subject-name.ts';
import { MODES, type Mode, type RegistryConfig, type SchemaVersion } from './entities.ts';
import {
  type Fields,
  readConfig,
  readFields,
  readFlag,
  readInt,
  readMetadata,
  readReferences,
  readRuleSet,
  readSchemaType,
  readText,
} from './read-entities.ts';
import { guidOf, guidText } from './schema-contents.ts';

export const SCHEMAS_TOPIC_NAME = '_schemas';

/** A `_schemas` record. A null `subject` applies to all subjects, and a null `value` is a tombstone. */
export type RegistryRecord =
  | {
      readonly kind: 'schema';
      readonly subject: string;
      readonly version: number;
      readonly value: SchemaVersion | null;
    }
  | {
      readonly kind: 'config';
      readonly subject: string | null;
      readonly value: RegistryConfig | null;
    }
  | { readonly kind: 'mode'; readonly subject: string | null; readonly value: Mode | null }
  | { readonly kind: 'context'; readonly context: string; readonly isDeleted: boolean }
  /** Soft-deletes all versions up to `version`. */
  | { readonly kind: 'deleteSubject'; readonly subject: string; readonly version: number }
  /** Permanently removes the soft-deleted versions of a subject or, for a bare context, of all its subjects. */
  | { readonly kind: 'clearSubject'; readonly subject: string | null };

/** The tenant name in context records. This registry has a single tenant, unlike Confluent Cloud. */
const TENANT = 'default';
const SCHEMA_MAGIC = 1;
const MAGIC = 0;

export function recordKey(record: RegistryRecord): string {
  switch (record.kind) {
    case 'schema': {
      const { subject, version } = record;
      return JSON.stringify({ keytype: 'SCHEMA', subject, version, magic: SCHEMA_MAGIC });
    }
    case 'config':
      return subjectKey('CONFIG', record.subject);
    case 'mode':
      return subjectKey('MODE', record.subject);
    case 'context': {
      const { context } = record;
      return JSON.stringify({ keytype: 'CONTEXT', tenant: TENANT, context, magic: MAGIC });
    }
    case 'deleteSubject':
      return subjectKey('DELETE_SUBJECT', record.subject);
    case 'clearSubject':
      return subjectKey('CLEAR_SUBJECT', record.subject);
  }
}

function subjectKey(keytype: string, subject: string | null): string {
  return JSON.stringify({ keytype, ...(subject !== null && { subject }), magic: MAGIC });
}

/** Returns the record's value as JSON, or null for a tombstone. */
export function recordValue(record: RegistryRecord): string | null {
  switch (record.kind) {
    case 'schema':
      return record.value === null ? null : schemaValue(record.value);
    case 'config': {
      const { subject, value } = record;
      return value === null
        ? null
        : JSON.stringify({ ...(subject !== null && { subject }), ...value });
    }
    case 'mode': {
      const { subject, value: mode } = record;
      return mode === null ? null : JSON.stringify({ ...(subject !== null && { subject }), mode });
    }
    case 'context':
      return record.isDeleted ? null : JSON.stringify({ tenant: TENANT, context: record.context });
    case 'deleteSubject':
      return JSON.stringify({ subject: record.subject, version: record.version });
    case 'clearSubject':
      return JSON.stringify({ ...(record.subject !== null && { subject: record.subject }) });
  }
}

function schemaValue(value: SchemaVersion): string {
  const { subject, version, id, md5, schemaType, references, metadata, ruleSet } = value;
  return JSON.stringify({
    subject,
    version,
    id,
    ...(md5 !== null && { md5 }),
    ...(schemaType !== 'AVRO' && { schemaType }),
    ...(references.length > 0 && { references }),
    ...(metadata !== null && { metadata }),
    ...(ruleSet !== null && { ruleSet }),
    schema: value.schema,
    deleted: value.isDeleted,
  });
}

/**
 * Decodes a record. Returns null for one without effect, such as `NOOP`, or of a type that only newer registries know.
 * @throws RegistryError or SyntaxError if it is not a schema registry record.
 */
export function readRecord(
  keyText: string,
  valueText: string | null,
  timestampMs: number,
): RegistryRecord | null {
  const key = readFields('the key', JSON.parse(keyText));
  const value = valueText === null ? null : readFields('the value', JSON.parse(valueText));
  const subject = readText(key, 'subject');
  switch (readText(key, 'keytype')) {
    case 'SCHEMA': {
      const version = readInt(key, 'version');
      if (subject === null || version === null) return null;
      const read = value === null ? null : readVersion(subject, version, value, timestampMs);
      return { kind: 'schema', subject, version, value: read };
    }
    case 'CONFIG': {
      const config = value === null ? null : readConfig(value, 'compatibilityLevel');
      return { kind: 'config', subject, value: config };
    }
    case 'MODE': {
      const name = value === null ? null : readText(value, 'mode');
      return { kind: 'mode', subject, value: MODES.find((it) => it === name) ?? null };
    }
    case 'CONTEXT': {
      const context = readText(key, 'context') ?? DEFAULT_CONTEXT;
      return { kind: 'context', context, isDeleted: value === null };
    }
    case 'DELETE_SUBJECT': {
      const version = value === null ? null : readInt(value, 'version');
      return subject === null || version === null
        ? null
        : { kind: 'deleteSubject', subject, version };
    }
    case 'CLEAR_SUBJECT':
      return value === null ? null : { kind: 'clearSubject', subject };
    default:
      return null;
  }
}

function readVersion(
  subject: string,
  version: number,
  value: Fields,
  timestampMs: number,
): SchemaVersion {
  const contents = {
    schemaType: readSchemaType(value),
    schema: readText(value, 'schema') ?? '',
    references: readReferences(value),
    metadata: readMetadata(value),
    ruleSet: readRuleSet(value),
  };
  const md5 = readText(value, 'md5');
  return {
    subject,
    version,
    id: readInt(value, 'id') ?? 0,
    guid: md5 === null ? guidOf(contents) : guidText(Buffer.from(md5, 'base64')),
    md5,
    ...contents,
    isDeleted: readFlag(value, 'deleted') ?? false,
    timestampMs,
  };
}
