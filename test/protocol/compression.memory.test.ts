/** Round trips, bounds and hostile inputs of the codecs. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import zlib from 'node:zlib';
import * as lz4 from 'lz4-napi';
import { describe, expect, it } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { hasZstd } from '../../src/base/zlib.ts';
import {
  CompressionType,
  compress,
  compressionNames,
  decompress,
  findCompressionType,
} from '../../src/protocol/compression/compression.ts';
import { CompressionError } from '../../src/protocol/compression/compression-error.ts';
import { LZ4_BLOCK_SOURCE_SHA256 } from '../../src/protocol/compression/lz4-block-code.ts';
import { Scratch } from '../../src/protocol/compression/scratch.ts';
import { xxHash32 } from '../../src/protocol/compression/xxhash32.ts';
import {
  compressZstdWasm,
  decompressZstd,
  decompressZstdUnshared,
  decompressZstdWasm,
} from '../../src/protocol/compression/zstd.ts';
import { measureZstd } from '../../src/protocol/compression/zstd-frame.ts';
import { byTier } from '../support/tier.ts';

const { NONE, GZIP, SNAPPY, LZ4, ZSTD } = CompressionType;
const codecs = [GZIP, SNAPPY, LZ4, ZSTD] as const;

/** Text that compresses as records do: words of a small vocabulary, some noise in between. */
function words(prng: Prng, sizeBytes: number): Buffer {
  const parts: string[] = [];
  let size = 0;
  while (size < sizeBytes) {
    const word = prng.chance(0.1) ? `${prng.uint32()}` : `word${prng.below(50)}`;
    parts.push(word);
    size += word.length;
  }
  return Buffer.from(parts.join('')).subarray(0, sizeBytes);
}

function kindOf(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof CompressionError) return error.kind;
    throw error;
  }
  return 'no error';
}

/** An LZ4 frame of blocks of up to 64 KB; `flags` say whether they are linked (0x40) or not (0x60). */
function frameOf(flags: number, ...blocks: readonly Buffer[]): Buffer {
  const header = Buffer.from([0x04, 0x22, 0x4d, 0x18, flags, 0x40, 0]);
  header[6] = (xxHash32(header, 4, 6) >>> 8) & 0xff;
  const parts = blocks.flatMap((block) => {
    const sizeField = Buffer.alloc(4);
    sizeField.writeUInt32LE(block.length);
    return [sizeField, block];
  });
  return Buffer.concat([header, ...parts, Buffer.alloc(4)]);
}

/** Encodes an LZ4 sequence. The last one of a block has no match. */
function sequenceOf(literals: Buffer, match?: { offset: number; length: number }): Buffer {
  const extension = (length: number): number[] =>
    length < 15 ? [] : [...Buffer.alloc(Math.floor((length - 15) / 255), 255), (length - 15) % 255];
  const matchCode = match === undefined ? 0 : match.length - 4;
  return Buffer.from([
    (Math.min(15, literals.length) << 4) | Math.min(15, matchCode),
    ...extension(literals.length),
    ...literals,
    ...(match === undefined ? [] : [match.offset & 0xff, match.offset >> 8]),
    ...extension(matchCode),
  ]);
}

