/** Stores what a broker writes during a replay in a temporary file, so that the broker can read it back. */
import { closeSync, mkdtempSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { WrittenBytes } from './written-files.ts';

export class TempFileStore implements WrittenBytes {
  /** The temporary file, or null until the first write. */
  private file: number | null = null;
  private directory = '';
  private sizeBytes = 0;

  keep(buffers: readonly Uint8Array[]): number {
    const file = this.open();
    const storedAt = this.sizeBytes;
    for (const buffer of buffers) {
      for (let done = 0; done < buffer.length; ) {
        const written = writeSync(file, buffer, done, buffer.length - done, this.sizeBytes);
        done += written;
        this.sizeBytes += written;
      }
    }
    return storedAt;
  }

  readInto(target: Uint8Array, storedAt: number): void {
    const file = this.open();
    for (let done = 0; done < target.length; ) {
      const read = readSync(file, target, done, target.length - done, storedAt + done);
      if (read === 0) throw new Error('the temporary file is shorter than the data written to it');
      done += read;
    }
  }

  close(): void {
    if (this.file === null) return;
    closeSync(this.file);
    this.file = null;
    rmSync(this.directory, { recursive: true, force: true });
  }

  private open(): number {
    if (this.file !== null) return this.file;
    this.directory = mkdtempSync(join(tmpdir(), 'odradek-replay-'));
    this.file = openSync(join(this.directory, 'written'), 'w+', 0o600);
    // Except on Windows, an open file can be unlinked, so nothing is left behind however the process exits.
    if (process.platform !== 'win32') rmSync(this.directory, { recursive: true });
    return this.file;
  }
}
