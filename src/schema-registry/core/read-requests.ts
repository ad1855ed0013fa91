/**
 * Parses the bodies of schema registry requests. As in Confluent Schema Registry, unknown fields are ignored.
 * `findUnknownFields` lists them, so that they can be logged.
 */
import { isObject } from '../../base/json/is-object.ts';
import { nearestWord } from '../../base/text/nearest-word.ts';
import { ENTITY_TYPES, type EntityTags } from '../../schema/core/inline-tags.ts';
import {
  COMPATIBILITY_POLICIES,
  MODES,
  type Mode,
  type RegistryConfig,
  RULE_LISTS,
  type SchemaDraft,
  type TagRequest,
} from '../../schema/core/registry/entities.ts';
import {
  type Fields,
  readConfig,
  readFields,
  readFlag,
  readInt,
  readList,
  readMetadata,
  readReferences,
  readRuleSet,
  readSchemaType,
  readText,
  readTextList,
} from '../../schema/core/registry/read-entities.ts';
import {
  invalidMode,
  invalidRuleSet,
  RegistryError,
} from '../../schema/core/registry/registry-error.ts';
import { checkRuleSet } from '../../schema/core/registry/schema-contents.ts';

/**
 * The allowed field names of a request object. Each name maps to the shape of its value or of its list items, or to
 * null if the value is not checked for unknown fields.
 */
type Shape = { readonly [name: string]: Shape | null };

export type BodyKind = 'draft' | 'tags' | 'config' | 'mode';

function shapeOf(names: string, nested: Shape = {}): Shape {
  return { ...Object.fromEntries(names.split(' ').map((name) => [name, null])), ...nested };
}

const METADATA = shapeOf('tags properties sensitive');
const RULE = shapeOf('name doc kind mode type tags params expr onSuccess onFailure disabled');
/**
 * The allowed fields of a rule set. Confluent's Java client also sends `empty`, because Jackson serializes
 * `RuleSet.isEmpty()` as a property.
 */
const RULE_SET = shapeOf(
  'enableAt empty',
  Object.fromEntries(RULE_LISTS.map((list) => [list, RULE])),
);
const TAGS = shapeOf('tags', { schemaEntity: shapeOf('entityPath entityType') });
/** Response fields that describe a version. Clients send them back when they copy a schema. */
const ECHOED = 'subject guid ts deleted maxId schemaTags aliases associations';
const DRAFT = shapeOf(`schema schemaType version id propagateSchemaTags ${ECHOED}`, {
  references: shapeOf('name subject version'),
  metadata: METADATA,
  ruleSet: RULE_SET,
  schemaTagsToAdd: TAGS,
  schemaTagsToRemove: TAGS,
});
const TAG_REQUEST = shapeOf('newVersion rulesToRemove', {
  tagsToAdd: TAGS,
  tagsToRemove: TAGS,
  metadata: METADATA,
  ruleSet: RULE_SET,
  rulesToMerge: RULE_SET,
});
const CONFIG = shapeOf(
  'compatibility compatibilityLevel compatibilityPolicy compatibilityGroup alias aliasForDeks ' +
    'normalize validateFields validateNewSchemas validateNames validateRules',
  {
    defaultMetadata: METADATA,
    overrideMetadata: METADATA,
    defaultRuleSet: RULE_SET,
    overrideRuleSet: RULE_SET,
  },
);
const SHAPES = { draft: DRAFT, tags: TAG_REQUEST, config: CONFIG, mode: shapeOf('mode') };
/**
 * The maximum number of tag additions or removals in one request. It bounds the work, since each edit searches the
 * schema.
 */
const TAG_EDITS_MAX = 1000;

/** Reads the schema of a registration, a lookup or a compatibility check. */
export function readDraft(body: unknown): SchemaDraft {
  const fields = readFields('the body', body);
  return {
    schemaType: readSchemaType(fields),
    schema: readText(fields, 'schema') ?? '',
    references: readReferences(fields),
    metadata: readMetadata(fields),
    ruleSet: readRuleSet(fields),
    version: readInt(fields, 'version') ?? 0,
    id: readInt(fields, 'id') ?? -1,
    tagsToAdd: readEntityTags(fields, 'schemaTagsToAdd'),
    tagsToRemove: readEntityTags(fields, 'schemaTagsToRemove'),
    propagatesTags: readFlag(fields, 'propagateSchemaTags') ?? false,
  };
}

