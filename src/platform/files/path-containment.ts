/** Compares paths as the operating system resolves them. */
import { readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { orElse } from '../../base/or-else.ts';

/** The limit of Linux, beyond which the path cannot be opened anyway. */
const LINKS_MAX = 40;

/** Returns whether `path` is `directory` or lies below it. It compares the text of the paths, and follows no link. */
export function isWithin(directory: string, path: string): boolean {
  const rest = relative(directory, path);
  return rest !== '..' && !rest.startsWith(`..${sep}`) && !isAbsolute(rest);
}

/** Returns the absolute path, without links, of the file that opening `path` would read or create. */
export function realPathOf(path: string, linksLeft: number = LINKS_MAX): string {
  try {
    return realpathSync.native(path);
  } catch {
    const parent = dirname(path);
    if (parent === path) return resolve(path);
    const directory = realPathOf(parent, linksLeft);
    const missing = join(directory, basename(path));
    const target = linksLeft > 0 ? orElse(() => readlinkSync(missing), null) : null;
    if (target === null) return missing;
    // `join` would remove a `..` before the links in front of it are resolved.
    return realPathOf(isAbsolute(target) ? target : directory + sep + target, linksLeft - 1);
  }
}
