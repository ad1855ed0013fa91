import { describe, expect, it } from 'vitest';
import { parseSince } from '../../src/cli/times.ts';

const NOW_MS = Date.UTC(2026, 10, 20, 12);
const HOUR_MS = 3_600_000;

describe('parseSince', () => {
  const ago: readonly (readonly [string, number])[] = [
    ['1h', HOUR_MS],
    ['1h30m', 1.5 * HOUR_MS],
    ['1.5H', 1.5 * HOUR_MS],
    ['90 min', 1.5 * HOUR_MS],
    ['2w 1d', 15 * 24 * HOUR_MS],
    ['250ms', 250],
    ['PT1H30M', 1.5 * HOUR_MS],
  ];
  for (const [text, durationMs] of ago) {
    it(text, () => expect(parseSince(text, NOW_MS)).toBe(NOW_MS - durationMs));
  }

  it('parses an instant, and clamps a long duration to the epoch', () => {
    expect(parseSince('1700000000000', NOW_MS)).toBe(1_700_000_000_000);
    expect(parseSince('2026-11-20T12:00:00Z', 0)).toBe(NOW_MS);
    expect(parseSince('100000w', NOW_MS)).toBe(0);
  });

  it('rejects invalid times and durations', () => {
    for (const text of ['', 'h', '1x', 'soon', '1h-']) {
      expect(() => parseSince(text, NOW_MS)).toThrow('invalid time');
    }
    expect(() => parseSince('P1M', NOW_MS)).toThrow('invalid duration');
  });
});
