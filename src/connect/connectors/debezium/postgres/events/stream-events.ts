/** Turns the messages of the replication stream into records, each with the offset from which the stream can resume. */
import { type Data, NULL_DATA, Struct } from '../../../../data/data.ts';
import type { Flat, Header, Position, SourceRecord } from '../../../../data/record.ts';
import { type NameFilter, nameFilter } from '../../../sql/name-patterns.ts';
import {
  commitLsnOf,
  isWithinTransaction,
  type StreamPosition,
  streamOffset,
  wasEmitted,
} from '../offsets.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import type { LogMessage, RowChange, Tuple } from '../replication/pgoutput.ts';
import {
  type ChangeEvents,
  type Envelope,
  type EventSourceInfo,
  sourceRecord,
  structData,
} from './change-events.ts';
import { binaryRepresentation } from './column-types.ts';
import {
  HEARTBEAT_KEY,
  HEARTBEAT_VALUE,
  MESSAGE_KEY,
  messageSchemas,
  TABLE_EVENT_COUNT,
  TRANSACTION_BLOCK,
  TRANSACTION_KEY,
  TRANSACTION_VALUE,
} from './event-schemas.ts';
import type { TableMapping } from './table-mapping.ts';

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

const NO_HEADERS: readonly Header[] = [];
const OPERATIONS = { INSERT: 'c', UPDATE: 'u', DELETE: 'd' } as const;

export class StreamEvents {
  private readonly events: ChangeEvents;
  private readonly config: PostgresConfig;
  private readonly capturesPrefix: NameFilter;
  private readonly messageSchemas: ReturnType<typeof messageSchemas>;
  /** Null stands for a table that is not captured. */
  private readonly tables = new Map<number, TableMapping | null>();
  private readonly at: Mutable<StreamPosition & EventSourceInfo>;
  private isInTransaction = false;
  private readonly eventCounts = new Map<string, bigint>();
  private eventCount = 0n;
  /** The stored offset, until the stream has repeated the changes that its transaction has emitted. */
  private resumed: Flat | null;
  /** The position after the last message whose records are complete. */
  private position: Position;
  private output: SourceRecord[] = [];

