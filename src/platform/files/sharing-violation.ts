/** The errors with which Windows refuses to open, rename or remove a file that another program has open. */
import { existsSync } from 'node:fs';
import { nowMs } from '../real-time.ts';
import { sleep } from '../timers.ts';

/** How long startup retries after a sharing violation. An error that lasts longer is probably due to permissions. */
const RETRY_MS_MAX = 3000;
const RETRY_INTERVAL_MS = 20;

/**
 * Returns true if the error may be a Windows sharing violation. These also occur on a Windows volume that is mounted in
 * WSL or Docker Desktop.
 */
export function isSharingViolation(error: unknown): boolean {
  const { code } = error as { code?: string };
  return code === 'EPERM' || code === 'EACCES' || code === 'EBUSY';
}

/**
 * Whether an open failed because another program has opened the file without sharing it. EPERM for a file that does not
 * exist means that its removal is pending, and `DeferringDisk` then creates the file under a spare name.
 */
export function isOpenRefused(error: unknown): boolean {
  const { code, path } = error as NodeJS.ErrnoException;
  return code === 'EBUSY' || (code === 'EPERM' && path !== undefined && existsSync(path));
}

/**
 * Retries an action, for a limited time, while a rename or unlink in it fails with a sharing violation. It is for
 * startup, which can wait.
 */
export async function retrySharingViolations<Result>(
  action: () => Result | Promise<Result>,
): Promise<Result> {
  const deadlineMs = nowMs() + RETRY_MS_MAX;
  for (;;) {
    try {
      return await action();
    } catch (error) {
      const { code, syscall } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
      // EACCES and a refused mkdir nearly always mean missing permissions, which should fail startup at once.
      const isTransient = (code === 'EPERM' || code === 'EBUSY') && syscall !== 'mkdir';
      if (!isTransient || nowMs() >= deadlineMs) throw error;
    }
    await sleep(RETRY_INTERVAL_MS);
  }
}
