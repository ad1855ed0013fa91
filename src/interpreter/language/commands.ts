/** Runs a simple command: its assignments and redirections, and then a function, a builtin or a program. */
import type * as Bash from 'unbash';
import { type Process, reportingErrors, unsupported } from '../process.ts';
import { print } from '../utilities.ts';
import { BUILTINS } from './builtins.ts';
import {
  nested,
  parseScript,
  run,
  runScript,
  scopeOf,
  survivesReadonly,
  withRedirections,
} from './control-flow.ts';
import { DECLARATIONS, expandDeclared, runAssignment, runDeclaration } from './declarations.ts';
import {
  type Context,
  type Hidden,
  land,
  refreshed,
  restore,
  type ShellState,
} from './shell-state.ts';
import { exportedVariables, itemsOf, ReadonlyError, update } from './variables.ts';
import { expandFields, type Scope } from './words.ts';

type Args = readonly string[];

/** The programs and scripts of the container. */
export type Programs = {
  run(words: Args, process: Process): Promise<number>;
  has(name: string, process: Process): boolean;
  findScript(name: string, process: Process): string | null;
};

type Runner = (args: Args, context: Context, programs: Programs) => Promise<number> | number;

/** The builtins that run or look up other commands. */
const RUNNERS: ReadonlyMap<string, Runner> = new Map(
  Object.entries<Runner>({
    eval: (args, context) => runText(args.slice(Number(args[0] === '--')).join(' '), context),
    '.': source,
    source,
    exec: async (args, context, programs) => {
      if (args.length === 0) return 0;
      const { shell } = context;
      shell.traps.clear();
      shell.status = await programs.run(args, context);
      shell.jump = 'exit';
      return shell.status;
    },
    command: (args, context, programs) => {
      if (args[0] === '-v') return describe('command -v', args.slice(1), context, programs);
      return args.length === 0 ? 0 : runBuiltin(args, context, programs);
    },
    which: (args, context, programs) => describe('which', args, context, programs),
  }),
);
/** Bash has these as builtins, although they are programs here. */
const BUILTIN_PROGRAM = /^(?:[:[]|echo|false|printf|pwd|test|true)$/;
/** Builtins, keywords and programs that the interpreter lacks, and that a real image may have. */
const USUAL_COMMAND = new RegExp(
  `^(?:${`alias builtin getopts hash kill let mapfile readarray type typeset ulimit umask if for while case
  java keytool python[\\d.]* pip3? perl apk apt apt-get yum dnf microdnf rpm dpkg busybox
  base64 comm df diff du envsubst find getent gunzip gzip install ip ln md5sum netstat nl od paste ping
  printenv ps readlink realpath rev rmdir sha\\d+sum shuf split stat su tac tar uname uniq unzip yes
  .*/.* -.*`
    .split(/\s+/)
    .join('|')})$`,
);

export function isCommand(name: string, context: Context, programs: Programs): boolean {
  return context.shell.functions.has(name) || isBuiltin(name) || programs.has(name, context);
}

function isBuiltin(name: string): boolean {
  return BUILTINS.has(name) || RUNNERS.has(name) || DECLARATIONS.includes(name);
}

function isProgram(words: Args, { functions }: ShellState): boolean {
  const name = words.find((it) => it !== 'command');
  if (name === undefined || functions.has(words[0]!) || name === '-v') return false;
  return name === 'which' || (!isBuiltin(name) && !BUILTIN_PROGRAM.test(name));
}

export async function runCommand(
  node: Bash.Command,
  context: Context,
  programs: Programs,
): Promise<number> {
  const { shell } = context;
  let substitutionStatus = 0;
  const scope = scopeOf(context, (it) => (substitutionStatus = it));
  const given = node.name === undefined ? [] : [node.name, ...node.args];
  const isDeclaration = DECLARATIONS.includes(node.name?.text ?? '');
  const declared = isDeclaration
    ? await expandDeclared(node.args, { ...scope, isDeclaration })
    : null;
  const words = declared
    ? [node.name!.text]
    : await expandFields(given.map(wordOf), { ...scope, isLogged: echoesToLog(node, context) });
  const assignments = node.prefix.filter((it) => it.type === 'Assignment');
  const outer: Hidden = new Map(assignments.map(({ name }) => [name, shell.variables.get(name)]));
  for (const each of assignments) {
    if (await tryAssignment(each, scope)) continue;
    outer.delete(each.name);
    if (words.length > 0) continue;
    shell.jump = 'discard';
    shell.status = 1;
    return shell.status;
  }
  // Without a command, the assignments stay. Otherwise they are temporary, and its redirections do not see them.
  const assigned = words.length === 0 ? new Map() : takeTemporaries(outer, shell);
  const work = async (): Promise<number> => {
    if (words.length === 0) return substitutionStatus;
    restore(shell.variables, assigned);
    const forkedCommand = context.forkedCommand === node ? node : undefined;
    const inner = { ...refreshed(context), environment: exportedVariables(shell), forkedCommand };
    const status = await reportingErrors(inner, async () => {
      if (declared === null) return runWords(words, inner, programs);
      inner.startup?.onStep({ kind: 'command', words });
      return runDeclaration(words[0]!, declared, inner);
    });
    if (shell.jump !== 'exit' && forkedCommand === undefined)
      dropTemporaries(outer, shell, isDeclaration);
    return status;
  };
  const keeps = (): boolean =>
    (words.length === 1 && words[0] === 'exec') || (shell.jump === 'exit' && !shell.unwindsAtExit);
  // Bash expands a program's redirections in the child process, so an assignment in them, as in `${v:=x}`, does not last.
  const own =
    node.redirects.length > 0 && isProgram(words, shell)
      ? scopeOf({ ...context, shell: { ...shell, variables: new Map(shell.variables) } })
      : scope;
  const status = await withRedirections(node.redirects, own, work, keeps);
  // `$_` is the last argument. Where Bash has other rules, it stays unknown.
  if (status === null || isDeclaration) shell.variables.delete('_');
  else shell.variables.set('_', { items: itemsOf([words.at(-1) ?? '']) });
  return status ?? 1;
}

function echoesToLog({ name, redirects }: Bash.Command, { shell, log }: Context): boolean {
  const isEcho = name?.text === 'echo' && !shell.functions.has('echo') && redirects.length === 0;
  return isEcho && log !== undefined && shell.streams.get(1)?.write === log;
}

/** Returns false if the variable is readonly. */
async function tryAssignment(node: Bash.Assignment, scope: Scope): Promise<boolean> {
  const isReadonly = scope.shell.variables.get(node.name)?.isReadonly;
  try {
    await runAssignment(node, scope);
    return true;
  } catch (error) {
    if (!(error instanceof ReadonlyError && isReadonly && survivesReadonly(scope))) throw error;
    scope.err(`${node.name}: readonly variable\n`);
    return false;
  }
}

/** Restores the `outer` variables, and returns the ones that have replaced them. */
function takeTemporaries(outer: Hidden, { variables, calls }: ShellState): Hidden {
  const assigned: Hidden = new Map();
  for (const [name, hidden] of outer) {
    const temporary = { hidden, callCount: calls.length };
    assigned.set(name, { ...variables.get(name)!, isExported: true, temporary });
  }
  restore(variables, outer);
  return assigned;
}

function dropTemporaries(outer: Hidden, shell: ShellState, isDeclaration: boolean): void {
  for (const [name, hidden] of outer) {
    const temporary = shell.variables.get(name)?.temporary;
    if (temporary?.callCount !== shell.calls.length) continue;
    if (!temporary.isKept || shell.jump === 'errexit') {
      restore(shell.variables, new Map([[name, temporary.hidden]]));
      continue;
    }
    update(shell, name, { temporary: hidden?.temporary && { ...hidden.temporary, isKept: true } });
    // What a function or an `eval` has kept reaches every enclosing scope, even past a `local` of the same name.
    if (!isDeclaration) for (const call of shell.calls) call.hidden.delete(name);
  }
}

function wordOf(argument: Bash.CommandArgument): Bash.Word {
  if (argument.type === 'Word') return argument;
  const command = parseScript(`: ${argument.text}`).commands[0]?.command;
  const [word] = command?.type === 'Command' ? command.args : [];
  if (argument.value.type !== 'Word' || word?.type !== 'Word') throw unsupported(argument.text);
  return word;
}

function runWords(words: Args, context: Context, programs: Programs): Promise<number> | number {
  const called = context.shell.functions.get(words[0]!);
  if (called !== undefined) return runFunction(called, words.slice(1), context);
  return runBuiltin(words, context, programs);
}

/** Runs a builtin, or else a program. */
function runBuiltin(words: Args, context: Context, programs: Programs): Promise<number> | number {
  const [name = '', ...args] = words;
  if (!isBuiltin(name)) return programs.run(words, context);
  if (DECLARATIONS.includes(name)) throw unsupported(`${name} from an expansion`);
  context.startup?.onStep({ kind: 'command', words });
  return (RUNNERS.get(name) ?? BUILTINS.get(name)!)(args, context, programs);
}

async function runFunction(
  { name, body }: Bash.Function,
  args: Args,
  context: Context,
): Promise<number> {
  const { shell } = context;
  const { args: callerArgs, unwindsAtExit, ignoredNegations } = shell;
  const callerTrap = shell.options.has('errtrace') ? undefined : shell.traps.get('ERR');
  if (callerTrap !== undefined) shell.traps.delete('ERR');
  shell.args = [callerArgs[0]!, ...args];
  shell.unwindsAtExit = false;
  shell.ignoredNegations = new WeakSet();
  shell.calls.push({ name: name.value, hidden: new Map() });
  const status = await run(body, { ...nested(context), loopCount: 0, canReturn: true });
  // The `EXIT` trap sees the variables of the function that has called `exit`.
  if (shell.jump === 'exit') return status;
  land(shell, 'return');
  if (context.forkedCommand !== undefined && shell.jump !== 'errexit') return status;
  restore(shell.variables, shell.calls.pop()!.hidden);
  if (shell.jump !== 'errexit' || (shell.hasFailedInText && !context.isForked)) {
    shell.args = callerArgs;
    if (callerTrap !== undefined && !shell.traps.has('ERR')) shell.traps.set('ERR', callerTrap);
  }
  if (shell.jump === 'errexit') return status;
  shell.hasSetArgs = false;
  shell.unwindsAtExit = unwindsAtExit;
  shell.ignoredNegations = ignoredNegations;
  return status;
}

/** Runs the text of `eval` or `source`. In a condition, Bash suspends the `ERR` trap meanwhile. */
async function runText(text: string, context: Context): Promise<number> {
  const { shell } = context;
  if (!context.isTested) {
    const status = await runScript(parseScript(text), context);
    if (shell.jump !== 'errexit') return status;
    shell.hasFailedInText = true;
    shell.unwindsAtExit = shell.runsString;
    return status;
  }
  const { traps } = shell;
  const suspended = traps.get('ERR');
  traps.delete('ERR');
  const status = await runScript(parseScript(text), {
    ...context,
    isTested: false,
    ignoresErrexit: true,
  });
  // After an `exit` in a function, the `EXIT` trap runs as a part of this text.
  shell.hasTestedTraps ||= shell.jump === 'exit' && shell.calls.length > 0;
  if (suspended !== undefined) traps.set('ERR', suspended);
  return status;
}

async function source(words: Args, context: Context, programs: Programs): Promise<number> {
  const { shell } = context;
  const [path = '', ...args] = words;
  const text = programs.findScript(path, context);
  // An image's entry point is a program here.
  if (text === null && path.includes('/')) return programs.run(words, context);
  if (text === null) throw unsupported(`source ${path}`);
  const callerArgs = shell.args;
  const hidden: Hidden = new Map([['BASH_SOURCE', shell.variables.get('BASH_SOURCE')]]);
  if (args.length > 0) shell.args = [callerArgs[0]!, ...args];
  shell.hasSetArgs = false;
  update(shell, 'BASH_SOURCE', { items: new Map([['0', path]]) });
  const status = await runText(text, { ...context, canReturn: true });
  land(shell, 'return');
  restore(shell.variables, hidden);
  if (args.length === 0) return status;
  // Outside of a function, the parameters that the script has set stay.
  if (!shell.hasSetArgs || shell.calls.length > 0) shell.args = callerArgs;
  shell.hasSetArgs = false;
  return status;
}

/** `command -v` and `which`. A command that the real image may have is refused, because the script would skip its steps. */
function describe(command: string, names: Args, context: Context, programs: Programs): number {
  if (names.length !== 1) throw unsupported([command, ...names].join(' '));
  const name = names[0]!;
  const isOfShell =
    context.shell.functions.has(name) ||
    BUILTIN_PROGRAM.test(name) ||
    (isBuiltin(name) && name !== 'which');
  if (isOfShell && command !== 'which') return print([name], context);
  if (name.includes('/') && programs.findScript(name, context) !== null)
    return print([name], context);
  if (programs.findScript(`/usr/local/bin/${name}`, context) !== null)
    return print([`/usr/local/bin/${name}`], context);
  if (name === 'which' || programs.has(name, context))
    return print([name.includes('/') ? name : `/usr/bin/${name}`], context);
  if (USUAL_COMMAND.test(name) || context.machine.system.mayHaveProgram(name))
    throw unsupported(`${command} ${name}`);
  return 1;
}
