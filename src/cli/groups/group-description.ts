/** `odradek groups describe`: state, members with their assignments, and offsets with lag. */

import { countText } from '../../base/text/plural.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type {
  DescribedGroup,
  DescribedMember,
  TopicPartitions,
} from '../../client/admin/group-description.ts';
import { fromShareGroup } from '../../client/admin/group-description.ts';
import { ListedGroups } from '../../client/admin/listed-groups.ts';
import type { PartitionOffset } from '../../client/admin/offsets.ts';
import type { ShareOffset } from '../../client/admin/share-groups.ts';
import { countRecords } from '../../client/consumer/record-counts.ts';
import {
  compareTopicPartitions,
  groupByTopic,
  topicPartitionKey,
} from '../../client/partition-offsets.ts';
import { MissingGroupError } from '../name-suggestions.ts';
import {
  type Cell,
  type OutputOptions,
  printableText,
  printJson,
  printLine,
  printNote,
  printTable,
} from '../output.ts';
import { type GroupSelection, selectListedGroups } from './group-arguments.ts';
import { printStreamsMembers, streamsMemberJson } from './streams-members.ts';

type DescribeOptions = OutputOptions &
  GroupSelection & {
    readonly offsets?: boolean | undefined;
    readonly members?: boolean | undefined;
    readonly state?: boolean | undefined;
    readonly verbose?: boolean | undefined;
  };

/** A partition for which the group has a committed offset, or which is assigned to one of its members. */
type Position = {
  readonly topic: string;
  readonly partition: number;
  readonly committedOffset: number | null;
  readonly member: DescribedMember | null;
};

type PartitionLag = Position & { readonly endOffset: number | null; readonly lag: number | null };

type Described = {
  readonly group: DescribedGroup;
  readonly lags: readonly PartitionLag[];
  /** The start offsets of a share group, which has no committed offsets. Null for other group types. */
  readonly shareOffsets: readonly ShareOffset[] | null;
};

export async function describeGroup(
  admin: Admin,
  named: readonly string[],
  options: DescribeOptions,
): Promise<void> {
  const { groupIds, listed } = await selectListedGroups(admin, named, options);
  const groups = new ListedGroups(admin, listed);
  const found: (Omit<Described, 'lags'> & { readonly positions: readonly Position[] })[] = [];
  for (const groupId of groupIds) {
    const group = (await groups.find(groupId)) ?? (await describeAlone(admin, groupId));
    if (group.type === 'share') {
      found.push({ group, positions: [], shareOffsets: await groups.shareOffsets(groupId) });
      continue;
    }
    const positions = positionsOf(group, await groups.offsets(groupId));
    if (group.state === 'Dead' && positions.length === 0) throw new MissingGroupError(groupId);
    found.push({ group, positions, shareOffsets: null });
  }
  const ends = await fetchEnds(
    admin,
    found.flatMap((it) => it.positions),
  );
  const described = found.map(({ positions, ...it }) => ({
    ...it,
    lags: positions.map((one) => lagOf(one, ends)),
  }));
  if (options.json) printJson(described.map(groupJson));
  else {
    for (const one of described) printGroup(one, options);
    await noteMarkers(admin, described);
  }
}

/** `LAG` is a difference of offsets, as in Kafka's tool. This says where it stands for no record. */
async function noteMarkers({ client }: Admin, described: readonly Described[]): Promise<void> {
  const ranges = described.flatMap(({ group: { groupId }, lags }) =>
    lags
      .filter((it) => it.lag)
      .map((it) => ({ ...it, groupId, start: it.committedOffset!, end: it.endOffset! })),
  );
  const counts = await countRecords(client, ranges, 'unread');
  for (const { groupId, topic, partition } of ranges.filter((_, at) => counts[at]!.count === 0)) {
    printNote(
      `${printableText(groupId)} has read all of ${topic}-${partition}: its lag is only transaction markers or aborted records`,
    );
  }
}

async function describeAlone(admin: Admin, groupId: string): Promise<DescribedGroup> {
  const shareGroup = await admin.shareGroups.find(groupId);
  return shareGroup === null
    ? admin.groups.describeConsumerOrStreams(groupId)
    : fromShareGroup(shareGroup);
}

function positionsOf(group: DescribedGroup, committed: readonly PartitionOffset[]): Position[] {
  const positions = new Map<string, Position>();
  for (const { topic, partition, offset } of committed) {
    const position = { topic, partition, committedOffset: offset, member: null };
    positions.set(topicPartitionKey(position), position);
  }
  for (const member of group.members) {
    for (const { topic, partitions } of member.assignment) {
      for (const partition of partitions) {
        const key = topicPartitionKey({ topic, partition });
        const committedOffset = positions.get(key)?.committedOffset ?? null;
        positions.set(key, { topic, partition, committedOffset, member });
      }
    }
  }
  return [...positions.values()].sort(compareTopicPartitions);
}

