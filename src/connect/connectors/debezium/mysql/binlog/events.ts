/**
 * Decodes the events of the binlog of MySQL and MariaDB, apart from their rows.
 *
 * The library `@vlasky/zongji` 0.9 does not fit: unless the binlog has column names, it reads old rows with the
 * table's present definition, and it cannot read compressed transactions.
 */
import { inflateSync } from 'node:zlib';
import { CompressionType, decompress } from '../../../../../protocol/compression/compression.ts';
import { formatUuid } from '../../../../../schema/core/uuid-text.ts';
import { ConnectError } from '../../../../data/errors.ts';
import type { TableName } from '../../common/table-mapping.ts';
import type { Gtid } from './gtid-set.ts';
import { Reader } from './reader.ts';

export type Query = {
  readonly type: 'QUERY';
  readonly threadId: number;
  readonly database: string;
  /** In the character set of the collation `clientCollation`. */
  readonly sql: Buffer;
  readonly clientCollation: number | null;
  readonly serverCollation: number | null;
  readonly hasBackslashEscapes: boolean;
};

export type TableMap = TableName & {
  readonly type: 'TABLE_MAP';
  readonly tableId: number;
  /** The type code of each column, and the metadata of those types that have some. */
  readonly columnTypes: Buffer;
  readonly metadata: Buffer;
  /** What `binlog_row_metadata` adds. */
  readonly optionalMetadata: Buffer;
};

export type Rows = {
  readonly type: 'ROWS';
  readonly op: 'c' | 'u' | 'd' | 'partial';
  readonly tableId: number;
  /** The bitmaps of the columns that the first and the second image of each row contain. */
  readonly present: readonly Buffer[];
  readonly rows: Buffer;
};

export type EventBody =
  | Query
  | TableMap
  | Rows
  | { readonly type: 'ROTATE' | 'HEARTBEAT'; readonly file: string; readonly position: number }
  | {
      readonly type: 'GTID';
      /** Null for an anonymous transaction. */
      readonly gtid: Gtid | null;
      readonly commitMicros: bigint | null;
      /** MariaDB's event takes the place of BEGIN, unless a single statement follows. */
      readonly begins: boolean;
      /** With MariaDB's `binlog_alter_two_phase`, an ALTER is also logged when it starts, and if it is rolled back. */
      readonly isTentative?: boolean;
    }
  | { readonly type: 'STATEMENT_TEXT'; readonly sql: string }
  | { readonly type: 'PAYLOAD'; readonly events: Buffer }
  | { readonly type: 'FORMAT'; readonly fileId: string }
  | { readonly type: 'COMMIT' | 'OTHER' };

export type BinlogEvent = {
  readonly seconds: number;
  readonly serverId: number;
  /** The position after the event, or 0 for an event that has none of its own. */
  readonly end: number;
  /** The event's size in the file, and its size without compression. */
  readonly sizeBytes: number;
  readonly decodedBytes: number;
  readonly body: EventBody;
};

export const HEADER_BYTES = 19;
export const CHECKSUM_BYTES = 4;
export const FORMAT_DESCRIPTION = 15;
/** The server's limit for an event, and for an uncompressed transaction. */
export const EVENT_BYTES_MAX: number = 1024 * 1024 * 1024;

const IGNORABLE_FLAG = 0x80;
const NO_BACKSLASH_ESCAPES = 1n << 20n;
const [MARIADB_STANDALONE, MARIADB_COMMIT_ID] = [1, 2];
const [START_ALTER, ROLLBACK_ALTER] = [2, 8];
const MARIADB_XA = 64 | 128;
const COMMIT: EventBody = { type: 'COMMIT' };
const OTHER: EventBody = { type: 'OTHER' };
/**
 * Stop, the variables and file blocks of a statement, ignorable, previous GTIDs, Group Replication's
 * context and view change, and MariaDB's checkpoint, GTID list and start of encryption.
 */
const WITHOUT_EFFECT = new Set([3, 5, 9, 11, 13, 14, 17, 28, 35, 36, 37, 161, 163, 164]);
const ROW_OPS = ['c', 'u', 'd'] as const;

