/**
 * The in-memory tail: a cache of the newest records, shared by all partitions of a broker. Each append is copied once
 * into a large buffer (a slab), written to disk from there, and read from there until the slab is evicted. A large
 * Produce request is not copied: its receive buffer (frame) becomes a slab of its own. So does a large Fetch response
 * of a follower, but only until it is written: consumers rarely read from followers, and the followers of this broker's
 * own partitions need the cache.
 *
 * Slabs are evicted oldest first, with two safety rules. A slab with a pending write is skipped in favor of newer ones.
 * If readers were given slices of a slab, its memory is left to the garbage collector instead of being reused, unless
 * all those slices were only for sending and have been sent.
 */

import { frameCapacity } from '../../../protocol/buffer-size-classes.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import type { IsHeld } from '../log-directory.ts';

const SLAB_BYTES = 2 * 1024 * 1024;
/**
 * Size of the tail's first buffer (slab). It is small because a broker in a short test writes little, and allocating 2
 * MiB would take a tenth of its run time.
 */
const FIRST_SLAB_BYTES = 64 * 1024;
/** Largest append that is copied into a shared buffer (slab) of the tail. A larger append gets its own. */
const SHARED_APPEND_BYTES_MAX = SLAB_BYTES / 2;
/** Smallest request buffer that the tail keeps instead of copying from it. Below this size, copying is just as fast. */
const RETAINED_FRAME_BYTES_MIN = 64 * 1024;

export class Slab {
  /** The slab's memory. It is empty once the slab has been evicted. */
  buffer: Buffer;
  /** Size that the slab counts towards the tail's limit. */
  readonly sizeBytes: number;
  usedBytes = 0;
  /** Number of queued and in-flight writes from this slab. */
  pins = 0;
  wasHandedOut = false;
  /** Whether slices of this slab were handed out for sending. */
  wasSent = false;
  readonly use: SlabUse;

  constructor(sizeBytes: number, use: SlabUse, buffer: Buffer) {
    this.buffer = buffer;
    this.sizeBytes = sizeBytes;
    this.use = use;
  }
}

/**
 * What happens to an evicted slab's memory. `once`: it is garbage collected. `shared`: the next shared slab may reuse
 * it. `frame`: it goes back to the network layer. `passingFrame`: the same, but as soon as it is written.
 */
type SlabUse = 'once' | 'shared' | 'frame' | 'passingFrame';

/** How long the tail keeps an offered buffer: as part of the cache, or only until its appends are written. */
export type FrameRetention = 'cached' | 'untilWritten';

/** The location of one append in its slab, in the log, and in its segment file. */
export type TailEntry = {
  readonly slab: Slab;
  readonly start: number;
  end: number;
  readonly baseOffset: number;
  nextOffset: number;
  readonly segmentBaseOffset: number;
  readonly positionBytes: number;
};

export class Tail {
  private readonly sizeBytesMax: number;
  private readonly isHeld: IsHeld;
  private readonly releaseFrame: (frame: Buffer) => void;
  /** The live slabs, oldest first. */
  private readonly slabs: Slab[] = [];
  /** The slab into which appends are currently copied. */
  private current: Slab | null = null;
  /** Memory of the last evicted shared slab, for reuse by the next one. */
  private spare: Buffer | null = null;
  private sizeBytes = 0;
  /** Total size of the appends whose write has not completed. */
  unwrittenBytes = 0;
  /**
   * The request buffer that appends may reference instead of copying, or null. `offeredSlab` wraps it once one does.
   */
  private offered: Buffer | null = null;
  private offeredSlab: Slab | null = null;
  private offeredStay: FrameRetention = 'cached';

  /** Creates an empty tail. `releaseFrame` is called when the tail no longer needs a request buffer that it kept. */
  constructor(
    sizeBytesMax: number,
    isHeld: IsHeld,
    releaseFrame: (frame: Buffer) => void = () => {},
  ) {
    this.sizeBytesMax = Math.max(sizeBytesMax, SLAB_BYTES);
    this.isHeld = isHeld;
    this.releaseFrame = releaseFrame;
  }

  get allocatedBytes(): number {
    return this.sizeBytes;
  }

  /** Whether unwritten appends fill the tail, so that further appends would grow it beyond its limit. */
  get isBehind(): boolean {
    return this.unwrittenBytes >= this.sizeBytesMax;
  }

  /**
   * Lets appends reference this request buffer instead of copying from it, until `endOffer`. Appends from a buffer
   * smaller than 64 KiB are always copied.
   */
  offer(frame: Buffer, stay: FrameRetention): void {
    this.offeredStay = stay;
    this.offered = frame.length >= RETAINED_FRAME_BYTES_MIN ? frame : null;
  }

