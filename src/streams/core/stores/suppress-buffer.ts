/** The latest suppressed update of each key. The changelog is written at each commit, as in Java. */
import { type ByteString, int64At, int64Bytes } from '../byte-string.ts';
import type { Header } from '../message.ts';
import {
  type BufferedRecord,
  decodeBufferedRecord,
  encodeBufferedRecord,
} from './buffered-record.ts';
import type { BufferedTable } from './buffered-table.ts';
import { Store, StoredNumber, type StoreHost } from './store.ts';
import { TimeIndex } from './time-index.ts';

/** The header of changelog records from which Kafka Streams for Java reads the version of the value format. */
const FORMAT_HEADERS: readonly Header[] = [{ key: 'v', value: Buffer.from([3]) }];

export class SuppressBuffer extends Store {
  private readonly records: BufferedTable;
  /** An index of the records by buffer time. Its key is the buffer time, then the record key. */
  private readonly byTime: TimeIndex;
  private readonly recordCount: StoredNumber;
  private readonly dirtyKeys: Set<ByteString> = new Set();

  constructor(host: StoreHost) {
    super(host);
    this.records = host.table('records');
    this.byTime = new TimeIndex(host.table('time'));
    this.recordCount = new StoredNumber(host, 'count', 0);
  }

  get size(): number {
    return this.recordCount.value;
  }

  get(key: ByteString): BufferedRecord | undefined {
    const stored = this.records.get(key);
    return stored === undefined ? undefined : decodeBufferedRecord(stored);
  }

  put(key: ByteString, record: BufferedRecord, wallMs: number): void {
    const value = encodeBufferedRecord(record);
    this.host.check(wallMs, key, value, FORMAT_HEADERS);
    this.restore(key, value);
    this.dirtyKeys.add(key);
  }

  /** Removes and returns the oldest record if its buffer time is at most `maxMs`. */
  takeFirst(maxMs: number): { key: ByteString; record: BufferedRecord } | undefined {
    const key = this.byTime.first(maxMs)?.[0].slice(8);
    if (key === undefined) return undefined;
    const record = this.get(key)!;
    this.restore(key, null);
    this.dirtyKeys.add(key);
    return { key, record };
  }

  restore(key: ByteString, value: ByteString | null): void {
    const before = this.records.get(key);
    if (before !== undefined) this.byTime.put(indexKey(key, before), null);
    if (value !== null) this.byTime.put(indexKey(key, value), '');
    this.records.put(key, value);
    this.recordCount.set(this.size + Number(value !== null) - Number(before !== undefined));
  }

  /** Writes the records that changed since the last call to the changelog. */
  logChanges(wallMs: number): void {
    for (const key of this.dirtyKeys) {
      const value = this.records.get(key);
      if (value === undefined) this.host.log(key, null, wallMs);
      else this.host.log(key, value, wallMs, FORMAT_HEADERS);
    }
    this.dirtyKeys.clear();
  }
}

function indexKey(key: ByteString, stored: ByteString): ByteString {
  return int64Bytes(int64At(stored, stored.length - 8)) + key;
}
