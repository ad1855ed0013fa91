/**
 * Values by key and window start, for window aggregations and for the two sides of a stream join.
 *
 * Changelog key: key, start, sequence. Local layout: key, start, sequence -> timestamp, value, with
 * an index by start. The sequence keeps the duplicates of a join apart, and is 0 otherwise.
 *
 * A window is hidden as soon as it is older than the retention, but deleted only by `expire`, so an
 * operator can still emit a window that the same record both closes and expires.
 */
import { type ByteString, int32At, int32Bytes, int64At, int64Bytes } from '../byte-string.ts';
import { encodeNullable } from '../codec.ts';
import { type Message, NO_TIME } from '../message.ts';
import type { BufferedTable } from './buffered-table.ts';
import { scan } from './engine.ts';
import { localBounds, recordKeyOf, terminatedKey } from './ordered-key.ts';
import {
  type Downstream,
  type Row,
  Store,
  StoredNumber,
  type StoreHost,
  type StoreQuery,
} from './store.ts';
import { TimeIndex, timeBound } from './time-index.ts';

const NO_SEQUENCE = int32Bytes(0);
/** The size of the window start and the sequence number that follow the record key. */
const SUFFIX_BYTES = 12;

export class WindowStore extends Store {
  private readonly endOf: (start: number) => number;
  private readonly retentionMs: number;
  private readonly windows: BufferedTable;
  /** An index of the windows by start time. Its key is the start, the record key, then the sequence number. */
  private readonly byStart: TimeIndex;
  private readonly latestStartMs: StoredNumber;
  private readonly sequence: StoredNumber;

  constructor(host: StoreHost, endOf: (start: number) => number, retentionMs: number) {
    super(host);
    this.endOf = endOf;
    this.retentionMs = retentionMs;
    this.windows = host.table('windows');
    this.byStart = new TimeIndex(host.table('time'));
    this.latestStartMs = new StoredNumber(host, 'observed', NO_TIME);
    this.sequence = new StoredNumber(host, 'sequence', 0);
  }

  override get firstLiveMs(): number {
    return this.latestStartMs.value - this.retentionMs + 1;
  }

  get(key: ByteString, start: number): Row | undefined {
    if (start < this.firstLiveMs) return undefined;
    const stored = this.windows.get(terminatedKey(key) + int64Bytes(start) + NO_SEQUENCE);
    return stored === undefined ? undefined : this.toRow(key, start, stored);
  }

  /**
   * Stores `update.value` in the window at `start`, writes it to the changelog and forwards the update. `old` is the
   * row that `get` returned for this window.
   */
  put(
    key: ByteString,
    start: number,
    old: Row | undefined,
    update: Message,
    downstream: Downstream | null,
  ): void {
    const value = encodeNullable(this.valueCodec, update.value);
    const suffix = int64Bytes(start) + NO_SEQUENCE;
    this.host.check(update.timestamp, key + suffix, value);
    this.write(key, suffix, value, update.timestamp, old !== undefined);
    this.publish(key + suffix, old?.value ?? null, value, update.timestamp, update, downstream);
  }

  /** Throws if the changelog would refuse what `append` writes. */
  checkAppend(key: ByteString, bytes: ByteString | null, { timestamp, headers }: Message): void {
    this.host.check(timestamp, key + int64Bytes(timestamp) + NO_SEQUENCE, bytes, headers);
  }

  /** Adds a record of a stream join. Records with the same key and timestamp are all kept. */
  append(key: ByteString, bytes: ByteString | null, { timestamp, headers }: Message): void {
    const suffix = int64Bytes(timestamp) + int32Bytes(this.sequence.nextSequence());
    this.write(key, suffix, bytes, timestamp, false);
    this.host.log(key + suffix, bytes, timestamp, headers);
    this.expire();
  }

  restore(changelogKey: ByteString, value: ByteString | null, timestamp: number): void {
    const suffix = changelogKey.slice(-SUFFIX_BYTES);
    this.sequence.raiseTo(int32At(suffix, 8));
    this.write(changelogKey.slice(0, -SUFFIX_BYTES), suffix, value, timestamp, false);
    this.expire();
  }

  /** Returns the windows of a key with `fromMs <= start <= toMs`, in ascending order. */
  fetch(key: ByteString, fromMs: number, toMs: number): Row[] {
    return [...this.iterate(key, fromMs, toMs, false)];
  }

  *iterate(key: ByteString, fromMs: number, toMs: number, isReverse: boolean): Generator<Row> {
    const prefix = terminatedKey(key);
    const from = prefix + timeBound(Math.max(fromMs, this.firstLiveMs));
    const to = prefix + timeBound(toMs + 1);
    for (const [localKey, stored] of scan(this.windows, from, to, isReverse)) {
      yield this.toRow(key, int64At(localKey, prefix.length), stored);
    }
  }

  /**
   * Iterates over the windows of all keys that start in the range, by start time. Includes expired windows that are not
   * deleted yet.
   */
  *startingBetween(fromMs: number, toMs: number): Generator<Row> {
    for (const [indexKey] of this.byStart.between(fromMs, toMs)) {
      const localKey = localKeyOf(indexKey);
      const stored = this.windows.get(localKey)!;
      yield this.toRow(recordKeyOf(localKey, SUFFIX_BYTES), int64At(indexKey, 0), stored);
    }
  }

  expire(): void {
    for (;;) {
      const entry = this.byStart.first(this.firstLiveMs - 1);
      if (entry === undefined) return;
      this.byStart.put(entry[0], null);
      this.windows.put(localKeyOf(entry[0]), null);
    }
  }

  override count(): number {
    return this.windows.count;
  }

  override *rows(query: StoreQuery): Generator<Row> {
    const { key, fromMs = 0, toMs = Infinity, isReverse = false } = query;
    if (key !== undefined) return yield* this.iterate(key, fromMs, toMs, isReverse);
    for (const [localKey, stored] of scan(this.windows, ...localBounds(query), isReverse)) {
      const start = int64At(localKey, localKey.length - SUFFIX_BYTES);
      if (start < this.firstLiveMs) continue;
      yield this.toRow(recordKeyOf(localKey, SUFFIX_BYTES), start, stored);
    }
  }

  private write(
    key: ByteString,
    suffix: ByteString,
    value: ByteString | null,
    timestamp: number,
    isIndexed: boolean,
  ): void {
    const start = int64At(suffix, 0);
    this.latestStartMs.raiseTo(start);
    if (start < this.firstLiveMs) return;
    const prefix = terminatedKey(key);
    this.windows.put(prefix + suffix, value === null ? null : int64Bytes(timestamp) + value);
    if (isIndexed && value !== null) return;
    this.byStart.put(suffix.slice(0, 8) + prefix + suffix.slice(8), value === null ? null : '');
  }

  private toRow(key: ByteString, start: number, stored: ByteString): Row {
    const end = this.endOf(start);
    return { key, value: stored.slice(8), timestamp: int64At(stored, 0), start, end };
  }
}

function localKeyOf(indexKey: ByteString): ByteString {
  return indexKey.slice(8, -4) + indexKey.slice(0, 8) + indexKey.slice(-4);
}
