/** Saves a snapshot that a broker in another process holds. */
import { UserError } from '../../base/user-error.ts';
import type { SnapshotFile } from '../../broker/storage/saved-snapshot.ts';
import type { SavedFile } from '../snapshots/snapshot-manifest.ts';
import { writeSnapshot } from '../snapshots/snapshot-writer.ts';
import type { TestingClient } from './testing-client.ts';

/**
 * Matches a relative path without `.` or `..` segments. The server is not trusted: no file may be written outside the
 * directory.
 */
const PATH = /^(?!\.{1,2}(?:\/|$))[\w.-]+(?:\/(?!\.{1,2}(?:\/|$))[\w.-]+)*$/;

/** Resolves to the files that it has written. Every failure is a `UserError`. */
export async function downloadSnapshot(
  api: TestingClient,
  id: number,
  directory: string,
  signal?: AbortSignal,
): Promise<readonly SnapshotFile[]> {
  const { files } = await api.call('GET /testing/snapshots/:id', { id, signal });
  const saved = files.map(({ path, sizeBytes }): SavedFile => {
    if (!PATH.test(path))
      throw new UserError(`the snapshot contains an invalid file path: ${path}`);
    return {
      path,
      sizeBytes,
      content: () =>
        api.download('GET /testing/snapshots/:id/files', { id, query: { path }, signal }),
    };
  });
  await writeSnapshot(directory, saved).catch((error: Error) => {
    throw error instanceof UserError ? error : new UserError(error.message);
  });
  return files;
}