describe('compression', () => {
  for (const codec of codecs) {
    const name = compressionNames[codec] as string;

    it(`${name}: round-trips with the limit set to the exact size`, () => {
      const prng = new Prng(codec);
      for (let i = 0; i < 60; i++) {
        const size = prng.below(i % 10 === 0 ? 300_000 : 5000);
        const input = prng.chance(0.5) ? words(prng, size) : prng.bytes(size);
        const packed = compress(codec, input);
        expect(decompress(codec, packed, size).equals(input)).toBe(true);
      }
    });

    it(`${name}: round-trips with reused scratch memory`, () => {
      const prng = new Prng(codec);
      const scratch = new Scratch();
      for (let i = 0; i < 40; i++) {
        // Some inputs are larger than the scratch memory that is kept.
        const input = words(prng, prng.below(i % 20 === 0 ? 5_000_000 : 300_000));
        const output = decompress(codec, compress(codec, input), input.length, scratch);
        expect(output.equals(input)).toBe(true);
      }
    });

    it(`${name}: rejects output one byte above the limit`, () => {
      const input = words(new Prng(7), 100_000);
      const packed = compress(codec, input);
      expect(kindOf(() => decompress(codec, packed, 99_999))).toBe('tooLarge');
      expect(kindOf(() => decompress(codec, packed, 0))).toBe('tooLarge');
    });

    it(`${name}: rejects a decompression bomb without allocating its output`, () => {
      const packed = compress(codec, Buffer.alloc(64 * 1024 * 1024));
      const before = process.memoryUsage().rss;
      for (let i = 0; i < 20; i++) {
        expect(kindOf(() => decompress(codec, packed, 1_000_000))).toBe('tooLarge');
      }
      expect(process.memoryUsage().rss - before).toBeLessThan(60_000_000);
    });

    it(`${name}: throws only CompressionError for truncated or corrupt input`, () => {
      const prng = new Prng(99 + codec);
      const input = words(prng, 70_000);
      const packed = compress(codec, input);
      for (let i = 0; i < 300; i++) {
        const hostile = Buffer.from(packed.subarray(0, prng.below(packed.length)));
        expect(kindOf(() => decompress(codec, hostile, 100_000))).toMatch(/malformed|no error/);
        const changed = Buffer.from(packed);
        changed[prng.below(changed.length)] = prng.below(256);
        if (prng.chance(0.5)) changed[prng.below(20)] = prng.below(256);
        expect(kindOf(() => decompress(codec, changed, 100_000))).toMatch(
          /malformed|tooLarge|no error/,
        );
      }
    });

    it(`${name}: handles random bytes and rejects empty input`, () => {
      const prng = new Prng(5);
      for (let size = 0; size < 64; size++) {
        expect(kindOf(() => decompress(codec, prng.bytes(size), 1000))).not.toBe('unavailable');
      }
      expect(kindOf(() => decompress(codec, Buffer.alloc(0), 1000))).toBe('malformed');
    });
  }

  it('passes uncompressed bytes through, within the limit', () => {
    const input = Buffer.from('abc');
    expect(decompress(NONE, input, 3)).toBe(input);
    expect(kindOf(() => decompress(NONE, input, 2))).toBe('tooLarge');
  });

  it('recognizes the names of compression.type', () => {
    expect(findCompressionType('uncompressed')).toBe(NONE);
    expect(findCompressionType('zstd')).toBe(ZSTD);
    expect(findCompressionType('producer')).toBeUndefined();
    for (const id of [5, 6, 7]) {
      expect(kindOf(() => decompress(id, Buffer.alloc(8), 10))).toBe('unavailable');
    }
  });
});

describe('scratch memory', () => {
  it('scratch memory is reused as long as it is large enough', () => {
    const scratch = new Scratch();
    const first = scratch.take(100_000);
    expect(scratch.take(131_072).buffer).toBe(first.buffer);
    const larger = scratch.take(131_073);
    expect(larger.buffer).not.toBe(first.buffer);
    expect(scratch.take(10_000_000).length).toBe(10_000_000);
    expect(scratch.take(1).buffer).toBe(larger.buffer);
  });
});

describe('snappy framing', () => {
  it('decodes raw snappy, as librdkafka writes it', () => {
    // "abc" as one literal.
    expect(decompress(SNAPPY, Buffer.from([3, 0x08, 97, 98, 99]), 10).toString()).toBe('abc');
  });

  it('writes the header of snappy-java', () => {
    const packed = compress(SNAPPY, Buffer.alloc(40_000));
    expect(packed.subarray(0, 16).toString('hex')).toBe('82534e4150505900' + '0000000100000001');
    expect(packed.readInt32BE(16)).toBeLessThan(32 * 1024);
  });

  it('decodes concatenated snappy streams', () => {
    const one = compress(SNAPPY, Buffer.from('one '));
    const two = compress(SNAPPY, Buffer.from('two'));
    expect(decompress(SNAPPY, Buffer.concat([one, two]), 10).toString()).toBe('one two');
  });

  it('rejects a truncated snappy header and wrong block sizes', () => {
    const packed = compress(SNAPPY, Buffer.from('hello hello hello'));
    for (let size = 1; size < packed.length; size++) {
      if (size === 16) continue; // A header without blocks: no bytes.
      const cut = packed.subarray(0, size);
      expect(kindOf(() => decompress(SNAPPY, cut, 1000))).toBe('malformed');
    }
    for (const lie of [-1, 0x7fffffff, packed.length]) {
      const changed = Buffer.from(packed);
      changed.writeInt32BE(lie, 16);
      expect(kindOf(() => decompress(SNAPPY, changed, 1000))).toBe('malformed');
    }
    // Claims 4 GB in a dozen bytes.
    const claim = Buffer.from([0xff, 0xff, 0xff, 0xff, 0x0f, 0, 0, 0]);
    expect(kindOf(() => decompress(SNAPPY, claim, 2 ** 40))).toBe('malformed');
  });
});

