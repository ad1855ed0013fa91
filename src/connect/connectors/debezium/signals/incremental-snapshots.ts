/**
 * Handles signals, and reads the tables that they request in chunks, between the batches of the change stream.
 *
 * A row of a chunk must not be emitted after a newer change of that row. So a chunk is read only when every emitted change
 * is visible to queries. It is then held back until the stream has passed the end of the log as of the query, and loses
 * each row for which the stream emits a change meanwhile (the DBLog algorithm). Debezium marks that window with rows in the
 * signal table. Here the log's positions mark it, as in Debezium's `read.only` mode.
 */
import type { BrokerLogger } from '../../../../base/logger.ts';
import type { Struct } from '../../../data/data.ts';
import { ConnectError, RetriableError } from '../../../data/errors.ts';
import type { Flat, Position, SourceRecord } from '../../../data/record.ts';
import type { ChangeEvents } from '../common/change-events.ts';
import type { RowObserver } from '../common/stream-records.ts';
import type { Row, TableMapping, TableName } from '../common/table-mapping.ts';
import { type Chunk, type ChunkTable, readChunk } from './chunk.ts';
import { type Progress, progressEntries, readProgress, type SnapshotRequest } from './progress.ts';
import { parseData, parseSignal, type RawSignal, SignalError } from './signal.ts';
import { SignalTopic } from './signal-topic.ts';

/** What an incremental snapshot needs of a database and its change stream. */
export type ChunkSource<Cell> = {
  capturedTableIds(): Promise<string[]>;
  /** Returns null unless the table exists and is captured. */
  describe(tableId: string): Promise<ChunkTable<Cell> | null>;
  /** Returns false if the table has been altered since `describe`. */
  isCurrent(table: ChunkTable<Cell>): Promise<boolean>;
  /** Returns whether queries see every change that the stream has emitted. A log can be ahead of its database. */
  seesEmittedChanges(): Promise<boolean>;
  /** Returns a function that says whether the stream is between two transactions, and past the present end of the log. */
  markEndOfLog(): Promise<() => boolean>;
  source(table: TableName): Struct;
};

type Window<Cell> = {
  readonly request: SnapshotRequest;
  readonly table: ChunkTable<Cell>;
  /** An error counts only if no statement that precedes it in the log has altered the table. */
  readonly chunk: Chunk<Cell> | ConnectError;
  readonly rows: Map<string, Row<Cell>>;
  readonly isOver: () => boolean;
};

/** How long the stream may wait for changes while a chunk waits for the stream, or for the database. */
const WINDOW_POLL_MS = 20;

export class IncrementalSnapshots<Cell> implements RowObserver<Cell> {
  private readonly events: ChangeEvents;
  private readonly database: ChunkSource<Cell>;
  private readonly log: BrokerLogger;
  private readonly topic: SignalTopic | null;
  private readonly signals: RawSignal[] = [];
  private progress: Progress;
  private entries: Flat;
  private window: Window<Cell> | null = null;
  private isWaiting = false;
  /** The size of the next chunk, which shrinks for wide rows. */
  private limit: number;

  /** Returns null if the connector has no channel for signals. */
  static open<Cell>(
    events: ChangeEvents,
    database: () => ChunkSource<Cell>,
    offset: Flat,
    log: BrokerLogger,
  ): IncrementalSnapshots<Cell> | null {
    const { 'signal.data.collection': table, 'signal.enabled.channels': channels } = events.config;
    return table || channels.includes('kafka')
      ? new IncrementalSnapshots(events, database(), offset, log)
      : null;
  }

  private constructor(
    events: ChangeEvents,
    database: ChunkSource<Cell>,
    offset: Flat,
    log: BrokerLogger,
  ) {
    const { config, environment } = events;
    this.events = events;
    this.database = database;
    this.log = log;
    this.progress = readProgress(offset);
    this.entries = progressEntries(this.progress);
    this.limit = config['incremental.snapshot.chunk.size'];
    const hasTopic = config['signal.enabled.channels'].includes('kafka');
    this.topic = hasTopic
      ? new SignalTopic(config, this.progress.topicOffset, environment.warn)
      : null;
  }

  /** How long the stream may wait for changes before `advance` is due. */
  get waitMs(): number {
    if (this.progress.queue.length === 0 || this.progress.isPaused) return Infinity;
    return this.isWaiting ? WINDOW_POLL_MS : 0;
  }

  inserted(table: TableMapping<Cell>, [id, type, data]: Row<Cell>): void {
    if (
      this.events.isSignalTable(table.definition) &&
      this.events.config['signal.enabled.channels'].includes('source')
    )
      this.signals.push({ id: String(id), type: String(type), data });
  }

  emitted(table: TableMapping<Cell>, row: Row<Cell> | null): void {
    const { window } = this;
    if (window?.request.tableId !== table.id || window.chunk instanceof Error) return;
    if (row === null) window.rows.clear();
    else {
      const { columnNames } = window.table.mapping;
      const indexes = window.chunk.identity.map((index) =>
        table.columnNames.indexOf(columnNames[index]!),
      );
      window.rows.delete(identityOf(row, indexes));
    }
  }

  /** Adds the state of the snapshots to an offset of the stream. */
  withProgress({ partition, offset }: Position): Position {
    return { partition, offset: { ...offset, ...this.entries } };
  }

