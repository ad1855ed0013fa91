/** Expands the words of a shell command: quotes, variables and `$(…)`. A glob stays as it is, as if nothing matched. */
import type { ParsedScript, Word, WordPart } from 'unbash';
import { unsupported } from './process.ts';

export type Scope = {
  /** `$1` and the following parameters. */
  readonly args: readonly string[];
  lookUp(name: string): string | undefined;
  /** Runs a script and returns its output. */
  substitute(script: ParsedScript): Promise<string>;
};

/** Returns the arguments that a word stands for. The result of an unquoted expansion is split at white space. */
export async function expandFields(word: Word, scope: Scope): Promise<readonly string[]> {
  if (word.parts === undefined) return [word.value];
  if (word.text === '"$@"') return scope.args;
  const fields: (string | null)[] = [null];
  for (const part of word.parts) {
    const text = await expandPart(part, scope);
    const isSplit = part.type.endsWith('Expansion');
    for (const [at, piece] of (isSplit ? text.split(/[ \t\n]+/) : [text]).entries()) {
      if (at > 0) fields.push(null);
      if (piece !== '' || !isSplit) fields.push((fields.pop() ?? '') + piece);
    }
  }
  return fields.filter((it) => it !== null);
}

/** Returns the text of a word that is not split, such as the value of an assignment. */
export async function expandText(
  { parts, value }: Pick<Word, 'parts' | 'value'>,
  scope: Scope,
): Promise<string> {
  if (parts === undefined) return value;
  let text = '';
  for (const part of parts) text += await expandPart(part, scope);
  return text;
}

async function expandPart(part: WordPart, scope: Scope): Promise<string> {
  if ('value' in part) return part.value;
  if (part.type === 'DoubleQuoted') return expandText({ parts: part.parts, value: '' }, scope);
  if (part.type === 'SimpleExpansion') return scope.lookUp(part.text.slice(1)) ?? '';
  if (part.type === 'CommandExpansion' && part.script !== undefined)
    return (await scope.substitute(part.script)).replace(/\n+$/, '');
  // Older libraries read `/proc/net/tcp{,6}`.
  if (part.text === '{,6}') return part.text;
  if (part.type === 'ParameterExpansion' && (part.prefix ?? part.index) === undefined) {
    const { operation, parameter } = part;
    const value = scope.lookUp(parameter);
    if (operation === undefined) return value ?? '';
    if (operation.type === 'Default' && operation.operator === ':-')
      return value || expandText(operation.operand, scope);
  }
  throw unsupported(part.text);
}
