/** Provides a private temporary directory for the duration of a command. */

import { rmSync } from 'node:fs';
import { constants } from 'node:os';
import { createTemporaryDirectory } from '../platform/files/temporary-files.ts';
import { printNote } from './output.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Runs `work` with a new directory, and deletes it afterwards. A signal also deletes it, and then ends the process with
 * the exit code that a shell reports for that signal.
 */
export async function withTemporaryDirectory<Result>(
  work: (directory: string) => Promise<Result>,
): Promise<Result> {
  const directory = createTemporaryDirectory();
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  const exit = (signal: (typeof SIGNALS)[number]): void =>
    process.exit(128 + constants.signals[signal]);
  // The work still has its files open then. Windows may keep the name of a deleted file until it is closed.
  const removeAtExit = (): void => {
    try {
      remove();
    } catch (error) {
      printNote(`odradek: cannot delete a temporary directory: ${(error as Error).message}`);
    }
  };
  process.once('exit', removeAtExit);
  for (const signal of SIGNALS) process.once(signal, exit);
  try {
    return await work(directory);
  } finally {
    for (const signal of SIGNALS) process.off(signal, exit);
    process.off('exit', removeAtExit);
    remove();
  }
}
