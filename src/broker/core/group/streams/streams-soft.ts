/** Creates and deletes the soft state of streams groups, which is not persisted. */
import { newDeadline } from '../../../../base/collections/deadline-heap.ts';
import type { Decision, GroupSoft, GroupTimer, StreamsSoft } from '../group-state.ts';
import { forgetModernSoft } from '../modern/member-timers.ts';

export function streamsSoftOf(soft: GroupSoft, groupId: string): StreamsSoft {
  let streams = soft.streamsSoftByGroup.get(groupId);
  if (streams === undefined) {
    streams = {
      resolvedTopology: null,
      initialDelay: newDeadline<GroupTimer>({ kind: 'streamsInitialDelay', groupId }),
      shutdownMemberId: null,
      endpointEpoch: 0,
    };
    soft.streamsSoftByGroup.set(groupId, streams);
  }
  return streams;
}

export function forgetStreamsSoft(d: Decision, groupId: string): void {
  forgetModernSoft(d, groupId);
  const streams = d.soft.streamsSoftByGroup.get(groupId);
  if (streams === undefined) return;
  d.soft.timers.cancel(streams.initialDelay);
  d.soft.streamsSoftByGroup.delete(groupId);
}
