/**
 * Returns whether every element of the smaller side can be matched with a distinct element of the other side (maximum
 * bipartite matching with augmenting paths).
 *
 * @param fits Tests a pair. Equal indexes are tried first, which needs few calls when a schema has changed little.
 */
export function coversSmallerSide(
  leftCount: number,
  rightCount: number,
  fits: (left: number, right: number) => boolean,
): boolean {
  const leftByRight = new Map<number, number>();
  /**
   * Returns the first right-side index that satisfies the predicate `holds`, or -1. The search starts at the index
   * `left` and wraps around.
   */
  const find = (left: number, holds: (right: number) => boolean): number => {
    for (let distance = 0; distance < rightCount; distance++) {
      const right = (left + distance) % rightCount;
      if (holds(right)) return right;
    }
    return -1;
  };
  const findPartner = (left: number, tried: Set<number>): boolean => {
    // Prefer an unmatched element, which needs no augmenting path.
    let right = find(left, (each) => !leftByRight.has(each) && fits(left, each));
    if (right < 0) {
      right = find(left, (each) => {
        if (tried.has(each) || !fits(left, each)) return false;
        tried.add(each);
        return findPartner(leftByRight.get(each)!, tried);
      });
    }
    if (right >= 0) leftByRight.set(right, left);
    return right >= 0;
  };
  let aloneCount = 0;
  for (let left = 0; left < leftCount; left++) {
    if (!findPartner(left, new Set())) aloneCount++;
    if (aloneCount > leftCount - Math.min(leftCount, rightCount)) return false;
  }
  return true;
}
