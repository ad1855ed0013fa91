/**
 * The only module that starts child processes, and that ends a process with its descendants.
 *
 * On Windows, a child of a process without a console, such as a detached broker, would open a console window, and closing
 * that window would kill it. Every child is therefore hidden, except the user's own commands.
 */
import type * as Node from 'node:child_process';
import { loadPackage } from '../../base/load-package.ts';

export type { ChildProcess, StdioOptions } from 'node:child_process';

type OwnOptions = {
  /** The program may be a `.cmd` file, as npm, Maven and Gradle are on Windows. Node's own functions cannot run those. */
  readonly mayBeScript?: boolean;
  /** The user's command shares the console, from which it gets Ctrl-C, and may open windows. */
  readonly isUsersCommand?: boolean;
};
type Options<Base> = Omit<Base, 'windowsHide'> & OwnOptions;
type Words = readonly string[];

const IS_WINDOWS = process.platform === 'win32';

/** The command line of `npx` or of a package script, from which a broker concludes that it must end with them. */
export const SCRIPT_VARIABLE = 'npm_lifecycle_script';

/** The commands of `cmd.exe` itself, which have no file. */
const BUILT_IN = `assoc break call cd chdir cls color copy date del dir echo erase exit for ftype if md mkdir mklink move
  path pause popd prompt pushd rd rem ren rename rmdir set start time title type ver verify vol`;

type Spawners = Pick<typeof Node, 'spawn' | 'spawnSync'>;
type CrossSpawn = typeof Node.spawn & {
  readonly sync: typeof Node.spawnSync;
  _parse(program: string, args: Words, options: object): ParsedCommand;
};
type ParsedCommand = {
  readonly command: string;
  readonly args: Words;
  readonly options: object;
  readonly file?: string;
};

/**
 * Returns cross-spawn's functions, unless the program does not exist. It would pass such a name to `cmd.exe`, which can
 * take `npm test` for a command line, and guess from the exit code. Node's own functions report ENOENT instead.
 */
function scriptSpawners(node: Spawners, program: string, options: object): Spawners {
  const runner = loadPackage('cross-spawn') as CrossSpawn;
  if (runner._parse(program, [], options).file !== undefined)
    return { spawn: runner, spawnSync: runner.sync };
  if (BUILT_IN.split(/\s+/).includes(program.toLowerCase()))
    return { spawn: forBuiltIn(runner, node.spawn), spawnSync: forBuiltIn(runner, node.spawnSync) };
  // Node refuses the name of a batch file with EINVAL before it looks for the file.
  if (/\.(cmd|bat)$/i.test(program))
    throw Object.assign(new Error(`spawn ${program} ENOENT`), { code: 'ENOENT' });
  return node;
}

/**
 * Takes only the escaping of the arguments from cross-spawn. It would report a built-in command's exit code 1 as ENOENT,
 * and it quotes the name, after which `cmd.exe` looks for a file.
 */
function forBuiltIn<Spawn extends (program: string, args: Words, options: object) => unknown>(
  runner: CrossSpawn,
  spawn: Spawn,
): Spawn {
  return ((program, args, options) => {
    const parsed = runner._parse(program, args, options);
    const line = parsed.args.at(-1)!.replace(`""${program}"`, `"${program}`);
    return spawn(parsed.command, [...parsed.args.slice(0, -1), line], parsed.options);
  }) as Spawn;
}

/** `node:child_process` is loaded on first use, because most startups do not need it. */
function prepare<Base extends Pick<Node.SpawnOptions, 'env'>>(
  program: string,
  { mayBeScript, isUsersCommand, ...given }: Base & OwnOptions,
) {
  const options = { ...given, env: withoutScript(given.env) };
  const node = loadPackage('node:child_process') as typeof Node;
  const { spawn, spawnSync } =
    IS_WINDOWS && mayBeScript === true ? scriptSpawners(node, program, options) : node;
  return {
    spawn,
    spawnSync,
    execFile: node.execFile,
    options: { ...options, windowsHide: isUsersCommand !== true },
  };
}

/** A broker below this process is not the command of the package script, and must not end with its own parent. */
function withoutScript(env: NodeJS.ProcessEnv | undefined): NodeJS.ProcessEnv | undefined {
  const variables = Object.entries(env ?? process.env);
  // Windows ignores the case of a variable's name, and some programs pass it on in upper case.
  const kept = variables.filter(
    ([name, value]) => name.toLowerCase() !== SCRIPT_VARIABLE || !value?.includes('odradek'),
  );
  return kept.length === variables.length ? env : Object.fromEntries(kept);
}

export function startProcess(
  program: string,
  args: Words,
  options: Options<Node.SpawnOptionsWithoutStdio>,
): Node.ChildProcessWithoutNullStreams;
export function startProcess(
  program: string,
  args: Words,
  options: Options<Node.SpawnOptions>,
): Node.ChildProcess;
export function startProcess(
  program: string,
  args: Words,
  given: Options<Node.SpawnOptions>,
): Node.ChildProcess {
  const { spawn, options } = prepare(program, given);
  // Node would kill only the `cmd.exe` in front of a script, after which the descendants cannot be found.
  const abortSignal = IS_WINDOWS && given.mayBeScript === true ? given.signal : undefined;
  let child: Node.ChildProcess | undefined;
  const end = (): void => child && signalTree(child, 'SIGKILL');
  abortSignal?.addEventListener('abort', end);
  child = spawn(program, args, options);
  return child.once('close', () => abortSignal?.removeEventListener('abort', end));
}

/** Blocks until a program has exited. Its output is read as UTF-8. */
export function runProcessSync(
  program: string,
  args: Words,
  given: Options<Node.SpawnSyncOptions> = {},
): { readonly status: number | null; readonly stdout: string } {
  const { spawnSync, options } = prepare(program, given);
  const { status, stdout } = spawnSync(program, args, { ...options, encoding: 'utf8' });
  return { status, stdout: stdout ?? '' };
}

/** Resolves to a program's standard output. If it fails, the error has its `stdout` and `stderr`. */
export function outputOf(
  program: string,
  args: Words,
  given: Pick<Node.ExecFileOptions, 'env' | 'signal' | 'timeout'> = {},
): Promise<string> {
  const { execFile, options } = prepare(program, given);
  return new Promise((resolve, reject) => {
    execFile(program, args, options, (error, stdout, stderr) =>
      error === null ? resolve(stdout) : reject(Object.assign(error, { stdout, stderr })),
    );
  });
}

/** The options with which `signalTree` reaches the descendants of a child. */
export const AS_TREE: { readonly detached: boolean } = { detached: !IS_WINDOWS };

/**
 * Signals a child that was started with `AS_TREE`, and its descendants. Windows has no signals, so there it kills them,
 * and finds them only while the child is alive.
 */
export function signalTree(child: Node.ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid === undefined) return;
  if (IS_WINDOWS) {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const { status } = runProcessSync('taskkill', ['/pid', String(child.pid), '/t', '/f']);
    if (status !== 0) child.kill();
    return;
  }
  try {
    process.kill(-child.pid, signal);
  } catch (error) {
    // All processes of the group have exited. macOS reports EPERM while they are zombies.
    if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}
