/**
 * Decodes the LZ4 frame format as Kafka's Java client writes it (`Lz4BlockOutputStream`: independent 64 KB blocks, no
 * content size, only a header checksum), and the variants that other clients use.
 *
 * Frames are decoded here block by block, so that at most the output limit plus one block is allocated. The native
 * decoder of `lz4-napi` does not accept a limit. As in Kafka, block checksums are verified and the content checksum is
 * not; the batch CRC already covers all bytes.
 */
import { CompressionError } from './compression-error.ts';
import { Lz4Memory } from './lz4-memory.ts';
import { outputOfCodec, type Scratch } from './scratch.ts';
import { xxHash32 } from './xxhash32.ts';

const MAGIC = 0x184d2204;
const CONTENT_CHECKSUM_FLAG = 0x04;
const UNCOMPRESSED_FLAG = 0x80000000;

type FrameHeader = {
  readonly blocksStart: number;
  readonly blockSizeBytesMax: number;
  readonly independentBlocks: boolean;
  readonly blockChecksums: boolean;
};

function malformed(message: string): CompressionError {
  return new CompressionError('malformed', `lz4: ${message}`);
}

function readHeader(input: Buffer): FrameHeader {
  if (input.length < 7) throw malformed('the frame header is truncated');
  if (input.readUInt32LE(0) !== MAGIC) throw malformed('not an LZ4 frame');
  const flags = input[4] as number;
  const blockDescriptor = input[5] as number;
  if (flags >>> 6 !== 1) throw malformed(`unsupported frame version ${flags >>> 6}`);
  if ((flags & 0x02) !== 0 || (blockDescriptor & 0x8f) !== 0) throw malformed('reserved bits set');
  const sizeCode = (blockDescriptor >>> 4) & 7;
  if (sizeCode < 4) throw malformed(`invalid block size code ${sizeCode}`);
  if ((flags & 0x01) !== 0) throw malformed('dictionaries are not supported');
  // Skip the optional content size, which is untrusted. The blocks determine the real size.
  const checksumAt = 6 + ((flags & 0x08) !== 0 ? 8 : 0);
  if (input.length < checksumAt + 1) throw malformed('the frame header is truncated');
  const checksum = (xxHash32(input, 4, checksumAt) >>> 8) & 0xff;
  if (input[checksumAt] !== checksum) throw malformed('wrong header checksum');
  return {
    blocksStart: checksumAt + 1,
    blockSizeBytesMax: 1 << (8 + 2 * sizeCode),
    independentBlocks: (flags & 0x20) !== 0,
    blockChecksums: (flags & 0x10) !== 0,
  };
}

/**
 * Decompresses an LZ4 frame. If the reusable memory `scratch` is given, the result is a view of it, which is valid
 * until the next call. Otherwise the result is a new buffer.
 */
export function decompressLz4Frame(
  input: Buffer,
  maxOutputBytes: number,
  scratch: Scratch | null,
): Buffer {
  const header = readHeader(input);
  return outputOfCodec(Lz4Memory, scratch, (memory) =>
    memory.view(0, decodeBlocks(input, header, maxOutputBytes, memory, scratch)),
  );
}

/** Decodes all blocks into `memory` and returns the output size. */
function decodeBlocks(
  input: Buffer,
  header: FrameHeader,
  maxOutputBytes: number,
  memory: Lz4Memory,
  scratch: Scratch | null,
): number {
  const { blockSizeBytesMax, independentBlocks } = header;
  let position = header.blocksStart;
  let out = 0;
  for (;;) {
    if (position + 4 > input.length) throw malformed('no end mark');
    const field = input.readUInt32LE(position);
    position += 4;
    if (field === 0) return out;
    const blockEnd = position + (field & 0x7fffffff);
    const nextBlock = blockEnd + (header.blockChecksums ? 4 : 0);
    if (nextBlock > input.length) throw malformed('a block is truncated');
    if (
      header.blockChecksums &&
      xxHash32(input, position, blockEnd) !== input.readUInt32LE(blockEnd)
    )
      throw malformed('wrong block checksum');
    if (field >= UNCOMPRESSED_FLAG) {
      if (blockEnd - position > blockSizeBytesMax) {
        throw malformed('a block is larger than declared');
      }
      out = memory.copy(input, position, blockEnd, out);
    } else {
      const base = independentBlocks ? out : 0;
      out = memory.decode(input, position, blockEnd, base, out, blockSizeBytesMax);
      if (scratch !== null && memory.hasLateMatch)
        scratch.blockDefect = 'an LZ4 block has a match too close to its end';
    }
    if (out > maxOutputBytes) {
      throw new CompressionError('tooLarge', `lz4: more than ${maxOutputBytes} bytes`);
    }
    position = nextBlock;
  }
}

/** Returns why Java's decoder cannot read a frame that `decompressLz4Frame` has accepted, or null. */
export function findLz4Defect(input: Buffer): string | null {
  const { blocksStart, blockSizeBytesMax, independentBlocks, blockChecksums } = readHeader(input);
  if (!independentBlocks) return 'its LZ4 blocks are linked';
  let position = blocksStart;
  for (
    let field = input.readUInt32LE(position);
    field !== 0;
    field = input.readUInt32LE(position)
  ) {
    const sizeBytes = field & 0x7fffffff;
    if (sizeBytes === 0 || sizeBytes > blockSizeBytesMax)
      return `an LZ4 block has ${sizeBytes} bytes`;
    position += sizeBytes + (blockChecksums ? 8 : 4);
  }
  const lacksChecksum = (input[4]! & CONTENT_CHECKSUM_FLAG) !== 0 && position + 8 > input.length;
  return lacksChecksum ? 'its LZ4 content checksum is missing' : null;
}
