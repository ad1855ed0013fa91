/**
 * Keeps the files that a long-running process has in the temporary directory. macOS deletes a file there that nobody has read
 * for three days, and systemd one that is ten days old. A kept file is marked as read, and written again if it is deleted anyway,
 * for example after a laptop has slept for that long.
 */
import { lstatSync, lutimesSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, resolve } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { UserError } from '../../base/user-error.ts';
import { clearInterval, setInterval, wallMs } from '../real-time.ts';

/** The environment variable that sets the temporary directory, for messages. Windows ignores TMPDIR. */
export const TEMPORARY_VARIABLE: string = process.platform === 'win32' ? 'TEMP' : 'TMPDIR';

const CHECK_INTERVAL_MS = 1000;
const UNREAD_MS_MAX = 60 * 60 * 1000;

/** Creates a directory that only this user can enter. Throws a `UserError` if the temporary directory is unusable. */
export function createTemporaryDirectory(
  prefix: string = 'odradek-',
  parent: string = tmpdir(),
): string {
  try {
    return mkdtempSync(resolve(parent, prefix));
  } catch (error) {
    throw temporaryDirectoryError(error);
  }
}

export function temporaryDirectoryError(cause: unknown): UserError {
  return new UserError(
    `cannot write to the temporary directory; set ${TEMPORARY_VARIABLE} to a writable one: ${messageOf(cause)}`,
    { cause },
  );
}

/** Calls `restore` whenever the file in a private directory is missing, until the returned function is called. */
export function keepTemporaryFile(path: string, restore: () => void): () => void {
  const timer = setInterval(() => {
    try {
      const stats = lstatSync(path, { throwIfNoEntry: false });
      if (stats === undefined) {
        if (restorePrivateDirectory(dirname(path))) restore();
      } else if (wallMs() - stats.atimeMs > UNREAD_MS_MAX) {
        lutimesSync(path, new Date(wallMs()), stats.mtime);
      }
    } catch {
      // The temporary directory is full, read-only or gone. The next check tries again.
    }
  }, CHECK_INTERVAL_MS).unref();
  return () => clearInterval(timer);
}

/** Creates the directory again if it is missing. Returns false if another user has taken its name meanwhile. */
export function restorePrivateDirectory(directory: string): boolean {
  if (lstatSync(directory, { throwIfNoEntry: false }) === undefined)
    mkdirSync(directory, { mode: 0o700 });
  return isPrivate(directory);
}

/** Returns whether only this user can enter the directory. Returns false also if it does not exist or cannot be reached. */
export function isPrivate(directory: string): boolean {
  const uid = process.getuid?.();
  try {
    const stats = lstatSync(directory);
    return (
      stats.isDirectory() &&
      (uid === undefined || (stats.uid === uid && (stats.mode & 0o077) === 0))
    );
  } catch {
    return false;
  }
}
