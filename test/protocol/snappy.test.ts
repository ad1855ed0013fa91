/** Compares our Snappy module with the `snappy` package, on seeded valid and damaged input. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { compressSync, uncompressSync } from 'snappy';
import { expect, it } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { CompressionError } from '../../src/protocol/compression/compression-error.ts';
import { Scratch } from '../../src/protocol/compression/scratch.ts';
import {
  compressSnappy,
  compressSnappyBlock,
  decompressSnappy,
} from '../../src/protocol/compression/snappy.ts';
import { SNAPPY_BLOCK_SOURCE_SHA256 } from '../../src/protocol/compression/snappy-block-code.ts';
import { byTier } from '../support/tier.ts';

const OUTPUT_BYTES_MAX = 2 ** 30;
const XERIAL_HEADER = Buffer.from('82534e4150505900' + '0000000100000001', 'hex');

function uncompress(block: Buffer): Buffer {
  return uncompressSync(block) as Buffer;
}

function pick<T>(prng: Prng, all: readonly T[]): T {
  return all[prng.below(all.length)]!;
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}

function littleEndian(value: number, sizeBytes: number): number[] {
  return Array.from({ length: sizeBytes }, (_, i) => (value >>> (8 * i)) & 0xff);
}

/** Returns a valid raw block with every form of element, including those that no encoder would choose. */
function randomBlock(prng: Prng, elementCount: number): Buffer {
  const bytes: number[] = [];
  let size = 0;
  for (let i = 0; i < elementCount; i++) {
    const kind = size === 0 ? 0 : prng.below(4);
    if (kind === 0) {
      const length = 1 + prng.below(pick(prng, [8, 60, 300]));
      const fieldBytes = Math.max(prng.below(5), Number(length > 60) + Number(length > 256));
      const tag = (fieldBytes === 0 ? length - 1 : 59 + fieldBytes) << 2;
      bytes.push(tag, ...littleEndian(length - 1, fieldBytes), ...prng.bytes(length));
      size += length;
      continue;
    }
    const reach = Math.min(size, pick(prng, [8, 40, kind === 1 ? 2047 : 65_535]));
    const offset = prng.chance(0.1) ? reach : 1 + prng.below(reach);
    const length = kind === 1 ? 4 + prng.below(8) : 1 + prng.below(64);
    if (kind === 1) bytes.push(((offset >> 8) << 5) | ((length - 4) << 2) | 1, offset & 0xff);
    else bytes.push(((length - 1) << 2) | kind, ...littleEndian(offset, kind === 2 ? 2 : 4));
    size += length;
  }
  return Buffer.from([...varint(size), ...bytes]);
}

function damage(prng: Prng, block: Buffer): Buffer {
  const at = prng.below(block.length);
  const [before, after] = [block.subarray(0, at), block.subarray(at + 1)];
  return Buffer.concat(
    pick(prng, [
      [before],
      [before, after],
      [block, prng.bytes(1 + prng.below(5))],
      [before, prng.bytes(1), after],
      [before, Buffer.from([block[at]! + pick(prng, [-4, -1, 1, 4])]), after],
      [before, Buffer.alloc(4, pick(prng, [0, 0xff])), after.subarray(3)],
    ]),
  );
}

/** Returns the output in hex, or null if the block is malformed. */
function ourOutcome(input: Buffer, scratch: Scratch | null): string | null {
  try {
    return decompressSnappy(input, OUTPUT_BYTES_MAX, scratch).toString('hex');
  } catch (error) {
    if (error instanceof CompressionError && error.kind === 'malformed') return null;
    throw error;
  }
}

/** Like `ourOutcome`, with the package. */
function packageOutcome(block: Buffer): string | null {
  const elementsStart = block.findIndex((byte) => byte < 0x80) + 1;
  const size = block
    .subarray(0, elementsStart)
    .reduceRight((sum, byte) => sum * 0x80 + (byte & 0x7f), 0);
  // The package would allocate any declared size before it fails.
  if (size > 100 * block.length) return null;
  try {
    return uncompress(block).toString('hex');
  } catch (error) {
    if (!/literal read of length 4; remaining src: [0-3];/.test(String(error))) return null;
  }
  // The package always reads four bytes for a literal's length field, so it rejects a valid shorter field near the end
  // of the block. Append a literal to find out whether that was the only fault.
  const last = Buffer.from([3 << 2, 0xff, 0xff, 0xff, 0xff]);
  const longer = [Buffer.from(varint(size + 4)), block.subarray(elementsStart), last];
  try {
    return uncompress(Buffer.concat(longer)).subarray(0, -4).toString('hex');
  } catch {
    return null;
  }
}

function framed(...blocks: readonly Buffer[]): Buffer {
  const parts = blocks.flatMap((it) => [Buffer.from(littleEndian(it.length, 4)).reverse(), it]);
  return Buffer.concat([XERIAL_HEADER, ...parts]);
}

/** Returns noise, runs, and repetitions of earlier parts, of all lengths. */
function randomInput(prng: Prng, sizeBytes: number): Buffer {
  const input = prng.bytes(sizeBytes);
  const [gapMax, lengthMax] = [pick(prng, [1, 20, 600, 100_000]), pick(prng, [16, 140, 5000])];
  for (let at = 1 + prng.below(gapMax); at < sizeBytes; at += prng.below(gapMax)) {
    const offset = 1 + prng.below(Math.min(at, pick(prng, [4, 3000, 70_000])));
    const end = Math.min(sizeBytes, at + prng.below(lengthMax));
    for (; at < end; at++) input[at] = input[at - offset]!;
  }
  return input;
}

