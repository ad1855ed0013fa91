/** Expands the words of a command in the order of Bash: braces, tildes, parameters and commands, fields, and pathnames. */
import { isUtf8 } from 'node:buffer';
import { randomUUID } from 'node:crypto';
import type * as Bash from 'unbash';
import { parse } from 'unbash';
import { RefusalError } from '../errors.ts';
import { checkSize, pace } from '../limits.ts';
import { unsupported } from '../process.ts';
import { evaluate } from './arithmetic.ts';
import { expandBraces } from './braces.ts';
import { checkCaseWord, markQuotes, subjectsOf } from './case-words.ts';
import { fieldsOf, ifsOf, inQuotes, type Piece, patternOf, split, textOf } from './fields.ts';
import { exposesSeparator, isIrregularText, type Lists, type Operand } from './operand-lists.ts';
import { expandParameter, type Parameter } from './parameters.ts';
import type { Context } from './shell-state.ts';
import { lookUp } from './variables.ts';

export type Scope = Context & {
  /** Runs the script of `$(…)` or `<(…)`, and returns its output. */
  substitute(script: Bash.ParsedScript, kind: 'command' | 'process'): Promise<Buffer>;
  readonly isInDocument?: boolean;
  /** True for the arguments of `export` and its kin. */
  readonly isDeclaration?: boolean;
  /** True for a word that is going to be split into fields. */
  readonly isSplit?: boolean;
  /** True for the arguments of an `echo` into the container's log. */
  readonly isLogged?: boolean;
  /** True for the value of an assignment, and for a here-string. */
  readonly isAssigned?: boolean;
  readonly isInOperand?: boolean;
  /** True within an operand that is not in quotes, such as a pattern or a replacement. */
  readonly isInUnquotedOperand?: boolean;
  readonly inCase?: 'subject' | 'pattern' | undefined;
  /** Collects the lists of an operand, a here-document or a word that is not split. */
  readonly lists?: Lists;
};

type Word = Pick<Bash.Word, 'parts' | 'text' | 'value'>;
type Part = Bash.WordPart | Pick<Bash.LiteralPart, 'type' | 'text' | 'value'>;

/** Returns the arguments that the words stand for. */
export async function expandFields(words: readonly Bash.Word[], scope: Scope): Promise<string[]> {
  const fields: string[] = [];
  let size = 0;
  for (const word of words) {
    const texts = expandBraces(word);
    if (texts !== null) scope.startup?.onStep({ kind: 'syntax', node: word });
    for (const text of texts ?? [null]) {
      await pace(scope.signal);
      const pieces = await expandPieces(text === null ? word : parseWord(text), {
        ...scope,
        isSplit: true,
      });
      for (const field of await fieldsOf(pieces, scope, scope.isLogged)) {
        size += field.length;
        checkSize(size, fields.push(field));
      }
    }
  }
  return fields;
}

/** Returns the text of a word that is not split, such as an operand of `[[ … ]]`. */
export async function expandText(word: Word, scope: Scope): Promise<string> {
  return textOf(await expandUnsplit(word, scope));
}

/** Returns each text that Bash may match for the subject of `case`. */
export async function expandSubject(word: Word, scope: Scope): Promise<string[]> {
  return subjectsOf(await expandUnsplit(word, { ...scope, inCase: 'subject' }));
}

/**
 * Expands `[key]=word` in an array. In an indexed array, Bash would also expand braces and tildes, and join a list with the first
 * character of `IFS`. `needsAssociative` says that one of these applies.
 */
export async function expandElement(
  word: Bash.Word,
  scope: Scope,
): Promise<{ subscript: string; value: string; needsAssociative: boolean }> {
  const pieces = await expandUnsplit(word, scope);
  // Only the script's own, unquoted characters are syntax.
  const syntax = pieces
    .map(({ kind, text }) => (kind === 'literal' ? text : '_'.repeat(text.length)))
    .join('');
  const end = syntax.indexOf(']=');
  if (end < 0) throw unsupported(word.text);
  const [first] = ifsOf(scope);
  const joinsByIfs =
    first !== undefined &&
    pieces.some(({ kind, text }) => (kind === 'break' || kind === 'gap') && text !== first);
  const text = textOf(pieces);
  return {
    subscript: text.slice(1, end),
    value: text.slice(end + 2),
    needsAssociative: joinsByIfs || /(?:\]=|:)~/.test(syntax) || expandBraces(word) !== null,
  };
}

/** Returns the value of an assignment, in which a tilde may also follow a colon. */
export async function expandValue(word: Word, scope: Scope): Promise<string> {
  return textOf(
    await expandParts(
      partsOf(word),
      false,
      { ...scope, isAssigned: true },
      /(?<=^|:)~(?=(?:\\\n)*(?:[/:]|$))/g,
    ),
  );
}

