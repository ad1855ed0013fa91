/**
 * Interprets the start scripts and `exec` commands of a replaced container. `unbash` parses them, and no text reaches a
 * shell of the host. Syntax or a program that is not imitated ends the whole script, so that no step is skipped silently.
 */
import { basename, resolve } from 'node:path/posix';
import type * as Bash from 'unbash';
import { parse } from 'unbash';
import { storedText } from '../../base/text/decode-text.ts';
import { UserError } from '../../base/user-error.ts';
import { yieldToEventLoop } from '../../platform/timers.ts';
import { NeedsDockerError } from '../errors.ts';
import { FILES_BYTES_MAX } from '../image/memory-files.ts';
import { noteCommand, noteNode } from './basic-scripts.ts';
import { BUILTINS, DECLARATIONS, runAssignment, runDeclaration, takeOptions } from './builtins.ts';
import { holdsExpression } from './conditions.ts';
import { findImageProgram, IMAGE_SCRIPTS } from './image-programs.ts';
import { NETWORK_PROGRAMS } from './network.ts';
import { inputOf, type Process, type Program, readFile, unsupported } from './process.ts';
import { redirect } from './redirects.ts';
import {
  assign,
  type Context,
  exportedVariables,
  newShell,
  restore,
  type ShellState,
  subshell,
  update,
} from './shell-state.ts';
import { FILTERS } from './text/filters.ts';
import { print, UTILITIES } from './utilities.ts';
import { expandArithmetic, expandFields, expandText, matchesGlob, type Scope } from './words.ts';
import { WRAPPERS } from './wrappers.ts';

const DEPTH_MAX = 32;
const JOBS_MAX = 1000;
const SHELL = /^(?:ba|d?a)?sh$/;
const PROGRAMS: ReadonlyMap<string, Program> = new Map([
  ...UTILITIES,
  ...FILTERS,
  ...NETWORK_PROGRAMS,
]);

type Node = Bash.PipelineNode | Bash.AndOr | Bash.CompoundList;

/** Runs a program of the container, and returns its exit code. */
export async function runProgram(words: readonly string[], process: Process): Promise<number> {
  const [name = '', ...args] = words;
  if (SHELL.test(basename(name))) return runShell(args, process);
  if (/^tail -[fF] \/dev\/null$/.test([basename(name), ...args].join(' '))) {
    noteCommand(words, process);
    return runProgram(['sleep', 'infinity'], process);
  }
  return (process.supervisor ?? execute)(words, process, execute);
}

function execute(words: readonly string[], process: Process): Promise<number> {
  const [name = '', ...args] = words;
  return reportingErrors(process, async () => {
    const path = name.includes('/') ? name : `/usr/local/bin/${name}`;
    const script = findScript(path, process);
    if (script !== null) return runShell([...shebangFlags(script), path, ...args], process);
    const program = findProgram(name, process);
    if (program === undefined) throw unsupported(name);
    noteCommand(words, process);
    return program(args, process);
  });
}

function findProgram(name: string, process: Process): Program | undefined {
  const wrapper = WRAPPERS.get(basename(name));
  if (wrapper !== undefined) return (args, inner) => wrapper(args, inner, runProgram);
  return PROGRAMS.get(basename(name)) ?? findImageProgram(name, process);
}

function isCommand(name: string, context: Context): boolean {
  return (
    SHELL.test(name) ||
    BUILTINS.has(name) ||
    context.shell.functions.has(name) ||
    findProgram(name, context) !== undefined
  );
}

async function reportingErrors({ err }: Process, work: () => Promise<number>): Promise<number> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof UserError) || error instanceof NeedsDockerError) throw error;
    err(`${error.message}\n`);
    return 1;
  }
}

function findScript(name: string, process: Process): string | null {
  const path = resolve(process.directory, name);
  if (process.machine.files.has(path)) return storedText(readFile(path, process));
  return IMAGE_SCRIPTS.get(path) ?? null;
}

/** Returns the options of a script's `#!` line, and refuses an interpreter that is not a shell. */
function shebangFlags(script: string): string[] {
  const [line] = /^#!.*/.exec(script) ?? ['sh'];
  const match = /\b(?:ba|d?a)?sh(?:\s+(-\w*))?\s*$/.exec(line);
  if (match === null) throw unsupported(line);
  return match[1] === undefined ? [] : [match[1]];
}

