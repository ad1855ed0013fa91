/**
 * Splits a JSON object or array into its members and keeps the source text of each. `JSON.parse` alone would round
 * large numbers, drop the zeros of 10.00, keep only the last of duplicate names, and move numeric names to the front.
 */

export type JsonMember = {
  /** The member's name, or empty for an array element. */
  readonly name: string;
  /** The JSON source text of the member's value, exactly as it was written. */
  readonly text: string;
};

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;

/** Returns the members of `json`, which must be an object or array that `JSON.parse` accepts. */
export function jsonMembers(json: string): JsonMember[] {
  const members: JsonMember[] = [];
  let at = skipSpace(json, 0);
  const isObject = json[at] === '{';
  at = skipSpace(json, at + 1);
  while (!isCloser(json.charCodeAt(at))) {
    let name = '';
    if (isObject) {
      const end = endOfString(json, at);
      name = jsonString(json.slice(at, end));
      // Skip the colon.
      at = skipSpace(json, skipSpace(json, end) + 1);
    }
    const end = endOfValue(json, at);
    members.push({ name, text: json.slice(at, end) });
    at = skipSpace(json, end);
    if (json.charCodeAt(at) === COMMA) at = skipSpace(json, at + 1);
  }
  return members;
}

/** Returns the value of `json`, which must be a string that `JSON.parse` accepts. */
export function jsonString(json: string): string {
  return json.includes('\\') ? JSON.parse(json) : json.slice(1, -1);
}

/** Removes all whitespace outside strings. */
export function compactJson(json: string): string {
  let compact = '';
  let start = 0;
  for (let at = 0; at < json.length; ) {
    const code = json.charCodeAt(at);
    if (code === QUOTE) at = endOfString(json, at);
    else if (isSpace(code)) {
      compact += json.slice(start, at);
      at = skipSpace(json, at);
      start = at;
    } else at++;
  }
  return compact + json.slice(start);
}

function isSpace(code: number): boolean {
  return code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09;
}

function isOpener(code: number): boolean {
  return code === 0x7b || code === 0x5b;
}

function isCloser(code: number): boolean {
  return code === 0x7d || code === 0x5d;
}

function skipSpace(json: string, start: number): number {
  let at = start;
  while (isSpace(json.charCodeAt(at))) at++;
  return at;
}

function endOfValue(json: string, start: number): number {
  if (json.charCodeAt(start) === QUOTE) return endOfString(json, start);
  let at = start;
  let depth = 0;
  for (; at < json.length; at++) {
    const code = json.charCodeAt(at);
    if (code === QUOTE) at = endOfString(json, at) - 1;
    else if (isOpener(code)) depth++;
    else if (isCloser(code)) {
      if (depth === 0) return at;
      if (--depth === 0) return at + 1;
    } else if (depth === 0 && (code === COMMA || isSpace(code))) return at;
  }
  return at;
}

function endOfString(json: string, start: number): number {
  for (let at = start + 1; ; at++) {
    at = json.indexOf('"', at);
    let slashes = 0;
    while (json.charCodeAt(at - 1 - slashes) === BACKSLASH) slashes++;
    if (slashes % 2 === 0) return at + 1;
  }
}
