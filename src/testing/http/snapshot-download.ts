/** A snapshot as the files that `Snapshot.save` would write, for clients that download it. */
import { ClusterSnapshot } from '../cluster/cluster-snapshot.ts';
import type { MemorySnapshot } from '../snapshots/snapshot.ts';
import type { SavedFile, SnapshotAge } from '../snapshots/snapshot-manifest.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';

export type SnapshotDownload = SnapshotAge & { readonly files: readonly SavedFile[] };

export function snapshotDownload(snapshot: Snapshot): SnapshotDownload {
  const own = snapshot as MemorySnapshot | ClusterSnapshot;
  const { age } = own instanceof ClusterSnapshot ? own.firstBroker : own;
  return { takenAtMs: age.takenAtMs, standstills: age.standstills, files: own.savedFiles() };
}
