/**
 * What all state stores share: codecs, the changelog, and the record cache.
 *
 * A write reaches the store's tables at once. The record cache defers only its changelog record and
 * the update that goes downstream, so that several writes to a key collapse into one. Reads never
 * consult the cache, and the cache holds bytes, which no callback can modify.
 */
import { messageOf } from '../../../base/error-message.ts';
import { type ByteString, fromByteString, int64At, int64Bytes, successor } from '../byte-string.ts';
import { decodeBytes, type InternalCodec, type Windowed } from '../codec.ts';
import { CodecNotReadyError, StreamsError } from '../errors.ts';
import {
  copyHeaders,
  type Header,
  type Message,
  newMessage,
  type Origin,
  type Receiver,
} from '../message.ts';
import type { BufferedTable, Snapshot } from './buffered-table.ts';
import { ENTRY_OVERHEAD_BYTES } from './engine.ts';

/** What a task provides to one of its stores. */
export type StoreHost = {
  readonly name: string;
  readonly keyCodec: InternalCodec;
  readonly valueCodec: InternalCodec;
  table(name: string): BufferedTable;
  /** Returns a copy of the store that later writes do not change. */
  snapshot(): StoreSnapshot;
  /** Throws if the broker would refuse this changelog record. A store calls it before it changes anything. */
  check(
    timeMs: number,
    key?: ByteString,
    value?: ByteString | null,
    headers?: readonly Header[],
  ): void;
  log(key: ByteString, value: ByteString | null, timeMs: number, headers?: readonly Header[]): void;
};

export type StoreSnapshot = Snapshot & { readonly store: Store };

/** The operator that receives the updates of a table. */
export type Downstream = { readonly next: Receiver; readonly sendsOldValues: boolean };

/** An interactive query. Keys are encoded; bounds are inclusive, except `beforeKey`. */
export type StoreQuery = {
  readonly key?: ByteString | undefined;
  readonly fromKey?: ByteString | undefined;
  readonly toKey?: ByteString | undefined;
  readonly beforeKey?: ByteString | undefined;
  readonly isReverse?: boolean | undefined;
  /** Asks for one row from each partition, whose `timestamp` is the number of its rows. */
  readonly isCount?: boolean | undefined;
  /** The time range for a query by `key`: windows must start in it, and sessions must overlap it. */
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
  /** For a query by `key` on a versioned store: the time at which the returned version was valid. */
  readonly asOfMs?: number | undefined;
};

/** Returns the key range of a query as `from <= key < to`. If `to` is null, there is no upper bound. */
export function keyBounds({
  fromKey = '',
  toKey,
  beforeKey,
}: StoreQuery): [from: ByteString, to: ByteString | null] {
  const ends = [toKey === undefined ? [] : successor(toKey), beforeKey ?? []].flat().sort();
  return [fromKey, ends[0] ?? null];
}

/** A row of any store. `start` and `end` are 0 in stores without windows. */
export type Row = {
  readonly key: ByteString;
  readonly value: ByteString;
  readonly timestamp: number;
  readonly start: number;
  readonly end: number;
};

type CachedUpdate = {
  readonly changelogKey: ByteString;
  readonly key: unknown;
  readonly oldBytes: ByteString | null;
  readonly downstream: Downstream | null;
  newBytes: ByteString | null;
  logTimeMs: number;
  timestamp: number;
  headers: readonly Header[];
  topic: string;
  offset: number;
  /** Orders the updates by their last write. */
  sequence: number;
};

/**
 * The task fields that the record cache uses: the input record being processed, and the memory that all caches take.
 */
export type CacheContext = { origin: Origin; cachedBytes: number };

export abstract class Store {
  readonly keyCodec: InternalCodec;
  readonly valueCodec: InternalCodec;
  protected readonly host: StoreHost;
  private cacheContext: CacheContext | null = null;
  /** The deferred updates by changelog key. */
  private cache: Map<ByteString, CachedUpdate> = new Map();
  private writeCount = 0;

  constructor(host: StoreHost) {
    this.host = host;
    this.keyCodec = host.keyCodec;
    this.valueCodec = host.valueCodec;
  }

  /** The oldest time that the store keeps. It ignores older writes. */
  get firstLiveMs(): number {
    return -Infinity;
  }

  /**
   * Throws if the changelog does not accept the timestamp. Operators call it before they advance their stream time, so
   * that a refused record closes no windows.
   */
  checkTimestamp(timestamp: number): void {
    this.host.check(timestamp);
  }

  /** Applies a record of the changelog. */
  abstract restore(key: ByteString, value: ByteString | null, timestamp: number): void;

  /** Returns the rows that match an interactive query, in key order. Internal buffers return no rows. */
  rows(_query: StoreQuery): Iterable<Row> {
    return [];
  }

  /** Returns the number of rows. */
  count(): number {
    let count = 0;
    for (const _ of this.rows({})) count++;
    return count;
  }

  snapshot(): StoreSnapshot {
    return this.host.snapshot();
  }

  decodeKey(bytes: ByteString): unknown {
    return this.decode(this.keyCodec, bytes);
  }

  decodeValue(bytes: ByteString | null | undefined): unknown {
    return bytes === null || bytes === undefined ? null : this.decode(this.valueCodec, bytes);
  }

