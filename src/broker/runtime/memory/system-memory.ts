/**
 * Measures the memory that this process can still get, in its container and on its machine. `process.availableMemory`
 * does not fit: it counts a container's page cache as used, and ignores the limits of parent cgroups.
 */
import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { posix } from 'node:path';
import { orElse } from '../../../base/or-else.ts';

/** The names of a cgroup's files, and of the lines in `memory.stat` that the kernel can reclaim. */
const CGROUP_VERSIONS = [
  {
    membership: /^0::(\/.*)$/m,
    mount: '/sys/fs/cgroup',
    limit: 'memory.max',
    usage: 'memory.current',
    reclaimable: ['active_file', 'inactive_file', 'slab_reclaimable'],
  },
  {
    membership: /^\d+:(?:\w+,)*memory(?:,\w+)*:(\/.*)$/m,
    mount: '/sys/fs/cgroup/memory',
    limit: 'memory.limit_in_bytes',
    usage: 'memory.usage_in_bytes',
    reclaimable: ['total_active_file', 'total_inactive_file'],
  },
] as const;

/** The share of a machine that a process may take if the system does not report its reclaimable memory. */
const MACHINE_SHARE = 1 / 2;

export type SystemMemory = { readonly totalBytes: number; readonly availableBytes: number };

/** Returns the memory of the machine, and of each limited cgroup. `read` returns an empty text for a missing file. */
export function measureSystemMemory(read: (path: string) => string = readText): SystemMemory[] {
  const machineBytes = totalmem();
  const limits = [...cgroupLimits(read, machineBytes)];
  const containerBytes = process.constrainedMemory?.() || Infinity;
  if (containerBytes < machineBytes && limits.length === 0)
    limits.push({
      totalBytes: containerBytes,
      availableBytes: containerBytes - process.memoryUsage.rss(),
    });
  const meminfo = read('/proc/meminfo');
  const availableKib = numberAfter('MemAvailable:', meminfo);
  const availableBytes =
    availableKib === null
      ? machineBytes * MACHINE_SHARE - process.memoryUsage.rss()
      : (availableKib + (numberAfter('SwapFree:', meminfo) ?? 0)) * 1024;
  return [...limits, { totalBytes: machineBytes, availableBytes }];
}

function* cgroupLimits(
  read: (path: string) => string,
  machineBytes: number,
): Generator<SystemMemory> {
  const memberships = read('/proc/self/cgroup');
  for (const { membership, mount, limit, usage, reclaimable } of CGROUP_VERSIONS) {
    // A container may see its own cgroup at the mount point, whatever its path is.
    let path = membership.exec(memberships)?.[1];
    for (; path !== undefined; path = path === '/' ? undefined : posix.dirname(path)) {
      const directory = posix.resolve(mount + path);
      const totalBytes = Number(read(`${directory}/${limit}`)) || Infinity;
      if (totalBytes >= machineBytes) continue;
      const stat = read(`${directory}/memory.stat`);
      const cacheBytes = reclaimable.reduce((sum, it) => sum + (numberAfter(it, stat) ?? 0), 0);
      yield {
        totalBytes,
        availableBytes: totalBytes - Number(read(`${directory}/${usage}`)) + cacheBytes,
      };
    }
  }
}

function numberAfter(name: string, text: string): number | null {
  const match = new RegExp(`^${name} +(\\d+)`, 'm').exec(text);
  return match === null ? null : Number(match[1]);
}

function readText(path: string): string {
  return orElse(() => readFileSync(path, 'latin1'), '');
}
