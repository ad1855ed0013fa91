/**
 * Reads entities from the JSON of requests and of `_schemas`. Unknown fields are skipped, because a
 * newer registry may have written the record. A value of the wrong type is an error that names the field.
 */
import { isObject } from '../../../base/json/is-object.ts';
import { excerpt } from '../../../base/text/excerpt.ts';
import type { CompatibilityLevel, SchemaType } from '../schema.ts';
import {
  COMPATIBILITY_LEVELS,
  type Metadata,
  type Reference,
  type RegistryConfig,
  RULE_LISTS,
  type Rule,
  type RuleSet,
  SCHEMA_TYPES,
} from './entities.ts';
import { invalidCompatibility, invalidSchema, RegistryError } from './registry-error.ts';
import { sortedEntries } from './schema-contents.ts';

export type Fields = { readonly [name: string]: unknown };

const INT_MAX = 2 ** 31 - 1;
const RULE_KINDS: readonly string[] = ['TRANSFORM', 'CONDITION'];
const RULE_MODES: readonly string[] = [
  'UPGRADE',
  'DOWNGRADE',
  'UPDOWN',
  'WRITE',
  'READ',
  'WRITEREAD',
];

export function readFields(what: string, value: unknown): Fields {
  if (isObject(value)) return value;
  throw malformed(what, 'an object', value);
}

export function readText(fields: Fields, name: string): string | null {
  const value = fields[name] ?? null;
  if (value === null || typeof value === 'string') return value;
  throw malformed(name, 'a string', value);
}

export function readFlag(fields: Fields, name: string): boolean | null {
  const value = fields[name] ?? null;
  if (value === null || typeof value === 'boolean') return value;
  throw malformed(name, 'true or false', value);
}

export function readInt(fields: Fields, name: string): number | null {
  const value = fields[name] ?? null;
  if (value === null) return null;
  if (typeof value === 'number' && Number.isInteger(value) && Math.abs(value) <= INT_MAX) {
    return value;
  }
  throw malformed(name, 'a whole number', value);
}

export function readSchemaType(fields: Fields): SchemaType {
  const text = readText(fields, 'schemaType') ?? 'AVRO';
  const type = SCHEMA_TYPES.find((it) => it === text);
  if (type === undefined) throw invalidSchema(`Invalid schema type ${text}`);
  return type;
}

export function readReferences(fields: Fields): Reference[] {
  return readList(fields, 'references').map((it) => {
    const reference = readFields('a reference', it);
    const name = readText(reference, 'name');
    const subject = readText(reference, 'subject');
    if (name === null || subject === null) {
      throw new RegistryError(400, 'a reference needs a name, a subject and a version');
    }
    return { name, subject, version: readInt(reference, 'version') ?? -1 };
  });
}

export function readMetadata(fields: Fields, name: string = 'metadata'): Metadata | null {
  const value = fields[name] ?? null;
  if (value === null) return null;
  const metadata = readFields(name, value);
  const tags = sortedEntries(readMap(metadata, 'tags')).map(([path, texts]) => {
    return [path, sortedTexts('tags', texts)] as const;
  });
  const properties = readTexts(metadata, 'properties');
  const sensitive = sortedTexts('sensitive', metadata['sensitive'] ?? []);
  return {
    ...(tags.length > 0 && { tags: Object.fromEntries(tags) }),
    ...(properties !== null && { properties }),
    ...(sensitive.length > 0 && { sensitive }),
  };
}

export function readRuleSet(fields: Fields, name: string = 'ruleSet'): RuleSet | null {
  const value = fields[name] ?? null;
  if (value === null) return null;
  const ruleSet = readFields(name, value);
  const lists = RULE_LISTS.map((list) => [list, readList(ruleSet, list).map(readRule)] as const);
  const enableAt = readText(ruleSet, 'enableAt');
  return {
    ...Object.fromEntries(lists.filter(([, rules]) => rules.length > 0)),
    ...(enableAt !== null && { enableAt }),
  };
}

/**
 * Reads a registry config. `levelName` is the field with the compatibility level: `compatibility` in requests,
 * `compatibilityLevel` in records.
 */
