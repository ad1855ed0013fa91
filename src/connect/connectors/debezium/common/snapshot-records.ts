/** Turns the rows of a snapshot into records that say whether they are the first or last of a table, or of the snapshot. */
import type { Struct } from '../../../data/data.ts';
import { RetriableError } from '../../../data/errors.ts';
import type { Flat, Position, SourceRecord } from '../../../data/record.ts';
import { compilePatterns, nameFilter } from '../../sql/name-patterns.ts';
import type { ChangeEvents, SnapshotMarker } from './change-events.ts';
import type { Row, TableMapping, TableName } from './table-mapping.ts';

export type SnapshotReader<Table, Cell> = {
  map(table: Table): Promise<TableMapping<Cell>> | TableMapping<Cell>;
  /** Reads a table in batches of bounded size. */
  rows(table: Table, mapping: TableMapping<Cell>): AsyncIterable<readonly Row<Cell>[]>;
  source(table: TableName, marker: SnapshotMarker): Struct;
  offset(isLast: boolean): Flat;
  /** Ends the transaction, whose locks must not wait for Kafka to take the last record. */
  end(): Promise<unknown>;
};

type PendingRow<Cell> = {
  readonly table: TableMapping<Cell>;
  readonly row: Row<Cell>;
  marker: SnapshotMarker;
};

/** Returns the error that makes the task take its snapshot again. */
export function alteredDuringSnapshot(
  { schema, name }: TableName,
  cause?: unknown,
): RetriableError {
  return new RetriableError(
    `${schema}.${name} was altered during the snapshot, which starts again`,
    { cause },
  );
}

/** Returns the tables to read, in the order of `table.include.list` and otherwise in the given order. */
export function chooseTables<Table extends TableName>(
  events: ChangeEvents,
  tables: readonly Table[],
): Table[] {
  const isWanted = nameFilter(events.config['snapshot.include.collection.list'], null);
  const order = compilePatterns(events.config['table.include.list']);
  const rank = ({ schema, name }: Table): number =>
    order.findIndex((it) => it.test(`${schema}.${name}`));
  return tables
    .filter((table) => events.captures(table) && isWanted(`${table.schema}.${table.name}`))
    .sort((a, b) => rank(a) - rank(b));
}

export async function* snapshotRecords<Table, Cell>(
  events: ChangeEvents,
  tables: readonly Table[],
  reader: SnapshotReader<Table, Cell>,
): AsyncGenerator<SourceRecord[]> {
  // Nearly all rows share their source block and position.
  let shared: (Omit<PendingRow<Cell>, 'row'> & { source: Struct; position: Position }) | null =
    null;
  const release = ({ table, row, marker }: PendingRow<Cell>): SourceRecord => {
    if (shared?.table !== table || shared.marker !== marker) {
      const position = { partition: events.partition, offset: reader.offset(marker === 'last') };
      shared = { table, marker, position, source: reader.source(table.definition, marker) };
    }
    return events.read(table, row, shared.source, shared.position);
  };
  const batchSize = events.config['max.batch.size'];
  // The latest row is held back until it is known whether it is the last one of its table, or of the snapshot.
  let held: PendingRow<Cell> | null = null;
  for (const listed of tables) {
    const table = await reader.map(listed);
    let marker: SnapshotMarker = listed === tables[0] ? 'first' : 'first_in_data_collection';
    for await (const rows of reader.rows(listed, table)) {
      for (let start = 0; start < rows.length; start += batchSize) {
        const records: SourceRecord[] = [];
        for (const row of rows.slice(start, start + batchSize)) {
          if (held !== null) records.push(release(held));
          held = { table, row, marker };
          marker = 'true';
        }
        yield records;
      }
    }
    if (held !== null && held.marker !== 'first') held.marker = 'last_in_data_collection';
  }
  await reader.end();
  if (held !== null) yield [release({ ...held, marker: 'last' })];
}
