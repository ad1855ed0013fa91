/** The state of one shell: its variables, functions, options, streams and pending jumps. A subshell gets a copy. */
import { resolve } from 'node:path/posix';
import type * as Bash from 'unbash';
import { UserError } from '../../base/user-error.ts';
import { nowMs } from '../../platform/real-time.ts';
import type { Output, Process } from '../process.ts';

/** As in Bash, a plain variable is an array with only the index 0. */
export type Variable = {
  readonly items: ReadonlyMap<string, string>;
  readonly array?: 'indexed' | 'associative';
  readonly isExported?: boolean;
  readonly isReadonly?: boolean;
  /** Set by an assignment before the running command. `export` makes such a variable outlast the command. */
  readonly temporary?: Temporary | undefined;
};

type Temporary = {
  readonly hidden: Variable | undefined;
  /** The number of functions that were running at the assignment. */
  readonly callCount: number;
  readonly isKept?: boolean;
  /** Whether the called function has declared the variable `local`. */
  readonly isLocal?: boolean;
};

/** The variables that `local`, or an assignment before a command, has hidden. */
export type Hidden = Map<string, Variable | undefined>;

/** What a file descriptor refers to. */
export type Stream = {
  readonly read?: Process['input'];
  readonly write?: Output;
  /** The background jobs that keep a pipe open. */
  readonly writers?: Promise<unknown>[];
};

export type Job = { readonly exitCode: Promise<number>; isReaped: boolean };

export type ShellState = {
  readonly variables: Map<string, Variable>;
  readonly functions: Map<string, Bash.Function>;
  /** The long names of the options of `set` and `shopt` that are on. */
  readonly options: Set<string>;
  readonly traps: Map<'EXIT' | 'ERR', string>;
  readonly streams: Map<number, Stream>;
  /** The running functions, with the innermost last. */
  readonly calls: { readonly name: string; readonly hidden: Hidden }[];
  /** The background jobs of this shell, by process id. */
  readonly jobs: Map<number, Job>;
  /** What a shell shares with its subshells. `fail` ends the script with the error of a background job. */
  readonly script: {
    readonly startedAtMs: number;
    /** The standard input that the shell has started with, which a background job does not get. */
    readonly input: Stream;
    readonly fail: (error: unknown) => void;
  };
  /** `$0` and the parameters. */
  args: readonly string[];
  directory: string;
  status: number;
  /** The exit code that has caused the latest trap. */
  trapStatus: number;
  isInErrorTrap: boolean;
  /** The `!` commands that have run under `set -e` in this call. In a loop, Bash ignores their failures from then on. */
  ignoredNegations: WeakSet<Bash.Pipeline>;
  /** Whether a trap counts as part of a condition. That holds in a condition's `$(…)`, but in none of its other subshells. */
  hasTestedTraps: boolean;
  lastJobId: number | undefined;
  /**
   * Set from such a command until the loop's body, the function or the shell has ended. `errexit` is the exit of `set -e`.
   * `discard` follows an assignment to a readonly variable, and ends the script's current line, or a whole subshell.
   */
  jump: 'break' | 'continue' | 'return' | 'exit' | 'errexit' | 'discard' | null;
  readonly isSubshell: boolean;
  /** True for `bash -c` and `$(…)`. */
  runsString: boolean;
  /** A shell that runs a string undoes its redirections before the `EXIT` trap, unless it exits in a function. */
  unwindsAtExit: boolean;
  /** Whether `set` has assigned the parameters. `source` and the end of a function reset it. */
  hasSetArgs: boolean;
  /** Whether `set -e` has ended an `eval` or a `source`. Only then do functions restore `$@` and the `ERR` trap first. */
  hasFailedInText: boolean;
  /** The number of loops that `break` or `continue` has yet to reach. */
  jumpLevels: number;
};

export type Context = Process & {
  readonly shell: ShellState;
  /** The simple commands, which in turn run the lists of functions and scripts. */
  readonly commands: {
    run(node: Bash.Command, context: Context): Promise<number>;
    has(name: string, context: Context): boolean;
    findScript(name: string, process: Process): string | null;
  };
  /** True in a condition, where `set -e` does not apply. */
  readonly isTested: boolean;
  /** True in an `eval` or a `source` that is a condition. `set -e` does not apply there, but a new `ERR` trap does. */
  readonly ignoresErrexit?: boolean;
  /** The number of loops that `break` can leave. */
  readonly loopCount: number;
  /** True in a function, and in a script that `source` runs. */
  readonly canReturn: boolean;
  /** True in a forked compound command, until it runs a text, as `eval` and `$(…)` do. */
  readonly isForked?: boolean;
  /** The simple command that is a whole job or part of a pipeline. Its variables and parameters last until the `EXIT` trap. */
  readonly forkedCommand?: Bash.Command | undefined;
  readonly isInExitTrap: boolean;
};

export function newShell(
  args: readonly string[],
  { directory, input, out, err }: Process,
  fail: ShellState['script']['fail'],
): ShellState {
  const script = { startedAtMs: nowMs(), input: { read: input }, fail };
  return {
    args,
    script,
    directory: resolve('/', directory),
    variables: new Map(),
    functions: new Map(),
    options: new Set(),
    traps: new Map(),
    streams: new Map<number, Stream>([script.input, { write: out }, { write: err }].entries()),
    calls: [],
    jobs: new Map(),
    status: 0,
    trapStatus: 0,
    isInErrorTrap: false,
    ignoredNegations: new WeakSet(),
    hasTestedTraps: false,
    lastJobId: undefined,
    jump: null,
    isSubshell: false,
    runsString: false,
    unwindsAtExit: false,
    hasSetArgs: false,
    hasFailedInText: false,
    jumpLevels: 0,
  };
}

export function subshell(context: Context): Context {
  const { variables, functions, options, traps, streams, calls } = context.shell;
  const copies = {
    variables: new Map(variables),
    functions: new Map(functions),
    options: new Set(options),
    traps: new Map([...traps].filter(([event]) => event === 'ERR' && options.has('errtrace'))),
    streams: new Map(streams),
    calls: calls.map(({ name, hidden }) => ({ name, hidden: new Map(hidden) })),
    jobs: new Map(),
    ignoredNegations: new WeakSet<Bash.Pipeline>(),
    isSubshell: true,
    runsString: false,
    hasTestedTraps: false,
    unwindsAtExit: false,
  };
  return { ...context, isForked: true, shell: { ...context.shell, ...copies } };
}

/** Returns the context with the directory and the standard streams that its shell has now. */
export function refreshed(context: Context): Context {
  const { directory, streams } = context.shell;
  return {
    ...context,
    directory,
    input: streams.get(0)?.read ?? failOnClosedStream,
    out: streams.get(1)?.write ?? failOnClosedStream,
    err: streams.get(2)?.write ?? (() => {}),
  };
}

function failOnClosedStream(): never {
  throw new UserError('Bad file descriptor');
}

export function isExiting({ jump }: ShellState): boolean {
  return jump === 'exit' || jump === 'errexit';
}

/** Ends a jump that has reached its target, and returns whether there was one. */
export function land(shell: ShellState, jump: ShellState['jump']): boolean {
  if (shell.jump !== jump) return false;
  shell.jump = null;
  return true;
}

/** Gives each key its saved value again, or removes it if it had none. */
export function restore<Key, Value>(
  map: Map<Key, Value>,
  saved: ReadonlyMap<Key, Value | undefined>,
): void {
  for (const [key, value] of saved) {
    if (value === undefined) map.delete(key);
    else map.set(key, value);
  }
}
