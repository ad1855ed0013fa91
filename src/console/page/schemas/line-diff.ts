/** Computes a line-by-line diff of two texts. */

export type Line = { readonly kind: 'same' | 'removed' | 'added'; readonly text: string };

/**
 * The maximum number of line pairs that the diff compares. Beyond it, the changed part is shown as entirely removed and
 * added.
 */
const COMPARED_MAX = 4_000_000;

export function diffLines(older: string, newer: string): Line[] {
  const [before, after] = [older.split('\n'), newer.split('\n')];
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) start++;
  let end = 0;
  while (end < shorter - start && before.at(-1 - end) === after.at(-1 - end)) end++;
  return [
    ...linesOf('same', before.slice(0, start)),
    ...compare(before.slice(start, before.length - end), after.slice(start, after.length - end)),
    ...linesOf('same', before.slice(before.length - end)),
  ];
}

function linesOf(kind: Line['kind'], texts: readonly string[]): Line[] {
  return texts.map((text) => ({ kind, text }));
}

/** Returns a minimal diff, based on the longest common subsequence. */
function compare(before: readonly string[], after: readonly string[]): Line[] {
  if (before.length * after.length > COMPARED_MAX) {
    return [...linesOf('removed', before), ...linesOf('added', after)];
  }
  const width = after.length + 1;
  /** For each pair of positions, the length of the longest common subsequence of the remaining lines. */
  const kept = new Uint32Array((before.length + 1) * width);
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      const at = i * width + j;
      kept[at] =
        before[i] === after[j]
          ? kept[at + width + 1]! + 1
          : Math.max(kept[at + width]!, kept[at + 1]!);
    }
  }
  const lines: Line[] = [];
  let [i, j] = [0, 0];
  while (i < before.length && j < after.length) {
    const at = i * width + j;
    if (before[i] === after[j]) {
      lines.push({ kind: 'same', text: before[i++]! });
      j++;
    } else if (kept[at + width]! >= kept[at + 1]!) {
      lines.push({ kind: 'removed', text: before[i++]! });
    } else lines.push({ kind: 'added', text: after[j++]! });
  }
  return [...lines, ...linesOf('removed', before.slice(i)), ...linesOf('added', after.slice(j))];
}