async function runShell(words: readonly string[], process: Process): Promise<number> {
  const options = new Set<string>();
  const args = takeOptions(words, options, ['c', 'l']);
  const [first = ''] = args;
  const text = options.has('c')
    ? first
    : args.length === 0
      ? process.input().toString()
      : findScript(first, process);
  if (text === null) return runProgram(args, process);
  return new Promise((succeed, fail) => {
    const [name = 'sh', ...rest] = args.slice(options.has('c') ? 1 : 0);
    const shell = { ...newShell([name, ...rest], process, fail), options };
    const context = { ...process, shell, isTested: false, isInLoop: false };
    runScript(parse(text), context)
      .then((status) => runTrap('EXIT', status, context))
      .then(succeed, fail);
  });
}

/** Runs a trap of a shell that is about to exit with `status`. Returns the exit code, which the trap may change. */
async function runTrap(event: 'EXIT' | 'ERR', status: number, context: Context): Promise<number> {
  const { shell } = context;
  const command = shell.traps?.get(event);
  if (command === undefined) return status;
  shell.traps!.delete(event);
  shell.jump = null;
  const own = await runScript(parse(command), context);
  return land(shell, 'exit') ? own : status;
}

async function runScript(script: Bash.ParsedScript, context: Context): Promise<number> {
  const [error] = script.errors ?? [];
  if (error !== undefined) throw new NeedsDockerError(`its script is invalid (${error.message})`);
  return runList(script.commands, nested(context));
}

function nested(context: Context): Context {
  if (context.depth === DEPTH_MAX)
    throw new NeedsDockerError(`it nests more than ${DEPTH_MAX} scripts or functions`);
  return { ...context, depth: context.depth + 1 };
}

async function runList(statements: readonly Bash.Statement[], context: Context): Promise<number> {
  const { shell } = context;
  for (const { command, background } of statements) {
    if (shell.jump !== null) break;
    if (background === true) {
      if (shell.jobs.length === JOBS_MAX)
        throw new NeedsDockerError(`it starts more than ${JOBS_MAX} background jobs`);
      const job = run(command, subshell(context));
      job.catch(shell.fail);
      shell.jobs.push(job);
      shell.status = 0;
    } else await run(command, context);
  }
  return statements.length === 0 ? 0 : shell.status;
}

async function run(node: Node, context: Context): Promise<number> {
  const { shell, signal, isTested } = context;
  signal.throwIfAborted();
  if (shell.jump !== null) return shell.status;
  const status = await reportingErrors(context, () =>
    runNode(node, { ...context, directory: shell.directory }),
  );
  if (shell.jump !== null) return shell.status;
  shell.status = status;
  const isPlain = node.type === 'Pipeline' && node.prefixes.length === 0;
  const isChecked =
    !isTested && (isPlain || node.type.endsWith('Command') || node.type === 'Subshell');
  if (status !== 0 && isChecked) await handleFailure(context);
  return shell.status;
}

async function handleFailure(context: Context): Promise<void> {
  const { shell } = context;
  const isTrapped =
    shell.traps?.has('ERR') && (shell.hidden === null || shell.options.has('errtrace'));
  if (shell.options.has('errexit')) {
    if (isTrapped) shell.status = await runTrap('ERR', shell.status, context);
    shell.jump = 'exit';
  } else if (isTrapped) throw unsupported('trap ERR without set -e');
}

async function runNode(node: Node, context: Context): Promise<number> {
  noteNode(node.type, context);
  switch (node.type) {
    case 'Command':
      return runCommand(node, context);
    case 'CompoundList':
      return runList(node.commands, context);
    case 'BraceGroup':
      return run(node.body, context);
    case 'Subshell':
      return run(node.body, subshell(context));
    case 'Redirected':
      return run(node.command, await redirected(node.redirects, context));
    case 'Pipeline':
      return runPipeline(node, context);
    case 'AndOr':
      return runAndOr(node, context);
    case 'If':
      return runIf(node, context);
    case 'While':
      return runWhile(node, context);
    case 'For':
      return runFor(node, context);
    case 'ArithmeticFor':
      return runArithmeticFor(node, context);
    case 'Case':
      return runCase(node, context);
    case 'TestCommand':
      return Number(!(await holdsExpression(node.expression, scopeOf(context))));
    case 'ArithmeticCommand':
      return Number(!(await expandArithmetic(node.expression, scopeOf(context))));
    case 'Function':
      context.shell.functions.set(node.name.value, node);
      return 0;
    default:
      throw unsupported(node.type.toLowerCase());
  }
}

async function holds(condition: Node, context: Context): Promise<boolean> {
  return (await run(condition, { ...context, isTested: true })) === 0;
}

async function runAndOr({ commands, operators }: Bash.AndOr, context: Context): Promise<number> {
  for (const [at, command] of commands.entries()) {
    if (at > 0 && (operators[at - 1] === '&&') !== (context.shell.status === 0)) continue;
    await (at < operators.length ? holds(command, context) : run(command, context));
  }
  return context.shell.status;
}

