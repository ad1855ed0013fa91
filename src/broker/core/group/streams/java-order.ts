/**
 * Reproduces the order of Java's PriorityQueue. Kafka breaks ties by this order and by a HashMap's (`inHashOrder`),
 * so using the same order gives a group the same task assignment on either broker.
 */

/** A min-heap that breaks ties exactly as Java's PriorityQueue does. */
export class JavaQueue<T> {
  private readonly items: T[] = [];
  private readonly weightOf: (item: T) => number;

  constructor(items: Iterable<T>, weightOf: (item: T) => number) {
    this.weightOf = weightOf;
    for (const item of items) this.add(item);
  }

  get size(): number {
    return this.items.length;
  }

  add(item: T): void {
    const { items, weightOf } = this;
    const weight = weightOf(item);
    let at = items.length;
    items.push(item);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (weight >= weightOf(items[parent]!)) break;
      items[at] = items[parent]!;
      at = parent;
    }
    items[at] = item;
  }

  poll(): T | undefined {
    const { items, weightOf } = this;
    const first = items[0];
    const last = items.pop();
    if (last === undefined || items.length === 0) return first;
    const weight = weightOf(last);
    let at = 0;
    while (at < items.length >> 1) {
      let child = 2 * at + 1;
      if (child + 1 < items.length && weightOf(items[child]!) > weightOf(items[child + 1]!))
        child++;
      if (weight <= weightOf(items[child]!)) break;
      items[at] = items[child]!;
      at = child;
    }
    items[at] = last;
    return first;
  }
}
