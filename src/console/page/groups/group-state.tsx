/** The state of groups: Kafka's own, and whether the group is stuck. */
import type { JSX } from 'preact';
import type { Explanation } from '../../../broker/core/why/explanation.ts';
import { get } from '../api-client.ts';
import { State } from '../components.tsx';
import { blockingReason, CommitWatch } from './group-health.ts';

type Progress = {
  readonly groupId: string;
  readonly state: string;
  /** The sum of the committed offsets. */
  readonly done: number;
  readonly lag: number | null;
};

/** Returns why a group is stuck, or null if it is not. */
export type Diagnose = (group: Progress) => string | null;

const EXPLANATIONS_PER_REQUEST = 1000;
const commitWatch: CommitWatch = new CommitWatch();

/** Loads the broker's explanations of all stuck groups. */
export async function loadDiagnosis(): Promise<Diagnose> {
  type Listed = { readonly explanations: Explanation[]; readonly nextOffset: number | null };
  const byGroup = new Map<string, Explanation>();
  const query = { stuck: 'true', kind: 'group', limit: EXPLANATIONS_PER_REQUEST };
  for (let offset: number | null = 0; offset !== null; ) {
    const listed: Listed = await get('/inspect/why', { ...query, offset });
    for (const it of listed.explanations) byGroup.set(it.name, it);
    offset = listed.nextOffset;
  }
  return ({ groupId, state, done, lag }) => {
    const isBehind = state === 'Stable' && lag !== null && lag > 0;
    const stall = commitWatch.note(groupId, done, isBehind, performance.now());
    return state === 'Empty' ? null : (blockingReason(byGroup.get(groupId)) ?? stall);
  };
}

type Props = { readonly state: string; readonly stuckReason: string | null };

export function GroupState({ state, stuckReason }: Props): JSX.Element {
  if (stuckReason !== null) {
    return <State name="Stuck" kind="failed" title={`${stuckReason}. Group state: ${state}.`} />;
  }
  const isIdle = state === 'Empty' || state === 'Dead';
  return <State name={state} kind={state === 'Stable' ? 'good' : isIdle ? 'idle' : 'busy'} />;
}
