/**
 * Decodes what a table map says about its columns: how each is stored, and the optional metadata. With
 * `binlog_row_metadata=MINIMAL` that has signs, character sets and geometry types, and with `FULL` also names, members
 * and the primary key.
 */
import { TypeCode } from './column-codes.ts';
import type { TableMap } from './events.ts';
import { Reader } from './reader.ts';

/** `size` is a length in bytes, a precision, or a number of bits or of fractional digits, as the type requires. */
export type Storage = { readonly code: number; readonly size: number; readonly scale: number };

/** A property is absent if the binlog does not have it. */
export type LoggedColumn = Storage & {
  name?: string;
  isUnsigned?: boolean;
  collation?: number;
  /** In the character set of `collation`. */
  members?: Buffer[];
  isPoint?: boolean;
};

export type LoggedTable = {
  readonly columns: readonly LoggedColumn[];
  /** Empty if the table has no primary key, or the binlog does not name it. */
  readonly key: readonly LoggedColumn[];
};

const { VARCHAR, STRING, BLOB, ENUM, SET, GEOMETRY, VECTOR, DECIMAL, FLOAT, DOUBLE, YEAR } =
  TypeCode;
/** The types whose size is that of the length before each value. */
export const LARGE_TYPES: readonly number[] = [BLOB, TypeCode.JSON, GEOMETRY, VECTOR];
const WITH_SIZE: readonly number[] = [
  ...LARGE_TYPES,
  ...[FLOAT, DOUBLE, TypeCode.TIME, TypeCode.DATETIME, TypeCode.TIMESTAMP],
];
const WITH_SIGN: readonly number[] = [
  ...[TypeCode.TINY, TypeCode.SHORT, TypeCode.INT24, TypeCode.LONG, TypeCode.LONGLONG],
  ...[DECIMAL, FLOAT, DOUBLE, YEAR],
];
// biome-ignore format: related fields share a line
const Field = {
  SIGNEDNESS: 1, DEFAULT_CHARSET: 2, COLUMN_CHARSET: 3, COLUMN_NAME: 4, SET_MEMBERS: 5, ENUM_MEMBERS: 6,
  GEOMETRY_TYPE: 7, KEY: 8, KEY_WITH_PREFIX: 9, MEMBER_DEFAULT_CHARSET: 10, MEMBER_COLUMN_CHARSET: 11,
} as const;
const POINT = 1;

export function describeTable(map: TableMap, isMariadb: boolean): LoggedTable {
  const metadata = new Reader(map.metadata);
  const columns: LoggedColumn[] = [...map.columnTypes].map((code) => readStorage(code, metadata));
  const ofType = (...codes: number[]): LoggedColumn[] =>
    columns.filter(({ code }) => codes.includes(code));
  const strings = ofType(VARCHAR, STRING, BLOB, isMariadb ? GEOMETRY : VECTOR);
  const key: LoggedColumn[] = [];
  for (const fields = new Reader(map.optionalMetadata); fields.remaining > 0; ) {
    const field = fields.uintLE(1);
    const value = new Reader(fields.take(fields.packed()));
    const text = (): Buffer => value.take(value.packed());
    switch (field) {
      case Field.SIGNEDNESS:
        readSigns(value.rest(), ofType(...WITH_SIGN));
        break;
      case Field.DEFAULT_CHARSET:
      case Field.COLUMN_CHARSET:
        readCollations(value, strings, field === Field.DEFAULT_CHARSET);
        break;
      case Field.MEMBER_DEFAULT_CHARSET:
      case Field.MEMBER_COLUMN_CHARSET:
        readCollations(value, ofType(ENUM, SET), field === Field.MEMBER_DEFAULT_CHARSET);
        break;
      case Field.COLUMN_NAME:
        for (const column of columns) column.name = text().toString();
        break;
      case Field.SET_MEMBERS:
      case Field.ENUM_MEMBERS:
        for (const column of ofType(field === Field.SET_MEMBERS ? SET : ENUM))
          column.members = Array.from({ length: value.packed() }, text);
        break;
      case Field.GEOMETRY_TYPE:
        for (const column of ofType(GEOMETRY)) column.isPoint = value.packed() === POINT;
        break;
      case Field.KEY:
      case Field.KEY_WITH_PREFIX:
        while (value.remaining > 0) {
          key.push(columns[value.packed()]!);
          if (field === Field.KEY_WITH_PREFIX) value.packed();
        }
    }
  }
  return { columns, key };
}

function readStorage(code: number, metadata: Reader): Storage {
  if (code === VARCHAR) return { code, size: metadata.uintLE(2), scale: 0 };
  if (code !== STRING && code !== DECIMAL && code !== TypeCode.BIT)
    return { code, size: WITH_SIZE.includes(code) ? metadata.uintLE(1) : 0, scale: 0 };
  const [first, second] = [metadata.uintLE(1), metadata.uintLE(1)];
  if (code === DECIMAL) return { code, size: first, scale: second };
  if (code === TypeCode.BIT) return { code, size: second * 8 + first, scale: 0 };
  // The first byte is the real type, CHAR, ENUM or SET. Two of its bits, inverted, extend the length.
  return { code: first | 0x30, size: second | (((first & 0x30) ^ 0x30) << 4), scale: 0 };
}

/** Early releases of MySQL 8.0 have no bit for YEAR. A sign therefore counts only if both readings agree on it. */
function readSigns(bitmap: Buffer, numbers: readonly LoggedColumn[]): void {
  const bit = (index: number): boolean => ((bitmap[index >> 3] ?? 0) & (0x80 >> (index & 7))) !== 0;
  let yearCount = 0;
  for (const [index, column] of numbers.entries()) {
    if (column.code === YEAR) yearCount++;
    else if (bit(index) === bit(index - yearCount)) column.isUnsigned = bit(index);
  }
}

/** The field has either a collation for each column, or a default and the exceptions to it. */
function readCollations(
  value: Reader,
  columns: readonly LoggedColumn[],
  hasDefault: boolean,
): void {
  const common = hasDefault ? value.packed() : null;
  for (const column of columns) column.collation = common ?? value.packed();
  while (value.remaining > 0) {
    const column = hasDefault ? columns[value.packed()] : undefined;
    if (column === undefined) throw new RangeError('a table map has a collation without a column');
    column.collation = value.packed();
  }
}