  /**
   * Decodes stored bytes. A failure throws a `StreamsError`, which `onError` cannot skip, because the current record
   * did not cause it.
   */
  protected decode(codec: InternalCodec, bytes: ByteString): unknown {
    try {
      return decodeBytes(codec, bytes);
    } catch (cause) {
      if (cause instanceof CodecNotReadyError) throw cause;
      throw new StreamsError(
        `store "${this.host.name}" holds data that its codec cannot decode: ${messageOf(cause)}`,
        { cause },
      );
    }
  }

  get cachedCount(): number {
    return this.cache.size;
  }

  enableCache(context: CacheContext): void {
    this.cacheContext = context;
  }

  /**
   * Writes a store update to the changelog and forwards `update` downstream. If the record cache is enabled, both are
   * deferred until `flush`.
   */
  protected publish(
    changelogKey: ByteString,
    oldBytes: ByteString | null,
    newBytes: ByteString | null,
    logTimeMs: number,
    update: Message,
    downstream: Downstream | null,
  ): void {
    const context = this.cacheContext;
    if (context === null) {
      this.host.log(changelogKey, newBytes, logTimeMs);
      downstream?.next(update);
      return;
    }
    const { timestamp } = update;
    const headers = copyHeaders(update.headers);
    if (headers.length > 0) context.cachedBytes += headerBytes(headers);
    const { topic, offset } = context.origin;
    let cached = this.cache.get(changelogKey);
    if (cached === undefined) {
      cached = {
        changelogKey,
        key: copyKey(update.key),
        oldBytes,
        downstream,
        newBytes,
        logTimeMs,
        timestamp,
        headers,
        topic,
        offset,
        sequence: this.writeCount++,
      };
      this.cache.set(changelogKey, cached);
      context.cachedBytes +=
        changelogKey.length + (oldBytes?.length ?? 0) + (newBytes?.length ?? 0);
      context.cachedBytes += 2 * ENTRY_OVERHEAD_BYTES;
    } else {
      context.cachedBytes += (newBytes?.length ?? 0) - (cached.newBytes?.length ?? 0);
      if (cached.headers.length > 0) context.cachedBytes -= headerBytes(cached.headers);
      cached.newBytes = newBytes;
      cached.logTimeMs = logTimeMs;
      cached.timestamp = timestamp;
      cached.headers = headers;
      cached.topic = topic;
      cached.offset = offset;
      cached.sequence = this.writeCount++;
    }
  }

  /**
   * Flushes the record cache: writes each deferred update to the changelog and forwards it downstream. The order is that
   * of each key's last write, so that a window's update comes before the record that closes the window.
   */
  flush(): void {
    const { cache, cacheContext: context } = this;
    if (context === null || cache.size === 0) return;
    const updates = [...cache.values()];
    if (this.writeCount > updates.length) updates.sort((a, b) => a.sequence - b.sequence);
    this.cache = new Map();
    this.writeCount = 0;
    const { partition } = context.origin;
    for (const cached of updates) {
      const { changelogKey, key, oldBytes, newBytes, downstream } = cached;
      if (oldBytes === null && newBytes === null) continue;
      this.host.log(changelogKey, newBytes, cached.logTimeMs);
      if (downstream === null) continue;
      context.origin = new CachedOrigin(cached, partition);
      const oldValue = downstream.sendsOldValues ? this.decodeValue(oldBytes) : null;
      const { timestamp, headers } = cached;
      downstream.next(newMessage(key, this.decodeValue(newBytes), timestamp, headers, oldValue));
    }
  }
}

/**
 * The origin of a flushed update. The cache does not keep input records, so a dead letter carries the update's key and
 * value, which become buffers only then.
 */
class CachedOrigin implements Origin {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  private readonly update: CachedUpdate;

  constructor(update: CachedUpdate, partition: number) {
    this.topic = update.topic;
    this.partition = partition;
    this.offset = update.offset;
    this.update = update;
  }

  get key(): Buffer {
    return fromByteString(this.update.changelogKey);
  }

  get value(): Buffer | null {
    const { newBytes } = this.update;
    return newBytes === null ? null : fromByteString(newBytes);
  }
}

/** Copies a key of the `bytes` codec, which is a view that would keep a whole fetch response in memory. */
function copyKey(key: unknown): unknown {
  if (typeof key !== 'object') return key;
  if (Buffer.isBuffer(key)) return Buffer.from(key);
  const window = key as Windowed<unknown>;
  return Buffer.isBuffer(window.key) && 'start' in window
    ? { ...window, key: Buffer.from(window.key) }
    : key;
}

function headerBytes(headers: readonly Header[]): number {
  let bytes = 0;
  for (const { key, value } of headers)
    bytes += key.length + (value?.length ?? 0) + ENTRY_OVERHEAD_BYTES;
  return bytes;
}

/** A number that is committed with a store's data, such as the highest time that the store has seen. */
export class StoredNumber {
  private readonly table: BufferedTable;
  private readonly name: string;
  private current: number;

  constructor(host: StoreHost, name: string, initial: number) {
    this.table = host.table('numbers');
    this.name = name;
    const stored = this.table.get(name);
    this.current = stored === undefined ? initial : int64At(stored, 0);
  }

  get value(): number {
    return this.current;
  }

  set(value: number): void {
    this.current = value;
    this.table.put(this.name, int64Bytes(value));
  }

  raiseTo(value: number): void {
    if (value > this.current) this.set(value);
  }

  /** Returns the next sequence number. It wraps at 2^31, as in Java. */
  nextSequence(): number {
    this.set((this.current + 1) & 0x7fffffff);
    return this.current;
  }
}
