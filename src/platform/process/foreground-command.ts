/** Runs the user's command as a shell would: with this process's standard streams, its signals and its exit status. */

import { writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { clearTimeout, setTimeout } from '../real-time.ts';
import { waitAtMost } from '../timers.ts';
import {
  AS_TREE,
  type ChildProcess,
  type StdioOptions,
  signalTree,
  startProcess,
} from './child-process.ts';
import { exitText } from './exit-text.ts';
import { isForegroundScript, onPackageManagerExit } from './parent-exit.ts';

/** An exit code, or the signal that ended a process. */
export type ExitStatus = number | NodeJS.Signals;

const IS_WINDOWS = process.platform === 'win32';
const FORWARDED_SIGNALS: readonly NodeJS.Signals[] = IS_WINDOWS
  ? ['SIGINT', 'SIGBREAK', 'SIGHUP']
  : ['SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGHUP', 'SIGUSR1', 'SIGUSR2'];
/** The signals that a terminal sends for a key. */
const KEYBOARD_SIGNALS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGQUIT'];
/** The signals with which a user or a supervisor ends a process. None of them makes Node dump core. */
export const TERMINATION_SIGNALS: readonly ExitStatus[] = [
  'SIGINT',
  'SIGTERM',
  'SIGHUP',
  'SIGKILL',
];
/** The signals after which no further work may start. */
export const INTERRUPTS: readonly NodeJS.Signals[] = [
  'SIGINT',
  'SIGQUIT',
  'SIGBREAK',
  'SIGTERM',
  'SIGHUP',
];
/** The exit codes of a shell for a command that it cannot execute or find. */
const EXIT_CODE_NOT_EXECUTABLE = 126;
export const EXIT_CODE_NOT_FOUND = 127;
/** Matches a whole command line in one argument, or an assignment such as `CI=1`. */
const SHELL_SYNTAX = /\s|^\w+=/;
const SHELL_ADVICE =
  'The command does not run in a shell: pass each word as its own argument, and set variables with --env NAME=TEXT';

/** Where the command's output goes. `stderr` keeps standard output free for a report. With `none`, it has no input either. */
export type CommandOutput = 'inherit' | 'stderr' | 'none';

const STDIO: Readonly<Record<CommandOutput, StdioOptions>> = {
  inherit: 'inherit',
  stderr: [0, 2, 2],
  none: 'ignore',
};
/** How long a command that has reached its time limit may take to shut down. */
const KILL_DELAY_MS = 10_000;
const DRAIN_MS_MAX = 1000;

export type CommandSettings = {
  readonly output: CommandOutput;
  /** After this time, the command and its descendants get SIGTERM, and then SIGKILL. */
  readonly limitMs?: number | undefined;
  /** Called when a user or a supervisor signals this process, besides passing the signal on. */
  readonly onSignal?: (signal: NodeJS.Signals) => void;
  /** The file that gets the output with `none`. Without it, the output is dropped. */
  readonly outputFd?: number | undefined;
  /** Prints why the command cannot be started. */
  readonly note?: (text: string) => void;
};

export async function runInForeground(
  [name = '', ...args]: readonly string[],
  env: NodeJS.ProcessEnv,
  { output, limitMs, onSignal, outputFd, note }: CommandSettings,
): Promise<ExitStatus> {
  // Node makes a pipe non-blocking when it first uses it, which would also affect a running command. `spawn` undoes that.
  void process.stderr;
  // A shell does not pass signals on, so a time limit reaches the tests behind `npm test` only through a process group.
  const detached = limitMs !== undefined && AS_TREE.detached;
  let child: ChildProcess | undefined;
  const send = (signal: NodeJS.Signals): void => {
    if (child !== undefined && (detached || IS_WINDOWS)) signalTree(child, signal);
    else child?.kill(signal);
  };
  const stopForwarding = forwardSignals(send, !detached, onSignal);
  const stopWatching = isForegroundScript(process.env)
    ? onPackageManagerExit(() => {
        onSignal?.('SIGTERM');
        send('SIGTERM');
      })
    : null;
  const endLimit = limitMs === undefined ? null : enforceLimit(limitMs, send);
  try {
    // Git Bash takes a file that Node has opened for appending for read-only, so on Windows the output is copied.
    const target = IS_WINDOWS ? 'pipe' : outputFd;
    const stdio: StdioOptions = outputFd === undefined ? STDIO[output] : ['ignore', target, target];
    child = startProcess(name, args, {
      env,
      stdio,
      detached,
      mayBeScript: true,
      isUsersCommand: true,
    });
    return await (IS_WINDOWS && outputFd !== undefined
      ? copyUntilExit(child, outputFd)
      : exitOf(child));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = { ENOENT: 'command not found', EACCES: 'permission denied' }[code ?? ''];
    note?.(`odradek: cannot run ${name}: ${reason ?? message}`);
    if (code === 'ENOENT' && SHELL_SYNTAX.test(name)) note?.(SHELL_ADVICE);
    return code === 'ENOENT' ? EXIT_CODE_NOT_FOUND : EXIT_CODE_NOT_EXECUTABLE;
  } finally {
    stopForwarding();
    stopWatching?.();
    endLimit?.();
  }
}

function exitOf(child: ChildProcess): Promise<ExitStatus> {
  return new Promise((resolve, reject) => {
    child.on('error', reject).once('exit', (code, signal) => resolve(code ?? signal!));
  });
}

async function copyUntilExit(child: ChildProcess, fd: number): Promise<ExitStatus> {
  const streams = [child.stdout!, child.stderr!];
  const closed = new Promise((resolve) => child.once('close', resolve));
  for (const stream of streams) {
    stream.on('data', (bytes: Buffer) => {
      try {
        writeSync(fd, bytes);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
      }
    });
  }
  try {
    const status = await exitOf(child);
    // A descendant that outlives the command, such as Gradle's daemon, keeps the pipes open.
    await waitAtMost(closed, DRAIN_MS_MAX);
    return status;
  } finally {
    for (const stream of streams) (stream as Socket).removeAllListeners('data').resume().unref();
  }
}

/** Returns the function to call when the command has exited. After a timeout, it kills the remaining descendants. */
function enforceLimit(limitMs: number, send: (signal: NodeJS.Signals) => void): () => void {
  let hasExpired = false;
  let timer = setTimeout(() => {
    hasExpired = true;
    send('SIGTERM');
    timer = setTimeout(() => send('SIGKILL'), KILL_DELAY_MS);
  }, limitMs);
  return () => {
    clearTimeout(timer);
    if (hasExpired) send('SIGKILL');
  };
}

/**
 * Keeps this process alive on a signal, and passes the signal on. Returns a function that undoes that.
 *
 * A terminal sends Ctrl-C to the command too, and a duplicate would make a test runner skip its cleanup. The first
 * keyboard signal is therefore not passed on if there is a terminal. On Windows, every signal comes from the console.
 */
function forwardSignals(
  send: (signal: NodeJS.Signals) => void,
  sharesTerminal: boolean,
  onSignal: CommandSettings['onSignal'],
): () => void {
  let skipsNextKey = sharesTerminal && [0, 1, 2].some((fd) => isatty(fd));
  const forward = (signal: NodeJS.Signals): void => {
    onSignal?.(signal);
    if (skipsNextKey && KEYBOARD_SIGNALS.includes(signal)) skipsNextKey = false;
    else if (!IS_WINDOWS) send(signal);
  };
  for (const signal of FORWARDED_SIGNALS) process.on(signal, forward);
  return () => {
    for (const signal of FORWARDED_SIGNALS) process.off(signal, forward);
  };
}

export function statusText(status: ExitStatus): string {
  return typeof status === 'number' ? exitText(status, null) : exitText(null, status);
}

/** Ends this process as the command ended. A shell aborts a loop only if its child died of SIGINT. */
export function exitLike(status: ExitStatus): never {
  if (typeof status === 'number') process.exit(status);
  if (!IS_WINDOWS && TERMINATION_SIGNALS.includes(status)) process.kill(process.pid, status);
  process.exit(128 + constants.signals[status]);
}
