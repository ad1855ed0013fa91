/** Java's hash codes and the iteration order of its hash tables, on which Kafka's behaviour and output depend. */

const DEFAULT_CAPACITY = 16;
const LOAD_FACTOR = 0.75;

/** Computes java.lang.String.hashCode. Both Java and JavaScript strings consist of UTF-16 code units. */
export function javaHashCode(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(31, hash) + text.charCodeAt(i)) | 0;
  return hash;
}

/** Returns the distinct strings in the order of a java.util.HashSet or HashMap to which they were added one by one. */
export function inHashOrder(keys: Iterable<string>, initialCapacity?: number): string[] {
  return inHashOrderBy([...new Set(keys)], javaHashCode, initialCapacity);
}

/** Like `inHashOrder`, for items of any type. Duplicates are kept. */
export function inHashOrderBy<Item>(
  items: readonly Item[],
  hashOf: (item: Item) => number,
  initialCapacity: number = DEFAULT_CAPACITY,
): Item[] {
  return byBucket(items, hashOf, bucketCount(initialCapacity, items.length));
}

/**
 * Like `inHashOrder`, for a HashMap on which `computeIfAbsent` was called with each of `keys`. Unlike `put`, that method
 * inserts at the head of a bucket, and grows the table only in the next call.
 */
export function inComputedHashOrder(keys: readonly string[], initialCapacity: number): string[] {
  const buckets = bucketCount(initialCapacity, new Set(keys.slice(0, -1)).size);
  return byBucket([...new Set(keys)].reverse(), javaHashCode, buckets);
}

function bucketCount(initialCapacity: number, size: number): number {
  let buckets = 2 ** Math.ceil(Math.log2(Math.max(initialCapacity, 1)));
  while (size > buckets * LOAD_FACTOR) buckets *= 2;
  return buckets;
}

function byBucket<Item>(
  items: readonly Item[],
  hashOf: (item: Item) => number,
  buckets: number,
): Item[] {
  const placed = items.map((item) => {
    const hash = hashOf(item);
    return { item, bucket: (hash ^ (hash >>> 16)) & (buckets - 1) };
  });
  return placed.sort((a, b) => a.bucket - b.bucket).map(({ item }) => item);
}
