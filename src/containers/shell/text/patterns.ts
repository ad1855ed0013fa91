/** Translates POSIX regular expressions to the source of a `RegExp`. */
import { withRanges } from '../patterns.ts';
import { unsupported } from '../process.ts';

export function posixSource(text: string, isExtended: boolean): string {
  if (/(?<!\\)\\[<>d]/.test(text)) throw unsupported(text);
  if (isExtended) return withRanges(text);
  // In a basic regular expression, these characters are special only after a backslash.
  return withRanges(text).replace(/\\[^?+(){}|]|(\\?)([?+(){}|])/g, (all, backslash, special) =>
    special === undefined ? all : backslash ? special : `\\${special}`,
  );
}
