/** Expands the words of a shell command: quotes, braces, variables, `$(…)`, and globs over the container's files. */
import { randomUUID } from 'node:crypto';
import { relative, resolve } from 'node:path/posix';
import type * as Bash from 'unbash';
import { NeedsDockerError } from '../errors.ts';
import { evaluate, integerOf } from './arithmetic.ts';
import { noteExpansion } from './basic-scripts.ts';
import { globSource, separatorSources } from './patterns.ts';
import { unsupported } from './process.ts';
import { assign, type Context, ITEMS_MAX, lookUp } from './shell-state.ts';
import { escapePattern } from './text/bash-match.ts';

export type Scope = Context & {
  /** Runs a script and returns its output. */
  substitute(script: Bash.ParsedScript): Promise<string>;
};

type Parts = readonly Bash.WordPart[];
type Parameter = Pick<Bash.ParameterExpansionPart, 'text' | 'parameter'> &
  Partial<Pick<Bash.ParameterExpansionPart, 'prefix' | 'index' | 'operation'>>;

/** Returns the arguments that a word stands for. The result of an unquoted expansion is split at `IFS`. */
export async function expandFields(word: Bash.Word, scope: Scope): Promise<readonly string[]> {
  if (word.parts === undefined) return [word.value];
  for (const part of word.parts) noteExpansion(part, scope);
  const fields: string[][] = [];
  for (const parts of expandBraces(word.parts)) fields.push(await splitFields(parts, scope));
  const hasGlob = word.parts.some(({ type }) => type === 'Glob');
  return fields.flat().flatMap((it) => (hasGlob ? glob(it, scope) : it));
}

/** Returns the text of a word that is not split, such as the value of an assignment. */
export async function expandText(
  { parts, value }: Pick<Bash.Word, 'parts' | 'value'>,
  scope: Scope,
): Promise<string> {
  if (parts === undefined) return value;
  let text = '';
  for (const part of parts) text += (await expandPart(part, scope)).join(' ');
  return text;
}

/** Returns a glob or a regular expression, with a backslash before each special character that was quoted. */
export async function expandPattern({ parts, text }: Bash.Word, scope: Scope): Promise<string> {
  if (parts === undefined) return text;
  let pattern = '';
  for (const part of parts) {
    const piece = part.type === 'Literal' ? part.text : (await expandPart(part, scope)).join(' ');
    pattern += part.type.endsWith('Quoted') ? escapePattern(piece) : piece;
  }
  return pattern;
}

export async function matchesGlob(
  text: string,
  pattern: Bash.Word,
  scope: Scope,
): Promise<boolean> {
  return new RegExp(`^${globSource(await expandPattern(pattern, scope))}$`).test(text);
}

export function expandArithmetic(
  node: Bash.ArithmeticExpression | undefined,
  scope: Scope,
): Promise<bigint> {
  return evaluate(node, {
    shell: scope.shell,
    expand: (parts) => expandText({ parts, value: '' }, scope),
  });
}

export async function expandIndex(
  name: string,
  index: Bash.Word | undefined,
  scope: Scope,
): Promise<string> {
  const text = index === undefined ? '0' : await expandText(index, scope);
  const variable = scope.shell.variables.get(name);
  if (variable?.isAssociative) return text;
  const at = Number(integerOf(text, scope.shell));
  return String(at < 0 ? at + (variable?.items.size ?? 0) : at);
}

export function sequence(first: number, step: number, last: number): string[] {
  const length = Math.floor((last - first) / step) + 1;
  if (!(length <= ITEMS_MAX))
    throw new NeedsDockerError(`it counts more than ${ITEMS_MAX} numbers`);
  return Array.from({ length }, (_, at) => String(first + at * step));
}

function expandBraces(parts: Parts): Parts[] {
  let words: Parts[] = [[]];
  for (const part of parts) {
    const { type, text, pos, end } = part;
    // Older libraries read `/proc/net/tcp{,6}`, which counts as one file.
    const choices: Parts =
      type === 'BraceExpansion' && text !== '{,6}'
        ? braceValues(text).map((value) => ({ type: 'Literal', text, pos, end, value }))
        : [part];
    if (words.length * choices.length > ITEMS_MAX) throw unsupported(text);
    words = words.flatMap((word) => choices.map((it) => [...word, it]));
  }
  return words;
}

function braceValues(text: string): string[] {
  const [first, last = 0] =
    /^\{(0|[1-9]\d*)\.\.(0|[1-9]\d*)\}$/.exec(text)?.slice(1).map(Number) ?? [];
  if (first !== undefined) return sequence(first, first <= last ? 1 : -1, last);
  if (!/^\{[\w.:/-]*,[\w.:/,-]*\}$/.test(text)) throw unsupported(text);
  return text.slice(1, -1).split(',');
}

async function splitFields(parts: Parts, scope: Scope): Promise<string[]> {
  const separator = new RegExp(separatorSources(lookUp(scope.shell, 'IFS')).separator);
  const fields: (string | null)[] = [null];
  const append = (text: string): number => fields.push((fields.pop() ?? '') + text);
  for (const part of parts) {
    for (const [index, text] of (await expandPart(part, scope)).entries()) {
      if (index > 0) fields.push(null);
      if (!part.type.endsWith('Expansion')) append(text);
      else
        for (const [at, piece] of text.split(separator).entries()) {
          // Every second piece is a separator's visible mark, which also ends an empty field.
          if (piece) append(at % 2 === 0 ? piece : '');
          if (at % 2 === 1) fields.push(null);
        }
    }
  }
  return fields.filter((it) => it !== null);
}

