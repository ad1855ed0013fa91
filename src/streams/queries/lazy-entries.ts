/**
 * The result of a large scan in a processor: an array that a `for...of` loop reads without loading it.
 *
 * Any other use, such as `length` or `map`, loads all rows first. Either way it shows a snapshot of the store, so the
 * loop may write to the store.
 *
 * Nothing tells whether a processor keeps a result that its loop has read, and loading each one would read the whole
 * store for a loop that needs one row. The snapshot is therefore suspended until the result is used or garbage collected.
 */
import { entryBytes } from '../core/stores/engine.ts';
import type { Row, StoreQuery, StoreSnapshot } from '../core/stores/store.ts';

/** A loop keeps the entries that it has read up to this size, so that they are decoded once and keep their identity. */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;

const INSPECT = Symbol.for('nodejs.util.inspect.custom');

const suspended = new FinalizationRegistry<StoreSnapshot>((snapshot) => snapshot.release());

export type Scan<Item> = {
  readonly query: StoreQuery;
  readonly limit: number;
  readonly decode: (row: Row) => Item;
};

export class LazyEntries<Item> {
  readonly array: Item[];
  private readonly scan: Scan<Item>;
  private snapshot: StoreSnapshot | null;
  private isSuspended = false;
  /** The first entries, which a loop has decoded. */
  private kept: Item[] = [];
  private readonly items: Item[] = [];
  private isLoaded = false;
  private readonly loopCounts = { begun: 0, ended: 0 };

  constructor(snapshot: StoreSnapshot, scan: Scan<Item>) {
    this.snapshot = snapshot;
    this.scan = scan;
    // `console.log` looks at the proxy's target, which is empty until the rows are loaded.
    Object.defineProperty(this.items, INSPECT, { value: () => [...this.load()] });
    this.array = new Proxy(this.items, {
      get: (_, name) =>
        name === Symbol.iterator && !this.isLoaded
          ? () => this.iterate()
          : Reflect.get(this.load(), name),
      set: (_, name, value) => Reflect.set(this.load(), name, value),
      has: (_, name) => Reflect.has(this.load(), name),
      ownKeys: () => Reflect.ownKeys(this.load()),
      getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(this.load(), name),
      defineProperty: (_, name, descriptor) =>
        Reflect.defineProperty(this.load(), name, descriptor),
      deleteProperty: (_, name) => Reflect.deleteProperty(this.load(), name),
      preventExtensions: () => Reflect.preventExtensions(this.load()),
    });
  }

  /** Ends the callback. An array that no loop has finished with is being kept for later, so it is loaded. */
  close(): void {
    const { begun, ended } = this.loopCounts;
    try {
      if (begun === 0 || ended < begun) this.load();
    } finally {
      if (this.snapshot !== null) {
        this.snapshot.suspend();
        this.isSuspended = true;
        suspended.register(this, this.snapshot);
      }
    }
  }

  private *iterate(): Generator<Item> {
    let [count, bytes] = [0, 0];
    this.loopCounts.begun++;
    try {
      if (this.isSuspended) this.load();
      for (const row of this.isLoaded ? [] : this.rows()) {
        const item = this.kept[count] ?? this.scan.decode(row);
        bytes += entryBytes(row.key, row.value);
        if (bytes <= KEPT_BYTES_MAX) this.kept[count] = item;
        count++;
        yield item;
        if (this.isLoaded) break;
      }
      if (!this.isLoaded && this.kept.length === count) this.fill(this.kept);
      else while (count < this.items.length) yield this.items[count++]!;
    } finally {
      this.loopCounts.ended++;
    }
  }

  private load(): Item[] {
    if (!this.isLoaded)
      this.fill(Array.from(this.rows(), (row, at) => this.kept[at] ?? this.scan.decode(row)));
    return this.items;
  }

  private fill(items: readonly Item[]): void {
    for (const item of items) this.items.push(item);
    this.isLoaded = true;
    this.kept = [];
    // Every write to the store records an old value while a snapshot is open.
    this.snapshot!.release();
    this.snapshot = null;
  }

  private *rows(): Generator<Row> {
    const snapshot = this.snapshot!;
    if (this.isSuspended) snapshot.resume();
    let left = this.scan.limit;
    for (const row of snapshot.store.rows(this.scan.query)) {
      yield row;
      if (--left === 0) return;
    }
  }
}
