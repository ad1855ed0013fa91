/**
 * Lists such as `$@` in the word of `${NAME:+word}`, in a pattern, in a replacement, or in a word that should not be split.
 * Bash splits such a word by itself and joins the fields again.
 * The interpreter imitates the common forms, and refuses those that follow no general rule.
 */
import type * as Bash from 'unbash';
import { joinFields, type Piece, split, textOf } from './fields.ts';
import { DEFAULT_IFS } from './variables.ts';

/**
 * The kinds of lists that a word has expanded. `nested` ones were in the word of another `${NAME:-word}`. A list that such a
 * word replaces, as in `${@:+word}`, does not count.
 */
export type Lists = Set<'quoted' | 'unquoted' | 'nested'>;
type Word = Pick<Bash.Word, 'text' | 'parts'>;
/** A word within `${…}`, or another that is not split, and its expansion. */
export type Operand = {
  readonly word: Word;
  readonly pieces: Piece[];
  readonly lists: Lists;
};

const PLAIN_LIST = /^"?\$(?:@|\{(?:@|\w+\[@\])\})"?$/;

/** Splits the word of `${NAME:+word}`, which drops the separators at its ends. An unquoted list's fields are split again. */
export function splitOperand(pieces: Piece[], lists: Lists, ifs: string): Piece[] {
  const isQuoted = lists.has('quoted');
  if (ifs === '' || lists.size === 0 || (!isQuoted && ifs.startsWith(' '))) return pieces;
  return joinFields(split(pieces, ifs), { kind: isQuoted ? 'break' : 'expanded', text: ' ' });
}

/** Returns whether to refuse the word of `${NAME:+word}`. `isQuoted` says that the whole parameter is in double quotes. */
export function isIrregularDefault(
  { word, pieces, lists }: Operand,
  ifs: string,
  isQuoted: boolean,
): boolean {
  if (lists.size === 0) return false;
  if (isQuoted) return exposesSeparator(word, ifs);
  if (ifs === '' || ifs === DEFAULT_IFS) return false;
  if (lists.has('nested') && pieces.some((it) => isDivisible(it, ifs))) return true;
  // If `IFS` mixes blanks with other characters, blanks before the first separator or the end add or remove an empty field.
  const next = /^\s+(.?)/s.exec(textOf(pieces))?.[1];
  if (next !== undefined && ifs.includes(next) && isMixed(ifs)) return true;
  const unquoted = pieces.filter(({ kind, role }) => role === 'list' && kind === 'expanded');
  if (unquoted.length === 0) return false;
  return (
    unquoted.some(({ text }) => text === '' || hasSeparator(text, ifs)) ||
    word.text.includes('${!') ||
    lists.has('quoted') ||
    pieces.some(({ kind, role }) => role === 'list' && kind !== 'expanded')
  );
}

/**
 * Returns whether to refuse any operand while `IFS` is empty. What stands beside an unquoted list then decides whether Bash
 * joins the items of `$*` with spaces, and whether an empty item ends a field. In a default value that is not split, even a
 * lone `$*` is affected.
 */
export function isIrregularWithoutIfs(
  { word, pieces }: Operand,
  ifs: string,
  isUnsplitDefault: boolean = false,
): boolean {
  if (ifs !== '' || !pieces.some(({ kind }) => kind === 'gap')) return false;
  if (PLAIN_LIST.test(word.text)) return false;
  if (PLAIN_LIST.test(word.text.replace('*', '@')))
    return isUnsplitDefault || pieces.some(({ kind, text }) => kind !== 'gap' && text === '');
  return word.text.includes('*') || pieces.some(isEmptyItem);
}

/** In a here-document, Bash drops the blanks at the ends of `$*` if another list is in the same default value. */
export function isIrregularInDocument({ pieces, lists }: Operand): boolean {
  return (
    lists.size > 0 && pieces.some(({ kind, text }) => kind === 'expanded' && /^\s|\s$/.test(text))
  );
}

