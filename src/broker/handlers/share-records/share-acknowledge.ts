/** ShareAcknowledge (KIP-932) acknowledges a member's records without fetching more. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse,
} from '../../../protocol/generated/share-acknowledge.ts';
import { FINAL_EPOCH, INITIAL_EPOCH } from '../../../protocol/session-epochs.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { AcknowledgeOutcome } from '../../coordinators/share-partitions/share-fetch-plan.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { acknowledgeAll, collectAcknowledgeResults, findRequestError } from './acknowledgements.ts';
import { emptyShareResponse } from './share-fetch-response.ts';
import { endpointsFor, leaderOf } from './share-leader-hints.ts';
import type { ShareRecordFollowUp, ShareRecordPorts } from './share-record-ports.ts';

export function handleShareAcknowledge(
  broker: ShareRecordPorts,
  context: RequestContext,
  request: ShareAcknowledgeRequest,
): void {
  const errorCode = findRequestError(broker, context, request) || findSessionError(broker, request);
  if (errorCode !== ErrorCode.NONE) {
    broker.reply(context.ticket, emptyShareResponse(errorCode));
    return;
  }
  acknowledgeAll(broker, context, request, (partitions) => {
    return { kind: 'shareAcknowledged', context, request, partitions };
  });
}

export function respondToShareAcknowledge(
  broker: ShareRecordPorts,
  { context, request, partitions }: FollowUpOf<ShareRecordFollowUp, 'shareAcknowledged'>,
  answers: readonly AcknowledgeOutcome[],
): void {
  const { sharePartitions } = broker;
  const groupId = request.groupId!;
  const response: ShareAcknowledgeResponse = emptyShareResponse(ErrorCode.NONE);
  response.acquisitionLockTimeoutMs = sharePartitions.settingsOf(groupId).lockMs;
  for (const { topicId, partitionIndex, outcome } of collectAcknowledgeResults(
    partitions,
    answers,
  )) {
    let topic = response.responses.at(-1);
    if (topic?.topicId !== topicId) {
      topic = { topicId, partitions: [] };
      response.responses.push(topic);
    }
    const currentLeader = leaderOf(broker, topicId, partitionIndex, outcome.errorCode);
    topic.partitions.push({ partitionIndex, ...outcome, currentLeader });
  }
  response.nodeEndpoints = endpointsFor(broker, context, response.responses);
  if (request.shareSessionEpoch === FINAL_EPOCH) {
    const session = sharePartitions.sessions.find(groupId, request.memberId!);
    if (session !== undefined) sharePartitions.endSession(session);
  }
  broker.reply(context.ticket, response);
}

function findSessionError(
  { sharePartitions }: ShareRecordPorts,
  { groupId, memberId, shareSessionEpoch }: ShareAcknowledgeRequest,
): ErrorCode {
  if (shareSessionEpoch === INITIAL_EPOCH) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
  const session = sharePartitions.sessions.advanceEpoch(groupId!, memberId!, shareSessionEpoch);
  return typeof session === 'number' ? session : ErrorCode.NONE;
}
