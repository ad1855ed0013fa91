/**
 * The stream records that wait for the grace period of a stream-table join (KIP-923).
 * Changelog key: `00`, timestamp, key, sequence. The local key omits the first byte.
 */
import { type ByteString, int32At, int32Bytes, int64At, int64Bytes } from '../byte-string.ts';
import { NO_TIME } from '../message.ts';
import {
  type BufferedRecord,
  decodeBufferedRecord,
  encodeBufferedRecord,
} from './buffered-record.ts';
import { Store, StoredNumber, type StoreHost } from './store.ts';
import { TimeIndex } from './time-index.ts';

export class GraceBuffer extends Store {
  private readonly records: TimeIndex;
  private readonly sequence: StoredNumber;
  private readonly observed: StoredNumber;

  constructor(host: StoreHost) {
    super(host);
    this.records = new TimeIndex(host.table('records'));
    this.sequence = new StoredNumber(host, 'sequence', 0);
    this.observed = new StoredNumber(host, 'observed', NO_TIME);
  }

  /** The highest timestamp of all records that were ever added to the buffer. It serves as the join's stream time. */
  get observedMs(): number {
    return this.observed.value;
  }

  add(key: ByteString, record: BufferedRecord, wallMs: number): void {
    const sequence = int32Bytes(this.sequence.nextSequence());
    const changelogKey = `\0${int64Bytes(record.timestamp)}${key}${sequence}`;
    const value = encodeBufferedRecord(record);
    this.host.check(wallMs, changelogKey, value);
    this.write(changelogKey, value, wallMs);
  }

  /** Removes and returns the oldest record if its timestamp is at most `maxMs`. */
  takeFirst(
    maxMs: number,
    wallMs: number,
  ): { key: ByteString; record: BufferedRecord } | undefined {
    const entry = this.records.first(maxMs);
    if (entry === undefined) return undefined;
    this.write(`\0${entry[0]}`, null, wallMs);
    return { key: entry[0].slice(8, -4), record: decodeBufferedRecord(entry[1]) };
  }

  restore(changelogKey: ByteString, value: ByteString | null): void {
    this.observed.raiseTo(int64At(changelogKey, 1));
    this.sequence.raiseTo(int32At(changelogKey, changelogKey.length - 4));
    this.records.put(changelogKey.slice(1), value);
  }

  private write(changelogKey: ByteString, value: ByteString | null, wallMs: number): void {
    this.restore(changelogKey, value);
    this.host.log(changelogKey, value, wallMs);
  }
}
