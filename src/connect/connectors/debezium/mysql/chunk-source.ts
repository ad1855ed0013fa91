/** What an incremental snapshot needs of MySQL and its binlog. */
import { randomUUID } from 'node:crypto';
import { ConnectError } from '../../../data/errors.ts';
import type { MysqlConnection } from '../../sql/mysql-connection.ts';
import type { ChunkSource } from '../signals/incremental-snapshots.ts';
import { parseGtidSet } from './binlog/gtid-set.ts';
import type { BinlogEvents } from './events/binlog-events.ts';
import type { Cell } from './events/cells.ts';
import type { MysqlEvents } from './events/mysql-events.ts';
import { comparePositions } from './offsets.ts';
import { quoteTable } from './schema/server-schema.ts';
import type { Table } from './schema/table.ts';
import { quoteIdentifier } from './schema/tokens.ts';
import { findLogEnd, findVisiblePosition, type ServerFacts } from './server.ts';
import { chunkTable } from './table-reader.ts';

export function chunkSource(
  sql: MysqlConnection,
  facts: ServerFacts,
  events: MysqlEvents,
  changes: BinlogEvents,
): ChunkSource<Cell> {
  const { at, schema } = changes;
  const { config, signalTable } = events;
  if (!facts.hasGtids && (signalTable === null || config['read.only']))
    throw new ConnectError(
      'Without gtid_mode=ON, signals need signal.data.collection and read.only=false',
    );
  const captured = (): Table[] => schema.tables.filter((table) => events.captures(table));
  const idOf = (table: Table): string => `${table.schema}.${table.name}`;
  return {
    capturedTableIds: async () => captured().map(idOf).sort(),
    async describe(tableId) {
      const table = schema.tables.find((it) => idOf(it) === tableId);
      return table !== undefined && events.captures(table)
        ? chunkTable(sql, table, events.mapTable(table))
        : null;
    },
    isCurrent: async ({ mapping }) => schema.find(mapping.definition) === mapping.definition,
    async seesEmittedChanges() {
      if (facts.isMariadb) return comparePositions(await findVisiblePosition(sql), at.current) >= 0;
      if (facts.hasGtids) {
        const latest = parseGtidSet(at.gtids?.toString() ?? '', false);
        if (at.latestGtid !== null) latest.add(at.latestGtid);
        return parseGtidSet((await findLogEnd(sql, facts)).gtids!, false).contains(latest);
      }
      // Transactions commit in the order of the binlog, so the earlier ones are visible once a new one has committed.
      const [table, id] = [schema.find(signalTable!), `${randomUUID()}-open`];
      if (typeof table !== 'object')
        throw new ConnectError(`The signal table ${quoteTable(signalTable!)} does not exist`);
      await sql.run(`INSERT INTO ${quoteTable(table)} VALUES (?, 'snapshot-window-open', '{}')`, [
        id,
      ]);
      if (config['incremental.snapshot.watermarking.strategy'] === 'insert_delete')
        await sql.run(
          `DELETE FROM ${quoteTable(table)} WHERE ${quoteIdentifier(table.columns[0]!.name)} = ?`,
          [id],
        );
      return true;
    },
    async markEndOfLog() {
      const end = await findLogEnd(sql, facts);
      return () => at.isSettled && comparePositions(at.current, end) >= 0;
    },
    source: (table) =>
      events.source(
        table,
        { ...at.current, timeMicros: BigInt(events.environment.wallMs()) * 1000n },
        'incremental',
      ),
  };
}