export function readTagRequest(body: unknown): TagRequest {
  const fields = readFields('the body', body);
  const request = {
    newVersion: readInt(fields, 'newVersion'),
    tagsToAdd: readEntityTags(fields, 'tagsToAdd'),
    tagsToRemove: readEntityTags(fields, 'tagsToRemove'),
    metadata: readMetadata(fields),
    ruleSet: readRuleSet(fields),
    rulesToMerge: readRuleSet(fields, 'rulesToMerge'),
    rulesToRemove: readTextList(fields, 'rulesToRemove'),
  };
  const editsRules = request.rulesToMerge !== null || request.rulesToRemove.length > 0;
  if (editsRules && request.ruleSet !== null) {
    throw invalidRuleSet('ruleSet should be omitted if specifying rulesToMerge or rulesToRemove');
  }
  checkRuleSet(request.ruleSet ?? request.rulesToMerge);
  return request;
}

/**
 * Reads the body of `PUT /config`. The compatibility level may be given as `compatibility`, or as `compatibilityLevel`,
 * which `GET /config` returns.
 */
export function readConfigUpdate(body: unknown): RegistryConfig {
  const fields = readFields('the body', body);
  const hasLevel = readText(fields, 'compatibility') !== null;
  const config = readConfig(fields, hasLevel ? 'compatibility' : 'compatibilityLevel');
  if (config.validateRules === true) {
    throw new RegistryError(422, 'validateRules is not supported: clients evaluate the rules');
  }
  const policy = config.compatibilityPolicy;
  if (policy !== undefined && !COMPATIBILITY_POLICIES.some((known) => known === policy)) {
    const message = 'Invalid compatibility policy. Valid values are strict and lenient';
    throw new RegistryError(42203, message);
  }
  checkRuleSet(config.defaultRuleSet);
  checkRuleSet(config.overrideRuleSet);
  return config;
}

export function readModeUpdate(body: unknown): Mode {
  const text = readText(readFields('the body', body), 'mode')?.toUpperCase();
  const mode = MODES.find((known) => known === text);
  if (mode === undefined) throw invalidMode();
  return mode;
}

/** Yields the quoted path of each unknown field of a request body, at any depth, with a hint if it may be a typo. */
export function findUnknownFields(kind: BodyKind, body: unknown): Iterable<string> {
  return unknownFields(body, SHAPES[kind], '');
}

function* unknownFields(object: unknown, shape: Shape, prefix: string): Generator<string> {
  if (!isObject(object)) return;
  for (const [name, value] of Object.entries(object)) {
    // Generated clients send null for every field that is not set.
    if (value === null || shape[name] === null) continue;
    if (Object.hasOwn(shape, name)) {
      for (const item of [value].flat())
        yield* unknownFields(item, shape[name]!, `${prefix}${name}.`);
      continue;
    }
    const shown = name.slice(0, 100);
    const nearest = nearestWord(shown, Object.keys(shape));
    yield `${JSON.stringify(prefix + shown)}${nearest ? `; did you mean ${nearest}?` : ''}`;
  }
}

function readEntityTags(fields: Fields, name: string): EntityTags[] {
  const items = readList(fields, name);
  if (items.length > TAG_EDITS_MAX) {
    throw new RegistryError(422, `${name} has more than ${TAG_EDITS_MAX} entries`);
  }
  return items.map((item) => {
    const entry = readFields(`an entry of ${name}`, item);
    const entity = readFields('schemaEntity', entry['schemaEntity']);
    const entityPath = readText(entity, 'entityPath');
    const typeName = readText(entity, 'entityType')?.toLowerCase();
    const entityType = ENTITY_TYPES.find((known) => known === typeName);
    if (entityPath === null || entityType === undefined) {
      const expected = `an entityPath, and ${ENTITY_TYPES.join(' or ')} as its entityType`;
      throw new RegistryError(400, `schemaEntity must have ${expected}`);
    }
    return { entityPath, entityType, tags: readTextList(entry, 'tags') };
  });
}
