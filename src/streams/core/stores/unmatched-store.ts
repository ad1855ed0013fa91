/**
 * The records of a left or outer stream join that have no partner yet.
 * Key: timestamp, side (1 is left), key. Value: a list in the format of Java's `ListSerializer`, whose
 * elements are the side followed by the value.
 */
import {
  type ByteString,
  ByteStringReader,
  int32Bytes,
  int64At,
  int64Bytes,
  sized,
} from '../byte-string.ts';
import type { InternalCodec } from '../codec.ts';
import { Store, type StoreHost } from './store.ts';
import { TimeIndex } from './time-index.ts';

/** The unmatched records of one side with the same key and timestamp. */
export type Unmatched = {
  readonly timestamp: number;
  readonly isLeft: boolean;
  readonly key: ByteString;
  readonly values: readonly ByteString[];
};

/**
 * The first byte of a list in the format of Java's `ListSerializer`. This value means that each element has a length
 * prefix.
 */
const VARIABLE_SIZE = '\x01';

export class UnmatchedStore extends Store {
  private readonly records: TimeIndex;
  private readonly rightCodec: InternalCodec;

  /** `host.valueCodec` decodes the values of the left stream, and `rightCodec` those of the right stream. */
  constructor(host: StoreHost, rightCodec: InternalCodec) {
    super(host);
    this.records = new TimeIndex(host.table('records'));
    this.rightCodec = rightCodec;
  }

  get firstTimestamp(): number {
    const entry = this.records.first(Infinity);
    return entry === undefined ? Infinity : int64At(entry[0], 0);
  }

  get lastTimestamp(): number {
    const entry = this.records.last();
    return entry === undefined ? Infinity : int64At(entry[0], 0);
  }

  add(timestamp: number, isLeft: boolean, key: ByteString, value: ByteString): void {
    const id = idOf(timestamp, isLeft, key);
    const elements = [...parseList(this.records.get(id)), sideByte(isLeft) + value];
    const list = VARIABLE_SIZE + int32Bytes(elements.length) + elements.map(sized).join('');
    this.host.check(timestamp, id, list);
    this.records.put(id, list);
    this.host.log(id, list, timestamp);
  }

  remove(timestamp: number, isLeft: boolean, key: ByteString, logTimeMs: number): void {
    const id = idOf(timestamp, isLeft, key);
    if (this.records.get(id) === undefined) return;
    this.records.put(id, null);
    this.host.log(id, null, logTimeMs);
  }

  /** Iterates over all records by timestamp. */
  *all(): Generator<Unmatched> {
    for (const [id, list] of this.records.between(this.firstTimestamp, Infinity)) {
      const values = parseList(list).map((element) => element.slice(1));
      yield { timestamp: int64At(id, 0), isLeft: id[8] === '\x01', key: id.slice(9), values };
    }
  }

  decodeSide(isLeft: boolean, value: ByteString): unknown {
    return this.decode(isLeft ? this.valueCodec : this.rightCodec, value);
  }

  restore(key: ByteString, value: ByteString | null): void {
    this.records.put(key, value);
  }
}

function sideByte(isLeft: boolean): ByteString {
  return isLeft ? '\x01' : '\0';
}

function idOf(timestamp: number, isLeft: boolean, key: ByteString): ByteString {
  return int64Bytes(timestamp) + sideByte(isLeft) + key;
}

function parseList(list: ByteString | undefined): ByteString[] {
  if (list === undefined) return [];
  const reader = new ByteStringReader(list.slice(1));
  const elements: ByteString[] = [];
  for (let left = reader.int32(); left > 0; left--) elements.push(reader.sized() ?? '');
  return elements;
}
