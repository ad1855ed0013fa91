/** A table as PostgreSQL defines it. A domain is replaced with its base type. */

export type PgType =
  /** `modifier` is PostgreSQL's `typmod`, which encodes a length, a precision or a scale. It is -1 if there is none. */
  | { readonly kind: 'scalar'; readonly name: string; readonly modifier: number }
  | { readonly kind: 'enum'; readonly labels: readonly string[] }
  | { readonly kind: 'array'; readonly element: PgType };

export type ColumnDefinition = {
  readonly name: string;
  readonly type: PgType;
  readonly isRequired: boolean;
  readonly defaultSql: string | null;
};

export type TableDefinition = {
  readonly schema: string;
  readonly name: string;
  readonly columns: readonly ColumnDefinition[];
  /** The primary key, or else the index of the replica identity. */
  readonly keyNames: readonly string[];
};
