/**
 * An object store in a directory, where each key is a path, as with the plug-in's FileSystemStorage.
 *
 * One read and one change run at a time. Node's thread pool has four threads and also serves the log directories, so a
 * network file system that hangs must not be able to occupy all of them.
 */
import { randomUUID } from 'node:crypto';
import {
  access,
  constants,
  mkdir,
  open,
  readFile,
  rename,
  rm,
  rmdir,
  stat,
} from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { isWithin } from '../../../platform/files/path-containment.ts';
import { SerialQueue } from '../../../platform/serial-queue.ts';
import type { ByteRange } from '../../core/tiering/object-layout.ts';
import { type Content, partsOf, type StoreBackend, StoreError } from './store-backend.ts';

const PART_BYTES = 4 * 1024 * 1024;

export class DirectoryBackend implements StoreBackend {
  private readonly root: string;
  private readonly createsRoot: boolean;
  private readonly signal: AbortSignal;
  private readonly reads: SerialQueue = new SerialQueue();
  private readonly changes: SerialQueue = new SerialQueue();

  constructor(root: string, createsRoot: boolean, signal: AbortSignal) {
    this.root = resolve(root);
    this.createsRoot = createsRoot;
    this.signal = signal;
  }

  async check(): Promise<void> {
    if (this.createsRoot) await this.createRoot();
    if (!(await stat(this.root)).isDirectory())
      throw new StoreError(`${this.root} is not a directory`, false);
    await access(this.root, constants.W_OK);
  }

  get(key: string, range: ByteRange | null, target?: Buffer): Promise<Buffer> {
    return this.reads.run(async () => {
      const file = await open(this.pathOf(key));
      try {
        if (range === null) return await file.readFile();
        const bytes = target ?? Buffer.allocUnsafe(range.size);
        const { bytesRead } = await file.read(bytes, 0, range.size, range.position);
        return bytes.subarray(0, bytesRead);
      } finally {
        await file.close();
      }
    });
  }

  find(key: string): Promise<Buffer | null> {
    return this.reads.run(async () => {
      try {
        return await readFile(this.pathOf(key));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
        await stat(this.root);
        return null;
      }
    });
  }

  put(key: string, content: Content): Promise<void> {
    return this.changes.run(async () => {
      const path = this.pathOf(key);
      await this.write(path, partsOf(content, PART_BYTES));
      await this.flushParents(path);
    });
  }

  /** It runs among the reads, because an upload can take minutes. */
  replace(key: string, content: Buffer): Promise<void> {
    return this.reads.run(async () => {
      const path = this.pathOf(key);
      const temporary = `${path}.${randomUUID()}.tmp`;
      try {
        await this.write(temporary, [content]);
        await rename(temporary, path);
      } catch (error) {
        await rm(temporary, { force: true }).catch(() => {});
        throw error;
      }
      await this.flushParents(path);
    });
  }

  delete(key: string): Promise<void> {
    return this.changes.run(async () => {
      const path = this.pathOf(key);
      await stat(this.root);
      await rm(path, { force: true });
      // This fails for a directory that still has objects.
      for (const directory of this.parentsOf(path)) await rmdir(directory).catch(() => {});
    });
  }

  /** A power loss would otherwise remove a new root with all the objects that were fsynced in it. */
  private async createRoot(): Promise<void> {
    const first = await mkdir(this.root, { recursive: true }).catch(ignoreExisting);
    if (typeof first !== 'string') return;
    for (let path = this.root; path.length >= first.length; path = dirname(path))
      await flushDirectory(dirname(path));
  }

  private async write(
    path: string,
    parts: AsyncIterable<Buffer> | Iterable<Buffer>,
  ): Promise<void> {
    // A missing root is an unmounted volume, and must not be created again on the disk below it.
    await stat(this.root);
    await mkdir(dirname(path), { recursive: true });
    const file = await open(path, 'w');
    try {
      for await (const part of parts) await file.writeFile(part, { signal: this.signal });
      await file.datasync();
    } finally {
      await file.close();
    }
  }

  private async flushParents(path: string): Promise<void> {
    for (const directory of [...this.parentsOf(path), this.root]) await flushDirectory(directory);
  }

  /** A key comes from the metadata topic, which clients may be able to write. */
  private pathOf(key: string): string {
    this.signal.throwIfAborted();
    const path = resolve(this.root, key);
    if (path !== this.root && isWithin(this.root, path)) return path;
    throw new StoreError(`the key ${key} lies outside ${this.root}`, false);
  }

  /** Returns the directories between a file and the root, innermost first. */
  private parentsOf(path: string): string[] {
    const parent = dirname(path);
    return parent === this.root ? [] : [parent, ...this.parentsOf(parent)];
  }
}

function ignoreExisting(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EEXIST') throw error;
}

async function flushDirectory(path: string): Promise<void> {
  // Windows cannot fsync a directory.
  if (process.platform === 'win32') return;
  const directory = await open(path);
  await directory.sync().finally(() => directory.close());
}
