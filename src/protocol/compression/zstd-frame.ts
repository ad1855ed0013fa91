/** What the headers of a Zstandard frame and of its blocks say, without decompressing anything (RFC 8878, 3.1.1). */
import { CompressionError } from './compression-error.ts';

const FRAME_MAGIC = 0xfd2fb528;
const BLOCK_SIZE_BYTES_MAX = 128 * 1024;
const BLOCK_HEADER_BYTES = 3;
const CHECKSUM_BYTES = 4;

export type ZstdFrameSizes = {
  /** With its checksum, which the input may lack. */
  readonly frameBytes: number;
  /** The most that its blocks can become. */
  readonly boundBytes: number;
  /** All that it becomes lies in its window at once, unless it is damaged. */
  readonly fitsWindow: boolean;
};

/** Of the first frame. Throws a CompressionError `malformed` when there is none, or its blocks are cut off. */
export function measureZstdFrame(input: Buffer): ZstdFrameSizes {
  if (input.length < 6 || input.readUInt32LE(0) !== FRAME_MAGIC) throw malformed('not a frame');
  const descriptor = input[4] as number;
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const checksumBytes = (descriptor & 0x04) !== 0 ? CHECKSUM_BYTES : 0;
  const dictionaryIdBytes = [0, 1, 2, 4][descriptor & 3] as number;
  const contentSizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >>> 6] as number;
  let position = 5 + (isSingleSegment ? 0 : 1) + dictionaryIdBytes + contentSizeBytes;
  let boundBytes = 0;
  for (;;) {
    if (position + BLOCK_HEADER_BYTES > input.length) throw malformed('a block header is cut off');
    const header = input.readUIntLE(position, BLOCK_HEADER_BYTES);
    const type = (header >>> 1) & 3;
    const size = header >>> 3;
    position += BLOCK_HEADER_BYTES + (type === 1 ? 1 : size);
    if (position > input.length || type === 3) throw malformed('a block is cut off');
    boundBytes += type === 2 ? BLOCK_SIZE_BYTES_MAX : size;
    if ((header & 1) !== 0) break;
  }
  // The window of a single segment is its content.
  const fitsWindow = isSingleSegment || boundBytes <= windowBytes(input[5] as number);
  return { frameBytes: position + checksumBytes, boundBytes, fitsWindow };
}

function windowBytes(windowDescriptor: number): number {
  const baseBytes = 2 ** (10 + (windowDescriptor >>> 3));
  return baseBytes + (baseBytes / 8) * (windowDescriptor & 7);
}

function malformed(message: string): CompressionError {
  return new CompressionError('malformed', `zstd: ${message}`);
}
