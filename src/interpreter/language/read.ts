/** The `read` builtin. */
import { UserError } from '../../base/user-error.ts';
import { stepCounter } from '../limits.ts';
import { unsupported } from '../process.ts';
import { ifsOf, isBlank, type Piece, split, textOf } from './fields.ts';
import type { Context } from './shell-state.ts';
import { assign, assignArray, itemsOf, NAME } from './variables.ts';
import { decode } from './words.ts';

export function read(args: readonly string[], context: Context): number {
  const { shell } = context;
  const start = args.findIndex((it) => !it.startsWith('-'));
  const flags = (start < 0 ? args : args.slice(0, start)).join('');
  const names = start < 0 ? [] : args.slice(start);
  if (!/^(?:-r+)*(?:-r*a)?$/.test(flags) || (flags.endsWith('a') && start < 0))
    throw unsupported(['read', ...args].join(' '));
  const invalid = names.find((it) => !NAME.test(it) || shell.variables.get(it)?.isReadonly);
  if (invalid?.includes('[')) throw unsupported(`read ${invalid}`);
  if (invalid !== undefined) throw new UserError(`read: cannot assign to ${invalid}`);
  const { pieces, isComplete } = readLine(context, flags.includes('r'));
  const ifs = ifsOf(context);
  if (names.length === 0) assign(shell, 'REPLY', textOf(pieces));
  else if (flags.endsWith('a'))
    assignArray(shell, names[0]!, itemsOf(split(pieces, ifs).map(textOf)));
  else
    for (const [at, value] of splitInto(names.length, pieces, ifs).entries())
      assign(shell, names[at]!, value);
  return Number(!isComplete);
}

/** Unless the line is raw, a backslash quotes the next character, or continues the line. */
function readLine({ input }: Context, isRaw: boolean): { pieces: Piece[]; isComplete: boolean } {
  const count = stepCounter('read');
  const pieces: Piece[] = [];
  for (;;) {
    const line = decode(input('line'));
    let continues = false;
    for (const [text] of line.matchAll(isRaw ? /[^\n]+/g : /\\.?|[^\\\n]+/gs)) {
      count(5);
      if (text === '\\\n') continues = true;
      else if (isRaw || !text.startsWith('\\')) pieces.push({ kind: 'expanded', text });
      else if (text === '\\') throw unsupported('read of a backslash at the end of the input');
      else pieces.push({ kind: 'quoted', text: text.slice(1) });
    }
    if (!continues) return { pieces, isComplete: line.endsWith('\n') };
  }
}

/** Returns `count` values. The last one is the rest of the line with its separators, unless that is one field. */
function splitInto(count: number, pieces: readonly Piece[], ifs: string): string[] {
  const line = textOf(pieces);
  // The mask has a null character, which no line or `IFS` contains, in place of each quoted one.
  const mask = pieces.map((it) => (it.kind === 'quoted' ? '\0' : it.text)).join('');
  const step = stepCounter('read');
  const isSeparator = (at: number): boolean => at < mask.length && ifs.includes(mask[at]!);
  const isSpace = (at: number): boolean => isSeparator(at) && isBlank(mask[at]!);
  let position = 0;
  const skip = (holds: (at: number) => boolean): void => {
    for (; position < mask.length && holds(position); position++) step(0.1);
  };
  const takeField = (): string => {
    const start = position;
    skip((at) => !isSeparator(at));
    const field = line.slice(start, position);
    skip(isSpace);
    if (isSeparator(position)) position++;
    skip(isSpace);
    return field;
  };
  skip(isSpace);
  const values = Array.from({ length: count - 1 }, takeField);
  const start = position;
  const last = takeField();
  if (position === mask.length) return [...values, last];
  let end = mask.length;
  while (end > start && isBlank(line[end - 1]!) && ifs.includes(line[end - 1]!)) end--;
  // Bash leaves a control character of its own in place of such a value.
  if (end === start) throw unsupported('read of escaped blanks at the end of a line');
  return [...values, line.slice(start, end)];
}
