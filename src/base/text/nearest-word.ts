/** Suggests the intended word for a typo, for use in error messages. */

/**
 * Returns the entry of `words` with the smallest edit distance to `word`. Returns null if that distance exceeds
 * `mostChanges` or a third of the length of `word`.
 */
export function nearestWord(
  word: string,
  words: Iterable<string>,
  mostChanges: number = word.length,
): string | null {
  const wanted = word.toLowerCase();
  let nearest: string | null = null;
  let leastChanges = Math.min(Math.floor(word.length / 3), mostChanges) + 1;
  for (const candidate of words) {
    if (Math.abs(candidate.length - word.length) >= leastChanges) continue;
    const changes = editDistance(wanted, candidate.toLowerCase(), leastChanges);
    if (changes >= leastChanges) continue;
    nearest = candidate;
    leastChanges = changes;
  }
  return nearest;
}

/**
 * Returns the intended name of a topic or group, if `name` looks like its misspelling. Names that differ only in a number
 * or a single letter, such as `orders-1` and `orders-2`, are siblings instead.
 */
export function likelyName(
  name: string,
  names: Iterable<string>,
  mostChanges: number,
): string | null {
  return likelyNames(() => names, mostChanges)(name);
}

/** Returns `likelyName` for many lookups. It reads the names at the first one, and compares only those that can be close. */
export function likelyNames(
  listNames: () => Iterable<string>,
  mostChanges: number,
): (name: string) => string | null {
  let entries: { name: string; stem: string; pairs: Int32Array }[] | undefined;
  const known = new Map<string, string | null>();
  return (name) => {
    if (known.has(name)) return known.get(name)!;
    entries ??= Array.from(listNames(), (it) => ({
      name: it,
      stem: stemOf(it),
      pairs: pairsOf(it),
    }));
    const [stem, pairs] = [stemOf(name), pairsOf(name)];
    // A change removes at most three pairs of adjacent characters.
    const close = entries.filter(
      (it) => sharesPairs(pairs, it.pairs, 3 * mostChanges) && it.stem !== stem,
    );
    const names = close.map((it) => it.name);
    known.set(name, nearestWord(name, names, mostChanges));
    return known.get(name)!;
  };
}

/** Returns the pairs of adjacent characters, hashed into a set of 256 bits. */
function pairsOf(name: string): Int32Array {
  const [text, bits] = [name.toLowerCase(), new Int32Array(8)];
  for (let at = 1; at < text.length; at++) {
    const bit = Math.imul((text.charCodeAt(at - 1) << 8) + text.charCodeAt(at), 0x9e3779b1) >>> 24;
    bits[bit >> 5]! |= 1 << (bit & 31);
  }
  return bits;
}

function sharesPairs(pairs: Int32Array, others: Int32Array, missingMax: number): boolean {
  let missingCount = 0;
  for (let at = 0; at < pairs.length; at++) {
    for (let bits = pairs[at]! & ~others[at]!; bits !== 0; bits &= bits - 1) {
      if (++missingCount > missingMax) return false;
    }
  }
  return true;
}

function stemOf(name: string): string {
  return name.replace(/[._-]?\d+|[._-][a-zA-Z](?![a-zA-Z])|(?<=[a-z])[A-Z]$|^[a-zA-Z][._-]/g, '');
}

/**
 * Returns the edit distance: the number of insertions, removals, replacements and swaps of adjacent characters. It stops
 * early with `limit` if the distance is at least that, because a test suite may have thousands of long, similar names.
 */
function editDistance(first: string, second: string, limit: number): number {
  let sharedCount = 0;
  while (sharedCount < first.length && first[sharedCount] === second[sharedCount]) sharedCount++;
  const [a, b] = [first.slice(sharedCount), second.slice(sharedCount)];
  let earlierRow: number[] = [];
  let row: number[] = [];
  for (let j = 0; j <= b.length; j++) row.push(j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    let least = i;
    for (let j = 1; j <= b.length; j++) {
      const replaced = row[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swapped = isSwap ? earlierRow[j - 2]! + 1 : Infinity;
      next.push(Math.min(replaced, swapped, row[j]! + 1, next[j - 1]! + 1));
      least = Math.min(least, next[j]!);
    }
    if (least >= limit) return limit;
    earlierRow = row;
    row = next;
  }
  return row[b.length]!;
}
