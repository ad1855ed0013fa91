/** The files that were copied into a container or written by its scripts. They exist only in memory. */
import { basename, dirname, join, resolve } from 'node:path/posix';
import type * as Tar from 'tar';
import { loadPackage } from '../../base/load-package.ts';
import { decodeUtf8OrLatin1 } from '../../base/text/decode-text.ts';
import { UserError } from '../../base/user-error.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import { FILES_BYTES_MAX } from '../../interpreter/limits.ts';
import type { Mode } from '../../interpreter/machine.ts';
import { MissingFileError } from '../errors.ts';
import type { ContainerFiles, Mount } from './container-files.ts';

const BLOCK_BYTES = 512;

/** Files have no owners here, so the permission of any user counts. */
export function modeFrom(bits: number): Mode {
  return bits & 0o111 ? 'executable' : 'plain';
}

export class MemoryFiles implements ContainerFiles {
  readonly mounts: readonly Mount[] = [];
  /** The directories that exist even if no file is in them, such as the working directory. */
  readonly directories: Set<string> = new Set();
  private readonly modeByPath: Map<string, Mode> = new Map();
  private readonly chunksByPath: Map<string, Buffer[]> = new Map();
  private readonly sizeByPath: Map<string, number> = new Map();
  private sizeBytes: number = 0;

  get paths(): string[] {
    return [...this.chunksByPath.keys()];
  }

  has(path: string): boolean {
    return this.chunksByPath.has(path);
  }

  hasDirectory(path: string): boolean {
    const prefix = `${path}/`;
    const isBelow = (it: string): boolean => it.startsWith(prefix);
    return [...this.directories].some((it) => isBelow(`${it}/`)) || this.paths.some(isBelow);
  }

  modeOf(path: string): Mode {
    return this.modeByPath.get(path) ?? this.originalModeOf(path);
  }

  /** Returns the mode of a file that neither an archive nor a script has set. */
  protected originalModeOf(_path: string): Mode {
    return 'plain';
  }

  setMode(path: string, mode: Mode): void {
    this.modeByPath.set(path, mode);
  }

  /** Returns whether the path is in a directory of the host. Unlike a volume, that never gets files from the image. */
  isOnHost(_path: string): boolean {
    return false;
  }

  /** Returns whether a mount hides whatever the image has at the path. */
  isMounted(_path: string): boolean {
    return false;
  }

  /** Returns whether a mount is below the path. Docker creates such a directory, even if the mount's source is missing. */
  hasMountBelow(_path: string): boolean {
    return false;
  }

  isWritable(): boolean {
    return true;
  }

  list(directory: string): string[] {
    return this.paths.filter((it) => dirname(it) === directory).map((it) => basename(it));
  }

  read(path: string): Buffer {
    const chunks = this.chunksByPath.get(path);
    if (chunks !== undefined) return Buffer.concat(chunks);
    throw new MissingFileError(path);
  }

  /** Returns the size of a file that is in memory. */
  sizeOf(path: string): number | undefined {
    return this.sizeByPath.get(path);
  }

  readText(path: string): string {
    return decodeUtf8OrLatin1(this.read(path));
  }

  write(path: string, content: Buffer): void {
    this.remove(path);
    this.append(path, content);
  }

  remove(path: string): void {
    this.sizeBytes -= this.sizeOf(path) ?? 0;
    this.sizeByPath.delete(path);
    this.chunksByPath.delete(path);
  }

  append(path: string, content: Buffer): void {
    if (this.sizeBytes + content.length > FILES_BYTES_MAX)
      throw new RefusalError(`its files exceed ${FILES_BYTES_MAX / 2 ** 20} MiB`);
    this.sizeBytes += content.length;
    this.sizeByPath.set(path, (this.sizeOf(path) ?? 0) + content.length);
    if (!this.has(path)) this.chunksByPath.set(path, []);
    this.chunksByPath.get(path)!.push(content);
  }

  /** Adds the regular files of a tar archive, which may be compressed. */
  extract(directory: string, archive: Buffer): Promise<void> {
    const { Parser } = loadPackage('tar') as typeof Tar;
    return new Promise((succeed, reject) => {
      const parser = new Parser({ strict: true });
      parser.on('entry', (entry: Tar.ReadEntry) => {
        const path = resolve(join('/', directory, entry.path));
        if (entry.type === 'Directory') this.directories.add(path);
        if (!entry.type.endsWith('File')) entry.resume();
        else if (this.sizeBytes + entry.size > FILES_BYTES_MAX)
          parser.abort(new Error(`the files exceed ${FILES_BYTES_MAX / 2 ** 20} MiB`));
        else {
          this.write(path, Buffer.alloc(0));
          this.setMode(path, entry.mode === undefined ? 'executable' : modeFrom(entry.mode));
          entry.on('data', (chunk) => this.append(path, chunk));
        }
      });
      parser.on('error', ({ message }: Error) =>
        reject(new UserError(`cannot extract the archive: ${message}`)),
      );
      parser.on('end', succeed).end(archive);
    });
  }

  /** Returns a tar archive with one file. */
  pack(path: string): Buffer {
    const { Header } = loadPackage('tar') as typeof Tar;
    const content = this.read(path);
    const size = content.length;
    // The header and the two blocks that end an archive surround the content.
    const archive = Buffer.alloc((Math.ceil(size / BLOCK_BYTES) + 3) * BLOCK_BYTES);
    new Header({ path: basename(path), type: 'File', mode: 0o644, size }).encode(archive);
    content.copy(archive, BLOCK_BYTES);
    return archive;
  }
}
