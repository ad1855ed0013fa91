/** Parses Zstandard frame and block headers without decompressing (RFC 8878, 3.1). */
import { CompressionError } from './compression-error.ts';

const FRAME_MAGIC = 0xfd2fb528;
/** Magic number of a skippable frame. Its lowest four bits may have any value. */
const SKIPPABLE_MAGIC = 0x184d2a50;
/** Size of the smallest frame, which is an empty skippable one. */
const FRAME_BYTES_MIN = 8;
const BLOCK_SIZE_BYTES_MAX = 128 * 1024;
const BLOCK_HEADER_BYTES = 3;
const CHECKSUM_BYTES = 4;
/** The largest window that a streaming decoder accepts by default (ZSTD_WINDOWLOG_LIMIT_DEFAULT). */
const WINDOW_BYTES_MAX = 2 ** 27;

export type ZstdSizes = {
  /** Whether the input is a single frame that is not skippable, as clients write it. */
  readonly isOneFrame: boolean;
  /** Upper bound on the decompressed size. */
  readonly boundBytes: number;
  /**
   * The window size, the distance that a match may reach back, of a single frame whose decompressed size (`boundBytes`)
   * can exceed it. Otherwise `Infinity`. The result is reliable only for a valid frame.
   */
  readonly slidingWindowBytes: number;
};

/** Measures the frames in `input`. Throws a `malformed` CompressionError unless it consists only of complete frames. */
export function measureZstd(input: Buffer): ZstdSizes {
  let boundBytes = 0;
  let frameCount = 0;
  let position = 0;
  do {
    const frame = measureFrame(input, position);
    if (frame.end > input.length) throw malformed('a frame is truncated');
    boundBytes += frame.boundBytes;
    frameCount++;
    position = frame.end;
  } while (position < input.length);
  const isOneFrame = frameCount === 1 && input.readUInt32LE(0) === FRAME_MAGIC;
  const isSliding = isOneFrame && boundBytes > windowBytes(input);
  return { isOneFrame, boundBytes, slidingWindowBytes: isSliding ? windowBytes(input) : Infinity };
}

/** Returns why Java's streaming decoder cannot read frames that `measureZstd` has accepted, or null. */
export function findZstdDefect(input: Buffer): string | null {
  for (let start = 0; start < input.length; ) {
    const { end, blockBytesMax } = measureFrame(input, start);
    const window =
      input.readUInt32LE(start) === FRAME_MAGIC ? windowBytes(input.subarray(start)) : Infinity;
    if (window > WINDOW_BYTES_MAX && window < Infinity) return 'its zstd window exceeds 128 MiB';
    if (blockBytesMax > Math.min(window, BLOCK_SIZE_BYTES_MAX))
      return `a zstd block has ${blockBytesMax} bytes`;
    start = end;
  }
  return null;
}

function measureFrame(
  input: Buffer,
  start: number,
): { end: number; boundBytes: number; blockBytesMax: number } {
  const magic = input.length - start < FRAME_BYTES_MIN ? 0 : input.readUInt32LE(start);
  if ((magic & ~0xf) === SKIPPABLE_MAGIC) {
    return {
      end: start + FRAME_BYTES_MIN + input.readUInt32LE(start + 4),
      boundBytes: 0,
      blockBytesMax: 0,
    };
  }
  if (magic !== FRAME_MAGIC) throw malformed(`not a frame at byte ${start}`);
  const descriptor = input[start + 4] as number;
  const windowDescriptorBytes = isSingleSegment(descriptor) ? 0 : 1;
  const dictionaryIdBytes = [0, 1, 2, 4][descriptor & 3] as number;
  const contentSizeBytes = [1 - windowDescriptorBytes, 2, 4, 8][descriptor >>> 6] as number;
  const checksumBytes = (descriptor & 0x04) !== 0 ? CHECKSUM_BYTES : 0;
  let position = start + 5 + windowDescriptorBytes + dictionaryIdBytes + contentSizeBytes;
  let boundBytes = 0;
  let blockBytesMax = 0;
  for (;;) {
    if (position + BLOCK_HEADER_BYTES > input.length)
      throw malformed('a block header is truncated');
    const header = input.readUIntLE(position, BLOCK_HEADER_BYTES);
    const type = (header >>> 1) & 3;
    const size = header >>> 3;
    position += BLOCK_HEADER_BYTES + (type === 1 ? 1 : size);
    if (position > input.length || type === 3) throw malformed('a block is truncated');
    boundBytes += type === 2 ? BLOCK_SIZE_BYTES_MAX : size;
    blockBytesMax = Math.max(blockBytesMax, size);
    if ((header & 1) !== 0) return { end: position + checksumBytes, boundBytes, blockBytesMax };
  }
}

function isSingleSegment(descriptor: number): boolean {
  return (descriptor & 0x20) !== 0;
}

/** Returns a frame's window size, or `Infinity` for a single-segment frame, whose window always covers its content. */
function windowBytes(frame: Buffer): number {
  if (isSingleSegment(frame[4] as number)) return Infinity;
  const windowDescriptor = frame[5] as number;
  const baseBytes = 2 ** (10 + (windowDescriptor >>> 3));
  return baseBytes + (baseBytes / 8) * (windowDescriptor & 7);
}

export function malformed(message: string): CompressionError {
  return new CompressionError('malformed', `zstd: ${message}`);
}
