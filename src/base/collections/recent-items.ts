/** Keeps the latest item for each key, up to `countMax` keys. The least recently updated key is evicted first. */
export class RecentItems<Thing> {
  private readonly countMax: number;
  /** The items, least recently updated first. */
  private readonly byKey: Map<string, Thing> = new Map();
  /**
   * Stands before the oldest item during a series of evictions. A new iterator would have to pass the holes that all
   * earlier evictions have left in the map. An idle iterator keeps the map's former tables alive, so any other removal
   * drops it.
   */
  private oldest: Iterator<[string, Thing]> | null = null;

  constructor(countMax: number) {
    this.countMax = countMax;
  }

  find(key: string): Thing | undefined {
    return this.byKey.get(key);
  }

  /** Returns the item that it has evicted, if any. */
  put(key: string, thing: Thing): Thing | undefined {
    this.delete(key);
    this.byKey.set(key, thing);
    if (this.byKey.size <= this.countMax) return undefined;
    this.oldest ??= this.byKey.entries();
    const [oldestKey, oldest] = this.oldest.next().value as [string, Thing];
    this.byKey.delete(oldestKey);
    return oldest;
  }

  delete(key: string): void {
    if (this.byKey.delete(key)) this.oldest = null;
  }

  values(): IterableIterator<Thing> {
    return this.byKey.values();
  }

  clear(): void {
    this.byKey.clear();
    this.oldest = null;
  }
}
