/** `odradek snapshot`: downloads the current data of a test broker into a local data directory. */
import { setMaxListeners } from 'node:events';
import { UserError } from '../../base/user-error.ts';
import { MANIFEST_FILE, type SnapshotFile } from '../../broker/storage/saved-snapshot.ts';
import {
  manifestFile,
  type SavedFile,
  type SnapshotManifest,
} from '../../testing/snapshot-manifest.ts';
import { writeSnapshot } from '../../testing/snapshot-writer.ts';
import { printJson, printLine } from '../output.ts';
import { onStopSignal } from '../start/signals.ts';
import type { TestingOptions } from './testing.ts';
import { request, requestAction, requestJson } from './testing-api.ts';

/**
 * Matches a relative path without `.` or `..` segments. The server is not trusted: no file may be written outside the
 * directory.
 */
const PATH = /^(?!\.{1,2}(?:\/|$))[\w.-]+(?:\/(?!\.{1,2}(?:\/|$))[\w.-]+)*$/;
/** After a failure, the broker may not respond any more. */
const CLEANUP_TIMEOUT_MS = 10_000;

/** A stop signal ends the process only after the partial files have been removed. A second one ends it at once. */
export async function saveSnapshot(directory: string, options: TestingOptions): Promise<void> {
  const interruption = new AbortController();
  // Windows cannot raise its other stop signals.
  let finalSignal: NodeJS.Signals = 'SIGTERM';
  const stopListening = onStopSignal((name) => {
    stopListening();
    interruption.abort(new Error(`interrupted by ${name}`));
    if (name === 'SIGINT') finalSignal = name;
  });
  const { signal } = interruption;
  // Each request adds a listener, which only garbage collection removes.
  setMaxListeners(Infinity, signal);
  try {
    await takeAndSave(directory, options, signal);
  } finally {
    stopListening();
    if (signal.aborted) process.kill(process.pid, finalSignal);
  }
}

async function takeAndSave(
  directory: string,
  { admin, json }: TestingOptions,
  signal: AbortSignal,
): Promise<void> {
  const creation = { method: 'POST', path: 'snapshots', signal };
  const { id } = await requestJson<{ id: number }>(admin, creation, 'id');
  const path = `snapshots/${id}`;
  const files = await download(admin, path, directory, signal).catch(async (error: unknown) => {
    const deletion = { method: 'DELETE', path, signal: AbortSignal.timeout(CLEANUP_TIMEOUT_MS) };
    // The download's error names the cause, so a failed deletion must not replace it.
    await requestAction(admin, deletion).catch(() => {});
    throw error;
  });
  const sizeBytes = files.reduce((sum, file) => sum + file.sizeBytes, 0);
  if (json === true) printJson({ directory, files: files.length, sizeBytes });
  else printLine(`saved ${files.length} files to ${directory}`);
  await requestAction(admin, { method: 'DELETE', path, signal });
}

async function download(
  admin: string,
  route: string,
  directory: string,
  signal: AbortSignal,
): Promise<readonly SnapshotFile[]> {
  const contents = await requestJson<SnapshotManifest>(admin, { path: route, signal }, 'files');
  const { files } = contents;
  const saved = files.map(({ path, sizeBytes }): SavedFile => {
    if (!PATH.test(path))
      throw new UserError(`the snapshot contains an invalid file path: ${path}`);
    return {
      path,
      sizeBytes,
      content: () => chunksOf(admin, `${route}/files?path=${path}`, signal),
    };
  });
  // Brokers of earlier releases do not list the manifest among the files.
  if (!files.some(({ path }) => path.endsWith(MANIFEST_FILE))) saved.push(manifestFile(contents));
  await writeSnapshot(directory, saved).catch((error: Error) => {
    throw new UserError(error.message);
  });
  return files;
}

async function* chunksOf(
  admin: string,
  path: string,
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  yield* (await request(admin, { path, signal })).chunks();
}
