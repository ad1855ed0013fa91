/** The temporary directories through which the commands of one user find each other. Only that user can access them. */

import { mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { UserError } from '../../base/user-error.ts';
import { isPrivate, TEMPORARY_VARIABLE } from '../../platform/files/temporary-files.ts';

type Purpose = 'detached' | 'brokers' | 'logs';

export function privatePath(purpose: Purpose): string {
  const uid = process.getuid?.();
  // The temporary directory of Windows is already private.
  return join(tmpdir(), uid === undefined ? `odradek-${purpose}` : `odradek-${purpose}-${uid}`);
}

/** Returns the directory, and creates it if necessary. Throws a `UserError` if it is unusable or not private. */
export function privateDirectory(purpose: Purpose): string {
  const directory = privatePath(purpose);
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw unusableError(directory, messageOf(error));
  }
  if (isPrivate(directory)) return directory;
  throw unusableError(directory, 'other users have access to it');
}

export function unusableError(directory: string, reason: string): UserError {
  return new UserError(
    `cannot keep track of detached brokers in ${directory}: ${reason}. Set ${TEMPORARY_VARIABLE} to another directory`,
  );
}