it('the Snappy codec embeds the WebAssembly build of the current source', () => {
  const url = new URL('../../src/protocol/compression/snappy-block.wat', import.meta.url);
  const source = readFileSync(url, 'utf8').replaceAll('\r\n', '\n');
  expect(createHash('sha256').update(source).digest('hex')).toBe(SNAPPY_BLOCK_SOURCE_SHA256);
});

it('the Snappy decoder agrees with the package on valid and damaged blocks', () => {
  const prng = new Prng(1);
  const scratch = new Scratch();
  const rounds = byTier(2500, 50_000);
  let rejectedCount = 0;
  for (let i = 0; i < rounds; i++) {
    const valid = randomBlock(prng, prng.below(i % 100 === 0 ? 2000 : 12));
    const expected = packageOutcome(valid);
    const damaged = damage(prng, valid);
    const outcome = packageOutcome(damaged);
    if (outcome === null) rejectedCount++;
    // A block must not be able to read its neighbours in a frame. An empty block is skipped.
    const inFrame = damaged.length === 0 ? '' : outcome;
    const agreements = [
      expected !== null && ourOutcome(valid, scratch) === expected,
      ourOutcome(damaged, i % 2 === 0 ? scratch : null) === outcome,
      ourOutcome(framed(valid, damaged, valid), scratch) ===
        (inFrame === null ? null : expected + inFrame + expected),
    ];
    expect(agreements.indexOf(false), `round ${i}`).toBe(-1);
  }
  expect(rejectedCount / rounds).toBeGreaterThan(0.5);
  expect(rejectedCount / rounds).toBeLessThan(0.9);
});

it('the Snappy decoder reads a copy from more than 64 KB back', () => {
  const literal = new Prng(2).bytes(70_000);
  const head = [...varint(70_010), 62 << 2, ...littleEndian(69_999, 3)];
  const copy = [(9 << 2) | 3, ...littleEndian(70_000, 4)];
  const block = Buffer.concat([Buffer.from(head), literal, Buffer.from(copy)]);
  expect(ourOutcome(block, null) === uncompress(block).toString('hex')).toBe(true);
});

it.each([
  ['0500', 'a block ends inside an element'],
  ['05f401', 'a block ends inside an element'],
  ['05fcffffffff61', 'a block ends inside an element'],
  ['0500610e01', 'a block ends inside an element'],
  ['0500610100', 'a copy has an invalid offset'],
  ['0500610102', 'a copy has an invalid offset'],
  ['0500610fffffffff', 'a copy has an invalid offset'],
  ['01046162', 'a block is larger than declared'],
  ['0400610101', 'a block is larger than declared'],
  ['0600610101', 'a block is smaller than declared'],
])('the Snappy decoder rejects %s: %s', (hex, message) => {
  expect(() => decompressSnappy(Buffer.from(hex, 'hex'), 100, null)).toThrow(`snappy: ${message}`);
});

it('the Snappy decoder checks the limit of a raw block before it allocates', () => {
  const block = compressSync(Buffer.alloc(1_000_000));
  const scratch = new Scratch();
  expect(() => decompressSnappy(block, 999_999, scratch)).toThrow('more than 999999 bytes');
  expect(scratch.codecMemories.size).toBe(0);
});

it('the Snappy decoder reuses scratch memory, unless a batch has made it large', () => {
  const scratch = new Scratch();
  const memoryOf = (sizeBytes: number): ArrayBufferLike =>
    decompressSnappy(compressSync(Buffer.alloc(sizeBytes)), sizeBytes, scratch).buffer;
  expect(memoryOf(1_000_000) === memoryOf(900_000)).toBe(true);
  memoryOf(10_000_000);
  expect(memoryOf(1000).byteLength).toBeLessThan(1_000_000);
});

it('the Snappy encoder and the package read each other, and compress equally well', () => {
  const prng = new Prng(3);
  const sizes = [32_767, 32_768, 32_769, 65_535, 65_536, 65_537];
  for (let size = 0; size < 80; size++) sizes.push(size);
  for (let i = byTier(150, 5000); i > 0; i--) sizes.push(prng.below(i % 10 === 0 ? 300_000 : 5000));
  let [ourBytes, theirBytes] = [0, 0];
  for (const size of sizes) {
    const input = randomInput(prng, size);
    const [ours, theirs] = [compressSnappyBlock(input), compressSync(input)];
    expect(uncompress(ours).equals(input), `${size} bytes`).toBe(true);
    expect(decompressSnappy(theirs, size, null).equals(input), `${size} bytes`).toBe(true);
    // The memory now holds other bytes, which must not affect the output.
    expect(compressSnappyBlock(input).equals(ours), `${size} bytes`).toBe(true);
    ourBytes += ours.length;
    theirBytes += theirs.length;
  }
  expect(ourBytes / theirBytes).toBeLessThan(1.01);
});

it('the Snappy encoder frames blocks of 32 KB as snappy-java does', () => {
  const input = new Prng(4).bytes(400_000);
  const blocks: Buffer[] = [];
  for (let at = 0; at < input.length; at += 32_768) {
    blocks.push(compressSync(input.subarray(at, at + 32_768)));
  }
  // Random bytes have only one sensible encoding.
  expect(compressSnappy(input).equals(framed(...blocks))).toBe(true);
});
