/**
 * The group coordinator's part of AlterShareGroupOffsets and DeleteShareGroupOffsets. The offsets themselves are stored
 * by the share coordinator, so the caller passes the resulting changes on to it.
 */

import { type Uuid, ZERO_UUID } from '../../../../base/uuid.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  AlterShareGroupOffsetsResponseTopic as AlteredTopic,
  AlterShareGroupOffsetsResponse,
} from '../../../../protocol/generated/alter-share-group-offsets.ts';
import type {
  DeleteShareGroupOffsetsResponseTopic as DeletedTopic,
  DeleteShareGroupOffsetsResponse,
} from '../../../../protocol/generated/delete-share-group-offsets.ts';
import { hasGroup } from '../group-kinds.ts';
import type { Decision } from '../group-state.ts';
import { emptyTargetRecord } from '../modern/modern-epochs.ts';
import { groupNotFound, type Refusal, refusal } from '../modern/refusal.ts';
import { isExactOffset } from '../offsets.ts';
import type {
  ShareAlterOffsetsCommand,
  ShareDeleteOffsetsCommand,
  ShareDeletionReply,
  ShareInitReply,
  SharePartitionInit,
} from './share-command.ts';
import { bumpShareEpoch } from './share-epochs.ts';
import { startDeleting, startInitializing } from './share-states.ts';
import { emitShare, openShareWorkingState } from './share-working-state.ts';

const INEXACT_OFFSET = {
  errorCode: ErrorCode.INVALID_COMMIT_OFFSET_SIZE,
  errorMessage: 'The start offset must be less than 2^53.',
};
const UNKNOWN_PARTITION = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: 'This server does not host this topic-partition.',
};

export function shareOffsetsError(
  errorCode: ErrorCode,
  errorMessage: string | null,
): AlterShareGroupOffsetsResponse & DeleteShareGroupOffsetsResponse {
  return { throttleTimeMs: 0, errorCode, errorMessage, responses: [] };
}

/** Handles AlterShareGroupOffsets, and creates the group if it does not exist. */
export function alterShareOffsets(d: Decision, command: ShareAlterOffsetsCommand): void {
  const { groupId, ticket } = command;
  const refused = findNotAlterable(d, groupId, true);
  if (refused !== null) {
    const response = shareOffsetsError(refused.errorCode, refused.message);
    const reply: ShareInitReply<object> = { response, stateEpoch: 0, toInitialize: [] };
    d.out.replies.push({ ticket, response: reply });
    return;
  }
  const work = openShareWorkingState(d, groupId);
  const toInitialize: SharePartitionInit[] = [];
  const topics: Map<Uuid, { topicName: string; partitions: number[] }> = new Map();
  const responses = command.topics.map(({ topicName, partitions }): AlteredTopic => {
    const topic = d.soft.cluster.findTopicByName(topicName);
    const topicId = topic?.topicId ?? ZERO_UUID;
    const results = partitions.map(({ partitionIndex, startOffset }) => {
      const isKnown = partitionIndex >= 0 && partitionIndex < (topic?.partitionCount ?? 0);
      if (!isKnown) return { partitionIndex, ...UNKNOWN_PARTITION };
      if (!isExactOffset(startOffset)) return { partitionIndex, ...INEXACT_OFFSET };
      toInitialize.push({ topicId, partition: partitionIndex, startOffset });
      const entry = topics.get(topicId) ?? { topicName, partitions: [] };
      entry.partitions.push(partitionIndex);
      topics.set(topicId, entry);
      return { partitionIndex, errorCode: ErrorCode.NONE, errorMessage: null };
    });
    return { topicName, topicId, partitions: results };
  });
  if (topics.size > 0) {
    // The new epoch becomes the state epoch, which fences writes that are based on the former offsets (KAFKA-20910).
    bumpShareEpoch(work, work.group.metadataHash);
    emitShare(work, emptyTargetRecord('share', groupId, work.group.groupEpoch));
    startInitializing(work, topics);
  }
  const response = { ...shareOffsetsError(ErrorCode.NONE, null), responses };
  const { groupEpoch: stateEpoch } = work.group;
  const reply: ShareInitReply<AlterShareGroupOffsetsResponse> = {
    response,
    stateEpoch,
    toInitialize,
  };
  d.out.replies.push({ ticket, response: reply });
}

/**
 * Handles DeleteShareGroupOffsets. The response lists only the topics that have no share state. The caller adds the
 * other topics after the share coordinator has deleted their state.
 */
export function deleteShareOffsets(d: Decision, command: ShareDeleteOffsetsCommand): void {
  const { groupId, topicNames, ticket } = command;
  const refused = findNotAlterable(d, groupId, false);
  if (refused !== null) {
    const response = shareOffsetsError(refused.errorCode, refused.message);
    const reply: ShareDeletionReply<object> = { response, toDelete: [] };
    d.out.replies.push({ ticket, response: reply });
    return;
  }
  const work = openShareWorkingState(d, groupId);
  const { initialized, deleting } = work.group.states;
  const topicIds: Uuid[] = [];
  const responses: DeletedTopic[] = [];
  for (const topicName of new Set(topicNames)) {
    const topicId = d.soft.cluster.findTopicByName(topicName)?.topicId;
    if (topicId === undefined) {
      responses.push({ topicName, topicId: ZERO_UUID, ...UNKNOWN_PARTITION });
    } else if (initialized.has(topicId) || deleting.has(topicId)) {
      topicIds.push(topicId);
    } else {
      const errorMessage = 'There is no offset information to delete.';
      responses.push({ topicName, topicId: ZERO_UUID, ...UNKNOWN_PARTITION, errorMessage });
    }
  }
  const response = { ...shareOffsetsError(ErrorCode.NONE, null), responses };
  const toDelete = startDeleting(work, topicIds);
  const reply: ShareDeletionReply<DeleteShareGroupOffsetsResponse> = { response, toDelete };
  d.out.replies.push({ ticket, response: reply });
}

function findNotAlterable(d: Decision, groupId: string, mayBeNew: boolean): Refusal | null {
  const group = d.hard.shareGroupById.get(groupId);
  if (group === undefined) {
    return mayBeNew && !hasGroup(d, groupId) ? null : groupNotFound(d, 'share', groupId);
  }
  if (group.memberById.size === 0) return null;
  return refusal(ErrorCode.NON_EMPTY_GROUP, 'The group is not empty.');
}
