/** Parameter expansion: `$NAME`, and `${NAME}` with its operators. */
import type * as Bash from 'unbash';
import { checkSize, pace } from '../limits.ts';
import { unsupported } from '../process.ts';
import { keyOf } from './arithmetic.ts';
import { ifsOf, joinFields, type Piece, patternOf, textOf } from './fields.ts';
import { Glob, hasStarInOpenBracket, type Span } from './glob.ts';
import {
  isIrregularDefault,
  isIrregularInDocument,
  isIrregularPattern,
  isIrregularWithoutIfs,
  type Lists,
  type Operand,
  splitOperand,
} from './operand-lists.ts';
import type { Context } from './shell-state.ts';
import { assign, DEFAULT_IFS, entriesOf, lookUp, NAME, unsetError } from './variables.ts';

export type Parameter = Pick<Bash.ParameterExpansionPart, 'text' | 'parameter'> &
  Partial<Pick<Bash.ParameterExpansionPart, 'prefix' | 'index' | 'operation'>>;

export type Operands = {
  readonly context: Context;
  /** Whether the parameter is in double quotes. */
  readonly isQuoted: boolean;
  readonly isDeclaration: boolean;
  readonly isInDocument: boolean;
  /** Whether the word is going to be split into fields. */
  readonly isSplit: boolean;
  /** Whether the word is the value of an assignment, or a here-string. */
  readonly isAssigned: boolean;
  /** Whether the parameter is within another `${…}`. */
  readonly isInOperand: boolean;
  /** Collects the lists of the word that holds the parameter, where they can change how it is split. */
  readonly lists: Lists | undefined;
  /** `staysWhole` says that the word is not split even if the parameter is, as in `${NAME:=word}`. */
  expand(word: Bash.Word, isQuoted: boolean, staysWhole?: boolean): Promise<Operand>;
  /** Expands a pattern or a replacement. */
  expandModifier(word: Bash.Word): Promise<Operand>;
  calculate(word: Bash.Word): Promise<bigint>;
};

/** A variable or one of its items, or with `list` all items or all parameters. */
type Target = { readonly name: string; readonly key?: string; readonly list?: string };
type Entry = readonly [key: string, value: string];

const SURROGATE = /[\ud800-\udbff]/;

export async function expandParameter(part: Parameter, operands: Operands): Promise<Piece[]> {
  const { prefix, operation } = part;
  const { context, isQuoted } = operands;
  if (operation && /^(?:Transform|Names|Unknown)$/.test(operation.type))
    throw unsupported(part.text);
  const target = await targetOf(part, operands);
  const entries = read(target, context);
  const piecesOf = (texts: readonly string[]): Piece[] => {
    if (target.list === '@') operands.lists?.add(isQuoted ? 'quoted' : 'unquoted');
    return joined(texts, target, part, operands);
  };
  const values = entries.map(([, value]) => value);
  if (prefix === '!' && target.name === part.parameter && target.list !== undefined) {
    if (operation !== undefined) throw unsupported(part.text);
    return piecesOf(entries.map(([key]) => key));
  }
  if (operation?.type === 'Default') {
    const isSet =
      values.length > 0 &&
      !(operation.operator.startsWith(':') && isNull(values, target, part, operands));
    if (isSet === operation.operator.endsWith('+'))
      return useOperand(target, part.text, operation, operands);
    return isSet || values.length === 0 ? piecesOf(values) : piecesOf(['']);
  }
  if (values.length === 0 && target.list === undefined && context.shell.options.has('nounset'))
    throw unsetError(target.name);
  if (prefix === '#') {
    if (operation !== undefined) throw unsupported(part.text);
    const length = target.list === undefined ? charactersOf(values[0] ?? '').length : values.length;
    return [{ kind: isQuoted ? 'quoted' : 'expanded', text: String(length) }];
  }
  if (operation === undefined || (values.length === 0 && !/^[@*]$/.test(target.name)))
    return piecesOf(values);
  if (operation.type === 'Slice') return piecesOf(await slice(entries, target, part, operands));
  // For an empty value, Bash does not expand the pattern, and the result does not count as `emptied`.
  if (operation.type === 'Remove' && target.list === undefined && values[0] === '')
    return piecesOf([]);
  const modify = await modifierOf(part, operands);
  let size = 0;
  for (const [at, value] of values.entries()) {
    await pace(context.signal);
    values[at] = modify(value);
    size += values[at].length;
    checkSize(size);
  }
  return piecesOf(values);
}

