/** Assignments, and the commands that declare and remove variables. */
import type * as Bash from 'unbash';
import { checkSize } from '../limits.ts';
import { unsupported } from '../process.ts';
import { keyOf } from './arithmetic.ts';
import { type Context, restore, type ShellState } from './shell-state.ts';
import { assign, assignArray, endOf, lookUp, NAME, update } from './variables.ts';
import { expandElement, expandFields, expandText, expandValue, type Scope } from './words.ts';

export const DECLARATIONS: readonly string[] = ['declare', 'export', 'local', 'readonly'];

type Element = {
  readonly subscript?: string;
  readonly value: string;
  /** The source of an element that is refused in an indexed array. */
  readonly refusedSource?: string;
};

/** An expanded assignment. In a declaration, it may have no value. */
type Assignment = {
  readonly name: string;
  readonly subscript?: string | undefined;
  readonly appends?: boolean | undefined;
  readonly value?: string | readonly Element[] | undefined;
};

export async function runAssignment(node: Bash.Assignment, scope: Scope): Promise<void> {
  apply(await expandAssignment(node, scope), scope.shell);
}

/** Expands all arguments of one of `DECLARATIONS`, which Bash does before it assigns the first. */
export async function expandDeclared(
  args: readonly Bash.CommandArgument[],
  scope: Scope,
): Promise<(string | Assignment)[]> {
  const expanded: (string | Assignment)[][] = [];
  for (const arg of args)
    expanded.push(
      arg.type === 'Word' ? await expandFields([arg], scope) : [await expandAssignment(arg, scope)],
    );
  return expanded.flat();
}

export function runDeclaration(
  command: string,
  args: readonly (string | Assignment)[],
  { shell, err }: Context,
): number {
  const start = args.findIndex((it) => typeof it !== 'string' || !/^[-+]/.test(it));
  const options = args.slice(0, start < 0 ? args.length : start).filter((it) => it !== '--');
  const known = { export: /^$/, readonly: /^-[Aa]+$/ }[command] ?? /^-[Aagrx]+$/;
  if (start < 0 || !options.every((it) => known.test(it as string)))
    throw unsupported([command, ...options].join(' '));
  const flags = options.join('') + ({ export: 'gx', readonly: 'gr' }[command] ?? '');
  const problems =
    command === 'local' && shell.calls.length === 0
      ? ['can only be used in a function']
      : args
          .slice(start)
          .flatMap(
            (it) => declare(typeof it === 'string' ? parseField(it) : it, flags, shell) ?? [],
          );
  for (const problem of problems) err(`${command}: ${problem}\n`);
  return Number(problems.length > 0);
}

export function unset(args: readonly string[], { shell, err }: Context): number {
  const flag = /^-[fv]$/.test(args[0] ?? '') ? args[0] : undefined;
  let status = 0;
  for (const word of args.slice(flag ? 1 : 0)) {
    const [, name = word, subscript] = /^(\w+)\[(.+)\]$/s.exec(word) ?? [];
    const variable = shell.variables.get(name);
    if (word.startsWith('-') || /^[@*]$/.test(subscript ?? '')) throw unsupported(`unset ${word}`);
    if (flag === '-f' || (variable === undefined && flag === undefined))
      shell.functions.delete(word);
    else if (variable?.isReadonly || !NAME.test(name)) {
      err(`unset: cannot unset ${name}\n`);
      status = 1;
    } else if (subscript !== undefined && variable !== undefined) {
      const items = new Map(variable.items);
      items.delete(keyOf(name, subscript, shell));
      update(shell, name, { items });
    } else removeVariable(name, shell);
  }
  return status;
}

/** Removing a temporary variable, or a local one of a calling function, reveals the one that it has hidden. */
function removeVariable(name: string, { variables, calls }: ShellState): void {
  const owner = calls.findLast(({ hidden }) => hidden.has(name));
  const temporary = variables.get(name)?.temporary;
  if (temporary?.isLocal && temporary.callCount === calls.length - 1) {
    variables.set(name, { items: new Map(), isExported: true, temporary });
    return;
  }
  restore(variables, new Map([[name, temporary?.hidden]]));
  if (temporary !== undefined || owner === undefined || owner === calls.at(-1)) return;
  restore(variables, new Map([[name, owner.hidden.get(name)]]));
  owner.hidden.delete(name);
}

