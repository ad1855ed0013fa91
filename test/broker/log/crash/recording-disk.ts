/**
 * An in-memory disk that records every operation and the point at which it becomes durable. `crash-states.ts` derives
 * the possible crash states from that record.
 *
 * Flushes have POSIX semantics: flushing a file covers its bytes and size but not its name, and flushing a directory
 * covers its entries but not their content. `writeFileAtomic` performs the same steps as the real disk.
 */
import type {
  Disk,
  DiskCompletion,
  FileHandle,
  FileInfo,
} from '../../../../src/broker/log/disk.ts';

export type Inode = number;

export type DiskOperation =
  | {
      readonly kind: 'write';
      readonly target: Inode;
      readonly positionBytes: number;
      readonly bytes: Buffer;
    }
  | { readonly kind: 'truncate'; readonly target: Inode; readonly sizeBytes: number }
  | { readonly kind: 'link'; readonly target: Inode; readonly name: string; readonly inode: Inode }
  | {
      readonly kind: 'rename';
      readonly target: Inode;
      readonly from: string;
      readonly to: string;
      readonly inode: Inode;
    }
  | { readonly kind: 'unlink'; readonly target: Inode; readonly name: string }
  | { readonly kind: 'flush'; readonly target: Inode };

/** All files and directories by path; a directory has null for its bytes. */
export type Image = ReadonlyMap<string, Buffer | null>;

export type RecordingDiskOptions = {
  /** Whether writes complete asynchronously. */
  readonly writesLater?: boolean;
};

type InFlight = { readonly finish: () => DiskCompletion };

export const ROOT_INODE: Inode = 0;

export class RecordingDisk implements Disk {
  readonly openFilesMax = 100;
  readonly operations: DiskOperation[];
  /** For each operation, the operation count from which it survives a crash. */
  readonly durableFrom: number[];
  /** For each operation, the operation count at which its completion was reported to the process. */
  readonly doneFrom: number[];
  readonly directories: Map<Inode, Map<string, Inode>>;
  readonly contents: Map<Inode, Buffer>;
  /** The directories before the first operation. `firstContents` has the file contents at that point. */
  readonly firstDirectories: ReadonlyMap<Inode, ReadonlyMap<string, Inode>>;
  readonly firstContents: ReadonlyMap<Inode, Buffer>;
  /** While set no completion is delivered. */
  isHeld: boolean;
  private readonly options: RecordingDiskOptions;
  private readonly paths: Map<string, Inode>;
  private readonly handles: Map<FileHandle, Inode>;
  private inFlight: InFlight[];
  private lastInode: Inode;
  private lastHandle: FileHandle;

  constructor(image: Image, options: RecordingDiskOptions = {}) {
    this.operations = [];
    this.durableFrom = [];
    this.doneFrom = [];
    this.directories = new Map([[ROOT_INODE, new Map()]]);
    this.contents = new Map();
    this.isHeld = false;
    this.options = options;
    this.paths = new Map([['', ROOT_INODE]]);
    this.handles = new Map();
    this.inFlight = [];
    this.lastInode = ROOT_INODE;
    this.lastHandle = 0;
    for (const [path, bytes] of image) {
      const inode = ++this.lastInode;
      this.directoryOf(path).set(nameOf(path), inode);
      if (bytes === null) this.addDirectory(path, inode);
      else this.contents.set(inode, bytes);
    }
    this.firstContents = new Map(this.contents);
    this.firstDirectories = new Map(
      [...this.directories].map(([inode, names]) => [inode, new Map(names)]),
    );
  }

  /** Returns the disk's content as the running process sees it. */
  image(): Image {
    const entries = entriesOf(this.directories);
    return new Map(
      entries.map(({ path, inode }) => [path, inode === null ? null : this.contents.get(inode)!]),
    );
  }

  get openCount(): number {
    return this.handles.size;
  }

  /** Makes all operations so far durable, as the kernel does after an idle period. */
  sync(): void {
    this.durableFrom.fill(0);
  }

  /** Simulates a process crash. Writes in flight count as completed. */
  kill(): void {
    this.handles.clear();
    this.inFlight = [];
    this.doneFrom.forEach((from, i) => {
      if (from === Infinity) this.doneFrom[i] = this.operations.length;
    });
  }

  open(path: string, create: boolean): FileHandle {
    let inode = this.directoryOf(path).get(nameOf(path));
    if (inode === undefined) {
      if (!create) throw notFound(path);
      inode = this.create(path);
    }
    const handle = ++this.lastHandle;
    this.handles.set(handle, inode);
    return handle;
  }

  close(file: FileHandle): void {
    this.get(file);
    this.handles.delete(file);
  }

  sizeBytes(file: FileHandle): number {
    return this.contents.get(this.get(file))!.length;
  }