describe('lz4 frames', () => {
  it('the LZ4 checksum matches xxHash32', () => {
    expect(xxHash32(Buffer.alloc(0), 0, 0)).toBe(0x02cc5d05);
    expect(xxHash32(Buffer.from('abc'), 0, 3)).toBe(0x32d153ff);
    const long = Buffer.from('Nobody inspects the spammish repetition');
    expect(xxHash32(long, 0, long.length)).toBe(0xe2293b2f);
  });

  it('the LZ4 codec embeds the WebAssembly build of the current source', () => {
    const url = new URL('../../src/protocol/compression/lz4-block.wat', import.meta.url);
    const source = readFileSync(url, 'utf8').replaceAll('\r\n', '\n');
    expect(createHash('sha256').update(source).digest('hex')).toBe(LZ4_BLOCK_SOURCE_SHA256);
  });

  it('the LZ4 codec decodes overlapping matches, and matches into linked blocks', () => {
    const text = Buffer.from('abcdefghijklmnopqrstuvwxyz');
    for (let offset = 1; offset <= 20; offset++) {
      for (const length of [4, 7, 8, 9, 15, 16, 17, 18]) {
        const literals = text.subarray(0, offset);
        const head = Buffer.from([(Math.min(15, offset) << 4) | (length - 4)]);
        const more = offset < 15 ? [] : [offset - 15];
        const match = Buffer.from([offset, 0]);
        const last = Buffer.from([0x10, 33]);
        const expected = Buffer.alloc(offset + length, literals).toString();
        const one = Buffer.concat([head, Buffer.from(more), literals, match, last]);
        expect(decompress(LZ4, frameOf(0x60, one), 100).toString()).toBe(`${expected}!`);
        // The same data in two blocks, of which the second starts with the match.
        const first = Buffer.concat([Buffer.from([head[0]! & 0xf0, ...more]), literals]);
        const second = Buffer.concat([Buffer.from([length - 4]), match, last]);
        expect(decompress(LZ4, frameOf(0x40, first, second), 100).toString()).toBe(`${expected}!`);
        expect(kindOf(() => decompress(LZ4, frameOf(0x60, first, second), 100))).toBe('malformed');
      }
    }
  });

  it('the LZ4 codec decodes short sequences in the middle of a block as lz4-napi does', () => {
    const prng = new Prng(4);
    const [start, end] = [prng.bytes(40), prng.bytes(40)];
    for (let literalCount = 0; literalCount <= 16; literalCount++) {
      for (const offset of [1, 7, 8, 9, 15, 16, 17, 31, 32, 33, 44 + literalCount]) {
        const sequences = [sequenceOf(start, { offset: 40, length: 4 })];
        for (let length = 4; length <= 36; length++)
          sequences.push(sequenceOf(prng.bytes(literalCount), { offset, length }));
        const frame = frameOf(0x60, Buffer.concat([...sequences, sequenceOf(end)]));
        expect(decompress(LZ4, frame, 65_536).equals(lz4.decompressFrameSync(frame))).toBe(true);
      }
    }
  });

  it('the LZ4 codec checks the bounds of a short sequence in the middle of a block', () => {
    const literals = Buffer.from('ten bytes.');
    const end = sequenceOf(Buffer.alloc(40));
    const short = (offset: number): Buffer => sequenceOf(literals, { offset, length: 32 });
    const kindOfBlock = (...sequences: Buffer[]): string =>
      kindOf(() => decompress(LZ4, frameOf(0x60, end, Buffer.concat(sequences)), 2 ** 31));
    expect([10, 11, 0].map((offset) => kindOfBlock(short(offset), end))).toEqual([
      'no error',
      'malformed',
      'malformed',
    ]);
    // The block ends with a match, inside a sequence.
    expect(kindOfBlock(short(10))).toBe('malformed');
    const leaving = (roomBytes: number): Buffer =>
      sequenceOf(literals, { offset: 10, length: 65_536 - literals.length - roomBytes });
    expect([82, 81, 41].map((room) => kindOfBlock(leaving(room), short(10), end))).toEqual([
      'no error',
      'malformed',
      'malformed',
    ]);
  });

  it('the LZ4 codec rejects blocks that exceed, or claim to exceed, the block size of the frame', () => {
    const lengths = Buffer.alloc(70_000, 255);
    for (const token of [0xf0, 0x0f]) {
      const block = Buffer.concat([Buffer.from([token, 1, 0]), lengths]);
      expect(kindOf(() => decompress(LZ4, frameOf(0x60, block), 2 ** 31))).toBe('malformed');
    }
    // One literal, repeated beyond 64 KB.
    const bomb = Buffer.concat([Buffer.from([0x1f, 65, 1, 0]), lengths.subarray(0, 300)]);
    const end = Buffer.from([0, 0x10, 65]);
    const frame = frameOf(0x60, Buffer.concat([bomb, end]));
    expect(kindOf(() => decompress(LZ4, frame, 2 ** 31))).toBe('malformed');
  });

  it('the LZ4 codec reads blocks with checksums and rejects a wrong checksum', () => {
    const payload = Buffer.from('block with a checksum');
    const frame = Buffer.alloc(7 + 4 + payload.length + 4 + 4);
    frame.writeUInt32LE(0x184d2204, 0);
    frame[4] = 0x70;
    frame[5] = 0x40;
    frame[6] = (xxHash32(frame, 4, 6) >>> 8) & 0xff;
    frame.writeUInt32LE((payload.length | 0x80000000) >>> 0, 7);
    payload.copy(frame, 11);
    frame.writeUInt32LE(xxHash32(payload, 0, payload.length), 11 + payload.length);
    expect(decompress(LZ4, frame, 100).equals(payload)).toBe(true);
    frame[12] = 0;
    expect(kindOf(() => decompress(LZ4, frame, 100))).toBe('malformed');
  });

  it('the LZ4 codec writes frames that Kafka reads: independent blocks, no dictionary', () => {
    const packed = compress(LZ4, words(new Prng(3), 200_000));
    expect(packed.readUInt32LE(0)).toBe(0x184d2204);
    expect((packed[4] as number) & 0b1110_0011).toBe(0b0110_0000);
  });
});