function parseField(field: string): Assignment {
  const [, name = field, subscript, plus, value] =
    /^(\w+)(?:\[([^\]]+)\])?(\+)?=(.*)/s.exec(field) ?? [];
  return { name, subscript, appends: plus !== undefined, value };
}

/** Returns the problem, if there is one. */
function declare(assignment: Assignment, flags: string, shell: ShellState): string | undefined {
  const { name, value } = assignment;
  if (!NAME.test(name)) return `${name} is not a valid identifier`;
  const old = shell.variables.get(name);
  const hidden = flags.includes('g') ? undefined : shell.calls.at(-1)?.hidden;
  // A temporary variable of this call is local already.
  const hides = hidden?.has(name) === false && old?.temporary?.callCount !== shell.calls.length - 1;
  if (old?.isReadonly && (hides || value !== undefined)) {
    // Unlike `declare -x`, `export` still exports the old value.
    if (flags === 'gx') update(shell, name, { isExported: true });
    return `${name} is readonly`;
  }
  if (flags.includes('g') && /^-\w*g/.test(flags) && shell.calls.some((it) => it.hidden.has(name)))
    throw unsupported(`declare -g ${name}`);
  if (hides) {
    hidden.set(name, old);
    const items = old?.temporary ? old.items : new Map<string, string>();
    shell.variables.set(name, { items, isExported: old?.isExported ?? false });
  } else if (hidden !== undefined && old?.temporary)
    update(shell, name, { temporary: { ...old.temporary, isLocal: true } });
  const array = flags.includes('A') ? 'associative' : flags.includes('a') ? 'indexed' : undefined;
  if (array !== undefined) {
    if ((shell.variables.get(name)?.array ?? array) !== array) return `cannot convert ${name}`;
    if (typeof value === 'string' && /^\(.*\)$/s.test(value)) throw unsupported(`${name}='(…)'`);
    update(shell, name, { array });
  }
  apply(assignment, shell);
  if (flags.includes('x')) update(shell, name, { isExported: true });
  const isOwnPrefix = !hides && old?.temporary?.callCount === shell.calls.length;
  if (old?.temporary && (flags.includes('g') || (isOwnPrefix && /[rx]/.test(flags))))
    update(shell, name, { temporary: { ...old.temporary, isKept: true } });
  if (flags.includes('r')) update(shell, name, { isReadonly: true });
  return undefined;
}

async function expandAssignment(node: Bash.Assignment, scope: Scope): Promise<Assignment> {
  scope.startup?.onStep({ kind: 'syntax', node });
  const { name, index, append: appends } = node;
  const value =
    node.value.type === 'Word'
      ? await expandValue(node.value, scope)
      : await expandElements(node.value, scope);
  return { name, appends, value, subscript: index && (await expandText(index, scope)) };
}

async function expandElements({ elements }: Bash.ArrayValue, scope: Scope): Promise<Element[]> {
  const expanded: Element[] = [];
  for (const element of elements) {
    if (/^\[.*\]\+=/s.test(element.text)) throw unsupported(element.text);
    if (/^\[.*\]=/s.test(element.text)) {
      const { needsAssociative, ...item } = await expandElement(element, scope);
      expanded.push({ ...item, ...(needsAssociative && { refusedSource: element.text }) });
    } else for (const value of await expandFields([element], scope)) expanded.push({ value });
    checkSize(0, expanded.length);
  }
  return expanded;
}

function apply({ name, subscript, appends, value }: Assignment, shell: ShellState): void {
  if (value === undefined) return;
  const old = shell.variables.get(name);
  const isAssociative = old?.array === 'associative';
  const validKeyOf = (text: string): string => {
    const key = keyOf(name, text, shell);
    if (isAssociative ? key === '' : key.startsWith('-')) throw unsupported(`${name}[${text}]=`);
    return key;
  };
  if (typeof value === 'string') {
    const key = subscript === undefined ? undefined : validKeyOf(subscript);
    assign(shell, name, appends ? (lookUp(shell, name, key) ?? '') + value : value, key);
    return;
  }
  const items = new Map(appends ? old?.items : []);
  let next = endOf(items);
  for (const element of value) {
    if (subscript !== undefined || (isAssociative && element.subscript === undefined))
      throw unsupported(`${name}=(${element.value})`);
    if (!isAssociative && element.refusedSource !== undefined)
      throw unsupported(element.refusedSource);
    const key = element.subscript === undefined ? String(next) : validKeyOf(element.subscript);
    items.set(key, element.value);
    next = Number(key) + 1;
  }
  assignArray(shell, name, items);
}
