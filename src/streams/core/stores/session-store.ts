/**
 * Sessions by key. Changelog key: key, end, start. Local layout: key, end, start -> value, with an
 * index by end. As in the window store, expired sessions are hidden first and deleted by `expire`.
 */
import { type ByteString, int64At, int64Bytes } from '../byte-string.ts';
import { encodeNullable, type Windowed } from '../codec.ts';
import { type Message, NO_TIME } from '../message.ts';
import type { BufferedTable } from './buffered-table.ts';
import { type Entry, scan } from './engine.ts';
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

/** The size of the session end and start that follow the record key. */
const SUFFIX_BYTES = 16;

export class SessionStore extends Store {
  private readonly retentionMs: number;
  private readonly sessions: BufferedTable;
  /** An index of the sessions by end time. Its key is the end, the start, then the record key. */
  private readonly byEnd: TimeIndex;
  private readonly latestEndMs: StoredNumber;

  constructor(host: StoreHost, retentionMs: number) {
    super(host);
    this.retentionMs = retentionMs;
    this.sessions = host.table('sessions');
    this.byEnd = new TimeIndex(host.table('time'));
    this.latestEndMs = new StoredNumber(host, 'observed', NO_TIME);
  }

  override get firstLiveMs(): number {
    return this.latestEndMs.value - this.retentionMs + 1;
  }

  /** Returns the sessions of a key that overlap the inclusive range, in ascending order. */
  overlapping(key: ByteString, fromMs: number, toMs: number): Row[] {
    const prefix = terminatedKey(key);
    const from = prefix + timeBound(Math.max(fromMs, this.firstLiveMs));
    const rows: Row[] = [];
    for (const entry of scan(this.sessions, from, `${prefix}\xff`)) {
      const row = toRow(entry);
      // Sessions are sorted by end and do not overlap, so all later ones also start after `toMs`.
      if (row.start > toMs) break;
      rows.push(row);
    }
    return rows;
  }

  /** Throws if `put` would, because the value cannot be encoded or the changelog refuses it. */
  check(key: ByteString, update: Message, logTimeMs: number): void {
    this.host.check(
      logTimeMs,
      key + suffixOf(update),
      encodeNullable(this.valueCodec, update.value),
    );
  }

  /** Stores the session in `update`, or deletes it if the value is null. */
  put(key: ByteString, update: Message, logTimeMs: number, downstream: Downstream | null): void {
    const suffix = suffixOf(update);
    const value = encodeNullable(this.valueCodec, update.value);
    this.host.check(logTimeMs, key + suffix, value);
    const oldValue = this.sessions.get(terminatedKey(key) + suffix) ?? null;
    this.write(key, suffix, value);
    this.publish(key + suffix, oldValue, value, logTimeMs, update, downstream);
  }

  restore(changelogKey: ByteString, value: ByteString | null): void {
    this.write(changelogKey.slice(0, -SUFFIX_BYTES), changelogKey.slice(-SUFFIX_BYTES), value);
    this.expire();
  }

  /**
   * Iterates over the sessions of all keys that end in the range, by end time. Includes expired sessions that are not
   * deleted yet.
   */
  *endingBetween(fromMs: number, toMs: number): Generator<Row> {
    for (const [indexKey] of this.byEnd.between(fromMs, toMs)) {
      const localKey = localKeyOf(indexKey);
      yield toRow([localKey, this.sessions.get(localKey)!]);
    }
  }

  expire(): void {
    for (;;) {
      const entry = this.byEnd.first(this.firstLiveMs - 1);
      if (entry === undefined) return;
      this.byEnd.put(entry[0], null);
      this.sessions.put(localKeyOf(entry[0]), null);
    }
  }

  override *rows(query: StoreQuery): Generator<Row> {
    const { key, fromMs = 0, toMs = Infinity, isReverse = false } = query;
    if (key !== undefined) {
      const rows = this.overlapping(key, fromMs, toMs);
      return yield* isReverse ? rows.reverse() : rows;
    }
    for (const entry of scan(this.sessions, ...localBounds(query), isReverse)) {
      const row = toRow(entry);
      if (row.end >= this.firstLiveMs) yield row;
    }
  }

  private write(key: ByteString, suffix: ByteString, value: ByteString | null): void {
    this.latestEndMs.raiseTo(int64At(suffix, 0));
    this.sessions.put(terminatedKey(key) + suffix, value);
    this.byEnd.put(suffix + key, value === null ? null : '');
  }
}

function suffixOf({ key }: Message): ByteString {
  const { start, end } = key as Windowed<unknown>;
  return int64Bytes(end) + int64Bytes(start);
}

function localKeyOf(indexKey: ByteString): ByteString {
  return terminatedKey(indexKey.slice(SUFFIX_BYTES)) + indexKey.slice(0, SUFFIX_BYTES);
}

function toRow([localKey, value]: Entry): Row {
  const end = int64At(localKey, localKey.length - SUFFIX_BYTES);
  const start = int64At(localKey, localKey.length - 8);
  return { key: recordKeyOf(localKey, SUFFIX_BYTES), value, timestamp: end, start, end };
}