/** Returns the decompressed text, or the kind of error. */
function outcomeOf(
  frame: Buffer,
  bytesMax: number,
  scratch: Scratch | null,
  codec: number = ZSTD,
): string {
  try {
    return decompress(codec, frame, bytesMax, scratch).toString('latin1');
  } catch (error) {
    if (!(error instanceof CompressionError)) throw error;
    return error.kind;
  }
}

describe('gzip', () => {
  it('gzip gives the same result with and without scratch memory, regardless of the previous input', () => {
    const prng = new Prng(13);
    const pick = <T>(all: readonly T[]): T => all[prng.below(all.length)]!;
    const scratch = new Scratch();
    const harms: readonly ((packed: Buffer) => Buffer)[] = [
      (packed) => packed,
      (packed) => packed.subarray(0, prng.below(packed.length)),
      // A second member that is whole, follows an empty one, or is cut off before a plausible size.
      (packed) => Buffer.concat([packed, packed]),
      (packed) => Buffer.concat([compress(GZIP, Buffer.alloc(0)), packed]),
      (packed) => Buffer.concat([packed, packed.subarray(0, 12), Buffer.from([0, 0, 1, 0])]),
      (packed) => Buffer.concat([packed, Buffer.alloc(3), packed.subarray(-4)]),
      (packed) => Buffer.concat([packed, prng.bytes(prng.below(9))]),
      (packed) => {
        const at = prng.chance(0.5) ? prng.below(packed.length) : packed.length - 1 - prng.below(8);
        return Buffer.from(packed).fill(packed[at]! ^ (1 << prng.below(8)), at, at + 1);
      },
    ];
    for (let i = 0; i < byTier(200, 2000); i++) {
      const input = words(prng, pick([0, 1, 100, 5000, 40_000]));
      const packed = compress(GZIP, input, 1);
      const harmed = pick(harms)(packed);
      const bytesMax = pick([1 + (input.length >> 1), Math.max(1, input.length), 2 ** 30]);
      const [fast, plain] = [scratch, null].map((it) => outcomeOf(harmed, bytesMax, it, GZIP));
      expect(fast === plain, `input ${i}`).toBe(true);
      const output = decompress(GZIP, packed, input.length, scratch);
      expect(output.equals(input), `after input ${i}`).toBe(true);
      if (input.length > 0) expect(output.buffer === scratch.take(1).buffer).toBe(true);
    }
  });
});