  /**
   * Handles the signals among the stream's latest records, and returns those records followed by the next chunk, if it is
   * due. Their offsets include the effect of these signals, which has no further effect if they are read again.
   */
  async advance(records: SourceRecord[], position: () => Position): Promise<SourceRecord[]> {
    for (const signal of this.signals.splice(0)) await this.handle(() => signal);
    for (const { offset, text } of this.topic?.take() ?? []) {
      await this.handle(() => {
        const { id = `at offset ${offset}`, type, data } = parseData(text);
        return { id: String(id), type: String(type), data };
      });
      this.update({ topicOffset: offset + 1 });
    }
    const { queue, topicOffset, isPaused } = this.progress;
    if (queue.length === 0 && topicOffset === null && !isPaused) return records;
    const output = records.map((record) => ({
      ...record,
      position: this.withProgress(record.position),
    }));
    if (this.window?.request !== queue[0] || isPaused) this.window = null;
    if (queue.length === 0 || isPaused) return output;
    this.window ??= await this.openWindow(queue[0]!);
    this.isWaiting = this.window?.isOver() !== true;
    return this.isWaiting
      ? output
      : output.concat(await this.closeWindow(this.window!, position()));
  }

  close(): void {
    this.topic?.close();
  }

  private async handle(read: () => RawSignal): Promise<void> {
    let subject = 'a signal';
    try {
      const raw = read();
      subject = `the signal ${raw.id}`;
      const signal = parseSignal(raw);
      const { queue } = this.progress;
      if (signal.type === 'log') this.log.info(`${subject}: ${signal.message}`);
      else if (signal.type === 'pause-snapshot') this.update({ isPaused: queue.length > 0 });
      else if (signal.type === 'resume-snapshot') this.update({ isPaused: false });
      else if (signal.type === 'stop-snapshot')
        this.setQueue(queue.filter((it) => !signal.matches(it.tableId)));
      else if (signal.type === 'execute-snapshot') {
        const ids = (await this.database.capturedTableIds()).filter(signal.matches);
        if (ids.length === 0) throw new SignalError('it matches no captured table');
        const added = ids
          .filter((id) => !queue.some((it) => it.tableId === id && it.signalId === raw.id))
          .map((id) => ({
            tableId: id,
            filter: signal.filterOf(id),
            surrogateKey: signal.surrogateKey,
            signalId: raw.id,
          }));
        this.setQueue([...queue, ...added]);
      }
    } catch (error) {
      if (!(error instanceof SignalError)) throw error;
      this.log.warn(`ignoring ${subject}, because ${error.message}`);
    }
  }

  private async openWindow(request: SnapshotRequest): Promise<Window<Cell> | null> {
    const { database } = this;
    if (!(await database.seesEmittedChanges())) return null;
    const table = await database.describe(request.tableId);
    if (table === null) {
      this.abandon(request, 'it does not exist, or is not captured');
      return null;
    }
    const chunk = await readChunk(table, request, this.progress.cursor, this.limit).catch(
      (error: unknown) => {
        if (error instanceof RetriableError || !(error instanceof ConnectError)) throw error;
        return error;
      },
    );
    const rows = new Map(
      chunk instanceof Error ? [] : chunk.rows.map((row) => [identityOf(row, chunk.identity), row]),
    );
    return { request, table, chunk, rows, isOver: await database.markEndOfLog() };
  }

  /** Only a chunk's last record has the offset after the chunk. */
  private async closeWindow(
    { request, table, chunk, rows }: Window<Cell>,
    position: Position,
  ): Promise<SourceRecord[]> {
    const { events, database } = this;
    this.window = null;
    if (!(await database.isCurrent(table))) return [];
    if (chunk instanceof Error) {
      this.abandon(request, chunk.message);
      return [];
    }
    const before = this.withProgress(position);
    const size = events.config['incremental.snapshot.chunk.size'];
    this.limit = chunk.cursor === null ? size : Math.min(size, chunk.rows.length * 2);
    if (chunk.cursor !== null) this.update({ cursor: chunk.cursor });
    else {
      this.setQueue(this.progress.queue.slice(1));
      this.log.info(`the incremental snapshot of ${request.tableId} is complete`);
    }
    const after = this.withProgress(position);
    const source = database.source(table.mapping.definition);
    return Array.from(rows.values(), (row, index) =>
      events.read(table.mapping, row, source, index === rows.size - 1 ? after : before),
    );
  }

  private abandon({ tableId }: SnapshotRequest, reason: string): void {
    this.log.warn(`the incremental snapshot of ${tableId} has failed: ${reason}`);
    this.setQueue(this.progress.queue.slice(1));
  }

  private setQueue(queue: readonly SnapshotRequest[]): void {
    const { cursor, isPaused, queue: old } = this.progress;
    this.update({
      queue,
      cursor: queue[0] === old[0] ? cursor : null,
      isPaused: isPaused && queue.length > 0,
    });
  }

  private update(change: Partial<Progress>): void {
    this.progress = { ...this.progress, ...change };
    this.entries = progressEntries(this.progress);
  }
}

function identityOf(row: Row<unknown>, indexes: readonly number[]): string {
  const textOf = (cell: unknown): string => {
    if (cell instanceof Buffer) return cell.toString('hex');
    // The fields of a date or a time are its numbers.
    return typeof cell === 'object' && cell !== null
      ? Object.values(cell).filter(Number.isFinite).join()
      : String(cell);
  };
  return JSON.stringify(indexes.map((index) => textOf(row[index])));
}
