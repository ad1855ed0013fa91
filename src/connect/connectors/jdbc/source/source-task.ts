/** Runs the query of each table in turn, and streams its rows through a cursor. */
import { isDeepStrictEqual } from 'node:util';
import { nowMs } from '../../../../platform/real-time.ts';
import { sleep } from '../../../../platform/timers.ts';
import { NULL_DATA } from '../../../data/data.ts';
import { RetriableError } from '../../../data/errors.ts';
import type { SourceContext, SourceTask } from '../../../data/plugin.ts';
import type { Flat, Header, SourceRecord } from '../../../data/record.ts';
import { RetryLimit, TableError, UNLIMITED_RETRIES } from '../../sql/failures.ts';
import { fromMicros, fromMillis, type SecondsAndMicros, toMicros } from '../../sql/temporal.ts';
import { TimeZone } from '../../time-zone.ts';
import { type Connection, redacted } from '../databases/connection.ts';
import type { Cursor, Database, Row } from '../databases/database.ts';
import {
  checkOffset,
  findOffsetColumns,
  IncrementalQuery,
  timestampOffset,
} from './incremental-query.ts';
import { checksumOf } from './row-checksum.ts';
import { mapRows, type RowMapping, readInstant } from './row-mapping.ts';
import { queryOf, type SourceConfig } from './source-config.ts';
import { customQuerySource, type QuerySource, TableSelection } from './tables.ts';

const NO_HEADERS: readonly Header[] = [];

type QuerySourceState = {
  readonly feed: QuerySource;
  readonly query: IncrementalQuery;
  /** The offset of the last record that was read. The next query continues after it. */
  offset: Flat | null;
  dueMs: number;
  /** When `warnOfChangedRow` looks at the table again. */
  rowCheckDueMs: number;
  mapping: RowMapping | null;
};

type Scan = {
  readonly state: QuerySourceState;
  readonly cursor: Cursor;
  readonly offsetOf: (row: Row) => Flat | null;
  /** The last fetched row. Its offset can depend on the next row, and the query must end before its last record. */
  held: readonly Row[];
};

export class JdbcSourceTask implements SourceTask {
  private readonly config: SourceConfig;
  private readonly connection: Connection;
  private readonly context: SourceContext;
  private readonly zone: TimeZone;
  private readonly usesTimestamps: boolean;
  private readonly retries: RetryLimit;
  private states = new Map<string, QuerySourceState>();
  private discoveryDueMs = 0;
  private scan: Scan | null = null;
  private ready: SourceRecord[] = [];

  constructor(config: SourceConfig, connection: Connection, context: SourceContext) {
    this.config = config;
    this.connection = connection;
    this.context = context;
    this.zone = new TimeZone(config['db.timezone']);
    this.usesTimestamps = config.mode.includes('timestamp');
    const attempts = config['query.retry.attempts'];
    const limit = { setting: 'query.retry.attempts', retries: attempts - 1, delayMs: 0 };
    this.retries = new RetryLimit(attempts > 0 ? limit : UNLIMITED_RETRIES, context.signal);
  }

  async poll(): Promise<SourceRecord[]> {
    const { signal } = this.context;
    try {
      if (this.ready.length === 0) {
        if (this.scan === null) await sleep(this.nextDueMs() - nowMs(), signal);
        this.ready = await this.connection.use((database) => this.fetch(database));
        this.retries.reset();
      }
    } catch (error) {
      this.scan = null;
      if (signal.aborted) return [];
      const shown = this.config['query.masked'] ? redacted(error as Error, 'query.masked') : error;
      if (shown instanceof RetriableError) return this.retries.retry(shown);
      if (!(shown instanceof TableError && (await this.forgetDroppedTables()))) throw shown;
    }
    return this.ready.splice(0, this.config['batch.max.rows']);
  }

  async close(): Promise<void> {
    this.connection.close();
  }

