/** The latest value of each key. Local layout: key -> timestamp, value. */
import { type ByteString, int64At, int64Bytes } from '../byte-string.ts';
import { encodeNullable } from '../codec.ts';
import type { Message } from '../message.ts';
import type { BufferedTable } from './buffered-table.ts';
import { scan } from './engine.ts';
import {
  type Downstream,
  keyBounds,
  type Row,
  Store,
  type StoreHost,
  type StoreQuery,
} from './store.ts';

/** The store of a table without windows. */
export interface TableStore extends Store {
  /** Returns the latest row. Given `asOfMs`, a versioned store returns the row as of that time. */
  get(key: ByteString, asOfMs?: number): Row | undefined;
  /**
   * Stores `update.value`, writes it to the changelog and forwards the update downstream.
   *
   * @param old The row that `get(key)` returned before this update.
   * @param deletionMs The changelog timestamp to use if the update is a deletion. Default: the update's timestamp.
   */
  put(
    key: ByteString,
    old: Row | undefined,
    update: Message,
    downstream: Downstream | null,
    deletionMs?: number,
  ): void;
}

export class KeyValueStore extends Store implements TableStore {
  private readonly table: BufferedTable;

  constructor(host: StoreHost) {
    super(host);
    this.table = host.table('rows');
  }

  get(key: ByteString): Row | undefined {
    const stored = this.table.get(key);
    return stored === undefined ? undefined : toRow(key, stored);
  }

  put(
    key: ByteString,
    old: Row | undefined,
    update: Message,
    downstream: Downstream | null,
    deletionMs: number = update.timestamp,
  ): void {
    const value = encodeNullable(this.valueCodec, update.value);
    const logTimeMs = value === null ? deletionMs : update.timestamp;
    this.host.check(logTimeMs, key, value);
    this.restore(key, value, update.timestamp);
    this.publish(key, old?.value ?? null, value, logTimeMs, update, downstream);
  }

  /** Stores a value, bypassing the record cache, and writes it to the changelog with the record's headers. */
  putWithHeaders(key: ByteString, { value, timestamp, headers }: Message): void {
    const bytes = encodeNullable(this.valueCodec, value);
    this.host.check(timestamp, key, bytes, headers);
    this.restore(key, bytes, timestamp);
    this.host.log(key, bytes, timestamp, headers);
  }

  restore(key: ByteString, value: ByteString | null, timestamp: number): void {
    this.table.put(key, value === null ? null : int64Bytes(timestamp) + value);
  }

  override count(): number {
    return this.table.count;
  }

  override rows(query: StoreQuery): Iterable<Row> {
    const { key, isReverse } = query;
    if (key === undefined) return this.range(...keyBounds(query), isReverse);
    const row = this.get(key);
    return row === undefined ? [] : [row];
  }

  /** Iterates over the rows with `from <= key < to`. */
  *range(from: ByteString, to: ByteString | null, isReverse = false): Generator<Row> {
    for (const [key, stored] of scan(this.table, from, to, isReverse)) yield toRow(key, stored);
  }
}

function toRow(key: ByteString, stored: ByteString): Row {
  return { key, value: stored.slice(8), timestamp: int64At(stored, 0), start: 0, end: 0 };
}
