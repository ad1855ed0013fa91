/** `odradek snapshot`: downloads the current data of a test broker into a local data directory. */
import { UserError } from '../../base/user-error.ts';
import {
  MANIFEST_FILE,
  manifestFile,
  type SavedFile,
  type SnapshotFile,
  type SnapshotManifest,
} from '../../testing/snapshot-manifest.ts';
import { writeSnapshot } from '../../testing/snapshot-writer.ts';
import { printJson, printLine } from '../output.ts';
import type { TestingOptions } from './testing.ts';
import { request, requestAction, requestJson } from './testing-api.ts';

/**
 * Matches a relative path without `.` or `..` segments. The server is not trusted: no file may be written outside the
 * directory.
 */
const PATH = /^(?!\.{1,2}(?:\/|$))[\w.-]+(?:\/(?!\.{1,2}(?:\/|$))[\w.-]+)*$/;

export async function saveSnapshot(directory: string, options: TestingOptions): Promise<void> {
  const { admin } = options;
  const creation = { method: 'POST', path: 'snapshots', isSlow: true };
  const { id } = await requestJson<{ id: number }>(admin, creation, 'id');
  const route = `snapshots/${id}`;
  const deletion = { method: 'DELETE', path: route, isSlow: true };
  const files = await download(admin, route, directory).catch(async (error: unknown) => {
    // The download's error names the cause, so a failed deletion must not replace it.
    await requestAction(admin, deletion).catch(() => {});
    throw error;
  });
  const sizeBytes = files.reduce((sum, file) => sum + file.sizeBytes, 0);
  if (options.json === true) printJson({ directory, files: files.length, sizeBytes });
  else printLine(`saved ${files.length} files to ${directory}`);
  await requestAction(admin, deletion);
}

async function download(
  admin: string,
  route: string,
  directory: string,
): Promise<readonly SnapshotFile[]> {
  const contents = await requestJson<SnapshotManifest>(admin, { path: route }, 'files');
  const { files } = contents;
  const saved = files.map(({ path, sizeBytes }): SavedFile => {
    if (!PATH.test(path))
      throw new UserError(`the snapshot contains an invalid file path: ${path}`);
    return { path, sizeBytes, content: () => chunksOf(admin, `${route}/files?path=${path}`) };
  });
  // Brokers of earlier releases do not list the manifest among the files.
  if (!files.some(({ path }) => path.endsWith(MANIFEST_FILE))) saved.push(manifestFile(contents));
  await writeSnapshot(directory, saved).catch((error: Error) => {
    throw new UserError(error.message);
  });
  return files;
}

async function* chunksOf(admin: string, path: string): AsyncIterable<Uint8Array> {
  yield* (await request(admin, { path, isSlow: true })).chunks();
}
