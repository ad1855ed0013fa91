/** Writes and reads the manifest of a saved snapshot: its timing, and the sizes that `findShortFile` checks. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SnapshotPeriod } from '../../base/data-age.ts';
import { storedText } from '../../base/text/decode-text.ts';
import type { LateWritesByLog } from '../../broker/log/state/skipped-time.ts';
import {
  MANIFEST_FILE,
  RECORD_FILE,
  type SnapshotFile,
} from '../../broker/storage/saved-snapshot.ts';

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
  /** The records that clients wrote after the test had skipped time. */
  readonly lateWrites?: LateWritesByLog;
};

export type SnapshotManifest = Partial<SnapshotAge> & { readonly files: readonly SnapshotFile[] };

/**
 * The timing that is assumed for a data directory without a snapshot manifest. When a broker starts from such a
 * directory, retention treats all its data as new.
 */
export const UNKNOWN_AGE: SnapshotAge = { takenAtMs: 0, standstills: [] };

/** Returns the manifest as a file. `files` lists all other files of the snapshot. */
export function manifestFile({ files, ...age }: SnapshotManifest): SavedFile {
  const contents = { ...age, files: files.filter(({ path }) => RECORD_FILE.test(path)) };
  const bytes = Buffer.from(`${JSON.stringify(contents, null, 2)}\n`);
  return { path: MANIFEST_FILE, sizeBytes: bytes.length, content: () => [bytes] };
}

/** Reads the manifest. Throws if it cannot be parsed. */
export async function readManifest(directory: string): Promise<SnapshotManifest> {
  const path = join(directory, MANIFEST_FILE);
  const text = storedText(await readFile(path));
  try {
    const contents = JSON.parse(text) as SnapshotManifest;
    return { ...contents, files: [...contents.files] };
  } catch {
    throw new Error(
      `${path} is corrupt: delete it to load the snapshot without an integrity check`,
    );
  }
}
