/**
 * Copy-on-write for a broker's files that are symbolic links. Such a file is read through its link, and a copy replaces the
 * link before the first write, so that the target never changes. Only a segment's file that was moved elsewhere under its
 * name is written in place, with a warning, because its old disk may have no room for a copy. The directories above a file
 * may be links too, because operators move logs to other disks.
 */

import {
  constants,
  existsSync,
  fchmodSync,
  fstatSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { assert } from '../../../base/assert.ts';
import { messageOf } from '../../../base/error-message.ts';
import { realPathOf } from '../../../platform/files/path-containment.ts';
import { isLink, withoutLink } from '../../../platform/files/symbolic-links.ts';
import type { Disk, FileHandle } from '../../log/disk.ts';
import { offsetOfName, PARTITION_METADATA_FILE } from '../../log/file-names.ts';
import { refuseBrokenLink } from './broken-links.ts';

const COPY_CHUNK_BYTES = 1024 * 1024;
const READ_ONLY_CODES: readonly unknown[] = ['EACCES', 'EPERM', 'EROFS'];

/** Node has no `dup2`, so a handle is redirected to its copy here. Like descriptors, the table is shared by all disks. */
const copyByFile: Map<FileHandle, FileHandle> = new Map();

/** Returns the descriptor that a system call must use for a handle of a `FileDisk`. */
export function fileDescriptorOf(file: FileHandle): number {
  return copyByFile.size === 0 ? file : (copyByFile.get(file) ?? file);
}

export class LinkedFiles {
  private readonly disk: Disk;
  private readonly warn: (message: string) => void;
  /** The current path of each link whose target is open for reading only. */
  private readonly linkByFile: Map<FileHandle, string> = new Map();
  /** The link and the target of each moved file that is open for writing. */
  private readonly movedByFile: Map<FileHandle, { link: string; target: string }> = new Map();
  private readonly changedTargets: Set<string> = new Set();

  constructor(disk: Disk, warn: (message: string) => void) {
    this.disk = disk;
    this.warn = warn;
  }

  /** Opens any file. The caller must pass the handle to `writable` before each change. */
  open(path: string, flags: number): FileHandle {
    const { O_NOFOLLOW, O_CREAT, O_TRUNC } = constants;
    // Windows has no O_NOFOLLOW. Elsewhere, the flag saves a system call for each file.
    if (O_NOFOLLOW !== undefined || !isLink(path)) {
      try {
        return openSync(path, flags | (O_NOFOLLOW ?? 0));
      } catch (error) {
        if (!isLink(path)) throw error;
      }
    }
    refuseBrokenLink(path);
    if ((flags & O_TRUNC) !== 0 || !this.disk.exists(path) || !statSync(path).isFile())
      return openSync(withoutLink(path), flags);
    try {
      const target = realPathOf(path);
      if (isMovedSegment(path, target)) {
        const file = openSync(path, flags & ~O_CREAT);
        this.movedByFile.set(file, { link: path, target });
        return file;
      }
    } catch (error) {
      if (!READ_ONLY_CODES.includes((error as { code?: string }).code)) throw error;
    }
    const file = openSync(path, 'r');
    this.linkByFile.set(file, path);
    return file;
  }

  /** Returns whether a change of the handle's file would copy or change a link's target. */
  isLinked(file: FileHandle): boolean {
    return this.linkByFile.has(file) || this.movedByFile.has(file);
  }

  /** Returns whether the handle still reads a link's target. It then has nothing to flush, and Windows would refuse to. */
  isReadOnly(file: FileHandle): boolean {
    return this.linkByFile.has(file);
  }

  /** Returns the descriptor to write to. A link is first replaced with a copy of at most `keptBytes` of its target. */
  writable(file: FileHandle, keptBytes: number = Infinity): number {
    this.warnIfMoved(file);
    const link = this.linkByFile.get(file);
    if (link === undefined) return fileDescriptorOf(file);
    try {
      this.replace(link, file, keptBytes);
    } catch (error) {
      const message = `cannot replace the symbolic link ${link} with a copy to write to: ${messageOf(error)}`;
      throw Object.assign(new Error(message), { code: (error as { code?: string }).code });
    }
    return fileDescriptorOf(file);
  }

  onRenamed(from: string, to: string): void {
    for (const [file, link] of this.linkByFile) {
      if (link === from || link.startsWith(`${from}/`))
        this.linkByFile.set(file, to + link.slice(from.length));
    }
  }

  onClosed(file: FileHandle): void {
    this.linkByFile.delete(file);
    this.movedByFile.delete(file);
    const copy = copyByFile.get(file);
    if (copy === undefined) return;
    copyByFile.delete(file);
    if (![...copyByFile.values()].includes(copy)) this.disk.close(copy);
  }

  private warnIfMoved(file: FileHandle): void {
    const moved = this.movedByFile.get(file);
    if (moved === undefined || this.changedTargets.has(moved.target)) return;
    this.changedTargets.add(moved.target);
    this.warn(
      `Writing through the symbolic link ${moved.link} changes its target ${moved.target}, ` +
        'which counts as a moved file because it has the same base offset.',
    );
  }

  /** A crash leaves either the link or the whole copy. The target stays open, because reads of it may be in flight. */
  private replace(link: string, file: FileHandle, keptBytes: number): void {
    const { disk } = this;
    const [temporary, target] = [withoutLink(`${link}.tmp`), realPathOf(link)];
    const { size, mode } = fstatSync(file);
    const sizeBytes = Math.min(size, keptBytes);
    // If the link has been removed or replaced since it was opened, its copy gets no name either.
    const isInPlace = isLink(link);
    rmSync(temporary, { force: true });
    const copy = disk.open(temporary, true);
    try {
      assert(this.linkByFile.has(file), 'a file stays open while it is copied');
      // The target may be read-only.
      fchmodSync(copy, (mode & 0o666) | 0o600);
      copyStart(disk, file, copy, sizeBytes);
      disk.flushSync(copy);
      if (isInPlace) renameSync(temporary, link);
    } catch (error) {
      disk.close(copy);
      throw error;
    } finally {
      rmSync(temporary, { force: true });
    }
    for (const [other, path] of this.linkByFile) {
      if (path !== link) continue;
      this.linkByFile.delete(other);
      copyByFile.set(other, copy);
    }
    if (!isInPlace) return;
    disk.flushDirectorySync(dirname(link));
    this.warn(
      `Replaced the symbolic link ${link} with a copy of ${sizeBytes} bytes, because the file has to change. ` +
        `Its target ${target} is unchanged, and no longer used.`,
    );
  }
}

/** A target beside a `partition.metadata` belongs to another log, such as a backup. */
function isMovedSegment(link: string, target: string): boolean {
  const baseOffset = offsetOfName(basename(link));
  if (baseOffset < 0 || offsetOfName(basename(target)) !== baseOffset) return false;
  return !existsSync(join(dirname(target), PARTITION_METADATA_FILE));
}

function copyStart(disk: Disk, from: FileHandle, to: FileHandle, sizeBytes: number): void {
  const buffer = Buffer.allocUnsafe(Math.min(sizeBytes, COPY_CHUNK_BYTES));
  for (let at = 0; at < sizeBytes; at += buffer.length) {
    const chunk = buffer.subarray(0, sizeBytes - at);
    disk.writeSync(to, at, chunk.subarray(0, disk.readSync(from, at, chunk)));
  }
}
