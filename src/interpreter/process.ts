/** What an interpreted command can reach: its container, its variables and its streams. Nothing here is the host's. */

import { resolve } from 'node:path/posix';
import { UserError } from '../base/user-error.ts';
import { RefusalError } from './errors.ts';
import type { Machine, Startup } from './machine.ts';

export type Output = (data: Buffer | string) => void;

export type Input = {
  /** Reads what is left, or only the next line. */
  (amount?: 'line'): Buffer;
  /** Set for a regular file, which a program can reposition, or open again through `/dev/stdin`. */
  readonly file?: { seekBack(byteCount: number): void; reopen(): Input };
  /** Set for a connection to a server, which sends nothing before it has a request. */
  readonly isConnection?: boolean;
  /** The program that has left an unknown part unread. A further read is refused. */
  abandonedBy?: string;
};

export type Process = {
  readonly machine: Machine;
  readonly startup: Startup | null;
  readonly signal: AbortSignal;
  readonly directory: string;
  /** The exported variables. */
  readonly environment: ReadonlyMap<string, string>;
  readonly input: Input;
  readonly out: Output;
  readonly err: Output;
  /** The standard output of the container's main command, which is its log. */
  readonly log?: Output;
  /** The number of scripts that enclose this command. */
  readonly depth: number;
  /** The kind of loop that encloses this command, also through functions and scripts. */
  readonly loop?: 'finite' | 'endless' | undefined;
  /** Whether `timeout` or `head` is going to end this command, even if it would never exit by itself. */
  readonly isCutShort?: boolean;
};

/** Returns the exit code. A `UserError` stands for exit code 1, and a `RefusalError` ends the whole script. */
export type Program = (args: readonly string[], process: Process) => number | Promise<number>;

/** Turns a `UserError` into a message and exit code 1. */
export async function reportingErrors(
  { err }: Pick<Process, 'err'>,
  work: () => Promise<number>,
): Promise<number> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof UserError) || error instanceof RefusalError) throw error;
    err(`${error.message}\n`);
    return 1;
  }
}

export function inputOf(data: Buffer | string): Input {
  let unread = Buffer.from(data);
  const input: Input = (amount) => {
    checkPosition(input);
    const taken = unread.subarray(0, (amount && unread.indexOf('\n') + 1) || undefined);
    unread = unread.subarray(taken.length);
    return taken;
  };
  return input;
}

export function checkPosition({ abandonedBy }: Input): void {
  if (abandonedBy !== undefined)
    throw new RefusalError(`it reads the rest of an input that \`${abandonedBy}\` has begun`);
}

export function unsupported(what: string): RefusalError {
  return new RefusalError(`it uses \`${what.slice(0, 80)}\`, which Odradek does not imitate`);
}

/** Reads a file of the container. The libraries look for listening ports in `/proc/net/tcp*`. */
export function readFile(path: string, { machine, directory, input }: Process): Buffer {
  if (path === '/dev/null' || path === '/proc/net/tcp6') return Buffer.alloc(0);
  if (path === '-') return input();
  if (path === '/dev/stdin') return (input.file?.reopen() ?? input)();
  if (!/^\/proc\/net\/tcp\*?$/.test(path)) return machine.files.read(resolve(directory, path));
  const hex = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0');
  const rows = machine.openPorts().map((it, at) => `${at}: 00000000:${hex(it)} 00000000:0000 0A\n`);
  return Buffer.from(rows.join(''));
}
