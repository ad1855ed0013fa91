/** Validates and splits a usual JSON object in one pass, which takes a quarter of the time of `JSON.parse` and `jsonMembers`. */
import { type JsonMember, jsonString } from './json-members.ts';

/** The nesting depth below a member. Each level doubles the size of the pattern. */
const LEVELS_MAX = 4;
/** A longer text could overflow the stack of the regular expression engine. */
const CHARS_MAX = 64 * 1024;

const SPACE = '[ \\t\\r\\n]*';
const PLAIN = '[^"\\\\\\0-\\x1f]*';
const STRING = `"${PLAIN}(?:\\\\(?:["\\\\/bfnrt]|u[\\da-fA-F]{4})${PLAIN})*"`;
const SCALAR = `${STRING}|-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][+-]?\\d+)?|true|false|null`;

function valuePattern(levels: number): string {
  if (levels === 0) return SCALAR;
  const value = `(?:${valuePattern(levels - 1)})${SPACE}`;
  const list = (item: string, closer: string): string =>
    `${SPACE}(?:${item}(?:,${SPACE}(?!${closer})|(?=${closer})))*${closer}`;
  return `${SCALAR}|\\{${list(`${STRING}${SPACE}:${SPACE}${value}`, '\\}')}|\\[${list(value, '\\]')}`;
}

const MEMBER = new RegExp(
  `${SPACE}(${STRING})${SPACE}:${SPACE}(${valuePattern(LEVELS_MAX)})${SPACE}(?:,(?!$)|\\}$)`,
  'y',
);

/** Returns what `jsonMembers` does, or null if the text is not a valid object, or is empty, deeply nested or long. */
export function shallowMembers(json: string): JsonMember[] | null {
  if (json[0] !== '{' || json.length > CHARS_MAX) return null;
  const members: JsonMember[] = [];
  MEMBER.lastIndex = 1;
  do {
    const found = MEMBER.exec(json);
    if (found === null) return null;
    members.push({ name: jsonString(found[1]!), text: found[2]! });
  } while (MEMBER.lastIndex < json.length);
  return members;
}