/** Returns a glob, or with `quote` another kind of pattern. */
export async function expandPattern(
  word: Word,
  scope: Scope,
  quote?: (text: string) => string,
): Promise<string> {
  return patternOf(await expandUnsplit(word, scope), quote);
}

/**
 * Expands the body of a here-document whose delimiter is not quoted. If it has a list such as `$@`, Bash splits it like a
 * word and joins the fields with spaces, which changes the lists such as `$*` in it.
 */
export async function expandDocument(text: string, scope: Scope): Promise<string> {
  const lists: Lists = new Set();
  const document = parseDocument(text);
  const pieces = await expandParts(document, true, {
    ...scope,
    isInDocument: true,
    lists,
  });
  if (lists.size === 0) return textOf(pieces);
  for (const part of document)
    if (
      part.type === 'ParameterExpansion' &&
      exposesSeparator({ text: '', parts: [part] }, ifsOf(scope))
    )
      throw new RefusalError(
        `it has ${part.text} and a list in a here-document, and \`IFS\` splits both`,
      );
  const parts = pieces.flatMap((it): Piece[] =>
    it.text === '' ? [] : [it.kind === 'expanded' ? it : { kind: 'quoted', text: it.text }],
  );
  return split(parts, ifsOf(scope) || ' ')
    .map(textOf)
    .join(' ');
}

