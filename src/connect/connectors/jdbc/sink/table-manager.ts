import { ConnectError, RetriableError } from '../../../data/errors.ts';
import { TableError } from '../../sql/failures.ts';
import type { Database } from '../databases/database.ts';
import { type Dialect, tableText } from '../dialect.ts';
import type { SinkColumn, TableShape } from './changes.ts';
import type { SinkOptions } from './sink-options.ts';
import { addColumn, createTable } from './statements.ts';

const REMEDIES = {
  confluent: { create: 'auto.create=true', evolve: 'auto.evolve=true' },
  debezium: { create: 'schema.evolution=basic', evolve: 'schema.evolution=basic' },
} as const;

/** Creates tables and adds columns as far as the settings allow, and remembers which shapes fit their table. */
export class TableManager {
  private readonly options: SinkOptions;
  private readonly dialect: Dialect;
  private namesByShape = new WeakMap<TableShape, readonly string[]>();

  constructor(options: SinkOptions, dialect: Dialect) {
    this.options = options;
    this.dialect = dialect;
  }

  /** Forgets what it knows, because a failure may mean that a table was changed. */
  reset(): void {
    this.namesByShape = new WeakMap();
  }

  /**
   * Returns the table's names for the shape's columns, or null if there is no table from which to delete.
   * Throws `TableError` if the table cannot hold the shape.
   */
  async prepare(
    database: Database,
    shape: TableShape,
    isWrite: boolean,
  ): Promise<readonly string[] | null> {
    const known = this.namesByShape.get(shape);
    if (known !== undefined) return known;
    const table = tableText(shape.table);
    const remedy = REMEDIES[this.options.flavor];
    let existing = await database.columnNames(shape.table);
    if (existing.length === 0) {
      if (!this.options.createsTables)
        throw new TableError(
          `The table ${table} does not exist. Create it, or set ${remedy.create}.`,
        );
      if (!isWrite) return null;
      existing = await this.alter(
        database,
        shape,
        createTable(shape, this.dialect),
        shape.columns[0]!,
      );
    }
    for (const column of shape.columns) {
      if (nameIn(existing, column) !== undefined) continue;
      const missing = `The table ${table} has no column ${column.name}`;
      if (!this.options.addsColumns)
        throw new TableError(`${missing}. Add it, or set ${remedy.evolve}.`);
      if (column.isKey || (!column.schema.optional && column.schema.default == null)) {
        throw new TableError(
          `${missing}, and only an optional field or one with a default can be added.`,
        );
      }
      existing = await this.alter(database, shape, addColumn(shape, column, this.dialect), column);
    }
    const names = shape.columns.map((column) => nameIn(existing, column)!);
    this.namesByShape.set(shape, names);
    return names;
  }

  /** Runs DDL that creates `column`, and returns the table's columns. It is no failure if another task was faster. */
  private async alter(
    database: Database,
    { table }: TableShape,
    sql: string,
    column: SinkColumn,
  ): Promise<readonly string[]> {
    const failure = await database.execute({ sql, values: [] }).then(
      () => null,
      (error: Error) => error,
    );
    if (failure instanceof RetriableError) throw failure;
    const existing = await database.columnNames(table);
    if (nameIn(existing, column) !== undefined) return existing;
    const reason =
      failure?.message ?? `the database changed the name ${column.name}, which may be too long`;
    throw new ConnectError(`Cannot create or alter the table ${tableText(table)}: ${reason}`, {
      cause: failure,
    });
  }
}

/**
 * PostgreSQL and SQLite report a required column that a statement leaves out as they report a null value. Returns a
 * `TableError` for the former, and otherwise the error itself. `names` are the statement's columns.
 */
export function blameTable(error: Error, names: readonly string[]): Error {
  const { code, column, message = '' } = (error.cause ?? {}) as Record<string, string | undefined>;
  const isNull = code === '23502' ? column !== undefined : code === 'SQLITE_CONSTRAINT_NOTNULL';
  const isWritten = names.some((name) => name === column || message.endsWith(`.${name}`));
  if (!isNull || isWritten) return error;
  return new TableError(`${error.message}, and the records have no such field`, { cause: error });
}

function nameIn(existing: readonly string[], { name }: SinkColumn): string | undefined {
  return existing.includes(name)
    ? name
    : existing.find((it) => it.toLowerCase() === name.toLowerCase());
}
