/**
 * The manifest of a saved snapshot, which detects incomplete copies. Without it, records would be lost silently: a
 * broker treats a truncated log as the result of a crash, and an empty metadata log as a new cluster.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SnapshotPeriod } from '../base/data-age.ts';
import { CLUSTER_METADATA_TOPIC_NAME } from '../base/internal-topics.ts';
import { decodeText } from '../base/text/decode-text.ts';
import { SNAPSHOT_MANIFEST_FILE } from '../broker/storage/meta-properties.ts';

/** A file of a snapshot. `path` is relative to the data directory, with `/` as the separator. */
export type SnapshotFile = { readonly path: string; readonly sizeBytes: number };

export type SavedFile = SnapshotFile & {
  readonly content: () => Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
};

/**
 * The timing of a snapshot. `takenAtMs` is when it was taken, by its broker's clock. `standstills` are the time ranges
 * between taking and restoring earlier snapshots of the same data, which do not count towards retention.
 */
export type SnapshotAge = {
  readonly takenAtMs: number;
  readonly standstills: readonly SnapshotPeriod[];
};

export type SnapshotManifest = Partial<SnapshotAge> & { readonly files: readonly SnapshotFile[] };

/**
 * The timing that is assumed for a data directory without a snapshot manifest. When a broker starts from such a
 * directory, retention treats all its data as new.
 */
export const UNKNOWN_AGE: SnapshotAge = { takenAtMs: 0, standstills: [] };
/** The name of the manifest. Snapshots from earlier releases have none, and are loaded unchecked. */
export const MANIFEST_FILE: string = SNAPSHOT_MANIFEST_FILE;
/**
 * Matches the files that hold records. Only these files are checked against the manifest: git may change the line
 * endings of text files, and the remaining files can be rebuilt.
 */
const RECORDS = /\.(log|checkpoint)$/;
const METADATA_RECORDS = new RegExp(`^${CLUSTER_METADATA_TOPIC_NAME}-0/.*${RECORDS.source}`);

/** Returns the manifest as a file. `files` lists all other files of the snapshot. */
export function manifestFile({ files, ...age }: SnapshotManifest): SavedFile {
  const contents = { ...age, files: files.filter(({ path }) => RECORDS.test(path)) };
  const bytes = Buffer.from(`${JSON.stringify(contents, null, 2)}\n`);
  return { path: MANIFEST_FILE, sizeBytes: bytes.length, content: () => [bytes] };
}

/** Throws if a file is missing or shorter than the manifest says. `present` lists the files that exist now. */
export function checkManifest(
  directory: string,
  saved: readonly SnapshotFile[],
  present: readonly SnapshotFile[],
): void {
  const savedBytes = new Map(saved.map(({ path, sizeBytes }) => [path, sizeBytes]));
  // If the metadata log has grown, a broker has run in this directory since the save, and the manifest no longer
  // applies.
  const hasRun = present.some(({ path, sizeBytes }) => {
    return METADATA_RECORDS.test(path) && sizeBytes > (savedBytes.get(path) ?? -1);
  });
  if (hasRun) return;
  const presentBytes = new Map(present.map(({ path, sizeBytes }) => [path, sizeBytes]));
  for (const { path, sizeBytes } of saved) {
    const leftBytes = presentBytes.get(path) ?? 0;
    if (leftBytes >= sizeBytes) continue;
    const lost = `${join(directory, path)} has ${leftBytes} of its ${sizeBytes} bytes`;
    throw new Error(`${lost}: the snapshot is incomplete`);
  }
}

/** Reads the manifest. Throws if it cannot be parsed. */
export async function readManifest(directory: string): Promise<SnapshotManifest> {
  const path = join(directory, MANIFEST_FILE);
  const text = decodeText(await readFile(path));
  try {
    const contents = JSON.parse(text) as SnapshotManifest;
    return { ...contents, files: [...contents.files] };
  } catch {
    throw new Error(
      `${path} is corrupt: delete it to load the snapshot without an integrity check`,
    );
  }
}