/** Returns the files that match, or else the pattern itself. */
function glob(pattern: string, { machine, directory, shell }: Scope): string[] {
  const form = new RegExp(
    `^${globSource(resolve(directory, pattern), '(?!(?<=/)\\.)[^/]')}(?=/|$)`,
  );
  const found = [...new Set(machine.files.paths.flatMap((it) => form.exec(it)?.[0] ?? []))]
    .filter((it) => !it.endsWith('/'))
    .sort();
  if (found.length === 0) return shell.options.has('nullglob') ? [] : [pattern];
  return pattern.startsWith('/') ? found : found.map((path) => relative(directory, path));
}

/** Returns one text, except that `$@` and `${NAME[@]}` have one for each item. */
async function expandPart(part: Bash.WordPart, scope: Scope): Promise<readonly string[]> {
  const { text } = part;
  noteExpansion(part, scope);
  if ('value' in part) return [part.value];
  if (part.type === 'ProcessSubstitution' && text.startsWith('<') && part.script !== undefined) {
    const path = `/dev/fd/${randomUUID()}`;
    scope.machine.files.write(path, Buffer.from(await scope.substitute(part.script)));
    return [path];
  }
  if (part.type === 'DoubleQuoted') {
    const texts = part.parts.length === 0 ? [''] : [];
    for (const inner of part.parts)
      for (const [at, it] of (await expandPart(inner, scope)).entries())
        texts.push(at === 0 ? (texts.pop() ?? '') + it : it);
    return texts;
  }
  if (part.type === 'SimpleExpansion')
    return expandParameter({ text, parameter: text.slice(1) }, scope);
  if (part.type === 'ParameterExpansion') return expandParameter(part, scope);
  if (part.type === 'ArithmeticExpansion')
    return [String(await expandArithmetic(part.expression, scope))];
  if (part.type === 'CommandExpansion' && part.script !== undefined)
    return [(await scope.substitute(part.script)).replace(/\n+$/, '')];
  if (part.type === 'BraceExpansion' && !/["'$`]/.test(text)) return [text];
  throw unsupported(text);
}

async function expandParameter(part: Parameter, scope: Scope): Promise<readonly string[]> {
  const { parameter: name, prefix, index, operation } = part;
  const { shell } = scope;
  if (/^[@*]$/.test(index?.text ?? name)) return expandList(part, scope);
  const target = prefix === '!' ? (lookUp(shell, name) ?? name) : name;
  const value = lookUp(shell, target, await expandIndex(name, index, scope));
  if (operation?.type === 'Default') return [await withDefault(name, value, operation, scope)];
  if (value === undefined && shell.options.has('nounset'))
    throw new NeedsDockerError(`$${name} is not set`);
  return [prefix === '#' ? String(value?.length ?? 0) : await modify(value ?? '', part, scope)];
}

function expandList(
  { parameter, prefix, index, operation, text }: Parameter,
  { shell }: Scope,
): string[] {
  const items = shell.variables.get(parameter)?.items ?? new Map<string, string>();
  let values =
    index === undefined
      ? shell.args.slice(1)
      : [...(prefix === '!' ? items.keys() : items.values())];
  const [, offset] = /[@*\]]:(\d+)\}$/.exec(text) ?? [];
  if (offset !== undefined)
    values = (index === undefined ? shell.args : values).slice(Number(offset));
  else if (operation !== undefined) throw unsupported(text);
  if (prefix === '#') return [String(values.length)];
  return (index?.text ?? parameter) === '@'
    ? values
    : [values.join((lookUp(shell, 'IFS') ?? ' ').slice(0, 1))];
}

async function withDefault(
  name: string,
  value: string | undefined,
  { operator, operand }: Bash.ParameterDefaultOperation,
  scope: Scope,
): Promise<string> {
  const isSet = value !== undefined && (value !== '' || !operator.startsWith(':'));
  if (operator.endsWith('+')) return isSet ? expandText(operand, scope) : '';
  if (isSet) return value;
  if (operator.endsWith('?')) throw new NeedsDockerError(`$${name} is not set`);
  const text = await expandText(operand, scope);
  if (operator.endsWith('=')) assign(scope.shell, name, text);
  return text;
}

async function modify(
  value: string,
  { operation, text }: Parameter,
  scope: Scope,
): Promise<string> {
  if (operation === undefined) return value;
  const { operator } = operation;
  if (operation.type === 'Remove') {
    const source = globSource(await expandPattern(operation.operand, scope));
    if (operator === '#')
      return value.replace(new RegExp(`^${source.replaceAll('])*', '])*?')}`), '');
    if (operator === '##') return value.replace(new RegExp(`^${source}`), '');
    return value.replace(new RegExp(`^([^]*${operator === '%' ? '' : '?'})${source}$`), '$1');
  }
  if (operation.type === 'Replace' && /^\/+$/.test(operator)) {
    const source = globSource(await expandPattern(operation.pattern, scope));
    const replacement = await expandText(operation.replacement, scope);
    return value.replace(
      new RegExp(source, operator === '//' ? 'g' : ''),
      (it) => it && replacement,
    );
  }
  if (operation.type === 'Slice') {
    const number = async (word: Bash.Word): Promise<number> =>
      Number(integerOf(await expandText(word, scope), scope.shell));
    return value
      .slice(await number(operation.offset))
      .slice(0, operation.length && (await number(operation.length)));
  }
  if (text.endsWith('^^}')) return value.toUpperCase();
  if (text.endsWith(',,}')) return value.toLowerCase();
  throw unsupported(text);
}
