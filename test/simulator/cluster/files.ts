/** Reads and replaces the files of a simulated node from outside, as an operator does. */
import type { Disk } from '../../../src/broker/log/disk.ts';
import { withPendingChanges } from '../../../src/broker/runtime/disk/deferring-disk.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import type { Files } from './judge/disks.ts';

/** The content of each file, and null for each directory. */
export type Tree = ReadonlyMap<string, Buffer | null>;

export function readTree(disk: Disk, roots: readonly string[]): Tree {
  const tree = new Map<string, Buffer | null>();
  const add = (directory: string): void => {
    tree.set(directory, null);
    for (const { name, isDirectory } of disk.list(directory)) {
      const path = `${directory}/${name}`;
      if (isDirectory) add(path);
      else tree.set(path, disk.readFile(path)!);
    }
  };
  for (const root of roots) if (disk.exists(root)) add(root);
  return tree;
}

export function writeTree(disk: Disk, tree: Tree): void {
  for (const [path, content] of tree) {
    if (content === null) {
      disk.makeDirectory(path);
      continue;
    }
    const file = disk.open(path, true);
    disk.writeSync(file, 0, content);
    disk.flushSync(file);
    disk.close(file);
  }
  for (const [path, content] of tree) if (content === null) disk.flushDirectorySync(path);
}

export function removeTree(disk: Disk, roots: readonly string[]): void {
  for (const [path, content] of [...readTree(disk, roots)].reverse()) {
    if (content === null) disk.removeDirectory(path);
    else disk.remove(path);
  }
}

export function hasPendingChanges(disk: Disk, roots: readonly string[]): boolean {
  return roots.some((root) => disk.exists(`${root}/.pending-changes`));
}

/** Returns the tree with the renames and removals applied that Windows has refused so far. */
export function settledTree(disk: Disk, roots: readonly string[]): Tree {
  return readTree(settledDisk(disk, roots), roots);
}

/** Returns the disk, or a copy that shows its refused changes as made. */
export function settledDisk(disk: Disk, roots: readonly string[]): Disk {
  if (!hasPendingChanges(disk, roots)) return disk;
  const copy = new MemoryDisk();
  writeTree(copy, readTree(disk, roots));
  return withPendingChanges(copy, roots);
}

export function filesOf(tree: Tree): Files {
  return new Map([...tree].filter((it): it is [string, Buffer] => it[1] !== null));
}
