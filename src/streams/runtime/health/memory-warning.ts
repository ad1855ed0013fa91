/** Warns before a process runs out of memory, which ends it without any message from the library. */
import { getHeapStatistics } from 'node:v8';
import { byteSizeText } from '../../../base/text/byte-size.ts';
import { memoryLimitBytes } from '../../../platform/memory-limit.ts';

export type MemoryUsage = {
  readonly residentBytes: number;
  /** The container's memory limit, or the machine's memory. */
  readonly limitBytes: number;
  readonly heapBytes: number;
  readonly heapLimitBytes: number;
};

/** The share of a limit above which the instance warns. */
const WARNING_SHARE = 0.7;
/** State in memory that takes less than this share of the limit is not worth moving to disk. */
const STATE_SHARE_MIN = 0.1;

export function measureMemory(): MemoryUsage {
  const heap = getHeapStatistics();
  return {
    residentBytes: process.memoryUsage.rss(),
    limitBytes: memoryLimitBytes(),
    heapBytes: heap.used_heap_size,
    heapLimitBytes: heap.heap_size_limit,
  };
}

/** Returns the warning for this usage, or null. `stateBytes` is the size of the stores in memory. */
export function memoryWarning(usage: MemoryUsage, stateBytes: number): string | null {
  const { residentBytes, limitBytes, heapBytes, heapLimitBytes } = usage;
  if (residentBytes > WARNING_SHARE * limitBytes && stateBytes > STATE_SHARE_MIN * limitBytes) {
    return (
      `the process uses ${byteSizeText(residentBytes)} of its ${byteSizeText(limitBytes)} of memory, and its stores in ` +
      `memory take ${byteSizeText(stateBytes)}: keep them on disk with the option "stateDir", or start more instances`
    );
  }
  if (heapBytes <= WARNING_SHARE * heapLimitBytes) return null;
  return (
    `the JavaScript heap holds ${byteSizeText(heapBytes)} of at most ${byteSizeText(heapLimitBytes)}: lower the option ` +
    '"bufferBytes", or raise --max-old-space-size'
  );
}
