/**
 * Access to the objects of one remote segment through the cache. The segment file is read in blocks: the chunks of a
 * compressed segment, and otherwise ranges of a fixed size.
 */
import { assert } from '../../base/assert.ts';
import { crc32c } from '../../base/crc32c.ts';
import { decompressZstd } from '../../protocol/compression/zstd.ts';
import {
  baseOffset,
  batchSizeBytes,
  CRC_START,
  crc,
  HEADER_SIZE_BYTES,
  lastOffset,
  MAGIC_V2,
  magic,
} from '../../protocol/records/record-batch.ts';
import {
  checkIndex,
  type IndexName,
  type KeyScheme,
  type Manifest,
  objectKeyOf,
  parseManifest,
} from '../core/tiering/object-layout.ts';
import type { RemoteSegment } from '../core/tiering/segment-event.ts';
import { OFFSET_ENTRY_BYTES, OffsetIndex } from '../log/segments/offset-index.ts';
import { TIME_ENTRY_BYTES, TimeIndex } from '../log/segments/time-index.ts';
import { ABORTED_ENTRY_BYTES, TransactionIndex } from '../log/segments/transaction-index.ts';
import { type ObjectCache, type ObjectPart, Unavailable } from './object-cache.ts';
import type { RemoteLog } from './remote-log.ts';

const BLOCK_BYTES = 1024 * 1024;

export type SegmentAccess = { readonly cache: ObjectCache; readonly keyScheme: KeyScheme };

/** Returns the segment once its manifest is in memory. */
export function openSegment(
  access: SegmentAccess,
  remote: RemoteLog,
  segment: RemoteSegment,
): SegmentObjects | Unavailable {
  const manifest = access.cache.get(remote, 'indexes', segment.id, () => {
    return {
      key: objectKeyOf(segment, access.keyScheme, 'rsm-manifest'),
      range: null,
      decode: (bytes) => decodeManifest(bytes, segment),
    };
  });
  return manifest instanceof Unavailable
    ? manifest
    : new SegmentObjects(access, remote, segment, manifest);
}

/** A size that is too small would hide the segment's last batches. */
function decodeManifest(bytes: Buffer, { sizeBytes }: RemoteSegment): Manifest {
  const manifest = parseManifest(bytes);
  if (manifest.fileBytes === sizeBytes) return manifest;
  throw new Error(`the segment has ${sizeBytes} bytes, not ${manifest.fileBytes}`);
}

export class SegmentObjects {
  readonly segment: RemoteSegment;
  readonly sizeBytes: number;
  /** The bytes that contain the batch that `seek` has found, and the batch's position in them. */
  buffer: Buffer = Buffer.alloc(0);
  at = 0;
  private bufferPosition = 0;
  private readonly access: SegmentAccess;
  private readonly remote: RemoteLog;
  private readonly manifest: Manifest;
  private readonly blockBytes: number;

  constructor(
    access: SegmentAccess,
    remote: RemoteLog,
    segment: RemoteSegment,
    manifest: Manifest,
  ) {
    this.access = access;
    this.remote = remote;
    this.segment = segment;
    this.manifest = manifest;
    this.sizeBytes = manifest.fileBytes;
    this.blockBytes = manifest.chunkPositions === null ? BLOCK_BYTES : manifest.chunkBytes;
  }

  index<Value extends object>(
    name: IndexName,
    decode: (bytes: Buffer) => Value,
  ): Value | Unavailable {
    const { segment, access } = this;
    return access.cache.get(this.remote, 'indexes', `${segment.id}.${name}`, () => {
      return {
        key: objectKeyOf(segment, access.keyScheme, 'indexes'),
        range: this.manifest.indexes[name],
        decode: (bytes) => {
          checkIndex(this.manifest, name, bytes);
          return decode(bytes);
        },
      };
    });
  }

