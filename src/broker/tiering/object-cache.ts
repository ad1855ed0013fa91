/**
 * Keeps decoded parts of remote objects in memory. A lookup never waits: on a miss it starts the read and returns
 * `PENDING`. The caller repeats its whole operation when `takeWoken` has returned its partition's `RemoteLog`.
 *
 * Memory is bounded by the two caches, a pool of evicted buffers, and `remote.log.reader.threads` reads in flight.
 *
 * Without the pool, garbage collection takes most of the CPU time of a catch-up read. A buffer has one owner at a time: the
 * pool, a read in flight, or the cache. Records are evicted only in `onCompleted`, when no Fetch response is being
 * built. The pool does not hand out a buffer while an unsent response holds a slice of it.
 */
import { ByteBoundedCache } from '../../base/collections/byte-bounded-cache.ts';
import { messageOf } from '../../base/error-message.ts';
import type { RateLimitedWarnings } from '../../base/rate-limited-warnings.ts';
import type { ByteRange } from '../core/tiering/object-layout.ts';
import { ReadBuffers } from '../log/cache/read-buffers.ts';
import type { NodeView } from '../node/node-view.ts';
import type { ObjectCompletion, ObjectStore, StoreFailure } from './object-store.ts';
import type { RemoteLog } from './remote-log.ts';
import type { TierHost } from './remote-tier.ts';
import type { TierCounters } from './tier-metrics.ts';

/** The result of a lookup without a value. `error` describes a permanent failure, and is null if a retry may succeed. */
export class Unavailable {
  readonly error: string | null;

  constructor(error: string | null) {
    this.error = error;
  }
}

export const PENDING: Unavailable = new Unavailable(null);

/** A part of an object. `decode` throws if the bytes are malformed. */
export type ObjectPart<Value> = {
  readonly key: string;
  readonly range: ByteRange | null;
  readonly decode: (bytes: Buffer) => Value;
  /** Whether the value is the range's bytes themselves, and their buffer may be reused once they are evicted. */
  readonly isReusable?: boolean;
};

/** Records and indexes have a cache each, so that a long read does not evict the indexes that it needs. */
export type CacheKind = 'records' | 'indexes';

/** A read from the object store that is in flight. */
type Read = {
  readonly id: string;
  readonly kind: CacheKind;
  readonly remote: RemoteLog;
  readonly part: ObjectPart<object>;
  /** The buffer from the pool into which the object store may write the result. */
  readonly target?: Buffer | undefined;
};

type Failure = StoreFailure & { readonly retryAtMs: number; isReported: boolean };

const INDEX_BYTES_MAX = 32 * 1024 * 1024;
/** The memory that an entry takes besides its bytes. */
const ENTRY_BYTES = 256;
const RETRY_MS = 500;
/** The size limit of the pool, as a fraction of the cache for records. Read-ahead may use the same fraction. */
const POOL_SHARE = 1 / 4;

export class ObjectCache {
  readonly recordBytesMax: number;
  /** The number of reads that have failed temporarily. */
  outageCount = 0;
  private readonly node: NodeView;
  private readonly store: ObjectStore;
  private readonly counters: TierCounters;
  private readonly warnings: RateLimitedWarnings;
  private readonly caches: Record<CacheKind, ByteBoundedCache<string, object>>;
  private readonly buffers: ReadBuffers;
  /** The cached values whose buffers came from the pool, and return to it on eviction. */
  private readonly pooled: WeakSet<object> = new WeakSet();
  private readonly reads: Map<number, Read> = new Map();
  private readonly idsInFlight: Set<string> = new Set();
  /** The failed reads by part id, oldest first. A part is not requested again until its `retryAtMs`. */
  private readonly failures: Map<string, Failure> = new Map();
  /** The logs whose lookups have missed since the last `takeWoken`. */
  private readonly waitingLogs: Set<RemoteLog> = new Set();
  /** Whether a read has completed, or a backoff has ended, since the last `takeWoken`. */
  private hasChanged = false;

  constructor(
    { node, isHeld }: Pick<TierHost, 'node' | 'isHeld'>,
    store: ObjectStore,
    recordBytesMax: number,
    counters: TierCounters,
    warnings: RateLimitedWarnings,
  ) {
    this.node = node;
    this.store = store;
    this.recordBytesMax = recordBytesMax;
    this.counters = counters;
    this.warnings = warnings;
    this.buffers = new ReadBuffers(POOL_SHARE * recordBytesMax, isHeld);
    this.caches = {
      records: new ByteBoundedCache(recordBytesMax),
      indexes: new ByteBoundedCache(INDEX_BYTES_MAX),
    };
  }

  /** How many more reads may start. */
  get freeSlots(): number {
    return this.node.config.int('remote.log.reader.threads') - this.reads.size;
  }

