/** Decides which brokers belong to the project of the working directory. A broker belongs to the directory of its startup. */
import { existsSync, realpathSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

type Started = { readonly directory: string };

const REPOSITORY_MARKS = ['.git', '.hg', '.jj', '.svn'];
const BUILD_FILES = [
  ...['package.json', 'pom.xml', 'settings.gradle', 'settings.gradle.kts', 'build.sbt'],
  ...['go.mod', 'pyproject.toml', 'Cargo.toml', 'Gemfile', 'composer.json', 'mix.exs'],
];

/**
 * Returns `start` and its ancestors up to the project's root, nearest first. The root is that of the repository, or
 * without one the nearest directory with a build file. The home directory, the temporary directory and the root of the
 * file system hold many projects, so they count only as `start` itself.
 */
export function projectDirectories(start: string): string[] {
  const shared = [homedir(), tmpdir()].filter(existsSync).flatMap(realPathsOf).map(directoryKey);
  const isShared = (it: string): boolean => shared.includes(directoryKey(it)) || dirname(it) === it;
  if (isShared(start)) return [start];
  const directories: string[] = [];
  for (let at = start; !isShared(at); at = dirname(at)) directories.push(at);
  for (const marks of [REPOSITORY_MARKS, BUILD_FILES]) {
    const root = directories.findIndex((it) => marks.some((mark) => existsSync(join(it, mark))));
    if (root >= 0) return directories.slice(0, root + 1);
  }
  return directories;
}

/** Only the native function expands a short name of Windows, such as `RUNNER~1`, but it fails on some RAM disks. */
function realPathsOf(directory: string): string[] {
  try {
    return [realpathSync(directory), realpathSync.native(directory)];
  } catch {
    return [realpathSync(directory)];
  }
}

/** Returns those of `brokers` that were started in the nearest directory of this project in which one of `all` was. */
export function ofNearestDirectory<Broker extends Started>(
  brokers: readonly Broker[],
  all: readonly Started[] = brokers,
): Broker[] {
  if (brokers.length === 0) return [];
  const nearest = projectDirectories(process.cwd())
    .map(directoryKey)
    .find((it) => all.some(({ directory }) => directoryKey(directory) === it));
  return brokers.filter(({ directory }) => directoryKey(directory) === nearest);
}

/** Windows reports the working directory as it was typed, so VS Code's terminal has `c:` where others have `C:`. */
export function directoryKey(directory: string): string {
  return process.platform === 'win32' ? directory.toLowerCase() : directory;
}
