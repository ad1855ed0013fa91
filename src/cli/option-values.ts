/** Parses the durations, sizes and URLs that options take, in one syntax for all commands. */
import { InvalidArgumentError } from 'commander';
import { tryParseShortDuration } from '../base/text/short-duration.ts';

const MS_PER_UNIT = { milliseconds: 1, minutes: 60_000 } as const;
const BYTES_PER_UNIT = { bytes: 1, megabytes: 1_048_576 } as const;
const SIZE = /^(\d+(?:\.\d+)?) ?(?:B|([KMGT])(?:i?B)?)$/i;
const HOST_AND_PORT = /^(?:[^/@]+@)?(?:[\w.-]+|\[[\da-f:.]+\]):\d+(?:\/|$)/i;

/** Returns a parser for `1h30m`, whose result is in `unit`. A number alone has that unit, as in Kafka's tools. */
export function duration(unit: keyof typeof MS_PER_UNIT, min: number): (text: string) => number {
  return (text) => {
    const value =
      plainNumber(text) ?? (tryParseShortDuration(text) ?? Number.NaN) / MS_PER_UNIT[unit];
    if (value >= min && value <= Number.MAX_SAFE_INTEGER) return value;
    throw new InvalidArgumentError(
      `It must be a duration such as 90s or 1h30m, or a number of ${unit}, at least ${min}.`,
    );
  };
}

/** Returns a parser for `1.5GB`, in units of 1024, whose result is in whole `unit`s. A number alone has that unit. */
export function size(unit: keyof typeof BYTES_PER_UNIT, min: number): (text: string) => number {
  return (text) => {
    const [, count, prefix = 'B'] = SIZE.exec(text) ?? [];
    const bytes = Number(count) * 1024 ** 'BKMGT'.indexOf(prefix.toUpperCase());
    const value = plainNumber(text) ?? Math.floor(bytes / BYTES_PER_UNIT[unit]);
    if (value >= min && value * BYTES_PER_UNIT[unit] <= Number.MAX_SAFE_INTEGER) return value;
    throw new InvalidArgumentError(
      `It must be a size such as 500MB or 1.5GB, or a number of ${unit}, at least ${min}.`,
    );
  };
}

/** Completes `host:port`, or a port on this machine, to an HTTP URL. Other text is returned for its user to validate. */
export function httpUrl(text: string): string {
  if (/^\d+$/.test(text)) return `http://127.0.0.1:${text}`;
  return HOST_AND_PORT.test(text) ? `http://${text}` : text;
}

function plainNumber(text: string): number | undefined {
  return /^-?\d+$/.test(text) ? Number(text) : undefined;
}
