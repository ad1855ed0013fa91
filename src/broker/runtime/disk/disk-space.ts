/** The size and the free space of a file system. */
import { type StatsFs, statfsSync } from 'node:fs';

/**
 * Linux counts blocks in `frsize`, which only newer versions of Node report. `bsize` is the preferred transfer size, and is
 * larger on some shared folders of virtual machines.
 */
export function diskSpace(path: string): { totalBytes: number; usableBytes: number } {
  const { blocks, bavail, bsize, frsize }: StatsFs & { frsize?: number } = statfsSync(path);
  const blockBytes = frsize || bsize;
  return { totalBytes: blocks * blockBytes, usableBytes: bavail * blockBytes };
}
