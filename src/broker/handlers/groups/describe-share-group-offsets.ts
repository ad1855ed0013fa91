/**
 * DescribeShareGroupOffsets returns a group's start offset in each partition, from the share coordinator, and its lag
 * (KIP-1226), computed from the partition's end offset.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { errorMessageOf } from '../../../protocol/error-messages.ts';
import type {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsRequestGroup,
  DescribeShareGroupOffsetsResponseGroup,
  DescribeShareGroupOffsetsResponsePartition,
  DescribeShareGroupOffsetsResponseTopic,
} from '../../../protocol/generated/describe-share-group-offsets.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ShareStatesReply } from '../../core/group/share/share-command.ts';
import { hasShareGroups } from '../../core/metadata/image.ts';
import type { ShareStateResult } from '../../core/share-state/share-state-coordinator.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import type { EndOffset } from '../../replication/end-offsets.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';
import type { NamedSharePartition } from './share-group-follow-up.ts';

/** The offset or lag of a partition that has no known state, or that the group has not read. */
const NOT_KNOWN = -1;

export function handleDescribeShareGroupOffsets(
  broker: GroupPorts,
  context: RequestContext,
  { groups }: DescribeShareGroupOffsetsRequest,
): void {
  const { ticket: client } = context;
  const followUp = { kind: 'shareOffsetsDescribed', client } as const;
  const tickets = broker.tickets.openAll(groups.length, client, followUp);
  groups.forEach((group, i) => {
    describeOne(broker, context, group, tickets[i]!);
  });
}

export function respondToDescribeShareGroupOffsets(
  broker: GroupPorts,
  { client }: FollowUpOf<GroupFollowUp, 'shareOffsetsDescribed'>,
  groups: DescribeShareGroupOffsetsResponseGroup[],
): void {
  broker.reply(client, { throttleTimeMs: 0, groups });
}

/**
 * Looks up the offsets of one share group. The result, a `DescribeShareGroupOffsetsResponseGroup`, is sent to the
 * internal ticket `asker`.
 */
function describeOne(
  broker: GroupPorts,
  context: RequestContext,
  { groupId, topics }: DescribeShareGroupOffsetsRequestGroup,
  asker: number,
): void {
  const { requester } = context;
  const isAllowed = broker.access.isAllowedOnGroup(requester, AclOperation.DESCRIBE, groupId);
  const { UNSUPPORTED_VERSION, GROUP_AUTHORIZATION_FAILED } = ErrorCode;
  if (!hasShareGroups(broker.image)) {
    broker.reply(asker, described(groupId, [], UNSUPPORTED_VERSION));
  } else if (!isAllowed) {
    broker.reply(asker, described(groupId, [], GROUP_AUTHORIZATION_FAILED));
  } else if (topics !== null) {
    const { known, others } = resolve(broker, context, topics);
    summarize(broker, asker, groupId, known, others);
  } else {
    const followUp = { kind: 'shareStatesListed', asker, context, groupId } as const;
    const ticket = broker.tickets.open(asker, followUp);
    const command = { kind: 'shareListStates', ticket, groupId } as const;
    broker.groups.submit(groupId, command);
  }
}

function described(
  groupId: string,
  topics: DescribeShareGroupOffsetsResponseTopic[],
  errorCode: number,
): DescribeShareGroupOffsetsResponseGroup {
  return { groupId, topics, errorCode, errorMessage: null };
}

type Resolved = {
  readonly known: NamedSharePartition[];
  /** The final results for topics that are unknown or unauthorized. */
  readonly others: DescribeShareGroupOffsetsResponseTopic[];
};

function resolve(
  broker: GroupPorts,
  { requester }: RequestContext,
  topics: NonNullable<DescribeShareGroupOffsetsRequestGroup['topics']>,
): Resolved {
  const known: NamedSharePartition[] = [];
  const others: DescribeShareGroupOffsetsResponseTopic[] = [];
  for (const { topicName, partitions } of topics) {
    const maySee = broker.access.isAllowedOnTopic(requester, AclOperation.DESCRIBE, topicName);
    const topicId = maySee ? broker.image.topicsByName.get(topicName)?.topicId : undefined;
    if (topicId !== undefined) {
      for (const partition of partitions) known.push({ topicId, topicName, partition });
      continue;
    }
    // An unknown topic is not an error: its partitions are reported with start offset -1.
    const errorCode = maySee ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    const answers = partitions.map((partition) => unknownOffsets(partition, errorCode));
    others.push({ topicName, topicId: ZERO_UUID, partitions: answers });
  }
  return { known, others };
}

