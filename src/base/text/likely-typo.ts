/** Tells a misspelled name from a deliberate one, for calls that fail on a typo. `nearest-word.ts` only suggests. */

const WORD = /\p{Lu}?\p{Ll}+|\p{Lu}+(?!\p{Ll})|\p{L}+|\d+/gu;
/** Shorter words, such as `eu`, `dlq` and `dlt`, are too close to each other. */
const WORD_LETTERS_MIN = 4;

/**
 * Returns the entry of `names` of which `name` is very likely a misspelling, or null. The two differ only in case and
 * separators, or by one typo in one word, as `ordres` and `order` differ from `orders`.
 *
 * A name with another number, another word or an added word is deliberate: `orders-2`, `orders-us`, `invalid-orders`,
 * `orders.DLT` and `orders-retry`.
 */
export function findLikelyTypo(name: string, names: Iterable<string>): string | null {
  const words = wordsOf(name);
  for (const candidate of names) {
    if (candidate !== name && isMisspelling(words, wordsOf(candidate))) return candidate;
  }
  return null;
}

function wordsOf(name: string): string[] {
  return (name.match(WORD) ?? []).map((word) => word.toLowerCase());
}

function isMisspelling(words: readonly string[], others: readonly string[]): boolean {
  if (words.length !== others.length) return joined(words) === joined(others);
  const changed = words.flatMap((word, index) => (word === others[index] ? [] : [index]));
  const [index] = changed;
  if (index === undefined) return words.length > 0;
  return changed.length === 1 && isOneTypo(words[index]!, others[index]!);
}

/** Numbers stay apart, because `shard-1-2` is not `shard-12`. */
function joined(words: readonly string[]): string {
  return words.join('-').replace(/-(?!\d)/g, '');
}

/** Returns whether two adjacent letters are swapped, or one letter is added, missing or wrong. */
function isOneTypo(first: string, second: string): boolean {
  const [short, long] = first.length <= second.length ? [first, second] : [second, first];
  if (long.length < WORD_LETTERS_MIN || /\d/.test(long)) return false;
  let at = 0;
  while (short[at] === long[at]) at++;
  const swapped = `${long.slice(0, at)}${long[at + 1]}${long[at]}${long.slice(at + 2)}`;
  if (short === swapped) return true;
  // Another first letter makes another word, as in `sync` and `async`.
  if (at === 0) return false;
  // A command and its event are two names: `create` and `created`.
  if (short.endsWith('e') && long === `${short}d`) return false;
  if (short.length < long.length) return short.slice(at) === long.slice(at + 1);
  // So does another last letter, or a letter of a short word: `topica` and `topicb`, `bids` and `buds`.
  // Events have such names too: `picked`, `packed` and `parked`.
  if (short.endsWith('ed') && long.endsWith('ed')) return false;
  const isInside = at < long.length - 1 && long.length > WORD_LETTERS_MIN;
  return isInside && short.slice(at + 1) === long.slice(at + 1);
}
