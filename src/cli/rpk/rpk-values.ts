/** Parses the offsets, formats and pairs in the options of `rpk`. */
import { UserError } from '../../base/user-error.ts';
import type { Start } from '../records/consume-start.ts';
import { parseDatetime, parseDuration } from '../times.ts';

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

/** Parses `--offset` of `rpk topic consume`. */
export function parseOffsets(text: string): { start: Start; endsAtEnd: boolean } {
  const [, from = '', end] = /^(.*?)(:end|:)?$/s.exec(text)!;
  return { start: parseStart(from), endsAtEnd: end === ':end' };
}

function parseStart(text: string): Start {
  if (['', 'start', 'oldest', 'beginning', 'earliest'].includes(text)) return { kind: 'earliest' };
  if (['end', 'newest', 'latest'].includes(text)) return { kind: 'latest' };
  if (/^\d{1,15}$/.test(text)) return { kind: 'offset', offset: Number(text) };
  if (/^-\d{1,15}$/.test(text)) return { kind: 'last', count: -Number(text) };
  if (/^@\d{10}$/.test(text)) return { kind: 'time', timestampMs: 1000 * Number(text.slice(1)) };
  if (text.startsWith('@-')) {
    return { kind: 'time', timestampMs: Math.max(0, Date.now() - parseDuration(text.slice(2))) };
  }
  if (text.startsWith('@')) return { kind: 'time', timestampMs: parseDatetime(text.slice(1)) };
  throw new UserError(
    `--offset ${text} is not supported: expected start, end, N, -N or @TIME, optionally followed by :end`,
  );
}

/** Returns whether `--format` is meant for `odradek consume`: rpk has no token `%s`. */
export function isOwnFormat(format: string): boolean {
  return format.replaceAll('%%', '').includes('%s');
}

/** Translates `--format` of `rpk topic consume`. */
export function kcatFormat(format: string): string {
  return format.replace(/%(.?)(\{[^}]*\}?)?/gs, (whole, token: string, modifier) => {
    if (modifier === undefined && Object.hasOwn(TOKENS, token)) return `%${TOKENS[token]}`;
    throw new UserError(
      `--format: ${whole} is not supported: the tokens are %t %p %o %k %v %d and %%`,
    );
  });
}

/** Returns the separator of key and value in `--format` of `rpk topic produce`, if the format has a key. */
export function keySeparatorOf(format: string): string | undefined {
  const match = /^(?:%k([^%{]+))?%v(?:\\n|\n)$/.exec(format);
  if (match !== null) return match[1];
  throw new UserError(
    `--format ${format} is not supported: use '%v\\n' or, with any separator, '%k %v\\n'`,
  );
}
