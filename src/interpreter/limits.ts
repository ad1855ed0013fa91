/**
 * Keeps a script from blocking the event loop, which it shares with the servers and with the handler of Ctrl-C. One step
 * of a script has a bounded size, and the script yields between steps.
 */
import { nowMs } from '../platform/real-time.ts';
import { yieldToEventLoop } from '../platform/timers.ts';
import { RefusalError } from './errors.ts';

/** The most characters of a variable, or of the words of one command. */
export const VALUE_CHARS_MAX: number = 16 * 2 ** 20;
/** The most items of an array, or words of one command. */
export const ITEMS_MAX = 100_000;
/** The most bytes of a container's files, or of one pipe. */
export const FILES_BYTES_MAX: number = 256 * 2 ** 20;
const STEPS_MAX = 1_000_000;
const SLICE_MS = 10;

let sliceEndMs = 0;
let nextSlice: Promise<void> | null = null;

export function isSliceOver(): boolean {
  return nowMs() > sliceEndMs;
}

/** Yields if scripts have run for a while, and rejects if `signal` is aborted. All scripts share one time slice. */
export async function pace(signal: AbortSignal): Promise<void> {
  while (isSliceOver()) {
    nextSlice ??= yieldToEventLoop().then(() => {
      nextSlice = null;
      sliceEndMs = nowMs() + SLICE_MS;
    });
    await nextSlice;
  }
  signal.throwIfAborted();
}

/** Returns a function that counts the steps of an operation that cannot yield, and refuses to do too many. */
export function stepCounter(operation: string): (count?: number) => void {
  let total = 0;
  return (count = 1) => {
    total += count;
    if (total > STEPS_MAX) throw new RefusalError(`its ${operation} takes too many steps`);
  };
}

export function checkSize(characterCount: number, wordCount: number = 0): void {
  if (characterCount > VALUE_CHARS_MAX || wordCount > ITEMS_MAX)
    throw new RefusalError('one of its expansions is too large');
}

/** Returns the integers from `first` to `last`, for `seq` and for braces. */
export function sequence(first: bigint, step: bigint, last: bigint): bigint[] {
  if (step > 0n ? first > last : first < last) return [];
  const length = Number((last - first) / step) + 1;
  if (length > ITEMS_MAX) throw new RefusalError(`it counts more than ${ITEMS_MAX} numbers`);
  return Array.from({ length }, (_, at) => first + BigInt(at) * step);
}
