/** The utilities for the container's files. A path that is not known is refused where the real image may have it. */
import { randomUUID } from 'node:crypto';
import { basename, dirname, resolve } from 'node:path/posix';
import { UserError } from '../../base/user-error.ts';
import {
  checkAncestors,
  checkParent,
  createFile,
  isDirectory,
  makeDirectory,
  openOutput,
} from '../../interpreter/files.ts';
import { pace } from '../../interpreter/limits.ts';
import { readFile, reportingErrors, unsupported } from '../../interpreter/process.ts';
import { matchArgs, print } from '../../interpreter/utilities.ts';
import { sleep } from '../../platform/timers.ts';
import type { Process, Program } from './process.ts';

type Args = readonly string[];

const PATH_CHARS_MAX = 4096;
/** The default of Kafka's `connections.max.idle.ms`. */
const CONNECTION_IDLE_MS = 600_000;

export const FILE_UTILITIES: ReadonlyMap<string, Program> = new Map(
  Object.entries<Program>({
    chmod,
    // The container's files have no owners.
    chown: () => 0,
    mkdir,
    rm: remove,
    ls: list,
    cp: (args, process) => transfer('cp', args, process),
    mv: (args, process) => transfer('mv', args, process),
    cat,
    touch: (args, process) =>
      forEach(splitArgs('touch', args, /^[am]*$/).operands, process, (name) => {
        if (!isDirectory(resolve(process.directory, name), process)) createFile(name, process);
      }),
    tee: async (args, process) => {
      const { flags, operands } = splitArgs('tee', args, /^a*$/, 0);
      const content = process.input();
      process.out(content);
      return forEach(operands, process, (name) => openOutput(name, flags !== '', process)(content));
    },
    mktemp: (args, process) => {
      const [flag] = matchArgs('mktemp', /^(-d)?$/, args);
      const path = `/tmp/tmp.${randomUUID()}`;
      (flag === undefined ? createFile : makeDirectory)(path, process);
      return print([path], process);
    },
  }),
);

/** Returns the letters of the options, which must match `known`. As in GNU's utilities, options may follow operands. */
function splitArgs(
  program: string,
  args: Args,
  known: RegExp,
  operandsMin: number = 1,
): { flags: string; operands: Args } {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const isOption = (word: string, at: number): boolean => at < end && /^-./.test(word);
  const letters = { '--parents': 'p', '--force': 'f', '--recursive': 'r' } as Record<
    string,
    string
  >;
  const flags = args.filter(isOption).map((it) => letters[it] ?? it.slice(1));
  const operands = args.filter((it, at) => at !== end && !isOption(it, at));
  const isTooLong = operands.some((it) => it.length > PATH_CHARS_MAX);
  if (!known.test(flags.join('')) || operands.length < operandsMin || isTooLong)
    throw unsupported([program, ...args].join(' '));
  return { flags: flags.join(''), operands };
}

/** Continues after an operand that fails, and then returns 1. */
async function forEach(
  names: Args,
  process: Process,
  handle: (name: string) => unknown,
): Promise<number> {
  let status = 0;
  for (const name of names) {
    await pace(process.signal);
    status |= await reportingErrors(process, async () => {
      handle(name);
      return 0;
    });
  }
  return status;
}

async function cat(args: Args, process: Process): Promise<number> {
  const { operands } = splitArgs('cat', args, /^$/, 0);
  if (operands.length === 0 && process.input.isConnection) {
    // The server closes the idle connection in the end. Only a `timeout` can tell how long that takes.
    if (process.isCutShort) await sleep(CONNECTION_IDLE_MS, process.signal);
    return 0;
  }
  return forEach(operands.length === 0 ? ['-'] : operands, process, (name) =>
    process.out(readFile(name, process)),
  );
}

/** Only the permission to execute a file has an effect. */
function chmod(args: Args, { machine: { files }, directory }: Process): number {
  const [mode = '', ...names] = args.filter((it) => !/^-(?:[Rcfv]+|-.*)$/.test(it));
  const grants = /^\d+$/.test(mode) ? /[1357]\d{0,2}$/.test(mode) : /[+=]\w*x/.test(mode);
  for (const path of names.map((it) => resolve(directory, it))) {
    const inside = args.includes('-R') ? files.paths.filter((it) => it.startsWith(`${path}/`)) : [];
    for (const it of [path, ...inside]) {
      if (files.has(it) && (grants || /^\d+$|^a?(?:-\w*x|=)/.test(mode)))
        files.setMode(it, grants ? 'executable' : 'plain');
    }
  }
  return 0;
}

