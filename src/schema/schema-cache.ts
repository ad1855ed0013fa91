/** Caches what is loaded from a registry. The limit is in bytes, because schemas vary in size. */
import { ByteBoundedCache } from '../base/collections/byte-bounded-cache.ts';
import type { SchemaId } from './core/schema-id.ts';
import { type Lease, SchemaChecks } from './schema-checks.ts';

/** `textChars` is the length of the schema texts from which a value was built, or 0 if it keeps nothing of them. */
type Cacheable = { readonly textChars: number };

type Entry<Value> = { readonly value: Value; readonly lease: Lease };

type CacheOptions = {
  readonly bytesMax?: number;
  readonly checks?: SchemaChecks;
};

const CACHE_BYTES_MAX = 64 * 1024 * 1024;
/**
 * The estimated heap size of a cached schema and its codec: `BYTES_PER_CHAR` for each character of its text, plus
 * `ENTRY_BYTES`.
 */
const BYTES_PER_CHAR = 32;
const ENTRY_BYTES = 4096;

export class SchemaCache<Value extends Cacheable> {
  readonly checks: SchemaChecks;
  private readonly bytesMax: number;
  private readonly loaded: ByteBoundedCache<SchemaId, Entry<Value>>;
  /** The loads in flight, so that concurrent callers share one request to the registry. */
  private readonly loading: Map<SchemaId, Promise<Value>> = new Map();

  constructor({ bytesMax = CACHE_BYTES_MAX, checks = new SchemaChecks() }: CacheOptions = {}) {
    this.checks = checks;
    this.bytesMax = bytesMax;
    this.loaded = new ByteBoundedCache(bytesMax);
  }

  /** Returns the cached value without a check. */
  peek(key: SchemaId): Value | undefined {
    const entry = this.loaded.get(key);
    return entry?.lease.isValid ? entry.value : undefined;
  }

  delete(key: SchemaId): void {
    this.loaded.delete(key);
  }

  /**
   * Returns the cached value, or else a promise of the result of `load`. A failure is not cached.
   *
   * @param confirm Asks the registry whether a cached value still holds. If it does not, the value is loaded again.
   */
  get(
    key: SchemaId,
    load: () => Promise<Value>,
    confirm: (value: Value) => Promise<boolean>,
  ): Value | Promise<Value> {
    const entry = this.loaded.get(key);
    if (!entry?.lease.isValid) return this.load(key, load);
    const { value, lease } = entry;
    const checking = this.checks.renew(lease, () => confirm(value));
    return checking?.then(() => (lease.isValid ? value : this.load(key, load))) ?? value;
  }

  private load(key: SchemaId, load: () => Promise<Value>): Promise<Value> {
    const known = this.loading.get(key);
    if (known !== undefined) return known;
    const loading = load()
      .then((value) => {
        // The size is capped so that an oversized schema is still cached, instead of being fetched again for each record.
        const bytes = Math.min(ENTRY_BYTES + value.textChars * BYTES_PER_CHAR, this.bytesMax);
        this.loaded.set(key, { value, lease: this.checks.newLease() }, bytes);
        return value;
      })
      .finally(() => this.loading.delete(key));
    this.loading.set(key, loading);
    return loading;
  }
}
