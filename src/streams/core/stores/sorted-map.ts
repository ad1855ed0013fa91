/**
 * A hash map with an ordered index of its keys. The first range query builds the index, so a store
 * that only gets and puts never pays for order.
 */
import type { ByteString } from '../byte-string.ts';
import type { Entry, ReadableTable } from './engine.ts';

/** The maximum number of keys in one chunk of the index, and so the most keys that an insert has to shift. */
const CHUNK_KEYS_MAX = 256;

export class SortedMap<Value extends NonNullable<unknown> | null> implements ReadableTable<Value> {
  private readonly valueByKey: Map<ByteString, Value> = new Map();
  /** The index: all keys in ascending order, split into non-empty chunks. Null until a range query needs it. */
  private chunks: ByteString[][] | null = null;

  get size(): number {
    return this.valueByKey.size;
  }

  get(key: ByteString): Value | undefined {
    return this.valueByKey.get(key);
  }

  set(key: ByteString, value: Value): void {
    const { chunks, valueByKey } = this;
    const sizeBefore = valueByKey.size;
    valueByKey.set(key, value);
    if (chunks === null || valueByKey.size === sizeBefore) return;
    const at = Math.min(findChunk(chunks, key), chunks.length - 1);
    const chunk = chunks[at];
    if (chunk === undefined) {
      chunks.push([key]);
      return;
    }
    chunk.splice(findKey(chunk, key), 0, key);
    if (chunk.length > CHUNK_KEYS_MAX) chunks.splice(at + 1, 0, chunk.splice(CHUNK_KEYS_MAX / 2));
  }

  delete(key: ByteString): void {
    const { chunks } = this;
    if (!this.valueByKey.delete(key) || chunks === null) return;
    const at = findChunk(chunks, key);
    const chunk = chunks[at]!;
    chunk.splice(findKey(chunk, key), 1);
    if (chunk.length === 0) chunks.splice(at, 1);
  }

  /** The entries, in no particular order. */
  get entries(): ReadonlyMap<ByteString, Value> {
    return this.valueByKey;
  }

  page(from: ByteString, to: ByteString | null, limit: number, isReverse: boolean): Entry<Value>[] {
    this.chunks ??= this.buildIndex();
    const { chunks } = this;
    const page: Entry<Value>[] = [];
    const bound = isReverse ? to : from;
    const step = isReverse ? -1 : 1;
    let at = bound === null ? chunks.length : findChunk(chunks, bound);
    let index = at < chunks.length ? findKey(chunks[at]!, bound!) : 0;
    if (isReverse) index--;
    while (page.length < limit) {
      if (index < 0 || index === chunks[at]?.length) {
        at += step;
        index = isReverse && at >= 0 ? chunks[at]!.length - 1 : 0;
      }
      const key = chunks[at]?.[index];
      if (key === undefined || (isReverse ? key < from : to !== null && key >= to)) break;
      page.push([key, this.valueByKey.get(key) as Value]);
      index += step;
    }
    return page;
  }

  private buildIndex(): ByteString[][] {
    const keys = [...this.valueByKey.keys()].sort();
    const chunks: ByteString[][] = [];
    for (let at = 0; at < keys.length; at += CHUNK_KEYS_MAX / 2) {
      chunks.push(keys.slice(at, at + CHUNK_KEYS_MAX / 2));
    }
    return chunks;
  }
}

// The searches are written out, not `partitionPoint`, because they run for each key.

/** Returns the index of the first chunk whose last key is not below `key`. */
function findChunk(chunks: readonly ByteString[][], key: ByteString): number {
  let low = 0;
  let high = chunks.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const chunk = chunks[middle]!;
    if (chunk[chunk.length - 1]! < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the index of the first key that is not below `key`. */
export function findKey(keys: readonly ByteString[], key: ByteString): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (keys[middle]! < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