export function readConfig(fields: Fields, levelName: string): RegistryConfig {
  const given = {
    alias: readText(fields, 'alias'),
    aliasForDeks: readText(fields, 'aliasForDeks'),
    normalize: readFlag(fields, 'normalize'),
    validateFields: readFlag(fields, 'validateFields'),
    validateNewSchemas: readFlag(fields, 'validateNewSchemas'),
    validateNames: readFlag(fields, 'validateNames'),
    validateRules: readFlag(fields, 'validateRules'),
    compatibilityLevel: readLevel(fields, levelName),
    compatibilityPolicy: readText(fields, 'compatibilityPolicy')?.toUpperCase() ?? null,
    compatibilityGroup: readText(fields, 'compatibilityGroup'),
    defaultMetadata: readMetadata(fields, 'defaultMetadata'),
    overrideMetadata: readMetadata(fields, 'overrideMetadata'),
    defaultRuleSet: readRuleSet(fields, 'defaultRuleSet'),
    overrideRuleSet: readRuleSet(fields, 'overrideRuleSet'),
  };
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== null));
}

function readLevel(fields: Fields, name: string): CompatibilityLevel | null {
  const text = readText(fields, name);
  if (text === null) return null;
  const level = COMPATIBILITY_LEVELS.find((it) => it === text.toUpperCase());
  if (level === undefined) throw invalidCompatibility();
  return level;
}

function readRule(value: unknown): Rule {
  const rule = readFields('a rule', value);
  const tags = sortedTexts('tags', rule['tags'] ?? []);
  const params = readTexts(rule, 'params');
  const texts = ['doc', 'expr', 'onSuccess', 'onFailure'].flatMap((name) => {
    const text = readText(rule, name);
    return text === null ? [] : [[name, text] as const];
  });
  return {
    name: readText(rule, 'name') ?? '',
    kind: readChoice(rule, 'kind', RULE_KINDS) ?? 'TRANSFORM',
    mode: readChoice(rule, 'mode', RULE_MODES) ?? 'WRITEREAD',
    type: readText(rule, 'type') ?? '',
    ...(tags.length > 0 && { tags }),
    ...(params !== null && { params }),
    ...Object.fromEntries(texts),
    disabled: readFlag(rule, 'disabled') ?? false,
  };
}

function readChoice(fields: Fields, name: string, choices: readonly string[]): string | null {
  const text = readText(fields, name);
  if (text === null || choices.includes(text)) return text;
  throw malformed(name, `one of ${choices.join(', ')}`, text);
}

export function readTextList(fields: Fields, name: string): string[] {
  return textList(name, fields[name] ?? []);
}

export function readList(fields: Fields, name: string): readonly unknown[] {
  const value = fields[name] ?? [];
  if (Array.isArray(value)) return value;
  throw malformed(name, 'a list', value);
}

function readMap(fields: Fields, name: string): Fields {
  return readFields(name, fields[name] ?? {});
}

/** Reads a map of strings, sorted by key. Returns null if it is missing or empty. */
function readTexts(fields: Fields, name: string): { readonly [key: string]: string } | null {
  const entries = sortedEntries(readMap(fields, name)).map(([key, value]) => {
    // Confluent's registry converts numbers and booleans to strings.
    if (!['string', 'number', 'boolean'].includes(typeof value)) {
      throw malformed(`${name}.${key}`, 'a string', value);
    }
    return [key, String(value)] as const;
  });
  return entries.length === 0 ? null : Object.fromEntries(entries);
}

function sortedTexts(what: string, value: unknown): string[] {
  return [...new Set(textList(what, value))].sort();
}

function textList(what: string, value: unknown): string[] {
  if (!Array.isArray(value)) throw malformed(what, 'a list of strings', value);
  const other = value.findIndex((item) => typeof item !== 'string');
  if (other >= 0) throw malformed(`each item of ${what}`, 'a string', value[other]);
  return value;
}

function malformed(what: string, expected: string, value: unknown): RegistryError {
  return new RegistryError(400, `${what} must be ${expected}, not ${describe(value)}`);
}

/**
 * Describes a value for an error message. Lists and objects are named but not printed, because they may be nested too
 * deeply for `JSON.stringify`.
 */
function describe(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  const text = JSON.stringify(value) ?? 'nothing';
  return excerpt(text);
}
