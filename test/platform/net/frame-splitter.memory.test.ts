import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { FrameBuffers } from '../../../src/platform/net/frame-buffers.ts';
import { FrameSplitter, FrameTooLargeError } from '../../../src/platform/net/frame-splitter.ts';
import { byTier } from '../../support/tier.ts';

function framed(body: Buffer): Buffer {
  const prefix = Buffer.alloc(4);
  prefix.writeInt32BE(body.length);
  return Buffer.concat([prefix, body]);
}

describe('FrameSplitter', () => {
  it('FrameSplitter finds the same frames however the stream is cut', () => {
    for (let seed = 1; seed <= byTier(20, 200); seed++) {
      const prng = new Prng(seed);
      const sent = Array.from({ length: 8 }, () => {
        const size = prng.chance(0.2)
          ? 0
          : prng.chance(0.1)
            ? prng.below(200_000)
            : prng.below(300);
        return prng.bytes(size);
      });
      const stream = Buffer.concat(sent.map(framed));
      const got: Buffer[] = [];
      const splitter = new FrameSplitter(1 << 20, (frame) => got.push(Buffer.from(frame)));
      for (let position = 0; position < stream.length; ) {
        const size = 1 + prng.below(prng.chance(0.5) ? 5 : 70_000);
        splitter.push(stream.subarray(position, position + size));
        position += size;
      }
      expect(got.length, `seed ${seed}`).toBe(sent.length);
      expect(Buffer.concat(got).equals(Buffer.concat(sent)), `seed ${seed}`).toBe(true);
    }
  });

  it('FrameSplitter finds the same frames when reading directly into its target buffers', () => {
    const buffers = new FrameBuffers();
    for (let seed = 1; seed <= byTier(20, 200); seed++) {
      const prng = new Prng(seed);
      const sent = Array.from({ length: 8 }, () =>
        prng.bytes(prng.below([100, 20_000, 100_000, 1_500_000][prng.below(4)]!)),
      );
      const stream = Buffer.concat(sent.map(framed));
      const got: Buffer[] = [];
      const take = (frame: Buffer): void => {
        got.push(Buffer.from(frame));
        // Overwrite the frame, because nothing may depend on a released one.
        frame.fill(0xdb);
        if (prng.chance(0.8)) buffers.release(frame);
      };
      const splitter = new FrameSplitter(1 << 21, take, buffers);
      for (let position = 0; position < stream.length; ) {
        const target = splitter.target();
        const sizeBytes = Math.min(
          target.length,
          stream.length - position,
          1 + prng.below(prng.chance(0.2) ? 5 : 300_000),
        );
        stream.copy(target, 0, position, position + sizeBytes);
        splitter.received(sizeBytes);
        position += sizeBytes;
      }
      expect(got.length, `seed ${seed}`).toBe(sent.length);
      expect(Buffer.concat(got).equals(Buffer.concat(sent)), `seed ${seed}`).toBe(true);
    }
  });

  it.each([16_000, 1_000_000])(
    'FrameSplitter receives frames of %d bytes into the same memory',
    (sizeBytes) => {
      const buffers = new FrameBuffers();
      const memories = new Set<ArrayBufferLike>();
      const take = (frame: Buffer): void => {
        memories.add(frame.buffer);
        buffers.release(frame);
      };
      const splitter = new FrameSplitter(1 << 21, take, buffers);
      const stream = framed(Buffer.alloc(sizeBytes));
      for (let count = 0; count < 100; count++) {
        for (let position = 0; position < stream.length; ) {
          const target = splitter.target();
          const copied = stream.copy(target, 0, position);
          splitter.received(copied);
          position += copied;
        }
      }
      expect(memories.size).toBe(1);
    },
  );

  it('FrameSplitter lends no small buffer to a Fetch request, which never returns it', () => {
    const buffers = new FrameBuffers();
    buffers.release(buffers.make(5000));
    const splitter = new FrameSplitter(1 << 21, () => {}, buffers);
    splitter.received(framed(Buffer.alloc(5000, '0001', 'hex')).copy(splitter.target()));
    expect(buffers.take(5000)).toBeDefined();
  });

  it('FrameSplitter does not pool a buffer that it did not allocate', () => {
    const buffers = new FrameBuffers();
    // A socket's chunk that starts with a frame, because the length prefix came earlier, and also holds later frames.
    const chunk = Buffer.allocUnsafeSlow(64 * 1024);
    buffers.release(chunk.subarray(0, 20_000));
    expect(buffers.take(chunk.length)).toBeUndefined();
    const made = buffers.make(20_000);
    buffers.release(made.subarray(0, 20_000));
    expect(buffers.take(17_000)?.buffer).toBe(made.buffer);
  });

  it.each([-1, 101, 0x7fff_ffff])(
    'FrameSplitter rejects a length of %d above the limit of 100',
    (length) => {
      const splitter = new FrameSplitter(100, () => {});
      const prefix = Buffer.alloc(4);
      prefix.writeInt32BE(length);
      expect(() => splitter.push(prefix)).toThrow(FrameTooLargeError);
    },
  );

  it('FrameSplitter completes a large frame only after its gate has admitted it', () => {
    for (let seed = 1; seed <= byTier(20, 200); seed++) {
      const prng = new Prng(seed);
      const sent = Array.from({ length: 10 }, () => prng.bytes(prng.below(30)));
      const stream = Buffer.concat(sent.map(framed));
      const got: Buffer[] = [];
      const asked: number[][] = [];
      let isWaiting = false;
      const reserve = (frameBytes: number, apiKey: number): boolean => {
        asked.push([frameBytes, apiKey]);
        isWaiting = prng.chance(0.7);
        return !isWaiting;
      };
      const take = (frame: Buffer): void => {
        expect(isWaiting).toBe(false);
        got.push(Buffer.from(frame));
      };
      const splitter = new FrameSplitter(100, take, null, { freeBytesMax: 10, reserve });
      for (let position = 0; position < stream.length || isWaiting; ) {
        const size = 1 + prng.below(8);
        splitter.push(stream.subarray(position, position + size));
        position += size;
        if (!isWaiting || prng.chance(0.8)) continue;
        isWaiting = false;
        splitter.admit();
      }
      const large = sent.filter(({ length }) => length > 10);
      expect(asked).toEqual(large.map((it) => [it.length, it.readInt16BE(0)]));
      expect(got, `seed ${seed}`).toEqual(sent);
    }
  });

  it('FrameSplitter does not allocate the size that a length prefix announces', () => {
    const splitter = new FrameSplitter(100 * 1024 * 1024, () => {});
    const before = process.memoryUsage().arrayBuffers;
    const claim = Buffer.alloc(5);
    claim.writeInt32BE(100 * 1024 * 1024);
    splitter.push(claim);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(1024 * 1024);
  });
});
