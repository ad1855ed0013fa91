/** An instance of one of the small WebAssembly modules in this folder, with the memory that holds its input and output. */
import { instantiateWasm } from '../../base/web-assembly.ts';
import { CompressionError } from './compression-error.ts';

/** A module may read and write this many bytes past the end of its input and output. */
export const SLACK_BYTES = 32;
const PAGE_BYTES = 64 * 1024;

type Memory = { readonly buffer: ArrayBuffer; grow(pages: number): number };

export class CodecMemory<Functions = unknown> {
  private readonly codec: string;
  protected readonly exports: Functions & { readonly memory: Memory };
  /** A view of the module's whole memory. It is replaced when the memory grows. */
  protected bytes: Buffer;

  /** `codec` is the name for error messages, and `code` is the module in base64. */
  constructor(codec: string, code: string) {
    this.codec = codec;
    try {
      this.exports = instantiateWasm(Buffer.from(code, 'base64')).exports as typeof this.exports;
    } catch {
      throw new CompressionError('unavailable', `${codec}: WebAssembly is not available`);
    }
    this.bytes = Buffer.from(this.exports.memory.buffer);
  }

  get sizeBytes(): number {
    return this.bytes.length;
  }

  /** Returns a view of the memory, which is valid until the module is used again. */
  view(start: number, end: number): Buffer {
    return this.bytes.subarray(start, end);
  }

  /** Grows the memory to at least `sizeBytes`. */
  protected reserve(sizeBytes: number): void {
    const missingBytes = sizeBytes - this.bytes.length;
    if (missingBytes <= 0) return;
    const { memory } = this.exports;
    try {
      memory.grow(Math.ceil(Math.max(missingBytes, this.bytes.length) / PAGE_BYTES));
    } catch {
      throw new CompressionError('tooLarge', `${this.codec}: out of memory`);
    }
    this.bytes = Buffer.from(memory.buffer);
  }
}
