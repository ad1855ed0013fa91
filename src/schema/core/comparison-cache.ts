import { getOrMake } from '../../base/collections/maps.ts';

/**
 * Memoizes the differences between pairs of types of two schemas. Types can be recursive, and can be reachable by so
 * many paths that comparing along every path would not finish.
 */
export class ComparisonCache<Type, Difference> {
  private readonly found: Map<Type, Map<Type, readonly Difference[]>> = new Map();
  private count = 0;

  /**
   * Returns the differences between a reader type and a writer type, calling `compare` at most once per pair. `compare`
   * may call this method again for nested types. A pair that is still being compared counts as compatible, so that the
   * comparison of recursive types terminates.
   */
  memoize(reader: Type, writer: Type, compare: () => readonly Difference[]): readonly Difference[] {
    const byWriter = getOrMake(this.found, reader, () => new Map());
    const known = byWriter.get(writer);
    if (known !== undefined) return known;
    this.count++;
    if (this.count > PAIRS_MAX) throw new IncomparableError(TOO_MANY_TYPES);
    byWriter.set(writer, []);
    const found = compare();
    const kept = found.length > DIFFERENCES_MAX ? found.slice(0, DIFFERENCES_MAX) : found;
    byWriter.set(writer, kept);
    return kept;
  }
}

export const TOO_MANY_TYPES = 'the schema has too many nested or referenced types';

/** Thrown when compatibility cannot be determined, because the schemas are too complex or ambiguous. */
export class IncomparableError extends Error {
  override readonly name: string = 'IncomparableError';
}

/**
 * The maximum number of type pairs that one compatibility check compares. A 1 MB schema has about 50,000 types, and two
 * unions of 400 branches give 160,000 pairs.
 */
const PAIRS_MAX = 200_000;
/**
 * The maximum number of differences that are kept for one pair of types. The differences of a shared type are repeated
 * wherever it is used, so their number could grow exponentially with the nesting depth.
 */
const DIFFERENCES_MAX = 1000;
