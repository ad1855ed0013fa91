/**
 * A heap of member indexes, ordered by partition count. The lower index wins a tie.
 *
 * The caller pushes a member again whenever its count changes. The member's earlier entries are then stale, and are
 * dropped lazily when they reach the top.
 */
/** The multiplier that packs a partition count and a member index into one integer heap key. It exceeds both. */
const BASE = 2 ** 26;

export class SizeHeap {
  private readonly sizes: readonly number[];
  private readonly isMost: boolean;
  private readonly keys: number[];

  constructor(sizes: readonly number[], order: 'fewest' | 'most') {
    this.sizes = sizes;
    this.isMost = order === 'most';
    this.keys = [];
  }

  /** Returns the index of the member at the top of the heap, or -1 if the heap is empty. */
  first(): number {
    const { keys, sizes } = this;
    for (;;) {
      const key = keys[0];
      if (key === undefined) return -1;
      const index = key % BASE;
      if (this.keyOf(index, sizes[index]!) === key) return index;
      this.dropFirst();
    }
  }

  push(index: number): void {
    const { keys } = this;
    const key = this.keyOf(index, this.sizes[index]!);
    let at = keys.length;
    keys.push(key);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (keys[parent]! <= key) break;
      keys[at] = keys[parent]!;
      at = parent;
    }
    keys[at] = key;
  }

  private keyOf(index: number, size: number): number {
    return (this.isMost ? BASE - size : size) * BASE + index;
  }

  private dropFirst(): void {
    const { keys } = this;
    const last = keys.pop()!;
    if (keys.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= keys.length) break;
      if (child + 1 < keys.length && keys[child + 1]! < keys[child]!) child++;
      if (keys[child]! >= last) break;
      keys[at] = keys[child]!;
      at = child;
    }
    keys[at] = last;
  }
}
