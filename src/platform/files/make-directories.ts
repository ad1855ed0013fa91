/**
 * Creates a directory and its parents, like `mkdir -p`. `mkdirSync` with `recursive` is not used, because in Node 20
 * and 22 it loops forever on a file system that returns ENOENT for every mkdir, such as `/proc`.
 */
import { existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { syncDirectory } from './sync-directory.ts';

/** Also fsyncs the parent of each new directory, so that a power loss cannot remove it with all that it holds. */
export function makeDurableDirectories(path: string): void {
  const missing: string[] = [];
  for (let it = resolve(path); !existsSync(it) && it !== dirname(it); it = dirname(it))
    missing.push(it);
  makeDirectories(path);
  for (const directory of missing) syncDirectory(dirname(directory));
}

export function makeDirectories(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const parent = dirname(path);
    if (code === 'ENOENT' && parent !== path && !isDirectory(parent)) {
      makeDirectories(parent);
      mkdirSync(path);
    } else if (!isDirectory(path)) {
      throw error;
    }
  }
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}
