/** Collects the records of streamed changes: change events, tombstones and transaction metadata. */
import { type Data, NULL_DATA, Struct } from '../../../data/data.ts';
import type { Flat, Header, Position, SourceRecord } from '../../../data/record.ts';
import {
  type ChangeEvents,
  type Envelope,
  NO_HEADERS,
  sourceRecord,
  structData,
} from './change-events.ts';
import {
  TABLE_EVENT_COUNT,
  TRANSACTION_BLOCK,
  TRANSACTION_KEY,
  TRANSACTION_VALUE,
} from './event-schemas.ts';
import type { CommonConfig } from './settings.ts';
import type { Row, TableMapping, TableName } from './table-mapping.ts';

/** Describes the log entry that is being processed. */
export type Origin = {
  source(table: TableName): Struct;
  /** Null outside of a transaction. */
  transactionId(): string | null;
};

export type RowObserver<Cell> = {
  /** Called for every inserted row, even if `skipped.operations` omits its event. */
  inserted(table: TableMapping<Cell>, row: Row<Cell>): void;
  /** Called for every change event. A null row stands for all rows of the table. */
  emitted(table: TableMapping<Cell>, row: Row<Cell> | null): void;
};

export class StreamRecords<Cell> {
  observer: RowObserver<Cell> | null = null;
  /** The position after the last log entry whose records are complete. */
  position: Position;
  private readonly events: ChangeEvents;
  private readonly config: CommonConfig;
  private readonly origin: Origin;
  private readonly eventCounts = new Map<string, bigint>();
  private eventCount = 0n;
  private output: SourceRecord[] = [];
  private completeCount = 0;

  constructor(events: ChangeEvents, origin: Origin, start: Flat) {
    this.events = events;
    this.config = events.config;
    this.origin = origin;
    this.position = { partition: events.partition, offset: start };
  }

  /** Whether records have been added since the last `complete` or `discard`. */
  get hasPending(): boolean {
    return this.output.length > this.completeCount;
  }

  get count(): number {
    return this.output.length;
  }

  /**
   * Gives the last pending record the new offset. The others keep the previous one, so that a restart between a delete
   * event and its tombstone loses neither.
   */
  complete(offset: Flat): void {
    this.position = { partition: this.position.partition, offset };
    if (this.hasPending) (this.output.at(-1) as { position: Position }).position = this.position;
    this.completeCount = this.output.length;
  }

  /** Drops the pending records, which were emitted before a restart. They still count in the transaction's metadata. */
  discard(): void {
    this.output.length = this.completeCount;
  }

  take(): SourceRecord[] {
    const { output } = this;
    this.output = [];
    this.completeCount = 0;
    return output;
  }

  add(
    topic: string,
    key: Data,
    value: Data,
    headers: readonly Header[] = NO_HEADERS,
    partition: number | null = null,
  ): void {
    this.output.push(sourceRecord(topic, key, value, headers, this.position, partition));
  }

  /** `before` is null for an insert, and for an update whose old row the log lacks. */
  addWrite(
    table: TableMapping<Cell>,
    op: 'c' | 'u',
    before: Row<Cell> | null,
    row: Row<Cell>,
  ): void {
    const { headers } = this.events;
    const key = table.key(row);
    if (op === 'c') this.observer?.inserted(table, row);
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
      this.addEvent(table, key, op, before, row, headers);
    }
  }

  addDelete(
    table: TableMapping<Cell>,
    row: Row<Cell>,
    headers: readonly Header[] = this.events.headers,
  ): void {
    if (this.config['skipped.operations'].includes('d')) return;
    const key = table.key(row);
    this.addEvent(table, key, 'd', row, null, headers);
    if (this.config['tombstones.on.delete']) this.add(table.topic, key, NULL_DATA, headers);
  }

  addTruncation(table: TableMapping<Cell>): void {
    if (this.config['skipped.operations'].includes('t'))
      this.events.warnOnce(
        `the table ${table.id} was truncated, but skipped.operations includes t, so its topic still has the old rows`,
      );
    this.addEvent(table, NULL_DATA, 't', null, null, this.events.headers);
  }

  addBoundary(status: 'BEGIN' | 'END', timeMicros: bigint): void {
    if (!this.config['provide.transaction.metadata']) return;
    if (status === 'BEGIN') {
      this.eventCount = 0n;
      this.eventCounts.clear();
    }
    const id = this.origin.transactionId();
    const counts = [...this.eventCounts].map((entry) => new Struct(TABLE_EVENT_COUNT, entry));
    const totals = status === 'BEGIN' ? [null, null] : [this.eventCount, counts];
    this.add(
      this.events.topicOf(this.config['topic.transaction']),
      structData(TRANSACTION_KEY, [id]),
      structData(TRANSACTION_VALUE, [status, id, ...totals, timeMicros / 1000n]),
    );
  }

  private addEvent(
    table: TableMapping<Cell>,
    key: Data,
    op: Envelope<Cell>['op'],
    before: Row<Cell> | null,
    after: Row<Cell> | null,
    headers: readonly Header[],
  ): void {
    if (this.config['skipped.operations'].includes(op)) return;
    this.observer?.emitted(table, after ?? before);
    const source = this.origin.source(table.definition);
    const transaction = this.countEvent(table.id);
    const value = this.events.envelope(table, { op, before, after, source, transaction });
    this.add(table.topic, key, value, headers);
  }

  /** Returns the event's `transaction` block, or null without `provide.transaction.metadata`. */
  private countEvent(tableId: string): Struct | null {
    if (!this.config['provide.transaction.metadata']) return null;
    const id = this.origin.transactionId();
    if (id === null) return null;
    const inTable = (this.eventCounts.get(tableId) ?? 0n) + 1n;
    this.eventCounts.set(tableId, inTable);
    return new Struct(TRANSACTION_BLOCK, [id, ++this.eventCount, inTable]);
  }
}