type ZstdBlock = readonly [type: number, sizeBytes: number, hex: string];

/** `header` is what follows the magic number. Types of blocks: 0 raw, 1 one byte repeated, 2 compressed. */
function zstdFrameOf(header: string, ...blocks: readonly ZstdBlock[]): Buffer {
  const parts = blocks.map(([type, sizeBytes, hex], at) => {
    const blockHeader = Buffer.alloc(3);
    blockHeader.writeUIntLE(
      (sizeBytes << 3) | (type << 1) | Number(at === blocks.length - 1),
      0,
      3,
    );
    return blockHeader.toString('hex') + hex;
  });
  return Buffer.from(`28b52ffd${header}${parts.join('')}`, 'hex');
}

/** Returns whether the outcomes with and without scratch memory are those of a decoder that has seen no other frame. */
function isAsUnshared(frame: Buffer, bytesMax: number, scratch: Scratch): boolean {
  let expected = '';
  const kind = kindOf(() => {
    const { isOneFrame, boundBytes } = measureZstd(frame);
    const output =
      hasZstd() && isOneFrame
        ? decompressZstdUnshared(frame, bytesMax, boundBytes)
        : decompressZstdWasm(frame, bytesMax);
    expected = output.toString('latin1');
  });
  if (kind !== 'no error') expected = kind;
  return [scratch, null].every((it) => outcomeOf(frame, bytesMax, it) === expected);
}

