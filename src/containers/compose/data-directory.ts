/** Where `odradek start --compose` keeps the data of a project. */

import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { basename, dirname, join, parse } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import { createIgnoredDirectory } from '../../platform/files/git-ignore.ts';
import { isLink } from '../../platform/files/symbolic-links.ts';
import { pathWord } from '../../platform/process/shell-word.ts';
import { isNamedAfter } from '../stack/brokers/data-dir-names.ts';
import type { ComposeProject } from './file/project.ts';

const FOLDER = 'odradek-compose-data';

/**
 * The files of one directory share a project name, but often describe different clusters.
 *
 * @throws {UserError} If the path leads through a symbolic link, behind which the stack would write and delete files.
 */
export function defaultDataDir({ directory, name, files }: ComposeProject): string {
  const variant = parse(files[0]!).name.replace(/^(?:docker-)?compose[-._]?/, '');
  const dataDir = join(directory, FOLDER, [name || 'default', variant].filter(Boolean).join('.'));
  const link = [dirname(dataDir), dataDir].find(isLink);
  if (link === undefined) return dataDir;
  throw new UserError(
    `${link} is a symbolic link: remove it, or add --data-dir ${pathWord(dataDir)} to keep the stack's data behind it`,
  );
}

export function createDataDir(dataDir: string): void {
  if (basename(dirname(dataDir)) === FOLDER) createIgnoredDirectory(dirname(dataDir));
  mkdirSync(dataDir, { recursive: true });
}

/** Returns the directory of each single broker and each cluster of the project. `--data-dir` may hold other brokers' too. */
export function brokerDataDirs(dataDir: string, { services, inactive }: ComposeProject): string[] {
  const entries = existsSync(dataDir) ? readdirSync(dataDir, { withFileTypes: true }) : [];
  return entries
    .filter(
      (it) =>
        (it.isDirectory() || it.isSymbolicLink()) &&
        [...services, ...inactive].some(({ name }) => isNamedAfter(it.name, name)),
    )
    .map(({ name }) => join(dataDir, name));
}
