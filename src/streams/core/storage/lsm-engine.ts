/**
 * The storage engine: a log-structured merge tree for each task, over files on disk or in memory.
 *
 * A commit writes one sorted run, and then replaces the manifest, which lists the runs and the changelog checkpoints.
 * There is no write-ahead log, because the changelogs are one. For the same reason, damaged files are not repaired: the
 * storage reports them, and the task is restored.
 *
 * No library fits. LMDB and SQLite rewrite a page for each random key, which multiplies the bytes written by 30 or more.
 * The bindings of LevelDB write and scan only asynchronously, and those of RocksDB need Node 22.
 *
 * Immutable runs also give scans their snapshots, and take the uncommitted writes of a callback that changes millions of
 * rows.
 */
import { crc32c } from '../../../base/crc32c.ts';
import { DamagedStateError } from '../errors.ts';
import type {
  Checkpoint,
  Engine,
  Entry,
  RetainedTable,
  TaskStorage,
  Writes,
} from '../stores/engine.ts';
import { Cursor } from './cursor.ts';
import type { Folder, Medium } from './medium.ts';
import { chooseRuns, Merge, type MergePolicy } from './merge.ts';
import { openRun, type Run, type RunInfo, sectionsOf } from './run.ts';
import { RunTable } from './run-table.ts';
import { RunWriter } from './run-writer.ts';

type Manifest = {
  readonly version: number;
  readonly runs: readonly RunInfo[];
  readonly checkpoints: readonly [string, Checkpoint][];
};

const FORMAT_VERSION = 1;
const MIB = 1024 * 1024;
const ON_DISK: MergePolicy = { fanIn: 16, reclaimAboveBytes: 256 * MIB };
const IN_MEMORY: MergePolicy = { fanIn: 8, reclaimAboveBytes: 16 * MIB };
/** A range read must seek in every run, so a task with many of them between two commits keeps fewer runs. */
const SCANNING = { pagesMin: 100, fanIn: 3 };
/** With each commit, every merge advances by this multiple of the commit's size, and by at least the minimum. */
const MERGE_PACE = { factor: 4, bytesMin: 2 * MIB };

export class LsmEngine implements Engine {
  private readonly medium: Medium;
  /** A task with files from an earlier process has null until it is opened. */
  private readonly storageByTask: Map<string, LsmStorage | null>;

  constructor(medium: Medium) {
    this.medium = medium;
    this.storageByTask = new Map(medium.taskIds().map((id) => [id, null]));
  }

  taskIds(): string[] {
    return [...this.storageByTask.keys()];
  }

  open(taskId: string): TaskStorage {
    const { medium, storageByTask } = this;
    const storage =
      storageByTask.get(taskId) ?? new LsmStorage(medium.open(taskId), medium.isDurable);
    storageByTask.set(taskId, storage);
    return storage;
  }

  delete(taskId: string): void {
    this.storageByTask.delete(taskId);
    this.medium.delete(taskId);
  }
}

class LsmStorage implements TaskStorage {
  checkpoints: ReadonlyMap<string, Checkpoint> = new Map();
  damage: string | null = null;
  private readonly folder: Folder;
  private readonly isDurable: boolean;
  /** The committed runs, oldest first. */
  private runs: Run[] = [];
  private staged: Run[] = [];
  /** The runs of each retained table. */
  private readonly retained: Set<readonly Run[]> = new Set();
  /** The runs that are no part of the state, and that a retained table may still read. */
  private obsolete: Run[] = [];
  private merges: Merge[] = [];
  private readonly tableByName: Map<string, RunTable> = new Map();
  private manifestText = '';
  private nextId = 0;

  constructor(folder: Folder, isDurable: boolean) {
    this.folder = folder;
    this.isDurable = isDurable;
    this.unlessDamaged(() => this.load());
  }

  get isEmpty(): boolean {
    return this.runs.length === 0;
  }

  table(name: string): RunTable {
    let table = this.tableByName.get(name);
    if (table === undefined) {
      table = this.openTable([...this.runs, ...this.staged], name);
      this.tableByName.set(name, table);
    }
    return table;
  }

  retain(name: string, attachment: Iterable<Entry>): RetainedTable {
    const writer = this.newWriter();
    // An attachment is only scanned, so the smallest key filter is enough.
    writer.beginTable(name, 1);
    for (const [key, value] of attachment) writer.add(key, value);
    const attached = [writer.finish()].filter((it) => it !== null);
    this.obsolete.push(...attached);
    const runs = [...this.runs, ...this.staged].filter((it) => sectionsOf([it], name).length > 0);
    const all = [...runs, ...attached];
    this.retained.add(all);
    return {
      table: this.openTable(runs, name),
      attachment: this.openTable(attached, name),
      // This touches no file, because the directory may have another owner by then.
      release: () => this.retained.delete(all),
    };
  }