/** `bytes` is one event without its checksum. */
export function decodeEvent(bytes: Buffer): BinlogEvent {
  const serverId = bytes.readUInt32LE(5);
  const end = bytes.readUInt32LE(13);
  const body = decodeBody(bytes[4]!, new Reader(bytes, HEADER_BYTES), serverId, end);
  return {
    seconds: bytes.readUInt32LE(0),
    serverId,
    end,
    sizeBytes: bytes.readUInt32LE(9),
    decodedBytes: body.type === 'ROWS' ? body.rows.length : bytes.length,
    body,
  };
}

function decodeBody(code: number, reader: Reader, serverId: number, end: number): EventBody {
  if (code >= 30 && code <= 32) return decodeRows(reader, ROW_OPS[code - 30]!, 2, false);
  if (code >= 23 && code <= 25) return decodeRows(reader, ROW_OPS[code - 23]!, 1, false);
  if (code >= 166 && code <= 171)
    return decodeRows(reader, ROW_OPS[(code - 166) % 3]!, code < 169 ? 1 : 2, true);
  switch (code) {
    case 2:
    case 165:
      return decodeQuery(reader, 0, code === 165);
    case 18:
      // LOAD DATA as a statement. The file's ID and its place in the text precede the status variables.
      return decodeQuery(reader, 13, false);
    case 4:
      return { type: 'ROTATE', position: Number(reader.uint64()), file: reader.rest().toString() };
    case FORMAT_DESCRIPTION:
      // The first event of a file says which server has created it, and when.
      return { type: 'FORMAT', fileId: `${serverId}-${reader.bytes.readUInt32LE(0)}` };
    case 16:
    case 38:
      return COMMIT;
    case 19:
      return decodeTableMap(reader);
    case 26:
      throw new ConnectError('The binlog reports an incident, which means that it lacks changes');
    case 27:
      return { type: 'HEARTBEAT', position: end, file: reader.rest().toString() };
    case 29:
    case 160:
      return { type: 'STATEMENT_TEXT', sql: reader.rest().toString('utf8', code === 29 ? 1 : 0) };
    case 33:
      return decodeGtid(reader);
    case 34:
      return { type: 'GTID', gtid: null, commitMicros: null, begins: false };
    case 39:
      return decodeRows(reader, 'partial', 2, false);
    case 40:
      return decodePayload(reader);
    case 42:
      return decodeTaggedGtid(reader);
    case 162:
      return decodeMariadbGtid(reader, serverId);
    default:
      if (WITHOUT_EFFECT.has(code) || reader.bytes.readUInt16LE(17) & IGNORABLE_FLAG) return OTHER;
      throw new ConnectError(`The binlog has an event of the unknown type ${code}`);
  }
}

function decodeQuery(reader: Reader, extraBytes: number, isCompressed: boolean): Query {
  const threadId = reader.uintLE(4);
  reader.skip(4);
  const databaseBytes = reader.uintLE(1);
  reader.skip(2);
  const statusBytes = reader.uintLE(2);
  reader.skip(extraBytes);
  const status = new Reader(reader.take(statusBytes));
  const database = reader.text(databaseBytes);
  reader.skip(1);
  const sql = isCompressed ? inflate(reader) : reader.rest();
  let clientCollation: number | null = null;
  let serverCollation: number | null = null;
  let hasBackslashEscapes = true;
  // The variables have no lengths. These are the ones that can precede the character sets.
  while (status.remaining > 0 && clientCollation === null) {
    const code = status.uintLE(1);
    if (code === 0 || code === 3) status.skip(4);
    else if (code === 1) hasBackslashEscapes = (status.uint64() & NO_BACKSLASH_ESCAPES) === 0n;
    else if (code === 6) status.skip(status.uintLE(1));
    else if (code === 4)
      [clientCollation, , serverCollation] = [status.uintLE(2), status.uintLE(2), status.uintLE(2)];
    else break;
  }
  return {
    type: 'QUERY',
    threadId,
    database,
    sql,
    clientCollation,
    serverCollation,
    hasBackslashEscapes,
  };
}

function decodeTableMap(reader: Reader): TableMap {
  const tableId = reader.uintLE(6);
  reader.skip(2);
  const schema = reader.text(reader.uintLE(1));
  reader.skip(1);
  const name = reader.text(reader.uintLE(1));
  reader.skip(1);
  const columnTypes = reader.take(reader.packed());
  const metadata = reader.take(reader.packed());
  // The bitmap of the nullable columns.
  reader.skip((columnTypes.length + 7) >> 3);
  return {
    type: 'TABLE_MAP',
    tableId,
    schema,
    name,
    columnTypes,
    metadata,
    optionalMetadata: reader.rest(),
  };
}

