/** Sets of offsets, as immutable lists of ranges that are sorted, not empty, and neither overlap nor touch. */
import { assert } from '../../base/assert.ts';

/** The offsets from `start` to before `end`. */
export type Range = readonly [start: number, end: number];
export type Ranges = readonly Range[];

export const RANGES_MAX = 64;

export function rangeOf(start: number, end: number): Ranges {
  return start < end ? [[start, end]] : [];
}

export function sizeOf(ranges: Ranges): number {
  return ranges.reduce((sum, [start, end]) => sum + end - start, 0);
}

export function union(a: Ranges, b: Ranges): Ranges {
  const merged: [number, number][] = [];
  for (const [start, end] of [...a, ...b].sort((x, y) => x[0] - y[0])) {
    assert(start < end, 'a range is not empty');
    const last = merged.at(-1);
    if (last !== undefined && start <= last[1]) last[1] = Math.max(last[1], end);
    else merged.push([start, end]);
  }
  return merged;
}

export function intersection(a: Ranges, b: Ranges): Ranges {
  return a.flatMap(([start, end]) =>
    b.flatMap(([from, to]) => rangeOf(Math.max(start, from), Math.min(end, to))),
  );
}

export function difference(a: Ranges, b: Ranges): Ranges {
  const starts = [-Infinity, ...b.map(([, end]) => end)];
  return intersection(
    a,
    starts.map((start, i) => [start, b[i]?.[0] ?? Infinity]),
  );
}

/** Bounds a set by dropping its lowest offsets. Use it where an offset that is wrongly included causes a false alarm. */
export function boundedSubset(ranges: Ranges): Ranges {
  return ranges.length <= RANGES_MAX ? ranges : ranges.slice(-RANGES_MAX);
}

/** Bounds a set by filling its lowest gaps. Use it where an offset that is wrongly missing causes a false alarm. */
export function boundedSuperset(ranges: Ranges): Ranges {
  if (ranges.length <= RANGES_MAX) return ranges;
  const [joined, ...rest] = ranges.slice(-RANGES_MAX);
  return [[ranges[0]![0], joined![1]], ...rest];
}
