/** Tells the configs, scripts and seed data in a directory of the host from the data of Kafka, ZooKeeper and Redpanda. */

import { type Dirent, readdirSync, statSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import { anyOf } from '../../base/text/any-of.ts';
import { isWithin } from '../../platform/files/path-containment.ts';
import { isBelow } from './kafka-data.ts';

/** A directory with one of these entries holds data, even if no service names it. */
const DATA_MARKER = /^(?:meta\.properties|version-2|pid\.lock|config_cache\.yaml)$/;
const NEVER_NEEDED = /^(?:\.git(?:keep|ignore)|lost\+found|kafka-logs.*)$/;
/** The files that the servers write into a data directory or a partition. */
const DATA_FILE = anyOf(
  /^\.|^(?:meta\.properties|myid|quorum-state|startup_log|config_cache\.yaml|(?:log|snapshot)\.[\da-f]+)$/,
  /(?:checkpoint|Epoch|index|\.(?:log|snapshot|lock|pid|metadata|tmp|deleted|cleaned|swap))$/,
);
const DATA_DIRECTORY = anyOf(
  /(?:^|-)\d+(?:\.\w+-(?:delete|future|stray))?$/,
  /^(?:\.|kafka|redpanda|remote-log|cloud_storage|crash_reports|datalake|debug-bundle|coprocessor)/,
);
const SERVER_FILE =
  /^(?:\.lock|\.kafka_cleanshutdown|myid|partition\.metadata|\d{20}\..*|.*checkpoint)$/;

/** A path in the container, and the host's path that is mounted there. */
export type BindMount = { readonly target: string; readonly source: string };

export type OtherEntry = BindMount & {
  /** Only a plain entry is safe to mount. A symbolic link, for example, is unmountable because it could lead to the data. */
  readonly kind: 'plain' | 'unmountable' | 'named like data';
};

/** Returns whether a mount's source is a single file that no server has written. */
export function isOtherFile(path: string): boolean {
  try {
    return statSync(path).isFile() && !DATA_FILE.test(basename(path));
  } catch {
    return false;
  }
}

/**
 * Returns the entries of a bind mount that may hold no data.
 *
 * @param directories The known data directories of the host.
 * @param covered The container's other mount points.
 * @param isSplit Whether a directory's own entries are wanted in its place.
 */
export function otherEntries(
  mount: BindMount,
  directories: readonly string[],
  covered: readonly string[],
  isSplit: (target: string) => boolean,
): OtherEntry[] {
  const isKnown = directories.some((it) => isWithin(it, mount.source));
  const entries = listing(mount.source);
  if (entries === null) return isKnown ? [] : [{ ...mount, kind: 'unmountable' }];
  const holdsData = isKnown || hasMarker(entries);
  return entries.flatMap((entry): OtherEntry | OtherEntry[] => {
    const { name } = entry;
    const [target, source] = [posix.join(mount.target, name), join(mount.source, name)];
    if (covered.includes(target)) return [];
    const isData = holdsData && (entry.isFile() ? DATA_FILE : DATA_DIRECTORY).test(name);
    if (isData || NEVER_NEEDED.test(name))
      return isOfServer(source, directories) ? [] : { target, source, kind: 'named like data' };
    // Node puts U+FFFD in place of the bytes of a name that are not UTF-8.
    if (name.includes('\ufffd') || !(entry.isFile() || entry.isDirectory()))
      return { target, source, kind: 'unmountable' };
    if (entry.isFile()) return { target, source, kind: 'plain' };
    const children = listing(source);
    // Docker cannot create a mount point inside a read-only mount.
    const isMixed =
      children === null ||
      hasMarker(children) ||
      directories.some((it) => isWithin(source, it)) ||
      covered.some((it) => isBelow(it, target)) ||
      isSplit(target);
    return isMixed
      ? otherEntries({ target, source }, directories, covered, isSplit)
      : { target, source, kind: 'plain' };
  });
}

/** Returns whether a server has certainly written an entry, which its name alone does not prove for `access.log` or `batch-1`. */
function isOfServer(path: string, directories: readonly string[]): boolean {
  const isServers = (name: string): boolean => DATA_MARKER.test(name) || SERVER_FILE.test(name);
  if (isServers(basename(path)) || directories.some((it) => isWithin(path, it))) return true;
  return listing(path)?.some(({ name }) => isServers(name)) ?? true;
}

function hasMarker(entries: readonly Dirent[]): boolean {
  return entries.some(({ name }) => DATA_MARKER.test(name));
}

/** Returns null for a directory that this user cannot read. */
function listing(directory: string): Dirent[] | null {
  try {
    return readdirSync(directory, { withFileTypes: true }).sort((a, b) =>
      a.name < b.name ? -1 : 1,
    );
  } catch (error) {
    return /^(?:ENOENT|ENOTDIR)$/.test((error as NodeJS.ErrnoException).code ?? '') ? [] : null;
  }
}
