/**
 * The parts of the heartbeat and describe responses that are identical for consumer and share groups. The responses of
 * streams groups have other fields.
 */
import { AUTHORIZED_OPERATIONS_OMITTED } from '../../../../protocol/authorized-operations.ts';
import type { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  ConsumerGroupDescribeResponseAssignment,
  ConsumerGroupDescribeResponseDescribedGroup,
} from '../../../../protocol/generated/consumer-group-describe.ts';
import type { ConsumerGroupHeartbeatResponse } from '../../../../protocol/generated/consumer-group-heartbeat.ts';
import type { Decision } from '../group-state.ts';

export function heartbeatError(
  errorCode: ErrorCode,
  errorMessage: string | null,
): ConsumerGroupHeartbeatResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    errorMessage,
    memberId: null,
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    assignment: null,
  };
}

export function describedGroupError(
  groupId: string,
  errorCode: ErrorCode,
  errorMessage: string | null,
): ConsumerGroupDescribeResponseDescribedGroup & { members: [] } {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
    authorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
  };
}

/** Converts an assignment for a describe response. Deleted topics are omitted, because their names are unknown. */
export function describeAssignment(
  d: Decision,
  partitionsByTopic: ReadonlyMap<string, readonly number[]>,
): ConsumerGroupDescribeResponseAssignment {
  const topicPartitions: ConsumerGroupDescribeResponseAssignment['topicPartitions'] = [];
  for (const [topicId, partitions] of partitionsByTopic) {
    const topic = d.soft.cluster.findTopicById(topicId);
    if (topic === undefined) continue;
    const ascending = [...partitions].sort((a, b) => a - b);
    topicPartitions.push({ topicId, topicName: topic.name, partitions: ascending });
  }
  return { topicPartitions };
}
