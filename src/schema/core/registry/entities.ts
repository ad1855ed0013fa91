/** The registry's entities, with the field names of Confluent's REST API and `_schemas` records. */
import type { EntityTags } from '../inline-tags.ts';
import type { CompatibilityLevel, CompatibilityPolicy, SchemaType } from '../schema.ts';

export type Reference = {
  /** The name by which the schema's text refers to the other schema. */
  readonly name: string;
  readonly subject: string;
  readonly version: number;
};

/** Schema metadata. Entries are sorted and empty ones omitted, so that equal metadata serializes identically. */
export type Metadata = {
  readonly tags?: { readonly [path: string]: readonly string[] };
  readonly properties?: { readonly [name: string]: string };
  readonly sensitive?: readonly string[];
};

/** A data contract rule. The registry only stores rules; clients execute them. */
export type Rule = {
  readonly name: string;
  readonly doc?: string;
  readonly kind: string;
  readonly mode: string;
  readonly type: string;
  readonly tags?: readonly string[];
  readonly params?: { readonly [name: string]: string };
  readonly expr?: string;
  readonly onSuccess?: string;
  readonly onFailure?: string;
  readonly disabled: boolean;
};

export const RULE_LISTS = ['migrationRules', 'domainRules', 'encodingRules'] as const;

export type RuleSet = { readonly [list in (typeof RULE_LISTS)[number]]?: readonly Rule[] } & {
  readonly enableAt?: string;
};

/** The fields that identify a schema. Equal contents have the same id within a context. */
export type SchemaContents = {
  readonly schemaType: SchemaType;
  readonly schema: string;
  readonly references: readonly Reference[];
  readonly metadata: Metadata | null;
  readonly ruleSet: RuleSet | null;
};

/** A schema as a client submits it. */
export type SchemaDraft = SchemaContents & {
  /**
   * The requested version number. 0 means the next version. -1 also means the next version, unless the latest version
   * has the same contents, in which case that one is reused.
   */
  readonly version: number;
  /** The requested schema id; -1 lets the registry assign one. */
  readonly id: number;
  readonly tagsToAdd: readonly EntityTags[];
  readonly tagsToRemove: readonly EntityTags[];
  /** Copies the inline tags of the subject's latest version into this schema. */
  readonly propagatesTags: boolean;
};

/** Changes to an existing version, which are registered as the subject's next version. */
export type TagRequest = {
  /**
   * The number that the client expects the new version to get. The request fails if the next version number differs.
   * Null disables the check.
   */
  readonly newVersion: number | null;
  readonly tagsToAdd: readonly EntityTags[];
  readonly tagsToRemove: readonly EntityTags[];
  readonly metadata: Metadata | null;
  readonly ruleSet: RuleSet | null;
  readonly rulesToMerge: RuleSet | null;
  readonly rulesToRemove: readonly string[];
};

export type SchemaVersion = SchemaContents & {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** The GUID, derived from the contents, so it is the same in every context and registry. */
  readonly guid: string;
  /**
   * The record's `md5` field: the base64 MD5 of the contents, which another registry stored before it encrypted them.
   * Null if the record has no such field.
   */
  readonly md5: string | null;
  readonly isDeleted: boolean;
  /**
   * The timestamp of the version's `_schemas` record. Null until the registry has consumed that record from the topic.
   */
  readonly timestampMs: number | null;
};

/**
 * The config of a subject, a context or the whole registry. `configInScope` determines which config applies to a
 * subject; a setting that this config omits takes the registry's default.
 */
export type RegistryConfig = {
  readonly alias?: string;
  /**
   * The alias for data encryption keys (DEKs). It is only stored: Confluent's registry serves DEKs, and this one does
   * not.
   */
  readonly aliasForDeks?: string;
  readonly normalize?: boolean;
  readonly validateFields?: boolean;
  readonly validateNewSchemas?: boolean;
  readonly validateNames?: boolean;
  readonly validateRules?: boolean;
  readonly compatibilityLevel?: CompatibilityLevel;
  readonly compatibilityPolicy?: string;
  readonly compatibilityGroup?: string;
  readonly defaultMetadata?: Metadata;
  readonly overrideMetadata?: Metadata;
  readonly defaultRuleSet?: RuleSet;
  readonly overrideRuleSet?: RuleSet;
};

export const MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT', 'FORWARD'] as const;

export type Mode = (typeof MODES)[number];

export const SCHEMA_TYPES: readonly SchemaType[] = ['JSON', 'PROTOBUF', 'AVRO'];

export const COMPATIBILITY_POLICIES: readonly CompatibilityPolicy[] = ['STRICT', 'LENIENT'];

export const COMPATIBILITY_LEVELS: readonly CompatibilityLevel[] = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
];
