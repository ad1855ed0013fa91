/**
 * What the JDBC connectors need from a database. Every method throws `RetriableError` if the database is unavailable,
 * `DataError` if it refuses the values of a statement, `TableError` if a table does not fit it, and `ConnectError` otherwise.
 */
import type { Cell, Statement, TableName } from '../dialect.ts';

/** A column's type as JDBC reports it. The two exact types differ in that `numeric.mapping` applies to `numeric` only. */
export type ColumnType =
  | 'boolean'
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'float32'
  | 'float64'
  | 'numeric'
  | 'decimal'
  | 'string'
  | 'bytes'
  | 'date'
  | 'time'
  | 'timestamp';

export type ResultColumn = {
  readonly name: string;
  /** Null for a type that the source connector skips. */
  readonly type: ColumnType | null;
  readonly isNullable: boolean;
  /** The digits of an exact number, and those after its point. The precision is 0 if it is not declared. */
  readonly precision: number;
  readonly scale: number;
};

export type Row = readonly Cell[];

/** The rows of a query. The connection runs nothing else until all of them are read. */
export type Cursor = {
  readonly columns: readonly ResultColumn[];
  /** Returns the next rows, which are bounded in bytes. It returns none only at the end. */
  read(): Promise<readonly Row[]>;
};

export type ListedTable = TableName & {
  readonly type: 'TABLE' | 'PARTITIONED TABLE' | 'VIEW' | 'MATERIALIZED VIEW';
};

export type Database = {
  /** Returns the number of rows that the statement matched. */
  execute(statement: Statement): Promise<number>;
  query(statement: Statement): Promise<Cursor>;
  /** Lists the tables and views of users. In MySQL, these include those of other databases. */
  tables(): Promise<readonly ListedTable[]>;
  /** Returns the names of a table's columns, and none if the table does not exist. */
  columnNames(table: TableName): Promise<readonly string[]>;
  /** Returns the first column whose values the database counts up, or null. */
  autoIncrementColumn(table: TableName): Promise<string | null>;
  /**
   * Called at the start of a transaction. Returns a function that throws if the commit would violate a deferred
   * constraint. That function must run in a savepoint, which is then rolled back.
   */
  deferredCheck(): Promise<() => Promise<void>>;
  close(): void;
};
