/**
 * Encodes numbers, bytes and values for a recording (`event-reader.ts` decodes them). They are written sequentially, in
 * blocks that each have a length and a checksum.
 */
import { serialize } from 'node:v8';
import { crc32c } from '../../base/crc32c.ts';
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';
import type { RecordingFile } from './recording-file.ts';

/** Format version in the first line of the file. It is incremented with each incompatible change. */
export const FORMAT = 3;
export const FILE_SIGNATURE = 'odradek recording ';
const FIRST_LINE = `${FILE_SIGNATURE}${FORMAT}\n`;
/** A block header has three 4-byte fields: the content size, the content checksum, and a checksum of those two. */
export const BLOCK_HEADER_BYTES = 12;
/** Size of the header fields that the header checksum covers. */
export const BLOCK_NUMBERS_BYTES = 8;
/**
 * Flag in the size field of a block that was written without a copy or checksum. Record batches have their own CRCs.
 */
export const ZERO_COPY_FLAG: number = 2 ** 31;
/** Size of a write buffer, small enough to stay in the CPU cache. */
export const CHUNK_BYTES: number = 256 * 1024;
/** Maximum encoded size of a number: ten bytes for an integer, nine for any other number. */
const NUMBER_BYTES_MAX = 10;
/** Integers below this magnitude are written as varints, because they stay exact with a sign bit added. */
const INTEGER_MAX = 2 ** 51;
/** Size of a recording that contains no events. */
export const EMPTY_BYTES: number = FIRST_LINE.length;
/**
 * Maximum time that recorded events stay buffered in memory. A killed process loses the events of at most this period.
 */
const FLUSH_AFTER_MS = 100;

/** A write buffer that holds consecutive blocks. */
type Chunk = {
  readonly memory: Buffer;
  /** Number of its blocks that are not yet written to the file. */
  waitingCount: number;
  isFull: boolean;
};

export class EventWriter {
  private readonly file: RecordingFile;
  private readonly free: Chunk[];
  private chunk: Chunk;
  private memory: Buffer;
  private blockStart: number;
  private at: number;
  private timer: NodeJS.Timeout | null;

  constructor(file: RecordingFile) {
    this.file = file;
    file.append(Buffer.from(FIRST_LINE), () => {});
    this.free = [];
    this.chunk = newChunk();
    this.memory = this.chunk.memory;
    this.blockStart = 0;
    this.at = BLOCK_HEADER_BYTES;
    this.timer = null;
  }

  byte(value: number): void {
    this.reserve(1);
    this.memory[this.at++] = value;
  }

  /** Writes any number. Small integers take one byte. */
  number(value: number): void {
    this.reserve(NUMBER_BYTES_MAX);
    const { memory } = this;
    const isInteger = Number.isInteger(value) && Math.abs(value) < INTEGER_MAX;
    if (!isInteger || Object.is(value, -0)) {
      memory[this.at++] = 0;
      this.at = memory.writeDoubleLE(value, this.at);
      return;
    }
    let rest = value < 0 ? -2 * value : 2 * value + 1;
    while (rest >= 0x80) {
      memory[this.at++] = (rest % 0x80) + 0x80;
      rest = Math.floor(rest / 0x80);
    }
    memory[this.at++] = rest;
  }

  bytes(source: Uint8Array): void {
    this.number(source.length);
    this.copy(source);
  }

  value(value: unknown): void {
    this.bytes(serialize(value));
  }

  /** Writes bytes without a length prefix. The reader must know the length. */
  copy(source: Uint8Array): void {
    let done = 0;
    while (done < source.length) {
      this.reserve(1);
      const sizeBytes = Math.min(source.length - done, CHUNK_BYTES - this.at);
      const isWhole = sizeBytes === source.length;
      this.memory.set(isWhole ? source : source.subarray(done, done + sizeBytes), this.at);
      this.at += sizeBytes;
      done += sizeBytes;
    }
  }

  /** Like `copy`, but writes directly from `source`, which must stay valid until `onWritten`. */
  lend(source: Uint8Array, onWritten: () => void): void {
    this.endBlock();
    this.reserve(0);
    this.appendBlock(source.length + ZERO_COPY_FLAG, 0);
    this.file.append(source, onWritten);
  }

  /** Schedules a flush, unless one is already scheduled. */
  flushSoon(): void {
    this.timer ??= setTimeout(this.flush, FLUSH_AFTER_MS).unref();
  }

  readonly flush = (): void => {
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
    this.endBlock();
    this.file.flush();
  };

  private reserve(sizeBytes: number): void {
    if (this.at + sizeBytes > CHUNK_BYTES) this.endChunk();
  }

  private endChunk(): void {
    const { chunk } = this;
    this.endBlock();
    chunk.isFull = true;
    this.recycle(chunk);
    this.chunk = this.free.pop() ?? newChunk();
    this.chunk.isFull = false;
    this.memory = this.chunk.memory;
    this.blockStart = 0;
    this.at = BLOCK_HEADER_BYTES;
  }

  private endBlock(): void {
    const contentStart = this.blockStart + BLOCK_HEADER_BYTES;
    const sizeBytes = this.at - contentStart;
    if (sizeBytes > 0) this.appendBlock(sizeBytes, crc32c(this.memory, contentStart, this.at));
  }

  /** Fills in the header at `blockStart` and appends the bytes from there to `at` to the file. */
  private appendBlock(sizeBytes: number, checksum: number): void {
    const { chunk, memory, blockStart, at } = this;
    const numbersEnd = blockStart + BLOCK_NUMBERS_BYTES;
    memory.writeUInt32LE(sizeBytes, blockStart);
    memory.writeUInt32LE(checksum, blockStart + 4);
    memory.writeUInt32LE(crc32c(memory, blockStart, numbersEnd), numbersEnd);
    chunk.waitingCount++;
    this.file.append(memory.subarray(blockStart, at), () => {
      chunk.waitingCount--;
      this.recycle(chunk);
    });
    this.blockStart = at;
    this.at = at + BLOCK_HEADER_BYTES;
  }

  private recycle(chunk: Chunk): void {
    if (chunk.isFull && chunk.waitingCount === 0) this.free.push(chunk);
  }
}

function newChunk(): Chunk {
  return { memory: Buffer.allocUnsafeSlow(CHUNK_BYTES), waitingCount: 0, isFull: false };
}