  stage(writes: Writes): void {
    if (![...writes.values()].some((it) => it.size > 0)) return;
    const writer = this.newWriter();
    for (const [name, entries] of writes) {
      writer.beginTable(name, entries.size);
      for (const key of [...entries.keys()].sort()) writer.add(key, entries.get(key)!);
    }
    this.staged.push(writer.finish()!);
    this.tableByName.clear();
  }

  rollBack(): void {
    this.discard(this.staged.splice(0));
    this.tableByName.clear();
  }

  commit(writes: Writes, checkpoints: ReadonlyMap<string, Checkpoint>): void {
    const pageCount = [...this.tableByName.values()].reduce((sum, it) => sum + it.pageCount, 0);
    this.unlessDamaged(() => {
      this.stage(writes);
      const writtenBytes = this.staged.reduce((sum, { info }) => sum + info.sizeBytes, 0);
      this.runs.push(...this.staged.splice(0));
      this.checkpoints = new Map(checkpoints);
      this.beginMerges(pageCount >= SCANNING.pagesMin);
      const obsolete = this.advanceMerges(MERGE_PACE.bytesMin + MERGE_PACE.factor * writtenBytes);
      if (this.isDurable) this.saveManifest();
      this.discard(obsolete);
      this.tableByName.clear();
    });
  }

  private openTable(runs: readonly Run[], name: string): RunTable {
    const sections = sectionsOf(runs, name);
    return new RunTable(sections.reverse().map((it) => new Cursor(it, this.onDamage)));
  }

  /** Removes these runs and those that were obsolete before, unless a retained table reads them. */
  private discard(runs: readonly Run[]): void {
    const needed = new Set([...this.retained].flat());
    const all = [...this.obsolete, ...runs];
    this.obsolete = all.filter((it) => needed.has(it));
    for (const run of all) if (!needed.has(run)) run.file.remove();
  }

  private load(): void {
    const stored = this.folder.readManifest();
    const [checksum, text = ''] = stored?.split('\n') ?? [];
    if (stored !== null && checksum !== checksumOf(text))
      throw new DamagedStateError('the manifest does not match its checksum');
    const { version, runs, checkpoints }: Manifest =
      stored === null ? { version: FORMAT_VERSION, runs: [], checkpoints: [] } : JSON.parse(text);
    if (version !== FORMAT_VERSION) throw new DamagedStateError(`its format ${version} is unknown`);
    const files = this.folder.openOnly(runs.map((it) => it.id));
    this.runs = runs.map((info) => openRun(info, files.get(info.id)));
    this.checkpoints = new Map(checkpoints);
    this.nextId = Math.max(-1, ...files.keys()) + 1;
    this.manifestText = this.encodeManifest();
  }

  private encodeManifest(): string {
    const runs = this.runs.map((it) => it.info);
    const manifest: Manifest = {
      version: FORMAT_VERSION,
      runs,
      checkpoints: [...this.checkpoints],
    };
    return JSON.stringify(manifest);
  }

  private saveManifest(): void {
    const text = this.encodeManifest();
    if (text !== this.manifestText) this.folder.writeManifest(`${checksumOf(text)}\n${text}`);
    this.manifestText = text;
  }

  private newWriter(): RunWriter {
    const id = this.nextId++;
    return new RunWriter(id, this.folder.create(id), this.isDurable);
  }

  private beginMerges(isScanned: boolean): void {
    const policy = {
      ...(this.isDurable ? ON_DISK : IN_MEMORY),
      ...(isScanned ? { fanIn: SCANNING.fanIn } : {}),
    };
    for (;;) {
      const inputs = chooseRuns(this.runs, new Set(this.merges.flatMap((it) => it.inputs)), policy);
      if (inputs === null) return;
      const older = this.runs.slice(0, this.runs.indexOf(inputs[0]!));
      this.merges.push(new Merge(inputs, this.newWriter(), older, this.onDamage));
    }
  }

  /** Advances each merge, and returns the runs that finished merges have replaced. */
  private advanceMerges(budgetBytes: number): Run[] {
    const finished = this.merges.filter((it) => it.advance(budgetBytes));
    this.merges = this.merges.filter((it) => !finished.includes(it));
    for (const { inputs, writer } of finished) {
      const run = writer.finish();
      this.runs.splice(
        this.runs.indexOf(inputs[0]!),
        inputs.length,
        ...(run === null ? [] : [run]),
      );
    }
    return finished.flatMap((it) => it.inputs);
  }

  /** Also invalidates the manifest, so that the next process restores the task if this one does not. */
  private readonly onDamage = ({ message }: DamagedStateError): void => {
    if (this.damage === null) this.folder.writeManifest('');
    this.damage ??= message;
  };

  private unlessDamaged(action: () => void): void {
    try {
      if (this.damage === null) action();
    } catch (error) {
      if (!(error instanceof DamagedStateError)) throw error;
      this.onDamage(error);
    }
  }
}

function checksumOf(text: string): string {
  const bytes = Buffer.from(text);
  return crc32c(bytes, 0, bytes.length).toString(16);
}
