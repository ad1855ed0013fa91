/**
 * The identity and inheritance of a schema: its GUID, and its metadata and rules merged with those of the subject's
 * config and the previous version (Metadata, RuleSet and Schema.updateHash of Confluent Schema Registry).
 */
import { md5 } from '../../../base/hash.ts';
import {
  type Metadata,
  type RegistryConfig,
  RULE_LISTS,
  type Rule,
  type RuleSet,
  type SchemaContents,
} from './entities.ts';
import { invalidRuleSet } from './registry-error.ts';

/** The metadata property that holds the schema's version number. */
const VERSION_PROPERTY = 'confluent:version';
const RULE_NAME_LENGTH_MAX = 64;

/** Returns a schema's GUID: the MD5 of its contents, formatted as a UUID. */
export function guidOf(contents: SchemaContents): string {
  const parts: (string | Buffer)[] = [contents.schema];
  for (const { name, subject, version } of contents.references) {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(version);
    parts.push(name, subject, bytes);
  }
  const { metadata, ruleSet } = contents;
  if (metadata !== null) parts.push(Buffer.from([1]), ...metadataTexts(metadata));
  if (ruleSet !== null) {
    parts.push(Buffer.from([1]));
    for (const list of RULE_LISTS) parts.push(...(ruleSet[list] ?? []).flatMap(ruleParts));
    if (ruleSet.enableAt !== undefined) parts.push(ruleSet.enableAt);
  }
  return guidText(md5(parts));
}

export function guidText(bytes: Buffer): string {
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}

function metadataTexts({ tags = {}, properties = {}, sensitive = [] }: Metadata): string[] {
  const ofTags = sortedEntries(tags).flatMap(([path, names]) => [path, ...names]);
  return [...ofTags, ...sortedEntries(properties).flat(), ...sensitive];
}

function ruleParts(rule: Rule): (string | Buffer)[] {
  const { name, doc = '', kind, mode, type, tags = [], params = {} } = rule;
  const { expr = '', onSuccess = '', onFailure = '', disabled } = rule;
  const texts = [name, doc, kind, mode, type, ...tags, ...sortedEntries(params).flat()];
  return [...texts, expr, onSuccess, onFailure, ...(disabled ? [Buffer.from([1])] : [])];
}

/**
 * Returns a map's entries sorted by name. Sorting is always needed, because a JavaScript object lists integer-like keys
 * first, whatever the insertion order.
 */
export function sortedEntries<Value>(map: { readonly [name: string]: Value }): [string, Value][] {
  return Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1));
}

type MetadataAndRules = Pick<SchemaContents, 'metadata' | 'ruleSet'>;

/**
 * Returns the metadata and rules of a new schema version. It uses the schema's own values, or those of the previous
 * version if the schema has none. These values take precedence over the config's defaults, and the config's overrides
 * take precedence over both.
 * @param version The value to store in the `confluent:version` property. Null leaves the property unchanged.
 */
export function inheritMetadataAndRules(
  own: MetadataAndRules,
  previous: MetadataAndRules | null,
  config: RegistryConfig,
  version: number | null,
): MetadataAndRules {
  const specific = own.metadata ?? previous?.metadata ?? null;
  const withDefaults = mergeMetadata(config.defaultMetadata ?? null, specific);
  const metadata = mergeMetadata(withDefaults, config.overrideMetadata ?? null);
  const rules = own.ruleSet ?? previous?.ruleSet ?? null;
  const rulesWithDefaults = mergeRuleSets(config.defaultRuleSet ?? null, rules);
  return {
    metadata: version === null ? metadata : mergeMetadata(metadata, versionMetadata(version)),
    ruleSet: mergeRuleSets(rulesWithDefaults, config.overrideRuleSet ?? null),
  };
}

export function hasVersionProperty(metadata: Metadata | null): boolean {
  return metadata?.properties?.[VERSION_PROPERTY] !== undefined;
}

