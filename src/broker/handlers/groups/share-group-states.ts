/**
 * Connects the group coordinator with the share coordinator, which stores a share group's progress. The group
 * coordinator names the partitions to initialize or delete, and receives the share coordinator's results.
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { AlterShareGroupOffsetsResponse } from '../../../protocol/generated/alter-share-group-offsets.ts';
import type {
  ShareInitReply,
  SharePartitionRef,
  ShareRecordedReply,
} from '../../core/group/share/share-command.ts';
import type { ShareStateResult } from '../../core/share-state/share-state-coordinator.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { NO_TICKET } from '../../node/response-queue.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';
import type { AlteringOffsets } from './share-group-follow-up.ts';

export function initializeStates(
  broker: GroupPorts,
  groupId: string,
  { toInitialize, stateEpoch }: ShareInitReply<object>,
  asker: number,
  altering: AlteringOffsets | null,
): void {
  const tickets = broker.tickets.openAll(toInitialize.length, asker, {
    kind: 'shareStatesInitialized',
    groupId,
    partitions: toInitialize,
    altering,
  });
  toInitialize.forEach((start, i) => {
    const question = { kind: 'initialize', groupId, ...start, stateEpoch } as const;
    broker.shareStateClient.submit(tickets[i]!, question);
  });
}

export function onStatesInitialized(
  broker: GroupPorts,
  followUp: FollowUpOf<GroupFollowUp, 'shareStatesInitialized'>,
  results: readonly ShareStateResult[],
): void {
  const { groupId, partitions, altering } = followUp;
  const isDone = (_: SharePartitionRef, i: number): boolean =>
    results[i]!.errorCode === ErrorCode.NONE;
  const initialized = partitions.filter(isDone);
  const failed = partitions.filter((it, i) => !isDone(it, i));
  const refused = altering && {
    ...altering,
    response: withErrors(altering.response, followUp, results),
  };
  const asker = altering?.client ?? NO_TICKET;
  const ticket = broker.tickets.open(asker, { kind: 'shareStatesNoted', altering: refused });
  broker.groups.submit(groupId, { kind: 'shareInitialized', ticket, groupId, initialized, failed });
}

function withErrors(
  response: AlterShareGroupOffsetsResponse,
  { partitions }: FollowUpOf<GroupFollowUp, 'shareStatesInitialized'>,
  results: readonly ShareStateResult[],
): AlterShareGroupOffsetsResponse {
  const failureByKey: Map<string, ShareStateResult> = new Map();
  partitions.forEach(({ topicId, partition }, i) => {
    const result = results[i]!;
    if (result.errorCode !== ErrorCode.NONE) failureByKey.set(`${topicId}:${partition}`, result);
  });
  const responses = response.responses.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((it) => {
      const failure = failureByKey.get(`${topic.topicId}:${it.partitionIndex}`);
      if (failure === undefined) return it;
      const { errorCode, errorMessage } = failure;
      return { ...it, errorCode, errorMessage };
    }),
  }));
  return { ...response, responses };
}

export function onStatesRecorded(
  broker: GroupPorts,
  { altering }: FollowUpOf<GroupFollowUp, 'shareStatesNoted'>,
  { errorCode }: ShareRecordedReply,
): void {
  if (altering === null) return;
  const { client, response } = altering;
  // Fail the request if the group coordinator could not record the initialization, so that the client retries: a new
  // coordinator would initialize the partitions again.
  if (errorCode === ErrorCode.NONE) broker.reply(client, response);
  else broker.reply(client, { ...response, errorCode, responses: [] });
}

/** Returns the error of a state deletion. The state of a topic that no longer exists counts as deleted. */
export function deletionError({ errorCode }: ShareStateResult): ErrorCode {
  return errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? ErrorCode.NONE : errorCode;
}
