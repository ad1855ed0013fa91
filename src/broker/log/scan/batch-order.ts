/**
 * Checks the header fields that a batch's CRC does not cover, the base offset and the leader epoch, against the batch's
 * neighbors, the segment's bounds and the leader epoch cache.
 *
 * An offset gap alone is not damage, because compaction leaves gaps. A batch that has moved out of its own range also
 * overlaps a neighbor. Likewise, only a single batch that breaks the order of the epochs is damaged.
 */

import { assert } from '../../../base/assert.ts';
import {
  baseOffset,
  lastOffset,
  partitionLeaderEpoch,
} from '../../../protocol/records/record-batch.ts';
import { type Evidence, ONLY_BYTES } from './hole.ts';

/** What is known about a segment without reading it. */
export type SegmentBounds = {
  readonly baseOffset: number;
  readonly sizeBytes: number;
  /** The base offset of the next segment or the log end offset. Infinity if it is not known. */
  readonly endOffset: number;
  /** Returns the leader epoch that the cache has for an offset, or -1. */
  epochAt(offset: number): number;
  /** Whether the cache may lack the newest epochs, as after a power loss. */
  readonly areEpochsStale?: boolean;
  /**
   * Whether a batch is damaged if only the cache contradicts its epoch. Either could be wrong, so this is useful only if
   * another replica can decide.
   */
  readonly doubtsEpochs: boolean;
  readonly evidence: Evidence;
};

/** The fields of the following header. That batch has not been checked. */
export type NextHeader = { readonly baseOffset: number; readonly leaderEpoch: number };

export type OrderFault = {
  readonly reason: string;
  /** Whether the following batch may be the damaged one instead. */
  readonly includesNext: boolean;
};

const RELATIVE_OFFSET_MAX = 0x7fff_ffff;
/** No partition has this many elections between two batches, and no rollback of the metadata undoes as many. */
const EPOCH_STEP_MAX = 0xffff;

/** Returns the bounds for a scan that looks only for invalid bytes. */
export function plainBounds(base: number, sizeBytes: number, endOffset: number): SegmentBounds {
  const noEpochs = { epochAt: () => -1, doubtsEpochs: false };
  return { baseOffset: base, sizeBytes, endOffset, evidence: ONLY_BYTES, ...noEpochs };
}

export function nextHeaderAt(buffer: Buffer, at: number): NextHeader {
  return { baseOffset: baseOffset(buffer, at), leaderEpoch: partitionLeaderEpoch(buffer, at) };
}

export class BatchOrder {
  /** The offset after the last accepted batch. */
  nextOffset: number;
  /** Whether there was a gap before an accepted batch, other than damage. */
  hasGaps = false;
  /** Whether the cache contradicts the epoch of an accepted batch. */
  hasWrongEpochs = false;
  /** Whether batches were rejected since the last accepted one, which explains a gap. */
  followsDamage = false;
  private readonly bounds: SegmentBounds;
  private readonly endOffset: number;
  private leaderEpoch: number;
  private agreesWithCache = true;

  constructor(bounds: SegmentBounds, nextOffset: number = bounds.baseOffset) {
    this.bounds = bounds;
    this.nextOffset = nextOffset;
    this.endOffset = Math.min(bounds.endOffset, bounds.baseOffset + RELATIVE_OFFSET_MAX + 1);
    this.leaderEpoch = bounds.areEpochsStale ? -1 : bounds.epochAt(nextOffset - 1);
  }

  /** Returns whether a batch could begin at this offset. */
  admits(offset: number): boolean {
    return offset >= this.nextOffset && offset < this.endOffset;
  }

  /** Returns whether any history of elections could give the next batch this epoch. */
  admitsEpoch(leaderEpoch: number): boolean {
    const cached = this.bounds.epochAt(this.nextOffset);
    const step = leaderEpoch - Math.max(this.leaderEpoch, cached);
    return leaderEpoch >= -1 && (cached < 0 || step <= EPOCH_STEP_MAX);
  }