describe('zstd', () => {
  it('zstd round-trips between the default and WebAssembly implementations', () => {
    const prng = new Prng(11);
    for (const size of [0, 1, 100, 131_072, 131_073, 900_000]) {
      const input = words(prng, size);
      const packed = compressZstdWasm(input, 3);
      expect(decompressZstdWasm(packed, size).equals(input)).toBe(true);
      expect(decompressZstd(packed, size).equals(input)).toBe(true);
      expect(decompressZstdWasm(compress(ZSTD, input, 1), size).equals(input)).toBe(true);
    }
    const packed = compressZstdWasm(Buffer.alloc(1000), 3);
    expect(kindOf(() => decompressZstdWasm(packed, 999))).toBe('tooLarge');
    expect(kindOf(() => decompressZstdWasm(packed.subarray(0, 8), 999))).toBe('malformed');
  });

  it('the WebAssembly build of zstd is not affected by another user of its package', async () => {
    const input = Buffer.from('hello'.repeat(100));
    const before = compressZstdWasm(input, 3);
    await createRequire(import.meta.url)('@bokuweb/zstd-wasm').init();
    expect(compressZstdWasm(input, 3)).toEqual(before);
    expect(decompressZstdWasm(before, input.length)).toEqual(input);
  });

  it('zstd reads several frames, and skippable ones, as Apache Kafka does', () => {
    const [one, two] = ['one', 'two'].map((text) => compress(ZSTD, Buffer.from(text)));
    const skippable = Buffer.from('5f2a4d1802000000abcd', 'hex');
    for (const scratch of [null, new Scratch()]) {
      expect(outcomeOf(Buffer.concat([one!, two!]), 6, scratch)).toBe('onetwo');
      expect(outcomeOf(Buffer.concat([one!, two!]), 5, scratch)).toBe('tooLarge');
      expect(outcomeOf(Buffer.concat([skippable, one!, skippable]), 6, scratch)).toBe('one');
    }
  });

  it.each([
    ['text', Buffer.from('garbage!')],
    ['zeros', Buffer.alloc(8)],
    ['one byte', Buffer.alloc(1)],
    ['a frame that is cut off', zstdFrameOf('0000', [0, 3, '616263']).subarray(0, -1)],
    ['a frame without its checksum', zstdFrameOf('0400', [0, 3, '616263'])],
    ['a skippable frame that is cut off', Buffer.from('502a4d1802000000ab', 'hex')],
  ])('zstd rejects %s after a frame, where consumers would fail', (_, more) => {
    const input = Buffer.concat([compress(ZSTD, Buffer.from('one')), more]);
    for (const scratch of [null, new Scratch()]) {
      expect(outcomeOf(input, 100, scratch)).toBe('malformed');
    }
  });

  // Produce validation uses scratch memory. The cleaner does not, and must be able to read whatever validation accepts.
  it.each([
    [
      'a match from 8 KB back in a window of 1 KB',
      zstdFrameOf('0000', ...new Array(8).fill([1, 1024, '61']), [2, 8, '000154000d000020']),
    ],
    ['a window of 256 MB', zstdFrameOf('8090204e0000', [1, 20_000, '61'])],
    ['a block of 200 KB', zstdFrameOf('a0400d0300', [1, 200_000, '61'])],
  ])(
    'zstd gives the same result for %s with scratch memory, after a frame with a large window',
    (_, frame) => {
      const scratch = new Scratch();
      expect(outcomeOf(zstdFrameOf('0058', [1, 3, '61']), 2 ** 30, scratch)).toBe('aaa');
      // The content of this frame exceeds its window of 16 KB.
      const sliding = zstdFrameOf('0020', [1, 10_000, '61'], [1, 10_000, '61']);
      expect(outcomeOf(sliding, 2 ** 30, scratch)).toHaveLength(20_000);
      expect(isAsUnshared(frame, 2 ** 30, scratch)).toBe(true);
    },
  );

  it('zstd returns new memory to a caller without scratch memory', () => {
    const outputs = ['one', 'two'].map((it) =>
      decompress(ZSTD, compress(ZSTD, Buffer.from(it)), 3),
    );
    expect(outputs.map(String)).toEqual(['one', 'two']);
  });

  if (hasZstd()) {
    it('zstd reuses memory for frames that exceed their window, as franz-go writes them', () => {
      const prng = new Prng(14);
      const scratch = new Scratch();
      const input = words(prng, 150_000);
      for (let i = 0; i < 30; i++) {
        const params = {
          [zlib.constants.ZSTD_c_windowLog]: 13 + prng.below(6),
          [zlib.constants.ZSTD_c_contentSizeFlag]: prng.below(2),
        };
        const frame = zlib.zstdCompressSync(input, { params });
        const output = decompressZstd(frame, 2 ** 30, scratch);
        expect(output.equals(input), `frame ${i}`).toBe(true);
        expect(output.buffer === scratch.take(1).buffer, `frame ${i}`).toBe(true);
      }
    });
  }

  it('zstd gives the same result with and without scratch memory, regardless of the previous frame', () => {
    const prng = new Prng(12);
    const pick = <T>(all: readonly T[]): T => all[prng.below(all.length)]!;
    const scratch = new Scratch();
    const harms: readonly ((frame: Buffer) => Buffer)[] = [
      (frame) => frame,
      (frame) => frame.subarray(0, -1),
      (frame) => Buffer.concat([frame, frame.subarray(0, 5)]),
      // The frame declares a checksum that is missing or wrong.
      (frame) => Buffer.from(frame).fill(frame[4]! | 4, 4, 5),
      (frame) => Buffer.concat([frame, Buffer.alloc(4)]).fill(frame[4]! | 4, 4, 5),
      (frame) => {
        const at = prng.below(frame.length);
        return Buffer.from(frame).fill(frame[at]! ^ (1 << prng.below(8)), at, at + 1);
      },
    ];
    for (let i = 0; i < 300; i++) {
      const input = words(prng, pick([0, 1, 100, 5000, 131_072, 300_000]));
      const frame = compress(ZSTD, input, 1);
      const harmed = pick(harms)(frame);
      const bytesMax = pick([input.length >> 1, input.length, 2 ** 30]);
      expect(isAsUnshared(harmed, bytesMax, scratch), `frame ${i}`).toBe(true);
      const output = decompressZstd(frame, input.length, scratch);
      expect(output.equals(input), `after frame ${i}`).toBe(true);
      if (input.length > 0) expect(output.buffer === scratch.take(1).buffer).toBe(true);
    }
  });
});
