/** Computes a line-by-line diff of two texts. */
import { diffArrays } from 'diff';

export type Line = { readonly kind: 'same' | 'removed' | 'added'; readonly text: string };

/** A diff's time grows with the square of its changes. With more, the changed part is shown as entirely removed and added. */
const CHANGES_MAX = 2000;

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

function compare(before: string[], after: string[]): Line[] {
  const changes = diffArrays(before, after, { maxEditLength: CHANGES_MAX });
  if (changes === undefined) return [...linesOf('removed', before), ...linesOf('added', after)];
  return changes.flatMap(({ value, added, removed }) =>
    linesOf(added ? 'added' : removed ? 'removed' : 'same', value),
  );
}
