/**
 * Tests that RecordingFile bounds its unwritten bytes and writes them in order, both synchronously and asynchronously.
 */
import { pbkdf2 } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { RecordingFile } from '../../../src/broker/recorder/recording-file.ts';

const PIECE_BYTES = 100_000;
/** Twice the limit on queued bytes, because the same amount can be in flight. */
const UNWRITTEN_BYTES_MAX = 2 * 4 * 1024 * 1024;

const hashPassword = promisify(pbkdf2);

let directory: string;
let path: string;
let file: RecordingFile;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-recording-file-'));
  path = join(directory, 'file');
  file = new RecordingFile(path, (error) => expect(error).toBeNull());
});
afterEach(() => rmSync(directory, { recursive: true }));

function newPieces(count: number): Buffer[] {
  return Array.from({ length: count }, (_, i) => Buffer.alloc(PIECE_BYTES, i + 1));
}

it('the recording file blocks a writer that is faster than the disk', async () => {
  const pieces = newPieces(200);
  let unwrittenBytes = 0;
  let mostBytes = 0;
  // The event loop does not run here, so no asynchronous write is reported as complete.
  for (const piece of pieces) {
    unwrittenBytes += piece.length;
    file.append(piece, () => {
      unwrittenBytes -= piece.length;
    });
    mostBytes = Math.max(mostBytes, unwrittenBytes);
  }
  const allBytes = pieces.length * PIECE_BYTES;
  expect(mostBytes).toBeLessThan(UNWRITTEN_BYTES_MAX);
  expect(statSync(path).size).toBeGreaterThan(allBytes - UNWRITTEN_BYTES_MAX);
  await file.close();
  expect(unwrittenBytes).toBe(0);
  expect(readFileSync(path).equals(Buffer.concat(pieces))).toBe(true);
});

it('the recording file never leaves a gap in the file, even while the thread pool is busy', async () => {
  const others = Array.from({ length: 8 }, () => hashPassword('a', 'b', 30_000, 32, 'sha512'));
  const pieces = newPieces(60);
  for (const piece of pieces) file.append(piece, () => {});
  // This is what a process killed at this point would leave on disk.
  const left = readFileSync(path);
  expect(left.length).toBeGreaterThan(0);
  expect(left.equals(Buffer.concat(pieces).subarray(0, left.length))).toBe(true);
  await Promise.all(others);
  await file.close();
  expect(readFileSync(path).equals(Buffer.concat(pieces))).toBe(true);
});
