/** What an incremental snapshot needs of PostgreSQL and its replication stream. */
import { quoteName, quoteText } from '../../../../../base/text/sql-quoting.ts';
import { RetriableError } from '../../../../data/errors.ts';
import type { PostgresConnection } from '../../../sql/postgres-connection.ts';
import type { TableMapping } from '../../common/table-mapping.ts';
import type { ChunkTable } from '../../signals/chunk.ts';
import type { ChunkSource } from '../../signals/incremental-snapshots.ts';
import type { PostgresEvents } from '../events/change-events.ts';
import type { StreamEvents } from '../events/stream-events.ts';
import type { TableDefinition } from '../events/table-definition.ts';
import { parseLsn } from '../offsets.ts';
import type { Catalog, ListedTable } from './catalog.ts';
import type { ReplicationStream } from './replication-stream.ts';
import { quoteTable } from './slot.ts';
import { selectOf } from './snapshot.ts';

export type ChunkSourceParts = {
  readonly sql: PostgresConnection;
  readonly catalog: Catalog;
  readonly events: PostgresEvents;
  readonly changes: StreamEvents;
  readonly stream: ReplicationStream;
};

const LOG_END =
  'SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END';

export function chunkSource({
  sql,
  catalog,
  events,
  changes,
  stream,
}: ChunkSourceParts): ChunkSource<string> {
  const captured = async (): Promise<ListedTable[]> =>
    (await catalog.tables()).filter((table) => events.captures(table));
  const idOf = (table: ListedTable): string => `${table.schema}.${table.name}`;
  let listed: ListedTable | undefined;
  /** Unless a table is altered, its chunks share their schemas, and its warnings are not repeated. */
  let described: { readonly text: string; readonly table: ChunkTable<string> } | null = null;
  return {
    capturedTableIds: async () => (await captured()).map(idOf),
    async describe(tableId) {
      if (listed === undefined || idOf(listed) !== tableId)
        listed = (await captured()).find((it) => idOf(it) === tableId);
      if (listed === undefined) return null;
      const definition = await catalog.describe(listed);
      const text = JSON.stringify(definition);
      if (described?.text !== text)
        described = { text, table: chunkTable(sql, definition, events.mapTable(definition)) };
      if (definition.columns.length > 0) return described.table;
      listed = undefined;
      return null;
    },
    isCurrent: async (table) =>
      listed === undefined ||
      (described?.table === table &&
        described.text === JSON.stringify(await catalog.describe(listed))),
    async seesEmittedChanges() {
      const [row] = await sql.rows('SELECT txid_current_snapshot()');
      // The stream has only the lower 32 bits of a transaction ID.
      const [, next, ...running] = row![0]!
        .match(/\d+/g)!
        .map((id) => BigInt.asUintN(32, BigInt(id)));
      const { recentTxIds } = changes;
      if (recentTxIds.some((id) => running.includes(id) || BigInt.asIntN(32, id - next!) >= 0n))
        return false;
      recentTxIds.length = 0;
      return true;
    },
    async markEndOfLog() {
      const end = parseLsn((await sql.rows(LOG_END))[0]![0]!);
      return () => {
        const isPast = changes.hasPassed(end, stream.idleLsn);
        if (!isPast) stream.requestKeepalive();
        return isPast;
      };
    },
    source: (table) => events.incrementalSource(table),
  };
}

function chunkTable(
  sql: PostgresConnection,
  definition: TableDefinition,
  mapping: TableMapping<string>,
): ChunkTable<string> {
  const quote = (name: string): string => `${quoteTable(mapping.definition)}.${quoteName(name)}`;
  return {
    mapping,
    quote,
    isNullable: (name) => definition.columns.some((it) => it.name === name && !it.isRequired),
    follows: (columns, key) =>
      `(${columns.map(quote).join(', ')}) > (${key.map(quoteText).join(', ')})`,
    async *select({ keyColumns, conditions, isDescending, limit }) {
      const order = keyColumns.map((name) => `${quote(name)}${isDescending ? ' DESC' : ''}`);
      const select = `${selectOf(mapping, keyColumns)} WHERE ${conditions.join(' AND ') || 'TRUE'}`;
      await sql.query('BEGIN READ ONLY');
      try {
        // The parameter keeps a signal's filter from adding statements of its own.
        await sql.query(
          `DECLARE chunk NO SCROLL CURSOR FOR ${select} ORDER BY ${order.join(', ')} LIMIT $1`,
          [limit],
        );
        yield* sql.fetchAll('chunk');
      } catch (error) {
        if (!(error instanceof RetriableError)) await sql.query('ROLLBACK');
        throw error;
      }
      await sql.query('COMMIT');
    },
  };
}
