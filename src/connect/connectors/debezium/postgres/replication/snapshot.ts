/** Reads the existing rows of the captured tables in one transaction. */
import { quoteName, quoteText } from '../../../../../base/text/sql-quoting.ts';
import type { SourceRecord } from '../../../../data/record.ts';
import { compilePatterns, nameFilter } from '../../../sql/name-patterns.ts';
import type { PostgresConnection } from '../../../sql/postgres-connection.ts';
import type { ChangeEvents, SnapshotMarker } from '../events/change-events.ts';
import type { TableMapping } from '../events/table-mapping.ts';
import type { SnapshotPoint } from '../offsets.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import type { Catalog, ListedTable } from './catalog.ts';
import type { Tuple } from './pgoutput.ts';
import { quoteTable, type Slot } from './slot.ts';

const OVERRIDES = 'snapshot.select.statement.overrides';

type PendingRow = { readonly table: TableMapping; readonly row: Tuple; marker: SnapshotMarker };

export class Snapshot {
  private readonly connection: PostgresConnection;
  private readonly catalog: Catalog;
  private readonly config: PostgresConfig;
  private readonly events: ChangeEvents;

  constructor(
    connection: PostgresConnection,
    catalog: Catalog,
    config: PostgresConfig,
    events: ChangeEvents,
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

  async *records(point: SnapshotPoint): AsyncGenerator<SourceRecord[]> {
    const tables = await this.chooseTables();
    if (this.config['snapshot.locking.mode'] === 'shared' && tables.length > 0) {
      await this.connection.query(
        `SET LOCAL lock_timeout = ${this.config['snapshot.lock.timeout.ms']}`,
      );
      await this.connection.query(`LOCK ${tables.map(quoteTable).join(', ')} IN ACCESS SHARE MODE`);
    }
    // The latest row is held back until it is known whether it is the last one of its table, or of the snapshot.
    let held: PendingRow | null = null;
    const release = ({ table, row, marker }: PendingRow): SourceRecord =>
      this.events.read(table, row, point, marker);
    for (const listed of tables) {
      const table = this.events.mapTable(await this.catalog.describe(listed));
      let marker: SnapshotMarker = listed === tables[0] ? 'first' : 'first_in_data_collection';
      for await (const rows of this.rows(listed, table)) {
        const records: SourceRecord[] = [];
        for (const row of rows) {
          if (held !== null) records.push(release(held));
          held = { table, row, marker };
          marker = 'true';
        }
        yield records;
      }
      if (held !== null && held.marker !== 'first') held.marker = 'last_in_data_collection';
    }
    await this.connection.query('COMMIT');
    if (held !== null) yield [release({ ...held, marker: 'last' })];
  }

  /** The tables are read in the order of `table.include.list`, and otherwise by name. */
  private async chooseTables(): Promise<ListedTable[]> {
    const isWanted = nameFilter(this.config['snapshot.include.collection.list'], null);
    const order = compilePatterns(this.config['table.include.list']);
    const rank = ({ schema, name }: ListedTable): number =>
      order.findIndex((it) => it.test(`${schema}.${name}`));
    return (await this.catalog.tables())
      .filter((table) => this.events.captures(table) && isWanted(`${table.schema}.${table.name}`))
      .sort((a, b) => rank(a) - rank(b));
  }

  private async *rows(listed: ListedTable, table: TableMapping): AsyncGenerator<readonly Tuple[]> {
    const { connection, config } = this;
    const name = config[OVERRIDES].find((it) => it.replaceAll('"', '') === table.id);
    // A role may lack the privilege for an excluded column.
    const needed = table.columnNames.map(
      (it, index) => `${table.uses(index) ? '' : 'NULL AS '}${quoteName(it)}`,
    );
    const select =
      name === undefined
        ? `SELECT ${needed.join(', ')} FROM ${quoteTable(listed)}`
        : config.originals[`${OVERRIDES}.${name}`];
    await connection.query(`DECLARE snapshot NO SCROLL CURSOR FOR ${select}`);
    const { fields } = await connection.query('FETCH 0 FROM snapshot');
    const positions = table.columnNames.map((column) =>
      fields.findIndex((field) => field.name === column),
    );
    for await (const fetched of connection.fetchAll('snapshot')) {
      while (fetched.length > 0) {
        const rows = fetched.splice(0, config['max.batch.size']);
        yield name === undefined
          ? rows
          : rows.map((row) => positions.map((position) => row[position] ?? null));
      }
    }
    await connection.query('CLOSE snapshot');
  }
}
