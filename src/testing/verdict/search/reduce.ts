/** Reduces the faults of a failed run by delta debugging (Zeller and Hildebrandt). */

/**
 * Yields the subsets of `faults` to try. For each, the caller passes back the faults that hit if the run failed again, or
 * null if it passed. Returns a set from which no single fault could be removed. The empty set is never tried: the
 * caller has seen the command pass without faults.
 */
export function* reduceFaults(
  faults: readonly string[],
): Generator<readonly string[], readonly string[], readonly string[] | null> {
  const tried = new Set<string>();
  let current = faults;
  let partCount = 2;
  while (current.length > 1) {
    let smaller: readonly string[] | null = null;
    for (const subset of subsetsOf(current, partCount)) {
      if (tried.has(subset.join())) continue;
      tried.add(subset.join());
      smaller = yield subset;
      if (smaller !== null) break;
    }
    if (smaller !== null) {
      current = smaller;
      partCount = 2;
    } else if (partCount >= current.length) {
      break;
    } else {
      partCount = Math.min(partCount * 2, current.length);
    }
  }
  return current;
}

/** Splits the faults into parts. Returns the parts, and then what remains without each of them. */
function subsetsOf(faults: readonly string[], partCount: number): (readonly string[])[] {
  const parts = Array.from({ length: partCount }, (_, part) =>
    faults.filter((_id, at) => Math.floor((at * partCount) / faults.length) === part),
  );
  return [...parts, ...parts.map((part) => faults.filter((id) => !part.includes(id)))];
}
