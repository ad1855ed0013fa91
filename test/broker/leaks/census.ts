/** Counts what an object references, so that a leak shows with the name of the field that grows. */

/**
 * Returns the number of entries of all maps, sets and arrays that `root` reaches, by `Class.field`. Anonymous objects and
 * nested collections count towards the field that holds them. `excluded` objects are not entered.
 */
export function takeCensus(root: object, excluded: readonly object[]): Map<string, number> {
  const counts = new Map<string, number>();
  const seen = new Set<unknown>([root, ...excluded]);
  const queue: [object, string][] = [[root, '']];
  const visit = (value: unknown, place: string): void => {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
    if (!seen.has(value)) queue.push([value, place]);
    seen.add(value);
  };
  for (const [value, place] of queue) {
    if (value instanceof Map || value instanceof Set || Array.isArray(value)) {
      const entries = [...value.entries()].filter(([, it]) => it !== undefined);
      counts.set(place, (counts.get(place) ?? 0) + entries.length);
      for (const it of entries.flat()) visit(it, place);
      continue;
    }
    const className: string = value.constructor?.name ?? 'Object';
    const isPart = className === 'Object' || GENERIC_CLASSES.has(className);
    const fields = Object.entries(value);
    if (className === 'Object') counts.set(place, (counts.get(place) ?? 0) + fields.length);
    for (const [name, it] of fields) visit(it, isPart ? place : `${className}.${name}`);
  }
  return counts;
}

const GENERIC_CLASSES: ReadonlySet<string> = new Set(['RingQueue', 'DeadlineHeap']);

/** Returns `Class.field`. Unlike a string, the arguments follow a rename, and the compiler checks them. */
export function fieldOf<T>(
  owner: { name: string; prototype: T },
  pick: (it: T) => unknown,
): string {
  return `${owner.name}.${pick(new Proxy({}, { get: (_, name) => name }) as T)}`;
}

export function totalOf(sizeByField: ReadonlyMap<string, number>): number {
  return [...sizeByField.values()].reduce((sum, size) => sum + size, 0);
}