/** A topic whose lookup has failed is asked for again alone, which waits for its leaders and throws any error. */
async function fetchEnds(
  admin: Admin,
  positions: readonly Position[],
): Promise<Map<string, number>> {
  const ends = await admin.offsets.ends(positions);
  const failed = positions.filter((it) => !ends.has(topicPartitionKey(it)));
  for (const [topic, ofTopic] of groupByTopic(failed)) {
    const partitions = ofTopic.map((it) => it.partition);
    for (const [partition, end] of await admin.offsets.endsOfTopic(topic, partitions))
      ends.set(topicPartitionKey({ topic, partition }), end);
  }
  return ends;
}

function lagOf(position: Position, ends: ReadonlyMap<string, number>): PartitionLag {
  const { topic, partition, committedOffset, member } = position;
  const endOffset = ends.get(topicPartitionKey(position)) ?? null;
  const isKnown = committedOffset !== null && endOffset !== null;
  const lag = isKnown ? Math.max(endOffset - committedOffset, 0) : null;
  return { topic, partition, committedOffset, endOffset, lag, member };
}

function groupJson({ group, lags, shareOffsets }: Described): object {
  return {
    group: group.groupId,
    state: group.state,
    type: group.type,
    protocolType: group.protocolType,
    assignor: group.assignor,
    coordinator: group.coordinatorId,
    epoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    members: group.members.map((member, at) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      clientId: member.clientId,
      host: member.host,
      protocol: member.protocol,
      epoch: member.epoch,
      partitions: partitionNames(member.assignment),
      target: member.target === null ? null : partitionNames(member.target),
      ...(group.streams && streamsMemberJson(group.streams.members[at]!)),
    })),
    offsets:
      shareOffsets ??
      lags.map(({ member, ...lag }) => ({ ...lag, memberId: member?.memberId ?? null })),
  };
}

function partitionNames(topics: readonly TopicPartitions[]): string[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((one) => `${topic}-${one}`));
}

function printGroup({ group, lags, shareOffsets }: Described, options: DescribeOptions): void {
  const { offsets, members, state, verbose } = options;
  const isAll = !offsets && !members && !state;
  if (isAll || state) printLine(stateLine(group));
  else printLine(printableText(group.groupId));
  if ((isAll || offsets) && lags.length > 0) printLags(lags);
  if ((isAll || offsets) && shareOffsets !== null) printShareOffsets(shareOffsets);
  if ((!isAll && !members) || group.members.length === 0) return;
  if (group.streams === undefined) printMembers(group.members, verbose === true);
  else printStreamsMembers(group.streams, verbose === true);
}

function stateLine(group: DescribedGroup): string {
  const facts = [`${group.type} group`, `coordinator ${group.coordinatorId}`];
  // Do not print the state `Dead`. A group is reported as `Dead` if it only stores the offsets of consumers that assign
  // their partitions manually.
  if (group.state !== 'Dead') facts.unshift(group.state);
  if (group.assignor !== '') facts.push(`assignor ${group.assignor}`);
  if (group.groupEpoch !== null) {
    facts.push(`epoch ${group.groupEpoch}`, `assignment epoch ${group.assignmentEpoch}`);
  }
  facts.push(countText(group.members.length, 'member'));
  return printableText(`${group.groupId}  ${facts.join(', ')}`);
}

function printLags(lags: readonly PartitionLag[]): void {
  printTable(
    ['  TOPIC', 'PARTITION', 'COMMITTED', 'END', 'LAG', 'MEMBER', 'CLIENT', 'HOST'],
    lags.map(({ topic, partition, committedOffset, endOffset, lag, member }) => [
      `  ${topic}`,
      partition,
      committedOffset,
      endOffset,
      lag,
      member?.memberId ?? null,
      member?.clientId ?? null,
      member?.host ?? null,
    ]),
  );
}

function printShareOffsets(offsets: readonly ShareOffset[]): void {
  if (offsets.length === 0) return;
  printTable(
    ['  TOPIC', 'PARTITION', 'START', 'LAG'],
    offsets.map(({ topic, partition, startOffset, lag }) => [
      `  ${topic}`,
      partition,
      startOffset,
      lag,
    ]),
  );
}

function printMembers(members: readonly DescribedMember[], isVerbose: boolean): void {
  const headings = ['  MEMBER', 'INSTANCE', 'CLIENT', 'HOST', 'PARTITIONS'];
  if (isVerbose) headings.push('PROTOCOL', 'EPOCH', 'TARGET');
  printTable(
    headings,
    members.map((member) => {
      const row: Cell[] = [
        `  ${member.memberId}`,
        member.instanceId,
        member.clientId,
        member.host,
        assignmentText(member.assignment),
      ];
      if (isVerbose) row.push(member.protocol, member.epoch, assignmentText(member.target ?? []));
      return row;
    }),
  );
}

/** Formats an assignment as Kafka's tool does: `orders(0,1)`. */
function assignmentText(topics: readonly TopicPartitions[]): string {
  if (topics.length === 0) return '-';
  return topics.map(({ topic, partitions }) => `${topic}(${partitions.join(',')})`).join(' ');
}
