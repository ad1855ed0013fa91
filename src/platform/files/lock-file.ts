/**
 * The `.lock` file of a log directory, which identifies its holder. The first line, written by every release, has the
 * process id and, on Linux, the process start time. The second says where the process runs and which inode the file
 * has, so that a copy of the directory does not count as in use. Further lines are appended: when the holder also has a
 * kernel lock on the file, when it changes its note for the next holder, and when it releases a lock that has a note.
 * Apache Kafka takes a kernel lock on the same file and leaves it empty.
 */

import {
  closeSync,
  fstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  renameSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { tryParseJson } from '../../base/json/try-parse.ts';
import { orElse } from '../../base/or-else.ts';
import { storedText } from '../../base/text/decode-text.ts';
import { newUuid } from '../new-uuid.ts';

export type HostIdentity = {
  readonly hostName: string;
  /** The kernel's boot id, which all its containers share. On other systems than Linux, the host name. */
  readonly bootId: string;
  /** The PID namespace in which the process id is valid. Empty on other systems than Linux. */
  readonly pidNamespace: string;
};

export type LockHolder = {
  readonly processId: number;
  readonly processStart: string;
  /**
   * The host and PID namespace of the lock's holder, and the file's identity. Null for a lock written by release 0.1.0.
   */
  readonly place: (HostIdentity & LockInode & LockDescriptor) | null;
  readonly isGuarded: boolean;
  readonly isReleased: boolean;
  readonly note: string;
};

/** The descriptor with which the holder keeps the lock open. For a lock file without it, all descriptors are searched. */
type LockDescriptor = { readonly descriptor?: number };

/** The content and identity of a lock file when it was read. */
export type FoundLock = LockInode & {
  readonly text: string;
  /** Modification time of the file, which a live holder updates periodically. */
  readonly modifiedMs: number;
};

/** The appended lines. The text of a note follows its mark. */
export const LockMark = { GUARDED: 'guarded', RELEASED: 'released', NOTE: 'note ' } as const;

/** Reads a lock file. Returns null if it does not exist, for example because its holder has just released it. */
export function readLock(path: string): FoundLock | null {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
  try {
    const { dev: device, ino: inode, mtimeMs: modifiedMs } = fstatSync(file);
    return { text: storedText(readFileSync(file)), device, inode, modifiedMs };
  } finally {
    closeSync(file);
  }
}

/** Identifies a file by device and inode. */
export type LockInode = { readonly device: number; readonly inode: number };
export type NewLock = LockInode & { readonly file: number; readonly text: string };

/**
 * Creates the lock file, or returns null if it exists. The file stays open, so that its inode cannot be reused by a
 * later lock.
 */
export function writeNewLock(path: string): NewLock | null {
  let file: number;
  try {
    file = openSync(path, 'wx');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return null;
    throw error;
  }
  try {
    const { dev: device, ino: inode } = fstatSync(file);
    const place = { ...localHostIdentity(), device, inode, descriptor: file };
    const text = `${process.pid} ${processStartTime(process.pid)}\n${JSON.stringify(place)}\n`;
    writeSync(file, text);
    return { file, text, device, inode };
  } catch (error) {
    closeSync(file);
    unlinkSync(path);
    throw error;
  }
}

/** Returns the last holder's note, or '' if the file is a copy of the one that the holder wrote. */
export function noteIn({ text, device, inode }: FoundLock): string {
  const holder = parseHolder(text);
  return holder?.place?.inode === inode && holder.place.device === device ? holder.note : '';
}

/** Removes a stale lock file, unless a third broker has already replaced it with its own. */
export function removeLock(path: string, stale: FoundLock): void {
  const aside = `${path}.${newUuid()}`;
  try {
    renameSync(path, aside);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw error;
  }
  const moved = readLock(aside);
  if (moved === null) return;
  if (moved.text === stale.text && moved.inode === stale.inode) unlinkSync(aside);
  else renameSync(aside, path);
}

/** Parses a lock file. Returns null if it names no process, as with Apache Kafka's empty file. */
export function parseHolder(text: string): LockHolder | null {
  const [process = '', place = '', ...marks] = text.split('\n');
  const [, processId, processStart = ''] = /^([1-9]\d*) (\d*)$/.exec(process) ?? [];
  if (processId === undefined) return null;
  return {
    processId: Number(processId),
    processStart,
    place: place === '' ? null : (tryParseJson(place) as LockHolder['place']),
    isGuarded: marks.includes(LockMark.GUARDED),
    isReleased: marks.includes(LockMark.RELEASED),
    note: marks.findLast((it) => it.startsWith(LockMark.NOTE))?.slice(LockMark.NOTE.length) ?? '',
  };
}

let place: HostIdentity | null = null;

export function localHostIdentity(): HostIdentity {
  place ??= {
    hostName: hostname(),
    bootId: readProcFile('sys/kernel/random/boot_id') || hostname(),
    pidNamespace: orElse(() => readlinkSync('/proc/self/ns/pid'), ''),
  };
  return place;
}

/**
 * Returns a process's start time in clock ticks after boot on Linux, and '' elsewhere. Process ids are reused, but id
 * and start time together are unique. Returns 'ended' for a zombie, which no longer holds any lock.
 */
export function processStartTime(processId: number): string {
  const stat = readProcFile(`${processId}/stat`);
  // The second field, the name, may contain spaces. The state is the third field and the start time the 22nd.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields[0] === 'Z' ? 'ended' : (fields[19] ?? '');
}

/** Reads a file below `/proc`. Returns '' if it is unavailable, as on other systems than Linux. */
export function readProcFile(name: string): string {
  return orElse(() => readFileSync(`/proc/${name}`, 'utf8').trim(), '');
}
