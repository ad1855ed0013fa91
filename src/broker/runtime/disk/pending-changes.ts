/**
 * The renames and removals that are pending in one log directory (see `deferring-disk.ts`), and the journal that
 * preserves them across a crash.
 *
 * A logical path is the name that the broker uses; a physical path is where the file is. The two differ only while a
 * change is pending. A rename never moves a file to another directory.
 *
 * Invariant: `record` returns only after the change is durable, together with every earlier change of the directories
 * that it refers to. A physical name is not reused until the journal says that its change is done, so after a crash a
 * missing source proves that the change was applied.
 */

import { tryParseJson } from '../../../base/json/try-parse.ts';
import { storedText } from '../../../base/text/decode-text.ts';
import type { Disk } from '../../log/disk.ts';
import { isPartitionFile } from '../../log/file-names.ts';
import { QUORUM_STATE_FILE } from '../../storage/quorum-state.ts';
import { nameOf, parentOf } from './disk-paths.ts';

/**
 * Name of the journal file. Each `record` call appends one line: a JSON array of entries, with paths relative to the
 * log directory.
 */
export const JOURNAL_FILE: string = '.pending-changes';
/**
 * A file name that is never created. `resolve` returns it for a path that was removed or renamed away but still exists
 * on disk, so that the path appears to be missing.
 */
const ABSENT_NAME = 'absent.pending';

export type PendingChange =
  | { readonly kind: 'rename'; readonly path: string; readonly name: string }
  | { readonly kind: 'remove' | 'removeDirectory'; readonly path: string };

export type JournalEntry = PendingChange | { readonly kind: 'done'; readonly path: string };

export class PendingChanges {
  readonly root: string;
  private readonly disk: Disk;
  private readonly journalPath: string;
  private readonly ignoresCase: boolean;
  private readonly byPath: Map<string, PendingChange> = new Map();
  /** The pending renames, keyed by their target path on disk. */
  private readonly byTarget: Map<string, PendingChange> = new Map();
  private journalBytes = 0;
  /**
   * The error from a failed journal write, after which the journal may not match the directory. Null if there was none.
   */
  private failure: Error | null = null;

  /** Loads the journal that an earlier process left. */
  constructor(disk: Disk, root: string) {
    this.root = root;
    this.disk = disk;
    this.journalPath = `${root}/${JOURNAL_FILE}`;
    this.ignoresCase = disk.ignoresCase?.(root) === true;
    if (disk.exists(this.journalPath)) this.load();
  }

  get size(): number {
    return this.byPath.size;
  }

  values(): IterableIterator<PendingChange> {
    return this.byPath.values();
  }

  find(physicalPath: string): PendingChange | undefined {
    return this.byPath.get(this.keyOf(physicalPath));
  }

  /**
   * Returns whether this on-disk path is the source or target of a pending change, or is a directory that contains a
   * pending change.
   */
  involves(physicalPath: string): boolean {
    if (this.size === 0) return false;
    const key = this.keyOf(physicalPath);
    return this.byPath.has(key) || this.byTarget.has(key) || this.hasChangesBelow(physicalPath);
  }

  hasChangesBelow(physicalPath: string): boolean {
    const prefix = `${this.keyOf(physicalPath)}/`;
    for (const key of this.byPath.keys()) if (key.startsWith(prefix)) return true;
    return false;
  }

  /** Whether the file is the target of a pending rename, which will replace it. */
  isTarget(physicalPath: string): boolean {
    return this.byTarget.has(this.keyOf(physicalPath));
  }

  /** Translates a logical path (the name that callers use) to the physical path (the file's current name on disk). */
  resolve(path: string): string {
    if (this.size === 0 || path === this.root) return path;
    const home = this.resolveParents(path);
    const key = this.keyOf(home);
    const renamed = this.byTarget.get(key);
    if (renamed !== undefined) return renamed.path;
    return this.byPath.has(key) ? `${parentOf(home)}/${ABSENT_NAME}` : home;
  }

  /**
   * Like `resolve`, but applies pending changes only to the parent directories of `path`, not to its last component.
   */
  resolveParents(path: string): string {
    return this.size === 0 ? path : `${this.resolve(parentOf(path))}/${nameOf(path)}`;
  }

  /** Returns an unused temporary path, for a new file whose real name is still occupied on disk. */
  temporaryPath(physicalDirectory: string): string {
    for (let index = this.size; ; index++) {
      const path = `${physicalDirectory}/${index}.pending`;
      if (!this.involves(path) && !this.disk.exists(path)) return path;
    }
  }

  /** Returns the journal entries that mark a change as done, including the removal of a file that a rename replaced. */
  doneEntries(change: PendingChange): JournalEntry[] {
    const replaced = change.kind === 'rename' ? this.find(targetOf(change)) : undefined;
    const changes = replaced?.kind === 'remove' ? [change, replaced] : [change];
    return changes.map(({ path }) => ({ kind: 'done', path }));
  }

  /** Throws if a journal write has failed, because no file may be created, renamed or removed after that. */
  checkWritable(): void {
    if (this.failure !== null) throw this.failure;
  }

