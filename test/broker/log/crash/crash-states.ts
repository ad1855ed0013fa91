/**
 * Enumerates the disk states that a crash can leave after any operation of a recorded run. Flushed operations always
 * survive. Of the others, the survivors are all, none, any prefix, all but one, or only one. The last surviving write
 * may be torn: cut short, or with whole blocks zeroed.
 */
import { createHash } from 'node:crypto';
import {
  changeContent,
  changeNames,
  type DiskOperation,
  entriesOf,
  type Image,
  type Inode,
  type RecordingDisk,
} from './recording-disk.ts';

/** The block size is small, so that a test batch spans several blocks. */
const BLOCK_BYTES = 64;
const EMPTY = Buffer.alloc(0);

const NAMING: ReadonlySet<DiskOperation['kind']> = new Set(['link', 'rename', 'unlink']);

const TEARS = ['half', 'zeros', 'firstBlockLost', 'lastBlockLost'] as const;
type Tear = (typeof TEARS)[number];

export type CrashState = {
  /** Number of operations before the crash. */
  readonly at: number;
  /** For each operation before the crash, whether it survives. */
  readonly kept: readonly boolean[];
  readonly torn: { readonly operation: number; readonly tear: Tear } | null;
};

/** A disk image that is built lazily, because most images are duplicates of earlier ones. */
export type CrashImage = {
  /** Equal for images with the same names and bytes, across all runs. */
  readonly identity: string;
  readonly make: () => Image;
};

/** The paths that exist. States in which the same naming operations survive share one layout. */
type Layout = {
  readonly identity: number;
  readonly paths: readonly string[];
  /** The inode of each path, or null for a directory. */
  readonly inodes: readonly (Inode | null)[];
};

type Content = { readonly identity: number; readonly bytes: Buffer };

/** Interns content hashes and path lists as small numbers. */
const numbers = new Map<string, number>();

function numberOf(text: string): number {
  let number = numbers.get(text);
  if (number === undefined) {
    number = numbers.size;
    numbers.set(text, number);
  }
  return number;
}

export class CrashStates {
  private readonly disk: RecordingDisk;
  private readonly operations: readonly DiskOperation[];
  private readonly operationsOf: Map<Inode, number[]>;
  /** The operations that change names. */
  private readonly naming: number[];
  private readonly layouts: Map<string, Layout>;
  private readonly contents: Map<string, Content>;
  private readonly firstContents: Map<Inode, Content>;

  constructor(disk: RecordingDisk) {
    this.disk = disk;
    this.operations = disk.operations;
    this.operationsOf = new Map();
    this.naming = [];
    this.layouts = new Map();
    this.contents = new Map();
    this.firstContents = new Map();
    this.operations.forEach((operation, i) => {
      const list = this.operationsOf.get(operation.target);
      if (list === undefined) this.operationsOf.set(operation.target, [i]);
      else list.push(i);
      if (NAMING.has(operation.kind)) this.naming.push(i);
    });
  }

  /**
   * Yields the power loss states after `at` operations. `isNew` means that the guarantees have just changed, so states
   * already yielded for `at - 1` must be checked again.
   */
  *statesAt(at: number, isNew: boolean): Generator<CrashState> {
    const pending: number[] = [];
    for (let i = 0; i < at; i++) if (this.disk.durableFrom[i]! > at) pending.push(i);
    const newest = at - 1;
    const isPending = pending.at(-1) === newest;
    const all = isNew || !isPending;
    const sets: { without: (i: number) => boolean; torn: number }[] = [];
    for (let keep = pending.length; keep >= 0; keep--) {
      if (!all && keep < pending.length) break;
      const last = keep === 0 ? -1 : pending[keep - 1]!;
      sets.push({ without: (i) => i > last, torn: last });
    }
    for (const one of pending) {
      if (one !== newest || all) sets.push({ without: (i) => i === one, torn: -1 });
      if (one === newest || all) sets.push({ without: (i) => i !== one, torn: one });
    }
    for (const { without, torn } of sets) {
      const kept = this.keep(at, pending, without);
      yield { at, kept, torn: null };
      if (torn < 0 || this.operations[torn]!.kind !== 'write') continue;
      for (const tear of TEARS) yield { at, kept, torn: { operation: torn, tear } };
    }
  }

  /** Yields the states after a process crash, in which only writes in flight can be torn or missing. */
  *processStatesAt(at: number): Generator<CrashState> {
    const kept = new Array<boolean>(at).fill(true);
    yield { at, kept, torn: null };
    for (let i = 0; i < at; i++) {
      if (this.disk.doneFrom[i]! <= at) continue;
      yield { at, kept: kept.map((_, j) => j !== i), torn: null };
      yield { at, kept, torn: { operation: i, tear: 'half' } };
    }
  }

  imageOf(state: CrashState): CrashImage {
    const { identity, paths, inodes } = this.layoutOf(state.kept);
    const contents = inodes.map((inode) => (inode === null ? null : this.contentOf(inode, state)));
    let text = `${identity}:`;
    for (const content of contents) if (content !== null) text += ` ${content.identity}`;
    return {
      identity: text,
      make: () => new Map(paths.map((path, i) => [path, contents[i]?.bytes ?? null])),
    };
  }