  constructor(events: ChangeEvents, config: PostgresConfig, start: Flat) {
    this.events = events;
    this.config = config;
    this.capturesPrefix = nameFilter(
      config['message.prefix.include.list'],
      config['message.prefix.exclude.list'],
    );
    this.messageSchemas = messageSchemas(binaryRepresentation(config)[0]);
    this.resumed = isWithinTransaction(start) ? start : null;
    this.position = { partition: events.partition, offset: start };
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

  define(relationId: number, table: TableMapping | null): void {
    this.tables.set(relationId, table);
  }

  /** Appends the records of a message to `output`. */
  apply(
    lsn: bigint,
    message: Exclude<LogMessage, { type: 'RELATION' }>,
    output: SourceRecord[],
  ): void {
    if (message.type === 'ORIGIN') {
      this.at.origin = message;
      return;
    }
    this.advance(lsn, message);
    this.output = output;
    const start = output.length;
    if (message.type === 'BEGIN' || message.type === 'COMMIT') this.addBoundary(message.type);
    else if (message.type === 'TRUNCATE') this.addTruncation(message.relationIds);
    else if (message.type === 'MESSAGE') this.addMessage(message.prefix, message.content);
    else this.addChange(message);

    // The records are built even if they were emitted before, because they count in the transaction's metadata.
    if (this.resumed !== null && wasEmitted(this.at, this.resumed)) output.length = start;
    else if (output.length > start) this.complete(output);
  }

  /** `idleLsn` is how far the server has read the log without finding anything for this slot, if that is known. */
  heartbeat(idleLsn: bigint | null): SourceRecord {
    const { at, config } = this;
    if (!this.isInTransaction && idleLsn !== null && idleLsn > (at.commitLsn ?? 0n))
      at.commitLsn = idleLsn;
    const lsn = at.commitLsn;
    if (!this.isInTransaction && lsn !== null && this.resumed === null) {
      this.position = {
        ...this.position,
        offset: streamOffset({ ...at, lsn, countAtLsn: 1, messageType: 'COMMIT' }),
      };
    }
    const prefix = config['topic.prefix'];
    const topic = [
      config['topic.heartbeat.prefix'] ?? config['heartbeat.topics.prefix'],
      prefix,
    ].join(config['topic.delimiter']);
    const value = structData(HEARTBEAT_VALUE, [BigInt(this.events.environment.wallMs())]);
    const key = structData(HEARTBEAT_KEY, [prefix]);
    return { ...sourceRecord(topic, key, value, NO_HEADERS, this.position), partition: 0 };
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
      this.eventCount = 0n;
      if (this.eventCounts.size > 0) this.eventCounts.clear();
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

  /**
   * Gives the message's last record the new offset. Its other records keep the previous one, so that a restart between
   * a delete event and its tombstone loses neither.
   */
  private complete(output: SourceRecord[]): void {
    this.position = { partition: this.position.partition, offset: streamOffset(this.at) };
    (output.at(-1) as Mutable<SourceRecord>).position = this.position;
    this.resumed = null;
  }

  private add(topic: string, key: Data, value: Data, headers: readonly Header[]): void {
    this.output.push(sourceRecord(topic, key, value, headers, this.position));
  }

  private addChange({ type, relationId, before, after }: RowChange): void {
    const table = this.tables.get(relationId);
    if (!table) return;
    const { headers } = this.events;
    if (after === null) {
      this.addDelete(table, before!, headers);
      return;
    }
    // With REPLICA IDENTITY FULL, the old row has the TOAST values that the new one lacks.
    const row =
      before === null
        ? after
        : after.map((text, index) => (text === undefined ? (before[index] ?? undefined) : text));
    const key = table.key(row);
    if (before !== null && table.hasKeyChanged(before, row)) {
      this.addDelete(table, before, [['__debezium.newkey', key], ...headers]);
      this.addEvent(table, key, 'c', null, row, [
        ['__debezium.oldkey', table.key(before)],
        ...headers,
      ]);
    } else if (
      before === null ||
      !this.config['skip.messages.without.change'] ||
      table.hasValueChanged(before, row)
    ) {
      this.addEvent(table, key, OPERATIONS[type], before, row, headers);
    }
  }

  private addDelete(table: TableMapping, row: Tuple, headers: readonly Header[]): void {
    if (this.config['skipped.operations'].includes('d')) return;
    const key = table.key(row);
    this.addEvent(table, key, 'd', row, null, headers);
    if (this.config['tombstones.on.delete']) this.add(table.topic, key, NULL_DATA, headers);
  }

  private addTruncation(relationIds: readonly number[]): void {
    for (const id of relationIds) {
      const table = this.tables.get(id);
      if (table) this.addEvent(table, NULL_DATA, 't', null, null, this.events.headers);
    }
  }

  private addEvent(
    table: TableMapping,
    key: Data,
    op: Envelope['op'],
    before: Tuple | null,
    after: Tuple | null,
    headers: readonly Header[],
  ): void {
    if (this.config['skipped.operations'].includes(op)) return;
    const source = this.events.source(table.definition, this.at);
    const transaction = this.countEvent(table.id);
    this.add(
      table.topic,
      key,
      this.events.envelope(table, { op, before, after, source, transaction }),
      headers,
    );
  }

  /** Returns the event's `transaction` block, or null without `provide.transaction.metadata`. */
  private countEvent(tableId: string): Struct | null {
    if (!this.config['provide.transaction.metadata']) return null;
    const inTable = (this.eventCounts.get(tableId) ?? 0n) + 1n;
    this.eventCounts.set(tableId, inTable);
    return new Struct(TRANSACTION_BLOCK, [
      `${this.at.txId}:${this.at.lsn}`,
      ++this.eventCount,
      inTable,
    ]);
  }

  private addBoundary(type: 'BEGIN' | 'COMMIT'): void {
    if (!this.config['provide.transaction.metadata']) return;
    const id = `${this.at.txId}:${this.at.lsn}`;
    const counts = [...this.eventCounts].map((entry) => new Struct(TABLE_EVENT_COUNT, entry));
    const fields =
      type === 'BEGIN' ? ['BEGIN', id, null, null] : ['END', id, this.eventCount, counts];
    const value = structData(TRANSACTION_VALUE, [...fields, this.at.timeMicros / 1000n]);
    this.add(
      this.topicOf(this.config['topic.transaction']),
      structData(TRANSACTION_KEY, [id]),
      value,
      NO_HEADERS,
    );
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
    this.add(this.topicOf('message'), structData(MESSAGE_KEY, [prefix]), value, NO_HEADERS);
  }

  private topicOf(suffix: string): string {
    return [this.config['topic.prefix'], suffix].join(this.config['topic.delimiter']);
  }
}
