/** Seeded choices for requests that are mostly valid, so that they reach the checks behind the first ones. */
import type { Prng } from '../../src/base/prng.ts';

/** How often a field gets an unusual value by default. */
export const ODD = 0.04;

export class Choices {
  protected readonly prng: Prng;

  constructor(prng: Prng) {
    this.prng = prng;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.prng.below(items.length)]!;
  }

  /** Returns `value` or, with the given probability, one of `others`. */
  usually<Value, Other>(
    value: Value,
    others: readonly Other[],
    probability: number = ODD,
  ): Value | Other {
    return this.prng.chance(probability) ? this.pick(others) : value;
  }

  /** Keeps each item with the given probability. */
  some<Item>(items: readonly Item[], probability = 0.5): Item[] {
    return items.filter(() => this.prng.chance(probability));
  }

  /** Returns one new item, and sometimes none or several. */
  few<Item>(create: () => Item): Item[] {
    return Array.from({ length: this.usually(1, [0, 2, 2, 3], 0.3) }, create);
  }
}
