/**
 * Looks ahead from an offset gap, to tell compaction from wrong base offsets, which no CRC covers.
 *
 * After offset 3, the batches 20 and 21 may have moved if 6 follows them, or if they end the log. A checkpoint at 22 then
 * confirms them, and one at 6 refutes them.
 */
import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  lastOffset,
} from '../../../protocol/records/record-batch.ts';
import type { Task } from '../tasks/task.ts';
import { findHeaderFault } from './batch-frame.ts';
import type { SegmentBounds } from './batch-order.ts';
import type { FileWindow } from './file-window.ts';
import type { HoleFacts } from './recovery-table.ts';

export type Run = {
  /** What supports the base offsets, or null if nothing casts doubt on them. */
  readonly end: HoleFacts['end'] | null;
  /** The position up to which the result holds for later batches too, so that a long run is read once. */
  readonly sharedEndBytes: number;
};

export const NO_RUN: Run = { end: null, sharedEndBytes: 0 };

/** Damage hardly moves more batches than this in ascending order, so a longer run is doubted only if it is refuted. */
const SHORT_RUN_MAX = 8;

/** `expected` is the offset at `positionBytes` without a gap. With `hasGaps`, only the log's last batch is in doubt. */
export function* surveyRun(
  window: FileWindow,
  { endOffset, evidence: { checkpointedOffsets } }: SegmentBounds,
  positionBytes: number,
  expected: number,
  hasGaps: boolean,
): Task<Run> {
  let [count, isLastConfirmed, isAnyConfirmed] = [0, false, false];
  const runWith = (end: Run['end']): Run => ({
    end,
    sharedEndBytes: count > SHORT_RUN_MAX ? positionBytes : 0,
  });
  while (yield* window.load(positionBytes, HEADER_SIZE_BYTES)) {
    const [buffer, at] = [window.buffer, window.at(positionBytes)];
    if (findHeaderFault(buffer, at, Infinity) !== null) break;
    if (baseOffset(buffer, at) === expected) return runWith('claimed');
    if (++count > 1 && hasGaps) return NO_RUN;
    isLastConfirmed = checkpointedOffsets.includes(lastOffset(buffer, at) + 1);
    isAnyConfirmed ||= isLastConfirmed;
    expected += lastOffset(buffer, at) + 1 - baseOffset(buffer, at);
    positionBytes += batchSizeBytes(buffer, at);
  }
  if (endOffset < Infinity) return runWith(null);
  const isRefuted = !isLastConfirmed && Math.max(...checkpointedOffsets) === expected;
  if (count > SHORT_RUN_MAX) return runWith(isRefuted && !isAnyConfirmed ? 'refuted' : null);
  return runWith(isRefuted ? 'refuted' : isAnyConfirmed ? 'confirmed' : 'claimed');
}
