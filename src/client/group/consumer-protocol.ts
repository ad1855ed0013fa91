/** Encodes the subscriptions and assignments that members of a classic `consumer` group exchange. */
import { decodeEmbedded, encodeEmbedded } from '../../protocol/consumer-protocol-bytes.ts';
import {
  readConsumerProtocolAssignment,
  readConsumerProtocolSubscription,
  writeConsumerProtocolAssignment,
  writeConsumerProtocolSubscription,
} from '../../protocol/generated/consumer-protocol.ts';
import type { JoinGroupResponse } from '../../protocol/generated/join-group.ts';
import { groupByTopic, type TopicPartition, topicPartitionKey } from '../partition-offsets.ts';
import type { MemberAssignment, MemberSubscription } from './assignor.ts';

const BASIC_VERSION = 0;
/** The first version with the owned partitions and their generation. */
const COOPERATIVE_VERSION = 2;

type TopicPartitions = { topic: string; partitions: number[] };

/**
 * Encodes a member's subscription for JoinGroup. `claim` has the partitions that the member owns, and is null for an
 * eager assignor.
 */
export function encodeSubscription(
  topics: readonly string[],
  userData: Buffer | null,
  claim: { readonly owned: readonly TopicPartition[]; readonly generationId: number } | null,
): Buffer {
  const version = claim === null ? BASIC_VERSION : COOPERATIVE_VERSION;
  const ownedPartitions = byTopic(claim?.owned ?? []);
  const generationId = claim?.generationId ?? -1;
  const subscription = {
    topics: [...topics],
    userData,
    ownedPartitions,
    generationId,
    rackId: null,
  };
  return encodeEmbedded(subscription, version, writeConsumerProtocolSubscription);
}

/**
 * Decodes the members' subscriptions. If two members claim a partition, the one with the later generation owns it,
 * because the other missed a rebalance.
 */
export function decodeSubscriptions(members: JoinGroupResponse['members']): MemberSubscription[] {
  const decoded = members.map((member) => {
    return { ...member, ...decodeEmbedded(member.metadata, readConsumerProtocolSubscription) };
  });
  const claimed = new Set<string>();
  return decoded
    .sort((a, b) => b.generationId - a.generationId)
    .map(({ memberId, groupInstanceId, topics, userData, ownedPartitions }) => {
      const owned = flatten(ownedPartitions).filter((it) => !claimed.has(topicPartitionKey(it)));
      for (const partition of owned) claimed.add(topicPartitionKey(partition));
      return { memberId, groupInstanceId, topics, userData, owned };
    });
}

export function encodeAssignment({ partitions, userData = null }: MemberAssignment): Buffer {
  const assignment = { assignedPartitions: byTopic(partitions), userData };
  return encodeEmbedded(assignment, BASIC_VERSION, writeConsumerProtocolAssignment);
}

export function decodeAssignment(bytes: Buffer): Required<MemberAssignment> {
  if (bytes.length === 0) return { partitions: [], userData: null };
  const { assignedPartitions, userData } = decodeEmbedded(bytes, readConsumerProtocolAssignment);
  return { partitions: flatten(assignedPartitions), userData };
}

export function flatten(
  topics: readonly { topic: string; partitions: readonly number[] }[],
): TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}

function byTopic(partitions: readonly TopicPartition[]): TopicPartitions[] {
  return [...groupByTopic(partitions)].map(([topic, ofTopic]) => {
    return { topic, partitions: ofTopic.map(({ partition }) => partition) };
  });
}
