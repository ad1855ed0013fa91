/**
 * Computes the age of data that spent time in a test snapshot, where nothing ages. All times are Unix time in
 * milliseconds.
 */

/** A period that data spent in a test snapshot. The period does not count towards the data's age. */
export type SnapshotPeriod = { readonly fromMs: number; readonly toMs: number };

/** Returns the time from `sinceMs` to `wallMs`, excluding the periods spent in a test snapshot (`standstills`). */
export function ageMs(
  sinceMs: number,
  wallMs: number,
  standstills: readonly SnapshotPeriod[],
): number {
  let age = wallMs - sinceMs;
  for (const { fromMs, toMs } of standstills) {
    age -= Math.max(0, toMs - Math.max(fromMs, sinceMs));
  }
  return age;
}

/** Returns the parts of the periods that lie before `endMs`. */
export function periodsBefore(periods: readonly SnapshotPeriod[], endMs: number): SnapshotPeriod[] {
  return periods
    .filter(({ fromMs }) => fromMs < endMs)
    .map(({ fromMs, toMs }) => ({ fromMs, toMs: Math.min(toMs, endMs) }));
}
