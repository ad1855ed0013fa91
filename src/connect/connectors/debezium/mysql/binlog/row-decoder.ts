/**
 * Decodes the rows of a table. The binlog's table map says only how each column is stored. Its name, sign, character
 * set and members come from the table's definition, which must therefore agree with the map.
 */
import { ConnectError } from '../../../../data/errors.ts';
import type { Row, TableMapping } from '../../common/table-mapping.ts';
import type { Charsets } from '../charsets.ts';
import { type Cell, membersOf } from '../events/cells.ts';
import { type Column, type Family, familyOf, isUnsigned, type Table } from '../schema/table.ts';
import {
  decimalReader,
  readDate,
  readDateTime,
  readTime,
  readTimestamp,
  TypeCode,
} from './column-codes.ts';
import { formatUuid, type TableMap } from './events.ts';
import { jsonText } from './json.ts';
import { Reader } from './reader.ts';

type CellReader = (reader: Reader) => Cell | null;

/** `size` is a length in bytes, a precision, or a number of fractional digits, as the type requires. */
type Storage = { readonly code: number; readonly size: number; readonly scale: number };

const { VARCHAR, STRING, BLOB } = TypeCode;
const CODES: Readonly<Record<Family, readonly number[]>> = {
  boolean: [TypeCode.TINY],
  int8: [TypeCode.TINY],
  int16: [TypeCode.SHORT],
  int24: [TypeCode.INT24],
  int32: [TypeCode.LONG],
  int64: [TypeCode.LONGLONG],
  decimal: [TypeCode.DECIMAL],
  bit: [TypeCode.BIT],
  // FLOAT(30) is stored as a double, and so is REAL unless the SQL mode says otherwise.
  float: [TypeCode.FLOAT, TypeCode.DOUBLE],
  double: [TypeCode.FLOAT, TypeCode.DOUBLE],
  date: [TypeCode.DATE],
  time: [TypeCode.TIME],
  year: [TypeCode.YEAR],
  datetime: [TypeCode.DATETIME],
  timestamp: [TypeCode.TIMESTAMP],
  text: [VARCHAR, STRING, BLOB],
  bytes: [VARCHAR, STRING, BLOB],
  enum: [TypeCode.ENUM],
  set: [TypeCode.SET],
  point: [TypeCode.GEOMETRY],
  geometry: [TypeCode.GEOMETRY],
  // MariaDB stores JSON as text, and a vector as bytes.
  json: [TypeCode.JSON, BLOB],
  vector: [TypeCode.VECTOR, VARCHAR],
  uuid: [STRING],
};
/** The types whose size is that of the length before each value. */
const LARGE_TYPES: readonly number[] = [BLOB, TypeCode.JSON, TypeCode.GEOMETRY, TypeCode.VECTOR];
const WITH_SIZE: readonly number[] = [
  ...LARGE_TYPES,
  TypeCode.FLOAT,
  TypeCode.DOUBLE,
  TypeCode.TIME,
  TypeCode.DATETIME,
  TypeCode.TIMESTAMP,
];
const HIDDEN_COLUMNS =
  "It was altered with sql_log_bin=0, or it has MariaDB's hidden columns " +
  'for system versioning or a unique key on long text, which are not supported';

export class RowDecoder {
  readonly table: Table;
  private readonly columnTypes: Buffer;
  private readonly metadata: Buffer;
  private readonly readers: readonly CellReader[];

  constructor(table: Table, map: TableMap, charsets: Charsets) {
    this.table = table;
    this.columnTypes = Buffer.from(map.columnTypes);
    this.metadata = Buffer.from(map.metadata);
    const { columns } = table;
    if (columns.length !== map.columnTypes.length)
      throw this.mismatch(
        `it has ${columns.length} columns there, and ${map.columnTypes.length} in the binlog. ${HIDDEN_COLUMNS}`,
      );
    const metadata = new Reader(map.metadata);
    this.readers = columns.map((column, index) => {
      const storage = readStorage(map.columnTypes[index]!, metadata);
      if (CODES[familyOf(column)].includes(storage.code))
        return cellReader(column, storage, charsets);
      throw this.mismatch(
        `its column ${column.name} is ${column.typeName} there, and has the type code ${storage.code} in the binlog`,
      );
    });
  }

  /** Returns whether this decoder also reads the rows that follow another table map. */
  fits(map: TableMap): boolean {
    return this.columnTypes.equals(map.columnTypes) && this.metadata.equals(map.metadata);
  }

  /** Reads one image of a row. `present` is the bitmap of its columns, and `presentCount` their number. */
  read(reader: Reader, present: Buffer, presentCount: number): Row<Cell> {
    const { readers } = this;
    const { bytes } = reader;
    const nullsAt = reader.skip((presentCount + 7) >> 3);
    const row: Row<Cell>[number][] = [];
    for (let index = 0, nth = 0; index < readers.length; index++) {
      if (!hasBit(present, 0, index)) row.push(undefined);
      else row.push(hasBit(bytes, nullsAt, nth++) ? null : readers[index]!(reader));
    }
    return row;
  }

