/**
 * DeleteShareGroupOffsets: the share coordinator deletes the state, then the group coordinator removes the topics from
 * the group.
 */
import { ZERO_UUID } from '../../../base/uuid.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { errorMessageOf } from '../../../protocol/error-messages.ts';
import type {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
  DeleteShareGroupOffsetsResponseTopic,
} from '../../../protocol/generated/delete-share-group-offsets.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type {
  ShareDeletionReply,
  ShareRecordedReply,
} from '../../core/group/share/share-command.ts';
import { shareOffsetsError } from '../../core/group/share/share-offsets.ts';
import type { ShareStateResult } from '../../core/share-state/share-state-coordinator.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { rejectInvalidOffsetsRequest } from './alter-share-group-offsets.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';
import { deletionError } from './share-group-states.ts';

export function handleDeleteShareGroupOffsets(
  broker: GroupPorts,
  context: RequestContext,
  { groupId, topics }: DeleteShareGroupOffsetsRequest,
): void {
  if (rejectInvalidOffsetsRequest(broker, context, AclOperation.DELETE, groupId)) return;
  const { ticket: client, requester } = context;
  const topicNames: string[] = [];
  const denied: DeleteShareGroupOffsetsResponseTopic[] = [];
  for (const { topicName } of topics) {
    if (broker.access.isAllowedOnTopic(requester, AclOperation.READ, topicName)) {
      topicNames.push(topicName);
    } else {
      const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      const errorMessage = errorMessageOf(errorCode);
      denied.push({ topicName, topicId: ZERO_UUID, errorCode, errorMessage });
    }
  }
  const followUp = { kind: 'shareOffsetsToDelete', client, groupId, denied } as const;
  const ticket = broker.tickets.open(client, followUp);
  broker.groups.submit(groupId, { kind: 'shareDeleteOffsets', ticket, groupId, topicNames });
}

export function onShareOffsetsToDelete(
  broker: GroupPorts,
  { client, groupId, denied }: FollowUpOf<GroupFollowUp, 'shareOffsetsToDelete'>,
  { response, toDelete }: ShareDeletionReply<DeleteShareGroupOffsetsResponse>,
): void {
  const { errorCode, errorMessage } = response;
  if (errorCode !== ErrorCode.NONE) {
    broker.reply(client, { ...response, errorMessage: errorMessage ?? errorMessageOf(errorCode) });
    return;
  }
  const responses = [...denied, ...response.responses];
  if (toDelete.length === 0) {
    broker.reply(client, { ...response, responses });
    return;
  }
  const names = toDelete.map(({ topicId }) => broker.image.topicsById.get(topicId)?.name ?? '');
  const followUp = {
    kind: 'shareOffsetStatesDeleted',
    client,
    groupId,
    partitions: toDelete.map((ref, i) => ({ ...ref, topicName: names[i]! })),
    responses,
  } as const;
  const tickets = broker.tickets.openAll(toDelete.length, client, followUp);
  toDelete.forEach((ref, i) => {
    broker.shareStateClient.submit(tickets[i]!, { kind: 'delete', groupId, ...ref });
  });
}

export function onShareOffsetStatesDeleted(
  broker: GroupPorts,
  followUp: FollowUpOf<GroupFollowUp, 'shareOffsetStatesDeleted'>,
  results: readonly ShareStateResult[],
): void {
  const { client, groupId, partitions } = followUp;
  const byTopic: Map<string, DeleteShareGroupOffsetsResponseTopic> = new Map();
  partitions.forEach(({ topicId, topicName }, i) => {
    const errorCode = byTopic.get(topicId)?.errorCode || deletionError(results[i]!);
    const errorMessage = errorCode === ErrorCode.NONE ? null : errorMessageOf(errorCode);
    byTopic.set(topicId, { topicId, topicName, errorCode, errorMessage });
  });
  const topics = [...byTopic.values()];
  const deleted = topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
  const responses = [...topics, ...followUp.responses];
  const response = { ...shareOffsetsError(ErrorCode.NONE, null), responses };
  const ticket = broker.tickets.open(client, { kind: 'shareOffsetsForgotten', client, response });
  const topicIds = deleted.map(({ topicId }) => topicId);
  broker.groups.submit(groupId, { kind: 'shareStatesDeleted', ticket, groupId, topicIds });
}

export function onShareOffsetsDeleted(
  broker: GroupPorts,
  { client, response }: FollowUpOf<GroupFollowUp, 'shareOffsetsForgotten'>,
  { errorCode }: ShareRecordedReply,
): void {
  const isNoted = errorCode === ErrorCode.NONE;
  broker.reply(
    client,
    isNoted ? response : shareOffsetsError(errorCode, errorMessageOf(errorCode)),
  );
}
