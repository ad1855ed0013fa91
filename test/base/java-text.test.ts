/** The shared emulation of Java's parsers and formatters. The expected values are those of Java 17. */
import { expect, it } from 'vitest';
import { parseDurationMs } from '../../src/base/text/java-duration.ts';
import { javaDateFormat } from '../../src/cli/kafka-tools/java-date.ts';
import { defineConfig, setting } from '../../src/connect/data/config.ts';

it.each<readonly [string, number]>([
  ['PT1.001S', 1001],
  ['PT0.0005S', 0],
  ['PT1,5S', 1500],
  ['+P+1DT+2H', 93_600_000],
  ...['P', 'PT', 'P1DT', 'PT.5S', 'P1W', 'PT1M1H'].map((text) => [text, Number.NaN] as const),
])('the ISO 8601 duration %s is %d ms', (text, durationMs) => {
  expect(parseDurationMs(text)).toBe(durationMs);
});

it('a DOUBLE setting of Connect accepts what Double.parseDouble accepts', () => {
  const parse = (ratio: string) => defineConfig({ ratio: setting.double() }).parse({ ratio }).ratio;
  expect([' 1.5d', '.5F', '1.e5', '+Infinity'].map(parse)).toEqual([1.5, 0.5, 1e5, Infinity]);
  for (const text of ['1e', 'infinity', ''])
    expect(() => parse(text)).toThrow(
      `Invalid value ${text} for configuration ratio: Not a number of type DOUBLE`,
    );
});

const LOCAL_MS = new Date(2024, 1, 29, 23, 5, 9, 7).getTime();

it.each([
  ['yyyy-MM-dd HH:mm:ss:SSS', '2024-02-29 23:05:09:007'],
  ['EEE, d MMM yy h:mm a', 'Thu, 29 Feb 24 11:05 PM'],
  ["hh 'o''clock' ''''", "11 o'clock ''"],
])('--date-format %s prints the local time', (pattern, expected) => {
  expect(javaDateFormat(pattern)(LOCAL_MS)).toBe(expected);
});

it('--date-format, unlike Java, ignores an unclosed quote and rejects zone fields', () => {
  expect(javaDateFormat("yyyy'MM")(LOCAL_MS)).toBe('202402');
  expect(() => javaDateFormat('HH XXX')).toThrow('unsupported date pattern XXX');
});
