/** Adds the current leader to errors for a client that contacted the wrong broker (KIP-951). */
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ShareFetchResponseNodeEndpoint } from '../../../protocol/generated/share-fetch.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { nodeEndpoints } from '../../node/metadata-view.ts';
import type { ShareRecordPorts } from './share-record-ports.ts';

type Leader = { leaderId: number; leaderEpoch: number };

const NO_LEADER_HINT: Leader = { leaderId: 0, leaderEpoch: 0 };

export function leaderOf(
  { image }: ShareRecordPorts,
  topicId: Uuid,
  partitionIndex: number,
  errorCode: ErrorCode,
): Leader {
  const isMoved =
    errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH;
  const partition = image.topicsById.get(topicId)?.partitions[partitionIndex];
  if (!isMoved || partition === undefined) return NO_LEADER_HINT;
  return { leaderId: partition.leader, leaderEpoch: partition.leaderEpoch };
}

export function endpointsFor(
  { image }: ShareRecordPorts,
  { requester }: RequestContext,
  topics: readonly { readonly partitions: readonly { readonly currentLeader: Leader }[] }[],
): ShareFetchResponseNodeEndpoint[] {
  const hasLeaderHint = topics.some(({ partitions }) =>
    partitions.some(({ currentLeader }) => currentLeader !== NO_LEADER_HINT),
  );
  return hasLeaderHint ? nodeEndpoints(image, requester.listenerName) : [];
}
