/** Turns the events of the binlog into records, and keeps the tables' definitions in step with it. It does no I/O. */
import { ConnectError } from '../../../../data/errors.ts';
import type { Flat, Position } from '../../../../data/record.ts';
import { type Origin, StreamRecords } from '../../common/stream-records.ts';
import type { TableMapping, TableName } from '../../common/table-mapping.ts';
import { TypeCode } from '../binlog/column-codes.ts';
import type { BinlogEvent, Query, Rows, TableMap } from '../binlog/events.ts';
import { Reader } from '../binlog/reader.ts';
import { RowDecoder } from '../binlog/row-decoder.ts';
import { describeTable, type LoggedTable } from '../binlog/row-metadata.ts';
import type { Charsets } from '../charsets.ts';
import type { HistoryRecord } from '../schema/history.ts';
import type { Effect, Outcome, SchemaChange, ServerSchema } from '../schema/server-schema.ts';
import type { Table } from '../schema/table.ts';
import type { BinlogPosition } from './binlog-position.ts';
import type { Cell } from './cells.ts';
import type { MysqlEvents } from './mysql-events.ts';

type MappedTable = { readonly decoder: RowDecoder; readonly mapping: TableMapping<Cell> };

const { LONGLONG, TINY } = TypeCode;
/** MariaDB logs a sequence as a table with these columns. */
const SEQUENCE_TYPES = Buffer.of(...new Array(6).fill(LONGLONG), TINY, LONGLONG);
const QUOTED_LENGTH_MAX = 2000;

export class BinlogEvents {
  readonly records: StreamRecords<Cell>;
  readonly at: BinlogPosition;
  readonly schema: ServerSchema;
  /** The new records of the schema history. They must be written before `records` are emitted. */
  readonly history: HistoryRecord[] = [];
  private readonly events: MysqlEvents;
  readonly charsets: Charsets;
  /** The tables of the current transaction by their numbers. Null stands for one that is not captured. */
  private readonly tables = new Map<number, MappedTable | null>();
  private readonly decoders = new WeakMap<Table, MappedTable>();
  private readonly isCaptured = new Map<string, boolean>();
  /** The databases that are not captured, and whose writes in the statement format have caused a warning. */
  private readonly warnedDatabases = new Set<string | undefined>();
  private isHalted = false;

  constructor(
    events: MysqlEvents,
    schema: ServerSchema,
    charsets: Charsets,
    at: BinlogPosition,
    start: Flat,
  ) {
    this.events = events;
    this.schema = schema;
    this.charsets = charsets;
    this.at = at;
    const origin: Origin = {
      source: (table) => events.source(table, at.place),
      transactionId: () => at.transactionId,
    };
    this.records = new StreamRecords(events, origin, start);
  }

  /** Returns a character set that must be added to `charsets` before an event is applied. */
  findMissingCharset({ body }: BinlogEvent): string | undefined {
    const { charsets } = this;
    const isMissing = (name: string | null | undefined): name is string =>
      name != null && !charsets.has(name);
    if (body.type === 'QUERY') return [charsets.ofCollation(body.clientCollation)].find(isMissing);
    if (body.type !== 'TABLE_MAP' || !this.captures(body)) return undefined;
    const table = this.schema.find(body);
    if (typeof table !== 'object' || this.decoders.get(table)?.decoder.fits(body)) return undefined;
    const logged = describeTable(body, this.schema.isMariadb).columns;
    return [
      ...table.columns.map((column) => column.charsetName),
      ...logged.map((column) => charsets.ofCollation(column.collation ?? null)),
    ].find(isMissing);
  }

  apply(event: BinlogEvent): void {
    const { body } = event;
    this.at.advance(event);
    if (body.type === 'ROWS') this.addRows(body);
    else if (body.type === 'TABLE_MAP') this.tables.set(body.tableId, this.mapTable(body));
    else if (body.type === 'QUERY') this.addQuery(body);
    else if (body.type === 'COMMIT') this.commit();
    else if (body.type === 'GTID' && body.begins) this.begin(null);
    else if (body.type === 'STATEMENT_TEXT' && this.events.config['include.query'])
      this.at.place.query = body.sql;
  }

  /** Keeps `currentPosition` from passing an event that has failed. */
  halt(): void {
    this.isHalted = true;
  }

  /** Returns the position for a record that no event has caused. */
  currentPosition(): Position {
    if (this.at.isSettled && !this.isHalted) this.records.complete(this.at.offset());
    return this.records.position;
  }

  private begin(threadId: number | null): void {
    this.at.begin(threadId);
    this.records.addBoundary('BEGIN', this.at.place.timeMicros);
    this.finishEvent();
  }

