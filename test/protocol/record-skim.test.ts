/** Compares `skim` with `next`, on valid and on corrupted batches. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { ProtocolError } from '../../src/protocol/protocol-error.ts';
import { HEADER_SIZE_BYTES, NO_TIMESTAMP } from '../../src/protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../src/protocol/records/record-batch-builder.ts';
import { RecordCursor } from '../../src/protocol/records/record-cursor.ts';

const NOW = 1_795_198_921_440;
const CASES = 2000;
const POOL: Buffer = new Prng(2).bytes(50_000);

type Seen = { timestamp: number; offsetDelta: number; keySizeBytes: number; end: number };
type Walk = { readonly records: Seen[]; problem: string };

/** What `next` finds from where the cursor is. */
function walk(cursor: RecordCursor): Walk {
  const found: Walk = { records: [], problem: '' };
  try {
    while (cursor.next()) {
      const { timestamp, offsetDelta, keySizeBytes, recordEnd: end } = cursor;
      found.records.push({ timestamp, offsetDelta, keySizeBytes, end });
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    found.problem = error.message;
  }
  return found;
}

function randomBatch(prng: Prng): Buffer {
  const builder = new RecordBatchBuilder({});
  const sizeBytesMax = prng.chance(0.1) ? 40_000 : 10;
  const field = (): Buffer | null => {
    return prng.chance(0.2) ? null : POOL.subarray(0, prng.below(sizeBytesMax));
  };
  for (let i = prng.below(12); i >= 0; i--) {
    const timestamp = prng.chance(0.02) ? NO_TIMESTAMP : NOW + prng.below(5000) - 2000;
    const headers = Array.from({ length: prng.chance(0.2) ? prng.below(70) : 0 }, (_, j) => {
      return { key: `header-${j}`, value: field() };
    });
    builder.append(timestamp, field(), field(), headers);
  }
  return builder.build();
}

describe('skimming a batch', () => {
  it('skim() skips only records that next() accepts as ordinary, and leaves the rest to next()', () => {
    const prng = new Prng(1);
    const thorough = new RecordCursor();
    const quick = new RecordCursor();
    let skimmedWhole = 0;
    let foundProblems = 0;
    for (let i = 0; i < CASES; i++) {
      const batch = randomBatch(prng);
      const isChanged = prng.chance(0.5);
      for (let n = isChanged ? 1 + prng.below(3) : 0; n > 0; n--) {
        const at = HEADER_SIZE_BYTES + prng.below(Math.min(300, batch.length - HEADER_SIZE_BYTES));
        batch[at] = prng.below(256);
      }
      thorough.reset(batch, 0);
      const all = walk(thorough);
      quick.reset(batch, 0);
      const needsKey = prng.chance(0.3);
      const from = prng.chance(0.3) ? NOW - 1500 : -Infinity;
      const to = prng.chance(0.3) ? NOW + 2500 : Infinity;
      const count = quick.skim(needsKey, from, to);
      const { skimmedMaxTimestamp, skimmedIndexOfMax } = quick;

      const passed = all.records.slice(0, count);
      expect(passed).toHaveLength(count);
      const isUsual = ({ timestamp, offsetDelta, keySizeBytes }: Seen, index: number): boolean =>
        offsetDelta === index &&
        timestamp >= from &&
        timestamp <= to &&
        !(needsKey && keySizeBytes < 0);
      expect(passed.every(isUsual)).toBe(true);
      const latest = passed.reduce(
        (most, { timestamp }) => Math.max(most, timestamp),
        NO_TIMESTAMP,
      );
      expect(skimmedMaxTimestamp).toBe(latest);
      const isLatest = ({ timestamp }: Seen): boolean =>
        latest > NO_TIMESTAMP && timestamp === latest;
      expect(skimmedIndexOfMax).toBe(passed.findIndex(isLatest));
      expect(walk(quick)).toEqual({ records: all.records.slice(count), problem: all.problem });
      if (!isChanged && count > 0 && count === all.records.length - 1) skimmedWhole++;
      if (all.problem !== '') foundProblems++;
    }
    // Both outcomes must be common, or the test proves nothing.
    expect(skimmedWhole).toBeGreaterThan(CASES / 8);
    expect(foundProblems).toBeGreaterThan(CASES / 8);
  });
});
