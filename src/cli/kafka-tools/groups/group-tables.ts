/** `odradek kafka-consumer-groups --describe`: offsets, members or state of groups, in the columns that scripts read. */

import type { Admin } from '../../../client/admin/admin.ts';
import type {
  DescribedGroup,
  DescribedMember,
  TopicPartitions,
} from '../../../client/admin/group-description.ts';
import type { ListedGroup } from '../../../client/admin/groups.ts';
import { ListedGroups } from '../../../client/admin/listed-groups.ts';
import type { CommittedOffset } from '../../../client/committed-offsets.ts';
import { flatten } from '../../../client/group/consumer-protocol.ts';
import {
  compareTopicPartitions,
  type TopicPartition,
  topicPartitionKey,
} from '../../../client/partition-offsets.ts';
import { type Cell, printNote } from '../../output.ts';
import { type ColumnWidth, printTable } from '../columns.ts';
import type { ToolOptions } from '../tool-options.ts';
import { brokerAddress, groupNotFound } from './group-tool.ts';

const REBALANCING = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'];

export async function describeGroups(
  admin: Admin,
  groupIds: readonly string[],
  listed: readonly ListedGroup[],
  options: ToolOptions,
): Promise<void> {
  const isVerbose = options.has('verbose');
  const listing = new ListedGroups(admin, listed);
  // A missing group fails the command before anything is printed.
  const groups: DescribedGroup[] = [];
  for (const groupId of groupIds) {
    const group =
      (await listing.find(groupId)) ?? (await admin.groups.describeConsumerOrStreams(groupId));
    if (group.state === 'Dead' || group.streams !== undefined) throw groupNotFound(groupId);
    groups.push(group);
  }
  if (options.has('members')) for (const group of groups) printMembers(group, isVerbose);
  else if (options.has('state')) {
    const addresses = new Map<number, string>();
    for (const id of new Set(groups.map((it) => it.coordinatorId)))
      addresses.set(id, await brokerAddress(admin, id));
    for (const group of groups) printState(group, addresses.get(group.coordinatorId)!, isVerbose);
  } else {
    const tables: OffsetRow[][] = [];
    for (const group of groups)
      tables.push(offsetRows(group, await listing.offsets(group.groupId)));
    const ends = await admin.offsets.ends(tables.flat());
    for (const [at, group] of groups.entries()) printOffsets(group, tables[at]!, ends, isVerbose);
  }
}

/** Prints a note about an empty or rebalancing group. Returns whether there are rows to print. */
function noteState({ groupId, state }: DescribedGroup, rowCount: number): boolean {
  if (state === 'Empty') printNote(`\nConsumer group '${groupId}' has no active members.`);
  if (REBALANCING.includes(state)) {
    printNote(`\nWarning: Consumer group '${groupId}' is rebalancing.`);
  }
  return rowCount > 0;
}

type OffsetRow = TopicPartition & {
  readonly member: DescribedMember | null;
  readonly committed: CommittedOffset | undefined;
};

function offsetRows(group: DescribedGroup, offsets: readonly CommittedOffset[]): OffsetRow[] {
  const committed = new Map(offsets.map((one) => [topicPartitionKey(one), one]));
  const assigned: OffsetRow[] = [...group.members]
    .sort((a, b) => partitionCount(b.assignment) - partitionCount(a.assignment))
    .flatMap((member) =>
      flatten(member.assignment)
        .sort(compareTopicPartitions)
        .map((place) => ({ ...place, member, committed: committed.get(topicPartitionKey(place)) })),
    );
  const places = new Set(assigned.map(topicPartitionKey));
  const unassigned = [...committed.values()]
    .filter((one) => !places.has(topicPartitionKey(one)))
    .sort(compareTopicPartitions);
  return [...assigned, ...unassigned.map((one) => ({ ...one, member: null, committed: one }))];
}

