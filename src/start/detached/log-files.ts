/** Reads the log of a detached broker, and keeps the latest log of each directory after its broker has exited. */

import { createHash } from 'node:crypto';
import {
  closeSync,
  fstatSync,
  linkSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { keepTemporaryFile } from '../../platform/files/temporary-files.ts';
import { setInterval, wallMs } from '../../platform/real-time.ts';
import { privateDirectory } from '../project/private-directory.ts';
import { directoryKey } from '../project/project-directories.ts';

const KEPT_MS = 7 * 24 * 60 * 60 * 1000;
const FOLLOW_INTERVAL_MS = 200;
/** Copying blocks the broker. */
const FOLLOW_BYTES_MAX = 4 * 1024 * 1024;
const CHUNK_BYTES = 64 * 1024;
const LINE_FEED = 0x0a;

export function keptLogPath(directory: string): string {
  const name = createHash('sha256').update(directoryKey(directory)).digest('hex').slice(0, 16);
  return join(privateDirectory('logs'), `${name}.log`);
}

/** Gives the log a second name, which outlasts both a shutdown and a crash. Removes the logs that are over a week old. */
export function keepLog(path: string, directory: string): void {
  try {
    rmSync(keptLogPath(directory), { force: true });
    linkSync(path, keptLogPath(directory));
    const logs = privateDirectory('logs');
    for (const other of readdirSync(logs).map((name) => join(logs, name))) {
      const { mtimeMs, nlink } = statSync(other);
      if (nlink === 1 && wallMs() - mtimeMs > KEPT_MS) rmSync(other);
    }
  } catch {
    // The file system has no hard links, or another broker is doing the same. Neither should fail the startup.
  }
}

/**
 * Restores this process's log after its deletion. The broker and its children still write to the deleted file, which
 * cannot get a name again, so a new file follows it from then on.
 */
export function keepOpenLog(path: string, directory: string): void {
  const original = openSync(path, 'r');
  let copy: { readonly file: number; position: number } | null = null;
  const follow = (bytesMax: number = FOLLOW_BYTES_MAX): void => {
    if (copy === null) return;
    try {
      for (const end = copy.position + bytesMax; copy.position < end; ) {
        const chunk = readChunk(original, copy.position);
        if (chunk.length === 0) return;
        copy.position += writeSync(copy.file, chunk);
      }
    } catch {
      // The disk is full. The next call continues.
    }
  };
  keepTemporaryFile(path, () => {
    const file = openSync(path, 'wx');
    if (copy === null) setInterval(follow, FOLLOW_INTERVAL_MS).unref();
    else closeSync(copy.file);
    copy = { file, position: 0 };
    follow();
    keepLog(path, directory);
  });
  keepTemporaryFile(keptLogPath(directory), () => keepLog(path, directory));
  process.once('exit', () => follow(Infinity));
}

/** Returns up to `sizeBytes` from `position` on. */
export function readChunk(file: number, position: number, sizeBytes: number = CHUNK_BYTES): Buffer {
  const bytes = Buffer.alloc(sizeBytes);
  return bytes.subarray(0, readSync(file, bytes, 0, sizeBytes, position));
}

/** Returns the position at which the last `count` lines begin. */
export function startOfLastLines(file: number, count: number): number {
  const { size } = fstatSync(file);
  if (count === 0) return size;
  let found = 0;
  // The file's last byte belongs to its last line, even if it is a line feed.
  for (let end = size - 1; end > 0; end -= CHUNK_BYTES) {
    const start = Math.max(0, end - CHUNK_BYTES);
    const at = readChunk(file, start, end - start).findLastIndex(
      (byte) => byte === LINE_FEED && ++found === count,
    );
    if (at >= 0) return start + at + 1;
  }
  return 0;
}

export function lastLines(path: string, count: number): string {
  const file = openSync(path, 'r');
  try {
    const start = Math.max(startOfLastLines(file, count), fstatSync(file).size - CHUNK_BYTES);
    return readChunk(file, start).toString();
  } finally {
    closeSync(file);
  }
}
