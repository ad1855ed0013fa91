/**
 * Detects an incomplete copy of a test broker's saved snapshot, by its manifest. Records would otherwise be lost silently:
 * a broker treats a truncated log as the result of a crash, and an empty metadata log as a new cluster.
 */
import { CLUSTER_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import { orElse } from '../../base/or-else.ts';
import { storedText } from '../../base/text/decode-text.ts';
import type { Disk } from '../log/disk.ts';
import { META_PROPERTIES_FILE } from './meta-properties.ts';

/** The first file that is written; `meta.properties` is the last. Snapshots without a manifest are loaded unchecked. */
export const MANIFEST_FILE = 'odradek-snapshot.json';
/**
 * Matches the files that hold records. The manifest lists only these: git may change the line endings of text files, and
 * the remaining files can be rebuilt.
 */
export const RECORD_FILE: RegExp = /\.(log|checkpoint)$/;

/** A file of a snapshot. `path` is relative to the data directory, with `/` as the separator. */
export type SnapshotFile = { readonly path: string; readonly sizeBytes: number };

/** Returns an error message if the directory is what an interrupted save of a snapshot has left, or null. */
export function describeIncompleteSnapshot(disk: Disk, logDir: string): string | null {
  const has = (name: string): boolean => disk.exists(`${logDir}/${name}`);
  if (!has(MANIFEST_FILE) || has(META_PROPERTIES_FILE)) return null;
  return (
    `${logDir} has no ${META_PROPERTIES_FILE}: the snapshot is incomplete. ` +
    'Save it again, or restore the file from a backup if a broker has run in this directory'
  );
}

/** Finds a file that is missing or shorter than it was saved. `problem` continues a sentence that starts with its path. */
export function findShortFile(
  disk: Disk,
  logDir: string,
  saved: readonly SnapshotFile[] = listedFiles(disk, logDir),
): { readonly path: string; readonly problem: string } | null {
  if (saved.length === 0) return null;
  const filesIn = (folder: string): SnapshotFile[] =>
    disk.exists(`${logDir}/${folder}`) ? listFiles(disk, logDir, folder) : [];
  const savedBytes = new Map(saved.map(({ path, sizeBytes }) => [path, sizeBytes]));
  // If the metadata log has grown, a broker has run in this directory since the save, and the manifest no longer applies.
  const hasRun = filesIn(`${CLUSTER_METADATA_TOPIC_NAME}-0`).some(
    ({ path, sizeBytes }) => RECORD_FILE.test(path) && sizeBytes > (savedBytes.get(path) ?? -1),
  );
  if (hasRun) return null;
  // Other folders, such as lost+found, may be unreadable.
  const names = new Set(saved.map(({ path }) => path.split('/')[0]));
  const present = disk
    .list(logDir)
    .filter(({ name }) => names.has(name))
    .flatMap(({ name, isDirectory, sizeBytes }) =>
      isDirectory ? filesIn(name) : [{ path: name, sizeBytes }],
    );
  const presentBytes = new Map(present.map((it) => [it.path, it.sizeBytes]));
  for (const { path, sizeBytes } of saved) {
    const leftBytes = presentBytes.get(path) ?? 0;
    if (leftBytes >= sizeBytes) continue;
    const remedy = `Save it again, or delete ${MANIFEST_FILE} to use what is left`;
    return {
      path,
      problem: `has ${leftBytes} of its ${sizeBytes} bytes: the snapshot is incomplete. ${remedy}`,
    };
  }
  return null;
}

/** Lists the files below a folder of a data directory. */
export function listFiles(disk: Disk, logDir: string, folder: string = ''): SnapshotFile[] {
  return disk.list(folder === '' ? logDir : `${logDir}/${folder}`).flatMap((entry) => {
    const path = folder === '' ? entry.name : `${folder}/${entry.name}`;
    return entry.isDirectory
      ? listFiles(disk, logDir, path)
      : [{ path, sizeBytes: entry.sizeBytes }];
  });
}

/** A broker needs no manifest, so a corrupt one lists nothing. */
function listedFiles(disk: Disk, logDir: string): SnapshotFile[] {
  const path = `${logDir}/${MANIFEST_FILE}`;
  if (!disk.exists(path)) return [];
  return orElse(() => [...JSON.parse(storedText(disk.readFile(path)!)).files], []);
}
