/** Reads the existing rows of the captured tables in one transaction. */
import { quoteName, quoteText } from '../../../../../base/text/sql-quoting.ts';
import { ConnectError } from '../../../../data/errors.ts';
import type { Flat, SourceRecord } from '../../../../data/record.ts';
import { type PostgresConnection, sqlStateOf } from '../../../sql/postgres-connection.ts';
import { overrideOf } from '../../common/settings.ts';
import {
  alteredDuringSnapshot,
  chooseTables,
  snapshotRecords,
} from '../../common/snapshot-records.ts';
import type { TableMapping } from '../../common/table-mapping.ts';
import type { PostgresEvents } from '../events/change-events.ts';
import { type SnapshotPoint, snapshotOffset } from '../offsets.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import type { Catalog, ListedTable } from './catalog.ts';
import type { Tuple } from './pgoutput.ts';
import { quoteTable, type Slot } from './slot.ts';

const LOCK_NOT_AVAILABLE = '55P03';
/** SQLSTATEs: an unknown schema, table or column. */
const ALTERED = ['3F000', '42P01', '42703'];

/** Returns the SELECT of the columns that records need, and then of `keyColumns`. A role may lack the privilege for others. */
export function selectOf(table: TableMapping<string>, keyColumns: readonly string[] = []): string {
  const columns = table.columnNames.map(
    (name, index) =>
      `${table.uses(index) || keyColumns.includes(name) ? '' : 'NULL AS '}${quoteName(name)}`,
  );
  return `SELECT ${[...columns, ...keyColumns.map(quoteName)].join(', ')} FROM ${quoteTable(table.definition)}`;
}

export class Snapshot {
  private readonly connection: PostgresConnection;
  private readonly catalog: Catalog;
  private readonly config: PostgresConfig;
  private readonly events: PostgresEvents;

  constructor(
    connection: PostgresConnection,
    catalog: Catalog,
    config: PostgresConfig,
    events: PostgresEvents,
  ) {
    this.connection = connection;
    this.catalog = catalog;
    this.config = config;
    this.events = events;
  }

  /**
   * Starts the transaction. With a new slot, it sees exactly the changes that the slot will not send. With an older
   * slot it sees the present, and the slot sends some changes again, among them the deletes that an interrupted
   * snapshot has missed.
   */
  async begin(slot: Slot): Promise<SnapshotPoint> {
    await this.connection.query('BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY');
    if (slot.snapshotName !== null)
      await this.connection.query(`SET TRANSACTION SNAPSHOT ${quoteText(slot.snapshotName)}`);
    // A slow Kafka cluster leaves the transaction idle.
    await this.connection.query('SET LOCAL idle_in_transaction_session_timeout = 0');
    const [row] = await this.connection.rows(
      'SELECT txid_snapshot_xmax(txid_current_snapshot()), (extract(epoch FROM now()) * 1000000)::int8',
    );
    return { lsn: slot.lsn, txId: BigInt(row![0]!), timeMicros: BigInt(row![1]!) };
  }

  /** Every offset includes `entries`. */
  async *records(point: SnapshotPoint, entries: Flat): AsyncGenerator<SourceRecord[]> {
    const tables = chooseTables(this.events, await this.catalog.tables());
    if (this.config['snapshot.locking.mode'] === 'shared' && tables.length > 0) {
      await this.connection.query(
        `SET LOCAL lock_timeout = ${this.config['snapshot.lock.timeout.ms']}`,
      );
      await this.connection
        .query(`LOCK ${tables.map(quoteTable).join(', ')} IN ACCESS SHARE MODE`)
        .catch((cause) => {
          if (sqlStateOf(cause) !== LOCK_NOT_AVAILABLE) throw cause;
          throw new ConnectError(
            'Cannot lock the tables for the snapshot within snapshot.lock.timeout.ms',
            { cause },
          );
        });
    }
    yield* snapshotRecords(this.events, tables, {
      map: async (listed) => this.events.mapTable(await this.catalog.describe(listed)),
      rows: (listed, table) => this.rows(listed, table),
      source: (table, marker) => this.events.source(table, point, marker),
      offset: (isLast) => ({ ...snapshotOffset(point, isLast), ...entries }),
      end: () => this.connection.query('COMMIT'),
    });
  }

  private async *rows(
    listed: ListedTable,
    table: TableMapping<string>,
  ): AsyncGenerator<readonly Tuple[]> {
    const { connection, config } = this;
    const override = overrideOf(config, table.id);
    const select = override ?? selectOf(table);
    await connection.query(`DECLARE snapshot NO SCROLL CURSOR FOR ${select}`).catch((cause) => {
      throw override === null && ALTERED.includes(sqlStateOf(cause)!)
        ? alteredDuringSnapshot(listed, cause)
        : cause;
    });
    // The cursor has locked the table, so it cannot change after this check.
    const { isAltered, hidesRows } = await this.catalog.checkReadable(
      listed.id,
      quoteTable(listed),
    );
    if (isAltered) throw alteredDuringSnapshot(listed);
    if (hidesRows)
      this.events.warnOnce(
        `row-level security may hide rows of ${table.id} from the snapshot; give the role BYPASSRLS`,
      );
    const { fields } = await connection.query('FETCH 0 FROM snapshot');
    const positions = table.columnNames.map((column) =>
      fields.findIndex((field) => field.name === column),
    );
    for await (const rows of connection.fetchAll('snapshot'))
      yield override === null
        ? rows
        : rows.map((row) => positions.map((position) => row[position] ?? null));
    await connection.query('CLOSE snapshot');
  }
}