  /** Ends an `offer`. Returns true if the tail kept the request's buffer, which it later passes to `releaseFrame`. */
  endOffer(): boolean {
    const slab = this.offeredSlab;
    this.offered = null;
    this.offeredSlab = null;
    if (slab !== null) this.unpin(slab, 0);
    return slab !== null;
  }

  /** Reports that `count` appends to the slab have been written, or have failed. */
  unpin(slab: Slab, count: number): void {
    slab.pins -= count;
    if (slab.use === 'passingFrame' && slab.pins === 0 && slab !== this.offeredSlab)
      this.free(slab);
  }

  /**
   * Adds appended batches to the tail, by copying them or by keeping the offered request buffer. Their slab is pinned,
   * so that it is not evicted before the disk write completes.
   */
  append(
    source: Buffer,
    baseOffset: number,
    nextOffset: number,
    segmentBaseOffset: number,
    positionBytes: number,
  ): TailEntry {
    const { offered } = this;
    let slab: Slab;
    let start: number;
    if (offered !== null && isPartOf(source, offered)) {
      this.offeredSlab ??=
        this.offeredStay === 'cached'
          ? this.add(frameCapacity(offered.length), 'frame', offered)
          : new Slab(0, 'passingFrame', offered);
      slab = this.offeredSlab;
      start = source.byteOffset - offered.byteOffset;
    } else {
      slab = this.slabFor(source.length);
      start = slab.usedBytes;
      source.copy(slab.buffer, start);
      slab.usedBytes += source.length;
    }
    slab.pins++;
    this.unwrittenBytes += source.length;
    return {
      slab,
      start,
      end: start + source.length,
      baseOffset,
      nextOffset,
      segmentBaseOffset,
      positionBytes,
    };
  }

  /** Empties the cache and passes the request buffers that it kept to `releaseFrame`. No reads may follow. */
  close(): void {
    this.shrinkTo(0);
  }

  private slabFor(sizeBytes: number): Slab {
    if (sizeBytes > SHARED_APPEND_BYTES_MAX) return this.add(sizeBytes, 'once');
    const current = this.current;
    if (current !== null && current.usedBytes + sizeBytes <= current.buffer.length) return current;
    const isFirst = this.slabs.length === 0 && this.spare === null && sizeBytes <= FIRST_SLAB_BYTES;
    this.current = isFirst ? this.add(FIRST_SLAB_BYTES, 'once') : this.add(SLAB_BYTES, 'shared');
    return this.current;
  }

  private add(sizeBytes: number, use: SlabUse, frame: Buffer | null = null): Slab {
    this.shrinkTo(this.sizeBytesMax - sizeBytes);
    let buffer = frame;
    if (use === 'shared') {
      buffer = this.spare;
      this.spare = null;
    }
    const slab = new Slab(sizeBytes, use, buffer ?? Buffer.allocUnsafeSlow(sizeBytes));
    this.slabs.push(slab);
    this.sizeBytes += sizeBytes;
    return slab;
  }

  /**
   * Evicts the oldest buffers (slabs) until the cache fits `sizeBytesMax`. A slab with a pending disk write is skipped,
   * so the cache may remain larger.
   */
  private shrinkTo(sizeBytesMax: number): void {
    for (let i = 0; i < this.slabs.length && this.sizeBytes > sizeBytesMax; ) {
      if (this.slabs[i]!.pins > 0) i++;
      else this.evict(i);
    }
  }

  private evict(index: number): void {
    const slab = this.slabs[index]!;
    this.slabs.splice(index, 1);
    if (slab === this.current) this.current = null;
    this.sizeBytes -= slab.sizeBytes;
    this.free(slab);
  }

  private free(slab: Slab): void {
    const { buffer, use, wasHandedOut, wasSent } = slab;
    // Detach the buffer from the evicted slab, because entries of idle logs may reference the slab for a long time.
    slab.buffer = EMPTY_BYTES;
    // A reader still holds slices of the slab, so its memory must not be reused.
    if (wasHandedOut || (wasSent && this.isHeld(buffer.buffer))) return;
    if (use === 'shared') this.spare = buffer;
    else if (use !== 'once') this.releaseFrame(buffer);
  }
}

function isPartOf(part: Buffer, whole: Buffer): boolean {
  const start = part.byteOffset - whole.byteOffset;
  return part.buffer === whole.buffer && start >= 0 && start + part.length <= whole.length;
}
