import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import {
  CopyContinuity,
  TombstoneHold,
} from '../../../../src/broker/core/replica/tombstone-hold.ts';

const MINUTE_MS = 60_000;

function fetchAt(fetchOffset: number, highWatermark = 100) {
  return { fetchOffset, isEmpty: fetchOffset === 0, highWatermark, deleteRetentionMs: 1000 };
}

it('a leader keeps tombstones only for a copy from the start, and only while it makes progress', () => {
  const hold = new TombstoneHold();
  expect(hold.onFetch(2, fetchAt(50), 0)).toBe(-Infinity);
  expect(hold.onFetch(3, fetchAt(0), 0)).toBe(10 * MINUTE_MS);
  expect(hold.onFetch(3, fetchAt(10), MINUTE_MS)).toBe(11 * MINUTE_MS);
  expect(hold.onFetch(3, fetchAt(10), 2 * MINUTE_MS)).toBe(11 * MINUTE_MS);
  expect(hold.onFetch(2, fetchAt(100), 3 * MINUTE_MS)).toBe(11 * MINUTE_MS);
  expect(hold.onFetch(3, fetchAt(100), 3 * MINUTE_MS)).toBe(-Infinity);
});

it('a follower never relies on a hold that has ended, whichever responses are late or lost', () => {
  let reliedCount = 0;
  for (let seed = 1; seed <= 2000; seed++) {
    const prng = new Prng(seed);
    const [hold, continuity] = [new TombstoneHold(), new CopyContinuity()];
    let [nowMs, offset, highWatermark, untilMs] = [0, 0, prng.below(20), -Infinity];
    let mayHaveMissed = false;
    for (let step = 0; step < 20; step++) {
      nowMs += prng.below(prng.chance(0.3) ? 12 * MINUTE_MS : 100);
      if (prng.chance(0.3)) highWatermark += prng.below(5);
      mayHaveMissed ||= offset > 0 && offset < highWatermark && nowMs >= untilMs;
      const fetch = fetchAt(offset, highWatermark);
      untilMs = hold.onFetch(2, fetch, nowMs);
      if (prng.chance(0.2)) continue;
      const recordCount = prng.below(4);
      continuity.onResponse(fetch, recordCount > 0, nowMs);
      if (continuity.isUnbroken && mayHaveMissed) expect.fail(`seed ${seed}, step ${step}`);
      if (continuity.isUnbroken && offset > 0 && offset < highWatermark) reliedCount++;
      offset += recordCount;
    }
  }
  expect(reliedCount).toBeGreaterThan(1000);
});
