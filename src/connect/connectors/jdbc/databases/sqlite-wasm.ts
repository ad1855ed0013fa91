/**
 * node-sqlite3-wasm behind better-sqlite3's API, for installations that have only this driver of an earlier release.
 * Its lock is the directory `PATH.lock`, and it never rolls back the journal of a killed process.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import type { Cell } from '../dialect.ts';
import { firstStatement } from '../placeholders.ts';
import type { Row } from './database.ts';
import { type Driver, describeAsView, type Handle, type Prepared } from './sqlite-driver.ts';

export type WasmPackage = {
  Database: new (path: string, options: { fileMustExist: boolean }) => WasmDatabase;
};
type WasmDatabase = {
  readonly inTransaction: boolean;
  prepare(sql: string): WasmStatement;
  close(): void;
};
type WasmStatement = {
  run(values: readonly Cell[]): { readonly changes: number };
  iterate(values: readonly Cell[]): Iterable<Record<string, Cell>>;
  finalize(): void;
};

const REPLACEMENT = 'run "npm install better-sqlite3", on Node 20 "npm install better-sqlite3@12"';

/** The driver's errors have only SQLite's message. The first pattern that matches gives the code. */
const CODES: readonly (readonly [RegExp, string])[] = [
  [/is locked/, 'SQLITE_BUSY'],
  [/disk is full/, 'SQLITE_FULL'],
  [/^FOREIGN KEY constraint/, 'SQLITE_CONSTRAINT_FOREIGNKEY'],
  [/^UNIQUE constraint/, 'SQLITE_CONSTRAINT_UNIQUE'],
  [/^NOT NULL constraint/, 'SQLITE_CONSTRAINT_NOTNULL'],
  [/constraint failed|cannot store/, 'SQLITE_CONSTRAINT'],
  [/mismatch/, 'SQLITE_MISMATCH'],
  [/too big/, 'SQLITE_TOOBIG'],
];

/** Finds the trigger that raises a message. */
const FIND_RAISE = "SELECT 1 FROM sqlite_schema WHERE type = 'trigger' AND instr(sql, quote(?))";

export function wasmDriver({ Database }: WasmPackage): Driver {
  return {
    warning: `node-sqlite3-wasm ignores the locks of other programs, and cannot recover from a crash: ${REPLACEMENT}`,
    open: (path, { fileMustExist }) => new WasmHandle(new Database(path, { fileMustExist }), path),
  };
}

class WasmHandle implements Handle {
  private readonly database: WasmDatabase;
  private readonly path: string;

  constructor(database: WasmDatabase, path: string) {
    this.database = database;
    this.path = path;
  }

  prepare(sql: string): Prepared {
    let names: string[] | null = null;
    const read = (values: readonly Cell[]): Generator<Row> =>
      names === null ? this.rows(sql, values) : this.checkedRows(sql, values, names);
    const prepared: Prepared = {
      run: (values) => ({ changes: this.run(sql, values) }),
      raw: () => prepared,
      // The driver returns a bigint for each integer that a number cannot hold.
      safeIntegers: () => prepared,
      all: (values) => [...read(values)],
      iterate: read,
      columns: () => {
        const columns = describeAsView(this, sql);
        names = columns.map(({ name }) => name);
        return columns;
      },
    };
    return prepared;
  }

  pragma(text: string): Row[] {
    return this.prepare(`PRAGMA ${text}`).all([]);
  }

  close(): void {
    this.database.close();
  }

  private run(sql: string, values: readonly Cell[]): number {
    if (values.some((it) => typeof it === 'string' && it.includes('\0'))) {
      const message = `node-sqlite3-wasm would cut a text at its NUL character: ${REPLACEMENT}`;
      throw coded(message, 'SQLITE_MISMATCH');
    }
    try {
      const [changes] = this.using(sql, (statement) => [statement.run(values).changes]);
      return changes!;
    } catch (error) {
      const { message, code } = error as Error & { code: string };
      const isRaised =
        code === 'SQLITE_ERROR' && this.prepare(FIND_RAISE).all([message]).length > 0;
      throw isRaised ? coded(message, 'SQLITE_CONSTRAINT_TRIGGER') : error;
    }
  }

  private *rows(sql: string, values: readonly Cell[]): Generator<Row> {
    for (const row of this.using(sql, (statement) => statement.iterate(values)))
      yield Object.values(row);
  }

  /**
   * Reads the result of a query with these columns. The driver returns objects and cuts text at a NUL character, so an
   * outer query numbers the columns, and adds the index of one that has such a text.
   */
  private *checkedRows(sql: string, values: readonly Cell[], names: string[]): Generator<Row> {
    // A view appends a number to a repeated name.
    const folded = new Set(names.map((it) => it.toLowerCase()));
    if (names.some((it) => /:\d+$/.test(it) && folded.has(it.replace(/:\d+$/, '').toLowerCase())))
      throw new Error('node-sqlite3-wasm needs a unique name for each column: add them with AS');
    const columns = names.map((_, at) => `c${at}`);
    const checks = columns.map(
      (it, at) => `WHEN typeof(${it}) = 'text' AND instr(${it}, char(0)) THEN ${at}`,
    );
    const outer = `WITH odradek_rows (${columns}) AS (${firstStatement(sql, 'sqlite')}\n)
      SELECT *, CASE ${checks.join(' ')} END AS cut FROM odradek_rows`;
    for (const row of this.rows(outer, values)) {
      const cutAt = row.at(-1) as number | null;
      if (cutAt !== null) {
        throw new Error(
          `node-sqlite3-wasm would cut a text of column ${names[cutAt]} at its NUL character: ${REPLACEMENT}`,
        );
      }
      yield row.slice(0, -1);
    }
  }

  /** Finalizes the statement at the end, because it holds the lock until then. */
  private *using<T>(sql: string, use: (statement: WasmStatement) => Iterable<T>): Generator<T> {
    // The driver would read, and write over, the pages of another program's unfinished transaction.
    if (!this.database.inTransaction && hasHotJournal(this.path)) {
      const advice = `If its program has crashed, node-sqlite3-wasm cannot roll it back: ${REPLACEMENT}`;
      throw coded(`the database has an unfinished transaction. ${advice}`, 'SQLITE_BUSY');
    }
    let statement: WasmStatement | undefined;
    try {
      statement = this.database.prepare(sql);
      yield* use(statement);
    } catch (error) {
      const { message } = error as Error;
      const code = CODES.find(([pattern]) => pattern.test(message))?.[1] ?? 'SQLITE_ERROR';
      const hint =
        code === 'SQLITE_BUSY' ? `. If no program uses it, remove ${this.path}.lock` : '';
      throw coded(message + hint, code);
    } finally {
      try {
        statement?.finalize();
      } catch {
        // `finalize` repeats the error of the statement's last step, which was thrown above.
      }
    }
  }
}

/** A journal that needs no rollback is missing, empty, or begins with a zero byte. */
function hasHotJournal(path: string): boolean {
  let descriptor: number;
  try {
    descriptor = openSync(`${path}-journal`, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
  try {
    const first = Buffer.alloc(1);
    readSync(descriptor, first);
    return first[0] !== 0;
  } finally {
    closeSync(descriptor);
  }
}

function coded(message: string, code: string): Error {
  return Object.assign(new Error(message), { code });
}
