/** The differences between the drafts of JSON Schema. */
import { isJsonObject, type Json } from '../../../base/json/lossless-json.ts';

/** The JSON type to which a group of keywords applies. */
export type KeywordGroup = 'string' | 'number' | 'object' | 'array';

export type Dialect = {
  readonly idKeyword: 'id' | '$id';
  readonly hasConst: boolean;
  readonly hasIf: boolean;
  /** True if keywords beside a `$ref` take effect. Drafts before 2019-09 ignore them. */
  readonly readsBesideRef: boolean;
  readonly hasPrefixItems: boolean;
  /** The keywords that set a minimum or maximum for each type, in the order in which messages report them. */
  readonly limits: { readonly [group in KeywordGroup]: readonly string[] };
  readonly keywords: { readonly [group in KeywordGroup]: readonly string[] };
};

const LIMITS: Dialect['limits'] = {
  array: ['maxItems', 'minItems'],
  object: ['maxProperties', 'minProperties'],
  number: ['maximum', 'minimum', 'exclusiveMaximum', 'exclusiveMinimum'],
  string: ['maxLength', 'minLength'],
};

const DRAFT_4: Dialect = {
  idKeyword: 'id',
  hasConst: false,
  hasIf: false,
  readsBesideRef: false,
  hasPrefixItems: false,
  limits: LIMITS,
  keywords: {
    array: [...LIMITS.array, 'items', 'additionalItems', 'uniqueItems'],
    object: [
      ...LIMITS.object,
      'properties',
      'required',
      'dependencies',
      'patternProperties',
      'additionalProperties',
    ],
    number: [...LIMITS.number, 'multipleOf'],
    string: [...LIMITS.string, 'pattern', 'format'],
  },
};

const DRAFT_6: Dialect = {
  ...DRAFT_4,
  idKeyword: '$id',
  hasConst: true,
  keywords: {
    ...DRAFT_4.keywords,
    array: [...DRAFT_4.keywords.array, 'contains'],
    object: [...DRAFT_4.keywords.object, 'propertyNames'],
  },
};

const DRAFT_7: Dialect = { ...DRAFT_6, hasIf: true };

const DRAFT_2019: Dialect = {
  ...DRAFT_7,
  readsBesideRef: true,
  limits: { ...LIMITS, array: [...LIMITS.array, 'maxContains', 'minContains'] },
  keywords: {
    ...DRAFT_7.keywords,
    array: [...DRAFT_7.keywords.array, 'maxContains', 'minContains', 'unevaluatedItems'],
    object: [
      ...DRAFT_7.keywords.object,
      'dependentRequired',
      'dependentSchemas',
      'unevaluatedProperties',
    ],
  },
};

const DRAFT_2020: Dialect = {
  ...DRAFT_2019,
  hasPrefixItems: true,
  keywords: { ...DRAFT_2019.keywords, array: [...DRAFT_2019.keywords.array, 'prefixItems'] },
};

/** Selects the draft by `$schema`. An unknown URI means draft 7. */
export function dialectOf(schema: Json, fallback: Dialect = DRAFT_7): Dialect {
  const uri = isJsonObject(schema) ? schema.get('$schema') : undefined;
  if (typeof uri !== 'string') return fallback;
  if (uri.includes('draft-04')) return DRAFT_4;
  if (uri.includes('draft-06')) return DRAFT_6;
  if (uri.includes('2019-09')) return DRAFT_2019;
  return uri.includes('2020-12') ? DRAFT_2020 : DRAFT_7;
}