  private commit(): void {
    const { at, records } = this;
    if (at.isInTransaction) records.addBoundary('END', at.place.timeMicros);
    at.commit();
    this.tables.clear();
    this.finishEvent();
  }

  private finishEvent(): void {
    const { at, records } = this;
    if (at.wasEmitted()) records.discard();
    else if (records.hasPending) records.complete(at.offset());
  }

  private captures(map: TableMap): boolean {
    const id = `${map.schema}.${map.name}`;
    if (!this.isCaptured.has(id)) this.isCaptured.set(id, this.events.captures(map));
    return this.isCaptured.get(id)!;
  }

  private mapTable(map: TableMap): MappedTable | null {
    if (!this.captures(map)) return null;
    const table = this.schema.find(map);
    if (table === undefined && map.columnTypes.equals(SEQUENCE_TYPES)) return null;
    if (typeof table !== 'object') {
      throw new ConnectError(
        `The definition of ${map.schema}.${map.name} is unknown, because ${table ?? 'the schema history lacks it'}. ` +
          "Exclude the table, or reset the connector's offsets to take a new snapshot.",
      );
    }
    const known = this.decoders.get(table);
    if (known?.decoder.fits(map)) return known;
    const logged = describeTable(map, this.schema.isMariadb);
    const mapped = {
      decoder: new RowDecoder(table, map, logged, this.charsets),
      mapping: this.events.mapTable(table),
    };
    this.checkKey(table, logged);
    this.decoders.set(table, mapped);
    return mapped;
  }

  /** This is no failure, because the server may choose another unique key of a table that has no primary key. */
  private checkKey({ schema, name, columns, keyNames }: Table, logged: LoggedTable): void {
    const names = logged.key.map((it) => columns[logged.columns.indexOf(it)]!.name);
    if (keyNames.length === 0 || names.every((it) => keyNames.includes(it))) return;
    this.events.warnOnce(
      `the table ${schema}.${name} has the key (${names.join(', ')}) in the binlog, and (${keyNames.join(', ')}) in the ` +
        'schema history. If the latter is no longer unique, different rows get the same record key.',
    );
  }

  private addRows({ op, tableId, present, rows }: Rows): void {
    const { at, records } = this;
    const table = this.tables.get(tableId);
    if (table === null) return;
    if (table === undefined)
      throw new ConnectError(
        `The offset ${at.place.file}:${at.place.pos} is not at the start of a transaction`,
      );
    const { decoder, mapping } = table;
    if (op === 'partial')
      throw new ConnectError(
        `An update of ${mapping.id} has only parts of its JSON values, because of binlog_row_value_options`,
      );
    const counts = present.map((bitmap) => decoder.countPresent(bitmap, mapping));
    const reader = new Reader(rows);
    for (let index = 0; reader.remaining > 0; index++) {
      at.place.row = index;
      const row = decoder.read(reader, present[0]!, counts[0]!);
      if (op === 'c') records.addWrite(mapping, op, null, row);
      else if (op === 'd') records.addDelete(mapping, row);
      else records.addWrite(mapping, op, row, decoder.read(reader, present[1]!, counts[1]!));
      if (at.wasEmitted(index)) records.discard();
      else if (records.hasPending) records.complete(at.offset(index + 1));
    }
  }

  private addQuery(query: Query): void {
    const { at, charsets } = this;
    const decode = charsets.decoder(charsets.ofCollation(query.clientCollation) ?? 'utf8mb4');
    const sql = decode(query.sql, 0, query.sql.length).trim();
    if (sql === 'BEGIN' || sql.startsWith('XA START')) {
      this.begin(query.threadId);
      return;
    }
    if (/^(XA )?ROLLBACK/.test(sql))
      this.events.environment.warn(
        `the binlog has "${sql}" at ${at.place.file}:${at.place.pos}; changes that it undoes have been emitted`,
      );
    else if (sql !== 'COMMIT' && !sql.startsWith('XA ') && !at.isTentative)
      this.addStatement(sql, query);
    if (sql === 'COMMIT' || sql === 'ROLLBACK' || !at.isInTransaction) this.commit();
    else this.finishEvent();
  }

