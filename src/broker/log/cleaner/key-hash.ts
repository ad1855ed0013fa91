/**
 * A keyed 128-bit hash of record keys (HalfSipHash-2-4, extended to four output words), so that the cleaner need not
 * store the keys. Kafka uses MD5. With a random secret per cleaner, a producer cannot craft colliding keys, which would
 * make compaction drop live records.
 */
export class KeyHash {
  /** `a` to `d` hold the result of the last `hash` call, as four signed 32-bit words. */
  a = 0;
  b = 0;
  c = 0;
  d = 0;
  private readonly secret0: number;
  private readonly secret1: number;
  private v0 = 0;
  private v1 = 0;
  private v2 = 0;
  private v3 = 0;

  constructor(secret0: number, secret1: number) {
    this.secret0 = secret0 | 0;
    this.secret1 = secret1 | 0;
  }

  hash(bytes: Buffer, start: number, sizeBytes: number): void {
    this.v0 = this.secret0;
    this.v1 = this.secret1 ^ 0xee;
    this.v2 = this.secret0 ^ 0x6c796765;
    this.v3 = this.secret1 ^ 0x74656462;
    const wordsEnd = start + (sizeBytes & ~3);
    let at = start;
    for (; at < wordsEnd; at += 4) {
      this.mix(
        (bytes[at] as number) |
          ((bytes[at + 1] as number) << 8) |
          ((bytes[at + 2] as number) << 16) |
          ((bytes[at + 3] as number) << 24),
      );
    }
    let last = sizeBytes << 24;
    for (let shift = 0; at < start + sizeBytes; shift += 8)
      last |= (bytes[at++] as number) << shift;
    this.mix(last);
    this.v2 ^= 0xee;
    this.a = this.squeeze();
    this.v1 ^= 0xdd;
    this.b = this.squeeze();
    this.v1 ^= 0xcc;
    this.c = this.squeeze();
    this.v1 ^= 0xbb;
    this.d = this.squeeze();
  }

  private mix(word: number): void {
    this.v3 ^= word;
    this.rounds(2);
    this.v0 ^= word;
  }

  private squeeze(): number {
    this.rounds(4);
    return this.v1 ^ this.v3;
  }

  private rounds(count: number): void {
    let { v0, v1, v2, v3 } = this;
    for (let i = 0; i < count; i++) {
      v0 = (v0 + v1) | 0;
      v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
      v0 = (v0 << 16) | (v0 >>> 16);
      v2 = (v2 + v3) | 0;
      v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
      v0 = (v0 + v3) | 0;
      v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
      v2 = (v2 + v1) | 0;
      v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
      v2 = (v2 << 16) | (v2 >>> 16);
    }
    this.v0 = v0;
    this.v1 = v1;
    this.v2 = v2;
    this.v3 = v3;
  }
}
