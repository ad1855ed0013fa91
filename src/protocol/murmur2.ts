/** The hash with which Kafka assigns keys to partitions. */
const SEED = 0x9747b28c;
const M = 0x5bd1e995;

/** Returns the hash of org.apache.kafka.common.utils.Utils.murmur2, as a signed 32-bit number. */
export function murmur2(data: Buffer): number {
  const { length } = data;
  let h = (SEED ^ length) | 0;
  const wordsEnd = length & ~3;
  for (let i = 0; i < wordsEnd; i += 4) {
    let k = Math.imul(data.readInt32LE(i), M);
    k = Math.imul(k ^ (k >>> 24), M);
    h = Math.imul(h, M) ^ k;
  }
  const rest = length & 3;
  if (rest > 0) {
    for (let i = rest - 1; i >= 0; i--) h ^= data[wordsEnd + i]! << (8 * i);
    h = Math.imul(h, M);
  }
  h = Math.imul(h ^ (h >>> 13), M);
  return h ^ (h >>> 15);
}
