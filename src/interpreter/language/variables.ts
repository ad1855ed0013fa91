/** Reads and writes a shell's variables and parameters. */
import { randomInt } from 'node:crypto';
import { anyOf } from '../../base/text/any-of.ts';
import { nowMs, wallMs } from '../../platform/real-time.ts';
import { RefusalError } from '../errors.ts';
import { ITEMS_MAX, VALUE_CHARS_MAX } from '../limits.ts';
import { type Process, unsupported } from '../process.ts';
import type { ShellState, Variable } from './shell-state.ts';

export const NAME: RegExp = /^[A-Za-z_]\w*$/;
export const DEFAULT_IFS = ' \t\n';
/** A real shell or image would set these, to a value that is not known here. */
const UNKNOWN_VARIABLE = anyOf(
  /^(?:[-$_]|USER|PIPESTATUS|LINENO|PPID|SHLVL|SHELLOPTS|EPOCHREALTIME|SRANDOM)$/,
  /^BASH(?:PID|_COMMAND|_LINENO|_SUBSHELL|_VERSINFO)?$/,
);
const HASH_BUCKETS = 1024;

/** Sets the variables with which a shell starts. */
export function initializeVariables(shell: ShellState, { environment, machine }: Process): void {
  const { uid, home } = machine.system.account();
  const defaults = {
    BASH_VERSION: '5.2.15(1)-release',
    OSTYPE: 'linux-gnu',
    ...(!Number.isNaN(uid) && { UID: String(uid), EUID: String(uid) }),
  };
  // Scripts extend `PATH`, but a program is found by its name alone.
  const exported = { PATH: '/usr/local/bin:/usr/bin:/bin', HOME: home };
  const fixed = { IFS: DEFAULT_IFS, BASH_SOURCE: shell.args[0]!, PWD: shell.directory };
  for (const [name, value] of Object.entries(defaults)) assign(shell, name, value);
  for (const [name, value] of [...Object.entries(exported), ...environment])
    shell.variables.set(name, { items: itemsOf([value]), isExported: true });
  for (const [name, value] of Object.entries(fixed)) assign(shell, name, value);
}

export function itemsOf(values: readonly string[]): Map<string, string> {
  return new Map(values.map((it, at) => [String(at), it]));
}

export function lookUp(shell: ShellState, name: string, key: string = '0'): string | undefined {
  if (/^\d/.test(name)) return shell.args[Number(name)];
  switch (name) {
    case '?':
      return String(shell.status);
    case '#':
      return String(shell.args.length - 1);
    case '!':
      return shell.lastJobId?.toString();
    case 'RANDOM':
      return String(randomInt(2 ** 15));
    case 'EPOCHSECONDS':
      return String(Math.floor(wallMs() / 1000));
    case 'SECONDS':
      return String(Number(shell.variables.get(name)?.items.get('0') ?? 0) + secondsOf(shell));
  }
  const variable = variableOf(shell, name);
  if (variable === undefined && UNKNOWN_VARIABLE.test(name)) throw unsupported(`$${name}`);
  return variable?.items.get(key);
}

/** Returns the keys and the values of an array, in the order of Bash. */
export function entriesOf(shell: ShellState, name: string): [string, string][] {
  lookUp(shell, name);
  const variable = variableOf(shell, name);
  const entries = [...(variable?.items ?? [])];
  if (variable?.array !== 'associative') return entries.sort(([a], [b]) => Number(a) - Number(b));
  return entries
    .reverse()
    .map((entry) => ({ entry, bucket: bucketOf(entry[0]) }))
    .sort((a, b) => a.bucket - b.bucket)
    .map(({ entry }) => entry);
}

/** Returns the index after the last one of an indexed array. */
export function endOf(items: Variable['items'] | undefined): number {
  let end = 0;
  for (const key of items?.keys() ?? []) end = Math.max(end, Number(key) + 1);
  return end;
}

export function update({ variables }: ShellState, name: string, change: Partial<Variable>): void {
  variables.set(name, { items: new Map(), ...variables.get(name), ...change });
}

/** Sets a variable, or with `key` an item of an array. */
export function assign(shell: ShellState, name: string, value: string, key?: string): void {
  if (value.length > VALUE_CHARS_MAX) throw tooLarge(name);
  if (name === 'RANDOM') throw unsupported('RANDOM=');
  const stored = name === 'SECONDS' ? String((Number(value) || 0) - secondsOf(shell)) : value;
  const items = new Map(shell.variables.get(name)?.items).set(key ?? '0', stored);
  if (key !== undefined) assignArray(shell, name, items);
  else store(shell, name, { items, ...(shell.options.has('allexport') && { isExported: true }) });
}

export function assignArray(shell: ShellState, name: string, items: Variable['items']): void {
  if (items.size > ITEMS_MAX) throw tooLarge(name);
  store(shell, name, { items, array: shell.variables.get(name)?.array ?? 'indexed' });
}

export function exportedVariables({ variables, calls }: ShellState): Map<string, string> {
  const exported = new Map<string, string>();
  // A local variable without a value lets a program see the one that it hides.
  const add = (name: string, it: Variable | undefined): void => {
    if (it?.temporary) add(name, it.temporary.hidden);
    if (!it?.isExported || it.items.size === 0) return;
    if (it.array === undefined) exported.set(name, it.items.get('0')!);
    else exported.delete(name);
  };
  for (const scope of [...calls.map(({ hidden }) => hidden), variables])
    for (const [name, it] of scope) add(name, it);
  return exported;
}

/** The error that ends a script under `set -u`, or at `${NAME:?}`. */
export function unsetError(name: string): RefusalError {
  return new RefusalError(`$${name} is not set`);
}

/** Ends the script, unless the caller knows how Bash goes on. */
export class ReadonlyError extends RefusalError {}

function store(shell: ShellState, name: string, change: Partial<Variable>): void {
  if (shell.variables.get(name)?.isReadonly)
    throw new ReadonlyError(`it assigns to the readonly variable ${name}`);
  update(shell, name, change);
}

function variableOf({ variables, calls }: ShellState, name: string): Variable | undefined {
  if (name !== 'FUNCNAME') return variables.get(name);
  return { items: itemsOf(calls.map((it) => it.name).reverse()) };
}

function secondsOf({ script }: ShellState): number {
  return Math.floor((nowMs() - script.startedAtMs) / 1000);
}

function tooLarge(name: string): RefusalError {
  return new RefusalError(`its variable ${name} is too large`);
}

/** Bash lists an associative array by the buckets of its hash table, which uses FNV-1 on signed bytes. */
function bucketOf(key: string): number {
  let hash = 0x811c9dc5;
  for (const byte of Int8Array.from(Buffer.from(key))) hash = Math.imul(hash, 0x01000193) ^ byte;
  return hash & (HASH_BUCKETS - 1);
}
