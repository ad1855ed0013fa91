/**
 * The data directories of a local cluster: `broker-1`, `broker-2`, … below one directory. All directories are created
 * before any broker starts, so their number gives the cluster's size at the next startup. No directory is created for a
 * cluster that cannot start.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ReadOnlyDisk } from '../broker/runtime/disk/read-only-disk.ts';
import { META_PROPERTIES_FILE } from '../broker/storage/meta-properties.ts';
import { readMetaProperties, StorageError } from '../broker/storage/storage-format.ts';
import { makeDirectories } from '../platform/files/make-directories.ts';
import { directoryError } from '../platform/start-errors.ts';

export type ClusterDirectories = {
  /** The id of the existing cluster, or null for a new one. */
  readonly clusterId: string | null;
  readonly dataDirs: readonly string[];
};

/**
 * Inspects `dataDir` without creating anything. Throws if it belongs to a single broker, or to a cluster of another
 * size.
 */
export function findClusterDirectories(
  dataDir: string,
  brokers: number,
  firstNodeId: number = 1,
): ClusterDirectories {
  try {
    return readClusterDirectories(dataDir, brokers, firstNodeId);
  } catch (error) {
    throw directoryError('log.dirs', [dataDir], error);
  }
}

function readClusterDirectories(
  dataDir: string,
  brokers: number,
  firstNodeId: number,
): ClusterDirectories {
  const dataDirs = Array.from({ length: brokers }, (_, at) =>
    join(dataDir, `broker-${firstNodeId + at}`),
  );
  if (existsSync(join(dataDir, META_PROPERTIES_FILE))) {
    throw new StorageError(
      `${dataDir} is the data directory of a single broker: choose another directory for a cluster`,
    );
  }
  const names = existsSync(dataDir) ? readdirSync(dataDir) : [];
  const found = names.filter((name) => /^broker-(?:0|[1-9]\d*)$/.test(name)).length;
  if (found > 0 && found !== brokers) {
    throw new StorageError(`${dataDir} belongs to a cluster of ${found} brokers, not ${brokers}`);
  }
  const storedFirstNodeId = names.includes('broker-0') ? 0 : 1;
  if (found > 0 && storedFirstNodeId !== firstNodeId) {
    throw new StorageError(`${dataDir} belongs to a cluster with node.id=${storedFirstNodeId}`);
  }
  return { clusterId: findClusterId(dataDirs), dataDirs };
}

export function makeClusterDirectories({ dataDirs }: ClusterDirectories): void {
  for (const directory of dataDirs) {
    try {
      makeDirectories(directory);
    } catch (error) {
      throw directoryError('log.dirs', [directory], error);
    }
  }
}

function findClusterId(dataDirs: readonly string[]): string | null {
  const disk = new ReadOnlyDisk();
  for (const directory of dataDirs) {
    const properties = readMetaProperties(disk, directory);
    if (properties !== null) return properties.clusterId;
  }
  return null;
}
