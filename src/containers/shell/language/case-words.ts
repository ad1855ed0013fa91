/**
 * The words of `case`. Bash 5.2 represents some empty texts in quotes by an internal character, and does not remove it before it
 * matches, so `case ${u:-""}k in k)` finds no match. The interpreter tracks that mark, and refuses a word that would keep it.
 */
import { type Piece, textOf } from './fields.ts';
import type { Operand } from './operand-lists.ts';

/** Matches the start of `$@`, `$*`, `${NAME[@]}` and their kin. */
const LIST = /\$\{?!?(?:\w+\[)?[@*]/;
const MARK: Piece = { kind: 'quoted', text: '', role: 'emptied' };

/** Returns the pieces of one pair of quotes with the marks that Bash leaves. `isInOperand` says that they are within `${…}`. */
export function markQuotes(pieces: Piece[], isInOperand: boolean): Piece[] {
  if (pieces.some(({ kind }) => kind === 'break')) return pieces;
  const leavesMark = isInOperand || pieces.some((it) => isMark(it) && it.role !== 'list');
  return leavesMark && textOf(pieces) === '' ? [MARK] : pieces.filter((it) => !isMark(it));
}

/** Returns why a word is refused, if it is. */
export function findCaseProblem(
  { word, pieces, lists }: Operand,
  ifs: string,
  isPattern: boolean,
): string | undefined {
  const endsItem = ({ kind }: Piece): boolean =>
    kind === 'break' || (kind === 'gap' && lists.has('quoted'));
  if (isPattern && pieces.some(endsItem)) return 'Bash uses only the first item of the list';
  if (ifs === '' && (word.parts?.length ?? 0) > 1 && LIST.test(word.text))
    return 'an empty `IFS` changes how Bash matches the list';
  // A word that is only one mark is the empty text.
  const marksMax = textOf(pieces) === '' ? 1 : 0;
  if (pieces.filter(isMark).length > marksMax) return 'Bash mismatches the empty text in quotes';
  return undefined;
}

function isMark({ kind, role, text }: Piece): boolean {
  return kind === 'quoted' && role !== undefined && text === '';
}