/** In spite of the quotes around a word, Bash splits it at a separator behind a backslash, and at a few others. */
export function exposesSeparator(word: Word, ifs: string): boolean {
  const literal = literalTextOf(word);
  return [...ifs].some((it) =>
    ':=~<>['.includes(it) ? literal.includes(it) : it !== '\n' && word.text.includes(`\\${it}`),
  );
}

/** Returns the text of a word without its expansions. */
function literalTextOf({ text, parts }: Word): string {
  if (parts === undefined) return text;
  const textIn = (part: Bash.WordPart): string => {
    if (part.type === 'ParameterExpansion' && part.operation?.type === 'Default')
      return literalTextOf(part.operation.operand);
    return part.type.endsWith('Expansion') ? '' : literalTextOf(part);
  };
  return parts.map(textIn).join('');
}

/**
 * Returns whether to refuse a pattern or a replacement, because splitting and joining it may change its text. `isNested` says
 * that its parameter is itself in an operand or a here-document.
 */
export function isIrregularPattern(operand: Operand, ifs: string, isNested: boolean): boolean {
  if (isIrregularWithoutIfs(operand, ifs)) return true;
  const { word, pieces, lists } = operand;
  const items = pieces.filter(({ role }) => role === 'list');
  const hasGap = pieces.some(({ kind }) => kind === 'gap');
  // Bash splits a list such as `$*` if it is beside `${#NAME[@]}`, or in the word of `${NAME:-word}`.
  if (lists.size === 0)
    return ifs !== DEFAULT_IFS && hasGap && (isNested || /\[@\]|\$\{[^}]+?[-+=]/.test(word.text));
  if (pieces.some(({ role }) => role === 'separator')) return true;
  if (items.some(isEmptyItem)) return true;
  const divisible = pieces.filter((it) => isDivisible(it, ifs));
  if (isNested && divisible.length > 0) return true;
  const isWhole = divisible.length === 0 && !hasGap;
  if (ifs === DEFAULT_IFS) return !isWhole && items.some(({ kind }) => kind !== 'expanded');
  if (items.length === 0 && isWhole) return false;
  const [first, second] = expansionsIn(word);
  return (
    divisible.some(({ role }) => role !== 'list') ||
    second !== undefined ||
    !PLAIN_LIST.test(first?.text ?? '')
  );
}

/** Returns whether to refuse a word that is not split, such as that of `case`, because Bash splits it for its list. */
export function isIrregularText(operand: Operand, ifs: string): boolean {
  if (isIrregularWithoutIfs(operand, ifs)) return true;
  const { word, pieces, lists } = operand;
  if (lists.size === 0) return false;
  if (lists.has('nested') && exposesSeparator(word, ifs)) return true;
  if (ifs === DEFAULT_IFS && !lists.has('quoted')) return false;
  const gaps = pieces.filter(({ kind }) => kind === 'gap');
  const hasEmpty = pieces.some(({ kind, text }) => kind === 'expanded' && text === '');
  return (
    gaps.some(({ text }) => hasEmpty || text !== ' ') || pieces.some((it) => isDivisible(it, ifs))
  );
}

/** Returns the parts of a word that may expand a parameter. */
function expansionsIn({ parts = [] }: Word): Bash.WordPart[] {
  return parts.filter(({ type }) => !/^(?:Literal|Single|AnsiC|Command|Arith)/.test(type));
}

function isMixed(ifs: string): boolean {
  return /\s/.test(ifs) && /\S/.test(ifs);
}

function isEmptyItem({ kind, role, text }: Piece): boolean {
  return role === 'list' && kind !== 'none' && text === '';
}

function isDivisible({ kind, text }: Piece, ifs: string): boolean {
  return (kind === 'literal' || kind === 'expanded') && hasSeparator(text, ifs);
}

function hasSeparator(text: string, ifs: string): boolean {
  return [...ifs].some((it) => text.includes(it));
}