export async function expandExpression(text: string, scope: Scope): Promise<string> {
  const expanded = /[$`\\]/.test(text) ? await expandDocument(`${text}\n`, scope) : text;
  return expanded.replaceAll('"', '');
}

export async function expandArithmetic(text: string, scope: Scope): Promise<bigint> {
  return evaluate(await expandExpression(text, scope), scope.shell);
}

/** Returns the text of a command's output, or of a line that `read` has read. Bash drops its null bytes. */
export function decode(data: Buffer): string {
  checkSize(data.length);
  if (!isUtf8(data)) throw new RefusalError('it keeps bytes that are not UTF-8 in a variable');
  return data.toString().replace(/\0+/g, '');
}

function parseWord(text: string): Word {
  if (/^[\w.,:/=+-]*$/.test(text)) return { text, value: text };
  const { commands, errors } = parse(`: ${text.replace(/^#/, '\\#')}`);
  const command = commands[0]?.command;
  const [word, other] = command?.type === 'Command' ? command.args : [];
  if (errors?.length || word?.type !== 'Word' || other) throw unsupported(text);
  return word;
}

function parseDocument(text: string): readonly Part[] {
  if (!/[$`\\]/.test(text)) return [{ type: 'Literal', text, value: text }];
  const end = randomUUID();
  const { commands, errors } = parse(`: <<${end}\n${text}${end}\n`);
  if (errors?.length) throw unsupported(text);
  const { body } = (commands[0]!.command as Bash.Command).redirects[0] as Bash.HereDoc;
  const value = text.replace(/\\(?:\n|([$`\\]))/g, '$1');
  return body.parts ?? [{ type: 'Literal', text, value }];
}

function partsOf({ parts, text, value }: Word): readonly Part[] {
  return parts ?? [{ type: 'Literal', text, value }];
}

async function expandUnsplit(word: Word, scope: Scope): Promise<Piece[]> {
  if (scope.isAssigned) return expandPieces(word, scope);
  const lists: Lists = new Set();
  const pieces = await expandPieces(word, { ...scope, lists });
  const operand = { word, pieces, lists };
  if (isIrregularText(operand, ifsOf(scope))) throw unsupported(word.text);
  if (scope.inCase) checkCaseWord(operand, ifsOf(scope), scope.inCase === 'pattern');
  // Bash splits the word between the items of a quoted list, and joins the fields with spaces.
  return pieces.map((it) => (it.kind === 'break' ? { ...it, text: ' ' } : it));
}

function expandPieces(word: Word, scope: Scope): Promise<Piece[]> {
  const tilde = /^[A-Za-z_]\w*=/.test(word.text)
    ? /(?<=^\w+=|:)~(?=(?:\\\n)*(?:[/:]|$))/g
    : /^~(?=(?:\\\n)*(?:[/:]|$))/g;
  if (/^~(?:[-+]|root)(?:\/|$)/.test(word.text)) throw unsupported(word.text);
  // Bash takes the text up to the next slash as it is, or with a quote in it leaves the tilde.
  if (/^~(?:\\\n)*:[^/]*[\\'"$`*?[]/.test(word.text)) throw unsupported(word.text);
  return expandParts(partsOf(word), false, scope, tilde);
}

/** `tilde` finds the tildes that stand for the home directory in the text of a word. */
async function expandParts(
  parts: readonly Part[],
  isQuoted: boolean,
  scope: Scope,
  tilde?: RegExp,
): Promise<Piece[]> {
  const pieces: Piece[] = [];
  let size = 0;
  for (const [at, part] of parts.entries()) {
    if (part.type !== 'Literal') await pace(scope.signal);
    if (at > 0 && continuesName(parts[at - 1]!, part))
      throw new RefusalError(`it continues the name ${parts[at - 1]!.text} on the next line`);
    const expanded =
      part.type === 'Literal' && !isQuoted
        ? unquote(part.text, findTildes(parts, at, tilde), scope)
        : await expandPart(part, isQuoted, scope);
    for (const piece of expanded) {
      size += piece.text.length;
      checkSize(size, pieces.push(piece) / 2);
    }
  }
  return pieces;
}

/** Bash joins the lines before it reads a variable's name, but the parser ends the name at the backslash. */
function continuesName(previous: Part, { text }: Part): boolean {
  const isName = previous.type === 'SimpleExpansion' && /^\$[A-Za-z_]/.test(previous.text);
  return isName && /^(?:\\\n)+\w/.test(text);
}

/** Returns the positions of the tildes to expand in one part of a word. A dot stands for the parts around it. */
function findTildes(parts: readonly Part[], at: number, tilde: RegExp | undefined): number[] {
  const { text } = parts[at]!;
  if (tilde === undefined || !text.includes('~')) return [];
  const [before, after] = [at > 0 ? '.' : '', at < parts.length - 1 ? '.' : ''];
  return [...(before + text + after).matchAll(tilde)].map((it) => it.index - before.length);
}

/** Removes the backslashes from text outside of quotes. */
function unquote(source: string, tildes: readonly number[], { shell }: Scope): Piece[] {
  return [...source.matchAll(/\\.|[^\\~]+|./gsu)].flatMap(({ 0: text, index }): Piece[] => {
    if (text === '\\\n') return [];
    if (text.startsWith('\\')) return [{ kind: 'quoted', text: text.slice(1) || text }];
    if (!tildes.includes(index)) return [{ kind: 'literal', text }];
    const home = lookUp(shell, 'HOME');
    if (home === undefined) throw unsupported('~');
    return [{ kind: 'quoted', text: home }];
  });
}

async function expandPart(part: Part, isQuoted: boolean, scope: Scope): Promise<Piece[]> {
  if (part.type === 'Literal') return [{ kind: 'quoted', text: part.value }];
  scope.startup?.onStep({ kind: 'syntax', node: part });
  const kind = isQuoted ? 'quoted' : 'expanded';
  const marked = (pieces: Piece[]): Piece[] =>
    scope.inCase && !isQuoted ? markQuotes(pieces, scope.isInOperand ?? false) : pieces;
  switch (part.type) {
    case 'SingleQuoted':
    case 'AnsiCQuoted':
      return marked([{ kind: 'quoted', text: part.value }]);
    case 'DoubleQuoted': {
      const pieces = await expandParts(part.parts, true, scope);
      return marked(inQuotes(pieces, scope.isSplit && !isQuoted ? ifsOf(scope) : ''));
    }
    case 'Glob':
    case 'BraceExpansion':
      return expandParts(innerParts(part), isQuoted, scope);
    case 'SimpleExpansion':
      return expandVariable({ text: part.text, parameter: part.text.slice(1) }, isQuoted, scope);
    case 'ParameterExpansion':
      return expandVariable(part, isQuoted, scope);
    case 'ArithmeticExpansion': {
      const text = part.text.startsWith('$[') ? part.text.slice(2, -1) : part.text.slice(3, -2);
      return [{ kind, text: String(await expandArithmetic(text, scope)) }];
    }
    case 'CommandExpansion': {
      if (part.script === undefined) break;
      const output = await scope.substitute(part.script, 'command');
      const end = output.findLastIndex((it) => it !== 0x0a && it !== 0) + 1;
      return [{ kind, text: decode(output.subarray(0, end)) }];
    }
    case 'ProcessSubstitution': {
      if (part.script === undefined || part.operator === '>') break;
      const path = `/dev/fd/${randomUUID()}`;
      scope.machine.files.write(path, await scope.substitute(part.script, 'process'));
      return [{ kind: 'quoted', text: path }];
    }
  }
  throw unsupported(part.text);
}

/** Brackets, and braces that are not expanded, are plain text around other parts. */
function innerParts({ text, parts }: Bash.GlobPart | Bash.BraceExpansionPart): Part[] {
  const literal = (it: string): Part => ({ type: 'Literal', text: it, value: it });
  return parts === undefined
    ? [literal(text)]
    : [literal(text[0]!), ...parts, literal(text.at(-1)!)];
}

/** In a here-document, the parser reads the word of `${NAME:-word}` as if it had no double quotes around it. */
function requoted(part: Part, isInDocument: boolean): Part[] {
  const { type, text } = part;
  if (type === 'Glob') return innerParts(part).flatMap((it) => requoted(it, isInDocument));
  // Between further double quotes, a backslash quotes any character.
  if (type === 'DoubleQuoted' && isInDocument)
    return part.parts.map((it) =>
      it.type === 'Literal' ? { ...it, value: it.text.replace(/\\(?:\n|(.))/gs, '$1') } : it,
    );
  const isInQuotes = type === 'SingleQuoted' || (type === 'AnsiCQuoted' && isInDocument);
  if (type !== 'Literal' && !isInQuotes) return [part];
  if (isInQuotes && /.[$`"]/s.test(text)) throw unsupported(text);
  return [{ type: 'Literal', text, value: text.replace(/\\(?:\n|([$`"\\}]))/g, '$1') }];
}

/**
 * Bash decodes `$'…'` in `"${NAME:-word}"` before it looks for the closing brace, so a decoded quote can hide that.
 * In a here-document it decodes nothing, and then the backslash does not escape the quote.
 */
function leavesQuoteOpen(part: Parameter, isInDocument: boolean): boolean {
  const count = decodedIn(part).split("'").length - 1;
  return isInDocument ? count > 0 : count % 2 === 1;
}

/** Returns the values of `$'…'` in a default value, and in the brackets and default values within it. */
function decodedIn({ operation }: Parameter): string {
  const valueIn = (part: Part): string => {
    if (part.type === 'ParameterExpansion') return decodedIn(part);
    if (part.type === 'Glob') return innerParts(part).map(valueIn).join('');
    return part.type === 'AnsiCQuoted' ? part.value : '';
  };
  return operation?.type === 'Default' ? partsOf(operation.operand).map(valueIn).join('') : '';
}

async function expandOperand(word: Bash.Word, isQuoted: boolean, outer: Scope): Promise<Operand> {
  const lists: Lists = new Set();
  const scope = {
    ...outer,
    isInOperand: true,
    ...(!isQuoted && { isInUnquotedOperand: true }),
    lists,
  };
  const { isInDocument = false } = scope;
  // Quotes around an outer parameter make Bash decode `$'…'` early in a nested operand too.
  const isDecodedEarly = outer.isInOperand && /\$\w+\$'/.test(word.text);
  if ((isQuoted || isDecodedEarly) && extendsName(partsOf(word), isInDocument))
    throw unsupported(word.text);
  if (!isQuoted) return { word, lists, pieces: await expandPieces(word, scope) };
  const parts = partsOf(word).flatMap((it) => requoted(it, isInDocument));
  return { word, lists, pieces: await expandParts(parts, true, scope) };
}

/** Bash first removes the inner quotes of `"${NAME:+"$a"b}"` or decodes `$'b'`, and then reads the variable `ab`. */
function extendsName(parts: readonly Part[], isInDocument: boolean): boolean {
  const flat = parts
    .flatMap((it): readonly Part[] => (it.type === 'DoubleQuoted' ? it.parts : [it]))
    .map((it) => (it.type === 'AnsiCQuoted' && !isInDocument ? { ...it, text: it.value } : it))
    .filter(({ text }) => text !== '');
  return flat.some(({ type, text }, at) => {
    const next = flat[at + 1]?.text ?? '';
    if (type === 'SimpleExpansion') return /^\$[A-Za-z_]/.test(text) && /^\w/.test(next);
    return type === 'Literal' && /(?<!\\)(?:\\\\)*\$$/.test(text) && /^[-\w{([$@*#?!]/.test(next);
  });
}

function expandVariable(part: Parameter, isQuoted: boolean, scope: Scope): Promise<Piece[]> {
  const { isInDocument = false, isDeclaration = false, isSplit = false } = scope;
  if (isQuoted && leavesQuoteOpen(part, isInDocument)) throw unsupported(part.text);
  return expandParameter(part, {
    isDeclaration,
    context: scope,
    isQuoted,
    // In a here-document's pattern or replacement, Bash joins a list as it does in any other word.
    isInDocument: isInDocument && !scope.isInUnquotedOperand,
    isSplit,
    isAssigned: scope.isAssigned ?? false,
    isInOperand: scope.isInOperand ?? false,
    lists: scope.lists,
    expand: (word, isInQuotes, staysWhole) =>
      expandOperand(word, isInQuotes, staysWhole ? { ...scope, isSplit: false } : scope),
    // The marks of a pattern or a replacement do not reach `case`.
    expandModifier: (word) => expandOperand(word, false, { ...scope, inCase: undefined }),
    calculate: (word) => expandArithmetic(word.text, scope),
  });
}
