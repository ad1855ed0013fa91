/** The commands that change the state of the shell without running other commands. */
import { resolve } from 'node:path/posix';
import { isDirectory } from '../files.ts';
import { unsupported } from '../process.ts';
import { matchArgs, print } from '../utilities.ts';
import { unset } from './declarations.ts';
import { read } from './read.ts';
import type { Context } from './shell-state.ts';
import { assign, lookUp } from './variables.ts';

type Args = readonly string[];
type Builtin = (args: Args, context: Context) => number | Promise<number>;

const EXIT_CODE_USAGE = 2;
const EXIT_CODE_NO_JOB = 127;
const OPTION_BY_LETTER: Readonly<Record<string, string>> = {
  a: 'allexport',
  e: 'errexit',
  E: 'errtrace',
  m: 'monitor',
  u: 'nounset',
  x: 'xtrace',
};

export const BUILTINS: ReadonlyMap<string, Builtin> = new Map(
  Object.entries<Builtin>({
    cd,
    read,
    trap,
    unset,
    wait,
    exit: (args, context) => leave('exit', args, context),
    return: (args, context) => leave('return', args, context),
    break: (args, context) => jumpInLoop('break', args, context),
    continue: (args, context) => jumpInLoop('continue', args, context),
    set: (args, { shell }) => {
      if (args.length === 0) throw unsupported('set');
      const rest = takeOptions(args, shell.options);
      if (rest.length === 0 && !args.includes('--')) return 0;
      shell.args = [shell.args[0] ?? '', ...rest];
      shell.hasSetArgs = true;
      return 0;
    },
    shopt: (args, { shell }) => {
      shell.options.add(matchArgs('shopt', /^-s (nullglob|inherit_errexit)$/, args)[0]!);
      return 0;
    },
    shift: (args, { shell }) => {
      const [count = '1'] = args;
      if (args.length > 1) throw unsupported(['shift', ...args].join(' '));
      if (!/^\s*\+?\d+\s*$/.test(count) || Number(count) >= shell.args.length) return 1;
      shell.args = shell.args.toSpliced(1, Number(count));
      return 0;
    },
  }),
);

/** Applies the leading options of `set` or `sh`, and returns the other arguments. `more` are further valid letters. */
export function takeOptions(args: Args, options: Set<string>, more: Args = []): Args {
  const known = ['pipefail', ...Object.values(OPTION_BY_LETTER), ...more];
  const rest = [...args];
  while (/^[-+]/.test(rest[0] ?? '')) {
    const word = rest.shift()!;
    if (word === '--' || word === '-') break;
    for (const letter of word.slice(1)) {
      const name = letter === 'o' ? (rest.shift() ?? '') : (OPTION_BY_LETTER[letter] ?? letter);
      if (!known.includes(name)) throw unsupported(`set ${word}`);
      if (word.startsWith('-')) options.add(name);
      else options.delete(name);
    }
  }
  return rest;
}

function trap(args: Args, { shell: { traps } }: Context): number {
  const [command = '', ...events] = args[0] === '--' ? args.slice(1) : args;
  if (/^-./.test(command)) throw unsupported(`trap ${command}`);
  matchArgs('trap', /^(?:(?:(?:SIG)?(?:INT|TERM|HUP|QUIT)|EXIT|0|ERR)(?: |$))+$/, events);
  for (const event of events.map((it) => (it === '0' ? 'EXIT' : it))) {
    // No signal reaches a script.
    if (event !== 'EXIT' && event !== 'ERR') continue;
    if (command === '' || command === '-') traps.delete(event);
    else traps.set(event, command);
  }
  return 0;
}

async function wait(args: Args, { shell: { jobs } }: Context): Promise<number> {
  matchArgs('wait', /^(?:-n|[\d ]*)$/, args);
  if (args[0] === '-n') {
    const running = [...jobs.values()].filter((it) => !it.isReaped);
    if (running.length === 0) return EXIT_CODE_NO_JOB;
    const first = await Promise.race(running.map((job) => job.exitCode.then(() => job)));
    first.isReaped = true;
    return first.exitCode;
  }
  let status = 0;
  for (const id of args.length === 0 ? [...jobs.keys()] : args) {
    const job = jobs.get(Number(id));
    status = id === '' ? 1 : await (job?.exitCode ?? EXIT_CODE_NO_JOB);
    if (job !== undefined) job.isReaped = true;
  }
  if (args.length > 0) return status;
  jobs.clear();
  return 0;
}

function leave(jump: 'exit' | 'return', args: Args, context: Context): number {
  const { shell, isInExitTrap, canReturn, err } = context;
  if (jump === 'return' && !canReturn) {
    err('return: can only be used in a function or a sourced script\n');
    return EXIT_CODE_USAGE;
  }
  const [code] = args.length === 0 ? [] : matchArgs(jump, /^([-+]?\d{1,18}|)$/, args);
  const last = jump === 'exit' && isInExitTrap ? shell.trapStatus : shell.status;
  shell.jump = jump;
  shell.status = code === '' ? EXIT_CODE_USAGE : Number(BigInt.asUintN(8, BigInt(code ?? last)));
  return shell.status;
}

function jumpInLoop(jump: 'break' | 'continue', args: Args, { shell, loopCount }: Context): number {
  const [levels = 1] = args.length === 0 ? [] : matchArgs(jump, /^([1-9]\d*)$/, args);
  if (loopCount > 0) shell.jump = jump;
  shell.jumpLevels = Math.min(Number(levels), loopCount);
  shell.status = 0;
  return 0;
}

/** Refuses an unknown directory, because the real image may have it. */
function cd(args: Args, context: Context): number {
  const { directory, shell, startup } = context;
  const target = args[0] === '-' ? lookUp(shell, 'OLDPWD') : args[0];
  const path = resolve(directory, target ?? '');
  const isKnown = isDirectory(path, context);
  const exists = isKnown || context.machine.system.hasDirectory(path);
  if (args.length !== 1 || target === undefined || !exists)
    throw unsupported(['cd', ...args].join(' '));
  if (!isKnown) startup?.onStep({ kind: 'image-path', command: 'cd', path });
  assign(shell, 'OLDPWD', directory);
  assign(shell, 'PWD', path);
  shell.directory = path;
  return args[0] === '-' ? print([path], context) : 0;
}
