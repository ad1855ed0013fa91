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

/** Returns whether a mount's source is a single file that no server has written. */
export function isOtherFile(path: string): boolean {
  try {
    return statSync(path).isFile() && !DATA_FILE.test(basename(path));
  } catch {
    return false;
  }
}

/**
 * Returns each entry of `source` that holds no data, by its path below `target`. Its path on the host is null if it cannot be
 * mounted safely, as a symbolic link, which could lead to the data.
 *
 * @param directories The known data directories of the host.
 * @param covered The container's other mount points.
 */
export function otherEntries(
  target: string,
  source: string,
  directories: readonly string[],
  covered: readonly string[],
): [string, string | null][] {
  const isKnown = directories.some((it) => isWithin(it, source));
  const entries = listing(source);
  if (entries === null) return isKnown ? [] : [[target, null]];
  const holdsData = isKnown || hasMarker(entries);
  return entries.flatMap((entry): [string, string | null][] => {
    const [inner, path] = [posix.join(target, entry.name), join(source, entry.name)];
    const isData = holdsData && (entry.isFile() ? DATA_FILE : DATA_DIRECTORY).test(entry.name);
    if (isData || NEVER_NEEDED.test(entry.name) || covered.includes(inner)) return [];
    if (!entry.isDirectory()) return [[inner, entry.isFile() ? path : null]];
    const children = listing(path);
    // Docker cannot create a mount point inside a read-only mount.
    const isMixed =
      children === null ||
      hasMarker(children) ||
      directories.some((it) => isWithin(path, it)) ||
      covered.some((it) => isBelow(it, inner));
    return isMixed ? otherEntries(inner, path, directories, covered) : [[inner, path]];
  });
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
