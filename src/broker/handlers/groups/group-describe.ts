/**
 * ConsumerGroupDescribe (KIP-848), ShareGroupDescribe (KIP-932) and StreamsGroupDescribe (KIP-1071). The three APIs follow
 * the same steps: authorize each group, query its coordinator, and hide a group that names a topic which the principal may
 * not describe.
 */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ConsumerGroupDescribeResponseDescribedGroup } from '../../../protocol/generated/consumer-group-describe.ts';
import type { ShareGroupDescribeResponseDescribedGroup } from '../../../protocol/generated/share-group-describe.ts';
import type { StreamsGroupDescribeResponseDescribedGroup } from '../../../protocol/generated/streams-group-describe.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { describedGroupError } from '../../core/group/modern/modern-responses.ts';
import { describedStreamsError } from '../../core/group/streams/streams-describe.ts';
import { namedTopics } from '../../core/group/streams/streams-validation.ts';
import { type DescribeCommand, describeEachGroup } from './describe-each-group.ts';
import type { GroupPorts, PendingDescribe } from './group-ports.ts';
import { type GroupProtocol, groupAccessError, topicAccessError } from './group-protocols.ts';

const HIDDEN_ASSIGNMENT =
  'The group has described topic(s) that the client is not authorized to describe.';
const HIDDEN_TOPOLOGY =
  'The described group uses topics that the client is not authorized to describe.';

/** The behaviour that differs between ConsumerGroupDescribe, ShareGroupDescribe and StreamsGroupDescribe. */
type DescribeRules<Group> = {
  readonly protocol: GroupProtocol;
  readonly commandOf: (groupId: string, request: DescribeRequest) => DescribeCommand;
  readonly errorOf: (
    groupId: string,
    errorCode: ErrorCode,
    message: string | null,
  ) => NoInfer<Group>;
  /** Returns the topics that a description reveals, each once. */
  readonly topicsOf: (group: Group) => Iterable<string>;
  readonly hiddenMessage: string;
};

type DescribeRequest = {
  readonly groupIds: readonly string[];
  readonly includeAuthorizedOperations: boolean;
  /** Only in StreamsGroupDescribe. */
  readonly includeTopologyDescription?: boolean;
};

type DescribeHandler<Group> = {
  readonly handle: (broker: GroupPorts, context: RequestContext, request: DescribeRequest) => void;
  /** Sends the describe response once each group's coordinator has returned its result (`parts`). */
  readonly answer: (
    broker: GroupPorts,
    pending: PendingDescribe,
    parts: readonly { readonly groups: readonly Group[] }[],
  ) => void;
};

export const consumerGroupDescribe: DescribeHandler<ConsumerGroupDescribeResponseDescribedGroup> =
  describeHandler({
    protocol: 'consumer',
    commandOf: (groupId) => ({ kind: 'consumerDescribe', groupIds: [groupId] }),
    errorOf: describedGroupError,
    topicsOf: ({ members }) =>
      assignedTopics(members.flatMap((it) => [it.assignment, it.targetAssignment])),
    hiddenMessage: HIDDEN_ASSIGNMENT,
  });

export const shareGroupDescribe: DescribeHandler<ShareGroupDescribeResponseDescribedGroup> =
  describeHandler({
    protocol: 'share',
    commandOf: (groupId) => ({ kind: 'shareDescribe', groupId }),
    errorOf: describedGroupError,
    topicsOf: ({ members }) => assignedTopics(members.map(({ assignment }) => assignment)),
    hiddenMessage: HIDDEN_ASSIGNMENT,
  });

export const streamsGroupDescribe: DescribeHandler<StreamsGroupDescribeResponseDescribedGroup> =
  describeHandler({
    protocol: 'streams',
    commandOf: (groupId, { includeTopologyDescription = false }) => ({
      kind: 'streamsDescribe',
      groupId,
      includeTopologyDescription,
    }),
    errorOf: describedStreamsError,
    topicsOf: ({ topology }) => namedTopics(topology?.subtopologies ?? []),
    hiddenMessage: HIDDEN_TOPOLOGY,
  });

function describeHandler<Group extends { readonly groupId: string }>(
  rules: DescribeRules<Group>,
): DescribeHandler<Group> {
  const { protocol, commandOf, errorOf, topicsOf, hiddenMessage } = rules;
  return {
    handle(broker, context, request) {
      const { groupIds, includeAuthorizedOperations } = request;
      const accepted: string[] = [];
      const refused: PendingDescribe['refused'][number][] = [];
      for (const groupId of groupIds) {
        const errorCode =
          groupAccessError(broker, context, protocol, AclOperation.DESCRIBE, groupId) ||
          (groupId === '' ? ErrorCode.INVALID_GROUP_ID : ErrorCode.NONE);
        if (errorCode === ErrorCode.NONE) accepted.push(groupId);
        else refused.push({ groupId, errorCode });
      }
      const followUp = { kind: `${protocol}GroupDescribe`, context, refused } as const;
      describeEachGroup(
        broker,
        context,
        accepted,
        includeAuthorizedOperations,
        followUp,
        (groupId) => commandOf(groupId, request),
      );
    },
    answer(broker, { context, refused }, parts) {
      const groups = refused.map(({ groupId, errorCode }) => errorOf(groupId, errorCode, null));
      for (const group of parts.flatMap((part) => part.groups)) {
        // Collecting the topics of a large group is costly, so it is skipped without an authorizer.
        const topics = broker.access.isEnabled ? topicsOf(group) : null;
        const errorCode = topicAccessError(broker, context, topics);
        groups.push(
          errorCode === ErrorCode.NONE ? group : errorOf(group.groupId, errorCode, hiddenMessage),
        );
      }
      broker.reply(context.ticket, { throttleTimeMs: 0, groups });
    },
  };
}

function assignedTopics(
  assignments: readonly { readonly topicPartitions: readonly { readonly topicName: string }[] }[],
): Set<string> {
  const topics = new Set<string>();
  for (const { topicPartitions } of assignments) {
    for (const { topicName } of topicPartitions) topics.add(topicName);
  }
  return topics;
}
