/**
 * Where the other commands find a detached broker. Each has a log file and a control socket, both named after its
 * process id, in a temporary directory that only the user can access.
 *
 * A socket, unlike a pid file, cannot refer to another process after a crash. It also allows a graceful shutdown on
 * Windows, which has no SIGTERM.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Announcement, bootstrapServersOf } from '../addresses.ts';
import { privateDirectory, privatePath, unusableError } from '../project/private-directory.ts';

/** What a detached broker sends, as one line of JSON, to each connection on its control socket. */
export type DetachedStatus = Announcement & {
  /** The working directory of `odradek start --detach`. */
  readonly directory: string;
  readonly startedAt: string;
};

/** What a restart repeats. It can contain passwords, so it is never stored. */
export type Invocation = {
  readonly settings: readonly string[];
  readonly options: Readonly<Record<string, unknown>>;
  readonly env: NodeJS.ProcessEnv;
};

/** Asks for the `Invocation`. It is not part of the status, because other users may read a named pipe on Windows. */
export const INVOCATION_REQUEST = 'invocation\n';

/** Asks the broker to shut down. The connection stays open until the broker's process has exited. */
export const STOP_REQUEST = 'stop\n';

/** The limit of macOS. Node would truncate a longer path silently. */
const SOCKET_PATH_BYTES_MAX = 103;
const LONGEST_SOCKET_NAME = '4194304.sock';

/** Returns the directory, and creates it if necessary. Throws a `UserError` if it is unusable or not private. */
export function controlDirectory(): string {
  const directory = privatePath('detached');
  const pathBytes = Buffer.byteLength(join(directory, LONGEST_SOCKET_NAME));
  if (process.platform !== 'win32' && pathBytes > SOCKET_PATH_BYTES_MAX)
    throw unusableError(directory, 'the path is too long for a socket');
  return privateDirectory('detached');
}

export function portsOf({ brokers }: DetachedStatus): number[] {
  return bootstrapServersOf(brokers)
    .split(',')
    .map((address) => Number(address.split(':').at(-1)));
}

export function logPath(pid: number): string {
  return join(controlDirectory(), `${pid}.log`);
}

/** Returns the path of the log until the broker is ready, named after the process that waits for it. */
export function startupLogPath(parentPid: number): string {
  return join(controlDirectory(), `${parentPid}.starting`);
}

export function socketPath(pid: number): string {
  if (process.platform === 'win32') return `\\\\.\\pipe\\odradek-${pid}`;
  return join(controlDirectory(), `${pid}.sock`);
}

/** Returns the process ids of the detached brokers that are running or have crashed. */
export function detachedPids(): number[] {
  const names = readdirSync(controlDirectory());
  const pids = names.flatMap((name) => /^(\d+)\.(?:log|sock)$/.exec(name)?.[1] ?? []);
  return [...new Set(pids)].map(Number).sort((a, b) => a - b);
}
