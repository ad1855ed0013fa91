/** Splits items into consecutive batches of `size`. Only the last batch may be smaller, and none is empty. */
export function* inBatches<Item>(items: readonly Item[], size: number): Generator<Item[]> {
  for (let at = 0; at < items.length; at += size) yield items.slice(at, at + size);
}
