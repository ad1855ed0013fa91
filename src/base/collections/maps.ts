/** A `Map` or a `WeakMap`. */
type AnyMap<K, V> = { get(key: K): V | undefined; set(key: K, value: V): unknown };

/** Returns the key's value. If the map has none, it stores and returns the result of `make`. */
export function getOrMake<K, V>(map: AnyMap<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}

/** `Map.groupBy`, which Node 20 lacks. */
export function groupBy<K, V>(items: Iterable<V>, keyOf: (item: V) => K): Map<K, V[]> {
  const groups = new Map<K, V[]>();
  for (const item of items) getOrMake(groups, keyOf(item), () => []).push(item);
  return groups;
}
