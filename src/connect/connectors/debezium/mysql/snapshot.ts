/** Reads the definitions of the tables, their rows and the matching position in the binlog, all as of one moment. */
import { ConnectError, RetriableError } from '../../../data/errors.ts';
import type { Flat, SourceRecord } from '../../../data/record.ts';
import { errnoOf, type MysqlConnection } from '../../sql/mysql-connection.ts';
import { type SnapshotMarker, sourceRecord } from '../common/change-events.ts';
import { overrideOf } from '../common/settings.ts';
import {
  alteredDuringSnapshot,
  chooseTables,
  snapshotRecords,
} from '../common/snapshot-records.ts';
import type { Row, TableMapping, TableName } from '../common/table-mapping.ts';
import { DdlWatch } from './ddl-watch.ts';
import type { Cell } from './events/cells.ts';
import { type EventPlace, type MysqlEvents, SYSTEM_DATABASES } from './events/mysql-events.ts';
import { restoreCharacters } from './lost-characters.ts';
import { filePositionOf } from './offsets.ts';
import type { HistoryRecord } from './schema/history.ts';
import { quoteTable, type SchemaChange, ServerSchema } from './schema/server-schema.ts';
import type { Table } from './schema/table.ts';
import { quoteIdentifier } from './schema/tokens.ts';
import {
  findGtidsAt,
  findLogEnd,
  findVisiblePosition,
  type LogEnd,
  type OpenServer,
  type ServerFacts,
  textRows,
} from './server.ts';
import { readRows, selectOf } from './table-reader.ts';

const NOT_SYSTEM = `NOT IN (${SYSTEM_DATABASES.map((name) => `'${name}'`).join(', ')})`;
const TABLES = `SELECT table_schema, table_name FROM information_schema.tables
  WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema ${NOT_SYSTEM}`;
const DATABASES = `SELECT schema_name, default_character_set_name, default_collation_name FROM information_schema.schemata
  WHERE schema_name ${NOT_SYSTEM}`;
/** Error numbers: access denied, to a database, to a table, or for lack of a privilege. */
const DENIED = [1044, 1045, 1142, 1227];
/** Error numbers: an unknown column, an unknown table, and a table that was rebuilt after the transaction began. */
const ALTERED = [1054, 1146, 1412];
const LOCK_TIMEOUT = 1205;

export class Snapshot {
  readonly schema: ServerSchema;
  private readonly server: OpenServer;
  private readonly sql: MysqlConnection;
  private readonly facts: ServerFacts;
  private readonly events: MysqlEvents;
  /** The statements that recreate the definitions. Only the history gets those of databases without tables. */
  private readonly changes: { readonly change: SchemaChange; readonly isEvent: boolean }[] = [];
  private lock: MysqlConnection | null = null;
  /** Null if no stream follows the snapshot, which may then have no access to the binlog. */
  private watch: DdlWatch | null = null;

  constructor(server: OpenServer, events: MysqlEvents) {
    this.server = server;
    this.sql = server.sql;
    this.facts = server.facts;
    this.events = events;
    this.schema = new ServerSchema(server.facts);
  }

  /** Starts the transaction, reads the definitions, and returns the position from which the binlog continues them. */
  async begin(connect: () => Promise<MysqlConnection>): Promise<LogEnd> {
    const { sql, facts } = this;
    const mode = this.events.config['snapshot.locking.mode'];
    if (mode !== 'none') this.lock = await this.blockWrites(await connect());
    // Without a lock, a change between these two steps is both in the snapshot and in the stream.
    let end =
      facts.binlogProblem === null
        ? await findLogEnd(sql, facts)
        : { file: '', pos: 0, gtids: null };
    await sql.run('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ');
    await sql.run('START TRANSACTION WITH CONSISTENT SNAPSHOT');
    if (facts.isMariadb && facts.binlogProblem === null) {
      const position = await findVisiblePosition(sql);
      end = { ...position, gtids: await findGtidsAt(sql, position) };
    }
    await this.readDefinitions();
    if (this.events.config['snapshot.mode'] === 'initial_only') await this.blockAllDdl();
    else this.watch = new DdlWatch(this.server, this.schema, end);
    if (mode !== 'extended') this.lock?.close();
    return end;
  }

