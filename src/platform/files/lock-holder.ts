/** Determines whether the holder of a directory lock is still alive, as far as this process can tell. */

import { closeSync, fstatSync, openSync, readdirSync, statfsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { orElse } from '../../base/or-else.ts';
import { startProcess } from '../process/child-process.ts';
import { processAgeMs } from '../process/process-table.ts';
import { wallMs } from '../real-time.ts';
import {
  type FoundLock,
  type LockHolder,
  type LockInode,
  localHostIdentity,
  parseHolder,
  processStartTime,
  readProcFile,
} from './lock-file.ts';

export type HolderStatus = {
  /** Description of the holder, for messages. */
  readonly description: string;
  /** Whether the holder's process is visible to this process. */
  readonly isVisible: boolean;
  /**
   * Whether the lock's holder is known to be alive. If false, the caller must watch whether the lock file's
   * modification time is still being updated.
   */
  readonly isCertain: boolean;
  /** Whether the holder has a kernel lock, which can be tested from any container on this kernel. */
  readonly isGuarded: boolean;
};

/** `ps` rounds both the current time and a process's start time to seconds. */
const AGE_TOLERANCE_MS = 2000;
/** Linux's initial PID namespace (PROC_PID_INIT_INO), which contains all others. */
const FIRST_PID_NAMESPACE = 'pid:[4026531836]';
/**
 * Magic numbers of ext, XFS, Btrfs, tmpfs, overlayfs, ZFS and F2FS. Only one kernel at a time mounts such a file
 * system.
 */
const LOCAL_FILE_SYSTEMS: ReadonlySet<number> = new Set([
  0xef53, 0x58465342, 0x9123683e, 0x01021994, 0x794c7630, 0x2fc12fc1, 0xf2f52010,
]);

/**
 * Returns the content of `/proc/locks`, or '' on other systems than Linux. The read takes 10 ms, or 40 ms on a busy
 * machine, because the kernel first synchronizes with all CPUs.
 */
export function readKernelLocks(): string {
  return readProcFile('locks');
}

/** Like `readKernelLocks`, without blocking the event loop. */
export function readKernelLocksAsync(): Promise<string> {
  return readFile('/proc/locks', 'utf8').catch(() => '');
}

export function isInContainer(): boolean {
  const { pidNamespace } = localHostIdentity();
  return pidNamespace !== '' && pidNamespace !== FIRST_PID_NAMESPACE;
}

/**
 * Returns the holder of a lock. Returns null if the file names no process, the process has exited, or the file is a
 * copy of another directory's lock.
 */
export function findLockHolder(path: string, lock: FoundLock): HolderStatus | null {
  const holder = parseHolder(lock.text);
  if (holder === null || holder.isReleased) return null;
  const { processId, processStart, place, isGuarded } = holder;
  if (place === null) return isRunning(holder, lock) ? visibleHolder(processId, true) : null;
  const here = localHostIdentity();
  const isSameKernel = place.bootId === here.bootId;
  // A different inode or device means that the lock file is a copy. Device numbers are comparable only within one
  // kernel.
  if (place.inode !== lock.inode || (isSameKernel && place.device !== lock.device)) return null;
  if (isSameKernel && place.pidNamespace === here.pidNamespace) {
    if (!isRunning(holder, lock)) return null;
    // If the lock file has no process start time, a running process with that id may be an unrelated one.
    const isCertain =
      processStart !== '' || processId === process.pid || predatesLock(processId, lock);
    return visibleHolder(processId, isCertain);
  }
  if (!isSameKernel && isOnLocalFileSystem(dirname(path))) return null;
  const who = `a broker in another container or on another host (process ${processId} on ${place.hostName})`;
  return {
    description: who,
    isVisible: false,
    isCertain: false,
    isGuarded: isGuarded && isSameKernel,
  };
}

export function visibleHolder(processId: number, isCertain: boolean): HolderStatus {
  return { description: `process ${processId}`, isVisible: true, isCertain, isGuarded: false };
}

/**
 * Returns true if the process already ran when the holder last touched the lock. Its id cannot have been reused since,
 * so it is the holder, even if it is suspended. False proves nothing, because the clock may have been set forward.
 */
function predatesLock(processId: number, { modifiedMs }: FoundLock): boolean {
  const lockAgeMs = wallMs() - modifiedMs;
  const ageMs = processAgeMs(processId);
  return ageMs !== null && ageMs + AGE_TOLERANCE_MS >= lockAgeMs;
}

function isRunning({ processId, processStart, place }: LockHolder, lock: LockInode): boolean {
  // If the lock names this process id, check for an open descriptor. The holder may be another thread, another copy of
  // this module (test runners load several), or an earlier process with the same id.
  if (processId === process.pid) return isOpenHere(lock, place?.descriptor);
  try {
    process.kill(processId, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false;
  }
  return processStartTime(processId) === processStart;
}

/**
 * Returns true if this process has the lock file open, as a lock's holder does until it releases the lock. The check
 * covers all threads, because they share file descriptors. Node closes those of a worker thread when the thread ends.
 */
function isOpenHere({ device, inode }: LockInode, descriptor: number | undefined): boolean {
  return (descriptor === undefined ? listDescriptors() : [descriptor]).some((file) => {
    const stats = orElse(() => fstatSync(file), null);
    return stats?.ino === inode && stats.dev === device;
  });
}

/** Returns the open file descriptors of this process. The list is empty on Windows, which has no `/dev/fd`. */
function listDescriptors(): number[] {
  return orElse(() => readdirSync('/dev/fd').map(Number), []);
}

export function isOnLocalFileSystem(directory: string): boolean {
  return process.platform === 'linux' && LOCAL_FILE_SYSTEMS.has(statfsSync(directory).type);
}

/**
 * Returns the Apache Kafka broker that uses the directory, if its process is visible here. Kafka takes a kernel lock on
 * the file and leaves its old content in place. `kernelLocks` is the result of `readKernelLocks`.
 */
export function findKafka({ device, inode }: LockInode, kernelLocks: string): HolderStatus | null {
  const major = ((device >>> 8) & 0xfff).toString(16).padStart(2, '0');
  const minor = ((device & 0xff) | ((device >>> 12) & 0xfff00)).toString(16).padStart(2, '0');
  const line = new RegExp(`POSIX .* (\\d+) ${major}:${minor}:${inode} `);
  const [, processId] = line.exec(kernelLocks) ?? [];
  if (processId === undefined) return null;
  return {
    ...visibleHolder(Number(processId), true),
    description: `process ${processId} (Apache Kafka)`,
  };
}

/**
 * Takes a kernel lock on an open file for as long as it stays open. The lock is visible from every container and is
 * released when the process dies. Node has no API for this, so flock(1) locks an inherited descriptor; the lock belongs
 * to the open file, not to the child process. Resolves to false if the file is already locked, and to null if flock(1)
 * is unavailable.
 */
export function takeKernelLock(file: number): Promise<boolean | null> {
  return new Promise((resolve) => {
    const child = startProcess('flock', ['-n', '3'], {
      stdio: ['ignore', 'ignore', 'ignore', file],
    });
    child.once('error', () => resolve(null));
    child.once('exit', (code) => resolve(code === 0 ? true : code === 1 ? false : null));
  });
}

/** Whether the holder of a kernel-locked file has exited. Resolves to null if that cannot be determined. */
export async function hasHolderExited(path: string): Promise<boolean | null> {
  const file = orElse(() => openSync(path, 'r'), null);
  if (file === null) return null;
  try {
    return await takeKernelLock(file);
  } finally {
    closeSync(file);
  }
}