function mkdir(args: Args, process: Process): Promise<number> {
  const withoutMode = args.filter((_, at) => !/^-p?m$/.test(args[at - 1] ?? ''));
  const { flags, operands } = splitArgs('mkdir', withoutMode, /^(?:p|m\d*|-mode=\d+)*$/);
  return forEach(operands, process, (name) => {
    const path = resolve(process.directory, name);
    const exists = !flags.includes('p') && isDirectory(path, process);
    if (exists || name === '' || process.machine.files.has(path))
      throw new UserError(`mkdir: cannot create the directory ${name}`);
    (flags.includes('p') ? checkAncestors : checkParent)(path, process);
    makeDirectory(path, process);
  });
}

function transfer(program: 'cp' | 'mv', args: Args, process: Process): Promise<number> {
  const { files } = process.machine;
  const { operands } = splitArgs(program, args, /^f*$/, 2);
  const to = operands.at(-1)!;
  const target = resolve(process.directory, to);
  const isInto = to.endsWith('/') || isDirectory(target, process);
  if (operands.length > 2 && !isInto) throw unsupported([program, ...args].join(' '));
  return forEach(operands.slice(0, -1), process, (from) => {
    const source = resolve(process.directory, from);
    const path = isInto ? resolve(target, basename(from)) : target;
    if (program === 'mv' && isDirectory(source, process)) throw unsupported(`mv ${from}`);
    const content = readFile(source, process);
    if (path === source) throw new UserError(`${program}: ${from} and ${to} are the same file`);
    const mode = files.modeOf(source);
    const takesMode = program === 'mv' || (!files.has(path) && mode === 'executable');
    openOutput(path, false, process)(content);
    if (takesMode) files.setMode(path, mode);
    if (program === 'mv') removeFiles(source, [source], process);
  });
}

function remove(args: Args, process: Process): Promise<number> {
  const { files } = process.machine;
  const { flags, operands } = splitArgs('rm', args, /^[frR]*$/, Number(!/^-\w*f/.test(args[0]!)));
  return forEach(operands, process, (name) => {
    const path = resolve(process.directory, name);
    const inside = files.has(path) ? [] : files.paths.filter((it) => it.startsWith(`${path}/`));
    if (name === '' || (inside.length === 0 && !files.has(path))) {
      if (!flags.includes('f')) throw unsupported('rm');
    } else if (inside.length > 0 && (!/r/i.test(flags) || /(?:^|\/)\.\.?\/?$/.test(name)))
      throw new UserError(`rm: cannot remove the directory ${name}`);
    else removeFiles(path, [path, ...inside], process);
  });
}

function removeFiles(root: string, paths: Args, process: Process): void {
  for (const path of paths) process.machine.files.remove(path);
  // The directory would vanish with its last file.
  makeDirectory(dirname(root), process);
}

function list(args: Args, process: Process): number {
  const { files, system } = process.machine;
  const { operands } = splitArgs('ls', args, /^1*$/, 0);
  const pathOf = (name: string = ''): string => resolve(process.directory, name);
  if (operands.length > 0 && operands.every((it) => files.has(pathOf(it))))
    return print(operands.toSorted(), process);
  const prefix = `${pathOf(operands[0])}/`;
  const names = files.paths
    .filter((it) => it.startsWith(prefix))
    .map((it) => it.slice(prefix.length).split('/')[0]!);
  const path = pathOf(operands[0]);
  const isEmpty = files.hasDirectory(path) && !system.mayHaveDirectory(path);
  const isKnown = (names.length > 0 || isEmpty) && !system.mayMatchFile(path, () => true);
  if (operands.length > 1 || operands[0] === '' || !isKnown)
    throw unsupported(['ls', ...args].join(' '));
  return print([...new Set(names)].filter((it) => !it.startsWith('.')).sort(), process);
}
