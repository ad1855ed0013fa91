/** Reads a segment file for its upload, outside the broker's tick. */
import { open } from 'node:fs/promises';
import type { Disk } from '../../log/disk.ts';
import { MemoryDisk } from '../disk/memory-disk.ts';

/** Fills `target` from a position of the file, and returns the number of bytes read. */
export type ReadFile = (path: string, position: number, target: Buffer) => Promise<number>;

/** The file is opened for each part, so that a slow store does not keep it from being deleted or renamed. */
export function segmentFiles(disk: Disk): ReadFile {
  if (!(disk instanceof MemoryDisk)) return readRange;
  return async (path, position, target) => {
    const file = disk.open(path, false);
    try {
      return disk.readSync(file, position, target);
    } finally {
      disk.close(file);
    }
  };
}

async function readRange(path: string, position: number, target: Buffer): Promise<number> {
  const file = await open(path);
  try {
    return (await file.read(target, 0, target.length, position)).bytesRead;
  } finally {
    await file.close();
  }
}
