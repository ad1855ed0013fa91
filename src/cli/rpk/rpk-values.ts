/** Parses the numbers, formats and pairs in the options of `rpk`. */
import { UserError } from '../../base/user-error.ts';
import { type ByteText, toByteText, withEscapes } from '../records/record-text.ts';

/** The kcat token for each of rpk's. */
const TOKENS: { readonly [token: string]: string } = {
  t: 't',
  p: 'p',
  o: 'o',
  k: 'k',
  v: 's',
  d: 'T',
  '%': '%',
};

/** Rewrites `key:value`, which `rpk` also accepts, as `key=value`. */
export function withEqualsSign(pair: string): string {
  return pair.replace(/^([^=:]*):/, '$1=');
}

/** Parses headers or configs. As in rpk, both halves are trimmed and required, and the last value of a key counts. */
export function parsePairs(pairs: readonly string[]): Map<string, string> {
  return new Map(
    pairs.map((pair) => {
      const [key, value] = pair.split(/[=:](.*)/s).map((it) => it.trim());
      if (!key || !value) throw new UserError(`expected key=value or key:value, got "${pair}"`);
      return [key, value];
    }),
  );
}

/** Refuses a leading zero, with which rpk would read an octal number. */
export function parseInteger(text: string, option: string, min: number = -(2 ** 31)): number {
  const value = /^[+-]?(?:0|[1-9]\d*)$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value < 2 ** 31) return value;
  throw new UserError(`invalid argument "${text}" for ${option}`);
}

/** Returns the bytes that the text of a format stands for. */
export function unescaped(format: string): ByteText {
  return withEscapes(toByteText(format));
}

/** Translates a format for printing records. */
export function kcatFormat(format: string, option: string = '--format'): string {
  return format.replace(/\\(?:x25|.)|%(.?)(\{[^}]*\}?)?/gs, (whole, token: string, modifier) => {
    // An escaped percent sign begins no token.
    if (whole.startsWith('\\')) return whole === '\\x25' ? '%%' : whole;
    if (modifier === undefined && Object.hasOwn(TOKENS, token)) return `%${TOKENS[token]}`;
    throw new UserError(
      `${option}: ${whole} is not supported: the tokens are %t %p %o %k %v %d and %%`,
    );
  });
}

/** Returns the separator of key and value in `--format` of `rpk topic produce`, if the format has a key. */
export function keySeparatorOf(format: string): string | undefined {
  const match = /^(?:%k([^%{]+))?%v(?:\\n|\n)$/.exec(format);
  if (match !== null && !unescaped(match[1] ?? '').includes('\n')) return match[1];
  throw new UserError(
    `--format ${format} is not supported: use '%v\\n' or, with any separator, '%k %v\\n'`,
  );
}
