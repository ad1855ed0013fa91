/** Java's hash codes and the iteration order of its hash tables, on which Kafka's behaviour and output depend. */

const BUCKETS_MIN = 16;
const LOAD_FACTOR = 0.75;

/** Computes java.lang.String.hashCode. Both Java and JavaScript strings consist of UTF-16 code units. */
export function javaHashCode(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(31, hash) + text.charCodeAt(i)) | 0;
  return hash;
}

/** Returns the items in the order of a java.util.HashSet or HashMap to which they were added one by one. */
export function inHashOrder<Item>(items: readonly Item[], hashOf: (item: Item) => number): Item[] {
  let buckets = BUCKETS_MIN;
  while (items.length > buckets * LOAD_FACTOR) buckets *= 2;
  const bucketOf = (item: Item): number => {
    const hash = hashOf(item);
    return (hash ^ (hash >>> 16)) & (buckets - 1);
  };
  return [...items].sort((a, b) => bucketOf(a) - bucketOf(b));
}
