/** Checks that, without compaction, every offset from the fetch offset onward appears exactly once. */
import type { DecodedBatch } from '../../../src/protocol/records/decode-batch.ts';
import { Violation } from '../model.ts';

/** Returns the next fetch offset. Only the offsets in `gaps` may be missing. */
export function checkContiguousOffsets(
  partition: string,
  fetchOffset: number,
  batches: readonly DecodedBatch[],
  gaps: ReadonlySet<number>,
): number {
  let next = fetchOffset;
  for (const [i, batch] of batches.entries()) {
    const { baseOffset, lastOffset, records } = batch;
    while (next < baseOffset && gaps.has(next)) next++;
    const isNext = i === 0 ? baseOffset <= next && next <= lastOffset : baseOffset === next;
    if (!isNext) {
      throw new Violation(`${partition}: batch ${baseOffset}..${lastOffset} where ${next} is due`);
    }
    records.forEach(({ offset }, at) => {
      if (offset !== baseOffset + at) throw new Violation(`${partition}: a gap before ${offset}`);
    });
    next = lastOffset + 1;
  }
  return next;
}