  /** Returns the number of columns in an image. Only large values may be missing, if a placeholder can stand for them. */
  countPresent(present: Buffer, mapping: TableMapping<Cell>): number {
    const { schema, name, columns } = this.table;
    let count = 0;
    for (let index = 0; index < columns.length; index++) {
      if (hasBit(present, 0, index)) count++;
      else if (!LARGE_TYPES.includes(this.columnTypes[index]!) || mapping.needs(index)) {
        throw new ConnectError(
          `A change of ${schema}.${name} lacks the column ${columns[index]!.name}: binlog_row_image was not FULL`,
        );
      }
    }
    return count;
  }

  private mismatch(reason: string): ConnectError {
    const { schema, name } = this.table;
    return new ConnectError(
      `The table ${schema}.${name} differs from its definition in the schema history: ${reason}`,
    );
  }
}

function hasBit(bytes: Buffer, start: number, index: number): boolean {
  return (bytes[start + (index >> 3)]! & (1 << (index & 7))) !== 0;
}

function readStorage(code: number, metadata: Reader): Storage {
  if (code === VARCHAR) return { code, size: metadata.uint(2), scale: 0 };
  if (code !== STRING && code !== TypeCode.DECIMAL && code !== TypeCode.BIT)
    return { code, size: WITH_SIZE.includes(code) ? metadata.uint(1) : 0, scale: 0 };
  const [first, second] = [metadata.uint(1), metadata.uint(1)];
  if (code === TypeCode.DECIMAL) return { code, size: first, scale: second };
  if (code === TypeCode.BIT) return { code, size: second + (first > 0 ? 1 : 0), scale: 0 };
  // The first byte is the real type, CHAR, ENUM or SET. Two of its bits, inverted, extend the length.
  return { code: first | 0x30, size: second | (((first & 0x30) ^ 0x30) << 4), scale: 0 };
}

function cellReader(column: Column, storage: Storage, charsets: Charsets): CellReader {
  const { code, size, scale } = storage;
  const family = familyOf(column);
  switch (family) {
    case 'boolean':
    case 'int8':
    case 'int16':
    case 'int24':
    case 'int32': {
      const length = { boolean: 1, int8: 1, int16: 2, int24: 3, int32: 4 }[family];
      return isUnsigned(column)
        ? (reader) => reader.uint(length)
        : (reader) => reader.bytes.readIntLE(reader.skip(length), length);
    }
    case 'int64':
      return isUnsigned(column)
        ? (reader) => reader.uint64()
        : (reader) => reader.bytes.readBigInt64LE(reader.skip(8));
    case 'float':
    case 'double':
      return code === TypeCode.FLOAT
        ? (reader) => reader.bytes.readFloatLE(reader.skip(4))
        : (reader) => reader.bytes.readDoubleLE(reader.skip(8));
    case 'decimal':
      return decimalReader(size, scale);
    case 'bit':
      return (reader) => reader.take(size);
    case 'date':
      return readDate;
    case 'datetime':
      return (reader) => readDateTime(reader, size);
    case 'timestamp':
      return (reader) => readTimestamp(reader, size);
    case 'time':
      return (reader) => readTime(reader, size);
    case 'year':
      return (reader) => {
        const since1900 = reader.uint(1);
        return since1900 === 0 ? 0 : 1900 + since1900;
      };
    case 'enum':
    case 'set':
      return memberReader(column, size);
    default:
      return stringReader(column, storage, charsets);
  }
}

/** An ENUM is stored as the number of its member, where 0 is the empty string. A SET has a bit for each member. */
function memberReader(column: Column, size: number): CellReader {
  const members = membersOf(column);
  const unknown = (): never => {
    throw new ConnectError(
      `The column ${column.name} has a member that its definition in the schema history lacks`,
    );
  };
  if (familyOf(column) === 'enum') {
    const values = ['', ...members];
    return (reader) => values[reader.uint(size)] ?? unknown();
  }
  return (reader) => {
    const start = reader.skip(size);
    const chosen: string[] = [];
    for (let index = 0; index < size * 8; index++)
      if (hasBit(reader.bytes, start, index)) chosen.push(members[index] ?? unknown());
    return chosen.join(',');
  };
}

function stringReader(column: Column, { code, size }: Storage, charsets: Charsets): CellReader {
  const lengthBytes = LARGE_TYPES.includes(code) ? size : size > 255 ? 2 : 1;
  const family = familyOf(column);
  if (code === TypeCode.JSON) return (reader) => jsonText(reader.take(reader.uint(lengthBytes)));
  if (family === 'text' || family === 'json') {
    const decode = charsets.decoder(column.charsetName ?? 'utf8mb4');
    return (reader) => decode(reader.bytes, reader.skip(reader.uint(lengthBytes)), reader.at);
  }
  // The binlog omits the trailing zeros of a fixed length. The copy lets go of the socket's buffer.
  const read = (reader: Reader): Buffer => {
    const bytes = reader.take(reader.uint(lengthBytes));
    return Buffer.concat([bytes], code === STRING ? size : bytes.length);
  };
  return family === 'uuid' ? (reader) => formatUuid(read(reader)) : read;
}
