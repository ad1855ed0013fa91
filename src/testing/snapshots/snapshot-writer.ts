/** Writes the files of a snapshot into a directory, so that no broker starts from an incomplete one. */
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { NamesByCase } from '../../base/collections/names-by-case.ts';
import { META_PROPERTIES_FILE } from '../../broker/storage/meta-properties.ts';
import { MANIFEST_FILE } from '../../broker/storage/saved-snapshot.ts';
import type { SavedFile } from './snapshot-manifest.ts';

const GITIGNORE_FILE = '.gitignore';
const TEMPORARY_FILE = `${META_PROPERTIES_FILE}.tmp`;

/** Throws if the directory exists and is not empty. Any later failure leaves the directory empty. */
export async function writeSnapshot(directory: string, files: readonly SavedFile[]): Promise<void> {
  await mkdir(directory, { recursive: true });
  if ((await readdir(directory)).length > 0) {
    throw new Error(`${directory} is not empty: save the snapshot to a new or empty directory`);
  }
  // Only one of two concurrent saves gets past this write.
  await writeGitignore(directory);
  try {
    checkCase(directory, files);
    for (const file of files.toSorted((a, b) => rankOf(a) - rankOf(b))) {
      const { dir, base } = posix.parse(file.path);
      if (base !== GITIGNORE_FILE) await writeWhole(directory, file);
      // The directory of a cluster's broker can be copied on its own.
      if (base === MANIFEST_FILE && dir !== '') await writeGitignore(join(directory, dir));
    }
  } catch (error) {
    const names = new Set([
      GITIGNORE_FILE,
      TEMPORARY_FILE,
      ...files.map(({ path }) => path.split('/')[0]!),
    ]);
    await Promise.allSettled(
      [...names].map((name) => rm(join(directory, name), { recursive: true })),
    );
    throw error;
  }
}

/** Most projects ignore *.log, but the log segments hold the records. */
function writeGitignore(directory: string): Promise<void> {
  return writeFile(join(directory, GITIGNORE_FILE), '!*\n', { flag: 'wx' });
}

/** If the process is killed, a manifest without `meta.properties` tells startup that the snapshot is incomplete. */
function rankOf({ path }: SavedFile): number {
  const name = posix.basename(path);
  if (name === MANIFEST_FILE) return 0;
  return name === META_PROPERTIES_FILE ? 2 : 1;
}

async function writeWhole(directory: string, file: SavedFile): Promise<void> {
  const target = join(directory, file.path);
  const isAtomic = posix.basename(file.path) === META_PROPERTIES_FILE;
  const written = isAtomic ? join(directory, TEMPORARY_FILE) : target;
  await mkdir(dirname(target), { recursive: true });
  await writeFile(written, file.content());
  const { size } = await stat(written);
  if (size !== file.sizeBytes) {
    throw new Error(
      `cannot save the snapshot: ${file.path} has ${size} bytes instead of ${file.sizeBytes}`,
    );
  }
  if (isAtomic) await rename(written, target);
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
