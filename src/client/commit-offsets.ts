/** Commits offsets for a group without members, as `kafka-consumer-groups --reset-offsets` does, or as a member. */

import { ZERO_UUID } from '../base/uuid.ts';
import { ErrorCode, errorName, isRetriable } from '../protocol/error-codes.ts';
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../protocol/generated/offset-commit.ts';
import { offsetCommit } from './apis.ts';
import type { Client } from './client.ts';
import { checkResponse, KafkaError } from './kafka-error.ts';
import { groupByTopic, type TopicPartition } from './partition-offsets.ts';
import { retry } from './retries.ts';

export type NewOffset = TopicPartition & {
  /** The offset of the next record to consume. */
  readonly offset: number;
  /** The leader epoch of the last consumed record, with which the next consumer detects truncation. */
  readonly leaderEpoch?: number;
  readonly metadata?: string;
};

export type Membership = {
  readonly memberId: string;
  /** The generation of a classic group, or the member epoch in a KIP-848 group. */
  readonly generationId: number;
  readonly groupInstanceId?: string | null;
};

/** Identifies the committing member in a transaction, so that the coordinator can fence a former member (KIP-447). */
export type GroupMetadata = Membership & { readonly groupId: string };

const NO_MEMBER: Membership = { memberId: '', generationId: -1 };

/** Sends one OffsetCommit request. The response has an error code for each partition. */
export function sendOffsetCommit(
  client: Client,
  coordinatorId: number,
  groupId: string,
  offsets: readonly NewOffset[],
  { memberId, generationId, groupInstanceId = null }: Membership,
): Promise<OffsetCommitResponse> {
  return client.requestFrom(coordinatorId, offsetCommit, {
    groupId,
    generationIdOrMemberEpoch: generationId,
    memberId,
    groupInstanceId,
    retentionTimeMs: -1,
    topics: commitTopicsOf(offsets),
  });
}

/** Returns the `topics` of an OffsetCommit or TxnOffsetCommit request. */
export function commitTopicsOf(offsets: readonly NewOffset[]): OffsetCommitRequest['topics'] {
  return [...groupByTopic(offsets)].map(([name, ofTopic]) => ({
    name,
    topicId: ZERO_UUID,
    partitions: ofTopic.map(({ partition, offset, leaderEpoch = -1, metadata = '' }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedLeaderEpoch: leaderEpoch,
      committedMetadata: metadata,
    })),
  }));
}

/**
 * Commits a group's offsets, retries retriable errors, and throws if a partition fails. Without `membership`, it
 * commits as an admin client, which fails if the group has active members.
 */
export async function commitOffsets(
  client: Client,
  groupId: string,
  offsets: readonly NewOffset[],
  membership: Membership = NO_MEMBER,
): Promise<void> {
  const { topics } = await retry(async () => {
    const coordinatorId = await client.findGroupCoordinator(groupId);
    return sendOffsetCommit(client, coordinatorId, groupId, offsets, membership);
  }, decisiveError);
  for (const { name, partitions } of topics) {
    for (const { partitionIndex, errorCode } of partitions) {
      if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID && membership === NO_MEMBER) {
        throw new KafkaError(
          `group ${groupId} has become active: ${name}-${partitionIndex} was not reset ` +
            `(${errorName(errorCode)})`,
        );
      }
      checkResponse(`committing ${name}-${partitionIndex}`, errorCode, null);
    }
  }
}

/**
 * Returns the error code that decides whether to retry a commit: the first non-retriable error of any partition,
 * otherwise the first retriable one, otherwise NONE.
 */
function decisiveError({ topics }: OffsetCommitResponse): number {
  const errorCodes = topics
    .flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
    .filter((errorCode) => errorCode !== ErrorCode.NONE);
  return errorCodes.find((errorCode) => !isRetriable(errorCode)) ?? errorCodes[0] ?? ErrorCode.NONE;
}
