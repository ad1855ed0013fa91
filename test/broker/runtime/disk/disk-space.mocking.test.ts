import { expect, it, vi } from 'vitest';
import { diskSpace } from '../../../../src/broker/runtime/disk/disk-space.ts';

const statfsSync = vi.hoisted(() => vi.fn());
vi.mock('node:fs', () => ({ statfsSync }));

it.each([
  ['frsize, on a shared folder with a larger transfer size', { bsize: 1_048_576, frsize: 4096 }],
  ['bsize, if Node does not report frsize', { bsize: 4096 }],
  ['bsize, if the file system does not set frsize', { bsize: 4096, frsize: 0 }],
])('counts disk space in blocks of %s', (_, sizes) => {
  statfsSync.mockReturnValue({ ...sizes, blocks: 1000, bfree: 20, bavail: 10 });
  expect(diskSpace('/data')).toEqual({ totalBytes: 4_096_000, usableBytes: 40_960 });
});
