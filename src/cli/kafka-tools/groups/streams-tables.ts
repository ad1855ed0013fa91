/** `odradek kafka-streams-groups --describe`: offsets, members or state of groups, in the columns that scripts read. */

import type { Admin } from '../../../client/admin/admin.ts';
import type { StreamsGroup, StreamsTasks } from '../../../client/admin/streams-groups.ts';
import { type Cell, printLine } from '../../output.ts';
import { type ColumnWidth, printColumns } from '../columns.ts';
import type { ToolOptions } from '../tool-options.ts';
import { brokerAddress, groupNotFound } from './group-tool.ts';
import { printTopology } from './streams-topology.ts';

/** Returns false if a group lacks the topology description that `--topology` asks for. */
export async function describeStreamsGroups(
  admin: Admin,
  groupIds: readonly string[],
  options: ToolOptions,
): Promise<boolean> {
  const isVerbose = options.has('verbose');
  let isComplete = true;
  for (const groupId of groupIds) {
    const group = await admin.streamsGroups.find(groupId, options.has('topology'));
    if (group === null) throw groupNotFound(groupId);
    if (options.has('topology')) isComplete = printTopology(group) && isComplete;
    else if (options.has('state')) await printState(admin, group, isVerbose);
    // Kafka's tool prints neither members nor offsets for an empty group.
    else if (group.members.length === 0) continue;
    else if (options.has('members')) printMembers(group, isVerbose);
    else await printOffsets(admin, group, isVerbose);
  }
  return isComplete;
}

async function printOffsets(admin: Admin, group: StreamsGroup, isVerbose: boolean): Promise<void> {
  const partitionsOf = await admin.streamsGroups.taskPartitions(group);
  const byTopic: Map<string, Set<number>> = new Map();
  for (const { topic, partitions } of group.members.flatMap((it) => partitionsOf(it.assignment))) {
    byTopic.set(topic, new Set([...(byTopic.get(topic) ?? []), ...partitions]));
  }
  const committed = await admin.groups.offsets(group.groupId);
  const rows: Cell[][] = [];
  for (const topic of [...byTopic.keys()].sort()) {
    const partitions = [...byTopic.get(topic)!].sort((a, b) => a - b);
    const bounds = await admin.offsets.bounds(await admin.topics.withLeaders(topic), partitions);
    for (const partition of partitions) {
      const end = bounds.end.get(partition)!;
      const one = committed.find((it) => it.topic === topic && it.partition === partition);
      const lag = end - (one?.offset ?? bounds.start.get(partition)!);
      const epoch = one === undefined || one.leaderEpoch < 0 ? null : one.leaderEpoch;
      const more = isVerbose ? [one?.offset ?? null, epoch, end] : [];
      rows.push([group.groupId, topic, partition, ...more, lag]);
    }
  }
  const more = isVerbose ? ['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET'] : [];
  const headings = ['GROUP', 'TOPIC', 'PARTITION', ...more, 'OFFSET-LAG'];
  const fixed = { fixed: 15 };
  printTable([15, 15, 10, ...(isVerbose ? [fixed, fixed, fixed, fixed] : [null])], headings, rows);
}

function printMembers(group: StreamsGroup, isVerbose: boolean): void {
  const { groupId, members, assignmentEpoch, topology } = group;
  if (!isVerbose) {
    printTable(
      [15, 15, 15, 15, null],
      ['GROUP', 'MEMBER', 'PROCESS', 'CLIENT-ID', 'ASSIGNMENTS'],
      members.map((it) => {
        return [groupId, it.memberId, it.processId, it.clientId, tasksText(it.assignment)];
      }),
    );
    return;
  }
  // Join the epoch and member columns, because Kafka's tool prints no space between them.
  const withEpoch = (epoch: unknown, member: string): string => `${epoch}`.padEnd(15) + member;
  printTable(
    [15, 25, 30, 15, 15, 15, 15, null],
    [
      'GROUP',
      'TARGET-ASSIGNMENT-EPOCH',
      withEpoch('TOPOLOGY-EPOCH', 'MEMBER'),
      'MEMBER-PROTOCOL',
      'MEMBER-EPOCH',
      'PROCESS',
      'CLIENT-ID',
      'ASSIGNMENTS',
    ],
    members.map((it) => [
      groupId,
      assignmentEpoch,
      withEpoch(topology?.epoch, it.memberId),
      it.isClassic ? 'classic' : 'streams',
      it.memberEpoch,
      it.processId,
      it.clientId,
      tasksText(it.assignment) + tasksText(it.targetAssignment, 'TARGET-'),
    ]),
  );
}

function tasksText({ activeTasks, standbyTasks, warmupTasks }: StreamsTasks, prefix = ''): string {
  const kinds = { ACTIVE: activeTasks, STANDBY: standbyTasks, WARMUP: warmupTasks };
  return Object.entries(kinds)
    .filter(([, tasks]) => tasks.length > 0)
    .map(([kind, tasks]) => {
      const parts = tasks.map((it) => `${it.subtopologyId}:[${it.partitions.join(',')}]; `);
      return `${prefix}${kind}: ${parts.join('')}`;
    })
    .join('');
}

async function printState(admin: Admin, group: StreamsGroup, isVerbose: boolean): Promise<void> {
  const { groupId, coordinatorId, groupState, groupEpoch, assignmentEpoch, members } = group;
  if (groupState === 'Empty') {
    printLine(`\nError: Streams group '${groupId}' has no active members.`);
  }
  const address = await brokerAddress(admin, coordinatorId);
  const coordinator = `${address} (${coordinatorId})`;
  const epochs = isVerbose ? [groupEpoch, assignmentEpoch] : [];
  printTable(
    [15, 25, 15, 25, ...(isVerbose ? [15, 25] : []), null],
    [
      ...['GROUP', 'COORDINATOR (ID)', 'ASSIGNOR', 'STATE'],
      ...(isVerbose ? ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'] : []),
      '#MEMBERS',
    ],
    [[groupId, coordinator, group.assignorName ?? '', groupState, ...epochs, members.length]],
  );
}

function printTable(
  widths: readonly ColumnWidth[],
  headings: readonly string[],
  rows: readonly (readonly Cell[])[],
): void {
  printColumns(widths, [headings, ...rows]);
}
