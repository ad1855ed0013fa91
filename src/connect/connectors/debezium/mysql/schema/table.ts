/** A table's definition, with the names and values that Debezium's schema history and schema change events give it. */
import type { TableName } from '../../common/table-mapping.ts';

export type Column = {
  readonly name: string;
  /** As declared, in upper case and without arguments: `INT UNSIGNED`, `NATIONAL VARCHAR`. */
  readonly typeName: string;
  /** Null unless the column holds text. */
  readonly charsetName: string | null;
  readonly length?: number | undefined;
  readonly scale?: number | undefined;
  readonly optional: boolean;
  readonly autoIncremented: boolean;
  /** A literal default. A string has no quotes, but keeps its escapes. */
  readonly defaultValueExpression?: string | undefined;
  /** The members of an ENUM or SET, with their quotes. */
  readonly enumValues: readonly string[];
};

export type Table = TableName & {
  readonly charsetName: string;
  readonly columns: readonly Column[];
  /** The primary key, or else the first unique key. */
  readonly keyNames: readonly string[];
};

/** Types that are stored and converted alike. */
export type Family =
  | `int${8 | 16 | 24 | 32 | 64}`
  | 'boolean'
  | 'float'
  | 'double'
  | 'decimal'
  | 'bit'
  | 'date'
  | 'time'
  | 'datetime'
  | 'timestamp'
  | 'year'
  | 'text'
  | 'enum'
  | 'set'
  | 'bytes'
  | 'json'
  | 'point'
  | 'geometry'
  | 'vector'
  | 'uuid';

/** Each family with its code in `java.sql.Types` and its type names. */
const TYPE_GROUPS: readonly (readonly [Family, number, string])[] = [
  ['int8', -6, 'TINYINT,INT1'],
  ['int16', 5, 'SMALLINT,INT2'],
  ['int24', 4, 'MEDIUMINT,MIDDLEINT,INT3'],
  ['int32', 4, 'INT,INTEGER,INT4'],
  ['int64', -5, 'BIGINT,INT8'],
  ['boolean', 16, 'BOOL,BOOLEAN'],
  ['float', 6, 'FLOAT,FLOAT4'],
  ['double', 7, 'REAL'],
  ['double', 8, 'DOUBLE,DOUBLE PRECISION,FLOAT8'],
  ['decimal', 3, 'DECIMAL,DEC,FIXED'],
  ['decimal', 2, 'NUMERIC'],
  ['bit', -7, 'BIT'],
  ['date', 91, 'DATE'],
  ['time', 92, 'TIME'],
  ['datetime', 93, 'DATETIME'],
  ['timestamp', 2014, 'TIMESTAMP'],
  ['year', 4, 'YEAR'],
  ['text', 1, 'CHAR,CHARACTER'],
  ['text', 12, 'VARCHAR,CHAR VARYING,CHARACTER VARYING,TINYTEXT,TEXT,MEDIUMTEXT,LONGTEXT'],
  ['text', 12, 'LONG,LONG VARCHAR,LONG CHAR VARYING'],
  ['text', -15, 'NCHAR,NATIONAL CHAR,NATIONAL CHARACTER'],
  ['text', -9, 'NVARCHAR,NCHAR VARCHAR,NCHAR VARYING,NATIONAL VARCHAR'],
  ['text', -9, 'NATIONAL CHAR VARYING,NATIONAL CHARACTER VARYING'],
  ['enum', 1, 'ENUM'],
  ['set', 1, 'SET'],
  ['bytes', -2, 'BINARY'],
  ['bytes', -3, 'VARBINARY'],
  ['bytes', 2004, 'TINYBLOB,BLOB,MEDIUMBLOB,LONGBLOB,LONG VARBINARY'],
  ['json', 1111, 'JSON'],
  ['point', 1111, 'POINT'],
  ['geometry', 1111, 'GEOMETRY,LINESTRING,POLYGON,MULTIPOINT,MULTILINESTRING,MULTIPOLYGON'],
  ['geometry', 1111, 'GEOMETRYCOLLECTION,GEOMCOLLECTION'],
  ['vector', 1111, 'VECTOR'],
  ['uuid', 1111, 'UUID'],
];

type ColumnType = { readonly family: Family; readonly jdbcType: number };

const TYPES: ReadonlyMap<string, ColumnType> = new Map(
  TYPE_GROUPS.flatMap(([family, jdbcType, names]) =>
    names.split(',').map((name) => [name, { family, jdbcType }] as const),
  ),
);

/** The longest names come first, so that the first match is the whole name. */
export const TYPE_NAMES: readonly string[] = [...TYPES.keys()].sort((a, b) => b.length - a.length);

export function typeOf({ typeName }: Pick<Column, 'typeName'>): ColumnType {
  return TYPES.get(typeName.replace(/ (SIGNED|UNSIGNED|ZEROFILL|BINARY)\b/g, ''))!;
}

/** Text in the character set `binary` is bytes. */
export function familyOf(column: Column): Family {
  const { family } = typeOf(column);
  return family === 'text' && column.charsetName === 'binary' ? 'bytes' : family;
}

export function hasCharset(column: Pick<Column, 'typeName'>): boolean {
  return ['text', 'enum', 'set'].includes(typeOf(column).family);
}

/** Returns whether the column's character set goes beyond U+FFFF. */
export function hasFullUnicode({ charsetName }: Column): boolean {
  return /^(utf8mb4|utf16|utf32|gb18030)/.test(charsetName ?? '');
}

export function isUnsigned({ typeName }: Column): boolean {
  return typeName.includes(' UNSIGNED');
}

/** Column names ignore case. */
export function indexOfColumn(columns: readonly Pick<Column, 'name'>[], name: string): number {
  const wanted = name.toLowerCase();
  return columns.findIndex((column) => column.name.toLowerCase() === wanted);
}
