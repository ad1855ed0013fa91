/**
 * Decides whether the reads of one device run synchronously on the event loop or in the thread pool.
 *
 * Reading a megabyte from the page cache takes 0.1 to 0.2 ms. The thread pool adds two context switches and an event,
 * and the bytes have left the CPU cache by the time they are sent. That costs a fifth of the CPU time of a catch-up
 * read (`npm run bench -- consume --full`, pool and loop in alternation: 0.72 and 0.56 s per GB with one consumer, 0.68 and
 * 0.54 with eight, 0.68 and 0.58 with four groups). A read from the disk, however, blocks the loop for milliseconds.
 * Node has no RWF_NOWAIT to tell the two cases apart in advance, so the moving average of recent reads decides. A
 * single slow read may only have been preempted.
 *
 * If reads are slow, the next ones go to the pool before a synchronous read is tried again. Each failed attempt doubles
 * the number of pool reads.
 */

const MEAN_MS_MAX = 2;
/** Each read has a weight of 1 / `MEAN_OF_READS` in the moving average. */
const MEAN_OF_READS = 8;
/**
 * Value to which the average read time is reset when reads move to the thread pool. It is close to `MEAN_MS_MAX`, so
 * that when synchronous reads resume, a single slow read sends reads back to the pool.
 */
const MEAN_MS_AFTER_POOL = 1.5;
const POOL_READS_MIN = 16;
const POOL_READS_MAX = 4096;
/**
 * After this many synchronous reads in a row, the backoff is reset: the next slowdown sends only `POOL_READS_MIN` reads
 * to the thread pool.
 */
const READS_TO_FORGET = 1024;

export class ReadLatencyTracker {
  private meanMs: number;
  private readsInLoop: number;
  private poolReadsNext: number;
  private poolReadsLeft: number;

  constructor() {
    this.meanMs = 0;
    this.readsInLoop = 0;
    this.poolReadsNext = POOL_READS_MIN;
    this.poolReadsLeft = 0;
  }

  get isFast(): boolean {
    return this.poolReadsLeft === 0;
  }

  onReadInLoop(tookMs: number): void {
    this.meanMs += (tookMs - this.meanMs) / MEAN_OF_READS;
    if (++this.readsInLoop === READS_TO_FORGET) this.poolReadsNext = POOL_READS_MIN;
    if (this.meanMs <= MEAN_MS_MAX) return;
    this.meanMs = MEAN_MS_AFTER_POOL;
    this.readsInLoop = 0;
    this.poolReadsLeft = this.poolReadsNext;
    this.poolReadsNext = Math.min(this.poolReadsNext * 2, POOL_READS_MAX);
  }

  onReadInPool(): void {
    if (this.poolReadsLeft > 0) this.poolReadsLeft--;
  }
}
