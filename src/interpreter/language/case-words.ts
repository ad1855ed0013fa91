/**
 * The words of `case`. Bash 5.2 represents some empty texts in quotes by an internal character, and does not always remove it
 * before it matches, so `case ${u:-""}k in k)` finds no match. The interpreter tracks where such a mark may be, and refuses a
 * match that depends on it. It also refuses the lists that Bash expands irregularly in `case`.
 */
import { RefusalError } from '../errors.ts';
import { checkSize } from '../limits.ts';
import { type Piece, textOf } from './fields.ts';
import type { Operand } from './operand-lists.ts';

/** Matches the start of `$@`, `$*`, `${NAME[@]}` and their kin. */
const LIST = /\$\{?!?(?:\w+\[)?[@*]/;
const MARK: Piece = { kind: 'quoted', text: '', role: 'emptied' };
const MARK_CHARACTER = '\x7f';
/** Each mark doubles the texts that a subject may stand for. */
const MARKS_MAX = 6;

/** Returns the pieces of one pair of quotes with the marks that Bash leaves. `isInOperand` says that they are within `${…}`. */
export function markQuotes(pieces: Piece[], isInOperand: boolean): Piece[] {
  if (pieces.some(({ kind }) => kind === 'break')) return pieces;
  const leavesMark = isInOperand || pieces.some((it) => isMark(it) && it.role !== 'list');
  return leavesMark && textOf(pieces) === '' ? [MARK] : pieces.filter((it) => !isMark(it));
}

/** Throws if the subject or a pattern of `case` cannot be matched as in Bash. */
export function checkCaseWord(
  { word, pieces, lists }: Operand,
  ifs: string,
  isPattern: boolean,
): void {
  const endsItem = ({ kind }: Piece): boolean =>
    kind === 'break' || (kind === 'gap' && lists.has('quoted'));
  if (isPattern && pieces.some(endsItem))
    throw refusal(word.text, 'Bash uses only the first item of the list');
  if (ifs === '' && (word.parts?.length ?? 0) > 1 && LIST.test(word.text))
    throw refusal(word.text, 'an empty `IFS` may change how Bash matches the list');
  const markCount = countMarks(pieces);
  if (isPattern && markCount > 0) throw markError(word.text);
  if (markCount > MARKS_MAX)
    throw refusal(word.text, `more than ${MARKS_MAX} texts in quotes are empty`);
}

/** Returns each text that Bash may match for a subject: with and without each of its marks. */
export function subjectsOf(pieces: readonly Piece[]): string[] {
  const text = textOf(pieces);
  const count = countMarks(pieces);
  if (count === 0) return [text];
  checkSize(text.length * 2 ** count);
  const between = [''];
  for (const piece of pieces) between.push(isMark(piece) ? '' : between.pop() + piece.text);
  return between
    .slice(1)
    .reduce(
      (texts, next) => texts.flatMap((it) => [it + next, it + MARK_CHARACTER + next]),
      between.slice(0, 1),
    );
}

export function markError(source: string): RefusalError {
  return refusal(source, 'an empty text in quotes may keep Bash from matching');
}

function refusal(source: string, reason: string): RefusalError {
  return new RefusalError(`it uses \`${source.slice(0, 80)}\` in \`case\`, where ${reason}`);
}

/** Bash does remove a mark that is the whole word. */
function countMarks(pieces: readonly Piece[]): number {
  const count = pieces.filter(isMark).length;
  return count === 1 && textOf(pieces) === '' ? 0 : count;
}

function isMark({ kind, role, text }: Piece): boolean {
  return kind === 'quoted' && role !== undefined && text === '';
}
