/** Reads the output of `EventWriter`, up to the last complete block. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { deserialize } from 'node:v8';
import { crc32c } from '../../base/crc32c.ts';
import { UserError } from '../../base/user-error.ts';
import {
  BLOCK_HEADER_BYTES,
  BLOCK_NUMBERS_BYTES,
  CHUNK_BYTES,
  FILE_SIGNATURE,
  FORMAT,
  ZERO_COPY_FLAG,
} from './event-writer.ts';

const FLOAT_BYTES = 8;
const FIRST_LINE_BYTES_MAX = 32;
const FIRST_LINE = new RegExp(`^${FILE_SIGNATURE}(\\d+)\n`);

/** The recording ends in the middle of an event, because the process was killed or the disk was full. */
export class RecordingCutError extends Error {
  constructor() {
    super('the recording ends in the middle of an event');
  }
}

/** A checksum in the recording is wrong, because the file was modified or corrupted. */
export class RecordingDamagedError extends UserError {
  constructor(positionBytes: number) {
    super(`the recording is damaged: the data at byte ${positionBytes} is corrupt`);
  }
}

export class EventReader {
  private readonly file: number;
  private readonly header: Buffer;
  private readonly memory: Buffer;
  private block: Buffer;
  private at: number;
  /** File position of the next block. */
  private positionBytes: number;

  /** Opens a recording. Throws a `UserError` if the file is not one. */
  constructor(path: string) {
    this.file = openRecording(path);
    this.header = Buffer.alloc(BLOCK_HEADER_BYTES);
    this.memory = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    this.block = this.memory.subarray(0, 0);
    this.at = 0;
    try {
      this.positionBytes = readFirstLine(this.file, path);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  close(): void {
    closeSync(this.file);
  }

  /** Reads one byte. Returns 0, which is not an event code, at the end of the recording. */
  byte(): number {
    return this.fill() ? this.block[this.at++]! : 0;
  }

  /** Like `byte`, but leaves the byte to be read again. */
  peek(): number {
    return this.fill() ? this.block[this.at]! : 0;
  }

  number(): number {
    let code = 0;
    let scale = 1;
    for (;;) {
      const byte = this.nextByte();
      if (byte < 0x80) {
        code += byte * scale;
        break;
      }
      code += (byte - 0x80) * scale;
      scale *= 0x80;
    }
    if (code === 0) return this.take(FLOAT_BYTES).readDoubleLE(0);
    return code % 2 === 0 ? -code / 2 : (code - 1) / 2;
  }

  /** Reads length-prefixed bytes into a new buffer. */
  bytes(): Buffer {
    return this.take(this.number());
  }

  value<Value>(): Value {
    return deserialize(this.bytes()) as Value;
  }

  /** Reads `sizeBytes` bytes into a new buffer. */
  take(sizeBytes: number): Buffer {
    const parts: Buffer[] = [];
    let missingBytes = sizeBytes;
    while (missingBytes > 0) {
      if (!this.fill()) throw new RecordingCutError();
      const part = this.block.subarray(this.at, this.at + missingBytes);
      parts.push(Buffer.from(part));
      missingBytes -= part.length;
      this.at += part.length;
    }
    return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
  }

  private nextByte(): number {
    if (!this.fill()) throw new RecordingCutError();
    return this.block[this.at++]!;
  }

  /** Loads the next block if the current one is consumed. Returns false at the end; an incomplete block is ignored. */
  private fill(): boolean {
    if (this.at < this.block.length) return true;
    const { header, memory, positionBytes } = this;
    if (readWhole(this.file, header, positionBytes) < BLOCK_HEADER_BYTES) return false;
    const isHeader = crc32c(header, 0, BLOCK_NUMBERS_BYTES) === header.readUInt32LE(8);
    if (!isHeader) throw new RecordingDamagedError(positionBytes);
    const sizeField = header.readUInt32LE(0);
    const isLent = sizeField >= ZERO_COPY_FLAG;
    const sizeBytes = isLent ? sizeField - ZERO_COPY_FLAG : sizeField;
    const block = isLent ? Buffer.allocUnsafe(sizeBytes) : memory.subarray(0, sizeBytes);
    const contentAt = positionBytes + BLOCK_HEADER_BYTES;
    if (readWhole(this.file, block, contentAt) < sizeBytes) return false;
    if (!isLent && crc32c(block, 0, sizeBytes) !== header.readUInt32LE(4)) {
      throw new RecordingDamagedError(positionBytes);
    }
    this.block = block;
    this.at = 0;
    this.positionBytes = contentAt + sizeBytes;
    return true;
  }
}

function openRecording(path: string): number {
  try {
    // Opening a FIFO would block until it has a writer.
    if (statSync(path).isFile()) return openSync(path, 'r');
  } catch (error) {
    throw new UserError(`the recording cannot be read: ${(error as Error).message}`);
  }
  throw new UserError(`${path} is not a regular file`);
}

/** Validates the first line of a recording and returns its length. */
function readFirstLine(file: number, path: string): number {
  const start = Buffer.alloc(FIRST_LINE_BYTES_MAX);
  const text = start.toString('latin1', 0, readWhole(file, start, 0));
  if (text === '')
    throw new UserError(`${path} is empty: the broker exited before it recorded anything`);
  const [line = '', format] = FIRST_LINE.exec(text) ?? [];
  if (format === undefined)
    throw new UserError(`${path} is not a recording made by odradek start --record`);
  if (Number(format) > FORMAT) {
    throw new UserError(`${path} was recorded by a newer version of odradek: upgrade to replay it`);
  }
  return line.length;
}

/** Fills `target` until the end of the file, and returns the number of bytes read. */
function readWhole(file: number, target: Buffer, positionBytes: number): number {
  let done = 0;
  while (done < target.length) {
    const read = readSync(file, target, done, target.length - done, positionBytes + done);
    if (read === 0) break;
    done += read;
  }
  return done;
}
