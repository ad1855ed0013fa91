/** Keeps the latest item for each key, up to `countMax` keys. The least recently updated key is evicted first. */
export class RecentItems<Thing> {
  private readonly countMax: number;
  /** The items, least recently updated first. */
  private readonly byKey: Map<string, Thing> = new Map();

  constructor(countMax: number) {
    this.countMax = countMax;
  }

  find(key: string): Thing | undefined {
    return this.byKey.get(key);
  }

  /** Returns the item that it has evicted, if any. */
  put(key: string, thing: Thing): Thing | undefined {
    this.byKey.delete(key);
    this.byKey.set(key, thing);
    if (this.byKey.size <= this.countMax) return undefined;
    const [oldestKey, oldest] = this.byKey.entries().next().value!;
    this.byKey.delete(oldestKey);
    return oldest;
  }

  delete(key: string): void {
    this.byKey.delete(key);
  }

  values(): IterableIterator<Thing> {
    return this.byKey.values();
  }

  clear(): void {
    this.byKey.clear();
  }
}
