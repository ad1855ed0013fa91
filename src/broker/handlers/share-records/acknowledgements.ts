/** Handles the acknowledgements in a ShareFetch or ShareAcknowledge request (KafkaApis.handleAcknowledgements). */
import type { Uuid } from '../../../base/uuid.ts';
import { AcknowledgeType } from '../../../protocol/acknowledge-type.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type {
  AcknowledgedPartition,
  AcknowledgeOutcome,
} from '../../coordinators/share-partitions/share-fetch-plan.ts';
import { SHARE_MEMBER_ID_CHARS_MAX } from '../../core/group/share/share-command.ts';
import { hasShareGroups } from '../../core/metadata/image.ts';
import type { AcknowledgementBatch } from '../../core/share-partition/acknowledge.ts';
import type { Partition } from '../../replication/partition.ts';
import type {
  PartitionAcknowledgement,
  ShareRecordFollowUp,
  ShareRecordPorts,
} from './share-record-ports.ts';

/** The first version in which a member can renew its acquisition locks (KIP-1222). */
const FIRST_VERSION_WITH_RENEWAL = 2;

type Topic = {
  readonly topicId: Uuid;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly acknowledgementBatches: readonly AcknowledgementBatch[];
  }[];
};

type ValidatedAcknowledgement = PartitionAcknowledgement & {
  readonly partition: Partition | null;
  readonly batches: readonly AcknowledgementBatch[];
};

/**
 * Returns the request-level error of a ShareFetch or ShareAcknowledge, or NONE. The request fails if share groups are
 * disabled, the group is unauthorized, or the group id or member id is invalid.
 */
export function findRequestError(
  broker: ShareRecordPorts,
  { requester }: RequestContext,
  { groupId, memberId }: { readonly groupId: string | null; readonly memberId: string | null },
): ErrorCode {
  if (!hasShareGroups(broker.image)) return ErrorCode.UNSUPPORTED_VERSION;
  if (groupId === null) return ErrorCode.INVALID_REQUEST;
  if (!broker.access.isAllowedOnGroup(requester, AclOperation.READ, groupId)) {
    return ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }
  const isNamed =
    memberId !== null && memberId !== '' && memberId.length <= SHARE_MEMBER_ID_CHARS_MAX;
  return isNamed ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST;
}

/**
 * Validates each partition's acknowledgements. A partition whose acknowledgements are invalid or empty gets its final
 * `outcome` here. For the others `outcome` is null, and the caller must submit them.
 */
function validateAcknowledgements(
  broker: ShareRecordPorts,
  context: RequestContext,
  topics: readonly Topic[],
  isRenewAck: boolean,
): ValidatedAcknowledgement[] {
  return topics.flatMap(({ topicId, partitions }) =>
    partitions.map(({ partitionIndex, acknowledgementBatches: batches }) => {
      const found = findReadable(broker, context, topicId, partitionIndex);
      const typeMax =
        context.apiVersion >= FIRST_VERSION_WITH_RENEWAL
          ? AcknowledgeType.RENEW
          : AcknowledgeType.REJECT;
      let errorCode: ErrorCode = typeof found === 'number' ? found : ErrorCode.NONE;
      if (errorCode !== ErrorCode.UNKNOWN_TOPIC_ID && !areValid(batches, typeMax, isRenewAck))
        errorCode = ErrorCode.INVALID_REQUEST;
      const isAsked = errorCode === ErrorCode.NONE && batches.length > 0;
      return {
        topicId,
        partitionIndex,
        outcome: isAsked ? null : { errorCode, errorMessage: null },
        partition: typeof found === 'number' ? null : found,
        batches,
      };
    }),
  );
}

type AcknowledgingRequest = {
  readonly groupId: string | null;
  readonly memberId: string | null;
  readonly isRenewAck: boolean;
  readonly topics: readonly Topic[];
};

/**
 * Validates a request's acknowledgements and submits them to the share partitions. `followUpOf` builds the step that
 * runs once all results have arrived; that step passes them to `collectAcknowledgeResults`.
 */
export function acknowledgeAll(
  broker: ShareRecordPorts,
  context: RequestContext,
  { groupId, memberId, isRenewAck, topics }: AcknowledgingRequest,
  followUpOf: (partitions: readonly PartitionAcknowledgement[]) => ShareRecordFollowUp,
): void {
  const validated = validateAcknowledgements(broker, context, topics, isRenewAck);
  const partitions = validated.map(({ topicId, partitionIndex, outcome }) => {
    return { topicId, partitionIndex, outcome };
  });
  const asked = validated.filter(({ outcome }) => outcome === null);
  const tickets = broker.tickets.openAll(asked.length, context.ticket, followUpOf(partitions));
  asked.forEach(({ partition, batches }, i) => {
    broker.sharePartitions.acknowledge(tickets[i]!, groupId!, memberId!, partition!, batches);
  });
}

/**
 * Returns the acknowledgement result of every partition. Partitions whose `outcome` is still null take theirs from
 * `answers`, which are in submission order.
 */
export function collectAcknowledgeResults(
  partitions: readonly PartitionAcknowledgement[],
  answers: readonly AcknowledgeOutcome[],
): readonly AcknowledgedPartition[] {
  let at = 0;
  return partitions.map((one) => ({ ...one, outcome: one.outcome ?? answers[at++]! }));
}

/** Returns the partition if it exists and the client may read it, or else an error code. */
export function findReadable(
  broker: ShareRecordPorts,
  { requester }: RequestContext,
  topicId: Uuid,
  partitionIndex: number,
): Partition | ErrorCode {
  const topic = broker.image.topicsById.get(topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  if (!broker.access.isAllowedOnTopic(requester, AclOperation.READ, topic.name)) {
    return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }
  const partition = broker.partitions.find(topic.name, partitionIndex);
  return partition ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

function areValid(
  batches: readonly AcknowledgementBatch[],
  typeMax: number,
  isRenewAck: boolean,
): boolean {
  let endOffset = -1;
  return batches.every(({ firstOffset, lastOffset, acknowledgeTypes: types }) => {
    const isInOrder = firstOffset <= lastOffset && firstOffset > endOffset;
    endOffset = lastOffset;
    const isWhole = types.length === 1 || types.length === lastOffset - firstOffset + 1;
    return (
      isInOrder &&
      isWhole &&
      types.every((type) => type >= 0 && type <= typeMax) &&
      (isRenewAck || !types.includes(AcknowledgeType.RENEW))
    );
  });
}