  /** Returns whether the batch continues the log exactly as expected, so that it needs no `findFault`. */
  isRegular(buffer: Buffer, at: number): boolean {
    const { nextOffset } = this;
    if (baseOffset(buffer, at) !== nextOffset || !this.admits(lastOffset(buffer, at))) return false;
    const cached = this.bounds.epochAt(nextOffset);
    return partitionLeaderEpoch(buffer, at) === (cached < 0 ? this.leaderEpoch : cached);
  }

  /** Judges a batch whose CRC is valid. `next` is null if no header follows it. */
  findFault(buffer: Buffer, at: number, next: NextHeader | null): OrderFault | null {
    const [first, last] = [baseOffset(buffer, at), lastOffset(buffer, at)];
    const { nextOffset } = this;
    if (first < nextOffset || last < first) {
      return { reason: `offset ${first} is not above ${nextOffset - 1}`, includesNext: false };
    }
    if (last >= this.endOffset) {
      return { reason: `offset ${last} is out of range for the segment`, includesNext: false };
    }
    // Without a gap, the batch would end here. A next batch that begins even earlier is the damaged one.
    const earliestEnd = nextOffset + last - first + 1;
    if (next !== null && next.baseOffset <= last && next.baseOffset >= earliestEnd) {
      const reason = `its offsets ${first} to ${last} overlap the next batch`;
      return { reason, includesNext: next.baseOffset > earliestEnd };
    }
    const leaderEpoch = partitionLeaderEpoch(buffer, at);
    if (!this.isEpochWrong(leaderEpoch, first, last, next)) return null;
    return { reason: `its leader epoch is ${leaderEpoch}`, includesNext: false };
  }

  accept(buffer: Buffer, at: number): void {
    const first = baseOffset(buffer, at);
    assert(this.admits(first), 'sound batches are in offset order');
    if (first > this.nextOffset && !this.followsDamage) this.hasGaps = true;
    this.followsDamage = false;
    this.nextOffset = lastOffset(buffer, at) + 1;
    this.leaderEpoch = partitionLeaderEpoch(buffer, at);
    // The cache begins at the log start offset, which may be inside a batch.
    const cached = this.bounds.epochAt(first);
    this.agreesWithCache = cached < 0 || cached === this.leaderEpoch || this.leaderEpoch < 0;
    if (!this.agreesWithCache) this.hasWrongEpochs = true;
  }

  private isEpochWrong(
    leaderEpoch: number,
    first: number,
    last: number,
    next: NextHeader | null,
  ): boolean {
    const { bounds, leaderEpoch: before } = this;
    const cached = bounds.epochAt(first);
    if (leaderEpoch === cached) return false;
    const cachedAfter = bounds.epochAt(Math.max(last + 1, next?.baseOffset ?? 0));
    const after = next?.leaderEpoch ?? (bounds.areEpochsStale ? -1 : cachedAfter);
    if (
      leaderEpoch < -1 ||
      (after === before && after >= 0 && leaderEpoch - after > EPOCH_STEP_MAX)
    )
      return true;
    if (leaderEpoch > after && !this.admitsEpoch(leaderEpoch)) return true;
    // If the neighbors contradict the cache too, the cache is what is wrong.
    if (cached < 0 || !this.agreesWithCache || after !== cachedAfter) return false;
    // The epochs 1, 4, 2 are sound if the metadata was rolled back, and the cache then begins an entry at the third batch.
    // No history explains 1, 4, 1 within one entry, or 3, 1, 3.
    const isOutOfOrder = leaderEpoch < before || (leaderEpoch > after && after === cached);
    if (isOutOfOrder && before <= after) return true;
    return bounds.doubtsEpochs && leaderEpoch !== -1 && bounds.epochAt(last) === cached;
  }
}