  write(
    file: FileHandle,
    positionBytes: number,
    buffers: readonly Uint8Array[],
    writeId: number,
  ): boolean {
    const bytes = Buffer.concat(buffers);
    const at = this.record({ kind: 'write', target: this.get(file), positionBytes, bytes });
    if (this.options.writesLater !== true) return true;
    this.doneFrom[at] = Infinity;
    this.later(() => {
      this.doneFrom[at] = this.operations.length;
      return { kind: 'written', writeId, error: null };
    });
    return false;
  }

  writeSync(file: FileHandle, positionBytes: number, buffer: Uint8Array): void {
    const bytes = Buffer.from(buffer);
    this.record({ kind: 'write', target: this.get(file), positionBytes, bytes });
  }

  readSync(file: FileHandle, positionBytes: number, target: Uint8Array): number {
    const bytes = this.contents.get(this.get(file))!;
    const sizeBytes = Math.max(0, Math.min(target.length, bytes.length - positionBytes));
    target.set(bytes.subarray(positionBytes, positionBytes + sizeBytes));
    return sizeBytes;
  }

  tryRead(file: FileHandle, positionBytes: number, target: Uint8Array): number | null {
    return this.options.writesLater === true ? null : this.readSync(file, positionBytes, target);
  }

  requestRead(file: FileHandle, positionBytes: number, target: Uint8Array, readId: number): void {
    this.later(() => {
      const sizeBytes = this.readSync(file, positionBytes, target);
      return { kind: 'read', readId, sizeBytes, error: null };
    });
  }

  requestFlush(file: FileHandle, flushId: number): void {
    this.requestFlushOf(this.get(file), flushId);
  }

  requestFlushDirectory(path: string, flushId: number): void {
    this.requestFlushOf(this.getDirectory(path), flushId);
  }

  flushSync(file: FileHandle): void {
    this.flush(this.get(file), this.operations.length);
  }

  flushDirectorySync(path: string): void {
    this.flush(this.getDirectory(path), this.operations.length);
  }

  truncate(file: FileHandle, sizeBytes: number): void {
    this.record({ kind: 'truncate', target: this.get(file), sizeBytes });
  }

  exists(path: string): boolean {
    if (this.paths.has(path)) return true;
    const directory = this.paths.get(parentOf(path));
    return directory !== undefined && this.directories.get(directory)!.has(nameOf(path));
  }

  makeDirectory(path: string): void {
    if (this.paths.has(path)) return;
    if (!this.paths.has(parentOf(path))) this.makeDirectory(parentOf(path));
    const target = this.paths.get(parentOf(path))!;
    const inode = ++this.lastInode;
    this.addDirectory(path, inode);
    this.record({ kind: 'link', target, name: nameOf(path), inode });
  }

  list(path: string): FileInfo[] {
    const names = [...this.directories.get(this.getDirectory(path))!];
    names.sort(([a], [b]) => (a < b ? -1 : 1));
    return names.map(([name, inode]) => {
      const content = this.contents.get(inode);
      const sizeBytes = content?.length ?? 0;
      return { name, isDirectory: content === undefined, sizeBytes, modifiedAtMs: -1 };
    });
  }

  rename(from: string, to: string): void {
    const target = this.getDirectory(parentOf(from));
    const inode = this.directories.get(target)!.get(nameOf(from));
    if (inode === undefined || parentOf(from) !== parentOf(to)) throw notFound(from);
    if (this.paths.delete(from)) this.paths.set(to, inode);
    this.record({ kind: 'rename', target, from: nameOf(from), to: nameOf(to), inode });
  }

  remove(path: string): void {
    const target = this.getDirectory(parentOf(path));
    if (!this.directories.get(target)!.has(nameOf(path))) throw notFound(path);
    this.record({ kind: 'unlink', target, name: nameOf(path) });
  }

  requestRemove(path: string, removeId: number): void {
    this.later(() => {
      if (this.exists(path)) this.remove(path);
      return { kind: 'removed', removeId, error: null };
    });
  }

  removeDirectory(path: string): void {
    const inode = this.getDirectory(path);
    if (this.directories.get(inode)!.size > 0) throw new Error(`ENOTEMPTY: ${path}`);
    this.paths.delete(path);
    const target = this.getDirectory(parentOf(path));
    this.record({ kind: 'unlink', target, name: nameOf(path) });
  }

  readFile(path: string): Buffer | null {
    const directory = this.paths.get(parentOf(path));
    const names = directory === undefined ? undefined : this.directories.get(directory);
    const inode = names?.get(nameOf(path));
    const content = inode === undefined ? undefined : this.contents.get(inode);
    return content === undefined ? null : Buffer.from(content);
  }

