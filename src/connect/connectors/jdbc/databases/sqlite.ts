/**
 * SQLite through better-sqlite3, which takes the file locks that other SQLite programs take, and rolls back the journal
 * of a killed process. `node:sqlite` is absent from Node 20, and libsql cuts text at a NUL character. The driver's calls
 * block, so the connectors keep them short.
 */
import { loadOptionalPackage, MissingPackageError } from '../../../../platform/optional-package.ts';
import { ConnectError, DataError, RetriableError } from '../../../data/errors.ts';
import { ConflictError, TableError } from '../../sql/failures.ts';
import { BATCH_BYTES, rowBytes } from '../../sql/row-queue.ts';
import type { Cell, Statement, TableName } from '../dialect.ts';
import type { SqliteAddress } from '../url/jdbc-url.ts';
import type { ColumnType, Cursor, Database, ListedTable, ResultColumn, Row } from './database.ts';
import { type Driver, describeAsView, type Handle, type Origin } from './sqlite-driver.ts';

/** How long a call blocks for another program's lock. After that, the worker retries. */
const BUSY_TIMEOUT_MS = 100;
const BATCH_ROWS = 1000;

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

const LIST_TABLES = `SELECT name, upper(type) FROM sqlite_schema
  WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*' ORDER BY name`;
/** A primary key of one INTEGER column is the row ID, which SQLite assigns. */
const FIND_ROW_ID = `SELECT max(name) FROM pragma_table_info(?) WHERE pk
  HAVING count(*) = 1 AND upper(max(type)) = 'INTEGER'`;
const COUNT_VIOLATIONS = `SELECT count(*) FROM sqlite_schema s, pragma_foreign_key_check(s.name)
  WHERE s.type = 'table' AND s.sql LIKE '%DEFERRED%' AND (SELECT foreign_keys FROM pragma_foreign_keys)`;

export function loadSqliteDriver(): Driver {
  const subject = 'a connector for SQLite';
  const { version } = loadOptionalPackage<{ version: string }>(
    'better-sqlite3/package.json',
    subject,
  );
  // The binary of a later version crashes the process.
  if (Number.parseInt(version, 10) > 12 && Number.parseInt(process.versions.node, 10) < 22) {
    throw new MissingPackageError(
      `on Node 20, ${subject} needs version 12 of its driver: run "npm install better-sqlite3@12"`,
    );
  }
  return loadOptionalPackage<Driver>('better-sqlite3', subject);
}

export function openSqlite({ path, pragmas }: SqliteAddress, fileMustExist: boolean): Database {
  const Sqlite = loadSqliteDriver();
  const handle = guarded(path, () => new Sqlite(path, { fileMustExist, timeout: BUSY_TIMEOUT_MS }));
  try {
    for (const pragma of pragmas) guarded(path, () => handle.pragma(pragma));
  } catch (error) {
    handle.close();
    throw error;
  }
  return new SqliteDatabase(handle, path);
}

class SqliteDatabase implements Database {
  private readonly handle: Handle;
  private readonly path: string;
  private reading: Iterator<Row> | null = null;

  constructor(handle: Handle, path: string) {
    this.handle = handle;
    this.path = path;
  }

  async execute({ sql, values }: Statement): Promise<number> {
    return guarded(this.path, () => this.handle.prepare(sql).run(values).changes);
  }

  async query({ sql, values }: Statement): Promise<Cursor> {
    const statement = guarded(this.path, () => this.handle.prepare(sql).raw().safeIntegers());
    const columns = this.describe(
      guarded(this.path, () => statement.columns()),
      sql,
    );
    const iterator = guarded(this.path, () => statement.iterate(values));
    this.reading = iterator;
    const read = (): Row[] => {
      const rows: Row[] = [];
      for (let bytes = 0; rows.length < BATCH_ROWS && bytes < BATCH_BYTES; ) {
        const { done, value } = iterator.next();
        if (done) break;
        rows.push(value);
        bytes += rowBytes(value);
      }
      return rows;
    };
    return { columns, read: async () => guarded(this.path, read) };
  }

  async tables(): Promise<ListedTable[]> {
    return this.all(LIST_TABLES).map(
      ([name, type]) => ({ schema: null, name, type }) as ListedTable,
    );
  }

  async columnNames({ schema, name }: TableName): Promise<string[]> {
    return this.all('SELECT name FROM pragma_table_info(?, ?)', [name, schema ?? 'main']).map(
      ([it]) => String(it),
    );
  }

  async autoIncrementColumn({ name }: TableName): Promise<string | null> {
    return (this.all(FIND_ROW_ID, [name])[0]?.[0] as string | undefined) ?? null;
  }

  /** SQLite reports a deferred foreign key only at the commit, so this compares the number of violations. */
  async deferredCheck(): Promise<() => Promise<void>> {
    const count = (): number => Number(this.all(COUNT_VIOLATIONS)[0]![0]);
    const before = count();
    return async () => {
      if (count() > before)
        throw new ConflictError(`SQLite (${this.path}): FOREIGN KEY constraint failed`);
    };
  }

  close(): void {
    this.reading?.return?.();
    this.handle.close();
  }

  private describe(origins: readonly Origin[], sql: string): ResultColumn[] {
    // An outer join can make any column null, so NOT NULL counts only for a query that reads one whole table.
    const table = /^SELECT \* FROM "((?:[^"]|"")+)"(?:$|\sWHERE )/.exec(sql)?.[1] ?? '';
    const required = this.all('SELECT name FROM pragma_table_info(?) WHERE "notnull" OR pk', [
      table.replaceAll('""', '"'),
    ]).flat();
    const inView = origins.some(({ type }) => type === null)
      ? guarded(this.path, () => describeAsView(this.handle, sql))
      : [];
    return origins.map(({ name, type: declared }, index) => {
      const type = String(declared ?? inView[index]?.type).toUpperCase();
      const [precision = 0, scale = 0] = /\(.*/.exec(type)?.[0].match(/\d+/g)?.map(Number) ?? [];
      const match = TYPES.find(([pattern]) => pattern.test(type));
      const isNullable = !required.includes(name);
      return { name, type: match?.[1] ?? 'string', isNullable, precision, scale };
    });
  }

  private all(sql: string, values: readonly Cell[] = []): Row[] {
    return guarded(this.path, () => this.handle.prepare(sql).raw().all(values));
  }
}

function guarded<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    const { message, code = '' } = cause as Error & { code?: string };
    const text = `SQLite (${path}): ${message}`;
    if (/^SQLITE_(BUSY|LOCKED|FULL)/.test(code)) throw new RetriableError(text, { cause });
    if (/^SQLITE_CONSTRAINT_(FOREIGNKEY|PRIMARYKEY|TRIGGER|UNIQUE)/.test(code))
      throw new ConflictError(text, { cause });
    if (/no such (table|column)|has no column|cannot \w+ (into )?generated column/.test(message))
      throw new TableError(text, { cause });
    const isData = /^SQLITE_(CONSTRAINT|MISMATCH|TOOBIG)/.test(code);
    throw new (isData ? DataError : ConnectError)(text, { cause });
  }
}
