/** Presents the members of a streams group (KIP-1071) with their tasks. */
import type { StreamsGroup, StreamsTasks } from '../../client/admin/streams-groups.ts';
import { taskNames } from '../../client/admin/streams-text.ts';
import type { StreamsGroupDescribeResponseTaskIds } from '../../protocol/generated/streams-group-describe.ts';
import { type Cell, printTable } from '../output.ts';

/** Returns the fields that a streams member has in addition to those of any member. */
export function streamsMemberJson({
  processId,
  assignment,
  targetAssignment,
}: StreamsGroup['members'][number]): object {
  const tasks = ({ activeTasks, standbyTasks }: StreamsTasks): object => ({
    active: taskNames(activeTasks),
    standby: taskNames(standbyTasks),
  });
  return { processId, tasks: tasks(assignment), targetTasks: tasks(targetAssignment) };
}

export function printStreamsMembers({ members }: StreamsGroup, isVerbose: boolean): void {
  const headings = ['  MEMBER', 'CLIENT', 'HOST', 'PROCESS', 'ACTIVE', 'STANDBY'];
  const hasStaticMembers = members.some(({ instanceId }) => instanceId !== null);
  if (hasStaticMembers) headings.push('INSTANCE');
  if (isVerbose) headings.push('EPOCH', 'TARGET-ACTIVE', 'TARGET-STANDBY');
  const cellOf = (tasks: readonly StreamsGroupDescribeResponseTaskIds[]): Cell =>
    taskNames(tasks).join(' ') || null;
  printTable(
    headings,
    members.map((member) => {
      const { assignment, targetAssignment } = member;
      const row: Cell[] = [`  ${member.memberId}`, member.clientId, member.clientHost];
      row.push(member.processId, cellOf(assignment.activeTasks), cellOf(assignment.standbyTasks));
      if (hasStaticMembers) row.push(member.instanceId);
      if (!isVerbose) return row;
      const { activeTasks, standbyTasks } = targetAssignment;
      return [...row, member.memberEpoch, cellOf(activeTasks), cellOf(standbyTasks)];
    }),
  );
}
