/**
 * Describes the natural view of a schema in terms that all schema types share. CSV import uses it to read cells, and SQL
 * to choose the types of columns. Nested types are functions, because a schema can be recursive.
 */
export type ValueType = ScalarType | NestedType;

export type ScalarType =
  | {
      /** `any` is JSON that the schema does not restrict, or that has no simpler description. */
      readonly kind: 'any' | 'boolean' | 'integer' | 'float' | 'text' | 'uuid' | 'time';
    }
  | { readonly kind: 'date' }
  /** `scale` is the least number of decimals. It is null for a JSON number, which may just as well be a printed double. */
  | { readonly kind: 'decimal'; readonly scale: number | null }
  /**
   * `epochDigits` is 3, 6 or 9 if the type also accepts a number of milli-, micro- or nanoseconds since 1970. A local
   * timestamp has no time zone.
   */
  | { readonly kind: 'timestamp'; readonly epochDigits?: number; readonly isLocal?: boolean };

type NestedType =
  | { readonly kind: 'list' | 'map'; items(): ValueType }
  /** With `isOpen`, a value may have other fields too. */
  | { readonly kind: 'record'; readonly isOpen: boolean; fields(): readonly FieldType[] }
  /** Several types other than null. A value is wrapped in an object if its branch has a name. */
  | { readonly kind: 'union'; readonly branches: readonly BranchType[] };

export type FieldType = {
  readonly name: string;
  readonly type: ValueType;
  readonly isNullable: boolean;
  /** Whether input may omit the field. */
  readonly isOptional: boolean;
};

export type BranchType = { readonly name: string | null; readonly type: ValueType };

export const ANY: ValueType = { kind: 'any' };