  describe({ at, kept, torn }: CrashState): string {
    const lines = kept.flatMap((isKept, i) => {
      const durable = this.disk.durableFrom[i]! <= at ? ' flushed' : '';
      const tear = torn?.operation === i ? ` torn: ${torn.tear}` : '';
      return `${isKept ? '  ' : 'x '}${i} ${this.describeOperation(i)}${durable}${tear}`;
    });
    return lines.join('\n');
  }

  /** Returns the sequence of operation kinds, which is equal for runs that differ only in their data. */
  shape(): string {
    return this.operations.map(({ kind }) => kind).join(' ');
  }

  private describeOperation(i: number): string {
    const operation = this.operations[i]!;
    const { kind, target } = operation;
    switch (kind) {
      case 'write':
        return `write ${target} at ${operation.positionBytes}, ${operation.bytes.length} bytes`;
      case 'truncate':
        return `truncate ${target} to ${operation.sizeBytes}`;
      case 'link':
        return `link ${target}/${operation.name} = ${operation.inode}`;
      case 'rename':
        return `rename ${target}/${operation.from} to ${operation.to} = ${operation.inode}`;
      case 'unlink':
        return `unlink ${target}/${operation.name}`;
      default:
        return `flush ${target}`;
    }
  }

  private keep(at: number, pending: readonly number[], without: (i: number) => boolean): boolean[] {
    const kept = new Array<boolean>(at).fill(true);
    for (const i of pending) if (without(i)) kept[i] = false;
    return kept;
  }

  private directoriesOf(kept: readonly boolean[]): Map<Inode, Map<string, Inode>> {
    const directories = new Map<Inode, Map<string, Inode>>();
    for (const inode of this.disk.directories.keys()) {
      const names = new Map(this.disk.firstDirectories.get(inode) ?? []);
      directories.set(inode, names);
      for (const i of this.operationsOf.get(inode) ?? []) {
        if (kept[i]) changeNames(names, this.operations[i]!);
      }
    }
    return directories;
  }

  private layoutOf(kept: readonly boolean[]): Layout {
    let key = '';
    for (const i of this.naming) key += kept[i] === true ? '1' : '0';
    let layout = this.layouts.get(key);
    if (layout === undefined) {
      const entries = entriesOf(this.directoriesOf(kept));
      const paths = entries.map(({ path }) => path);
      const inodes = entries.map(({ inode }) => inode);
      // Append a slash to directories, to distinguish them from a file of the same name.
      const names = entries.map(({ path, inode }) => (inode === null ? `${path}/` : path));
      layout = { identity: numberOf(names.join('\n')), paths, inodes };
      this.layouts.set(key, layout);
    }
    return layout;
  }

  private contentOf(inode: Inode, { kept, torn }: CrashState): Content {
    const list = this.operationsOf.get(inode);
    if (list === undefined) return this.firstContentOf(inode);
    let key = `${inode}:`;
    for (const i of list) {
      if (kept[i]) key += torn?.operation === i ? `${i}${torn.tear},` : `${i},`;
    }
    let content = this.contents.get(key);
    if (content !== undefined) return content;
    let bytes = this.disk.firstContents.get(inode) ?? EMPTY;
    for (const i of list) {
      if (!kept[i]) continue;
      const operation = this.operations[i]!;
      const isTorn = torn?.operation === i && operation.kind === 'write';
      bytes = changeContent(bytes, isTorn ? tear(operation, torn.tear) : operation);
    }
    content = identified(bytes);
    this.contents.set(key, content);
    return content;
  }

  private firstContentOf(inode: Inode): Content {
    let content = this.firstContents.get(inode);
    if (content === undefined) {
      content = identified(this.disk.firstContents.get(inode) ?? EMPTY);
      this.firstContents.set(inode, content);
    }
    return content;
  }
}

function identified(bytes: Buffer): Content {
  return { bytes, identity: numberOf(createHash('sha1').update(bytes).digest('base64')) };
}

function tear(
  operation: DiskOperation & { readonly kind: 'write' },
  kind: Tear,
): DiskOperation & { readonly kind: 'write' } {
  const { positionBytes } = operation;
  const bytes = Buffer.from(operation.bytes);
  const firstBoundary = BLOCK_BYTES - (positionBytes % BLOCK_BYTES);
  const lastBoundary = bytes.length - ((positionBytes + bytes.length) % BLOCK_BYTES);
  switch (kind) {
    case 'half':
      return { ...operation, bytes: bytes.subarray(0, bytes.length >>> 1) };
    case 'zeros':
      return { ...operation, bytes: bytes.fill(0) };
    case 'firstBlockLost':
      return { ...operation, bytes: bytes.fill(0, 0, Math.min(firstBoundary, bytes.length)) };
    default:
      return { ...operation, bytes: bytes.fill(0, Math.max(0, lastBoundary)) };
  }
}
