/** `--time-zone`: the zone of the timestamps that a CSV file writes without one. */
import { getOrMake } from '../base/collections/maps.ts';
import { UserError } from '../base/user-error.ts';
import { zoneOffsets } from '../base/zone-offsets.ts';

/**
 * Appends the zone to an ISO 8601 local time. Returns null if the zone's clocks skip that time or show it twice, because
 * any choice of an instant would be a guess.
 */
export type CellZone = (local: string) => string | null;

const DAY_MS = 86_400_000;
const PAIRS = Array.from({ length: 60 }, (_, it) => String(it).padStart(2, '0'));

export function openCellZone(name: string): CellZone {
  if (/^(?:UTC|Z)$/i.test(name)) return (local) => `${local}Z`;
  if (/^[+-](?:0\d|1[0-8]):[0-5]\d$/.test(name)) return (local) => `${local}${name}`;
  const offsetMsAt = namedZone(name);
  // `Intl` and `Date` take microseconds for each call, so they are asked once for each day.
  const dayOf = memoized((date: string) => {
    const startMs = Date.parse(date);
    const offsets = new Set([offsetMsAt(startMs - DAY_MS), offsetMsAt(startMs + 2 * DAY_MS)]);
    return { startMs, nearby: [...offsets] };
  });
  const dateOf = memoized((day: number) => new Date(day * DAY_MS).toISOString().slice(0, -13));
  return (local) => {
    const { startMs, nearby } = dayOf(local.slice(0, 10));
    const seconds = 3600 * pairAt(local, 11) + 60 * pairAt(local, 14) + pairAt(local, 17);
    const localMs = startMs + 1000 * seconds;
    const fitting =
      nearby.length === 1 ? nearby : nearby.filter((it) => offsetMsAt(localMs - it) === it);
    if (fitting.length !== 1) return null;
    // The result is in UTC, because ISO 8601 cannot write the seconds of a historical offset.
    const timeMs = localMs - fitting[0]!;
    const day = Math.floor(timeMs / DAY_MS);
    return `${dateOf(day)}${clockOf((timeMs - day * DAY_MS) / 1000)}${local.slice(19)}Z`;
  };
}

function memoized<Key, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const values = new Map<Key, Value>();
  return (key) => getOrMake(values, key, () => compute(key));
}

/** Returns the value of two digits. */
function pairAt(text: string, at: number): number {
  return 10 * (text.charCodeAt(at) - 0x30) + text.charCodeAt(at + 1) - 0x30;
}

function clockOf(seconds: number): string {
  return `${PAIRS[Math.floor(seconds / 3600)]}:${PAIRS[Math.floor(seconds / 60) % 60]}:${PAIRS[seconds % 60]}`;
}

function namedZone(name: string): (timeMs: number) => number {
  try {
    return zoneOffsets(name);
  } catch {
    throw new UserError(
      `unknown --time-zone "${name}": expected UTC, a name such as Europe/Berlin, or an offset such as +01:00`,
    );
  }
}
