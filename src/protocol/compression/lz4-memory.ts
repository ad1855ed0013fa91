/**
 * Decodes consecutive LZ4 blocks in the memory of a small WebAssembly module (`lz4-block.wat`). For 128 KB of JSON it
 * takes a seventh of the time of a JavaScript decoder.
 */
import { CodecMemory, SLACK_BYTES } from './codec-memory.ts';
import { CompressionError } from './compression-error.ts';
import { LZ4_BLOCK_CODE } from './lz4-block-code.ts';

type Functions = {
  readonly hasLateMatch: { readonly value: number };
  decode(input: number, inputEnd: number, base: number, output: number, outputEnd: number): number;
};

const faults: Readonly<Record<number, string>> = {
  [-1]: 'a block ends inside a sequence',
  [-2]: 'a match offset points before the start of the output',
  [-3]: 'a block is larger than declared',
};

export class Lz4Memory extends CodecMemory<Functions> {
  constructor() {
    super('lz4', LZ4_BLOCK_CODE);
  }

  /** Whether the block that was decoded last has a match closer to its end than Java's decoder allows. */
  get hasLateMatch(): boolean {
    return this.exports.hasLateMatch.value !== 0;
  }

  /** Appends an uncompressed block and returns the new end of the output. */
  copy(input: Buffer, start: number, end: number, outputStart: number): number {
    this.reserve(outputStart + end - start);
    input.copy(this.bytes, outputStart, start, end);
    return outputStart + end - start;
  }

  /**
   * Decodes a block and returns the new end of the output. `baseStart` is the earliest output position that a match may
   * reference.
   */
  decode(
    input: Buffer,
    start: number,
    end: number,
    baseStart: number,
    outputStart: number,
    sizeBytesMax: number,
  ): number {
    const outputEnd = outputStart + sizeBytesMax;
    // Copy the compressed block to just after the space for its output. The next block's output may overwrite it.
    const at = outputEnd + SLACK_BYTES;
    const atEnd = at + end - start;
    this.reserve(atEnd + SLACK_BYTES);
    input.copy(this.bytes, at, start, end);
    const result = this.exports.decode(at, atEnd, baseStart, outputStart, outputEnd);
    if (result < 0) throw new CompressionError('malformed', `lz4: ${faults[result]}`);
    return result;
  }
}
