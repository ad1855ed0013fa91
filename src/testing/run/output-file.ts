/**
 * Collects a hidden command's output in a file without a name. Node's pipes are sockets, which a command cannot open as
 * `/dev/stdout` or `/dev/stderr`.
 */
import { randomUUID } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const READ_BYTES_MAX = 64 * 1024;

export function openOutputFile(): number {
  const path = join(tmpdir(), `odradek-output-${randomUUID()}`);
  const fd = openSync(path, 'ax+', 0o600);
  unlinkSync(path);
  return fd;
}

/** Returns the end of the output. */
export function closeOutputFile(fd: number): Buffer {
  try {
    const { size } = fstatSync(fd);
    const end = Buffer.alloc(Math.min(size, READ_BYTES_MAX));
    return end.subarray(0, readSync(fd, end, 0, end.length, size - end.length));
  } finally {
    closeSync(fd);
  }
}
