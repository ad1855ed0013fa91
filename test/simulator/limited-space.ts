/** Gives a simulated disk a capacity. The disk then reports its free space, and a write that does not fit fails with ENOSPC. */
import type { Disk } from '../../src/broker/log/disk.ts';

export class LimitedSpace {
  /** The number of writes that did not fit. */
  refusedCount = 0;
  private totalBytes = 0;
  private readonly disk: Disk;

  constructor(disk: Disk, freeBytes: number) {
    this.disk = disk;
    this.freeBytes = freeBytes;
    const { write, writeSync, writeFileAtomic } = disk;
    disk.totalSpaceBytes = () => this.totalBytes;
    disk.usableSpaceBytes = () => this.freeBytes;
    disk.write = (file, position, buffers, writeId) => {
      this.admit(position + Buffer.concat(buffers).length - disk.sizeBytes(file));
      return write.call(disk, file, position, buffers, writeId);
    };
    disk.writeSync = (file, position, buffer) => {
      this.admit(position + buffer.length - disk.sizeBytes(file));
      writeSync.call(disk, file, position, buffer);
    };
    disk.writeFileAtomic = (path, content, isDurable) => {
      this.admit(content.length);
      writeFileAtomic.call(disk, path, content, isDurable);
    };
  }

  get freeBytes(): number {
    return Math.max(0, this.totalBytes - this.sizeOf('/data'));
  }

  set freeBytes(freeBytes: number) {
    this.totalBytes = this.sizeOf('/data') + freeBytes;
  }

  private sizeOf(path: string): number {
    return this.disk
      .list(path)
      .reduce(
        (sum, it) => sum + (it.isDirectory ? this.sizeOf(`${path}/${it.name}`) : it.sizeBytes),
        0,
      );
  }

  private admit(addedBytes: number): void {
    if (addedBytes <= this.freeBytes) return;
    this.refusedCount++;
    throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
  }
}
