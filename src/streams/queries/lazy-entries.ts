/**
 * The result of a large scan in a processor: an array that a `for...of` loop reads without loading it.
 *
 * Any other use, such as `length` or `map`, loads all rows first. Either way it shows a snapshot of the store, so the
 * loop may write to the store. The snapshot ends with the processor's callback.
 */
import { StreamsError } from '../core/errors.ts';
import { ENTRY_OVERHEAD_BYTES } from '../core/stores/buffered-table.ts';
import type { Row, StoreQuery, StoreSnapshot } from '../core/stores/store.ts';

/** A loop keeps the entries that it has read up to this size, so that a smaller result can be used again later. */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;

const INSPECT = Symbol.for('nodejs.util.inspect.custom');

export type Scan<Item> = {
  readonly query: StoreQuery;
  readonly limit: number;
  readonly decode: (row: Row) => Item;
};

export class LazyEntries<Item> {
  readonly array: Item[];
  private readonly scan: Scan<Item>;
  private snapshot: StoreSnapshot | null;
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

  /** Ends the snapshot. An array that no loop has finished with is being kept for later, so it is loaded. */
  close(): void {
    const { begun, ended } = this.loopCounts;
    try {
      if (begun === 0 || ended < begun) this.load();
    } finally {
      this.snapshot?.release();
      this.snapshot = null;
    }
  }

  private *iterate(): Generator<Item> {
    const kept: Item[] = [];
    let [count, bytes] = [0, 0];
    this.loopCounts.begun++;
    try {
      for (const row of this.isLoaded ? [] : this.rows()) {
        const item = this.scan.decode(row);
        bytes += row.key.length + row.value.length + ENTRY_OVERHEAD_BYTES;
        if (bytes <= KEPT_BYTES_MAX) kept.push(item);
        count++;
        yield item;
        if (this.isLoaded) break;
      }
      if (!this.isLoaded && kept.length === count) this.fill(kept);
      else while (count < this.items.length) yield this.items[count++]!;
    } finally {
      this.loopCounts.ended++;
    }
  }

  private load(): Item[] {
    if (!this.isLoaded) this.fill(Array.from(this.rows(), this.scan.decode));
    return this.items;
  }

  private fill(items: readonly Item[]): void {
    for (const item of items) this.items.push(item);
    this.isLoaded = true;
    // Every write to the store updates each open snapshot.
    this.snapshot?.release();
  }

  private *rows(): Generator<Row> {
    if (this.snapshot === null) {
      throw new StreamsError(
        'a large result of entries() was read by a loop in an earlier callback: keep [...store.entries()] instead',
      );
    }
    let left = this.scan.limit;
    for (const row of this.snapshot.store.rows(this.scan.query)) {
      yield row;
      if (--left === 0) return;
    }
  }
}
