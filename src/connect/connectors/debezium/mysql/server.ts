/** Connects to MySQL or MariaDB, and finds out how the server is set up. */
import { ConnectError } from '../../../data/errors.ts';
import type { Flat } from '../../../data/record.ts';
import { errnoOf, MysqlConnection, PLAIN_SESSION } from '../../sql/mysql-connection.ts';
import { Charsets, type CodeTable } from './charsets.ts';
import { type MysqlConfig, serverOf } from './mysql-config.ts';
import type { FilePosition } from './offsets.ts';
import type { Dialect, NameCase } from './schema/server-schema.ts';
import { quoteIdentifier } from './schema/tokens.ts';

export type ServerFacts = Dialect & {
  /** MariaDB has none. */
  readonly uuid: string | null;
  readonly serverId: number;
  readonly hasGtids: boolean;
  readonly collation: string;
  readonly logsColumnNames: boolean;
  readonly logsReplicaUpdates: boolean;
  /** Whether the binlog has the changes that foreign keys cause. InnoDB makes them unseen, unless the server does. */
  readonly logsCascades: boolean;
  /** Why changes cannot be captured, or null. */
  readonly binlogProblem: string | null;
};

/** A server with an open connection, and the means to read its binlog on another. */
export type OpenServer = {
  readonly sql: MysqlConnection;
  readonly facts: ServerFacts;
  readonly silenceMs: number;
  /** The caller closes the connection. */
  connect(): Promise<MysqlConnection>;
};

export type LogEnd = FilePosition & { readonly gtids: string | null };

export type TextRows = readonly (readonly string[])[];

/** The formats that the connector parses, whatever the server's defaults are. The server must also wait while Kafka is slow. */
const PREPARE_SESSION = `SET time_zone = '+00:00', sql_mode = '', sql_quote_show_create = 1, ${PLAIN_SESSION},
  net_write_timeout = 86400, wait_timeout = 2147483`;
const VARIABLES = `SHOW GLOBAL VARIABLES WHERE variable_name IN ('version', 'server_uuid', 'server_id', 'gtid_mode',
  'lower_case_table_names', 'character_set_server', 'collation_server', 'log_bin', 'binlog_format', 'binlog_row_image',
  'binlog_row_value_options', 'binlog_row_metadata', 'log_replica_updates', 'log_slave_updates', 'innodb_native_foreign_keys')`;
const COLLATIONS =
  'SELECT id, character_set_name FROM information_schema.collations WHERE id IS NOT NULL';
/** Since 10.10, MariaDB has collations for several character sets, with an ID for each. */
const MARIADB_COLLATIONS =
  'SELECT id, character_set_name FROM information_schema.collation_character_set_applicability';
const [UNKNOWN_COLUMN, SYNTAX_ERROR] = [1054, 1064];

export function connect(
  config: MysqlConfig,
  signal: AbortSignal,
  statements: readonly string[] = [],
): Promise<MysqlConnection> {
  return MysqlConnection.open(serverOf(config), signal, async (connection) => {
    for (const sql of [...statements, PREPARE_SESSION]) await connection.run(sql);
    return connection;
  });
}

/** Splits `database.initial.statements`, in which `;;` stands for a semicolon. */
export function initialStatements(config: MysqlConfig): string[] {
  const statements = config['database.initial.statements']?.match(/(?:;;|[^;])+/g) ?? [];
  return statements.map((sql) => sql.replaceAll(';;', ';').trim()).filter((sql) => sql !== '');
}

export async function textRows(connection: MysqlConnection, sql: string): Promise<TextRows> {
  return (await connection.run<unknown[][]>(sql)).map((row) =>
    row.map((cell) => String(cell ?? '')),
  );
}

export async function describeServer(connection: MysqlConnection): Promise<ServerFacts> {
  const variables = new Map((await textRows(connection, VARIABLES)) as [string, string][]);
  const isMariadb = /mariadb/i.test(variables.get('version')!);
  const requirements = {
    log_bin: ['ON'],
    binlog_format: ['ROW'],
    binlog_row_image: ['FULL', 'NOBLOB'],
    binlog_row_value_options: [''],
  };
  const [name, allowed] =
    Object.entries(requirements).find(
      ([key, values]) => !values.includes(variables.get(key) ?? values[0]!),
    ) ?? [];
  return {
    isMariadb,
    uuid: variables.get('server_uuid') ?? null,
    serverId: Number(variables.get('server_id')),
    hasGtids: isMariadb || variables.get('gtid_mode') === 'ON',
    nameCase: Number(variables.get('lower_case_table_names')) as NameCase,
    charset: variables.get('character_set_server')!,
    collation: variables.get('collation_server')!,
    logsColumnNames: variables.get('binlog_row_metadata') === 'FULL',
    logsReplicaUpdates:
      (variables.get('log_replica_updates') ?? variables.get('log_slave_updates')) === 'ON',
    logsCascades: variables.get('innodb_native_foreign_keys') === 'OFF',
    binlogProblem:
      name === undefined
        ? null
        : `The server has ${name}=${variables.get(name)}, but change capture needs ${name}=${allowed![0] || "''"}`,
  };
}

