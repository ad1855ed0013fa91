/**
 * Where `status` and `stop` find a detached broker. Each has a log file and a control socket, both named after its
 * process id, in a temporary directory that only the user can access.
 *
 * A socket, unlike a pid file, cannot refer to another process after a crash. It also allows a graceful shutdown on
 * Windows, which has no SIGTERM.
 */
import { lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { UserError } from '../../base/user-error.ts';
import type { Announcement } from '../start/announce.ts';

/** What a detached broker sends, as one line of JSON, to each connection on its control socket. */
export type DetachedStatus = Announcement & {
  /** The working directory of `odradek start --detach`. */
  readonly directory: string;
  readonly startedAt: string;
};

/** The only request on a control socket. The connection stays open until the broker's process has exited. */
export const STOP_REQUEST = 'stop\n';

/** The limit of macOS. Node would truncate a longer path silently. */
const SOCKET_PATH_BYTES_MAX = 103;
const LONGEST_SOCKET_NAME = '4194304.sock';

/** Returns the directory, and creates it if necessary. Throws a `UserError` if it is unusable or not private. */
export function controlDirectory(): string {
  const uid = process.getuid?.();
  // The temporary directory of Windows is already private.
  const directory = join(
    tmpdir(),
    uid === undefined ? 'odradek-detached' : `odradek-detached-${uid}`,
  );
  const refusal = (reason: string): UserError =>
    new UserError(
      `cannot keep track of detached brokers in ${directory}: ${reason}. Set TMPDIR to another directory`,
    );
  if (
    uid !== undefined &&
    Buffer.byteLength(join(directory, LONGEST_SOCKET_NAME)) > SOCKET_PATH_BYTES_MAX
  ) {
    throw refusal('the path is too long for a socket');
  }
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw refusal(messageOf(error));
  }
  const stats = lstatSync(directory);
  if (uid === undefined || (stats.uid === uid && (stats.mode & 0o077) === 0)) return directory;
  throw refusal('other users have access to it');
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
