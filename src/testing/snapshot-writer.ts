/** Writes the files of a snapshot into a directory, so that no broker starts from an incomplete one. */
import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { CLUSTER_METADATA_TOPIC_NAME } from '../base/internal-topics.ts';
import { NamesByCase } from '../broker/core/controller/topics/case-collisions.ts';
import { META_PROPERTIES_FILE } from '../broker/storage/meta-properties.ts';
import { MANIFEST_FILE, type SavedFile } from './snapshot-manifest.ts';

const GITIGNORE_FILE = '.gitignore';

/** Throws if the directory exists and is not empty. Any later failure leaves the directory empty. */
export async function writeSnapshot(directory: string, files: readonly SavedFile[]): Promise<void> {
  await mkdir(directory, { recursive: true });
  if ((await readdir(directory)).length > 0) {
    throw new Error(`${directory} is not empty: save the snapshot to a new or empty directory`);
  }
  // Most projects ignore *.log, but the log segments hold the records. With `wx`, only one of two concurrent saves proceeds.
  await writeFile(join(directory, GITIGNORE_FILE), '!*\n', { flag: 'wx' });
  try {
    checkCase(directory, files);
    for (const file of files.toSorted((a, b) => rankOf(a) - rankOf(b)))
      await writeWhole(directory, file);
  } catch (error) {
    const names = new Set([GITIGNORE_FILE, ...files.map(({ path }) => path.split('/')[0]!)]);
    await Promise.allSettled(
      [...names].map((name) => rm(join(directory, name), { recursive: true })),
    );
    throw error;
  }
}

/**
 * The order of the writes matters if the process is killed. Startup refuses a directory that has a metadata log but no
 * `meta.properties`, and the manifest shows that the directory is an incomplete snapshot.
 */
function rankOf({ path }: SavedFile): number {
  const names = path.split('/');
  if (names.at(-1) === MANIFEST_FILE) return 0;
  if (names.at(-2) === `${CLUSTER_METADATA_TOPIC_NAME}-0`) return 1;
  return names.at(-1) === META_PROPERTIES_FILE ? 3 : 2;
}

async function writeWhole(directory: string, file: SavedFile): Promise<void> {
  const target = join(directory, file.path);
  await mkdir(dirname(target), { recursive: true });
  await writeFile(target, file.content());
  const { size } = await stat(target);
  if (size === file.sizeBytes) return;
  throw new Error(
    `cannot save the snapshot: ${file.path} has ${size} bytes instead of ${file.sizeBytes}`,
  );
}

/** Throws if `directory` is on a case-insensitive file system and two partition names differ only in case. */
function checkCase(directory: string, files: readonly SavedFile[]): void {
  if (!existsSync(join(directory, GITIGNORE_FILE.toUpperCase()))) return;
  const names = new NamesByCase();
  for (const name of new Set(files.map(({ path }) => posix.dirname(path)))) {
    const other = names.findVariant(name);
    names.add(name);
    if (other === undefined) continue;
    throw new Error(
      `cannot save the snapshot: partitions ${other} and ${name} differ only in case, ` +
        `and ${directory} is on a case-insensitive file system`,
    );
  }
}