export async function readCharsets(
  connection: MysqlConnection,
  { isMariadb }: ServerFacts,
): Promise<Charsets> {
  const collations = await textRows(connection, isMariadb ? MARIADB_COLLATIONS : COLLATIONS).catch(
    (error) => {
      if (errnoOf(error) !== UNKNOWN_COLUMN) throw error;
      return textRows(connection, COLLATIONS);
    },
  );
  return new Charsets(new Map(collations.map(([id, name]) => [Number(id), name!])));
}

/** Has the server convert each sequence of bytes that is one character of a set. */
export async function readCodeTable(
  connection: MysqlConnection,
  charset: string,
): Promise<CodeTable> {
  const name = quoteIdentifier(charset);
  const numbers = (values: readonly number[]): string =>
    `(${values.map((it) => `SELECT ${it} n`).join(' UNION ALL ')})`;
  const bytes = Array.from({ length: 256 }, (_, byte) => byte);
  const [row] = await connection.run<unknown[][]>(
    'SELECT maxlen FROM information_schema.character_sets WHERE character_set_name = ?',
    [charset],
  );
  const length = Number(row?.[0] ?? 1);
  // Only the Japanese EUC sets have characters of three bytes, whose first is 0x8f.
  const leads = length > 1 ? bytes.slice(0x81) : [];
  const prefixes = [0, ...leads, ...(length > 2 ? leads.map((it) => 0x8f00 + it) : [])];
  const rows = await textRows(
    connection,
    `SELECT code, CONVERT(text USING utf8mb4) FROM (SELECT p.n * 256 + b.n code, CHAR(p.n * 256 + b.n USING ${name}) text
      FROM ${numbers(prefixes)} p, ${numbers(bytes)} b) codes
      WHERE CHAR_LENGTH(text) = 1 AND LENGTH(text) = CEIL(LENGTH(HEX(code)) / 2)`,
  );
  // Some sets count an incomplete sequence as a character, which then converts to nothing.
  return new Map(
    rows
      .filter(([, character]) => character !== '')
      .map(([code, character]) => [Number(code), character!]),
  );
}

/** Runs a statement, or its former spelling on a server that does not know the current one. */
export function showWithOldName(
  connection: MysqlConnection,
  sql: string,
  oldSql: string,
): Promise<TextRows> {
  return textRows(connection, sql).catch((error) => {
    if (errnoOf(error) !== SYNTAX_ERROR) throw error;
    return textRows(connection, oldSql);
  });
}

/** Returns the binlog's last file, its size, `binlog_do_db`, `binlog_ignore_db`, and for MySQL the executed GTIDs. */
export async function readLogStatus(
  connection: MysqlConnection,
  facts: ServerFacts,
): Promise<readonly string[]> {
  // MySQL 8.2 introduced the new spelling, and 8.4 removed the old one.
  const old = 'SHOW MASTER STATUS';
  const [row] = await showWithOldName(
    connection,
    facts.isMariadb ? old : 'SHOW BINARY LOG STATUS',
    old,
  );
  if (row === undefined) throw new ConnectError('The server has no binlog');
  return row;
}

export async function findLogEnd(connection: MysqlConnection, facts: ServerFacts): Promise<LogEnd> {
  const row = await readLogStatus(connection, facts);
  const gtids = facts.isMariadb
    ? (await textRows(connection, 'SELECT @@gtid_binlog_pos'))[0]![0]!
    : row[4]!;
  return {
    file: row[0]!,
    pos: Number(row[1]),
    gtids: facts.hasGtids ? gtids.replace(/\s/g, '') : null,
  };
}

/** Returns the position up to which MariaDB's current transaction, or else a new query, sees the changes. */
export async function findVisiblePosition(connection: MysqlConnection): Promise<FilePosition> {
  const status = new Map(
    (await textRows(connection, "SHOW STATUS LIKE 'binlog_snapshot_%'")) as [string, string][],
  );
  return {
    file: status.get('Binlog_snapshot_file')!,
    pos: Number(status.get('Binlog_snapshot_position')),
  };
}

/** Returns MariaDB's GTID position at a place in its binlog. */
export async function findGtidsAt(
  connection: MysqlConnection,
  { file, pos }: FilePosition,
): Promise<string> {
  const [row] = await connection.run<unknown[][]>('SELECT BINLOG_GTID_POS(?, ?)', [file, pos]);
  return String(row![0] ?? '');
}

export function offsetAt(
  { file, pos, gtids }: LogEnd,
  { uuid }: ServerFacts,
  fileId: string | null,
): Flat {
  return {
    file,
    pos,
    ...(gtids !== null && { gtids }),
    ...(uuid !== null && { server_uuid: uuid }),
    ...(fileId !== null && { file_id: fileId, file_id_of: file }),
  };
}
