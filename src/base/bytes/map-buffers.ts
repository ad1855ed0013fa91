/**
 * Returns a deep copy of `value`, which consists of arrays and plain objects. Each buffer in it is replaced with the
 * result of calling `other` on that buffer.
 */
export function mapBuffers<Value>(value: Value, other: (bytes: Buffer) => Buffer): Value {
  if (Buffer.isBuffer(value)) return other(value) as Value;
  if (Array.isArray(value)) return value.map((item) => mapBuffers(item, other)) as Value;
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([name, item]) => [name, mapBuffers(item, other)]);
  return Object.fromEntries(entries) as Value;
}
