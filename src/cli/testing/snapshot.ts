/** `odradek snapshot`: downloads the current data of a test broker into a local data directory. */
import { createWriteStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { UserError } from '../../base/user-error.ts';
import { makeEmptyDirectory } from '../../testing/empty-directory.ts';
import {
  MANIFEST_FILE,
  type SnapshotManifest,
  writeManifest,
} from '../../testing/snapshot-manifest.ts';
import { printJson, printLine } from '../output.ts';
import { request, requestJson, type TestingOptions } from './testing.ts';

/**
 * Matches a relative path without `.` or `..` segments. The server is not trusted: no file may be written outside the
 * directory.
 */
const PATH = /^(?!\.{1,2}(?:\/|$))[\w.-]+(?:\/(?!\.{1,2}(?:\/|$))[\w.-]+)*$/;

export async function saveSnapshot(directory: string, options: TestingOptions): Promise<void> {
  await makeEmptyDirectory(directory).catch((error: Error) => {
    throw new UserError(error.message);
  });
  const { id } = (await requestJson(options, 'POST', 'snapshots')) as { id: number };
  try {
    const contents = (await requestJson(options, 'GET', `snapshots/${id}`)) as SnapshotManifest;
    const { files } = contents;
    // Brokers of earlier releases do not list the manifest among the files.
    if (!files.some(({ path }) => path.endsWith(MANIFEST_FILE)))
      await writeManifest(directory, contents);
    for (const { path } of files) {
      if (!PATH.test(path))
        throw new UserError(`the snapshot contains an invalid file path: ${path}`);
      const content = await request(options, 'GET', `snapshots/${id}/files?path=${path}`);
      const target = join(directory, path);
      await mkdir(dirname(target), { recursive: true });
      await pipeline(Readable.from(content.body ?? []), createWriteStream(target));
    }
    const sizeBytes = files.reduce((sum, file) => sum + file.sizeBytes, 0);
    if (options.json === true) printJson({ directory, files: files.length, sizeBytes });
    else printLine(`saved ${files.length} files to ${directory}`);
  } finally {
    await requestJson(options, 'DELETE', `snapshots/${id}`);
  }
}
