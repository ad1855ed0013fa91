/** Polls the cluster's health once for the whole page, and shows a banner while it is bad or unknown. */
import { type Context, createContext, type JSX } from 'preact';
import { useContext } from 'preact/hooks';
import type { Health } from '../../monitor/overview-types.ts';
import { getInTime } from '../api-client.ts';
import { linkTo } from '../location.ts';
import { usePolling } from '../use-polling.ts';
import { type HealthState, noticesOf } from './notices.ts';

const EVERY_MS = 2000;
/** Twice the longest time for which the server itself waits for the cluster. */
const TIMEOUT_MS = 20_000;

export const HealthContext: Context<HealthState> = createContext<HealthState>({
  health: null,
  problem: null,
  receivedAtMs: 0,
});

/** Polls the health. `key` changes when the user logs in. */
export function useHealthPolling(key: string): HealthState {
  const load = async (): Promise<Omit<HealthState, 'problem'>> => {
    const health = await getInTime<Health>('/console/api/health', TIMEOUT_MS);
    return { health, receivedAtMs: Date.now() };
  };
  const { answer, problem } = usePolling(key, load, EVERY_MS);
  return { health: answer?.health ?? null, receivedAtMs: answer?.receivedAtMs ?? 0, problem };
}

/** Returns a function that gives the reason why a group is stuck, or null if it is not. */
export function useStuckReasons(): (groupId: string) => string | null {
  const stuckGroups = useContext(HealthContext).health?.stuckGroups ?? [];
  const byGroup = new Map(stuckGroups.map(({ groupId, sentence }) => [groupId, sentence]));
  return (groupId) => byGroup.get(groupId) ?? null;
}

export function HealthBanner({ hasLink }: { readonly hasLink: boolean }): JSX.Element {
  const { stale, unhealthy } = noticesOf(useContext(HealthContext));
  return (
    <div class="banners" role="status" aria-label="Cluster health">
      {stale !== null && (
        <p class="stale">
          <b>{stale.title}</b> {stale.text}
        </p>
      )}
      {unhealthy !== null && (
        <p class="unhealthy">
          <b>{unhealthy.title}</b> {unhealthy.text}{' '}
          {hasLink && <a href={linkTo('overview')}>Show details</a>}
        </p>
      )}
    </div>
  );
}
