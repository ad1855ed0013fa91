import { expect, it } from 'vitest';
import { measureSystemMemory } from '../../../../src/broker/runtime/memory/system-memory.ts';

it.each<[string, Record<string, string>]>([
  [
    'a parent cgroup of version 2',
    {
      '/proc/self/cgroup': '0::/pod/job\n',
      '/sys/fs/cgroup/pod/job/memory.max': 'max\n',
      '/sys/fs/cgroup/pod/memory.max': '1000\n',
      '/sys/fs/cgroup/pod/memory.current': '990\n',
      '/sys/fs/cgroup/pod/memory.stat': 'file 700\nshmem 200\ninactive_file 300\nactive_file 200\n',
    },
  ],
  [
    'a container with cgroups of version 1',
    {
      '/proc/self/cgroup': '4:memory:/docker/1d0b\n0::/\n',
      '/sys/fs/cgroup/memory/memory.limit_in_bytes': '1000\n',
      '/sys/fs/cgroup/memory/memory.usage_in_bytes': '990\n',
      '/sys/fs/cgroup/memory/memory.stat':
        'total_cache 700\ntotal_inactive_file 300\ntotal_active_file 200\n',
    },
  ],
])('the page cache of %s is available, and its shared memory is not', (_, files) => {
  files['/proc/meminfo'] = 'MemFree:     1 kB\nMemAvailable:     4 kB\n';
  expect(measureSystemMemory((path) => files[path] ?? '')).toMatchObject([
    { totalBytes: 1000, availableBytes: 510 },
    { availableBytes: 4096 },
  ]);
});

it('free swap is available', () => {
  const read = (path: string) =>
    path === '/proc/meminfo' ? 'MemAvailable: 4 kB\nSwapFree: 6 kB\n' : '';
  expect(measureSystemMemory(read).at(-1)).toMatchObject({ availableBytes: 10_240 });
});
