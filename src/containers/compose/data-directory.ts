/** Where `odradek start --compose` keeps the data of a project. */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { basename, dirname, join, parse } from 'node:path';
import { createIgnoredDirectory } from '../../platform/files/git-ignore.ts';
import { realPathOf } from '../../platform/files/path-containment.ts';
import { isLink } from '../../platform/files/symbolic-links.ts';
import { cacheDirectory } from '../../platform/optional-package.ts';
import { parseZookeeperConnect } from '../image/server-list.ts';
import { dataDirNames } from '../stack/brokers/data-dir-names.ts';
import type { ComposeProject } from './file/project.ts';
import type { ComposeService } from './file/service.ts';
import { configText, peerListsOf } from './script-text.ts';
import { imageOf } from './service-image.ts';

const FOLDER = 'odradek-compose-data';

/** The files of one directory share a project name, but often describe different clusters. */
export function defaultDataDir({ directory, name, files }: ComposeProject): string {
  const variant = parse(files[0]!).name.replace(/^(?:docker-)?compose[-._]?/, '');
  return join(directory, FOLDER, [name || 'default', variant].filter(Boolean).join('.'));
}

/** Returns the symbolic link through which the default directory is reached, or null. A cloned project can contain one. */
export function findDefaultLink(project: ComposeProject): string | null {
  const dataDir = defaultDataDir(project);
  return [dirname(dataDir), dataDir].find(isLink) ?? null;
}

/** Returns where the set-up stamps are written if they must not follow a link to `dataDir`. */
export function cachedStampDir(dataDir: string, environment: NodeJS.ProcessEnv): string {
  const name = createHash('sha256').update(realPathOf(dataDir)).digest('hex').slice(0, 16);
  return join(cacheDirectory(environment), 'set-up-stamps', name);
}

export function createDataDir(dataDir: string): void {
  if (basename(dirname(dataDir)) === FOLDER) createIgnoredDirectory(dirname(dataDir));
  mkdirSync(dataDir, { recursive: true });
}

/** Returns the directory of each single broker and each cluster of the project. `--data-dir` may hold other brokers' too. */
export function brokerDataDirs(dataDir: string, { services, inactive }: ComposeProject): string[] {
  const entries = existsSync(dataDir) ? readdirSync(dataDir, { withFileTypes: true }) : [];
  const all = [...services, ...inactive];
  const chroots = all.filter((it) => imageOf(it)?.kind === 'kafka').flatMap(chrootsOf);
  const names = all.flatMap(({ name }) => dataDirNames(name, chroots));
  return entries
    .filter((it) => (it.isDirectory() || it.isSymbolicLink()) && names.includes(it.name))
    .map(({ name }) => join(dataDir, name));
}

/** Returns the ZooKeeper chroots that a broker names in its variables, its command or its properties files. */
function chrootsOf(service: ComposeService): string[] {
  const variables = [...service.environment].filter(([name]) => name.endsWith('ZOOKEEPER_CONNECT'));
  const assignments = configText(service).matchAll(/ZOOKEEPER_CONNECT=["']?([^\s"';]+)/g);
  const lists = [...variables, ...assignments].map(([, value]) => value!);
  return [...lists, ...peerListsOf(service)].map((it) => parseZookeeperConnect(it).chroot);
}
