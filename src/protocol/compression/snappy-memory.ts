/**
 * Decodes and encodes raw Snappy blocks in the memory of a small WebAssembly module (`snappy-block.wat`). The `snappy`
 * package cannot decode into reused memory, and collecting its buffers took more CPU time than decoding. Our encoder
 * has that package's ratio and speed, so no native addon is needed.
 */
import { CodecMemory, SLACK_BYTES } from './codec-memory.ts';
import { CompressionError } from './compression-error.ts';
import { SNAPPY_BLOCK_CODE } from './snappy-block-code.ts';

/** The position of a raw block in the compressed input. */
export type SnappyBlock = {
  /** The start of the block's elements, which follow its uncompressed size. */
  readonly start: number;
  readonly end: number;
  readonly uncompressedBytes: number;
};

type Functions = {
  decode(input: number, inputEnd: number, output: number, outputEnd: number): number;
  encode(input: number, inputEnd: number, output: number): number;
};

/** The encoder's memory holds its hash table, then one fragment of the input, then the output. */
const FRAGMENT_START = 32 * 1024;
const FRAGMENT_BYTES = 64 * 1024;
export const ENCODED_START: number = FRAGMENT_START + FRAGMENT_BYTES + SLACK_BYTES;
const VARINT_BYTES_MAX = 5;

const faults: Readonly<Record<number, string>> = {
  [-1]: 'a block ends inside an element',
  [-2]: 'a copy has an invalid offset',
  [-3]: 'a block is larger than declared',
  [-4]: 'a block is smaller than declared',
};

export class SnappyMemory extends CodecMemory<Functions> {
  constructor() {
    super('snappy', SNAPPY_BLOCK_CODE);
  }

  /** Decodes consecutive blocks of `input`, and returns a view of the output. `sizeBytes` is their total size. */
  decode(input: Buffer, blocks: Iterable<SnappyBlock>, sizeBytes: number): Buffer {
    const inputAt = sizeBytes + SLACK_BYTES;
    this.reserve(inputAt + input.length + SLACK_BYTES);
    this.bytes.set(input, inputAt);
    let out = 0;
    for (const { start, end, uncompressedBytes } of blocks) {
      const outEnd = out + uncompressedBytes;
      const result = this.exports.decode(inputAt + start, inputAt + end, out, outEnd);
      if (result < 0) throw new CompressionError('malformed', `snappy: ${faults[result]}`);
      out = outEnd;
    }
    return this.view(0, out);
  }

  /** Writes `input` as a raw block at `out`, which is `ENCODED_START` or later, and returns the end of the block. */
  encode(input: Buffer, out: number): number {
    // Incompressible input grows, but by less than a sixth and a few bytes.
    this.reserve(out + VARINT_BYTES_MAX + Math.ceil(input.length * (7 / 6)) + 2 * SLACK_BYTES);
    let size = input.length;
    for (; size >= 0x80; size >>>= 7) this.bytes[out++] = size | 0x80;
    this.bytes[out++] = size;
    for (let start = 0; start < input.length; start += FRAGMENT_BYTES) {
      const sizeBytes = input.copy(this.bytes, FRAGMENT_START, start, start + FRAGMENT_BYTES);
      out = this.exports.encode(FRAGMENT_START, FRAGMENT_START + sizeBytes, out) >>> 0;
    }
    return out;
  }
}
