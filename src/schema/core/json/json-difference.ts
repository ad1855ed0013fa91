/**
 * The differences that make a JSON Schema reject data that another accepts, with the messages of Confluent's registry.
 */
import { reasonText } from '../incompatibility.ts';
import type { ReaderWriterLabels } from '../roles.ts';

export type JsonDifference = {
  readonly errorType: JsonErrorType;
  /** The location relative to the compared schemas: empty, or a path such as `/properties/name`. */
  readonly path: string;
  /** The property that contains the location, such as `address.zip`. */
  readonly property?: string;
  /** The writer's and the reader's form of a changed type or bound. */
  readonly change?: readonly [written: string, read: string];
};

/** The error type for a changed bound, such as `MAX_LENGTH_DECREASED`. */
type LimitErrorType = `${string}_ADDED` | `${string}_INCREASED` | `${string}_DECREASED`;

export type JsonErrorType = LimitErrorType | keyof typeof DESCRIPTIONS;

const DESCRIPTIONS = {
  TYPE_CHANGED: 'otherType',
  TYPE_NARROWED: 'otherType',
  PATTERN_CHANGED: 'otherValue',
  MULTIPLE_OF_EXPANDED: 'more',
  MULTIPLE_OF_CHANGED: 'otherValue',
  ADDITIONAL_PROPERTIES_REMOVED: 'notPresent',
  ADDITIONAL_PROPERTIES_NARROWED: 'fewerElements',
  UNEVALUATED_PROPERTIES_REMOVED: 'notPresent',
  UNEVALUATED_PROPERTIES_NARROWED: 'fewerElements',
  DEPENDENCY_ARRAY_EXTENDED: 'moreElements',
  DEPENDENCY_ARRAY_CHANGED: 'otherValue',
  REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL: 'addedToOpen',
  REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL: 'addedToOpen',
  OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL: 'addedToOpen',
  REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL: 'requiredAdded',
  PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL: 'removedFromClosed',
  PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: 'removedNotCovered',
  PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: 'addedNotCovered',
  ADDITIONAL_ITEMS_REMOVED: 'notPresent',
  ADDITIONAL_ITEMS_NARROWED: 'fewerElements',
  UNEVALUATED_ITEMS_REMOVED: 'notPresent',
  UNEVALUATED_ITEMS_NARROWED: 'fewerElements',
  ITEM_ADDED_TO_OPEN_CONTENT_MODEL: 'addedToOpen',
  ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL: 'removedFromClosed',
  ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: 'removedNotCovered',
  ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: 'addedNotCovered',
  ENUM_ARRAY_NARROWED: 'fewerElements',
  ENUM_ARRAY_CHANGED: 'otherType',
  COMBINED_TYPE_CHANGED: 'otherType',
  COMBINED_TYPE_SUBSCHEMAS_CHANGED: 'otherType',
  PRODUCT_TYPE_EXTENDED: 'moreElements',
  SUM_TYPE_NARROWED: 'fewerElements',
  NOT_TYPE_EXTENDED: 'moreElements',
} as const;

/** Formats a difference. The mismatched quotes are copied from Confluent's registry. */
export function printDifference(
  { errorType, path }: JsonDifference,
  roles: ReaderWriterLabels,
): string {
  const description = describe(kindOf(errorType), `#${path === '' ? '/' : path}`, roles);
  return `{errorType:"${errorType}", description:"${description}'}`;
}

/** Explains a difference to users. Rare kinds keep Confluent's description. */
export function explainDifference(found: JsonDifference, roles: ReaderWriterLabels): string {
  const { errorType, path, property } = found;
  const problem = problemOf(found, roles) ?? describe(kindOf(errorType), `#${path || '/'}`, roles);
  return reasonText(property, problem, errorType);
}

