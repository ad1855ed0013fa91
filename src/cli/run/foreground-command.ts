/** Runs the user's command as a shell would: with this process's standard streams, its signals and its exit status. */
import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { loadPackage } from '../../base/load-package.ts';
import { printNote } from '../output.ts';
import { isForegroundScript, onPackageManagerExit } from '../start/parent-exit.ts';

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
/** The exit codes of a shell for a command that it cannot execute or find. */
const EXIT_CODE_NOT_EXECUTABLE = 126;
export const EXIT_CODE_NOT_FOUND = 127;
/** Matches a whole command line in one argument, or an assignment such as `CI=1`. */
const SHELL_SYNTAX = /\s|^\w+=/;
const SHELL_ADVICE =
  'The command does not run in a shell: pass each word as its own argument, and set variables with --env NAME=TEXT';

/** With `keepsStdoutFree`, the command's standard output goes to standard error. */
export async function runInForeground(
  [name = '', ...args]: readonly string[],
  env: NodeJS.ProcessEnv,
  keepsStdoutFree: boolean = false,
): Promise<ExitStatus> {
  // Node's own `spawn` cannot run the `.cmd` files through which Windows provides npm, Maven and Gradle.
  const start = IS_WINDOWS ? (loadPackage('cross-spawn') as typeof spawn) : spawn;
  // Node makes a pipe non-blocking when it first uses it, which would also affect a running command. `spawn` undoes that.
  void process.stderr;
  let child: ChildProcess | undefined;
  const stopForwarding = forwardSignals((signal) => child?.kill(signal));
  if (isForegroundScript(process.env)) onPackageManagerExit(() => child?.kill('SIGTERM'));
  try {
    return await new Promise<ExitStatus>((resolve, reject) => {
      child = start(name, args, { env, stdio: keepsStdoutFree ? [0, 2, 2] : 'inherit' });
      child.on('error', reject).once('exit', (code, signal) => resolve(code ?? signal!));
    });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = { ENOENT: 'command not found', EACCES: 'permission denied' }[code ?? ''];
    printNote(`odradek: cannot run ${name}: ${reason ?? message}`);
    if (code === 'ENOENT' && SHELL_SYNTAX.test(name)) printNote(SHELL_ADVICE);
    return code === 'ENOENT' ? EXIT_CODE_NOT_FOUND : EXIT_CODE_NOT_EXECUTABLE;
  } finally {
    stopForwarding();
  }
}

/**
 * Keeps this process alive on a signal, and passes the signal on. Returns a function that undoes that.
 *
 * A terminal sends Ctrl-C to the command too, and a duplicate would make a test runner skip its cleanup. The first
 * keyboard signal is therefore not passed on if there is a terminal. On Windows, every signal comes from the console.
 */
function forwardSignals(send: (signal: NodeJS.Signals) => void): () => void {
  let skipsNextKey = [0, 1, 2].some((fd) => isatty(fd));
  const forward = (signal: NodeJS.Signals): void => {
    if (skipsNextKey && KEYBOARD_SIGNALS.includes(signal)) skipsNextKey = false;
    else if (!IS_WINDOWS) send(signal);
  };
  for (const signal of FORWARDED_SIGNALS) process.on(signal, forward);
  return () => {
    for (const signal of FORWARDED_SIGNALS) process.off(signal, forward);
  };
}

/** Ends this process as the command ended. A shell aborts a loop only if its child died of SIGINT. */
export function exitLike(status: ExitStatus): never {
  if (typeof status === 'number') process.exit(status);
  if (!IS_WINDOWS && TERMINATION_SIGNALS.includes(status)) process.kill(process.pid, status);
  process.exit(128 + constants.signals[status]);
}
