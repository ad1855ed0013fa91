/** A snapshot as the files that `Snapshot.save` would write, for clients that download it. */
import { ClusterSnapshot, memberDirectory } from '../cluster/cluster-snapshot.ts';
import type { MemorySnapshot } from '../snapshot.ts';
import {
  MANIFEST_FILE,
  manifestText,
  type SnapshotAge,
  type SnapshotFile,
} from '../snapshot-manifest.ts';
import type { Snapshot } from '../snapshot-type.ts';

type DownloadFile = SnapshotFile & { content(): Iterable<Buffer> };

export type SnapshotDownload = SnapshotAge & { readonly files: readonly DownloadFile[] };

export function snapshotDownload(snapshot: Snapshot): SnapshotDownload {
  if (!(snapshot instanceof ClusterSnapshot)) {
    const single = snapshot as MemorySnapshot;
    return { ...single.age, files: filesOf(single, '') };
  }
  const { nodeIds } = snapshot;
  const files = nodeIds.flatMap((id) => filesOf(snapshot.of(id), `${memberDirectory(id)}/`));
  return { ...snapshot.firstBroker.age, files };
}

function filesOf(snapshot: MemorySnapshot, prefix: string): DownloadFile[] {
  const files = snapshot.files();
  const manifest = Buffer.from(manifestText({ ...snapshot.age, files }));
  return [
    // The manifest comes first, so that an interrupted download is detected as incomplete.
    { path: `${prefix}${MANIFEST_FILE}`, sizeBytes: manifest.length, content: () => [manifest] },
    ...files.map((file) => ({
      path: `${prefix}${file.path}`,
      sizeBytes: file.sizeBytes,
      content: () => snapshot.contentOf(file),
    })),
  ];
}
