/**
 * Tells a user's folders from partitions. A data directory may be a project's folder, in which names such as `2024-01` or
 * `release-0` look like those of partitions. Only the contents can tell, so a broker never renames, adopts or deletes a
 * folder that holds something, but no file of a log.
 *
 * Departure from Apache Kafka, which takes every folder with such a name for a partition.
 */
import { CLUSTER_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import type { FileInfo } from './disk.ts';
import { isPartitionFile } from './file-names.ts';

type Entry = Pick<FileInfo, 'name' | 'isDirectory'>;

/** Returns whether a broker has created this entry of a partition's directory. A broker creates no folders there. */
export function isBrokerEntry({ name, isDirectory }: Entry): boolean {
  return !isDirectory && isPartitionFile(name);
}

/**
 * Returns whether the folder `name` of a log directory is a user's, given its direct entries. An empty folder is not, and
 * neither is an empty volume, which has only `lost+found`. The name of the metadata log is reserved.
 */
export function isForeignFolder(name: string, entries: readonly Entry[]): boolean {
  if (name === `${CLUSTER_METADATA_TOPIC_NAME}-0` || entries.some(isBrokerEntry)) return false;
  return entries.some((it) => it.name !== 'lost+found');
}
