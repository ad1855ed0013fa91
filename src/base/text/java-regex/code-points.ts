/**
 * Sets of Unicode code points. Character classes are passed to JavaScript and RE2 as explicit ranges, so that neither
 * engine's own definition of a class applies.
 */
import { orElse } from '../../or-else.ts';

/** A set of code points, as inclusive ranges in ascending order. No two ranges overlap or are adjacent. */
export type CodePoints = readonly (readonly [first: number, last: number])[];

export const CODE_POINT_MAX = 0x10ffff;

export function union(...sets: readonly CodePoints[]): CodePoints {
  const merged: [number, number][] = [];
  for (const [first, last] of sets.flat().sort(([a], [b]) => a - b)) {
    const previous = merged.at(-1);
    if (previous !== undefined && first <= previous[1] + 1)
      previous[1] = Math.max(previous[1], last);
    else merged.push([first, last]);
  }
  return merged;
}

export function complement(set: CodePoints): CodePoints {
  const gaps: [number, number][] = [];
  let next = 0;
  for (const [first, last] of set) {
    if (first > next) gaps.push([next, first - 1]);
    next = last + 1;
  }
  if (next <= CODE_POINT_MAX) gaps.push([next, CODE_POINT_MAX]);
  return gaps;
}

export function intersection(a: CodePoints, b: CodePoints): CodePoints {
  return complement(union(complement(a), complement(b)));
}

/** Parses a list of characters and ranges, such as `a-z_`. */
export function codePointsOf(list: string): CodePoints {
  const ranges = [...list.matchAll(/(.)(?:-(.))?/gsu)];
  return union(ranges.map(([, first, last = first]) => [codeOf(first!), codeOf(last!)]));
}

export function codeOf(character: string): number {
  return character.codePointAt(0)!;
}

const SURROGATES = [0xd800, 0xdfff] as const;
const setByClass = new Map<string, CodePoints>();

/**
 * Returns the members of a JavaScript character class, such as `\p{Lu}\p{Lt}`, from the runtime's Unicode tables.
 * The result is cached. Returns `undefined` if the runtime does not know a property.
 */
export function unicodeSet(classBody: string): CodePoints | undefined {
  const cached = setByClass.get(classBody);
  if (cached !== undefined) return cached;
  const runs = orElse(() => new RegExp(`[${classBody}]{1,4096}`, 'gu'), null);
  if (runs === null) return undefined;
  const ranges = scalarValues().flatMap((text) =>
    [...text.matchAll(runs)].map(
      ([run]) => [codeOf(run), codeOf([...run.slice(-2)].at(-1)!)] as const,
    ),
  );
  const set = union(ranges, '\ud800'.search(runs) === 0 ? [SURROGATES] : []);
  setByClass.set(classBody, set);
  return set;
}

let scalarTexts: readonly string[] | undefined;

/**
 * Returns two strings: all code points below the surrogates, and all above them, in order (4 MB, built on first use).
 */
function scalarValues(): readonly string[] {
  scalarTexts ??= [textOf(0, SURROGATES[0] - 1), textOf(SURROGATES[1] + 1, CODE_POINT_MAX)];
  return scalarTexts;
}

function textOf(first: number, last: number): string {
  const bytes = Buffer.alloc(4 * (last - first + 1));
  let size = 0;
  for (let code = first; code <= last; code++) {
    if (code > 0xffff) size = bytes.writeUInt16LE(0xd7c0 + (code >> 10), size);
    size = bytes.writeUInt16LE(code > 0xffff ? 0xdc00 + (code & 0x3ff) : code, size);
  }
  return bytes.toString('utf16le', 0, size);
}

const ASCII_CASE_DISTANCE = 32;

/**
 * Returns the set extended with the other case of each ASCII letter in it, as Java's `CASE_INSENSITIVE` flag matches
 * without `UNICODE_CASE`.
 */
export function withAsciiCases(set: CodePoints): CodePoints {
  const shifted = (from: string, to: string, by: number): CodePoints =>
    intersection(set, [[codeOf(from), codeOf(to)]]).map(([first, last]) => [first + by, last + by]);
  return union(
    set,
    shifted('A', 'Z', ASCII_CASE_DISTANCE),
    shifted('a', 'z', -ASCII_CASE_DISTANCE),
  );
}

let caseClasses: readonly (readonly number[])[] | undefined;

/**
 * Returns the set extended with all Unicode case variants of its members. As with Java's `UNICODE_CASE` flag, two
 * characters are variants if `toLowerCase(toUpperCase(c))` is the same for both.
 */
export function withUnicodeCases(set: CodePoints): CodePoints {
  caseClasses ??= findCaseClasses();
  const isMember = (code: number): boolean =>
    set.some(([first, last]) => first <= code && code <= last);
  const added = caseClasses.filter((codes) => codes.some(isMember)).flat();
  return union(
    set,
    added.map((code) => [code, code]),
  );
}

function findCaseClasses(): number[][] {
  const codesByFolded = new Map<number, number[]>();
  for (const [first, last] of unicodeSet('\\p{Changes_When_Casemapped}')!) {
    for (let code = first; code <= last; code++) {
      const character = String.fromCodePoint(code);
      const upper = character.toUpperCase();
      // Java maps one character to one character: it does not turn ß into SS.
      const folded = codeOf(([...upper].length === 1 ? upper : character).toLowerCase());
      codesByFolded.set(folded, [...(codesByFolded.get(folded) ?? []), code]);
    }
  }
  return [...codesByFolded.values()];
}
