/** Builds the SQL of the JDBC sink. Names are always quoted, and the values of records are always parameters. */
import { type Cell, type Dialect, quoteTable, type Statement, tableText } from '../dialect.ts';
import type { Change, SinkColumn, TableShape } from './changes.ts';
import type { SinkOptions } from './sink-options.ts';

/** SQLite's limit, which is the lowest of the three. */
const PARAMETERS_MAX = 32_766;
const ROWS_MAX = 1000;
/** Well below MySQL's default `max_allowed_packet`. */
const STATEMENT_BYTES_MAX = 4 * 1024 * 1024;

/** Changes of one kind and shape that one statement applies. */
export type Batch = readonly [Change, ...Change[]];

/**
 * Groups changes by table, and within a table into batches of consecutive changes. The changes of a table keep their
 * order. An upsert contains a key only once, because PostgreSQL refuses to update a row twice in one statement.
 */
export function batchChanges(changes: readonly Change[], options: SinkOptions): Batch[] {
  type Open = { readonly batch: [Change, ...Change[]]; readonly keys: Set<unknown>; bytes: number };
  const byTable = new Map<string, Open[]>();
  for (const change of changes) {
    const { kind, shape, cells } = change;
    const table = tableText(shape.table);
    const batches = byTable.get(table) ?? byTable.set(table, []).get(table)!;
    const key = kind === 'write' && options.insertMode === 'upsert' ? keyOf(change) : undefined;
    let open = batches.at(-1);
    if (
      open?.batch[0].shape === shape &&
      open.batch[0].kind === kind &&
      hasRoom(open.batch, options) &&
      open.bytes < STATEMENT_BYTES_MAX &&
      !open.keys.has(key)
    ) {
      open.batch.push(change);
    } else {
      open = { batch: [change], keys: new Set(), bytes: 0 };
      batches.push(open);
    }
    if (key !== undefined) open.keys.add(key);
    for (const cell of cells)
      open.bytes += typeof cell === 'string' || cell instanceof Uint8Array ? cell.length : 8;
  }
  return [...byTable.values()].flatMap((batches) => batches.map(({ batch }) => batch));
}

function hasRoom(batch: Batch, { insertMode, batchSize }: SinkOptions): boolean {
  const [{ kind, cells }] = batch;
  if (kind === 'write' && insertMode === 'update') return false;
  return batch.length < Math.min(batchSize, ROWS_MAX, Math.floor(PARAMETERS_MAX / cells.length));
}

function keyOf({ shape, cells }: Change): unknown {
  const isSimple = !shape.columns[1]?.isKey && !(cells[0] instanceof Uint8Array);
  return isSimple ? cells[0] : cells.filter((_, index) => shape.columns[index]!.isKey).join('\0');
}

/** `names` are the table's names for the columns of the batch's shape. Returns null if there is nothing to change. */
export function batchStatement(
  batch: Batch,
  names: readonly string[],
  dialect: Dialect,
  mode: SinkOptions['insertMode'],
): Statement | null {
  const [{ kind, shape, cells }] = batch;
  const table = quoteTable(dialect, shape.table);
  const columns = names.map(dialect.quote);
  const keys = columns.filter((_, index) => shape.columns[index]!.isKey);
  const others = columns.slice(keys.length);
  const values: Cell[] = [];
  const bind = (cell: Cell): string => dialect.placeholder(values.push(cell));
  const rows = (): string =>
    batch.map((change) => `(${change.cells.map(bind).join(',')})`).join(',');

  // Unlike TRUNCATE in MySQL, DELETE is part of the transaction.
  if (kind === 'truncate') return { sql: `DELETE FROM ${table}`, values };
  if (kind === 'delete')
    return { sql: `DELETE FROM ${table} WHERE (${keys.join(', ')}) IN (${rows()})`, values };
  if (mode === 'update') {
    if (others.length === 0) return null;
    const assignments = others.map(
      (name, index) => `${name} = ${bind(cells[keys.length + index]!)}`,
    );
    const conditions = keys.map((name, index) => `${name} = ${bind(cells[index]!)}`);
    return {
      sql: `UPDATE ${table} SET ${assignments.join(', ')} WHERE ${conditions.join(' AND ')}`,
      values,
    };
  }
  const insert = `INSERT INTO ${table} (${columns.join(', ')}) VALUES ${rows()}`;
  return {
    sql: mode === 'upsert' ? `${insert} ${dialect.onConflict(keys, others)}` : insert,
    values,
  };
}

export function createTable({ table, columns }: TableShape, dialect: Dialect): string {
  const keys = columns.filter(({ isKey }) => isKey).map(({ name }) => dialect.quote(name));
  const parts = columns.map((column) => columnDefinition(column, dialect));
  if (keys.length > 0) parts.push(`PRIMARY KEY (${keys.join(', ')})`);
  return `CREATE TABLE ${quoteTable(dialect, table)} (${parts.join(', ')})`;
}

export function addColumn({ table }: TableShape, column: SinkColumn, dialect: Dialect): string {
  return `ALTER TABLE ${quoteTable(dialect, table)} ADD COLUMN ${columnDefinition(column, dialect)}`;
}

function columnDefinition(
  { name, type, schema, isKey, bind }: SinkColumn,
  dialect: Dialect,
): string {
  const fallback = schema.default == null || isKey ? null : bind(schema.default);
  const constraint =
    fallback !== null
      ? `DEFAULT ${dialect.literal(fallback)}`
      : schema.optional && !isKey
        ? 'NULL'
        : 'NOT NULL';
  return `${dialect.quote(name)} ${type} ${constraint}`;
}