async function runIf(node: Bash.If, context: Context): Promise<number> {
  for (const branch of [node, ...node.elif])
    if (await holds(branch.clause, context)) return run(branch.then, context);
  return node.else === undefined ? 0 : run(node.else, context);
}

async function runCase({ word, items }: Bash.Case, context: Context): Promise<number> {
  const scope = scopeOf(context);
  const text = await expandText(word, scope);
  for (const { pattern, body, terminator = ';;' } of items) {
    if (terminator !== ';;') throw unsupported(terminator);
    for (const it of pattern) if (await matchesGlob(text, it, scope)) return run(body, context);
  }
  return 0;
}

/** Ends a jump that has reached its target, and returns whether there was one. */
function land(shell: ShellState, jump: ShellState['jump']): boolean {
  if (shell.jump !== jump) return false;
  shell.jump = null;
  return true;
}

async function runLoop(
  body: Node,
  context: Context,
  begins: (round: number) => Promise<boolean>,
): Promise<number> {
  const { shell } = context;
  let status = 0;
  for (let round = 0; shell.jump === null && (await begins(round)); round++) {
    status = await run(body, { loop: 'finite', ...context, isInLoop: true });
    if (land(shell, 'break')) break;
    land(shell, 'continue');
    // The brokers share this event loop.
    await yieldToEventLoop();
  }
  return status;
}

function runWhile({ kind, clause, body }: Bash.While, context: Context): Promise<number> {
  const first = clause.commands[0]?.command;
  const isAlwaysTrue =
    first?.type === 'Command' && /^(?:true|:|sleep)$/.test(first.name?.text ?? '');
  const isEndless =
    kind === 'while' &&
    isAlwaysTrue &&
    !/"text":"(?:break|exit|return)"/.test(JSON.stringify(body));
  const inner: Context = isEndless ? { ...context, loop: 'endless' } : context;
  return runLoop(body, inner, async () => (await holds(clause, inner)) === (kind === 'while'));
}

async function runFor({ name, wordlist, body }: Bash.For, context: Context): Promise<number> {
  const values =
    wordlist === undefined
      ? context.shell.args.slice(1)
      : await expandAll(wordlist, scopeOf(context));
  return runLoop(body, context, async (round) => {
    if (round < values.length) assign(context.shell, name.value, values[round]!);
    return round < values.length;
  });
}

function runArithmeticFor(node: Bash.ArithmeticFor, context: Context): Promise<number> {
  const scope = scopeOf(context);
  return runLoop(node.body, context, async (round) => {
    await expandArithmetic(round === 0 ? node.initialize : node.update, scope);
    return node.test === undefined || (await expandArithmetic(node.test, scope)) !== 0n;
  });
}

/** Runs the commands one after another, each with the whole output of the one before. */
async function runPipeline(node: Bash.Pipeline, outer: Context): Promise<number> {
  if (node.operators.includes('|&')) throw unsupported('|&');
  // An earlier command may never end, so a missing program must be reported first.
  for (const command of node.commands.slice(1)) {
    const name = command.type === 'Command' ? (command.name?.text ?? '') : '';
    if (/^[\w-]+$/.test(name) && !isCommand(name, outer)) throw unsupported(name);
  }
  const isNegated = node.prefixes.some(({ type }) => type === 'Negation');
  let context = { ...outer, isTested: outer.isTested || isNegated };
  let failure = 0;
  for (const [at, command] of node.commands.slice(0, -1).entries()) {
    const linesMax = linesReadBy(node.commands[at + 1]!);
    const { output, status } = await capture(context, (inner) => run(command, inner), linesMax);
    context = { ...context, input: inputOf(output) };
    if (outer.shell.options.has('pipefail')) failure = status || failure;
  }
  const status =
    (await run(node.commands.at(-1)!, node.commands.length > 1 ? subshell(context) : context)) ||
    failure;
  return isNegated ? Number(status === 0) : status;
}

/** `head` ends the command before it, which may be a consumer that would never exit. */
function linesReadBy(node: Node): number {
  if (node.type !== 'Command' || node.name?.text !== 'head') return Infinity;
  return Number(
    /^-n?(\d+)$/.exec(node.args.map((it) => it.text).join('') || '-10')?.[1] ?? Infinity,
  );
}

