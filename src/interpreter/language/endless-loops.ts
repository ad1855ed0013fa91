/**
 * Finds the loops that never end, such as that of a generator of records. A set-up is complete when it reaches one, whereas
 * it must finish a loop that retries a command.
 */
import type * as Bash from 'unbash';
import { forEachChild, parse } from 'unbash';
import type { ShellState } from './shell-state.ts';
import { lookUp } from './variables.ts';

type Search = {
  readonly shell: ShellState;
  /** Returns the text of a script that `source` would run. */
  readonly findScript: (name: string) => string | null;
  /** The shell's functions, and those that the loop defines. */
  readonly functions: Map<string, Bash.Function>;
  /** The functions and scripts that have been searched. */
  readonly seen: Set<string>;
};

/** `loopCount` is the number of loops between a command and the loop in question. */
type Place = { readonly loopCount: number; readonly isInFunction: boolean };

const ALWAYS_TRUE =
  /^(?:true|:|sleep .*|(?:\[\[?|test) (?:1|true|(\d+) (?:-eq|==?) \1)(?: \]\]?)?)$/;
const SEARCHED_TEXTS_MAX = 1000;

export function isEndless(
  loop: Bash.While | Bash.ArithmeticFor,
  shell: ShellState,
  findScript: Search['findScript'],
): boolean {
  const search = {
    shell,
    findScript,
    functions: new Map(shell.functions),
    seen: new Set<string>(),
  };
  const mayBeLeft = (node: Bash.SyntaxNode): boolean =>
    mayLeave(node, { loopCount: 0, isInFunction: false }, search);
  return repeatsAlways(loop) && !childrenOf(loop).some(mayBeLeft);
}

function repeatsAlways(loop: Bash.While | Bash.ArithmeticFor): boolean {
  if (loop.type === 'ArithmeticFor') return loop.test === undefined;
  const text = textOf(loop.clause.commands.at(-1)?.command);
  return loop.kind === 'while' ? ALWAYS_TRUE.test(text) : text === 'false';
}

function textOf(node: Bash.SyntaxNode | undefined): string {
  if (node?.type === 'ArithmeticCommand') return `test ${node.body.trim()}`;
  if (node?.type === 'TestCommand' && node.expression.type === 'TestUnary')
    return node.expression.operator === '-n' ? `test ${node.expression.operand.value}` : '';
  if (node?.type !== 'Command') return '';
  return [node.name, ...node.args].map((it) => (it?.type === 'Word' ? it.value : '')).join(' ');
}

function childrenOf(node: Bash.SyntaxNode): Bash.SyntaxNode[] {
  const children: Bash.SyntaxNode[] = [];
  forEachChild(node, (it) => void children.push(it));
  return children;
}

function mayLeave(node: Bash.SyntaxNode, place: Place, search: Search): boolean {
  if (node.type === 'Command') return commandMayLeave(node, place, search);
  if (node.type === 'Function') search.functions.set(node.name.value, node);
  const isSubshell =
    node.type === 'Subshell' ||
    (node.type === 'Pipeline' && node.commands.length > 1) ||
    (node.type === 'Statement' && node.background === true);
  // With `set -e`, a subshell that exits can end the script.
  if (isSubshell && (place.isInFunction || !search.shell.options.has('errexit'))) return false;
  if (node.type === 'Function' || node.type === 'Word') return false;
  const loopCount = place.loopCount + Number(/^(?:While|For|ArithmeticFor)$/.test(node.type));
  return childrenOf(node).some((it) => mayLeave(it, { ...place, loopCount }, search));
}

function commandMayLeave(node: Bash.Command, place: Place, search: Search): boolean {
  const { functions, seen } = search;
  const text = withValues(textOf(node), search.shell).trim();
  const [name = '', first = ''] = text.split(/\s+/, 2);
  const isNew = (key: string): boolean => !seen.has(key) && seen.add(key).size < SEARCHED_TEXTS_MAX;
  const scriptMayLeave = (script: string | null, inner: Place): boolean =>
    script !== null && isNew(`script ${script}`) && mayLeave(parse(script), inner, search);
  const called = { ...place, isInFunction: true };
  // A function's `exit 1` handles an error, which a generator of records does too.
  if (name === 'exit') return !place.isInFunction || !/^[1-9]/.test(first);
  if (name === 'exec') return first !== '';
  if (name === 'return') return !place.isInFunction;
  if (name === 'break' || name === 'continue') {
    const levels = (Number(first || 1) || Infinity) - Number(name === 'continue');
    return !place.isInFunction && levels > place.loopCount;
  }
  if (name === 'eval') return scriptMayLeave(text.slice(name.length), place);
  if (name === '.' || name === 'source') return scriptMayLeave(search.findScript(first), called);
  // A name that is not known yet may be that of any function.
  return (/^[$`][^/]*$/.test(name) ? [...functions.keys()] : [name]).some(
    (it) => functions.has(it) && isNew(it) && mayLeave(functions.get(it)!.body, called, search),
  );
}

/** Replaces the variables that are set now with their values. */
function withValues(text: string, shell: ShellState): string {
  return text.replace(/\$\{?([A-Za-z]\w*|[\d@*])\}?/g, (all, name: string) => {
    if (name === '@' || name === '*') return shell.args.slice(1).join(' ').slice(0, 1000);
    const isKnown = /^\d/.test(name) || shell.variables.has(name);
    return (isKnown && lookUp(shell, name)?.slice(0, 1000)) || all;
  });
}
