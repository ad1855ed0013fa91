import { closeSync, fsyncSync, openSync } from 'node:fs';

/** Makes the creation, renaming and removal of a directory's files durable. Windows has no such call, and needs none. */
export function syncDirectory(path: string): void {
  if (process.platform === 'win32') return;
  const directory = openSync(path, 'r');
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}