function decodeRows(reader: Reader, op: Rows['op'], version: 1 | 2, isCompressed: boolean): Rows {
  const tableId = reader.uintLE(6);
  reader.skip(2);
  if (version === 2) reader.skip(reader.uintLE(2) - 2);
  const bitmapBytes = (reader.packed() + 7) >> 3;
  const present = [reader.take(bitmapBytes)];
  if (op === 'u') present.push(reader.take(bitmapBytes));
  return {
    type: 'ROWS',
    op,
    tableId,
    present,
    rows: isCompressed ? inflate(reader) : reader.rest(),
  };
}

/** Reads the rest of an event that MariaDB's `log_bin_compress` has compressed. */
function inflate(reader: Reader): Buffer {
  reader.skip(reader.uintLE(1) & 7);
  return inflateSync(reader.rest(), { maxOutputLength: EVENT_BYTES_MAX });
}

/** With `binlog_transaction_compression`, one event holds all events of a transaction. */
function decodePayload(reader: Reader): EventBody {
  const [COMPRESSION_FIELD, ZSTD] = [2, 0];
  let isCompressed = false;
  for (let field = reader.packed(); field !== 0; field = reader.packed()) {
    const value = new Reader(reader.take(reader.packed()));
    if (field === COMPRESSION_FIELD) isCompressed = value.packed() === ZSTD;
  }
  const type = isCompressed ? CompressionType.ZSTD : CompressionType.NONE;
  return { type: 'PAYLOAD', events: decompress(type, reader.rest(), EVENT_BYTES_MAX) };
}

function mysqlGtid(source: string, number: bigint, commitMicros: bigint | null): EventBody {
  const gtid = { source, number, text: `${source}:${number}` };
  return { type: 'GTID', gtid, commitMicros: commitMicros || null, begins: false };
}

function decodeGtid(reader: Reader): EventBody {
  reader.skip(1);
  const source = formatUuid(reader.take(16));
  const number = reader.uint64();
  reader.skip(17);
  if (reader.remaining === 0) return mysqlGtid(source, number, null);
  const readTime = (): bigint => BigInt(reader.uintLE(6)) | (BigInt(reader.uintLE(1)) << 48n);
  // The highest bit of the commit time on this server announces the commit time on the original server.
  const immediate = readTime();
  return mysqlGtid(source, number, immediate >> 55n ? readTime() : immediate);
}

/** The fields are numbered, and each integer says with its lowest bits how many more bytes it has. */
function decodeTaggedGtid(reader: Reader): EventBody {
  const varint = (): bigint => {
    const first = reader.bytes[reader.position]!;
    const length = 32 - Math.clz32(~first & (first + 1));
    const value = BigInt(`0x${Buffer.from(reader.take(length)).reverse().toString('hex')}`);
    return value >> BigInt(Math.min(length, 8));
  };
  const [UUID, NUMBER, TAG, IMMEDIATE_TIME, ORIGINAL_TIME] = [1n, 2n, 3n, 6n, 7n];
  let [source, number, micros] = ['', 0n, 0n];
  for (let header = 0; header < 3; header++) varint();
  for (let field = varint(); field <= ORIGINAL_TIME; field = varint()) {
    if (field === UUID)
      source = formatUuid(Buffer.from(Array.from({ length: 16 }, () => Number(varint()))));
    else if (field === NUMBER) number = varint() >> 1n;
    else if (field === TAG) source += `:${reader.text(Number(varint()))}`;
    else if (field >= IMMEDIATE_TIME) micros = varint();
    else varint();
  }
  return mysqlGtid(source.replace(/:$/, ''), number, micros);
}

function decodeMariadbGtid(reader: Reader, serverId: number): EventBody {
  const number = reader.uint64();
  const source = String(reader.uintLE(4));
  const flags = reader.uintLE(1);
  const begins = (flags & MARIADB_STANDALONE) === 0;
  if (flags & MARIADB_COMMIT_ID) reader.skip(8);
  const extraFlags = reader.remaining > 0 && !(flags & MARIADB_XA) ? reader.uintLE(1) : 0;
  const isTentative = (extraFlags & (START_ALTER | ROLLBACK_ALTER)) !== 0;
  const gtid = { source, number, text: `${source}-${serverId}-${number}` };
  return { type: 'GTID', gtid, commitMicros: null, begins, isTentative };
}
