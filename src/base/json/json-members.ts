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

/** Returns the members of `json`, which must be an object or array that `JSON.parse` accepts. */
export function jsonMembers(json: string): JsonMember[] {
  const members: JsonMember[] = [];
  let at = skipSpace(json, 0);
  const isObject = json[at] === '{';
  at = skipSpace(json, at + 1);
  while (json[at] !== '}' && json[at] !== ']') {
    let name = '';
    if (isObject) {
      const end = endOfValue(json, at);
      name = JSON.parse(json.slice(at, end));
      // Skip the colon.
      at = skipSpace(json, skipSpace(json, end) + 1);
    }
    const end = endOfValue(json, at);
    members.push({ name, text: json.slice(at, end) });
    at = skipSpace(json, end);
    if (json[at] === ',') at = skipSpace(json, at + 1);
  }
  return members;
}

/** Removes all whitespace outside strings. */
export function compactJson(json: string): string {
  let compact = '';
  let start = 0;
  for (let at = 0; at < json.length; ) {
    const char = json[at]!;
    if (char === '"') at = endOfString(json, at);
    else if (' \t\r\n'.includes(char)) {
      compact += json.slice(start, at);
      at = skipSpace(json, at);
      start = at;
    } else at++;
  }
  return compact + json.slice(start);
}

function skipSpace(json: string, start: number): number {
  let at = start;
  while (' \t\r\n'.includes(json[at] ?? 'x')) at++;
  return at;
}

function endOfValue(json: string, start: number): number {
  if (json[start] === '"') return endOfString(json, start);
  let at = start;
  let depth = 0;
  for (; at < json.length; at++) {
    const char = json[at]!;
    if (char === '"') at = endOfString(json, at) - 1;
    else if (char === '{' || char === '[') depth++;
    else if (char === '}' || char === ']') {
      if (depth === 0) return at;
      if (--depth === 0) return at + 1;
    } else if (depth === 0 && ', \t\r\n'.includes(char)) return at;
  }
  return at;
}

function endOfString(json: string, start: number): number {
  for (let at = start + 1; ; at++) {
    at = json.indexOf('"', at);
    let slashes = 0;
    while (json[at - 1 - slashes] === '\\') slashes++;
    if (slashes % 2 === 0) return at + 1;
  }
}