  private addStatement(sql: string, query: Query): void {
    const { at, events, records, schema } = this;
    const position = at.offset();
    // Debezium gives the time of a statement in whole milliseconds.
    const { timeMicros } = at.place;
    at.place.timeMicros -= timeMicros % 1000n;
    this.isCaptured.clear();
    this.adoptSession(query, position);
    const { changes, effects = [], failure } = schema.apply(sql, query.database);
    this.reportEffects(effects);
    if (failure !== undefined) this.reportFailure(sql, query.database, failure, position);
    for (const change of changes) {
      if (change.type === 'TRUNCATE') {
        const table = schema.find(change.id);
        if (typeof table === 'object' && events.captures(table))
          records.addTruncation(events.mapTable(table));
      } else if (events.records(change)) {
        this.history.push(events.historyRecord(change, position));
        if (!events.config['include.schema.changes']) continue;
        const [key, value] = events.schemaChange(change, changes, at.place, null);
        records.add(events.config['topic.prefix'], key, value, events.headers, 0);
      }
    }
    at.place.timeMicros = timeMicros;
  }

  /** Warns of each captured table whose topic no longer follows from its rows. A swap causes one warning. */
  private reportEffects(effects: readonly Effect[]): void {
    const { events, schema } = this;
    const { file, pos } = this.at.place;
    const latest = new Map(effects.map((it) => [schema.keyOf(it.id), it]));
    for (const effect of latest.values()) {
      const text = events.captures(effect.id) ? consequenceOf(effect) : null;
      if (text !== null)
        events.environment.warn(
          `at ${file}:${pos}, the table ${effect.id.schema}.${effect.id.name} ${text}`,
        );
    }
  }

  /** The history gets a SET statement for each property of a session that changes the meaning of the next statement. */
  private adoptSession({ serverCollation, hasBackslashEscapes }: Query, position: Flat): void {
    const { session } = this.schema;
    const charset = this.charsets.ofCollation(serverCollation) ?? session.charset;
    const assignments = [
      ...(charset === session.charset ? [] : [`character_set_server=${charset}`]),
      ...(hasBackslashEscapes === session.hasBackslashEscapes
        ? []
        : [`sql_mode='${hasBackslashEscapes ? '' : 'NO_BACKSLASH_ESCAPES'}'`]),
    ];
    if (assignments.length === 0) return;
    const { changes } = this.schema.apply(`SET ${assignments.join(', ')}`, '');
    this.history.push(this.events.historyRecord(changes[0]!, position));
  }

  /** A statement about another table is recorded, so that the table's definition is unknown after a restart too. */
  private reportFailure(
    sql: string,
    database: string,
    failure: NonNullable<Outcome['failure']>,
    position: Flat,
  ): void {
    const { events } = this;
    const { file, pos } = this.at.place;
    const { reason, tables, changesRows } = failure;
    // The connector knows neither views nor triggers, so a write to any table beside a captured one counts.
    const isAffected = (table: TableName): boolean =>
      events.captures(table) ||
      (changesRows === true &&
        this.schema.tablesOf(table.schema).some((it) => events.captures(it)));
    const quoted = sql.length > QUOTED_LENGTH_MAX ? `${sql.slice(0, QUOTED_LENGTH_MAX)}...` : sql;
    const message = `Cannot interpret the statement at ${file}:${pos}, because ${reason}: ${quoted}`;
    if (tables === null || tables.some(isAffected)) {
      if (!events.config['schema.history.internal.skip.unparseable.ddl'])
        throw new ConnectError(message);
      events.environment.warn(message);
    } else if (changesRows && !this.warnedDatabases.has(tables[0]?.schema)) {
      this.warnedDatabases.add(tables[0]?.schema);
      events.environment.warn(
        `${message}. Its database has no captured table, but changes that such statements make to a captured table ` +
          'through a view, a trigger or a function are missed.',
      );
    }
    const change: SchemaChange = { type: 'DATABASE', database, ddl: sql };
    if (!changesRows && tables?.some((table) => events.recordsTable(table)))
      this.history.push(events.historyRecord(change, position));
  }
}

/** Returns null for an effect that the events report, or that leaves the rows in place. */
function consequenceOf(effect: Effect): string | null {
  const other = 'other' in effect ? `${effect.other.schema}.${effect.other.name}` : '';
  const remain = 'Its topic has no delete events for its rows.';
  const remedy = 'An incremental snapshot captures its present rows.';
  switch (effect.kind) {
    case 'dropped':
      return `was dropped. ${remain}`;
    case 'renamed':
      return `was renamed to ${other}. ${remain}`;
    case 'replaced':
      return (
        `has taken the rows of ${other}, without change events. Unless these are its former rows, as after an ` +
        `online schema change, its topic now differs from it. ${remedy}`
      );
    case 'moved':
      return `has gained or lost rows through ALTER TABLE, without change events. ${remedy}`;
    default:
      return null;
  }
}
