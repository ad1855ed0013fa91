/**
 * Estimates the heap that a parsed schema retains. The length of the text is no guide: depending on
 * its shape, a schema takes between 3 and 70 times as much once it is parsed.
 */

// Approximate sizes in V8 on 64-bit machines.
const OBJECT_BYTES = 32;
const SLOT_BYTES = 8;
const STRING_BYTES = 24;
const TABLE_BYTES = 160;
const TABLE_ENTRY_BYTES = 48;

/**
 * Returns the approximate heap size of everything that is reachable from `root` through own properties, Maps and Sets.
 * Each object is counted once.
 */
export function estimateHeapBytes(root: object): number {
  const objects = new Set<object>([root]);
  let bytes = 0;
  const visit = (value: unknown): void => {
    bytes += SLOT_BYTES;
    if (typeof value === 'string') bytes += STRING_BYTES + value.length;
    else if (typeof value === 'object' && value !== null) objects.add(value);
  };
  // `objects` is also the work queue: iterating a Set includes the objects that `visit` adds meanwhile.
  for (const object of objects) {
    bytes += OBJECT_BYTES;
    if (Array.isArray(object)) {
      for (const item of object) visit(item);
    } else if (object instanceof Map || object instanceof Set) {
      bytes += TABLE_BYTES + TABLE_ENTRY_BYTES * object.size;
      for (const value of object.values()) visit(value);
      if (object instanceof Map) for (const key of object.keys()) visit(key);
    } else if (ArrayBuffer.isView(object)) {
      bytes += object.byteLength;
    } else {
      for (const name in object) visit(Reflect.get(object, name));
    }
  }
  return bytes;
}