  /**
   * Adds the entries to the pending changes and fsyncs them to the journal as one line. An entry replaces any earlier
   * one for the same path.
   */
  record(entries: readonly JournalEntry[]): void {
    this.checkWritable();
    for (const entry of entries) this.apply(entry);
    try {
      this.append(entries);
    } catch (error) {
      this.failure = error as Error;
      throw error;
    }
  }

  /** Removes the journal if nothing is pending, and returns whether it is gone. An empty journal that stays is harmless. */
  removeEmptyJournal(): boolean {
    if (this.size > 0 || this.failure !== null) return false;
    try {
      if (this.disk.exists(this.journalPath)) this.disk.remove(this.journalPath);
      this.journalBytes = 0;
      return true;
    } catch {
      return false;
    }
  }

  private load(): void {
    const content = this.disk.readFile(this.journalPath) ?? Buffer.alloc(0);
    for (const line of storedText(content).split('\n').slice(0, -1)) {
      const entries = parseLine(line);
      // Stop at a partly written line. It can only be the last one, and the `record` call that wrote it never returned.
      if (entries === null) break;
      for (const entry of entries.map((it) => ({ ...it, path: `${this.root}/${it.path}` })))
        if (!this.isForeignBehindLink(entry)) this.apply(entry);
      this.journalBytes = content.indexOf('\n', this.journalBytes) + 1;
    }
    const applied = [...this.values()].filter(({ path }) => !this.disk.exists(path));
    if (applied.length > 0) this.record(applied.flatMap((change) => this.doneEntries(change)));
  }

  /** A journal can come with a cloned project. Behind a link, a broker renames and removes only the files of a log. */
  private isForeignBehindLink(entry: JournalEntry): boolean {
    const names = [nameOf(entry.path), ...(entry.kind === 'rename' ? [entry.name] : [])];
    if (names.every((it) => isPartitionFile(it) || it.startsWith(QUORUM_STATE_FILE))) return false;
    for (let it = parentOf(entry.path); it.length > this.root.length; it = parentOf(it))
      if (this.disk.isLink?.(it) === true) return true;
    return false;
  }

  private apply(entry: JournalEntry): void {
    const key = this.keyOf(entry.path);
    const before = this.byPath.get(key);
    if (before?.kind === 'rename') {
      const target = this.keyOf(targetOf(before));
      if (this.byTarget.get(target) === before) this.byTarget.delete(target);
    }
    this.byPath.delete(key);
    if (entry.kind === 'done') return;
    this.byPath.set(key, entry);
    if (entry.kind === 'rename') this.byTarget.set(this.keyOf(targetOf(entry)), entry);
  }

  private append(entries: readonly JournalEntry[]): void {
    const { disk, root } = this;
    const relative = entries.map((it) => ({ ...it, path: it.path.slice(root.length + 1) }));
    const line = Buffer.from(`${JSON.stringify(relative)}\n`);
    const journal = disk.open(this.journalPath, true);
    try {
      for (const directory of this.ancestorsOf(entries)) disk.flushDirectorySync(directory);
      if (disk.sizeBytes(journal) > this.journalBytes) {
        // Truncate the journal first, to drop a partly written line or old entries that are all done.
        disk.truncate(journal, this.journalBytes);
        disk.flushSync(journal);
      }
      disk.writeSync(journal, this.journalBytes, line);
      disk.flushSync(journal);
    } finally {
      disk.close(journal);
    }
    this.journalBytes = this.size === 0 ? 0 : this.journalBytes + line.length;
  }

  private ancestorsOf(entries: readonly JournalEntry[]): Set<string> {
    const directories = new Set<string>();
    for (const { path } of entries) {
      for (let it = parentOf(path); it.length >= this.root.length; it = parentOf(it)) {
        if (this.disk.exists(it)) directories.add(it);
      }
    }
    return directories;
  }

  private keyOf(path: string): string {
    return this.ignoresCase ? path.toLowerCase() : path;
  }
}

/**
 * Whether `resolve` returned its placeholder path, meaning that the file is logically gone but still exists on disk.
 */
export function isAbsent(physicalPath: string): boolean {
  return nameOf(physicalPath) === ABSENT_NAME;
}

export function targetOf({ path, name }: PendingChange & { kind: 'rename' }): string {
  return `${parentOf(path)}/${name}`;
}

function parseLine(line: string): JournalEntry[] | null {
  const entries = tryParseJson(line);
  return Array.isArray(entries) && entries.every(isEntry) ? entries : null;
}

/** Whether a parsed value is a valid journal entry. Paths that would lead out of the log directory are invalid. */
function isEntry(value: unknown): value is JournalEntry {
  const { kind, path, name } = (value ?? {}) as Record<string, unknown>;
  if (typeof path !== 'string' || !path.split('/').every(isFileName)) return false;
  if (kind === 'rename') return typeof name === 'string' && isFileName(name);
  return kind === 'remove' || kind === 'removeDirectory' || kind === 'done';
}

function isFileName(name: string): boolean {
  return !/^\.{0,2}$|[/\\]/.test(name);
}
