/** Keeps the line endings of a text while it is edited in a text area, which turns CRLF and CR into LF. */

export function withLineFeeds(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}

/**
 * Returns `typed` with the line endings of `before`. The unchanged beginning and end keep their own. The lines between
 * them end in CRLF if no line of `before` ends in LF alone.
 */
export function withLineEndingsOf(before: string, typed: string): string {
  if (!before.includes('\r')) return typed;
  const units = before.match(/\r\n|./gs)!;
  const matches = (unit: string, char: string | undefined): boolean =>
    char === (unit[0] === '\r' ? '\n' : unit);
  const commonMax = Math.min(units.length, typed.length);
  let [head, tail] = [0, 0];
  while (head < commonMax && matches(units[head]!, typed[head])) head++;
  while (head + tail < commonMax && matches(units.at(-1 - tail)!, typed.at(-1 - tail))) tail++;
  const ending = units.includes('\n') || !units.includes('\r\n') ? '\n' : '\r\n';
  const parts = [
    units.slice(0, head).join(''),
    typed.slice(head, typed.length - tail).replaceAll('\n', ending),
    units.slice(units.length - tail).join(''),
  ];
  // A CR before an LF would merge two line breaks into one.
  return parts.reduce(
    (text, it) => text + (text.endsWith('\r') && it[0] === '\n' ? '\r' : '') + it,
  );
}