function unknownOffsets(
  partitionIndex: number,
  errorCode: number,
): DescribeShareGroupOffsetsResponsePartition {
  return {
    partitionIndex,
    startOffset: NOT_KNOWN,
    leaderEpoch: 0,
    lag: NOT_KNOWN,
    errorCode,
    errorMessage: errorCode === ErrorCode.NONE ? null : errorMessageOf(errorCode),
  };
}

/**
 * Continues a DescribeShareGroupOffsets request for all topics, once the group coordinator has listed the partitions
 * for which the group has state.
 */
export function onShareStatesListed(
  broker: GroupPorts,
  { asker, context, groupId }: FollowUpOf<GroupFollowUp, 'shareStatesListed'>,
  { errorCode, states }: ShareStatesReply,
): void {
  if (errorCode !== ErrorCode.NONE) {
    const errorMessage = errorMessageOf(errorCode);
    broker.reply(asker, { ...described(groupId, [], errorCode), errorMessage });
    return;
  }
  const { requester } = context;
  const known: NamedSharePartition[] = [];
  for (const { topicId, partition } of states) {
    const topicName = broker.image.topicsById.get(topicId)?.name;
    if (topicName === undefined) continue;
    if (broker.access.isQuietlyAllowedOnTopic(requester, AclOperation.DESCRIBE, topicName)) {
      known.push({ topicId, topicName, partition });
    }
  }
  summarize(broker, asker, groupId, known, []);
}

function summarize(
  broker: GroupPorts,
  asker: number,
  groupId: string,
  partitions: readonly NamedSharePartition[],
  others: readonly DescribeShareGroupOffsetsResponseTopic[],
): void {
  const followUp = { kind: 'shareSummaries', asker, groupId, partitions, others } as const;
  const tickets = broker.tickets.openAll(partitions.length, asker, followUp);
  partitions.forEach(({ topicId, partition }, i) => {
    const question = { kind: 'summarize', groupId, topicId, partition } as const;
    broker.shareStateClient.submit(tickets[i]!, question);
  });
}

export function onShareSummaries(
  broker: GroupPorts,
  { asker, groupId, partitions, others }: FollowUpOf<GroupFollowUp, 'shareSummaries'>,
  summaries: readonly ShareStateResult[],
): void {
  const withLag = partitions.filter((_, i) => hasLag(summaries[i]!));
  const described = { asker, groupId, partitions, others, summaries };
  const followUp = { kind: 'shareEndOffsets', ...described } as const;
  const tickets = broker.tickets.openAll(withLag.length, asker, followUp);
  withLag.forEach(({ topicName, partition }, i) => {
    broker.endOffsets.lookUp(tickets[i]!, topicName, partition);
  });
}

function hasLag({ errorCode, startOffset, deliveryCompleteCount }: ShareStateResult): boolean {
  const isKnown = startOffset !== NOT_KNOWN && deliveryCompleteCount !== NOT_KNOWN;
  return errorCode === ErrorCode.NONE && isKnown;
}

/**
 * Builds one group's DescribeShareGroupOffsets result once the end offsets have arrived. `ends` has one entry, in
 * partition order, for each partition whose lag can be computed (`hasLag`).
 */
export function onShareEndOffsets(
  broker: GroupPorts,
  followUp: FollowUpOf<GroupFollowUp, 'shareEndOffsets'>,
  ends: readonly EndOffset[],
): void {
  const { asker, groupId, partitions, others, summaries } = followUp;
  const topicById: Map<string, DescribeShareGroupOffsetsResponseTopic> = new Map();
  let nextEnd = 0;
  partitions.forEach(({ topicId, topicName, partition }, i) => {
    const topic = getOrMake(topicById, topicId, () => ({ topicName, topicId, partitions: [] }));
    const summary = summaries[i]!;
    const end = hasLag(summary) ? ends[nextEnd++]! : null;
    topic.partitions.push(describePartition(partition, summary, end));
  });
  broker.reply(asker, described(groupId, [...topicById.values(), ...others], ErrorCode.NONE));
}

function describePartition(
  partitionIndex: number,
  summary: ShareStateResult,
  end: EndOffset | null,
): DescribeShareGroupOffsetsResponsePartition {
  const { errorCode, startOffset, leaderEpoch, deliveryCompleteCount } = summary;
  const nothing = unknownOffsets(partitionIndex, ErrorCode.NONE);
  // If the share-partition state is missing or unavailable, report offset -1 without an error, as OffsetFetch does.
  if (errorCode !== ErrorCode.NONE) return nothing;
  if (end === null) return { ...nothing, startOffset, leaderEpoch };
  if (end.errorCode !== ErrorCode.NONE) return unknownOffsets(partitionIndex, end.errorCode);
  const lag = end.endOffset - startOffset - deliveryCompleteCount;
  return { ...nothing, startOffset, leaderEpoch, lag };
}
