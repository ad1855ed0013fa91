/** Opens the container's files for commands. A directory is known by the files in it, or by an entry named `.`. */
import { dirname, resolve } from 'node:path/posix';
import { UserError } from '../base/user-error.ts';
import {
  checkPosition,
  type Input,
  inputOf,
  type Output,
  type Process,
  readFile,
  unsupported,
} from './process.ts';

/** The directories that every image has. */
const STANDARD_DIRECTORY = /^\/(?:tmp|etc|usr|var|opt|home)?$/;

export function isDirectory(path: string, { machine }: Process): boolean {
  return STANDARD_DIRECTORY.test(path) || machine.files.hasDirectory(path);
}

/** Fails if a file is in the way of `path`. */
export function checkAncestors(path: string, { machine }: Process): void {
  for (let parent = dirname(path); parent !== '/'; parent = dirname(parent))
    if (machine.files.has(parent)) throw new UserError(`${path}: Not a directory`);
}

/** Fails unless the directory of `path` exists, or may exist in the real image. */
export function checkParent(path: string, process: Process): void {
  const parent = dirname(path);
  if (isDirectory(parent, process)) return;
  checkAncestors(path, process);
  if (!process.machine.system.mayHaveDirectory(parent))
    throw new UserError(`${path}: No such file or directory`);
}

export function makeDirectory(path: string, { machine }: Process): void {
  machine.files.write(`${path === '/' ? '' : path}/.`, Buffer.alloc(0));
}

/** Creates an empty file, unless it exists. */
export function createFile(name: string, process: Process): string {
  const { files } = process.machine;
  const path = resolve(process.directory, name);
  if (name === '') throw new UserError('No such file or directory');
  if (files.has(path)) return path;
  if (name.endsWith('/') || isDirectory(path, process))
    throw new UserError(`${name}: Is a directory`);
  checkParent(path, process);
  files.write(path, Buffer.alloc(0));
  files.setMode(path, 'new');
  return path;
}

export function openOutput(name: string, appends: boolean, process: Process): Output {
  if (name === '/dev/null') return () => {};
  if (/^\/(?:dev\/stdout|dev\/fd\/1|proc\/(?:self|1)\/fd\/1)$/.test(name)) return process.out;
  if (/^\/(?:dev\/stderr|dev\/fd\/2|proc\/(?:self|1)\/fd\/2)$/.test(name)) return process.err;
  const { files } = process.machine;
  const path = createFile(name, process);
  if (appends) return (data) => files.append(path, Buffer.from(data));
  files.write(path, Buffer.alloc(0));
  let offset = 0;
  return (data) => {
    const bytes = Buffer.from(data);
    if (bytes.length === 0) return;
    if (!files.has(path)) throw unsupported(`> ${name} after its removal`);
    // Another descriptor may have changed the file. This one keeps its own offset.
    if (files.sizeOf(path) === offset) files.append(path, bytes);
    else files.write(path, overwritten(files.read(path), offset, bytes));
    offset += bytes.length;
  };
}

function overwritten(old: Buffer, offset: number, bytes: Buffer): Buffer {
  const content = Buffer.concat([old], Math.max(old.length, offset + bytes.length));
  bytes.copy(content, offset);
  return content;
}

/** The stream also delivers what is written to the file after it was opened. */
export function openInput(name: string, process: Process): Input {
  if (name === '/dev/stdin') return process.input.file?.reopen() ?? process.input;
  const { files } = process.machine;
  const path = resolve(process.directory, name);
  let content = readFile(path, process);
  // `<(…)` is a pipe.
  if (path.startsWith('/dev/fd/')) return inputOf(content);
  let offset = 0;
  const read = (amount?: 'line'): Buffer => {
    checkPosition(input);
    if ((files.sizeOf(path) ?? content.length) !== content.length) content = files.read(path);
    const taken = content.subarray(
      offset,
      (amount && content.indexOf('\n', offset) + 1) || undefined,
    );
    offset += taken.length;
    return taken;
  };
  const file = {
    seekBack: (byteCount: number) => {
      offset -= byteCount;
    },
    reopen: () => openInput(path, process),
  };
  const input: Input = Object.assign(read, { file });
  return input;
}