  /** Lists the tables again after a query failed. Returns whether one of them has disappeared. */
  private async forgetDroppedTables(): Promise<boolean> {
    const before = [...this.states.keys()];
    await this.connection.use((database) => this.discover(database));
    return before.some((select) => !this.states.has(select));
  }

  private nextDueMs(): number {
    let dueMs = this.discoveryDueMs;
    for (const state of this.states.values()) dueMs = Math.min(dueMs, state.dueMs);
    return Math.max(dueMs, nowMs());
  }

  private async fetch(database: Database): Promise<SourceRecord[]> {
    if (this.scan === null && nowMs() >= this.discoveryDueMs) await this.discover(database);
    // Each table is tried at most once, so that the task can stop, however short the poll interval is.
    for (let left = this.states.size; left > 0; left--) {
      this.scan ??= await this.startScan(database);
      if (this.scan === null) break;
      while (this.scan !== null) {
        const records = await this.continueScan(this.scan);
        if (records.length > 0) return records;
      }
    }
    return [];
  }

  private async discover(database: Database): Promise<void> {
    const { config, connection } = this;
    const { dialect } = connection;
    const feeds = queryOf(config) ? [customQuerySource(config)] : await this.findTables(database);
    const states = new Map<string, QuerySourceState>();
    for (const feed of feeds) {
      let state = this.states.get(feed.select);
      if (state === undefined) {
        const columns = await findOffsetColumns(feed, config, database, dialect);
        const query = new IncrementalQuery(feed, columns, config, dialect, this.zone);
        const offset = await this.firstOffset(database, feed);
        state = { feed, query, offset, dueMs: 0, rowCheckDueMs: 0, mapping: null };
      }
      states.set(feed.select, state);
    }
    this.states = states;
    this.discoveryDueMs = nowMs() + config['table.poll.interval.ms'];
  }

  private async findTables(database: Database): Promise<QuerySource[]> {
    const { taskId, log } = this.context;
    const selection = new TableSelection(this.config, this.connection.address);
    const all = await database.tables();
    const tables = selection.choose(all);
    const isFirst = this.discoveryDueMs === 0;
    if (tables.length === 0) {
      log.warn(
        "No table matches the connector's settings yet. Check its table lists, table.types and the user's privileges.",
      );
    }
    if (isFirst && taskId === 0) {
      for (const [setting, entry] of selection.unmatched(all, tables))
        log.warn(`${setting} has ${entry}, which matches no table yet`);
    }
    return tables
      .filter((it) => selection.isOfTask(it, taskId))
      .map((it) => selection.sourceOf(it));
  }

  private async firstOffset(database: Database, feed: QuerySource): Promise<Flat | null> {
    if (this.config.mode === 'bulk') return null;
    for (const partition of feed.partitions) {
      const offset = await this.context.offset(partition);
      if (offset === null) continue;
      checkOffset(offset);
      return offset;
    }
    const initial = this.config['timestamp.initial'];
    if (initial === null || !this.usesTimestamps) return null;
    return timestampOffset(
      initial === -1 ? await this.databaseTime(database) : fromMillis(initial),
    );
  }

  private async databaseTime(database: Database): Promise<SecondsAndMicros> {
    const cursor = await database.query({ sql: this.connection.dialect.now, values: [] });
    const [row] = await cursor.read();
    // The connection is free only at the end of the result.
    await cursor.read();
    return readInstant(row![0]!, this.zone);
  }

