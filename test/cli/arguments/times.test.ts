import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseDatetime, parseSince } from '../../../src/cli/times.ts';

const NOW_MS = Date.UTC(2026, 10, 20, 12);
const HOUR_MS = 3_600_000;

describe.each(Object.entries({ parseDatetime, parseSince }))('%s', (_, parse) => {
  it.each([
    '2026-02-30T12:00:00Z',
    '2026-02-29',
    '2026/4/31 10:30',
    'Feb 30 2026',
    '1.5',
    'last 5',
    'Fri Nov 20',
    'Nov 20 12:00 +0100',
    '2026-01-01 03:00:00 (CET)',
    '2026-01-01 03:00:00 (Eastern Standard Time)',
  ])('rejects %s, which `Date` would turn into another time', (text) =>
    expect(() => parse(text, NOW_MS)).toThrow('invalid time'),
  );

  it.each([
    ['2024-02-29T00:00:00Z', Date.UTC(2024, 1, 29)],
    ['2026-02-03T12:30:31.30Z', Date.UTC(2026, 1, 3, 12, 30, 31, 300)],
    ['2/15/30 00:00 +0000', Date.UTC(2030, 1, 15)],
    ['20Nov26 00:00 +0000', Date.UTC(2026, 10, 20)],
    ['2001-11-20', Date.UTC(2001, 10, 20)],
    ['31 Jan 2026 23:30 -0500', Date.UTC(2026, 1, 1, 4, 30)],
    ['2026-01-01 03:00:00-05', Date.UTC(2026, 0, 1, 8)],
    ['2026-01-01 03:00:00.5 +1:00', Date.UTC(2026, 0, 1, 2, 0, 0, 500)],
    ['2026-01-01 03:00:00 GMT+1', Date.UTC(2026, 0, 1, 2)],
    ['2026-01-01 03:00:00  gmt+1', Date.UTC(2026, 0, 1, 2)],
    ['2026-01-01 3:00 pm -05', Date.UTC(2026, 0, 1, 20)],
    ['Thu Jan 1 03:00:00 2026 +0100', Date.UTC(2026, 0, 1, 2)],
    ['Thu Jan 1 03:00:00 EST 2026', Date.UTC(2026, 0, 1, 8)],
    ['Thu Jan 01 2026 03:00:00 GMT+0100 (CET)', Date.UTC(2026, 0, 1, 2)],
    ['2026-01-01T03:00:00.000-05', Date.UTC(2026, 0, 1, 8)],
    ['2026-01-01 11:00:00 +0800 CST', Date.UTC(2026, 0, 1, 3)],
    ['2026-01-01 03:00:00.5 -0400 CDT', Date.UTC(2026, 0, 1, 7, 0, 0, 500)],
    ['2026-01-01 03:00:00 +0100 CET', Date.UTC(2026, 0, 1, 2)],
    ['2026-01-01 06:00:00 +0300 +03', Date.UTC(2026, 0, 1, 3)],
    ['2026-01-01 09:00:00 +0545 +0545', Date.UTC(2026, 0, 1, 3, 15)],
    ['Thu Jan 1 11:00:00 +08:00 CST 2026', Date.UTC(2026, 0, 1, 3)],
    ['03:00 01-01-2026 EST', Date.UTC(2026, 0, 1, 8)],
    ['2026-01-01 (EST)', Date.UTC(2026, 0, 1, 5)],
    ['2026-01-01 03:00:00 (EST)', Date.UTC(2026, 0, 1, 8)],
    ['2026-01-01 03:00:00 (UTC+01:00)', Date.UTC(2026, 0, 1, 2)],
    ['Thu Jan 01 2026 11:00:00 GMT+0800 (CST)', Date.UTC(2026, 0, 1, 3)],
    ['2026-01-01 11:00:00 CST +0800', Date.UTC(2026, 0, 1, 3)],
    ['2026-01-01 11:00:00 GMT+0800 CST', Date.UTC(2026, 0, 1, 3)],
    ['Thu Jan 1 03:00:00 -0600 2026', Date.UTC(2026, 0, 1, 9)],
  ])('accepts %s', (text, timeMs) => expect(parse(text, NOW_MS)).toBe(timeMs));

  it.each([
    ['Thu Jan 1 11:00:00 CST 2026', 'CST'],
    ['Thu, 01 Jan 2026 11:00:00 PST', 'PST'],
    ['2026-07-01 11:00 (cdt)', 'cdt'],
  ])('refuses %s, whose zone is ambiguous', (text, zone) => {
    expect(() => parse(text, NOW_MS)).toThrow(`${zone} names several zones`);
  });
});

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

it.each([
  ['01-01-2026', Date.UTC(2026, 0, 1)],
  ['03:00 2026-01-01', Date.UTC(2026, 0, 1, 3)],
  ['2026-01-01 03:00 (UTC)', Date.UTC(2026, 0, 1, 3)],
])('parseDatetime reads %s as UTC, whatever the local zone', (text, timeMs) => {
  vi.stubEnv('TZ', 'America/New_York');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(parseDatetime(text)).toBe(timeMs);
});
