/** Distinguishes the data directories that the user has named from the default one, which is Odradek's own. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { createIgnoredDirectory } from '../platform/files/git-ignore.ts';
import { isWithin } from '../platform/files/path-containment.ts';
import {
  DEFAULT_DATA_DIR,
  DIRECTORY_CONFIGS,
  type NodeOptions,
  userProperties,
} from './node-properties.ts';

/** Returns the absolute paths of the directories that the options and the user's configs name. */
export function namedDataDirs(options: NodeOptions): string[] {
  const given = userProperties(options);
  return [options.dataDir, ...DIRECTORY_CONFIGS.map((key) => given.get(key))]
    .flatMap((list) => list?.split(',') ?? [])
    .map((it) => resolve(it.trim()));
}

/** Creates the default data directory, which Git then ignores, if it is to hold one of `directories` and is not named. */
export function prepareDefaultDataDir(directories: readonly string[], options: NodeOptions): void {
  const path = resolve(DEFAULT_DATA_DIR);
  if (!directories.some((it) => isWithin(path, resolve(it))) || existsSync(path)) return;
  if (!namedDataDirs(options).some((it) => isWithin(path, it))) createIgnoredDirectory(path);
}