  historyRecords(start: Flat): HistoryRecord[] {
    return this.changes.map(({ change }) =>
      this.events.historyRecord(change, { ...start, snapshot: 'INITIAL' }),
    );
  }

  /** Only the last record has an offset that marks the snapshot as complete. */
  async *records(start: Flat, hasRows: boolean): AsyncGenerator<SourceRecord[]> {
    const { events } = this;
    const { config, partition } = events;
    const nowMs = events.environment.wallMs();
    const at: EventPlace = { ...filePositionOf(start), timeMicros: BigInt(nowMs) * 1000n };
    const offset = (isLast: boolean): Flat => ({
      ts_sec: Math.floor(nowMs / 1000),
      ...start,
      ...(!isLast && { snapshot: 'INITIAL' }),
    });
    const recordOf = (change: SchemaChange, marker: SnapshotMarker): SourceRecord => {
      const [key, value] = events.schemaChange(change, [change], at, marker);
      const position = { partition, offset: offset(marker === 'last') };
      return sourceRecord(config['topic.prefix'], key, value, events.headers, position, 0);
    };
    const changes = config['include.schema.changes']
      ? this.changes.filter((it) => it.isEvent).map((it) => it.change)
      : [];
    let last = changes.pop();
    while (changes.length > 0)
      yield changes.splice(0, config['max.batch.size']).map((it) => recordOf(it, 'true'));
    const tables = hasRows ? chooseTables(events, this.schema.tables) : [];
    const unread = new Set(tables.map((table) => this.schema.keyOf(table)));
    const batches = snapshotRecords(events, tables, {
      map: (table) => events.mapTable(table),
      rows: (table, mapping) => this.rows(table, mapping, unread),
      source: (table, marker) => events.source(table, at, marker),
      offset,
      end: () => this.end(),
    });
    for await (const records of batches) {
      if (last !== undefined) yield [recordOf(last, 'true')];
      last = undefined;
      yield records;
    }
    if (last !== undefined) yield [recordOf(last, 'last')];
  }

  async end(): Promise<void> {
    this.lock?.close();
    await this.sql.run('COMMIT');
  }

  /** The lock has a connection of its own, so that releasing it leaves the snapshot's transaction open. */
  private async blockWrites(lock: MysqlConnection): Promise<MysqlConnection> {
    const { events } = this;
    await this.limitLockWait(lock);
    try {
      await lock.run('FLUSH TABLES WITH READ LOCK').catch(async (error) => {
        // Hosted databases allow no global lock.
        if (!DENIED.includes(errnoOf(error)!)) throw error;
        const tables = (await this.listTables()).filter((table) => events.captures(table));
        if (tables.length > 0)
          await lock.run(`LOCK TABLES ${tables.map((it) => `${quoteTable(it)} READ`).join(', ')}`);
      });
      return lock;
    } catch (cause) {
      const isDenied = DENIED.includes(errnoOf(cause)!);
      if (!isDenied && errnoOf(cause) !== LOCK_TIMEOUT) throw cause;
      // Waiting for the lock again and again would block the application's writes each time.
      const reason = isDenied
        ? 'the user has neither RELOAD nor LOCK TABLES'
        : 'snapshot.lock.timeout.ms has passed';
      throw new ConnectError(
        `Cannot lock the tables for the snapshot: ${reason}. See snapshot.locking.mode.`,
        { cause },
      );
    }
  }

  private async listTables(): Promise<TableName[]> {
    const tables = (await textRows(this.sql, TABLES)).map(([schema, name]) => ({
      schema: schema!,
      name: name!,
    }));
    return tables.sort((a, b) => (`${a.schema}.${a.name}` < `${b.schema}.${b.name}` ? -1 : 1));
  }

