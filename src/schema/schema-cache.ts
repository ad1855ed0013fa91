/** Caches what a service builds from schemas, such as codecs. The limit is in bytes, because schemas vary in size. */
import { ByteBoundedCache } from '../base/byte-bounded-cache.ts';
import type { LoadedSchema } from './registry-client.ts';

const CACHE_BYTES_MAX = 64 * 1024 * 1024;
/**
 * The estimated heap size of a cached schema and its codec: `BYTES_PER_CHAR` for each character of its text, plus
 * `ENTRY_BYTES`.
 */
const BYTES_PER_CHAR = 32;
const ENTRY_BYTES = 4096;

export class SchemaCache<Value> {
  private readonly opened: ByteBoundedCache<string, Value> = new ByteBoundedCache(CACHE_BYTES_MAX);
  /** The loads in flight, by key, so that concurrent callers share one request to the registry. */
  private readonly opening: Map<string, Promise<Value>> = new Map();

  /**
   * Returns the cached value for `key`. On a miss, it fetches the schema with `load` and builds the value with `open`.
   * A failure is not cached.
   */
  async get(
    key: string,
    load: () => Promise<LoadedSchema>,
    open: (schema: LoadedSchema) => Value,
  ): Promise<Value> {
    const known = this.opened.get(key) ?? this.opening.get(key);
    if (known !== undefined) return known;
    const opening = load().then((schema) => {
      const value = open(schema);
      const chars = schema.references.reduce(
        (sum, { text }) => sum + text.length,
        schema.stored.schema.length,
      );
      // The size is capped so that an oversized schema is still cached, instead of being fetched again for each record.
      this.opened.set(key, value, Math.min(ENTRY_BYTES + chars * BYTES_PER_CHAR, CACHE_BYTES_MAX));
      return value;
    });
    this.opening.set(key, opening);
    return opening.finally(() => this.opening.delete(key));
  }
}
