/**
 * Lists such as `$@` in the word of `${NAME:+word}`, in a pattern or in a replacement. Bash splits such a word by itself and
 * joins the fields again. The interpreter imitates the common forms, and refuses those that follow no general rule.
 */
import type * as Bash from 'unbash';
import { joinFields, type Piece, split } from './fields.ts';
import { DEFAULT_IFS } from './variables.ts';

/** Finds a list that yields its items. With `:+`, a list only decides whether the word is used. */
export const LIST: RegExp = /\$@|\$\{!?(?:@|\w+\[@\])(?!:?\+)/;
const PLAIN_LIST = /^"?\$(?:@|\{(?:@|\w+\[@\])\})"?$/;

/** Splits the word of `${NAME:+word}`, which drops the separators at its ends. An unquoted list's fields are split again. */
export function splitOperand(pieces: Piece[], word: Bash.Word, ifs: string): Piece[] {
  const lists = listsIn(word);
  const isQuoted = lists.some(isDoubleQuoted);
  if (ifs === '' || lists.length === 0 || (!isQuoted && ifs.startsWith(' '))) return pieces;
  return joinFields(split(pieces, ifs), { kind: isQuoted ? 'break' : 'expanded', text: ' ' });
}

/** Returns whether to refuse the word of `${NAME:+word}`. `isQuoted` says that the whole parameter is in double quotes. */
export function isIrregularDefault(
  pieces: readonly Piece[],
  word: Bash.Word,
  ifs: string,
  isQuoted: boolean,
): boolean {
  const items = pieces.filter(({ role }) => role === 'list');
  if (items.length === 0) return false;
  // Bash splits at a separator behind a backslash, in spite of the quotes.
  if (isQuoted) return [...ifs].some((it) => it !== '\n' && word.text.includes(`\\${it}`));
  const unquoted = items.filter(({ kind }) => kind === 'expanded');
  if (ifs === '' || ifs === DEFAULT_IFS || unquoted.length === 0) return false;
  return (
    unquoted.some(({ text }) => text === '' || hasSeparator(text, ifs)) ||
    word.text.includes('${!') ||
    listsIn(word).some(isDoubleQuoted)
  );
}

/** Returns whether to refuse a pattern or a replacement, because splitting and joining it may change its text. */
export function isIrregularPattern(
  pieces: readonly Piece[],
  word: Bash.Word,
  ifs: string,
): boolean {
  const lists = listsIn(word);
  const items = pieces.filter(({ role }) => role === 'list');
  // `${#NAME[@]}` and `${NAME[@]:+word}` yield no items, but they make Bash split a list such as `$*` beside them.
  if (lists.length === 0 && items.length === 0)
    return (
      ifs !== DEFAULT_IFS && word.text.includes('[@]') && pieces.some(({ kind }) => kind === 'gap')
    );
  if (pieces.some(({ role }) => role === 'separator')) return true;
  if (items.some(({ kind, text }) => text === '' && kind !== 'none')) return true;
  const divisible = pieces.filter(
    ({ kind, text }) => (kind === 'literal' || kind === 'expanded') && hasSeparator(text, ifs),
  );
  if (ifs === DEFAULT_IFS)
    return divisible.length > 0 && items.some(({ kind }) => kind !== 'expanded');
  const [first, second] = expansionsIn(word);
  return (
    divisible.some(({ role }) => role !== 'list') ||
    second !== undefined ||
    !PLAIN_LIST.test(first?.text ?? '')
  );
}

/** Returns the parts of a word that may expand a parameter. */
function expansionsIn({ parts = [] }: Bash.Word): Bash.WordPart[] {
  return parts.filter(({ type }) => !/^(?:Literal|Single|AnsiC|Command|Arith)/.test(type));
}

function listsIn(word: Bash.Word): Bash.WordPart[] {
  return expansionsIn(word).filter(hasList);
}

function hasList(part: Bash.WordPart): boolean {
  if (!isDoubleQuoted(part)) return LIST.test(part.text);
  return part.parts.some(({ type, text }) => /^(?:Simple|Parameter)/.test(type) && LIST.test(text));
}

function isDoubleQuoted(part: Bash.WordPart): part is Bash.DoubleQuotedPart {
  return part.type === 'DoubleQuoted';
}

function hasSeparator(text: string, ifs: string): boolean {
  return [...ifs].some((it) => text.includes(it));
}