  private async readDefinitions(): Promise<void> {
    const { sql, events, facts } = this;
    const tables = (await this.listTables()).filter((table) => events.recordsTable(table));
    this.apply(
      `SET character_set_server=${facts.charset}, collation_server=${facts.collation}`,
      '',
    );
    for (const table of tables)
      this.apply(`DROP TABLE IF EXISTS ${quoteTable(table)}`, table.schema);
    const databases = (await textRows(sql, DATABASES)).filter(([name]) =>
      events.recordsDatabase(name!),
    );
    for (const [name = '', charset, collation] of databases.sort(([a], [b]) =>
      a! < b! ? -1 : 1,
    )) {
      const own = tables.filter((table) => table.schema === name);
      const quoted = quoteIdentifier(name);
      for (const ddl of [
        `DROP DATABASE IF EXISTS ${quoted}`,
        `CREATE DATABASE ${quoted} CHARSET ${charset} COLLATE ${collation}`,
        `USE ${quoted}`,
      ])
        this.apply(ddl, name, own.length > 0);
      for (const table of own) {
        const ddl = await this.readDefinition(table).catch((error) => {
          if (error instanceof RetriableError || events.captures(table)) throw error;
          return null;
        });
        if (ddl !== null) this.apply(ddl, name);
      }
    }
  }

  private async readDefinition(id: TableName): Promise<string> {
    const ddl = (await textRows(this.sql, `SHOW CREATE TABLE ${quoteTable(id)}`))[0]![1]!;
    if (!ddl.includes('?')) return ddl;
    const printed = new ServerSchema(this.facts);
    printed.apply(ddl, id.schema);
    const table = printed.find(id);
    if (typeof table !== 'object') return ddl;
    return restoreCharacters(this.sql, table, ddl, this.facts.isMariadb);
  }

  private apply(ddl: string, database: string, isEvent: boolean = true): void {
    const { changes, failure } = this.schema.apply(ddl, database);
    for (const change of changes) this.changes.push({ change, isEvent });
    if (failure === undefined) return;
    if (failure.tables?.some((table) => this.events.captures(table)) !== false)
      throw new ConnectError(
        `Cannot interpret the definition of a captured table, because ${failure.reason}: ${ddl}`,
      );
    this.changes.push({ change: { type: 'DATABASE', database, ddl }, isEvent: false });
  }

  private async limitLockWait(connection: MysqlConnection): Promise<void> {
    const seconds = Math.max(Math.ceil(this.events.config['snapshot.lock.timeout.ms'] / 1000), 1);
    await connection.run(`SET lock_wait_timeout = ${seconds}`);
  }

  /** The wait has a limit, because it can be behind DDL that itself waits for the snapshot's table locks. */
  private async blockAllDdl(): Promise<void> {
    await this.limitLockWait(this.sql);
    for (const table of chooseTables(this.events, this.schema.tables)) await this.blockDdl(table);
  }

  /** The transaction holds the metadata lock of each table that it has read, until it ends. */
  private async blockDdl(table: Table): Promise<void> {
    await this.sql.run(`SELECT 1 FROM ${quoteTable(table)} LIMIT 0`).catch((cause) => {
      throw ALTERED.includes(errnoOf(cause)!) ? alteredDuringSnapshot(table, cause) : cause;
    });
  }

  /** `unread` has the keys of this table and the following ones. */
  private async *rows(
    table: Table,
    mapping: TableMapping<Cell>,
    unread: Set<string>,
  ): AsyncGenerator<Row<Cell>[]> {
    if (this.watch !== null) {
      await this.blockDdl(table);
      const changed = (await this.watch.findChangedTables()).find((it) =>
        unread.has(this.schema.keyOf(it)),
      );
      if (changed !== undefined) throw alteredDuringSnapshot(changed);
      unread.delete(this.schema.keyOf(table));
    }
    const override = overrideOf(this.events.config, mapping.id);
    try {
      yield* readRows(this.sql, table, override ?? selectOf(table, mapping));
    } catch (cause) {
      if (override !== null || !ALTERED.includes(errnoOf(cause)!)) throw cause;
      throw alteredDuringSnapshot(table, cause);
    }
  }
}
