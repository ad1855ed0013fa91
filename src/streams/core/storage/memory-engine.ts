/** The default engine. Its files are buffers outside the JavaScript heap, so a new process restores whole changelogs. */
import { partitionPoint } from '../../../base/collections/binary-search.ts';
import { LsmEngine } from './lsm-engine.ts';
import type { Folder, StoredFile } from './medium.ts';

const FOLDER: Folder = {
  readManifest: () => null,
  writeManifest: () => {},
  create: () => new MemoryFile(),
  openOnly: () => new Map(),
};

export class MemoryEngine extends LsmEngine {
  constructor() {
    super({ isDurable: false, taskIds: () => [], open: () => FOLDER, delete: () => {} });
  }
}

class MemoryFile implements StoredFile {
  sizeBytes = 0;
  private readonly chunks: Buffer[] = [];
  private readonly chunkStarts: number[] = [];

  append(bytes: Buffer): void {
    // A pooled buffer would keep its whole pool in memory.
    const chunk = Buffer.allocUnsafeSlow(bytes.length);
    bytes.copy(chunk);
    this.chunks.push(chunk);
    this.chunkStarts.push(this.sizeBytes);
    this.sizeBytes += bytes.length;
  }

  read(position: number, length: number): Buffer {
    const { chunkStarts } = this;
    const index = partitionPoint(0, chunkStarts.length, (at) => chunkStarts[at]! <= position) - 1;
    const start = position - chunkStarts[index]!;
    return this.chunks[index]!.subarray(start, start + length);
  }

  sync(): void {}

  remove(): void {}
}