/** Returns the metadata without `confluent:version`, or null if nothing remains. */
export function withoutVersionProperty(metadata: Metadata | null): Metadata | null {
  if (metadata === null || !hasVersionProperty(metadata)) return metadata;
  const { properties = {}, ...others } = metadata;
  const left = Object.entries(properties).filter(([name]) => name !== VERSION_PROPERTY);
  const rest = left.length === 0 ? others : { ...others, properties: Object.fromEntries(left) };
  return Object.keys(rest).length === 0 ? null : rest;
}

function versionMetadata(version: number): Metadata {
  return { properties: { [VERSION_PROPERTY]: String(version) } };
}

function mergeMetadata(older: Metadata | null, newer: Metadata | null): Metadata | null {
  if (older === null || newer === null) return newer ?? older;
  const tags = mergeMaps(older.tags, newer.tags);
  const properties = mergeMaps(older.properties, newer.properties);
  const sensitive = [...new Set([...(older.sensitive ?? []), ...(newer.sensitive ?? [])])].sort();
  return {
    ...(tags !== null && { tags }),
    ...(properties !== null && { properties }),
    ...(sensitive.length > 0 && { sensitive }),
  };
}

type TextMap<Value> = { readonly [name: string]: Value };

function mergeMaps<Value>(
  older: TextMap<Value> = {},
  newer: TextMap<Value> = {},
): TextMap<Value> | null {
  const joined = new Map([...Object.entries(older), ...Object.entries(newer)]);
  return joined.size === 0 ? null : Object.fromEntries(sortedEntries(Object.fromEntries(joined)));
}

/** Merges two rule sets. A newer rule replaces the older rule with the same name. */
export function mergeRuleSets(older: RuleSet | null, newer: RuleSet | null): RuleSet | null {
  if (older === null || newer === null) return newer ?? older;
  const lists = RULE_LISTS.map((list) => {
    const added = newer[list] ?? [];
    const names = new Set(added.map(({ name }) => name));
    const kept = (older[list] ?? []).filter(({ name }) => !names.has(name));
    return [list, [...kept, ...added]] as const;
  });
  const enableAt = newer.enableAt ?? older.enableAt;
  return {
    ...Object.fromEntries(lists.filter(([, rules]) => rules.length > 0)),
    ...(enableAt !== undefined && { enableAt }),
  };
}

/** The valid modes for each list of rules, spelled as in the error message. */
const MODES_BY_LIST = {
  migrationRules: { modes: 'UPGRADE, DOWNGRADE, UPDOWN', title: 'Migration' },
  domainRules: { modes: 'WRITE, READ, WRITEREAD', title: 'Domain' },
  encodingRules: { modes: 'WRITE, READ, WRITEREAD', title: 'Encoding' },
} as const;

/** Validates the rule set of a request, so that an invalid rule is rejected before clients execute it. */
export function checkRuleSet(ruleSet: RuleSet | null | undefined): void {
  const names = new Set<string>();
  for (const list of RULE_LISTS) {
    const { modes, title } = MODES_BY_LIST[list];
    for (const rule of ruleSet?.[list] ?? []) {
      checkRule(rule);
      if (names.has(rule.name)) {
        throw invalidRuleSet(`Found rule with duplicate name '${rule.name}'`);
      }
      names.add(rule.name);
      if (!modes.split(', ').includes(rule.mode)) {
        throw invalidRuleSet(`${title} rules can only be ${modes}`);
      }
    }
  }
}

function checkRule({ name, type }: Rule): void {
  if (name === '') throw invalidRuleSet('Missing rule name');
  if (name.length > RULE_NAME_LENGTH_MAX) throw invalidRuleSet('Rule name too long');
  if (!/^[\p{L}_]/u.test(name)) {
    throw invalidRuleSet(`Illegal initial character in rule name: ${name}`);
  }
  if (!/^[\p{L}\p{Nd}_-]*$/u.test(name)) {
    throw invalidRuleSet(`Illegal character in rule name: ${name}`);
  }
  if (type === '') throw invalidRuleSet('Missing rule type');
}
