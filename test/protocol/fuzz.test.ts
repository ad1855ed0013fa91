import { describe, expect, it } from 'vitest';
import { byTier } from '../support/tier.ts';
import { describeFailure, runFuzz } from './fuzz-run.ts';

const CASES = byTier(5000, 100_000);

describe('the fuzzer', () => {
  it(`the fuzzer finds no failure in ${CASES} cases`, () => {
    const result = runFuzz(1, 0, CASES);
    expect(result.failures.map(describeFailure)).toEqual([]);
    // Both outcomes must be common, or the mutations are too tame or too wild.
    expect(result.decoded).toBeGreaterThan(CASES / 5);
    expect(result.refused).toBeGreaterThan(CASES / 5);
  });

  it('the fuzzer is deterministic for a given case', () => {
    const whole = runFuzz(7, 100, 50);
    const first = runFuzz(7, 100, 20);
    const second = runFuzz(7, 120, 30);
    expect(whole.decoded).toBe(first.decoded + second.decoded);
    expect(whole.refused).toBe(first.refused + second.refused);
  });
});
