/**
 * All versions of each key within the history retention (KIP-889).
 * Local layout: key, timestamp -> `01` and the value, or `00` for a deletion.
 */
import { type ByteString, int64At, int64Bytes } from '../byte-string.ts';
import { encodeNullable } from '../codec.ts';
import { type Message, NO_TIME } from '../message.ts';
import type { BufferedTable } from './buffered-table.ts';
import type { Entry } from './engine.ts';
import type { TableStore } from './key-value-store.ts';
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

const DELETED = '\0';

export class VersionedStore extends Store implements TableStore {
  private readonly historyMs: number;
  private readonly versions: BufferedTable;
  /** An index by timestamp and key of the versions that `expire` has not processed yet. */
  private readonly byTime: TimeIndex;
  private readonly observedMs: StoredNumber;

  constructor(host: StoreHost, historyMs: number) {
    super(host);
    this.historyMs = historyMs;
    this.versions = host.table('versions');
    this.byTime = new TimeIndex(host.table('time'));
    this.observedMs = new StoredNumber(host, 'observed', NO_TIME);
  }

  override get firstLiveMs(): number {
    return this.observedMs.value - this.historyMs;
  }

  get(key: ByteString, asOfMs: number = Infinity): Row | undefined {
    // For a time before the history retention, only the key's latest version can be returned.
    const entry = this.find(key, asOfMs < this.firstLiveMs ? Infinity : asOfMs);
    if (entry === undefined || entry[1] === DELETED || timeOf(entry) > asOfMs) return undefined;
    return { key, value: entry[1].slice(1), timestamp: timeOf(entry), start: 0, end: 0 };
  }

  put(key: ByteString, _old: unknown, update: Message, downstream: Downstream | null): void {
    const { timestamp } = update;
    const value = encodeNullable(this.valueCodec, update.value);
    this.host.check(timestamp, key, value);
    // As in Java, even a write older than the history retention goes to the changelog. `restore` ignores it.
    this.host.log(key, value, timestamp);
    if (timestamp < this.firstLiveMs) return;
    const latest = this.find(key, Infinity);
    this.restore(key, value, timestamp);
    downstream?.next({ ...update, isLatest: latest === undefined || timeOf(latest) <= timestamp });
  }

  restore(key: ByteString, value: ByteString | null, timestamp: number): void {
    if (timestamp < Math.max(0, this.firstLiveMs)) return;
    const time = int64Bytes(timestamp);
    const stored = value === null ? this.deletion(key, timestamp) : `\x01${value}`;
    this.versions.put(terminatedKey(key) + time, stored);
    this.byTime.put(time + key, stored === null ? null : '');
    this.observedMs.raiseTo(timestamp);
    this.expire();
  }

  override *rows(query: StoreQuery): Generator<Row> {
    const { key, asOfMs, isReverse = false } = query;
    let [from, to] = localBounds(key === undefined ? query : { fromKey: key, toKey: key });
    for (;;) {
      const [entry] = this.versions.page(from, to, 1, isReverse);
      if (entry === undefined) return;
      const row = this.get(recordKeyOf(entry[0], 8), asOfMs);
      if (row !== undefined) yield row;
      if (isReverse) to = entry[0].slice(0, -8);
      else from = `${entry[0].slice(0, -8)}\xff`;
    }
  }

  /**
   * Returns what to store for a deletion: a tombstone, or null to remove the version at that timestamp. As in Java, it
   * returns null only if the deletion has the same timestamp as the key's latest value, and the key had no value just
   * before that timestamp.
   */
  private deletion(key: ByteString, timestamp: number): ByteString | null {
    const latest = this.find(key, Infinity);
    if (latest === undefined || latest[1] === DELETED || timeOf(latest) !== timestamp)
      return DELETED;
    return (this.find(key, timestamp - 1)?.[1] ?? DELETED) === DELETED ? null : DELETED;
  }

  private find(key: ByteString, asOfMs: number): Entry | undefined {
    const prefix = terminatedKey(key);
    return this.versions.page(prefix, prefix + timeBound(asOfMs + 1), 1, true)[0];
  }

  /**
   * Deletes the versions that were superseded before the start of the history retention, and tombstones older than
   * that.
   */
  private expire(): void {
    for (;;) {
      const [indexKey] = this.byTime.first(this.firstLiveMs - 1) ?? [];
      if (indexKey === undefined) return;
      this.byTime.put(indexKey, null);
      const prefix = terminatedKey(indexKey.slice(8));
      const localKey = prefix + indexKey.slice(0, 8);
      const [predecessor] = this.versions.page(prefix, localKey, 1, true);
      if (predecessor !== undefined) this.versions.put(predecessor[0], null);
      if (this.versions.get(localKey) === DELETED) this.versions.put(localKey, null);
    }
  }
}

function timeOf([localKey]: Entry): number {
  return int64At(localKey, localKey.length - 8);
}
