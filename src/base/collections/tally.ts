/** A multiset: counts how often each key has been added. A key with a count of 0 takes no memory. */
import { assert } from '../assert.ts';

export class Tally<Key> {
  private readonly countByKey: Map<Key, number> = new Map();

  /** The number of different keys. */
  get size(): number {
    return this.countByKey.size;
  }

  count(key: Key): number {
    return this.countByKey.get(key) ?? 0;
  }

  keys(): IterableIterator<Key> {
    return this.countByKey.keys();
  }

  add(key: Key): void {
    this.countByKey.set(key, this.count(key) + 1);
  }

  remove(key: Key): void {
    const count = this.count(key);
    assert(count > 0, 'a key must be added before it is removed');
    if (count === 1) this.countByKey.delete(key);
    else this.countByKey.set(key, count - 1);
  }
}
