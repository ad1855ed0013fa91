/**
 * Compose's variables: `${NAME:-default}` in a text, and the format of `.env` files. The `dotenv` packages do not fit,
 * because they differ from Compose in comments, escapes and defaults, and skip an invalid line without an error.
 */
import { UserError } from '../../../base/user-error.ts';

export type Variables = {
  get(name: string): string | undefined;
  /** Called for a variable that is used without a default, and is not set. */
  onUnset(name: string): void;
  /** Decodes the files of variables. Default: `decodeText`. */
  readonly decode?: ((bytes: Buffer) => string) | undefined;
};

const TEXT_CHARS_MAX = 2 ** 20;
const NESTING_MAX = 32;
const ENV_NAME = /(?:export[ \t]+)?([\p{L}\d_.[\]-]+)[ \t]*/u;
/** The groups are a value in single quotes, in double quotes, and without quotes. */
const ENV_VALUE = /[=:][ \t]*(?:'((?:\\.|[^'\\])*)'|"((?:\\[\s\S]|[^"\\])*)"|(?!['" \t])(.*))/;
const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  $: '$$',
  '"': '"',
  '\\': '\\',
};

/** Replaces the variables in `text`. `where` is the file and the line, for errors. */
export function interpolate(text: string, variables: Variables, where: string): string {
  const marks = /\$(?:\$|\{|[A-Za-z_]\w*)/g;
  let result = '';
  let at = 0;
  for (let mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    result += text.slice(at, mark.index);
    if (mark[0] === '${') {
      const end = closingBrace(text, marks.lastIndex, where);
      result += substitute(text.slice(marks.lastIndex, end), variables, where);
      marks.lastIndex = end + 1;
    } else result += mark[0] === '$$' ? '$' : substitute(mark[0].slice(1), variables, where);
    at = marks.lastIndex;
    if (result.length > TEXT_CHARS_MAX) throw new UserError(`${where}: the value exceeds 1 MiB`);
  }
  return result + text.slice(at);
}

function closingBrace(text: string, start: number, where: string): number {
  for (let at = start, depth = 1; at < text.length && depth <= NESTING_MAX; at++) {
    if (text[at] === '{') depth++;
    else if (text[at] === '}' && --depth === 0) return at;
  }
  throw new UserError(`${where}: a variable has no closing brace: write $$ for a dollar sign`);
}

function substitute(expression: string, variables: Variables, where: string): string {
  const [, name, colon, operator, operand = ''] =
    /^([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?$/s.exec(expression) ?? [];
  if (name === undefined)
    throw new UserError(`${where}: invalid variable \${${expression}}: write $$ for a dollar sign`);
  const value = variables.get(name);
  const isSet = value !== undefined && (colon !== ':' || value !== '');
  if (operator === '+') return isSet ? interpolate(operand, variables, where) : '';
  if (isSet) return value;
  const other = interpolate(operand, variables, where);
  if (operator === '?')
    throw new UserError(
      `${where}: the required variable ${name} has no value${other && `: ${other}`}`,
    );
  if (operator === undefined) variables.onUnset(name);
  return other;
}

/** Parses a `.env` file. A value can use the variables of `outer`, and then those of earlier lines. */
export function parseEnvFile(text: string, name: string, outer: Variables): Map<string, string> {
  const entries = new Map<string, string>();
  const variables: Variables = { ...outer, get: (key) => outer.get(key) ?? entries.get(key) };
  const token = new RegExp(`\\s+|#.*|${ENV_NAME.source}(?:${ENV_VALUE.source}|$)`, 'muy');
  for (let line = 1; token.lastIndex < text.length; ) {
    const where = `${name}:${line}`;
    const [all, key, single, double, plain] = token.exec(text) ?? [];
    if (all === undefined)
      throw new UserError(`${where}: expected NAME=VALUE, with matching quotes`);
    line += all.split('\n').length - 1;
    if (key === undefined) continue;
    const template =
      double?.replace(/\\(.)/g, (sequence, letter) => ESCAPES[letter] ?? sequence) ??
      plain?.split(' #')[0]?.trimEnd();
    const value =
      template === undefined
        ? (single?.replaceAll("\\'", "'") ?? outer.get(key))
        : interpolate(template, variables, where);
    if (value !== undefined) entries.set(key, value);
  }
  return entries;
}
