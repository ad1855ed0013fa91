/**
 * Detects that the process that started the broker has exited.
 *
 * `npx` and `npm start` put a package manager and a shell between that process and the broker. These launchers outlive
 * their parent, and the shell does not forward signals, so the broker watches each of them too.
 */

import type { Environment } from '../config/config-sources.ts';
import { clearInterval, setInterval } from '../real-time.ts';
import { SCRIPT_VARIABLE } from './child-process.ts';
import { describeProcess, isChildOf, type ProcessInfo } from './process-table.ts';

/**
 * How often the parent processes are checked. It is short, because the next test run may need the broker's port soon.
 */
const POLL_INTERVAL_MS = 500;
/**
 * The maximum number of launcher processes (shells and package managers) that are watched. Windows has the longest
 * chain: a `.cmd` shim and a Node process for each of `npx` and `npm`.
 */
const LAUNCHERS_MAX = 8;

const PACKAGE_MANAGER =
  /^(?:.*?node(?:\.exe)?"? +)?(?:"[^"]*[\\/]|\S*[\\/])?(?:npm|npx|pnpm|yarn|bunx)(?:-cli|-[\d.]+)?(?:\.[cm]?js|\.exe)?"?(?: |$)/i;
/** A shell whose `-c` command runs Odradek or a package manager. */
const SHELL =
  /^(?:\S*\b(?:ba|da|z)?sh|.*?\bcmd(?:\.exe)?"?(?: +\/\w)*) +[-/]c .*\b(?:odradek|npm|npx|pnpm|yarn)\b/is;
/** Captures the arguments. `npx` puts the command in double quotes, or in single quotes in newer versions. */
const ODRADEK_COMMAND =
  /(?:^|&&|;)\s*(?:\w+=\S*\s+)*(?:node\s+)?(?:\S*[\\/]|["'])?odradek(?:\.js)?["']?(?=\s|$)([^&;|]*)/g;
const BACKGROUND_OPERATOR = /(?<![&>])&(?![&>])/;
/** A command's name, as opposed to an option, a variable or a redirection. */
const COMMAND_NAME = /^[a-z][\w.-]*$/;

/** Returns the arguments of each Odradek command in a package script, unless the script runs something in the background. */
function foregroundCommands(script: string): string[][] {
  if (BACKGROUND_OPERATOR.test(script)) return [];
  return [...script.matchAll(ODRADEK_COMMAND)].map(([, args]) => args!.trim().split(/\s+/));
}

/**
 * Whether `npx` or a package script runs this process in the foreground. A script with `odradek start &` does not.
 *
 * All descendants of a script inherit its variable. So the script must name the same command as this process, and
 * `startProcess` keeps the variable from the children of Odradek itself.
 */
export function isForegroundScript(
  environment: Environment,
  command: string | undefined = process.argv[2],
): boolean {
  return foregroundCommands(environment[SCRIPT_VARIABLE] ?? '').some(([name = '', ...args]) => {
    if (name === 'start' && args.includes('--detach')) return false;
    return name === command || !COMMAND_NAME.test(name);
  });
}

/** Whether the user has typed `npx odradek`, in which case the shell may not find `odradek` alone. */
export function isRunByNpx(environment: Environment): boolean {
  const script = environment[SCRIPT_VARIABLE];
  // `npx` always sets the script, so it is missing only below `npx odradek run`.
  const isOdradek = script === undefined || foregroundCommands(script).length > 0;
  return environment['npm_lifecycle_event'] === 'npx' && isOdradek;
}

export type Ownership = {
  /** Shuts the broker down when its parent process exits. */
  readonly withParent?: boolean | undefined;
  /** Shuts the broker down when its standard input closes. */
  readonly withStdin?: boolean | undefined;
};

/** Calls `onExit` as `--with-parent` and `--with-stdin` ask. Returns false if neither is set. */
export function onOwnerExit({ withParent, withStdin }: Ownership, onExit: () => void): boolean {
  if (withParent === true) onParentExit(onExit);
  if (withStdin === true) onStdinClose(onExit);
  return withParent === true || withStdin === true;
}

/**
 * Calls `onClose` at the end of standard input. The operating system closes a pipe however its owner ends, so this also
 * detects a parent that died before the broker could look it up, or whose process id Windows has reused.
 */
function onStdinClose(onClose: () => void): void {
  const { stdin } = process;
  stdin.once('end', onClose).on('error', onClose).resume();
  // Standard input must not keep the process alive after a shutdown. It has no `unref` if it is a file.
  if ('unref' in stdin) stdin.unref();
}

/**
 * Calls `onExit` once, when the process that started the broker exits, or any shell or package manager between that
 * process and the broker.
 */
function onParentExit(onExit: () => void): void {
  watchAncestors(
    ({ commandLine }) => SHELL.test(commandLine) || PACKAGE_MANAGER.test(commandLine),
    onExit,
  );
}

/**
 * Calls `onExit` once, when the package script's shell or the package manager exits. Their ancestors are not watched,
 * so `nohup npm start &` keeps running. Returns a function that stops watching.
 */
export function onPackageManagerExit(onExit: () => void): () => void {
  return watchAncestors(({ commandLine }) => SHELL.test(commandLine), onExit);
}

/**
 * Calls `onExit` once, when the parent process or a watched ancestor exits. Whenever a watched process is a launcher (a
 * shell or package manager, according to `isLauncher`), its own parent is also watched.
 */
function watchAncestors(
  isLauncher: (ancestor: ProcessInfo) => boolean,
  onExit: () => void,
): () => void {
  const chain = [process.pid, process.ppid];
  const timer = setInterval(() => {
    if (chain.slice(1).every((parentId, at) => isChildOf(chain[at]!, parentId))) return;
    clearInterval(timer);
    onExit();
  }, POLL_INTERVAL_MS).unref();
  const extendChain = async (): Promise<void> => {
    const ancestor = await describeProcess(chain.at(-1)!);
    if (ancestor === null || ancestor.parentId === 0 || !isLauncher(ancestor)) return;
    if (chain.push(ancestor.parentId) <= LAUNCHERS_MAX) await extendChain();
  };
  void extendChain();
  return () => clearInterval(timer);
}
