/** Loads the directory of `odradek start --from`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import {
  ClusterSnapshot,
  findClusterSnapshot,
  memberDirectory,
} from '../../testing/cluster/cluster-snapshot.ts';
import { type MemorySnapshot, readSnapshot } from '../../testing/snapshots/snapshot.ts';

export type LoadedSnapshot =
  | { readonly broker: MemorySnapshot; readonly cluster?: undefined }
  | { readonly broker?: undefined; readonly cluster: ClusterSnapshot };

/** Reads the snapshot of a broker or a cluster into memory. `brokers` is the value of `--brokers`, which must match. */
export async function loadSnapshot(
  directory: string,
  brokers: number | undefined,
): Promise<LoadedSnapshot> {
  const isCluster = brokers !== undefined || existsSync(join(directory, memberDirectory(1)));
  const reading = isCluster ? findClusterSnapshot(directory) : readSnapshot(directory);
  const snapshot = await reading.catch((error: Error) => {
    throw new UserError(`--from: ${error.message}`);
  });
  if (!(snapshot instanceof ClusterSnapshot)) return { broker: snapshot };
  const { brokerCount } = snapshot;
  if ((brokers ?? brokerCount) === brokerCount) return { cluster: snapshot };
  throw new UserError(
    `--from: ${directory} contains ${brokerCount} brokers, but --brokers is ${brokers}`,
  );
}
