/** What this process knows about the soundness of one segment. A later startup finds it again. */

import { assert } from '../../../base/assert.ts';
import type { Hole } from '../scan/hole.ts';

type TrustedRange = { readonly startBytes: number; endBytes: number; readonly untilMs: number };

const TRUSTED_RANGES_MAX = 16;
const NO_DAMAGE: readonly Hole[] = [];

export class SegmentSoundness {
  /** Whether this process has built the indexes, or compared them with all batches. */
  isChecked = false;
  /** Whether the last entry of the time index has been compared with the log. */
  isMaxTimestampChecked = false;
  /** Whether the segment is known to have offset gaps, which are not damage. */
  hasGaps = false;
  /** Whether `offset-gap-checkpoint` has the segment's first gap, so that recovery does not take it for damage. */
  isGapRecorded = false;
  /** Whether a check has cleared what a reader found suspicious, such as an index of Apache Kafka before 4.1. */
  isIrregular = false;
  /** Whether batches contradict the leader epoch cache, and neither is damaged. A metadata rollback causes that. */
  hasOtherEpochs = false;
  /** Whether a transactional batch is among the bytes that this process has written or verified. */
  hasTransactions = false;
  /** The first offset of the oldest transaction that is open at the segment's end. -1 if it is not known. */
  firstOpenOffset = -1;
  /** Whether producer state was rebuilt without the damaged batches, and must be rebuilt after their repair. */
  wasReplayedDamaged = false;
  /** The bytes that were written or verified so recently that they are sent without another CRC check. */
  private trusted: TrustedRange[] | null = null;

  private holes: readonly Hole[] = NO_DAMAGE;
  private undecidedOffsets: readonly number[] | undefined;

  /** The holes at which readers get an error, in file order. */
  get damage(): readonly Hole[] {
    return this.holes;
  }

  /** `undecidedOffsets` has, for each hole, the first offset of a transaction whose marker it may have held, or Infinity. */
  setDamage(holes: readonly Hole[], undecidedOffsets?: readonly number[]): void {
    assert(
      holes.every((it, i) => (holes[i - 1]?.endBytes ?? 0) <= it.startBytes),
      'holes do not overlap',
    );
    assert(holes.at(-1)?.endOffset !== Infinity, 'damage in a loaded log has an end');
    this.holes = holes;
    this.undecidedOffsets = undecidedOffsets;
  }

  /**
   * Returns whether the transaction index may lack an abort of records in [startOffset, endOffset). The damage may have held
   * its marker, or those very records, which the tail cache can still serve.
   */
  mayHideAbort(startOffset: number, endOffset: number): boolean {
    return this.holes.some(
      (it, i) =>
        it.endOffset > Math.max(it.startOffset, startOffset) &&
        Math.min(it.startOffset, this.undecidedOffsets?.[i] ?? -1) < endOffset,
    );
  }

  trust(startBytes: number, endBytes: number, nowMs: number, trustMs: number): void {
    if (trustMs === 0) return;
    this.trusted ??= [];
    for (const range of this.trusted) {
      const isRecent = range.untilMs - nowMs > trustMs / 2;
      if (!isRecent || range.startBytes > startBytes || range.endBytes < startBytes) continue;
      range.endBytes = Math.max(range.endBytes, endBytes);
      return;
    }
    this.trusted = this.trusted.filter(({ untilMs }) => untilMs > nowMs).slice(-TRUSTED_RANGES_MAX);
    this.trusted.push({ startBytes, endBytes, untilMs: nowMs + trustMs });
  }

  /** Returns the end of the trusted bytes that begin at `startBytes`, which is `startBytes` if there are none. */
  trustedEndBytes(startBytes: number, nowMs: number): number {
    let endBytes = startBytes;
    for (const range of this.trusted ?? []) {
      if (range.untilMs > nowMs && range.startBytes <= endBytes)
        endBytes = Math.max(endBytes, range.endBytes);
    }
    return endBytes;
  }

  distrust(): void {
    this.trusted = null;
  }

  truncateTo(sizeBytes: number): void {
    for (const range of this.trusted ?? []) range.endBytes = Math.min(range.endBytes, sizeBytes);
    this.holes = this.damage.filter(({ startBytes }) => startBytes < sizeBytes);
    this.firstOpenOffset = -1;
    this.isGapRecorded = false;
  }

  /** Returns the damage that may have held this offset. */
  damageAt(offset: number): Hole | undefined {
    return this.damage.find((it) => it.startOffset <= offset && offset < it.endOffset);
  }
}
