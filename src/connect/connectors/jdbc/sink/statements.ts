/** Builds the SQL of the JDBC sink. Names are always quoted, and the values of records are always parameters. */
import { groupBy } from '../../../../base/collections/maps.ts';
import { BATCH_BYTES, rowBytes } from '../../sql/row-queue.ts';
import { type Cell, type Dialect, quoteTable, type Statement, tableText } from '../dialect.ts';
import type { Change, SinkColumn, TableShape } from './changes.ts';
import type { SinkOptions } from './sink-options.ts';

/** SQLite's limit, which is the lowest of the three. */
const PARAMETERS_MAX = 32_766;
const ROWS_MAX = 1000;

/** Changes of one kind and shape that one statement applies. */
export type Batch = readonly [Change, ...Change[]];

/** Reorders changes so that those of a table are consecutive, and keep their order. */
export function groupByTable(changes: readonly Change[]): Change[] {
  const byTable = groupBy(changes, (change) => tableText(change.shape.table));
  return [...byTable.values()].flat();
}

/**
 * Groups consecutive changes into batches. An upsert contains a key only once, because PostgreSQL refuses to update a
 * row twice in one statement.
 */
export function batchChanges(changes: readonly Change[], options: SinkOptions): Batch[] {
  const batches: [Change, ...Change[]][] = [];
  const keys = new Set<unknown>();
  let bytes = 0;
  for (const change of changes) {
    const { kind, cells } = change;
    const key = kind === 'write' && options.insertMode === 'upsert' ? keyOf(change) : undefined;
    const open = batches.at(-1);
    bytes += rowBytes(cells);
    if (open && bytes <= BATCH_BYTES && !keys.has(key) && canJoin(open, change, options)) {
      open.push(change);
    } else {
      batches.push([change]);
      keys.clear();
      bytes = rowBytes(cells);
    }
    if (key !== undefined) keys.add(key);
  }
  return batches;
}

function canJoin(batch: Batch, change: Change, { insertMode, batchSize }: SinkOptions): boolean {
  const [{ kind, shape, cells, unavailable }] = batch;
  if (change.shape !== shape || change.kind !== kind) return false;
  if (kind === 'write' && (insertMode === 'update' || unavailable || change.unavailable))
    return false;
  return batch.length < Math.min(batchSize, ROWS_MAX, Math.floor(PARAMETERS_MAX / cells.length));
}

function keyOf({ shape, cells }: Change): unknown {
  const isSimple = !shape.columns[1]?.isKey && !(cells[0] instanceof Uint8Array);
  return isSimple ? cells[0] : cells.filter((_, index) => shape.columns[index]!.isKey).join('\0');
}

/** `names` are the table's names for the columns of the batch's shape. `mode` is not `update`. */
export function batchStatement(
  batch: Batch,
  names: readonly string[],
  dialect: Dialect,
  mode: SinkOptions['insertMode'],
): Statement {
  const [{ kind, shape }] = batch;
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
  const insert = `INSERT INTO ${table} (${columns.join(', ')}) VALUES ${rows()}`;
  return {
    sql: mode === 'upsert' ? `${insert} ${dialect.onConflict(keys, others)}` : insert,
    values,
  };
}

/** Updates the row with the change's key. The columns whose values are unavailable keep what they have. */
export function updateStatement(
  { shape, cells, unavailable }: Change,
  names: readonly string[],
  dialect: Dialect,
): Statement {
  const values: Cell[] = [];
  const equation = (index: number): string =>
    `${dialect.quote(names[index]!)} = ${dialect.placeholder(values.push(cells[index]!))}`;
  const indexes = [...names.keys()];
  const keys = indexes.filter((index) => shape.columns[index]!.isKey);
  const changed = indexes.slice(keys.length).filter((index) => !unavailable?.includes(index));
  // A statement that changes nothing still tells whether the row exists.
  const last = dialect.quote(names.at(-1)!);
  const assignments = changed.map(equation).join(', ') || `${last} = ${last}`;
  const conditions = keys.map(equation).join(' AND ');
  return {
    sql: `UPDATE ${quoteTable(dialect, shape.table)} SET ${assignments} WHERE ${conditions}`,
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
