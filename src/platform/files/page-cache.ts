/** Identifies the page cache that holds a directory's unflushed writes, which outlives a process but not a boot. */

import { statfsSync } from 'node:fs';
import { runProcessSync } from '../process/child-process.ts';
import { readProcFile } from './lock-file.ts';
import { isOnLocalFileSystem } from './lock-holder.ts';

const SYSCTL_TIMEOUT_MS = 2000;

let bootId: string | null = null;

/** Returns the kernel's boot id, or '' if it has none or the directory's file system is not known to be local. */
export function pageCacheId(directory: string): string {
  const isMacOs = process.platform === 'darwin';
  // macOS numbers its file system types as it loads them. The type of the root is APFS.
  const isLocal = isMacOs
    ? statfsSync(directory).type === statfsSync('/').type
    : isOnLocalFileSystem(directory);
  if (!isLocal) return '';
  bootId ??= isMacOs ? readBootSession() : readProcFile('sys/kernel/random/boot_id');
  return bootId;
}

function readBootSession(): string {
  const { status, stdout } = runProcessSync('/usr/sbin/sysctl', ['-n', 'kern.bootsessionuuid'], {
    timeout: SYSCTL_TIMEOUT_MS,
  });
  return status === 0 ? stdout.trim() : '';
}
