/** Reads one chunk of an incremental snapshot: the next rows of a table in the order of its key. */
import { DataError } from '../../../data/errors.ts';
import { BATCH_BYTES, rowBytes } from '../../sql/row-queue.ts';
import type { Row, TableMapping } from '../common/table-mapping.ts';
import type { Cursor, Key, SnapshotRequest } from './progress.ts';

export type ChunkQuery = {
  /** Each row ends with the text of these columns. */
  readonly keyColumns: readonly string[];
  readonly conditions: readonly string[];
  readonly isDescending: boolean;
  readonly limit: number;
};

/** A table, and the SQL with which its database reads it. */
export type ChunkTable<Cell> = {
  readonly mapping: TableMapping<Cell>;
  /** Returns the condition for the rows that follow a key. */
  follows(columns: readonly string[], key: Key): string;
  quote(column: string): string;
  isNullable(column: string): boolean;
  select(query: ChunkQuery): AsyncIterable<readonly Row<Cell | string>[]>;
};

export type Chunk<Cell> = {
  readonly rows: readonly Row<Cell>[];
  /** The indexes of the columns that identify a row. */
  readonly identity: readonly number[];
  /** Null after the table's last chunk. */
  readonly cursor: Cursor | null;
};

export async function readChunk<Cell>(
  table: ChunkTable<Cell>,
  request: SnapshotRequest,
  stored: Cursor | null,
  limit: number,
): Promise<Chunk<Cell>> {
  const { columnNames, definition } = table.mapping;
  const keyColumns = orderOf(table, request);
  const identity = (definition.keyNames.length > 0 ? definition.keyNames : keyColumns).map((it) =>
    columnNames.indexOf(it),
  );
  const keyOf = (row: Row<Cell | string>): Key => row.slice(columnNames.length) as Key;
  // The line break ends a comment in the filter.
  const conditions = request.filter === null ? [] : [`(${request.filter}\n)`];
  // A table whose key has been altered is read from its start.
  const cursor = String(stored?.columns) === String(keyColumns) ? stored : null;
  let last = cursor?.last;
  if (last === undefined) {
    // No comparison of keys finds a row with a null among them.
    const hasNull = keyColumns
      .filter((it) => table.isNullable(it))
      .map((it) => `${table.quote(it)} IS NULL`)
      .join(' OR ');
    const first = { keyColumns, isDescending: true, limit: 1 };
    if (
      hasNull &&
      (await collect(table.select({ ...first, conditions: [...conditions, `(${hasNull})`] })))
        .total > 0
    )
      throw new DataError(`its key (${keyColumns.join(', ')}) has null values`);
    const { rows } = await collect(table.select({ ...first, conditions }));
    if (rows.length === 0) return { rows: [], identity, cursor: null };
    last = keyOf(rows[0]!);
  }
  conditions.push(`NOT (${table.follows(keyColumns, last)})`);
  if (cursor !== null) conditions.push(`(${table.follows(keyColumns, cursor.after)})`);
  // One more row shows whether the table goes on, and whether a repeated key would be cut off.
  const { rows, total } = await collect(
    table.select({ keyColumns, conditions, isDescending: false, limit: limit + 1 }),
  );
  const next = total > limit || total > rows.length ? rows.pop()! : null;
  const identities = new Set(
    [...rows, ...(next ? [next] : [])].map((row) => JSON.stringify(keyOf(row))),
  );
  if (identities.size < rows.length + (next ? 1 : 0))
    throw new DataError(`its key (${keyColumns.join(', ')}) is not unique`);
  return {
    rows: rows as Row<Cell>[],
    identity,
    cursor: next && { columns: keyColumns, after: keyOf(rows.at(-1)!), last },
  };
}

/** The primary key follows a surrogate key, which therefore need not be unique. */
function orderOf<Cell>(table: ChunkTable<Cell>, { surrogateKey }: SnapshotRequest): string[] {
  const { columnNames, definition, keyNames } = table.mapping;
  const wanted = surrogateKey?.replace(/^["`]|["`]$/g, '');
  const surrogate =
    columnNames.find((it) => it === wanted) ??
    columnNames.find((it) => it.toLowerCase() === wanted?.toLowerCase());
  if (wanted !== undefined && surrogate === undefined)
    throw new DataError(`it has no column ${wanted}`);
  const primary =
    definition.keyNames.length > 0 || surrogate !== undefined ? definition.keyNames : keyNames;
  const columns = [...new Set([...(surrogate === undefined ? [] : [surrogate]), ...primary])];
  if (columns.length === 0)
    throw new DataError('it has no key, and the signal names no surrogate-key');
  return columns;
}

/** Keeps the rows up to the size of a batch, but at least two, and counts all. */
async function collect<R extends readonly unknown[]>(
  batches: AsyncIterable<readonly R[]>,
): Promise<{ rows: R[]; total: number }> {
  const rows: R[] = [];
  let [bytes, total] = [0, 0];
  for await (const batch of batches) {
    total += batch.length;
    for (const row of batch) {
      if (bytes >= BATCH_BYTES && rows.length >= 2) break;
      rows.push(row);
      bytes += rowBytes(row);
    }
  }
  return { rows, total };
}
