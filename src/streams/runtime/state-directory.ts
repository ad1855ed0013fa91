/** The files of the storage engine on disk: `tasks/TASK/manifest` and `tasks/TASK/ID.run`. */

import {
  closeSync,
  existsSync,
  fdatasyncSync,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmdirSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { storedText } from '../../base/text/decode-text.ts';
import { makeDirectories } from '../../platform/files/make-directories.ts';
import { withoutLink } from '../../platform/files/symbolic-links.ts';
import { syncDirectory } from '../../platform/files/sync-directory.ts';
import { StreamsError } from '../core/errors.ts';
import type { Folder, Medium, StoredFile } from '../core/storage/medium.ts';

const MANIFEST = 'manifest';
const LMDB_FILE = 'data.mdb';

export class StateDirectory implements Medium {
  readonly isDurable = true;
  private readonly path: string;
  private readonly folderByTask: Map<string, TaskFolder> = new Map();

  constructor(path: string) {
    this.path = path;
    guarded(() => makeDirectories(join(path, 'tasks')));
  }

  /**
   * Passes the directory's LMDB file, if it has one, to `consume`, and then deletes it. If `consume` returns false, the
   * file is renamed instead.
   */
  takeLmdbFile(consume: (file: StoredFile) => boolean): void {
    const path = join(this.path, LMDB_FILE);
    if (!existsSync(path)) return;
    const file = guarded(() => new DiskFile(path, 'r', new Set()));
    let isConsumed: boolean;
    try {
      isConsumed = consume(file);
    } finally {
      file.close();
    }
    guarded(() => {
      // The files that replace it must be durable first.
      for (const it of [join(this.path, 'tasks'), this.path]) syncDirectory(it);
      rmSync(join(this.path, 'lock.mdb'), { force: true });
      if (isConsumed) rmSync(path);
      else renameSync(path, `${path}.damaged`);
    });
  }

  taskIds(): string[] {
    const entries = guarded(() => readdirSync(join(this.path, 'tasks'), { withFileTypes: true }));
    return entries.filter((it) => it.isDirectory()).map((it) => it.name);
  }

  open(taskId: string): TaskFolder {
    const folder =
      this.folderByTask.get(taskId) ?? new TaskFolder(join(this.path, 'tasks', taskId));
    this.folderByTask.set(taskId, folder);
    return folder;
  }

  delete(taskId: string): void {
    const folder = this.open(taskId);
    this.folderByTask.delete(taskId);
    folder.close();
    guarded(() => folder.remove());
  }

  close(): void {
    for (const folder of this.folderByTask.values()) folder.close();
  }
}

class TaskFolder implements Folder {
  readonly path: string;
  private readonly openFiles: Set<DiskFile> = new Set();

  constructor(path: string) {
    this.path = path;
  }

  readManifest(): string | null {
    const path = join(this.path, MANIFEST);
    return existsSync(path) ? guarded(() => storedText(readFileSync(path))) : null;
  }

  writeManifest(text: string): void {
    const path = join(this.path, MANIFEST);
    guarded(() => {
      makeDirectories(this.path);
      writeFileSync(withoutLink(`${path}.new`), text, { flush: true });
      renameSync(`${path}.new`, path);
      // The caller removes the files that only the old manifest lists, which a power failure must not bring back.
      syncDirectory(this.path);
    });
  }

  create(id: number): StoredFile {
    return guarded(() => {
      makeDirectories(this.path);
      return new DiskFile(withoutLink(join(this.path, `${id}.run`)), 'w+', this.openFiles);
    });
  }

  openOnly(ids: readonly number[]): Map<number, StoredFile> {
    const files = new Map<number, StoredFile>();
    guarded(() => {
      const names = existsSync(this.path) ? readdirSync(this.path) : [];
      for (const name of names.filter((it) => /^\d+\.run$/.test(it))) {
        const [id, path] = [Number.parseInt(name, 10), join(this.path, name)];
        if (ids.includes(id)) files.set(id, new DiskFile(path, 'r', this.openFiles));
        else rmSync(path);
      }
    });
    return files;
  }

  /** Other files stay, and so does their folder: the state directory may be a project's, with a `tasks` folder of its own. */
  remove(): void {
    const { path } = this;
    if (!existsSync(withoutLink(path))) return;
    // Without the manifest, the files that a crash leaves behind count as unused.
    for (const name of [MANIFEST, `${MANIFEST}.new`]) rmSync(join(path, name), { force: true });
    this.openOnly([]);
    if (readdirSync(path).length === 0) rmdirSync(path);
  }

  close(): void {
    for (const file of this.openFiles) file.close();
  }
}

class DiskFile implements StoredFile {
  sizeBytes: number;
  private readonly path: string;
  private readonly openFiles: Set<DiskFile>;
  /** The file descriptor, or -1 after `close`, so that a late read fails instead of reading another file. */
  private descriptor: number;

  constructor(path: string, flags: 'r' | 'w+', openFiles: Set<DiskFile>) {
    this.path = path;
    this.descriptor = openSync(path, flags);
    this.sizeBytes = fstatSync(this.descriptor).size;
    this.openFiles = openFiles.add(this);
  }

  append(bytes: Buffer): void {
    for (let at = 0; at < bytes.length; ) {
      at += guarded(() =>
        writeSync(this.descriptor, bytes, at, bytes.length - at, this.sizeBytes + at),
      );
    }
    this.sizeBytes += bytes.length;
  }

  read(position: number, length: number, room?: Buffer): Buffer {
    const bytes = room !== undefined && length <= room.length ? room : Buffer.allocUnsafe(length);
    const count = guarded(() => readSync(this.descriptor, bytes, 0, length, position));
    // If the file has been truncated, the caller finds that the checksum does not match.
    return count === length ? bytes : bytes.fill(0, count, length);
  }

  sync(): void {
    guarded(() => fdatasyncSync(this.descriptor));
  }

  remove(): void {
    this.close();
    guarded(() => rmSync(this.path, { force: true }));
  }

  close(): void {
    if (this.openFiles.delete(this)) closeSync(this.descriptor);
    this.descriptor = -1;
  }
}

/**
 * Runs `action`, and wraps its error in a `StreamsError`. The current record did not cause a disk failure, so `onError`
 * must not skip the record.
 */
function guarded<Result>(action: () => Result): Result {
  try {
    return action();
  } catch (cause) {
    throw new StreamsError(`cannot use the state directory: ${messageOf(cause)}`, { cause });
  }
}
