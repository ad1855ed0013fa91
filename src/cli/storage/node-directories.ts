/** Finds the nodes in a directory that a command was given, which may be that of a local cluster. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ReadOnlyDisk } from '../../broker/runtime/disk/read-only-disk.ts';
import { hasNode } from '../../broker/runtime/offline/verify-directory.ts';
import { registeredBrokerIds } from '../../broker/storage/metadata-check.ts';
import { storedNodeIds } from '../../start/cluster-directories.ts';
import { BROKERS_MAX } from '../../start/cluster-size.ts';

/**
 * Returns the data directories directly below `path`, or none if `path` is a node's own. For a local cluster, the result
 * includes each `broker-N` that is empty, or missing although it is registered or below the highest id.
 */
export function nestedNodeDirectories(path: string): string[] {
  if (!existsSync(path) || !statSync(path).isDirectory() || hasNode(path)) return [];
  const names = new Set(readdirSync(path).filter((name) => hasNode(join(path, name))));
  if (names.size === 0) return [];
  const ids = storedNodeIds(path);
  for (const id of ids) names.add(`broker-${id}`);
  // Higher ids are not those of a local cluster, and need not be consecutive.
  const lastId = Math.max(...ids);
  if (lastId <= BROKERS_MAX) for (let id = 1; id < lastId; id++) names.add(`broker-${id}`);
  const disk = new ReadOnlyDisk();
  for (const id of ids.flatMap((it) => registeredBrokerIds(disk, join(path, `broker-${it}`))))
    if (id <= BROKERS_MAX) names.add(`broker-${id}`);
  return [...names]
    .sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
    .map((name) => join(path, name));
}
