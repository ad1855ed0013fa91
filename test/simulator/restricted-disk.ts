/**
 * Applies the restrictions of other platforms to a simulated disk, for the lifetime of one process: Windows' rename
 * rules, case-insensitive names and a descriptor limit. `mountDisk` adds the layer that a real broker has on top.
 */
import type { BrokerLogger } from '../../src/base/logger.ts';
import type { Prng } from '../../src/base/prng.ts';
import type { Disk, DiskCompletion, FileHandle, FileInfo } from '../../src/broker/log/disk.ts';
import { reservedFiles } from '../../src/broker/log/file-pool.ts';
import { DeferringDisk } from '../../src/broker/runtime/disk/deferring-disk.ts';
import { nameOf, parentOf } from '../../src/broker/runtime/disk/disk-paths.ts';

export type DiskRules = {
  /** An open file cannot be replaced, and a directory that contains one cannot be renamed. */
  readonly windowsRenames?: boolean;
  /** The probability that a virus scanner opens a file, for a few ticks, just before it is renamed or removed. */
  readonly scanProbability?: number;
  /** Files that another program has open until the test removes them from the set. */
  readonly heldPaths?: ReadonlySet<string>;
  readonly ignoresCase?: boolean;
  /** The disk reports this `openFilesMax`, and sockets have taken all descriptors but the reserve for it. */
  readonly openFilesMax?: number;
};

const SCAN_TICKS_MAX = 30;

/** Each restriction applies to about half of the seeds. */
export function drawDiskRules(prng: Prng): DiskRules {
  const windowsRenames = prng.chance(0.5);
  return {
    windowsRenames,
    scanProbability: windowsRenames ? 0.3 : 0,
    ignoresCase: prng.chance(0.5),
    ...(prng.chance(0.5) && { openFilesMax: 16 }),
  };
}

export function mountDisk(
  disk: Disk,
  rules: DiskRules,
  prng: Prng,
  roots: readonly string[],
  logger: Pick<BrokerLogger, 'warn'> = { warn: () => {} },
): DeferringDisk {
  const restricted = new RestrictedDisk(disk, rules, prng, roots);
  return new DeferringDisk(restricted, { roots, logger, nowMs: () => restricted.tickCount * 100 });
}

class RestrictedDisk implements Disk {
  readonly openFilesMax: number;
  closeOne: () => boolean = () => false;
  tickCount = 0;
  private readonly disk: Disk;
  private readonly rules: DiskRules;
  private readonly prng: Prng;
  private readonly roots: readonly string[];
  private readonly descriptorLimit: number;
  private readonly pathByFile: Map<FileHandle, string> = new Map();
  private readonly directoryFlushIds: Set<number> = new Set();
  private readonly scanEndByPath: Map<string, number> = new Map();
  private readonly refusedRemovals: DiskCompletion[] = [];

  constructor(disk: Disk, rules: DiskRules, prng: Prng, roots: readonly string[]) {
    const { openFilesMax } = rules;
    this.openFilesMax = openFilesMax ?? disk.openFilesMax;
    this.descriptorLimit = openFilesMax === undefined ? Infinity : reservedFiles(openFilesMax);
    this.disk = disk;
    this.rules = rules;
    this.prng = prng;
    this.roots = roots;
  }

  open(path: string, create: boolean): FileHandle {
    this.demandDescriptor();
    const actual = this.actual(path);
    const file = this.disk.open(actual, create);
    this.pathByFile.set(file, actual);
    return file;
  }

  close(file: FileHandle): void {
    this.pathByFile.delete(file);
    this.disk.close(file);
  }

  rename(fromPath: string, toPath: string): void {
    const [from, to] = [this.actual(fromPath), this.actual(toPath)];
    this.refuseIfOpenElsewhere('rename', from);
    this.refuseIfOpenElsewhere('rename', to);
    if (this.rules.windowsRenames === true) {
      for (const open of this.pathByFile.values()) {
        if (open === to || open.startsWith(`${from}/`)) throw refusal('rename', open);
      }
    }
    this.disk.rename(from, to);
    for (const [file, open] of this.pathByFile) if (open === from) this.pathByFile.set(file, to);
  }

  remove(path: string): void {
    this.refuseIfOpenElsewhere('unlink', this.actual(path));
    this.disk.remove(this.actual(path));
  }

  requestRemove(path: string, removeId: number): void {
    const actual = this.actual(path);
    if (!this.isOpenElsewhere(actual)) this.disk.requestRemove(actual, removeId);
    else this.refusedRemovals.push({ kind: 'removed', removeId, error: refusal('unlink', actual) });
  }

