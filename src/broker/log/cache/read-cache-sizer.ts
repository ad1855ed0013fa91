/**
 * Adapts the size of the cache for synchronous disk reads, between 1 MiB and, by default, 24 MiB.
 *
 * Consumer groups that catch up on the same topic converge if the leading group's reads stay cached, because the groups
 * behind are then faster. From then on most bytes are read only once. The cache therefore grows when a reader requests
 * recently evicted data. For a single reader, or readers that are too far apart, a small cache is better: the next read
 * reuses memory that may still be in the CPU cache.
 *
 * Broker CPU time in `npm run bench -- consume`: four groups take 0.44 s per GB, against 0.55 s with a fixed 4 MiB, and
 * each byte is read 2.4 times instead of 3.3. A maximum of 48 MiB would make that 1.1 times, for 45 MB more memory. The
 * cost for one or eight consumers is the same as with the fixed size.
 */
const MEBIBYTE = 1024 * 1024;
const READ_CACHE_BYTES_MIN: number = MEBIBYTE;
/** The read cache shrinks to its minimum size after this many bytes are read with no cache hit by a second reader. */
export const UNSHARED_BYTES_MAX: number = 128 * MEBIBYTE;

export class ReadCacheSizer {
  sizeBytes: number = READ_CACHE_BYTES_MIN;
  readonly sizeBytesMax: number;
  private aloneBytes = 0;

  constructor(sizeBytesMax: number) {
    this.sizeBytesMax = Math.max(sizeBytesMax, READ_CACHE_BYTES_MIN);
  }

  /** Grows the cache to its maximum size, because recently evicted data is being read again. */
  onReadAgain(): void {
    this.sizeBytes = this.sizeBytesMax;
    this.aloneBytes = 0;
  }

  /** Records that cached data was served to a second reader. */
  onShared(): void {
    this.aloneBytes = 0;
  }

  onRead(sizeBytes: number): void {
    this.aloneBytes += sizeBytes;
    if (this.aloneBytes > UNSHARED_BYTES_MAX) this.sizeBytes = READ_CACHE_BYTES_MIN;
  }
}