function printOffsets(
  group: DescribedGroup,
  rows: readonly OffsetRow[],
  ends: ReadonlyMap<string, number>,
  isVerbose: boolean,
): void {
  if (!noteState(group, rows.length)) return;
  const cells = rows.map((row): Cell[] => {
    const one = row.committed;
    const end = ends.get(topicPartitionKey(row)) ?? null;
    const epoch = one === undefined || one.leaderEpoch < 0 ? null : one.leaderEpoch;
    return [
      group.groupId,
      row.topic,
      row.partition,
      ...(isVerbose ? [epoch] : []),
      one?.offset ?? null,
      end,
      one === undefined || end === null ? null : end - one.offset,
      row.member?.memberId ?? null,
      row.member?.host ?? null,
      row.member?.clientId ?? null,
    ];
  });
  const headings = ['GROUP', 'TOPIC', 'PARTITION', ...(isVerbose ? ['LEADER-EPOCH'] : [])];
  headings.push('CURRENT-OFFSET', 'LOG-END-OFFSET', 'LAG', 'CONSUMER-ID', 'HOST', 'CLIENT-ID');
  const widths = [15, 15, 10, ...(isVerbose ? [15] : []), 15, 15, 15, 15, 15, null];
  printTable(widths, [headings, ...cells]);
}

function printMembers(group: DescribedGroup, isVerbose: boolean): void {
  const { members } = group;
  noteState(group, members.length);
  const hasInstances = members.some(({ instanceId }) => instanceId !== null);
  const isMixed = new Set(members.map(({ protocol }) => protocol)).size > 1;
  const headings = ['GROUP', 'CONSUMER-ID', ...(hasInstances ? ['GROUP-INSTANCE-ID'] : [])];
  headings.push('HOST', 'CLIENT-ID', '#PARTITIONS');
  const widths: ColumnWidth[] = [15, 15, ...(hasInstances ? [17] : []), 15, 15, 15];
  if (isVerbose) {
    headings.push('CURRENT-EPOCH', 'CURRENT-ASSIGNMENT', 'TARGET-EPOCH', 'TARGET-ASSIGNMENT');
    widths.push(15, 20, 15, 20);
    if (isMixed) {
      headings.push('UPGRADED');
      widths.push(null);
    }
  } else {
    headings.push('');
    widths.push(null);
  }
  const rows = members.map((member): Cell[] => {
    const row: Cell[] = [group.groupId, member.memberId];
    if (hasInstances) row.push(member.instanceId ?? '');
    row.push(member.host, member.clientId, partitionCount(member.assignment));
    if (!isVerbose) return [...row, ''];
    row.push(member.epoch, assignmentText(member.assignment), group.assignmentEpoch);
    row.push(assignmentText(member.target ?? []));
    return isMixed ? [...row, member.protocol === 'consumer'] : row;
  });
  printTable(widths, [headings, ...rows]);
}

function printState(group: DescribedGroup, address: string, isVerbose: boolean): void {
  if (!noteState(group, 1)) return;
  const { coordinatorId: id, assignor, state, members } = group;
  const epochs = isVerbose ? [group.groupEpoch, group.assignmentEpoch] : [];
  printTable(
    [15, 25, 20, 20, ...(isVerbose ? [15, 25] : []), null],
    [
      [
        ...['GROUP', 'COORDINATOR (ID)', 'ASSIGNMENT-STRATEGY', 'STATE'],
        ...(isVerbose ? ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'] : []),
        '#MEMBERS',
      ],
      [
        ...[group.groupId, `${address}  (${id})`, assignor || null, state],
        ...epochs,
        members.length,
      ],
    ],
  );
}

export function partitionCount(topics: readonly TopicPartitions[]): number {
  return topics.reduce((count, { partitions }) => count + partitions.length, 0);
}

export function assignmentText(topics: readonly TopicPartitions[]): string | null {
  if (topics.length === 0) return null;
  return topics
    .map(({ topic, partitions }) => `${topic}:${partitions.toSorted((a, b) => a - b).join(',')}`)
    .sort()
    .join(';');
}