async function targetOf(part: Parameter, operands: Operands): Promise<Target> {
  const { parameter: name, index, prefix } = part;
  const { shell } = operands.context;
  if (!/^(?:[A-Za-z_]\w*|\d+|[-@*#?$!])$/.test(name)) throw unsupported(part.text);
  const list = index?.text ?? name;
  if (list === '@' || list === '*') return { name, list };
  const subscript = index && textOf((await operands.expand(index, false)).pieces);
  const key = subscript === undefined ? {} : { key: keyOf(name, subscript, shell) };
  if (prefix !== '!') return { name, ...key };
  const reference = lookUp(shell, name, key.key) ?? '';
  const [, other, item] = /^([A-Za-z_]\w*|\d+$|[@*#?]$)(?:\[(.+)\])?$/.exec(reference) ?? [];
  if (other === undefined) throw unsupported(part.text);
  if (/^[@*]$/.test(item ?? other)) return { name: other, list: item ?? other };
  return item === undefined ? { name: other } : { name: other, key: keyOf(other, item, shell) };
}

function read({ name, key, list }: Target, { shell }: Context): Entry[] {
  if (name === list) return shell.args.slice(1).map((it, at) => [String(at + 1), it]);
  if (list !== undefined) return entriesOf(shell, name);
  const value = lookUp(shell, name, key);
  return value === undefined ? [] : [['0', value]];
}

/** In the value of an assignment, Bash quotes the empty items of a list, which then count as text. */
function isNull(
  values: readonly string[],
  target: Target,
  part: Parameter,
  operands: Operands,
): boolean {
  if (textOf(joined(values, target, part, operands)) !== '') return false;
  if (target.list === undefined || operands.isQuoted) return true;
  const { context, isAssigned, isInOperand, isSplit } = operands;
  // Dash, which may be the image's `sh`, counts empty items as no text. In Bash, the result varies in an operand and with `IFS`.
  const isUncertain = isAssigned
    ? ifsOf(context) === '' || context.shell.options.has('posix')
    : !isSplit && ifsOf(context) !== DEFAULT_IFS;
  if (isInOperand || isUncertain) throw unsupported(part.text);
  return !isAssigned;
}

function joined(
  texts: readonly string[],
  target: Target,
  part: Parameter,
  operands: Operands,
): Piece[] {
  const { list } = target;
  const { isQuoted } = operands;
  const kind = isQuoted ? 'quoted' : 'expanded';
  checkSize(texts.reduce((sum, it) => sum + it.length, 0));
  const isEmptied = isQuoted && texts[0] === '' && operatorOf(part) !== 'Default';
  if (list === undefined)
    return [{ kind, text: texts[0] ?? '', ...(isEmptied && { role: 'emptied' }) }];
  const separator = separatorOf(target, part, operands);
  if (isQuoted && list === '*' && operands.isInDocument)
    return joinedInDocument(texts, separator, target, part);
  if (isQuoted && list === '*' && texts.length === 0) return [{ kind, text: '' }];
  if (isQuoted && list === '*' && operatorOf(part) === 'Default')
    return [{ kind, text: texts.join(separator), role: 'joined' }];
  const items = texts.map((text): Piece[] => [
    { kind, text, ...(list === '@' && { role: 'list' }) },
  ]);
  if (isQuoted && list === '*')
    return joinFields(items, { kind, text: separator, role: 'separator' });
  if (isQuoted && texts.length === 0) return [{ kind: 'none', text: '', role: 'list' }];
  if (texts.length === 0) return [{ kind, text: '' }];
  // With an empty `IFS`, Bash joins the shortened items of an array, and leaks its internal quote character into them.
  const isShortened = part.operation?.type === 'Remove' && target.name !== list;
  if (isShortened && !isQuoted && ifsOf(operands.context) === '') throw unsupported(part.text);
  return joinFields(items, { kind: isQuoted ? 'break' : 'gap', text: separator });
}

/** In a here-document, Bash does not quote `$*`, nor the separators of a list with an operator. */
function joinedInDocument(
  texts: readonly string[],
  separator: string,
  { name }: Target,
  { operation }: Parameter,
): Piece[] {
  if (operation === undefined || operation.type === 'Default')
    return [{ kind: name === '*' ? 'expanded' : 'quoted', text: texts.join(separator) }];
  return texts.flatMap((text, at): Piece[] => [
    { kind: 'expanded', text: at > 0 ? separator : '' },
    { kind: 'quoted', text },
  ]);
}

/** Returns what joins the items of a list where a word is not split. In Bash, that depends on the operator too. */
function separatorOf({ name, list }: Target, part: Parameter, operands: Operands): string {
  const [first = ''] = ifsOf(operands.context);
  const type = operatorOf(part);
  if (operands.isInDocument) {
    const usesIfs = /Case|Replace/.test(type) || (name !== list && type === 'Default');
    return list === '*' && usesIfs ? first : ' ';
  }
  const isSpaced = type === 'Remove' || (name === list && type !== 'CaseModification');
  if (list === '*' && operands.isDeclaration && !operands.isQuoted && isSpaced) return first || ' ';
  if (list === '*') return first;
  return ((type === 'Remove' || (operands.isQuoted && type !== 'Default')) && first) || ' ';
}

/** A parameter without an operator is joined like one with a default value. */
function operatorOf({ operation, prefix, index }: Parameter): string {
  return operation?.type ?? (prefix === '!' && index ? 'Keys' : 'Default');
}

async function useOperand(
  target: Target,
  text: string,
  { operator, operand }: Bash.ParameterDefaultOperation,
  operands: Operands,
): Promise<Piece[]> {
  const { name, key, list } = target;
  if (operator.endsWith('?')) throw unsetError(name);
  const result = await operands.expand(operand, operands.isQuoted, operator.endsWith('='));
  const { pieces, lists } = result;
  const ifs = ifsOf(operands.context);
  if (
    isIrregularWithoutIfs(result, ifs, !operands.isSplit) ||
    (operands.isInDocument && isIrregularInDocument(result)) ||
    (operands.isSplit && isIrregularDefault(result, ifs, operands.isQuoted))
  )
    throw unsupported(text);
  const isQuoted = operands.isQuoted || (!operands.isSplit && lists.has('quoted'));
  if (lists.size > 0) operands.lists?.add('nested').add(isQuoted ? 'quoted' : 'unquoted');
  if (operator.endsWith('=')) {
    if (list !== undefined || !NAME.test(name)) throw unsupported(`\${${name}${operator}}`);
    // Such a list also changes how Bash splits the outer operand or the here-document.
    if ((operands.isInOperand || operands.isInDocument) && lists.size > 0) throw unsupported(text);
    const value = textOf(pieces);
    assign(operands.context.shell, name, value, key);
    if (!operands.isQuoted) return [{ kind: 'expanded', text: value }];
    return [{ kind: 'quoted', text: value, ...(value === '' && { role: 'emptied' }) }];
  }
  // An empty list in the word neither removes the field nor keeps it.
  if (operands.isQuoted && textOf(pieces) === '' && pieces.some((it) => it.role === 'list'))
    return [{ kind: 'expanded', text: '', role: 'list' }];
  const expanded = pieces
    .filter(({ kind }) => kind !== 'none' || operands.isQuoted)
    .map((it): Piece => (it.kind === 'literal' ? { ...it, kind: 'expanded' } : it));
  if (!operands.isSplit || operands.isQuoted) return expanded;
  const fields = splitOperand(expanded, lists, ifs);
  if (fields.some(({ kind }) => kind === 'break')) operands.lists?.add('quoted');
  // An expansion to nothing still makes Bash split the word.
  return [{ kind: 'expanded', text: '' }, ...fields];
}

async function slice(
  entries: readonly Entry[],
  { name, list }: Target,
  { operation, text }: Parameter,
  { context: { shell }, calculate }: Operands,
): Promise<string[]> {
  const { offset, length } = operation as Bash.ParameterSliceOperation;
  const array = name === list ? 'indexed' : list && shell.variables.get(name)?.array;
  if (offset.text === '' && length === undefined) throw unsupported(text);
  const characters = array ? [] : charactersOf(entries[0]![1]);
  const isByPosition = array === 'associative';
  const items = name === list ? [['0', shell.args[0]!] as const, ...entries] : entries;
  const lastIndex = isByPosition ? items.length : Number(items.at(-1)![0]);
  const size = array ? lastIndex + 1 : characters.length;
  const given = Number(await calculate(offset));
  const start = given < 0 ? given + size : given;
  if (start < 0 || start > size) return [];
  const count = length === undefined ? size : Number(await calculate(length));
  if (count < 0 && (array || size + count < start)) throw unsupported(text);
  if (array) {
    const rest = items.filter(([key], at) => (isByPosition ? at + 1 : Number(key)) >= start);
    return rest.slice(0, count).map(([, value]) => value);
  }
  const part = characters.slice(start, count < 0 ? count : start + count);
  return [typeof part === 'string' ? part : part.join('')];
}

function charactersOf(text: string): string | string[] {
  if (!SURROGATE.test(text)) return text;
  checkSize(text.length * 4);
  return [...text];
}

async function modifierOf(
  { operation, text }: Parameter,
  operands: Operands,
): Promise<(value: string) => string> {
  const expand = async (word: Bash.Word): Promise<Piece[]> => {
    const operand = await operands.expandModifier(word);
    const isNested = operands.isInOperand || operands.isInDocument;
    if (isIrregularPattern(operand, ifsOf(operands.context), isNested)) throw unsupported(text);
    return operand.pieces;
  };
  if (operation?.type === 'Remove') {
    const glob = new Glob(patternOf(await expand(operation.operand)));
    const length = operation.operator.length === 1 ? 'shortest' : 'longest';
    return operation.operator.startsWith('#')
      ? (value) => value.slice(glob.prefixEnd(value, length))
      : (value) => value.slice(0, glob.suffixStart(value, length));
  }
  if (operation?.type === 'Replace') {
    const pattern = patternOf(await expand(operation.pattern));
    const [, anchor = ''] = /^\/([#%])/.exec(operation.operator + pattern) ?? [];
    const isExpandedAnchor = anchor !== '' && operation.operator === '/';
    const glob = new Glob(isExpandedAnchor ? pattern.slice(1) : pattern);
    // Bash takes such a star for one character when it computes the length of a match.
    if (glob.literal === null && hasStarInOpenBracket(pattern)) throw unsupported(text);
    // Bash takes `[!]]` for two characters when it looks for a match of a fixed length, and so finds none.
    if (/\[[!^]\]/.test(pattern) && glob.hasFixedLength) return (value) => value;
    const template = templateOf(await expand(operation.replacement));
    // Before a search, Bash tests the whole value against a pattern with a star at each end, even if the last is quoted.
    const mustMatchAll = /^\*.*\\\*$/s.test(isExpandedAnchor ? pattern.slice(1) : pattern);
    return (value) =>
      mustMatchAll && !glob.matches(value)
        ? value
        : replace(value, findMatches(value, glob, anchor || operation.operator), template);
  }
  if (operation?.type !== 'CaseModification' || operation.operand?.text) throw unsupported(text);
  const convert = (it: string): string =>
    operation.operator.startsWith('^') ? it.toUpperCase() : it.toLowerCase();
  // Bash maps each character to one other, so `ß` stays.
  const convertRun = (it: string): string => (convert(it).length === it.length ? convert(it) : it);
  const runs = operation.operator.length === 1 ? /^./su : /[\0-\x7f]+|./gsu;
  return (value) => {
    checkSize(value.length * 32);
    return value.replace(runs, convertRun);
  };
}

/** `mode` is `#` or `%` for a match at the start or the end, `/` for the first match and `//` for all. */
function* findMatches(value: string, glob: Glob, mode: string): Generator<Span> {
  if (mode === '#' || mode === '%') {
    const start = mode === '#' ? 0 : glob.suffixStart(value, 'longest');
    const end = mode === '%' ? value.length : glob.prefixEnd(value, 'longest');
    if (start !== undefined && end !== undefined) yield { start, end };
  } else if (glob.literal !== '')
    for (let span = glob.find(value, 0); span !== undefined; span = glob.find(value, span.end)) {
      yield span;
      if (mode === '/' || span.end === value.length) break;
    }
}

/** Returns the texts between the occurrences of `&` that are not quoted, each of which stands for the match. */
function templateOf(pieces: readonly Piece[]): string[] {
  const texts = [''];
  for (const [token] of patternOf(pieces, (it) => it.replace(/[&\\]/g, '\\$&')).matchAll(
    /\\[&\\]|[^&\\]+|./gs,
  )) {
    if (token === '&') checkSize(0, texts.push(''));
    else texts.push(texts.pop() + token.replace(/^\\(?=.)/, ''));
  }
  return texts;
}

function replace(value: string, matches: Iterable<Span>, template: readonly string[]): string {
  let result = '';
  let position = 0;
  for (const { start, end } of matches) {
    checkSize(result.length + template.length * (end - start));
    result += value.slice(position, start) + template.join(value.slice(start, end));
    position = end;
  }
  return result + value.slice(position);
}
