/** Brace expansion. Bash does it first and on the text of a word, so `$a{1,2}` reads the variables `a1` and `a2`. */
import type * as Bash from 'unbash';
import { checkSize, sequence, stepCounter } from '../limits.ts';

/** A quoted part, an expansion or an escaped character is one token, which hides its braces and commas. */
type Tokens = readonly string[];

const RANGE =
  /^(?:([-+]?\d{1,18})\.\.([-+]?\d{1,18})|([A-Za-z])\.\.([A-Za-z]))(?:\.\.[-+]?(\d+))?$/;

/** Returns the texts of the words that `word` stands for, or null if it has no braces to expand. */
export function expandBraces({ text, parts }: Bash.Word): string[] | null {
  if (!text.includes('{')) return null;
  const texts = expand(parts?.flatMap(tokensOf) ?? splitText(text), stepCounter('brace expansion'));
  return texts.length === 1 && texts[0] === text ? null : texts;
}

function tokensOf(part: Bash.WordPart): Tokens {
  if (part.type !== 'Literal' && part.type !== 'Glob' && part.type !== 'BraceExpansion')
    return [part.text];
  if (part.type === 'Literal' || part.parts === undefined) return splitText(part.text);
  return [part.text[0]!, ...part.parts.flatMap(tokensOf), part.text.at(-1)!];
}

function splitText(text: string): Tokens {
  return text.match(/\\.|[{},]|[^\\{},]+|\\/gs) ?? [];
}

function expand(tokens: Tokens, count: (steps: number) => void): string[] {
  let texts = [''];
  for (let at = 0; at < tokens.length; at++) {
    // `{}` at the start of a word is the mark of `find` and `xargs`.
    const isOpen = tokens[at] === '{' && !(at === 0 && tokens[1] === '}');
    const group = isOpen ? readGroup(tokens, at, count) : null;
    const choices = group?.choices ?? [tokens[at]!];
    const length = texts.length * choices.length;
    checkSize(length * (texts.at(-1)!.length + choices.at(-1)!.length), length);
    count(length);
    texts = texts.flatMap((text) => choices.map((it) => text + it));
    at = group?.close ?? at;
  }
  return texts;
}

function readGroup(
  tokens: Tokens,
  open: number,
  count: (steps: number) => void,
): { choices: string[]; close: number } | null {
  const items: string[][] = [[]];
  let depth = 0;
  for (let at = open + 1; at < tokens.length; at++) {
    count(10);
    const token = tokens[at]!;
    if (token === '}' && depth === 0) {
      if (items.length > 1) return { choices: items.flatMap((it) => expand(it, count)), close: at };
      const text = items[0]!.join('');
      if (/\.\.[^}]/.test(text)) return { choices: rangeOf(text) ?? [`{${text}}`], close: at };
    } else depth += Number(token === '{') - Number(token === '}');
    if (token === ',' && depth === 0) items.push([]);
    else items.at(-1)!.push(token);
  }
  return null;
}

function rangeOf(text: string): string[] | null {
  const match = RANGE.exec(text);
  if (match === null) return null;
  const [, from = '', to = '', fromLetter, toLetter, step = '1'] = match;
  const first = BigInt(fromLetter?.charCodeAt(0) ?? from);
  const last = BigInt(toLetter?.charCodeAt(0) ?? to);
  const values = sequence(first, (BigInt(step) || 1n) * (first <= last ? 1n : -1n), last);
  if (fromLetter !== undefined) return values.map((it) => String.fromCharCode(Number(it)));
  const width = [from, to].some((it) => /^-?0\d/.test(it)) ? Math.max(from.length, to.length) : 0;
  return values.map((it) =>
    it < 0n ? `-${String(-it).padStart(width - 1, '0')}` : String(it).padStart(width, '0'),
  );
}
