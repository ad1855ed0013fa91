/** A service's files. A mounted file of the host is read on first use, and every change stays in memory. */
import { existsSync, readdirSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { RefusalError } from '../../interpreter/errors.ts';
import { FILES_BYTES_MAX } from '../../interpreter/limits.ts';
import type { Mode } from '../../interpreter/machine.ts';
import { MemoryFiles, modeFrom } from '../image/memory-files.ts';
import type { ComposeMount } from './file/service.ts';

const LISTED_FILES_MAX = 50_000;
/** The directories that a listing does not enter. Their files can still be read by name. */
const UNLISTED = /^(?:\.git|\.?venv|node_modules|odradek-.*data)$/;

/** What services have changed in their mounts, by the volume or the host's path that each file stands for. */
export class SharedFiles {
  readonly readers: Map<string, () => Buffer> = new Map();
  readonly modes: Map<string, Mode> = new Map();
}

export class MountedFiles extends MemoryFiles {
  /** The mounted files that have been read. */
  readonly readPaths: Set<string> = new Set();
  hasChangedHostMount: boolean = false;
  private readonly mountByTarget: ReadonlyMap<string, ComposeMount>;
  /** The mounts, with the innermost first. */
  private readonly sources: readonly (readonly [string, ComposeMount])[];
  private readonly removed: Set<string> = new Set();
  private readonly shared: SharedFiles;
  private listing: string[] | undefined;

  constructor(mounts: ReadonlyMap<string, ComposeMount>, shared: SharedFiles = new SharedFiles()) {
    super();
    this.shared = shared;
    this.mountByTarget = new Map(mounts);
    this.sources = [...mounts].sort(([a], [b]) => b.length - a.length);
  }

  override get paths(): string[] {
    this.listing ??= this.listMounts();
    return [
      ...new Set([
        ...super.paths,
        ...[...this.listing, ...this.listShared()].filter((it) => !this.removed.has(it)),
      ]),
    ];
  }

  override has(path: string): boolean {
    return super.has(path) || this.findReader(path) !== null;
  }

  /** A listing omits some directories, and does not show what has appeared since. */
  override hasDirectory(path: string): boolean {
    const isOnHost = this.findOnHost(path)?.stats.isDirectory() === true;
    return (isOnHost && !this.removed.has(`${path}/.`)) || super.hasDirectory(path);
  }

  override modeOf(path: string): Mode {
    return this.shared.modes.get(this.sharedKeyOf(path)) ?? super.modeOf(path);
  }

  protected override originalModeOf(path: string): Mode {
    const mount = this.findMount(path)?.[1];
    if (mount !== undefined && 'content' in mount)
      return mount.isExecutable ? 'executable' : 'plain';
    // Docker Desktop shows every file of Windows as executable.
    if (process.platform === 'win32') return 'executable';
    return modeFrom(this.findOnHost(path)?.stats.mode ?? 0);
  }

  override setMode(path: string, mode: Mode): void {
    const key = this.sharedKeyOf(path);
    if (key === '') super.setMode(path, mode);
    else this.shared.modes.set(key, mode);
  }

  override read(path: string): Buffer {
    return this.findReader(path)?.() ?? super.read(path);
  }

  override write(path: string, content: Buffer): void {
    this.removed.add(path);
    super.write(path, content);
  }

  override append(path: string, content: Buffer): void {
    if (this.findReader(path) !== null) this.write(path, this.read(path));
    super.append(path, content);
    this.hasChangedHostMount ||= this.isOnHost(path);
    const key = this.sharedKeyOf(path);
    if (key !== '') this.shared.readers.set(key, () => super.read(path));
  }

  override remove(path: string): void {
    this.removed.add(path);
    this.shared.readers.delete(this.sharedKeyOf(path));
    super.remove(path);
  }

  override isOnHost(path: string): boolean {
    return 'path' in (this.findMount(path)?.[1] ?? {});
  }

  override isMounted(path: string): boolean {
    return this.findMount(path) !== undefined;
  }

  override hasMountBelow(path: string): boolean {
    return this.sources.some(([target]) => target.startsWith(`${path}/`));
  }

  /** Returns the host's path for a path in a bind mount, if nothing is there. */
  findMissingSource(path: string): string | null {
    if (this.has(path) || !this.isOnHost(path)) return null;
    const source = this.sharedKeyOf(path);
    return existsSync(source) ? null : source;
  }

  private findMount(path: string): readonly [string, ComposeMount] | undefined {
    for (let end = path.length; end > 0; end = path.lastIndexOf('/', end - 1)) {
      const target = path.slice(0, end);
      const mount = this.mountByTarget.get(target);
      if (mount !== undefined) return [target, mount];
    }
    return undefined;
  }

  /** Returns an empty text for a file that no other service can mount. */
  private sharedKeyOf(path: string): string {
    const [target = '', mount] = this.findMount(path) ?? [];
    const source =
      mount === undefined || 'content' in mount ? '' : 'path' in mount ? mount.path : mount.volume;
    // `join` would drop the name of the entry that stands for a directory.
    return (
      source && join(source, path.slice(target.length)) + (path.endsWith('/.') ? `${sep}.` : '')
    );
  }

  private findReader(path: string): (() => Buffer) | null {
    const [target, mount] = this.findMount(path) ?? [];
    if (mount === undefined || this.removed.has(path) || super.has(path)) return null;
    const written = this.shared.readers.get(this.sharedKeyOf(path));
    if (written !== undefined) return written;
    if ('content' in mount) return path === target ? () => Buffer.from(mount.content) : null;
    const found = this.findOnHost(path);
    if (!found?.stats.isFile()) return null;
    return () => {
      if (found.stats.size > FILES_BYTES_MAX)
        throw new RefusalError(`its file ${path} exceeds ${FILES_BYTES_MAX / 2 ** 20} MiB`);
      this.readPaths.add(path);
      return readFileSync(found.hostPath);
    };
  }

  /** As in a container, neither `..` nor a symbolic link leads to the host's files outside the mount. */
  private findOnHost(path: string): { hostPath: string; stats: Stats } | null {
    const [target = '', mount] = this.findMount(path) ?? [];
    if (mount === undefined || !('path' in mount)) return null;
    try {
      const root = realpathSync.native(mount.path);
      const hostPath = realpathSync.native(join(root, path.slice(target.length)));
      return (hostPath + sep).startsWith(join(root, sep))
        ? { hostPath, stats: statSync(hostPath) }
        : null;
    } catch {
      return null;
    }
  }

  /** Lists the volumes, which exist even if they are empty, and what other services have written into the mounts. */
  private listShared(): string[] {
    return this.sources.flatMap(([target, mount]) => {
      const root = this.sharedKeyOf(target);
      const keys =
        root === ''
          ? []
          : [...this.shared.readers.keys()].filter((it) => it.startsWith(root + sep));
      return [
        ...('volume' in mount ? [`${target}/.`] : []),
        ...keys.map((it) => target + it.slice(root.length).replaceAll(sep, '/')),
      ];
    });
  }

  private listMounts(): string[] {
    const paths: string[] = [];
    const visit = (path: string): void => {
      const found = this.findOnHost(path);
      if (found?.stats.isDirectory()) {
        paths.push(`${path}/.`);
        for (const it of listedEntries(found.hostPath)) visit(posix.join(path, it));
      } else if (this.has(path)) paths.push(path);
      if (paths.length > LISTED_FILES_MAX)
        throw new RefusalError(`it mounts more than ${LISTED_FILES_MAX} files`);
    };
    for (const [target] of this.sources) visit(target);
    return paths;
  }
}

/** A data directory that a real broker has left counts as empty. Often only root can read it. */
function listedEntries(directory: string): string[] {
  try {
    const names = readdirSync(directory);
    return names.includes('meta.properties') ? [] : names.filter((it) => !UNLISTED.test(it));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') return [];
    throw error;
  }
}
