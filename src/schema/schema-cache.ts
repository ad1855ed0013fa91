/** Caches what is loaded from a registry. The limit is in bytes, because schemas vary in size. */
import { ByteBoundedCache } from '../base/byte-bounded-cache.ts';
import { nowMs } from '../platform/real-time.ts';
import type { SchemaId } from './core/schema-id.ts';

/** `textChars` is the length of the schema texts from which a value was built, or 0 if it keeps nothing of them. */
type Cacheable = { readonly textChars: number };

type Entry<Value> = { readonly value: Value; readonly expiresAtMs: number };

type CacheOptions = {
  readonly bytesMax?: number;
  /** How long a value is kept. Default: forever. */
  readonly maxAgeMs?: number;
};

const CACHE_BYTES_MAX = 64 * 1024 * 1024;
/**
 * The estimated heap size of a cached schema and its codec: `BYTES_PER_CHAR` for each character of its text, plus
 * `ENTRY_BYTES`.
 */
const BYTES_PER_CHAR = 32;
const ENTRY_BYTES = 4096;

export class SchemaCache<Value extends Cacheable> {
  private readonly bytesMax: number;
  private readonly maxAgeMs: number;
  private readonly loaded: ByteBoundedCache<SchemaId, Entry<Value>>;
  /** The loads in flight, so that concurrent callers share one request to the registry. */
  private readonly loading: Map<SchemaId, Promise<Value>> = new Map();

  constructor({ bytesMax = CACHE_BYTES_MAX, maxAgeMs = Infinity }: CacheOptions = {}) {
    this.maxAgeMs = maxAgeMs;
    this.bytesMax = bytesMax;
    this.loaded = new ByteBoundedCache(bytesMax);
  }

  peek(key: SchemaId): Value | undefined {
    const entry = this.loaded.get(key);
    if (entry === undefined || this.maxAgeMs === Infinity) return entry?.value;
    return nowMs() < entry.expiresAtMs ? entry.value : undefined;
  }

  /** Returns the cached value, or else a promise of the result of `load`. A failure is not cached. */
  get(key: SchemaId, load: () => Promise<Value>): Value | Promise<Value> {
    const known = this.peek(key) ?? this.loading.get(key);
    if (known !== undefined) return known;
    const loading = load()
      .then((value) => {
        // The size is capped so that an oversized schema is still cached, instead of being fetched again for each record.
        const bytes = Math.min(ENTRY_BYTES + value.textChars * BYTES_PER_CHAR, this.bytesMax);
        this.loaded.set(key, { value, expiresAtMs: nowMs() + this.maxAgeMs }, bytes);
        return value;
      })
      .finally(() => this.loading.delete(key));
    this.loading.set(key, loading);
    return loading;
  }
}
