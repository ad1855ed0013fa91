/** Turns the messages of the replication stream into records, each with the offset from which the stream can resume. */
import { Struct } from '../../../../data/data.ts';
import type { Flat, Position } from '../../../../data/record.ts';
import { type NameFilter, nameFilter } from '../../../sql/name-patterns.ts';
import { structData } from '../../common/change-events.ts';
import { type Origin, StreamRecords } from '../../common/stream-records.ts';
import type { TableMapping } from '../../common/table-mapping.ts';
import { binaryRepresentation } from '../../common/type-mapping.ts';
import {
  commitLsnOf,
  isWithinTransaction,
  type StreamPosition,
  streamOffset,
  wasEmitted,
} from '../offsets.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import type { LogMessage, RowChange } from '../replication/pgoutput.ts';
import type { EventSourceInfo, PostgresEvents } from './change-events.ts';
import { MESSAGE_KEY, messageSchemas } from './event-schemas.ts';

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

const RECENT_TRANSACTIONS = 10_000;

export class StreamEvents {
  readonly records: StreamRecords<string>;
  /** The latest transactions of the stream. Queries may not see one yet, if it waits for a synchronous standby. */
  readonly recentTxIds: bigint[] = [];
  /** What every offset has besides its position. */
  entries: Flat = {};
  private readonly events: PostgresEvents;
  private readonly config: PostgresConfig;
  private readonly capturesPrefix: NameFilter;
  private readonly messageSchemas: ReturnType<typeof messageSchemas>;
  /** Null stands for a table that is not captured. */
  private readonly tables = new Map<number, TableMapping<string> | null>();
  private readonly at: Mutable<StreamPosition & EventSourceInfo>;
  private isInTransaction = false;
  /** The stored offset, until the stream has repeated the changes that its transaction has emitted. */
  private resumed: Flat | null;

  constructor(events: PostgresEvents, config: PostgresConfig, start: Flat) {
    this.events = events;
    this.config = config;
    this.capturesPrefix = nameFilter(
      config['message.prefix.include.list'],
      config['message.prefix.exclude.list'],
    );
    this.messageSchemas = messageSchemas(binaryRepresentation(config)[0]);
    this.resumed = isWithinTransaction(start) ? start : null;
    const origin: Origin = {
      source: (table) => events.source(table, this.at),
      transactionId: () => `${this.at.txId}:${this.at.lsn}`,
    };
    this.records = new StreamRecords(events, origin, start);
    const commitLsn = commitLsnOf(start);
    this.at = {
      commitLsn,
      previousLsn: commitLsn,
      txId: null,
      lsn: 0n,
      countAtLsn: 0,
      messageType: 'COMMIT',
      timeMicros: BigInt(start['ts_usec'] ?? 0),
      origin: null,
    };
  }

  define(relationId: number, table: TableMapping<string> | null): void {
    this.tables.set(relationId, table);
  }

  /** Adds the records of a message to `records`. */
  apply(lsn: bigint, message: Exclude<LogMessage, { type: 'RELATION' }>): void {
    if (message.type === 'ORIGIN') {
      this.at.origin = message;
      return;
    }
    this.advance(lsn, message);
    const { records } = this;
    if (message.type === 'BEGIN') records.addBoundary('BEGIN', this.at.timeMicros);
    else if (message.type === 'COMMIT') records.addBoundary('END', this.at.timeMicros);
    else if (message.type === 'TRUNCATE') this.addTruncation(message.relationIds);
    else if (message.type === 'MESSAGE') this.addMessage(message.prefix, message.content);
    else this.addChange(message);

    if (this.resumed !== null && wasEmitted(this.at, this.resumed)) records.discard();
    else if (records.hasPending) {
      records.complete(streamOffset(this.at, this.entries));
      this.resumed = null;
    }
  }

  /**
   * Returns the position for a record that no message has caused. `idleLsn` is how far the server has read the log
   * without finding anything for this slot, if that is known.
   */
  currentPosition(idleLsn: bigint | null): Position {
    const { at, records } = this;
    if (!this.isInTransaction && idleLsn !== null && idleLsn > (at.commitLsn ?? 0n))
      at.commitLsn = idleLsn;
    const lsn = at.commitLsn;
    if (!this.isInTransaction && lsn !== null && this.resumed === null)
      records.complete(
        streamOffset({ ...at, lsn, countAtLsn: 1, messageType: 'COMMIT' }, this.entries),
      );
    return records.position;
  }

  /** Returns whether the stream is between transactions, and has all that committed before `lsn`. */
  hasPassed(lsn: bigint, idleLsn: bigint | null): boolean {
    return !this.isInTransaction && ((this.at.commitLsn ?? 0n) >= lsn || (idleLsn ?? 0n) >= lsn);
  }

  private advance(lsn: bigint, message: LogMessage): void {
    const { at } = this;
    // Only changes count: a BEGIN shares its LSN with its first change, and often with the previous COMMIT.
    const continues =
      this.isInTransaction && at.messageType !== 'BEGIN' && message.type !== 'COMMIT';
    at.countAtLsn = continues && lsn === at.lsn ? at.countAtLsn + 1 : 1;
    at.lsn = lsn;
    at.messageType = message.type;
    if (message.type === 'BEGIN') {
      at.txId = message.txId;
      at.timeMicros = message.timeMicros;
      at.origin = null;
      this.isInTransaction = true;
      if (
        this.records.observer !== null &&
        this.recentTxIds.push(message.txId) > 2 * RECENT_TRANSACTIONS
      )
        this.recentTxIds.splice(0, RECENT_TRANSACTIONS);
    } else if (message.type === 'COMMIT') {
      at.commitLsn = message.endLsn;
      at.previousLsn = message.endLsn;
      this.isInTransaction = false;
      if (this.resumed !== null && wasEmitted({ ...at, messageType: 'BEGIN' }, this.resumed))
        this.resumed = null;
    } else if (!this.isInTransaction) {
      // A message outside of a transaction is complete by itself. Its LSN is the end of its log record.
      at.txId = null;
      at.commitLsn = lsn;
    }
  }

  private addChange({ type, relationId, before, after }: RowChange): void {
    const table = this.tables.get(relationId);
    if (!table) return;
    if (after === null) {
      this.records.addDelete(table, before!);
      return;
    }
    // With REPLICA IDENTITY FULL, the old row has the TOAST values that the new one lacks.
    const row =
      before === null
        ? after
        : after.map((text, index) => (text === undefined ? (before[index] ?? undefined) : text));
    this.records.addWrite(table, type === 'INSERT' ? 'c' : 'u', before, row);
  }

  private addTruncation(relationIds: readonly number[]): void {
    for (const id of relationIds) {
      const table = this.tables.get(id);
      if (table) this.records.addTruncation(table);
    }
  }

  private addMessage(prefix: string, content: Buffer): void {
    if (!this.capturesPrefix(prefix)) return;
    const { events, messageSchemas: schemas } = this;
    const block = new Struct(schemas.block, [
      prefix,
      binaryRepresentation(this.config)[1](content),
    ]);
    const source = events.source({ schema: '', name: '' }, this.at);
    const value = structData(schemas.value, [
      'm',
      BigInt(events.environment.wallMs()),
      source,
      null,
      block,
    ]);
    this.records.add(events.topicOf('message'), structData(MESSAGE_KEY, [prefix]), value);
  }
}