  offsetIndex(): OffsetIndex | Unavailable {
    const { sizeBytes, segment } = this;
    return this.index('offset', (bytes) => {
      const index = new OffsetIndex(segment.startOffset, wholeEntries(bytes, OFFSET_ENTRY_BYTES));
      index.entries.truncate(index.orderedCount(sizeBytes));
      return index;
    });
  }

  timeIndex(): TimeIndex | Unavailable {
    const { startOffset } = this.segment;
    return this.index('timestamp', (bytes) => {
      const index = new TimeIndex(startOffset, wholeEntries(bytes, TIME_ENTRY_BYTES));
      index.entries.truncate(index.orderedCount());
      return index;
    });
  }

  txnIndex(): TransactionIndex | Unavailable {
    const { startOffset } = this.segment;
    return this.index('transaction', (bytes) => {
      const index = new TransactionIndex(wholeEntries(bytes, ABORTED_ENTRY_BYTES));
      if (!index.isSane(startOffset)) throw new Error('the transaction index is corrupt');
      return index;
    });
  }

  /** Returns the position of a batch that starts at or before the offset, or else of the first batch. */
  positionBefore(offset: number): number | Unavailable {
    const index = this.offsetIndex();
    if (index instanceof Unavailable) return index;
    const position = index.lookUp(offset);
    if (position === 0) return position;
    const unavailable = this.seek(position);
    if (unavailable !== null) return unavailable;
    // The index has no checksum, and a wrong entry would skip records.
    return baseOffset(this.buffer, this.at) <= offset ? position : this.corrupt(position);
  }

  /** Makes the header of the batch at this file position available in `buffer`. Returns null on success. */
  seek(position: number): Unavailable | null {
    if (position + HEADER_SIZE_BYTES > this.sizeBytes) return this.corrupt(position);
    const unavailable = this.view(position, HEADER_SIZE_BYTES);
    if (unavailable !== null) return unavailable;
    const { buffer, at } = this;
    const sizeBytes = batchSizeBytes(buffer, at);
    const isBatch = magic(buffer, at) === MAGIC_V2 && sizeBytes >= HEADER_SIZE_BYTES;
    const isInSegment =
      position + sizeBytes <= this.sizeBytes && lastOffset(buffer, at) < this.segment.endOffset;
    return isBatch && isInSegment ? null : this.corrupt(position);
  }

  /** Loads a batch and checks its checksum. Returns null on success. */
  verify(position: number, sizeBytes: number): Unavailable | null {
    const unavailable = this.load(position, sizeBytes) ?? this.view(position, HEADER_SIZE_BYTES);
    if (unavailable !== null) return unavailable;
    const actual = this.checksum(position + CRC_START, sizeBytes - CRC_START);
    return actual === crc(this.buffer, this.at) ? null : this.corrupt(position);
  }

  /** Returns the CRC-32C of a range that is in memory, without copying one that spans blocks. */
  private checksum(position: number, sizeBytes: number): number {
    const at = position - this.bufferPosition;
    if (this.isInBuffer(position, sizeBytes)) return crc32c(this.buffer, at, at + sizeBytes);
    return this.slices(position, sizeBytes).reduce((sum, it) => crc32c(it, 0, it.length, sum), 0);
  }

  /** Returns null if a range of the file is in memory, and otherwise starts loading it. */
  private load(position: number, sizeBytes: number): Unavailable | null {
    if (this.isInBuffer(position, sizeBytes)) return null;
    const { blockBytes, remote } = this;
    const { cache } = this.access;
    const first = Math.floor(position / blockBytes);
    const count = Math.ceil((position + sizeBytes) / blockBytes) - first;
    if (Math.min(count * blockBytes, this.sizeBytes) > cache.recordBytesMax * 0.9) {
      const message = `a batch or chunk of segment ${this.segment.id} does not fit in rsm.config.fetch.chunk.cache.size`;
      return cache.reject(remote, `${this.segment.id}@${position}`, message);
    }
    const found = Array.from({ length: count }, (_, i) => this.block(first + i));
    const missing = found.filter((it) => it instanceof Unavailable);
    return missing.find(({ error }) => error !== null) ?? missing[0] ?? null;
  }