function problemOf(
  { errorType, path, change }: JsonDifference,
  roles: ReaderWriterLabels,
): string | null {
  const [reader, writer] = [`the ${roles.reader} schema`, `the ${roles.writer} schema`];
  const keyword = path.slice(path.lastIndexOf('/') + 1);
  const [written, read] = change ?? [];
  if (written !== read) {
    return /_(?:IN|DE)CREASED$/.test(errorType)
      ? `${keyword} is ${read} in ${reader}, and ${written} in ${writer}`
      : `${reader} cannot read ${written} as ${read}`;
  }
  if (/PROPERTY_.*ADDED_TO_OPEN/.test(errorType))
    return `only ${reader} declares this property, and ${writer} allows any value for it without additionalProperties: false`;
  if (/^(?:M(?:AX|IN)|EXCLUSIVE|MULTIPLE|PATTERN|UNIQUE).*_ADDED$/.test(errorType))
    return `only ${reader} has the constraint ${keyword}`;
  switch (errorType) {
    case 'REQUIRED_ATTRIBUTE_ADDED':
    case 'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL':
      return `only ${reader} requires this property, and it has no default`;
    case 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL':
      return `${reader} lacks this property, and allows no additional properties`;
    case 'ADDITIONAL_PROPERTIES_REMOVED':
      return `${reader} forbids additional properties, which ${writer} allows`;
    case 'ENUM_ARRAY_NARROWED':
    case 'ENUM_ARRAY_CHANGED':
      return `the ${keyword} of ${reader} lacks a value that ${writer} allows`;
    default:
      return null;
  }
}

type Kind = (typeof DESCRIPTIONS)[keyof typeof DESCRIPTIONS] | 'less';

function kindOf(errorType: JsonErrorType): Kind {
  if (errorType in DESCRIPTIONS) return DESCRIPTIONS[errorType as keyof typeof DESCRIPTIONS];
  if (errorType.endsWith('_ADDED')) return 'notPresent';
  return errorType.endsWith('_INCREASED') ? 'more' : 'less';
}

function describe(kind: Kind, path: string, { reader, writer }: ReaderWriterLabels): string {
  switch (kind) {
    case 'notPresent':
      return `The keyword at path '${path}' in the ${reader} schema is not present in the ${writer} schema`;
    case 'more':
      return `The value at path '${path}' in the ${reader} schema is more than its value in the ${writer} schema`;
    case 'less':
      return `The value at path '${path}' in the ${reader} schema is less than its value in the ${writer} schema`;
    case 'otherValue':
      return `The value at path '${path}' is different between the ${reader} and ${writer} schema`;
    case 'otherType':
      return `A type at path '${path}' is different between the ${reader} schema and the ${writer} schema`;
    case 'fewerElements':
      return (
        `An array or combined type at path '${path}' has fewer elements in the ${reader} schema than the ` +
        `${writer} schema`
      );
    case 'moreElements':
      return (
        `An array or combined type at path '${path}' has more elements in the ${reader} schema than the ` +
        `${writer} schema`
      );
    case 'addedToOpen':
      return (
        `The ${reader} schema has an open content model and has a property or item at path '${path}' which is ` +
        `missing in the ${writer} schema`
      );
    case 'requiredAdded':
      return (
        `The ${reader} schema has an unopen content model and has a required property at path '${path}' which is ` +
        `missing in the ${writer} schema`
      );
    case 'removedFromClosed':
      return (
        `The ${reader} has a closed content model and is missing a property or item present at path '${path}' in ` +
        `the ${writer} schema`
      );
    case 'removedNotCovered':
      return (
        `A property or item is missing in the ${reader} schema but present at path '${path}' in the ${writer} schema ` +
        'and is not covered by its partially open content model'
      );
    case 'addedNotCovered':
      return (
        `The ${reader} schema has a property or item at path '${path}' which is missing in the ${writer} schema and is ` +
        'not covered by its partially open content model'
      );
  }
}

/** Prefixes each path with `name`, which makes the differences relative to the parent schema. */
export function prefixPaths(
  name: string,
  differences: readonly JsonDifference[],
): JsonDifference[] {
  return differences.map((it) => ({ ...it, path: `/${name}${it.path}` }));
}

/** Like `prefixPaths`, for the differences of the property `name`. */
export function inProperty(name: string, differences: readonly JsonDifference[]): JsonDifference[] {
  return prefixPaths(name, differences).map((it) => ({
    ...it,
    property: it.property === undefined ? name : `${name}.${it.property}`,
  }));
}
