/** SQLite in WebAssembly, which needs no compiler and runs on Node 20. Its calls block, so the connectors keep them short. */
import type sqlite from 'node-sqlite3-wasm';
import { loadOptionalPackage } from '../../../../platform/optional-package.ts';
import { ConnectError, DataError, RetriableError } from '../../../data/errors.ts';
import { type Cell, DIALECTS, type Statement, type TableName } from '../dialect.ts';
import type { ColumnType, Cursor, Database, ListedTable, ResultColumn, Row } from './database.ts';

/** The first pattern that matches a column's declared type decides. An INTEGER holds 64 bits. */
const TYPES: readonly (readonly [RegExp, ColumnType])[] = [
  [/^BOOL/, 'boolean'],
  [/^TINYINT/, 'int8'],
  [/^(SMALLINT|INT2)/, 'int16'],
  [/^(INT|MEDIUMINT)\b/, 'int32'],
  [/INT/, 'int64'],
  [/^(DATETIME|TIMESTAMP)/, 'timestamp'],
  [/^DATE/, 'date'],
  [/^TIME/, 'time'],
  [/^DECIMAL *\(/, 'decimal'],
  [/^NUMERIC *\(/, 'numeric'],
  [/REAL|FLOA|DOUB|NUM|DECIMAL/, 'float64'],
  [/BLOB|BINARY/, 'bytes'],
];

const LIST_TABLES = `SELECT name, upper(type) AS type FROM sqlite_schema
  WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*' ORDER BY name`;

export function loadSqliteDriver(): typeof sqlite {
  return loadOptionalPackage<typeof sqlite>('node-sqlite3-wasm', 'a connector for SQLite');
}

export function openSqlite(path: string, fileMustExist: boolean): Database {
  const driver = loadSqliteDriver();
  return new SqliteDatabase(
    guarded(path, () => new driver.Database(path, { fileMustExist })),
    path,
  );
}

class SqliteDatabase implements Database {
  private readonly database: sqlite.Database;
  private readonly path: string;
  private reading: sqlite.Statement | null = null;

  constructor(database: sqlite.Database, path: string) {
    this.database = database;
    this.path = path;
  }

  async execute({ sql, values }: Statement): Promise<void> {
    this.all(sql, values);
  }

  async query({ sql, values }: Statement): Promise<Cursor> {
    const columns = this.describe(sql);
    const statement = guarded(this.path, () => this.database.prepare(sql));
    this.reading = statement;
    const iterator = statement.iterate(values as sqlite.BindValues);
    const read = (count: number): Row[] => {
      const rows: Row[] = [];
      while (rows.length < count) {
        const { done, value } = iterator.next();
        if (done) break;
        rows.push(columns.map(({ name }) => value[name] as Cell));
      }
      if (rows.length < count) this.endReading();
      return rows;
    };
    return { columns, read: async (count) => guarded(this.path, () => read(count)) };
  }

  async tables(): Promise<ListedTable[]> {
    return this.all(LIST_TABLES).map((row) => ({ schema: null, ...row }) as ListedTable);
  }

  async columnNames({ schema, name }: TableName): Promise<string[]> {
    const rows = this.all('SELECT name FROM pragma_table_info(?, ?)', [name, schema ?? 'main']);
    return rows.map((row) => String(row['name']));
  }

  close(): void {
    this.endReading();
    if (this.database.isOpen) this.database.close();
  }

  /** The driver does not describe a result, but SQLite describes a view. A view takes no parameters. */
  private describe(sql: string): ResultColumn[] {
    const withoutParameters = sql.replace(/'[^']*'|"[^"]*"|\?/g, (token) =>
      token === '?' ? 'NULL' : token,
    );
    this.all(`CREATE TEMP VIEW result AS ${withoutParameters}`);
    const declared = this.all("SELECT name, type FROM pragma_table_info('result', 'temp')");
    this.all('DROP VIEW temp.result');
    const required = this.requiredColumns(sql);
    return declared.map((row) => {
      const name = String(row['name']);
      const type = String(row['type']).toUpperCase();
      const [precision = 0, scale = 0] = /\(.*/.exec(type)?.[0].match(/\d+/g)?.map(Number) ?? [];
      const match = TYPES.find(([pattern]) => pattern.test(type));
      return {
        name,
        type: match?.[1] ?? 'string',
        isNullable: !required.has(name),
        precision,
        scale,
      };
    });
  }

  /** A view loses NOT NULL, so it is known only for a query that reads one whole table. */
  private requiredColumns(sql: string): ReadonlySet<unknown> {
    const table = this.all(LIST_TABLES).find(({ name }) => {
      const select = `SELECT * FROM ${DIALECTS.sqlite.quote(String(name))}`;
      return sql === select || sql.startsWith(`${select} WHERE `);
    });
    if (table === undefined) return new Set();
    const rows = this.all('SELECT name FROM pragma_table_info(?) WHERE "notnull" OR pk', [
      String(table['name']),
    ]);
    return new Set(rows.map((row) => row['name']));
  }

  private all(sql: string, values: readonly Cell[] = []): sqlite.QueryResult[] {
    return guarded(this.path, () => this.database.all(sql, values as sqlite.BindValues));
  }

  private endReading(): void {
    try {
      this.reading?.finalize();
    } catch {
      // `finalize` repeats the error of the statement's last step, which `read` has thrown.
    }
    this.reading = null;
  }
}

function guarded<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    const { message } = cause as Error;
    const text = `SQLite (${path}): ${message}`;
    if (/is locked/.test(message)) {
      throw new RetriableError(`${text}. If no program uses it, remove ${path}.lock`, { cause });
    }
    if (/disk is full/.test(message)) throw new RetriableError(text, { cause });
    const isData =
      /constraint failed|mismatch|cannot store|no such (table|column)|has no column/.test(message);
    throw new (isData ? DataError : ConnectError)(text, { cause });
  }
}
