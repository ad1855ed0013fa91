/**
 * Decodes the rows of a table. By default, the binlog's table map says little more than how each column is stored. The rest
 * comes from the table's definition, which must therefore agree with all that the map says. If the map has character sets
 * or members, those are used.
 */
import { formatUuid } from '../../../../../schema/core/uuid-text.ts';
import { ConnectError } from '../../../../data/errors.ts';
import type { Row, TableMapping } from '../../common/table-mapping.ts';
import type { Charsets, Decoder } from '../charsets.ts';
import { type Cell, membersOf } from '../events/cells.ts';
import { isFloat32 } from '../events/column-types.ts';
import { type Column, type Family, familyOf, isUnsigned, type Table } from '../schema/table.ts';
import {
  decimalReader,
  readDate,
  readDateTime,
  readTime,
  readTimestamp,
  TypeCode,
} from './column-codes.ts';
import type { TableMap } from './events.ts';
import { jsonText } from './json.ts';
import type { Reader } from './reader.ts';
import { LARGE_TYPES, type LoggedColumn, type LoggedTable } from './row-metadata.ts';

type CellReader = (reader: Reader) => Cell | null;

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
const UNLOGGED =
  "Was it altered with sql_log_bin=0? Reset the connector's offsets to take a new snapshot.";
const BINARY_COLLATION = 63;
const HIDDEN_COLUMNS =
  "It was altered with sql_log_bin=0, or it has MariaDB's hidden columns " +
  'for system versioning or a unique key on long text, which are not supported';

export class RowDecoder {
  readonly table: Table;
  private readonly map: TableMap;
  private readonly readers: readonly CellReader[];

  /** `logged` describes `map`. */
  constructor(table: Table, map: TableMap, logged: LoggedTable, charsets: Charsets) {
    this.table = table;
    // The copies let go of the socket's buffer.
    this.map = {
      ...map,
      columnTypes: Buffer.from(map.columnTypes),
      metadata: Buffer.from(map.metadata),
      optionalMetadata: Buffer.from(map.optionalMetadata),
    };
    const { columns } = table;
    if (columns.length !== logged.columns.length)
      throw this.mismatch(
        `it has ${columns.length} columns there, and ${logged.columns.length} in the binlog. ${HIDDEN_COLUMNS}`,
      );
    this.readers = columns.map((column, index) => {
      const stored = logged.columns[index]!;
      if (stored.name !== undefined && stored.name.toLowerCase() !== column.name.toLowerCase())
        throw this.mismatch(
          `its column ${index + 1} is ${column.name} there, and ${stored.name} in the binlog. ${UNLOGGED}`,
        );
      const difference = findDifference(column, stored);
      if (difference === null) return cellReader(column, stored, charsets);
      throw this.mismatch(
        `its column ${column.name} is ${column.typeName} there, and ${difference} in the binlog. ${UNLOGGED}`,
      );
    });
  }

  /** Returns whether this decoder also reads the rows that follow another table map. */
  fits({ columnTypes, metadata, optionalMetadata }: TableMap): boolean {
    const { map } = this;
    return (
      map.columnTypes.equals(columnTypes) &&
      map.metadata.equals(metadata) &&
      map.optionalMetadata.equals(optionalMetadata)
    );
  }

  /** Reads one image of a row. `present` is the bitmap of its columns, and `presentCount` their number. */
  read(reader: Reader, present: Buffer, presentCount: number): Row<Cell> {
    const { readers } = this;
    const { bytes } = reader;
    const nullsAt = reader.skip((presentCount + 7) >> 3);
    const row: Row<Cell>[number][] = [];
    for (let index = 0, nth = 0; index < readers.length; index++) {
      if (!hasBit(present, 0, index)) row.push(undefined);
      else row.push(hasBit(bytes, nullsAt, nth++) ? this.nullOf(index) : readers[index]!(reader));
    }
    return row;
  }

  /** Returns the number of columns in an image. Only large values may be missing, if a placeholder can stand for them. */
  countPresent(present: Buffer, mapping: TableMapping<Cell>): number {
    const { schema, name, columns } = this.table;
    let count = 0;
    for (let index = 0; index < columns.length; index++) {
      if (hasBit(present, 0, index)) count++;
      else if (!LARGE_TYPES.includes(this.map.columnTypes[index]!) || mapping.needs(index)) {
        throw new ConnectError(
          `A change of ${schema}.${name} lacks the column ${columns[index]!.name}: binlog_row_image was not FULL`,
        );
      }
    }
    return count;
  }

