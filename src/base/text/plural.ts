/** Returns the form of a word for a count: `plural(2, 'topic')` is `topics`, and `plural(2, 'is', 'are')` is `are`. */
export function plural(count: number | null, one: string, several: string = `${one}s`): string {
  return count === 1 ? one : several;
}

/** Returns a count with its noun: `1 record`, `1204 records`. */
export function countText(count: number, noun: string): string {
  return `${count} ${plural(count, noun)}`;
}
