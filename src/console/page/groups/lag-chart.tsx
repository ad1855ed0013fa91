/** The chart of a group's lag: the page's own samples, and the server's for the time in which the page was not open. */
import type { JSX } from 'preact';
import type { PastLag } from '../../monitor/overview-types.ts';
import { get, pathOf } from '../api-client.ts';
import { usePolling } from '../use-polling.ts';
import { lagHistory, type Sample } from './lag-history.ts';
import { Chart } from './trend.tsx';

const EVERY_MS = 60_000;
/** A sample of the server is left out if the page has one that is this close. */
const NEAR_MS = 1000;

export function LagChart({ group }: { readonly group: string }): JSX.Element {
  const path = pathOf('group/lags', group);
  const load = async (): Promise<Sample[]> =>
    (await get<PastLag[]>(path)).map(({ ageMs, lag }) => ({
      atMs: Date.now() - ageMs,
      value: lag,
    }));
  const { answer } = usePolling(path, load, EVERY_MS);
  const own = lagHistory.of(group);
  const past = (answer ?? []).filter(({ atMs }) =>
    own.every((it) => Math.abs(it.atMs - atMs) > NEAR_MS),
  );
  const samples = [...past, ...own].sort((a, b) => a.atMs - b.atMs);
  return (
    <Chart name="Committed lag" unit="records" series={[{ name: '', colour: 'amber', samples }]} />
  );
}