  /** Returns a range that is in memory, as one part of each of its blocks. */
  slices(position: number, sizeBytes: number): Buffer[] {
    const slices: Buffer[] = [];
    for (let next = position, end = position + sizeBytes; next < end; ) {
      const block = this.block(Math.floor(next / this.blockBytes));
      assert(Buffer.isBuffer(block), 'the range must be loaded');
      const start = next % this.blockBytes;
      slices.push(block.subarray(start, start + end - next));
      next += this.blockBytes - start;
    }
    return slices;
  }

  /** Starts loading up to `sizeBytes` from this position. Returns how many of them lie beyond the end of the segment. */
  readAhead(position: number, sizeBytes: number): number {
    const { cache } = this.access;
    const end = Math.min(position + sizeBytes, this.sizeBytes);
    // One slot stays free for a read that a consumer is waiting for.
    for (
      let i = Math.floor(position / this.blockBytes);
      i * this.blockBytes < end && cache.freeSlots > 1;
      i++
    ) {
      cache.peek(this.remote, 'records', this.blockId(i), () => this.describeBlock(i));
    }
    return position + sizeBytes - end;
  }

  /** Makes a range of the file available in `buffer`. Only a range that spans blocks is copied. Returns null on success. */
  private view(position: number, sizeBytes: number): Unavailable | null {
    if (!this.isInBuffer(position, sizeBytes)) {
      const unavailable = this.load(position, sizeBytes);
      if (unavailable !== null) return unavailable;
      const blockEnd = (Math.floor(position / this.blockBytes) + 1) * this.blockBytes;
      const slices = this.slices(position, Math.max(sizeBytes, blockEnd - position));
      this.buffer = slices.length === 1 ? slices[0]! : Buffer.concat(slices);
      this.bufferPosition = position;
    }
    this.at = position - this.bufferPosition;
    return null;
  }

  private isInBuffer(position: number, sizeBytes: number): boolean {
    const at = position - this.bufferPosition;
    return at >= 0 && at + sizeBytes <= this.buffer.length;
  }

  private block(block: number): Buffer | Unavailable {
    const describe = (): ObjectPart<Buffer> => this.describeBlock(block);
    return this.access.cache.get(this.remote, 'records', this.blockId(block), describe);
  }

  private blockId(block: number): string {
    return `${this.segment.id}#${block}`;
  }

  private describeBlock(block: number): ObjectPart<Buffer> {
    const key = objectKeyOf(this.segment, this.access.keyScheme, 'log');
    const position = block * this.blockBytes;
    const size = Math.min(this.blockBytes, this.sizeBytes - position);
    const { chunkPositions } = this.manifest;
    // A segment's last block is not pooled, because the pool would round up its size.
    const isReusable = size === BLOCK_BYTES;
    if (chunkPositions === null)
      return { key, range: { position, size }, decode: (bytes) => bytes, isReusable };
    const range = {
      position: chunkPositions[block]!,
      size: chunkPositions[block + 1]! - chunkPositions[block]!,
    };
    return { key, range, decode: (bytes) => decompressChunk(bytes, size) };
  }

  /** Reports the batch at this file position as damaged. */
  corrupt(position: number): Unavailable {
    const { segment, access } = this;
    const message = `${objectKeyOf(segment, access.keyScheme, 'log')} has no valid batch at byte ${position}`;
    return access.cache.reject(this.remote, `${segment.id}@${position}`, message);
  }
}

function decompressChunk(bytes: Buffer, sizeBytes: number): Buffer {
  const chunk = decompressZstd(bytes, sizeBytes);
  if (chunk.length === sizeBytes) return chunk;
  throw new Error(`a chunk has ${chunk.length} bytes instead of ${sizeBytes}`);
}

function wholeEntries(bytes: Buffer, entryBytes: number): Buffer {
  if (bytes.length % entryBytes === 0) return bytes;
  throw new Error('an index ends in the middle of an entry');
}