  /** Starts the query that has been due for the longest time. Returns null if none is due. */
  private async startScan(database: Database): Promise<Scan | null> {
    let state: QuerySourceState | undefined;
    for (const each of this.states.values())
      if (each.dueMs <= (state?.dueMs ?? nowMs())) state = each;
    if (state === undefined) return null;
    const { feed } = state;
    await this.warnOfChangedRow(database, state);
    const now = this.usesTimestamps ? await this.databaseTime(database) : fromMillis(0);
    const end = fromMicros(
      toMicros(now) - BigInt(this.config['timestamp.delay.interval.ms']) * 1000n,
    );
    const cursor = await database.query(state.query.statement(state.offset, end));

    // Converters cache by the schema's identity, so unchanged columns keep their mapping.
    if (!isDeepStrictEqual(cursor.columns, state.mapping?.columns)) {
      this.warnOfSkippedColumns(feed, cursor);
      state.mapping = mapRows(cursor.columns, feed.table?.name, this.config, this.zone);
    }
    return { state, cursor, offsetOf: state.query.offsetReader(cursor.columns), held: [] };
  }

  /** Reads the row of the offset again. A change is only a warning, because an UPDATE or a DELETE causes it too. */
  private async warnOfChangedRow(database: Database, state: QuerySourceState): Promise<void> {
    const { query, offset, feed } = state;
    if (!query.tracksRow || offset?.['incrementing'] == null || nowMs() < state.rowCheckDueMs)
      return;
    const cursor = await database.query(query.rowStatement(offset));
    const [row] = await cursor.read();
    if (row !== undefined) await cursor.read();
    state.rowCheckDueMs = nowMs() + this.config['table.poll.interval.ms'];
    // A table whose rows are deleted after they were read has none up to the offset.
    if (row === undefined) return;
    const id = BigInt(offset['incrementing']);
    const isSameId = query.offsetReader(cursor.columns)(row)!['incrementing'] === id;
    if (isSameId && (offset['checksum'] ?? checksumOf(row)) === checksumOf(row)) return;
    state.rowCheckDueMs = Infinity;
    this.context.log.warn(
      `the row ${id} of the table ${feed.table!.name} ${isSameId ? 'has changed' : 'was deleted'} after it was read. ` +
        "If the table was recreated, truncated or restored, its rows up to that id are not read: reset the connector's offsets",
    );
  }

  private warnOfSkippedColumns(feed: QuerySource, { columns }: Cursor): void {
    const names = columns.filter(({ type }) => type === null).map(({ name }) => name);
    if (names.length === 0) return;
    this.context.log.warn(
      `skipping columns of unsupported types in ${feed.table?.name ?? 'the query'}: ${names.join(', ')}`,
    );
  }

  private async continueScan(scan: Scan): Promise<SourceRecord[]> {
    const { state, cursor } = scan;
    const fetched = await cursor.read();
    const isLast = fetched.length === 0;
    const rows = [...scan.held, ...fetched];
    const offsets = rows.map(scan.offsetOf);
    scan.held = isLast ? [] : rows.splice(-1);

    const { topic, partitions } = state.feed;
    const { schema, toStruct } = state.mapping!;
    const isUnique = this.config.mode !== 'timestamp';
    let { offset } = state;
    const records = rows.map((row, index): SourceRecord => {
      // Several rows can share a timestamp. Only the last of them may store it, or a restart would skip the others.
      if (isUnique || !isSameTime(offsets[index]!, offsets[index + 1])) offset = offsets[index]!;
      if (state.query.tracksRow && index === rows.length - 1)
        offset = { ...offset, checksum: checksumOf(row) };
      const position = {
        partition: partitions[0],
        offset: offset ?? (isUnique ? null : NOTHING_READ),
      };
      const value = { schema, value: toStruct(row) };
      return {
        topic,
        partition: null,
        timestamp: null,
        key: NULL_DATA,
        value,
        headers: NO_HEADERS,
        position,
      };
    });
    state.offset = offset;
    if (isLast) {
      state.dueMs = nowMs() + this.config['poll.interval.ms'];
      this.scan = null;
    }
    return records;
  }
}

const NOTHING_READ = timestampOffset(fromMillis(0));

function isSameTime(a: Flat, b: Flat | null | undefined): boolean {
  return a['timestamp'] === b?.['timestamp'] && a['timestamp_nanos'] === b?.['timestamp_nanos'];
}
