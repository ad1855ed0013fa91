/** `odradek snapshot`: downloads the current data of a test broker into a local data directory. */
import { createWriteStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { UserError } from '../../base/user-error.ts';
import { makeEmptyDirectory } from '../../testing/empty-directory.ts';
import {
  MANIFEST_FILE,
  type SnapshotFile,
  type SnapshotManifest,
  writeManifest,
} from '../../testing/snapshot-manifest.ts';
import { printJson, printLine } from '../output.ts';
import type { TestingOptions } from './testing.ts';
import { request, requestAction, requestJson } from './testing-api.ts';

/**
 * Matches a relative path without `.` or `..` segments. The server is not trusted: no file may be written outside the
 * directory.
 */
const PATH = /^(?!\.{1,2}(?:\/|$))[\w.-]+(?:\/(?!\.{1,2}(?:\/|$))[\w.-]+)*$/;

export async function saveSnapshot(directory: string, options: TestingOptions): Promise<void> {
  await makeEmptyDirectory(directory).catch((error: Error) => {
    throw new UserError(error.message);
  });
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
  // Brokers of earlier releases do not list the manifest among the files.
  if (!files.some(({ path }) => path.endsWith(MANIFEST_FILE)))
    await writeManifest(directory, contents);
  for (const { path } of files) {
    if (!PATH.test(path))
      throw new UserError(`the snapshot contains an invalid file path: ${path}`);
    const content = await request(admin, { path: `${route}/files?path=${path}`, isSlow: true });
    const target = join(directory, path);
    await mkdir(dirname(target), { recursive: true });
    await pipeline(content.chunks(), createWriteStream(target));
  }
  return files;
}