  /** Returns the part with this id. `describe` is called on a miss. */
  get<Value extends object>(
    remote: RemoteLog,
    kind: CacheKind,
    id: string,
    describe: () => ObjectPart<Value>,
  ): Value | Unavailable {
    const value = this.peek(remote, kind, id, describe);
    return value ?? this.waitOrFail(remote, id);
  }

  /** Like `get`, but for read-ahead: the log does not wait for the part, and only a later `get` reports a failure. */
  peek<Value extends object>(
    remote: RemoteLog,
    kind: CacheKind,
    id: string,
    describe: () => ObjectPart<Value>,
  ): Value | undefined {
    const value = this.caches[kind].get(id);
    if (value !== undefined) return value as Value;
    if (this.idsInFlight.has(id) || this.failures.has(id) || this.freeSlots <= 0) return undefined;
    const part = describe();
    if (part.range?.size === 0) {
      this.insert({ id, kind, remote, part }, Buffer.alloc(0));
      return this.caches[kind].get(id) as Value | undefined;
    }
    this.idsInFlight.add(id);
    const { key, range, isReusable } = part;
    const target = isReusable === true ? this.buffers.take(range!.size) : undefined;
    const requestId = this.store.start({ kind: 'get', key, range, target });
    this.reads.set(requestId, { id, kind, remote, part, target });
    this.counters.add('fetchRequests', remote, 1);
    return undefined;
  }

  /** Reports a permanent failure that the caller has found, with the same backoff as for a failed read. */
  reject(remote: RemoteLog, id: string, message: string): Unavailable {
    if (!this.failures.has(id)) this.fail(remote, id, { message, isTemporary: false });
    return this.waitOrFail(remote, id);
  }

  /** Returns whether the completion belonged to this cache. */
  onCompleted({ requestId, result }: ObjectCompletion): boolean {
    const read = this.reads.get(requestId);
    if (read === undefined) return false;
    this.reads.delete(requestId);
    this.idsInFlight.delete(read.id);
    this.hasChanged = true;
    const { target } = read;
    if (Buffer.isBuffer(result)) {
      if (result.buffer === target?.buffer) this.pooled.add(result);
      else if (target !== undefined) this.buffers.drop(target);
      this.insert(read, result);
    } else {
      // The target is not reused, because a request that has failed may still write to it.
      this.fail(read.remote, read.id, result);
    }
    return true;
  }

  /** Returns the logs whose lookups may now have another result. */
  takeWoken(): readonly RemoteLog[] {
    for (const [id, { retryAtMs }] of this.failures) {
      if (retryAtMs > this.node.nowMs) break;
      this.failures.delete(id);
      this.hasChanged = true;
    }
    if (!this.hasChanged) return NO_LOGS;
    this.hasChanged = false;
    const woken = [...this.waitingLogs];
    this.waitingLogs.clear();
    return woken;
  }

  nextDeadlineMs(): number {
    return this.failures.values().next().value?.retryAtMs ?? Infinity;
  }

  /** Handles a miss. A permanent failure is returned once per read, because an error in every fetch makes a consumer spin. */
  private waitOrFail(remote: RemoteLog, id: string): Unavailable {
    const failure = this.failures.get(id);
    this.waitingLogs.add(remote);
    if (failure === undefined || failure.isTemporary || failure.isReported) return PENDING;
    failure.isReported = true;
    return new Unavailable(failure.message);
  }

  private insert({ id, kind, remote, part }: Read, bytes: Buffer): void {
    this.counters.add('fetchBytes', remote, bytes.length);
    try {
      if (part.range !== null && bytes.length !== part.range.size)
        throw new Error('it is shorter than its manifest says');
      const value = part.decode(bytes);
      const sizeBytes = ENTRY_BYTES + (Buffer.isBuffer(value) ? value.length : bytes.length);
      // One operation needs up to three indexes at once, so each must fit however large it is.
      const evicted = this.caches[kind].set(
        id,
        value,
        kind === 'indexes' ? Math.min(sizeBytes, INDEX_BYTES_MAX / 4) : sizeBytes,
      );
      for (const it of evicted) if (this.pooled.has(it)) this.buffers.drop(it as Buffer);
    } catch (error) {
      this.fail(remote, id, { message: `${part.key}: ${messageOf(error)}`, isTemporary: false });
    }
  }

  private fail(remote: RemoteLog, id: string, { message, isTemporary }: StoreFailure): void {
    const { nowMs } = this.node;
    this.failures.delete(id);
    this.failures.set(id, { message, isTemporary, retryAtMs: nowMs + RETRY_MS, isReported: false });
    if (isTemporary) this.outageCount++;
    this.counters.add('fetchErrors', remote, 1);
    this.warnings.warn(nowMs, 'cannot read from the remote tier', {
      partition: remote.name,
      error: message,
    });
  }
}

const NO_LOGS: readonly RemoteLog[] = [];