async function capture(
  context: Context,
  work: (inner: Context) => Promise<number>,
  linesMax: number = Infinity,
): Promise<{ output: Buffer; status: number }> {
  const chunks: Buffer[] = [];
  const enough = new AbortController();
  let sizeBytes = 0;
  let lineCount = 0;
  const out = (data: Buffer | string): void => {
    sizeBytes += data.length;
    if (sizeBytes > FILES_BYTES_MAX)
      throw new NeedsDockerError(`it pipes more than ${FILES_BYTES_MAX / 2 ** 20} MiB`);
    chunks.push(Buffer.from(data));
    lineCount += data.toString().split('\n').length - 1;
    if (lineCount >= linesMax) enough.abort();
  };
  const signal =
    linesMax === Infinity ? context.signal : AbortSignal.any([context.signal, enough.signal]);
  const status = await work({ ...subshell(context), out, signal }).catch((error: unknown) => {
    if (enough.signal.aborted) return 0;
    throw error;
  });
  return { output: Buffer.concat(chunks), status };
}

function scopeOf(context: Context, onStatus: (status: number) => void = () => {}): Scope {
  return {
    ...context,
    substitute: async (script) => {
      const { output, status } = await capture(context, (inner) => {
        const only = script.commands.length === 1 ? script.commands[0]!.command : undefined;
        const isRead =
          only?.type === 'Command' &&
          only.name === undefined &&
          only.redirects[0]?.operator === '<';
        // `$(<FILE)` stands for the content of the file.
        return isRead
          ? redirected(only.redirects, inner).then((it) => runProgram(['cat'], it))
          : runScript(script, inner);
      });
      onStatus(status);
      return output.toString();
    },
  };
}

async function expandAll(words: readonly Bash.CommandArgument[], scope: Scope): Promise<string[]> {
  const fields: (readonly string[])[] = [];
  for (const word of words) {
    if (word.type === 'Word') fields.push(await expandFields(word, scope));
    else if (word.value.type === 'Word')
      fields.push([`${word.name}=${await expandText(word.value, scope)}`]);
    else throw unsupported(word.text);
  }
  return fields.flat();
}

async function redirected(all: readonly Bash.Redirection[], context: Context): Promise<Context> {
  let process: Process = context;
  for (const each of all) process = await redirect(process, each, scopeOf(context));
  return { ...context, ...process };
}

async function runCommand(node: Bash.Command, outer: Context): Promise<number> {
  const { shell } = outer;
  let status = 0;
  const scope = scopeOf(outer, (it) => (status = it));
  if (node.name !== undefined && DECLARATIONS.includes(node.name.text))
    return runDeclaration(node.name.text, node.args, scope);
  const words = await expandAll(node.name === undefined ? [] : [node.name, ...node.args], scope);
  const context = await redirected(node.redirects, outer);
  const assignments = node.prefix.filter((it) => it.type === 'Assignment');
  const saved = new Map(assignments.map(({ name }) => [name, shell.variables.get(name)]));
  for (const each of assignments) await runAssignment(each, scope);
  // `exec 3<>/dev/tcp/HOST/PORT` only probes the port.
  const isProbe = words.join() === 'exec' && node.redirects.every((it) => it.operator === '<>');
  if (words.length === 0 || isProbe) return status;
  for (const name of saved.keys()) update(shell, name, { isExported: true });
  return runWords(words, { ...context, environment: exportedVariables(shell) }).finally(() =>
    restore(shell, saved),
  );
}

/** Runs a function, a builtin or a program. */
async function runWords(words: readonly string[], context: Context): Promise<number> {
  const { shell } = context;
  const [name = '', ...args] = words;
  const called = shell.functions.get(name);
  if (called !== undefined) return runFunction(called, args, context);
  if (BUILTINS.has(name) || ['eval', 'command', 'which'].includes(name))
    noteCommand(words, context);
  if (name === 'eval') return runScript(parse(args.join(' ')), context);
  if (name === 'exec' && args.length > 0) {
    shell.traps?.clear();
    shell.status = await runProgram(args, context);
    shell.jump = 'exit';
    return shell.status;
  }
  if (name === '.' || name === 'source') {
    const text = findScript(args[0] ?? '', context);
    if (text === null) return runProgram(args, context);
    return runScript(parse(text), context).finally(() => land(shell, 'return'));
  }
  const [, sought] = /^(?:command -v|which) (\S+)$/.exec(words.join(' ')) ?? [];
  if (sought !== undefined && isCommand(sought, context)) return print([sought], context);
  return BUILTINS.get(name)?.(args, context) ?? runProgram(words, context);
}

async function runFunction(
  { body }: Bash.Function,
  args: readonly string[],
  context: Context,
): Promise<number> {
  const { shell } = context;
  const caller = { args: shell.args, hidden: shell.hidden };
  shell.args = [shell.args[0]!, ...args];
  shell.hidden = new Map();
  const status = await run(body, { ...nested(context), isInLoop: false });
  land(shell, 'return');
  restore(shell, shell.hidden);
  Object.assign(shell, caller);
  return status;
}