  /** A record would have the column's default in place of a null that its schema does not allow. */
  private nullOf(index: number): null {
    const { name, optional } = this.table.columns[index]!;
    if (optional) return null;
    throw this.mismatch(
      `its column ${name} is NOT NULL there, and null in the binlog. ${UNLOGGED}`,
    );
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

/** Returns how the binlog's column differs from its definition so that values would change, or null. */
function findDifference(column: Column, stored: LoggedColumn): string | null {
  const family = familyOf(column);
  const { code, size, scale, collation } = stored;
  if (!CODES[family].includes(code)) return `has the type code ${code}`;
  const ifLonger = (isLonger: boolean): string | null => (isLonger ? 'has more digits' : null);
  switch (family) {
    case 'text':
    case 'bytes': {
      const isBinary = collation === BINARY_COLLATION;
      if (collation === undefined || isBinary === (family === 'bytes')) return null;
      return isBinary ? 'binary' : 'text';
    }
    case 'decimal':
      return ifLonger(scale > column.scale!);
    case 'bit':
    case 'time':
    case 'datetime':
    case 'timestamp':
      return ifLonger(size > (column.length ?? 0));
    case 'float':
      return ifLonger(isFloat32(column) && code === TypeCode.DOUBLE);
    case 'point':
      return stored.isPoint === false ? 'another geometry' : null;
    default:
      if (family === 'double' || (stored.isUnsigned ?? isUnsigned(column)) === isUnsigned(column))
        return null;
      return stored.isUnsigned ? 'unsigned' : 'signed';
  }
}

function cellReader(column: Column, storage: LoggedColumn, charsets: Charsets): CellReader {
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
        ? (reader) => reader.uintLE(length)
        : (reader) => reader.bytes.readIntLE(reader.skip(length), length);
    }
    case 'int64':
      return isUnsigned(column)
        ? (reader) => reader.uint64()
        : (reader) => reader.bytes.readBigInt64LE(reader.skip(8));
    case 'float':
    case 'double':
      return code === TypeCode.FLOAT ? (reader) => reader.floatLE() : (reader) => reader.doubleLE();
    case 'decimal':
      return decimalReader(size, scale);
    case 'bit':
      return (reader) => reader.take((size + 7) >> 3);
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
        const since1900 = reader.uintLE(1);
        return since1900 === 0 ? 0 : 1900 + since1900;
      };
    case 'enum':
    case 'set':
      return memberReader(column, storage, charsets);
    default:
      return stringReader(column, storage, charsets);
  }
}

/** An ENUM is stored as the number of its member, where 0 is the empty string. A SET has a bit for each member. */
function memberReader(column: Column, stored: LoggedColumn, charsets: Charsets): CellReader {
  const { size } = stored;
  const members =
    stored.members?.map((it) => decoderOf(column, stored, charsets)(it, 0, it.length)) ??
    membersOf(column);
  const unknown = (): never => {
    throw new ConnectError(
      `The column ${column.name} has a member that its definition in the schema history lacks`,
    );
  };
  if (familyOf(column) === 'enum') {
    const values = ['', ...members];
    return (reader) => values[reader.uintLE(size)] ?? unknown();
  }
  return (reader) => {
    const start = reader.skip(size);
    const chosen: string[] = [];
    for (let index = 0; index < size * 8; index++)
      if (hasBit(reader.bytes, start, index)) chosen.push(members[index] ?? unknown());
    return chosen.join(',');
  };
}

function decoderOf(column: Column, { collation }: LoggedColumn, charsets: Charsets): Decoder {
  return charsets.decoder(
    charsets.ofCollation(collation ?? null) ?? column.charsetName ?? 'utf8mb4',
  );
}

function stringReader(column: Column, stored: LoggedColumn, charsets: Charsets): CellReader {
  const { code, size } = stored;
  const lengthBytes = LARGE_TYPES.includes(code) ? size : size > 255 ? 2 : 1;
  const family = familyOf(column);
  if (code === TypeCode.JSON) return (reader) => jsonText(reader.take(reader.uintLE(lengthBytes)));
  if (family === 'text' || family === 'json') {
    const decode = decoderOf(column, stored, charsets);
    return (reader) =>
      decode(reader.bytes, reader.skip(reader.uintLE(lengthBytes)), reader.position);
  }
  // The binlog omits the trailing zeros of a fixed length. The copy lets go of the socket's buffer.
  const read = (reader: Reader): Buffer => {
    const bytes = reader.take(reader.uintLE(lengthBytes));
    return Buffer.concat([bytes], code === STRING ? size : bytes.length);
  };
  return family === 'uuid' ? (reader) => formatUuid(read(reader)) : read;
}
