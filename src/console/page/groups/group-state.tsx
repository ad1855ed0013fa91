/** The state of a group: Kafka's own, or that the group is stuck. `Stable` only means that it is not rebalancing. */
import type { JSX } from 'preact';
import { State } from '../components.tsx';

type Props = { readonly state: string; readonly stuckReason: string | null };

export function GroupState({ state, stuckReason }: Props): JSX.Element {
  if (stuckReason !== null) {
    return <State name="Stuck" kind="failed" title={`${stuckReason}. Group state: ${state}.`} />;
  }
  const isIdle = state === 'Empty' || state === 'Dead';
  return <State name={state} kind={state === 'Stable' ? 'good' : isIdle ? 'idle' : 'busy'} />;
}