  removeDirectory(path: string): void {
    this.refuseIfOpenElsewhere('rmdir', this.actual(path));
    this.disk.removeDirectory(this.actual(path));
  }

  /** A refused rename leaves the temporary file behind, as on a real disk. */
  writeFileAtomic(path: string, content: Uint8Array, durable: boolean): void {
    this.demandDescriptor();
    const actual = this.actual(path);
    if (this.isOpenElsewhere(actual)) {
      this.disk.close(this.disk.open(`${actual}.tmp`, true));
      throw refusal('rename', actual);
    }
    this.disk.writeFileAtomic(actual, content, durable);
  }

  requestFlushDirectory(path: string, flushId: number): void {
    this.demandDescriptor();
    this.disk.requestFlushDirectory(this.actual(path), flushId);
    this.directoryFlushIds.add(flushId);
  }

  flushDirectorySync(path: string): void {
    this.demandDescriptor();
    this.disk.flushDirectorySync(this.actual(path));
  }

  list(path: string): FileInfo[] {
    this.demandDescriptor();
    return this.disk.list(this.actual(path));
  }

  readFile(path: string): Buffer | null {
    this.demandDescriptor();
    return this.disk.readFile(this.actual(path));
  }

  takeCompletions(): readonly DiskCompletion[] {
    this.tickCount++;
    const completions = [...this.disk.takeCompletions(), ...this.refusedRemovals.splice(0)];
    for (const it of completions)
      if (it.kind === 'flushed') this.directoryFlushIds.delete(it.flushId);
    return completions;
  }

  ignoresCase = (): boolean => this.rules.ignoresCase === true;
  exists: Disk['exists'] = (path) => this.disk.exists(this.actual(path));
  makeDirectory: Disk['makeDirectory'] = (path) => this.disk.makeDirectory(this.actual(path));
  sizeBytes: Disk['sizeBytes'] = (file) => this.disk.sizeBytes(file);
  write: Disk['write'] = (...args) => this.disk.write(...args);
  writeSync: Disk['writeSync'] = (...args) => this.disk.writeSync(...args);
  readSync: Disk['readSync'] = (...args) => this.disk.readSync(...args);
  tryRead: Disk['tryRead'] = (...args) => this.disk.tryRead(...args);
  requestRead: Disk['requestRead'] = (...args) => this.disk.requestRead(...args);
  requestFlush: Disk['requestFlush'] = (...args) => this.disk.requestFlush(...args);
  flushSync: Disk['flushSync'] = (file) => this.disk.flushSync(file);
  truncate: Disk['truncate'] = (...args) => this.disk.truncate(...args);
  totalSpaceBytes: Disk['totalSpaceBytes'] = (path) => this.disk.totalSpaceBytes(path);
  usableSpaceBytes: Disk['usableSpaceBytes'] = (path) => this.disk.usableSpaceBytes(path);

  private demandDescriptor(): void {
    while (this.pathByFile.size + this.directoryFlushIds.size >= this.descriptorLimit) {
      if (!this.closeOne()) throw Object.assign(new Error('EMFILE'), { code: 'EMFILE' });
    }
  }

  private refuseIfOpenElsewhere(syscall: string, path: string): void {
    if (this.isOpenElsewhere(path)) throw refusal(syscall, path);
  }

  /** Whether another program has this file open, or a file in this directory. */
  private isOpenElsewhere(path: string): boolean {
    const { heldPaths = [], scanProbability = 0 } = this.rules;
    if (!this.disk.exists(path)) return false;
    for (const [scanned, end] of this.scanEndByPath) {
      if (end <= this.tickCount) this.scanEndByPath.delete(scanned);
    }
    for (const open of [...heldPaths, ...this.scanEndByPath.keys()]) {
      if (open === path || open.startsWith(`${path}/`)) return true;
    }
    if (scanProbability === 0 || !this.prng.chance(scanProbability)) return false;
    this.scanEndByPath.set(path, this.tickCount + 1 + this.prng.below(SCAN_TICKS_MAX));
    return true;
  }

  /** Returns the path in the spelling that the disk has. Only the directories of partitions have names from users. */
  private actual(path: string): string {
    if (!this.ignoresCase() || path === '' || this.disk.exists(path)) return path;
    const parent = this.actual(parentOf(path));
    const name = nameOf(path);
    const entries =
      this.roots.includes(parent) && this.disk.exists(parent) ? this.disk.list(parent) : [];
    const found = entries.find((entry) => entry.name.toLowerCase() === name.toLowerCase());
    return `${parent}/${found?.name ?? name}`;
  }
}

function refusal(syscall: string, path: string): Error {
  return Object.assign(new Error(`EPERM: ${syscall}, ${path} is open`), { code: 'EPERM', syscall });
}
