/** Finds a container's data directory among the volumes of the replaced images, and reads what it already holds. */
import { dirname, join } from 'node:path/posix';
import { parseProperties } from '../../base/text/properties.ts';
import { UserError } from '../../base/user-error.ts';
import { META_PROPERTIES_FILE } from '../../broker/storage/meta-properties.ts';
import type { ContainerFiles, Warn } from './container-files.ts';

/**
 * The cluster id that is used if no environment variable sets one. It is a constant, so that all nodes get the same id.
 * The apache/kafka image has such a default too.
 */
export const DEFAULT_CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';

const DATA_DIR = '/var/lib/kafka/data';
const APACHE_DIR = '/tmp/kraft-combined-logs';
const BITNAMI_DIR = '/bitnami/kafka/data';
/** The data directory for each mount point, in the order of preference. */
const DATA_DIR_BY_VOLUME: ReadonlyMap<string, string> = new Map([
  [APACHE_DIR, APACHE_DIR],
  [BITNAMI_DIR, BITNAMI_DIR],
  ['/bitnami/kafka', BITNAMI_DIR],
  [DATA_DIR, DATA_DIR],
  ['/bitnami', BITNAMI_DIR],
  // wurstmeister/kafka appends the host name, which changes with each container.
  ['/kafka', '/kafka/kafka-logs'],
  ['/tmp/kafka-logs', '/tmp/kafka-logs'],
  ['/var/lib/redpanda/data', '/var/lib/redpanda/data'],
  // The image's own volume hides the subdirectory `data`.
  ['/var/lib/kafka', '/var/lib/kafka/kafka-logs'],
]);
/** If one of these directories holds data, the broker uses it or fails, instead of starting empty elsewhere. */
const BINDING_DIRS: readonly string[] = [APACHE_DIR, BITNAMI_DIR, DATA_DIR];

/** Returns the `meta.properties` of the first formatted directory, or null if all are new. */
export function readStoredIds(
  logDirs: readonly string[],
  files: ContainerFiles,
): ReadonlyMap<string, string> | null {
  const formatted = logDirs.find((it) => files.list(it).includes(META_PROPERTIES_FILE));
  if (formatted === undefined) return null;
  return parseProperties(files.readText(join(formatted, META_PROPERTIES_FILE)));
}

/** Replaces every config that names a directory for records or metadata, if the container forces one. */
export function forceLogDir(properties: Map<string, string>, files: ContainerFiles): void {
  if (files.forcedLogDir === undefined) return;
  const given = ['log.dir', 'metadata.log.dir'].filter((key) => properties.has(key));
  for (const key of ['log.dirs', ...given]) properties.set(key, files.forcedLogDir);
}

/** Returns the directory that holds data. If there is none, returns the first usable one on a mounted volume. */
export function findDataDir(files: ContainerFiles): string {
  const used = BINDING_DIRS.find((it) => readStoredIds([it], files) !== null);
  if (used !== undefined) return used;
  const usable = mountedVolumes(files)
    .map((volume) => DATA_DIR_BY_VOLUME.get(volume)!)
    .filter((it) => findObstacle(it, files) === null);
  return usable.find((it) => readStoredIds([it], files) !== null) ?? usable[0] ?? DATA_DIR;
}

/**
 * Warns about each data volume that holds none of the broker's directories, and about other data on one that does. If
 * the data is on none of the user's volumes, it adds the config with which the broker keeps reporting that.
 */
export function warnOfUnusedVolumes(
  properties: Map<string, string>,
  logDirs: readonly string[],
  files: ContainerFiles,
  warn: Warn,
): void {
  if (files.forcedLogDir !== undefined) return;
  const volumes = mountedVolumes(files);
  const holds = (volume: string, logDir: string): boolean =>
    isBelow(logDir, volume) && (volumes.includes(DATA_DIR) || !isBelow(logDir, DATA_DIR));
  const isKept = files.mounts.some(
    ({ path, isAnonymous }) => !isAnonymous && logDirs.some((logDir) => holds(path, logDir)),
  );
  const inUse = logDirs.join(', ');
  for (const volume of volumes) {
    const dataDir = DATA_DIR_BY_VOLUME.get(volume)!;
    if (!logDirs.some((logDir) => holds(volume, logDir))) {
      const advice = adviceFor(dataDir, files);
      const message = `the volume at ${volume} is not used: the data is in ${inUse}. ${advice}`;
      warn(message);
      if (!isKept)
        properties.set(
          'odradek.advice.volume',
          `removing the container loses all topics, because ${message}`,
        );
      continue;
    }
    for (const other of findSuffixedDirs(dataDir, files)) {
      if (logDirs.some((logDir) => isBelow(logDir, other))) continue;
      const advice = adviceFor(other, files);
      warn(`the data in ${other} is not opened: the broker uses ${inUse}. ${advice}`);
    }
  }
}

/** Returns the directories beside `dataDir` that have its name and a suffix, such as a host name, and may hold data. */
function findSuffixedDirs(dataDir: string, files: ContainerFiles): string[] {
  const parent = dirname(dataDir);
  const mayHoldData = (path: string): boolean =>
    tryList(path, files)?.includes(META_PROPERTIES_FILE) ?? true;
  return (tryList(parent, files) ?? [])
    .map((name) => join(parent, name))
    .filter((it) => it.startsWith(`${dataDir}-`) && mayHoldData(it));
}

/** Returns the names in a directory, none for a regular file, or null if the directory cannot be read. */
function tryList(path: string, files: ContainerFiles): readonly string[] | null {
  try {
    return files.list(path);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return (error.cause as { code?: string } | undefined)?.code === 'ENOTDIR' ? [] : null;
  }
}

/** The broker does not use `dataDir`, so an unreadable file in it must not fail startup. */
function adviceFor(dataDir: string, files: ContainerFiles): string {
  try {
    return findObstacle(dataDir, files) ?? `To use it, set KAFKA_LOG_DIRS=${dataDir}`;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return `The container cannot inspect it: ${error.message}`;
  }
}

/** Returns the mount points of the data volumes that the user has mounted. */
function mountedVolumes(files: ContainerFiles): string[] {
  const own = files.mounts.filter(({ path, isAnonymous }) => {
    if (path !== '/kafka') return path !== DATA_DIR || !isAnonymous;
    if (!files.isWritable(path)) return true;
    // Users of other images mount their scripts there.
    const isOfImage = (name: string): boolean =>
      name === 'bin' && tryList('/kafka/bin', files)?.includes('kafka-topics.sh') === true;
    const names = files.list(path).filter((it) => it !== 'lost+found' && !isOfImage(it));
    return names.length === 0 || names.some((it) => it.startsWith('kafka-logs'));
  });
  return [...DATA_DIR_BY_VOLUME.keys()].filter((volume) => own.some(({ path }) => path === volume));
}

/** Returns why the broker cannot use a directory, or null if it can. */
function findObstacle(dataDir: string, files: ContainerFiles): string | null {
  if (!files.isWritable(dataDir)) {
    return `The container's user cannot write to ${dataDir}: give it to user 1000, or run the container as its owner`;
  }
  if (files.list(dataDir).includes('redpanda')) return "It holds data in Redpanda's format";
  const isOfZookeeper = readStoredIds([dataDir], files)?.get('version') === '0';
  return isOfZookeeper ? 'It holds the data of a broker whose metadata is in ZooKeeper' : null;
}

function isBelow(path: string, directory: string): boolean {
  return `${path}/`.startsWith(`${directory}/`);
}
