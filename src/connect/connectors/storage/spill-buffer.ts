/**
 * Byte buffers that move to a temporary file when memory is short. A sink that writes files cannot bound its memory by
 * ending them early: where a file ends must depend only on its records, or a restart would store records twice.
 */

import { randomUUID } from 'node:crypto';
import { type FileHandle, open, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { messageOf } from '../../../base/error-message.ts';
import { TEMPORARY_VARIABLE } from '../../../platform/files/temporary-files.ts';
import { ByteWriter } from '../../../schema/core/data/byte-writer.ts';
import { ConnectError } from '../../data/errors.ts';

/** The unit in which the temporary file is allocated. The unwritten rest of a page is a hole, and takes no space. */
const PAGE_BYTES = 256 << 10;
const NO_BYTES = Buffer.alloc(0);

/** The memory that the tasks of a process share. */
export class MemoryBudget {
  readonly limitBytes: number;
  usedBytes = 0;
  taskCount = 0;

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }
}

const PROCESS_BUDGET = new MemoryBudget(
  Math.min(getHeapStatistics().heap_size_limit / 8, 64 << 20),
);

/** The buffers of one task, and their temporary file. The caller never overlaps two asynchronous calls. */
export class SpillArea {
  readonly #budget: MemoryBudget;
  /** The buffers that have bytes in memory. */
  readonly #resident = new Set<SpillBuffer>();
  readonly #freePages: number[] = [];
  #pageCount = 0;
  #usedBytes = 0;
  #file: FileHandle | null = null;

  constructor(budget: MemoryBudget = PROCESS_BUDGET) {
    this.#budget = budget;
    budget.taskCount++;
  }

  /** Whether the process has exceeded its budget, and this task its share of it. */
  get isOverBudget(): boolean {
    const { usedBytes, limitBytes, taskCount } = this.#budget;
    return usedBytes > limitBytes && this.#usedBytes > limitBytes / taskCount;
  }

  /** Moves the largest buffers to the file, until the task uses half of its share. */
  async spill(): Promise<void> {
    const targetBytes = this.#budget.limitBytes / this.#budget.taskCount / 2;
    for (const buffer of [...this.#resident].sort((a, b) => b.residentBytes - a.residentBytes)) {
      if (this.#usedBytes <= targetBytes) return;
      await buffer.spill();
    }
  }

  async close(): Promise<void> {
    for (const buffer of this.#resident) buffer.clear();
    this.#budget.taskCount--;
    await this.#file?.close();
  }

  /** Records that a buffer's memory has changed by `deltaBytes`. */
  account(buffer: SpillBuffer, deltaBytes: number): void {
    this.#usedBytes += deltaBytes;
    this.#budget.usedBytes += deltaBytes;
    if (buffer.residentBytes > 0) this.#resident.add(buffer);
    else this.#resident.delete(buffer);
  }

  allocatePage(): number {
    return this.#freePages.pop() ?? this.#pageCount++;
  }

  freePages(pages: readonly number[]): void {
    for (const page of pages) this.#freePages.push(page);
  }

  /** Writes `bytes` to the file, or fills them from it. */
  async transfer(direction: 'read' | 'write', bytes: Buffer, position: number): Promise<void> {
    try {
      this.#file ??= await openAnonymousFile();
      for (let at = 0; at < bytes.length; ) {
        const range = [bytes, at, bytes.length - at, position + at] as const;
        const count =
          direction === 'read'
            ? (await this.#file.read(...range)).bytesRead
            : (await this.#file.write(...range)).bytesWritten;
        if (count === 0) throw new Error('unexpected end of file');
        at += count;
      }
    } catch (cause) {
      throw new ConnectError(
        `The open files do not fit in memory, and cannot be buffered in ${tmpdir()}: ${messageOf(cause)}. ` +
          `Set ${TEMPORARY_VARIABLE} to a writable directory with free space, or lower flush.size`,
        { cause },
      );
    }
  }
}

/** A sequence of bytes whose start may be in the temporary file. */
export class SpillBuffer {
  residentBytes = 0;
  readonly #area: SpillArea;
  #memory: ByteWriter | null = null;
  #pages: number[] = [];
  #spilledBytes = 0;

  constructor(area: SpillArea) {
    this.#area = area;
  }

  get sizeBytes(): number {
    return this.#spilledBytes + this.residentBytes;
  }

  append(bytes: Uint8Array): void {
    this.#memory ??= new ByteWriter();
    this.#memory.bytes(bytes);
    this.#setResidentBytes(this.residentBytes + bytes.length);
  }

  /** Returns all bytes, and keeps them. */
  async read(): Promise<Buffer> {
    const resident = this.#memory?.toBuffer() ?? NO_BYTES;
    if (this.#spilledBytes === 0) return resident;
    const bytes = Buffer.allocUnsafe(this.sizeBytes);
    resident.copy(bytes, this.#spilledBytes);
    for (const [index, page] of this.#pages.entries()) {
      const end = Math.min((index + 1) * PAGE_BYTES, this.#spilledBytes);
      await this.#area.transfer('read', bytes.subarray(index * PAGE_BYTES, end), page * PAGE_BYTES);
    }
    return bytes;
  }

  async spill(): Promise<void> {
    for (let rest = this.#memory?.toBuffer() ?? NO_BYTES; rest.length > 0; ) {
      const start = this.#spilledBytes % PAGE_BYTES;
      if (start === 0) this.#pages.push(this.#area.allocatePage());
      const piece = rest.subarray(0, PAGE_BYTES - start);
      await this.#area.transfer('write', piece, this.#pages.at(-1)! * PAGE_BYTES + start);
      this.#spilledBytes += piece.length;
      rest = rest.subarray(piece.length);
    }
    this.#memory = null;
    this.#setResidentBytes(0);
  }

  clear(): void {
    this.#area.freePages(this.#pages);
    this.#pages = [];
    this.#spilledBytes = 0;
    this.#memory = null;
    this.#setResidentBytes(0);
  }

  #setResidentBytes(sizeBytes: number): void {
    const deltaBytes = sizeBytes - this.residentBytes;
    this.residentBytes = sizeBytes;
    this.#area.account(this, deltaBytes);
  }
}

/** The file is unlinked at once, so that no other process can open it and a crash leaves nothing behind. */
async function openAnonymousFile(): Promise<FileHandle> {
  const path = join(tmpdir(), `odradek-spill-${randomUUID()}`);
  const file = await open(path, 'wx+', 0o600);
  await unlink(path);
  return file;
}