  writeFileAtomic(path: string, content: Uint8Array, durable: boolean): void {
    const temporary = `${path}.tmp`;
    if (this.exists(temporary)) this.remove(temporary);
    const inode = this.create(temporary);
    const bytes = Buffer.from(content);
    this.record({ kind: 'write', target: inode, positionBytes: 0, bytes });
    if (durable) this.flush(inode, this.operations.length);
    this.rename(temporary, path);
    if (durable) this.flushDirectorySync(parentOf(path));
  }

  totalSpaceBytes(_path: string): number {
    return -1;
  }

  usableSpaceBytes(_path: string): number {
    return -1;
  }

  takeCompletions(): readonly DiskCompletion[] {
    if (this.isHeld) return [];
    const taken = this.inFlight;
    this.inFlight = [];
    return taken.map(({ finish }) => finish());
  }

  protected later(finish: () => DiskCompletion): void {
    this.inFlight.push({ finish });
  }

  /** Starts a flush that covers only the operations made before this request. */
  protected requestFlushOf(inode: Inode, flushId: number): void {
    const end = this.operations.length;
    this.later(() => {
      this.flush(inode, end);
      return { kind: 'flushed', flushId, error: null };
    });
  }

  protected flush(inode: Inode, end: number): void {
    const at = this.record({ kind: 'flush', target: inode });
    for (let i = 0; i < end; i++) {
      if (this.operations[i]!.target === inode && this.durableFrom[i] === Infinity) {
        this.durableFrom[i] = at + 1;
      }
    }
  }

  private record(operation: DiskOperation): number {
    const { target } = operation;
    const names = this.directories.get(target);
    if (names === undefined) {
      this.contents.set(target, changeContent(this.contents.get(target)!, operation));
    } else {
      changeNames(names, operation);
    }
    this.operations.push(operation);
    this.durableFrom.push(operation.kind === 'flush' ? 0 : Infinity);
    this.doneFrom.push(this.operations.length);
    return this.operations.length - 1;
  }

  private create(path: string): Inode {
    const inode = ++this.lastInode;
    this.contents.set(inode, Buffer.alloc(0));
    const target = this.getDirectory(parentOf(path));
    this.record({ kind: 'link', target, name: nameOf(path), inode });
    return inode;
  }

  private addDirectory(path: string, inode: Inode): void {
    this.directories.set(inode, new Map());
    this.paths.set(path, inode);
  }

  private directoryOf(path: string): Map<string, Inode> {
    return this.directories.get(this.getDirectory(parentOf(path)))!;
  }

  private getDirectory(path: string): Inode {
    const inode = this.paths.get(path);
    if (inode === undefined) throw notFound(path);
    return inode;
  }

  private get(handle: FileHandle): Inode {
    const inode = this.handles.get(handle);
    if (inode === undefined) throw new Error(`EBADF: ${handle}`);
    return inode;
  }
}

export function changeNames(names: Map<string, Inode>, operation: DiskOperation): void {
  switch (operation.kind) {
    case 'link':
      names.set(operation.name, operation.inode);
      break;
    case 'rename':
      if (names.get(operation.from) === operation.inode) names.delete(operation.from);
      names.set(operation.to, operation.inode);
      break;
    case 'unlink':
      names.delete(operation.name);
      break;
    default:
  }
}

/** Returns a modified copy of the content, because an older image may share the original. */
export function changeContent(content: Buffer, operation: DiskOperation): Buffer {
  if (operation.kind === 'truncate') {
    const changed = Buffer.alloc(operation.sizeBytes);
    content.copy(changed);
    return changed;
  }
  if (operation.kind !== 'write') return content;
  const { positionBytes, bytes } = operation;
  const changed = Buffer.alloc(Math.max(content.length, positionBytes + bytes.length));
  content.copy(changed);
  bytes.copy(changed, positionBytes);
  return changed;
}

/** Returns all reachable entries, sorted by path. A directory has null as its inode. */
export function entriesOf(
  directories: ReadonlyMap<Inode, ReadonlyMap<string, Inode>>,
): { readonly path: string; readonly inode: Inode | null }[] {
  const entries: { path: string; inode: Inode | null }[] = [];
  const walk = (directory: Inode, prefix: string): void => {
    const names = [...directories.get(directory)!].sort(([a], [b]) => (a < b ? -1 : 1));
    for (const [name, inode] of names) {
      const path = `${prefix}/${name}`;
      const isDirectory = directories.has(inode);
      entries.push({ path, inode: isDirectory ? null : inode });
      if (isDirectory) walk(inode, path);
    }
  };
  walk(ROOT_INODE, '');
  return entries;
}

function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

function notFound(path: string): Error {
  return Object.assign(new Error(`ENOENT: ${path}`), { code: 'ENOENT' });
}
