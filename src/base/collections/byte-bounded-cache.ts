/** A least-recently-used cache whose limit is the total size of its values, not their number. */
export class ByteBoundedCache<Key, Value> {
  private readonly bytesMax: number;
  /** The cached values with their sizes, least recently used first. */
  private readonly entries: Map<Key, { readonly value: Value; readonly bytes: number }> = new Map();
  private totalBytes = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get(key: Key): Value | undefined {
    const entry = this.entries.get(key);
    if (entry === undefined) return undefined;
    this.entries.delete(key);
    this.entries.set(key, entry);
    return entry.value;
  }

  /**
   * Stores a value and evicts the least recently used entries until it fits. A value larger than the whole cache is not
   * stored. Returns the evicted values.
   */
  set(key: Key, value: Value, bytes: number): Value[] {
    const evicted: Value[] = [];
    this.delete(key);
    if (bytes > this.bytesMax) return evicted;
    this.entries.set(key, { value, bytes });
    this.totalBytes += bytes;
    for (const [oldest, entry] of this.entries) {
      if (this.totalBytes <= this.bytesMax) break;
      this.delete(oldest);
      evicted.push(entry.value);
    }
    return evicted;
  }

  delete(key: Key): void {
    this.totalBytes -= this.entries.get(key)?.bytes ?? 0;
    this.entries.delete(key);
  }
}
