/** `odradek kafka-share-groups --describe`: offsets, members or state, in the columns that scripts read. */

import type { Admin } from '../../../client/admin/admin.ts';
import type { ShareGroup } from '../../../client/admin/share-groups.ts';
import { type Cell, printLine, printNote } from '../../output.ts';
import { type ColumnWidth, printTable } from '../columns.ts';
import type { ToolOptions } from '../tool-options.ts';
import { assignmentText, partitionCount } from './group-tables.ts';
import { brokerAddress, groupNotFound } from './group-tool.ts';

export async function describeShareGroups(
  admin: Admin,
  groupIds: readonly string[],
  options: ToolOptions,
): Promise<void> {
  const isVerbose = options.has('verbose');
  // A missing group fails the command before anything is printed.
  const groups: ShareGroup[] = [];
  for (const groupId of groupIds) {
    const group = await admin.shareGroups.find(groupId);
    if (group === null) throw groupNotFound(groupId);
    groups.push(group);
  }
  for (const group of groups) {
    if (options.has('members')) printMembers(group, isVerbose);
    else if (options.has('state')) await printState(admin, group, isVerbose);
    else await printOffsets(admin, group.groupId, isVerbose);
  }
}

async function printOffsets(admin: Admin, groupId: string, isVerbose: boolean): Promise<void> {
  const offsets = await admin.shareGroups.offsets(groupId);
  if (offsets.length === 0) {
    printLine(`\nShare group '${groupId}' has no offset information.`);
    return;
  }
  const epoch = isVerbose ? ['LEADER-EPOCH'] : [];
  const rows = offsets.map(({ topic, partition, leaderEpoch, startOffset, lag }): Cell[] => [
    ...[groupId, topic, partition],
    ...(isVerbose ? [leaderEpoch] : []),
    ...[startOffset, lag],
  ]);
  const widths: ColumnWidth[] = [
    15,
    15,
    FIXED_10,
    ...(isVerbose ? [FIXED_13] : []),
    FIXED_13,
    null,
  ];
  printTable(widths, [['GROUP', 'TOPIC', 'PARTITION', ...epoch, 'START-OFFSET', 'LAG'], ...rows]);
}

const FIXED_10 = { fixed: 10 };
const FIXED_12 = { fixed: 12 };
const FIXED_13 = { fixed: 13 };

function noteEmpty({ groupId, groupState }: ShareGroup): void {
  if (groupState === 'Empty') printNote(`\nShare group '${groupId}' has no active members.`);
}

function printMembers(group: ShareGroup, isVerbose: boolean): void {
  noteEmpty(group);
  if (group.members.length === 0) return;
  const members = group.members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1));
  const rows = members.map(
    ({ memberId, clientHost, clientId, memberEpoch, assignment }): Cell[] => {
      const topics = assignment.topicPartitions.map((it) => ({ ...it, topic: it.topicName }));
      return [
        ...[group.groupId, memberId, clientHost, clientId, partitionCount(topics)],
        ...(isVerbose ? [memberEpoch] : []),
        assignmentText(topics) ?? '',
      ];
    },
  );
  const headings = ['GROUP', 'CONSUMER-ID', 'HOST', 'CLIENT-ID', '#PARTITIONS'];
  if (isVerbose) headings.push('MEMBER-EPOCH');
  const widths = [15, 15, 15, 15, FIXED_12, ...(isVerbose ? [FIXED_13] : []), null];
  printTable(widths, [[...headings, 'ASSIGNMENT'], ...rows]);
}

async function printState(admin: Admin, group: ShareGroup, isVerbose: boolean): Promise<void> {
  noteEmpty(group);
  const { coordinatorId: id, groupId, groupState, groupEpoch, assignmentEpoch, members } = group;
  const address = await brokerAddress(admin, id);
  const headings = ['GROUP', 'COORDINATOR (ID)', 'STATE'];
  if (isVerbose) headings.push('GROUP-EPOCH', 'ASSIGNMENT-EPOCH');
  const epochs = isVerbose ? [groupEpoch, assignmentEpoch] : [];
  const row = [groupId, `${address}  (${id})`, groupState, ...epochs];
  const widths = [15, 25, { fixed: 15 }, ...(isVerbose ? [FIXED_12, { fixed: 17 }] : []), null];
  printTable(widths, [
    [...headings, '#MEMBERS'],
    [...row, members.length],
  ]);
}
