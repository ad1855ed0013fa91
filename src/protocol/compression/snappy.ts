/**
 * Snappy in Kafka: the xerial framing of `SnappyOutputStream` (a header, then blocks of up to 32 KB
 * with their sizes), and raw snappy without it, which some clients (librdkafka) write.
 *
 * A snappy block begins with its uncompressed size, so the bound is checked before any block is decoded.
 */
import { CompressionError } from './compression-error.ts';
import { outputOfCodec, type Scratch } from './scratch.ts';
import { ENCODED_START, type SnappyBlock, SnappyMemory } from './snappy-memory.ts';

/** The magic bytes that start snappy-java's (xerial) framing: 0x82 "SNAPPY" 0x00. */
const XERIAL_MAGIC: Buffer = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0]);
/** The size of the xerial header: magic bytes, version and oldest compatible version. */
const XERIAL_HEADER_BYTES = 16;
const XERIAL_VERSION = 1;
const BLOCK_SIZE_BYTES = 32 * 1024;
const SIZE_FIELD_BYTES = 4;

function malformed(message: string): CompressionError {
  return new CompressionError('malformed', `snappy: ${message}`);
}

/** Reads a block's uncompressed size, a varint of at most 32 bits at its start. */
function blockAt(input: Buffer, start: number, end: number): SnappyBlock {
  let size = 0;
  for (let i = 0; i < 5 && start + i < end; i++) {
    const byte = input[start + i] as number;
    size += (byte & 0x7f) * 2 ** (7 * i);
    if (byte < 0x80) {
      // Snappy expands 3 bytes to at most about 64, so a larger declared size is invalid and must not be allocated.
      if (size > (end - start) * 64) throw malformed('invalid uncompressed size');
      return { start: start + i + 1, end, uncompressedBytes: size };
    }
  }
  throw malformed('no uncompressed size');
}

function isXerialHeader(input: Buffer, position: number): boolean {
  if (input.length - position < XERIAL_HEADER_BYTES || input[position] !== XERIAL_MAGIC[0]) {
    return false;
  }
  return input.compare(XERIAL_MAGIC, 0, XERIAL_MAGIC.length, position, position + 8) === 0;
}

/** Validates the framing and yields the blocks. It is a generator because the input may hold millions of tiny blocks. */
function* blocksOf(input: Buffer): Generator<SnappyBlock> {
  if (!isXerialHeader(input, 0)) {
    yield blockAt(input, 0, input.length);
    return;
  }
  let position = 0;
  while (position < input.length) {
    // snappy-java's streams may be concatenated, each with its header.
    if (isXerialHeader(input, position)) {
      position += XERIAL_HEADER_BYTES;
      continue;
    }
    const start = position + SIZE_FIELD_BYTES;
    if (start > input.length) throw malformed('a block size is truncated');
    position = start + input.readInt32BE(position);
    if (position < start || position > input.length) throw malformed('a block is truncated');
    if (position > start) yield blockAt(input, start, position);
  }
}

export function decompressSnappy(
  input: Buffer,
  maxOutputBytes: number,
  scratch: Scratch | null,
): Buffer {
  let sizeBytes = 0;
  for (const { uncompressedBytes } of blocksOf(input)) {
    sizeBytes += uncompressedBytes;
    if (sizeBytes > maxOutputBytes) {
      throw new CompressionError('tooLarge', `snappy: more than ${maxOutputBytes} bytes`);
    }
  }
  return outputOfCodec(SnappyMemory, scratch, (memory) =>
    memory.decode(input, blocksOf(input), sizeBytes),
  );
}

/** Returns why Java's decoder cannot read input that `decompressSnappy` has accepted, or null. */
export function findSnappyDefect(input: Buffer): string | null {
  if (!isXerialHeader(input, 0)) return null;
  for (let position = XERIAL_HEADER_BYTES; position < input.length; ) {
    const sizeBytes = input.readInt32BE(position);
    if (sizeBytes === 0) return 'a snappy block has 0 bytes';
    position += isXerialHeader(input, position)
      ? XERIAL_HEADER_BYTES
      : SIZE_FIELD_BYTES + sizeBytes;
  }
  return null;
}

/** Compresses with xerial framing, which every consumer supports. */
export function compressSnappy(input: Buffer): Buffer {
  return outputOfCodec(SnappyMemory, null, (memory) => {
    let out = ENCODED_START + XERIAL_HEADER_BYTES;
    const header = memory.view(ENCODED_START, out);
    XERIAL_MAGIC.copy(header);
    header.writeInt32BE(XERIAL_VERSION, 8);
    header.writeInt32BE(XERIAL_VERSION, 12);
    for (let start = 0; start < input.length; start += BLOCK_SIZE_BYTES) {
      const blockStart = out + SIZE_FIELD_BYTES;
      const blockEnd = memory.encode(input.subarray(start, start + BLOCK_SIZE_BYTES), blockStart);
      memory.view(out, blockStart).writeInt32BE(blockEnd - blockStart);
      out = blockEnd;
    }
    return memory.view(ENCODED_START, out);
  });
}

/** Compresses into one raw block, without framing. */
export function compressSnappyBlock(input: Buffer): Buffer {
  return outputOfCodec(SnappyMemory, null, (memory) =>
    memory.view(ENCODED_START, memory.encode(input, ENCODED_START)),
  );
}
