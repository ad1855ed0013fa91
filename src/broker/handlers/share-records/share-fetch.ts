/**
 * ShareFetch (KIP-932) applies a member's acknowledgements, then acquires new records for it. The share session tracks
 * which partitions the member reads.
 */

import { AcknowledgeType } from '../../../protocol/acknowledge-type.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ShareFetchRequest } from '../../../protocol/generated/share-fetch.ts';
import { FINAL_EPOCH, INITIAL_EPOCH } from '../../../protocol/session-epochs.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import {
  type AcknowledgedPartition,
  type AcknowledgeOutcome,
  NOTHING_RELEASED,
  type ShareFetchPlan,
} from '../../coordinators/share-partitions/share-fetch-plan.ts';
import type { OffsetRange } from '../../core/share-partition/deliveries.ts';
import {
  read,
  type ShareSession,
  type ShareSessionPartition,
} from '../../core/share-partition/share-sessions.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import type { Partition } from '../../replication/partition.ts';
import {
  acknowledgeAll,
  collectAcknowledgeResults,
  findReadable,
  findRequestError,
} from './acknowledgements.ts';
import { emptyShareResponse, refusedPartition } from './share-fetch-response.ts';
import type {
  PartitionAcknowledgement,
  ShareRecordFollowUp,
  ShareRecordPorts,
} from './share-record-ports.ts';

type FetchFollowUp = FollowUpOf<ShareRecordFollowUp, 'shareFetchAcknowledged'>;

export function handleShareFetch(
  broker: ShareRecordPorts,
  context: RequestContext,
  request: ShareFetchRequest,
): void {
  const errorCode = findRequestError(broker, context, request) || findRenewalError(request);
  const session = errorCode === ErrorCode.NONE ? openSession(broker, context, request) : errorCode;
  if (session === ErrorCode.SHARE_SESSION_LIMIT_REACHED) {
    // Delay the SHARE_SESSION_LIMIT_REACHED response by `maxWaitMs`, because the client would retry immediately.
    const partitions: readonly Partition[] = [];
    park(broker, context, request, partitions, {
      refusal: session,
      refused: [],
      acknowledged: [],
      released: NOTHING_RELEASED,
    });
    return;
  }
  if (typeof session === 'number') {
    broker.reply(context.ticket, emptyShareResponse(session));
    return;
  }
  const followUpOf = (partitions: readonly PartitionAcknowledgement[]): FetchFollowUp => {
    return { kind: 'shareFetchAcknowledged', context, request, partitions };
  };
  if (hasAcknowledgements(request)) acknowledgeAll(broker, context, request, followUpOf);
  else fetchForMember(broker, followUpOf([]), []);
}

/** Starts the fetch, after the request's acknowledgements have been persisted or rejected. */
export function fetchForMember(
  broker: ShareRecordPorts,
  { context, request, partitions: pending }: FetchFollowUp,
  answers: readonly AcknowledgeOutcome[],
): void {
  const { sessions } = broker.sharePartitions;
  const session = sessions.find(request.groupId!, request.memberId!);
  // Acquire no records if the client has disconnected, because they would never be delivered.
  if (broker.connections.findSlot(context.ticket) === undefined) return;
  if (session === undefined) {
    broker.reply(context.ticket, emptyShareResponse(ErrorCode.SHARE_SESSION_NOT_FOUND));
    return;
  }
  const acknowledged = collectAcknowledgeResults(pending, answers);
  const partitions: Partition[] = [];
  const refused: ShareFetchPlan['refused'][number][] = [];
  const isFinal = request.shareSessionEpoch === FINAL_EPOCH;
  for (const { topicId, partition, wasKnown } of isFinal || request.isRenewAck
    ? []
    : rotatePartitions(session)) {
    const found = findReadable(broker, context, topicId, partition);
    if (typeof found !== 'number') partitions.push(found);
    else {
      const isDeleted = found === ErrorCode.UNKNOWN_TOPIC_ID && wasKnown === true;
      const errorCode = isDeleted ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : found;
      refused.push({ topicId, data: refusedPartition(partition, errorCode) });
    }
  }
  if (isFinal) broker.sharePartitions.endSession(session);
  const fetch = park(broker, context, request, partitions, {
    refusal: null,
    refused,
    acknowledged,
    released: findReleased(request, acknowledged, partitions),
  });
  broker.sharePartitions.waiting.wakeOne(fetch);
}

/**
 * Returns the acknowledged ranges that contain released records. Kafka fetches while it still persists their release, so a
 * consumer gets newer records before the retry. `acknowledged` is in the order of the request.
 */
function findReleased(
  { topics }: ShareFetchRequest,
  acknowledged: readonly AcknowledgedPartition[],
  readable: readonly Partition[],
): ShareFetchPlan['released'] {
  const requested = topics.flatMap(({ partitions }) => partitions);
  const released: Map<Partition, readonly OffsetRange[]> = new Map();
  let readableByKey: ReadonlyMap<string, Partition> | undefined;
  acknowledged.forEach(({ topicId, partitionIndex, outcome }, i) => {
    const ranges = requested[i]!.acknowledgementBatches.filter(({ acknowledgeTypes }) =>
      acknowledgeTypes.includes(AcknowledgeType.RELEASE),
    );
    if (ranges.length === 0 || outcome.errorCode !== ErrorCode.NONE) return;
    readableByKey ??= new Map(readable.map((it) => [`${it.topicId}:${it.partitionIndex}`, it]));
    const partition = readableByKey.get(`${topicId}:${partitionIndex}`);
    if (partition !== undefined) released.set(partition, ranges);
  });
  return released;
}

function park(
  { sharePartitions, nowMs }: ShareRecordPorts,
  context: RequestContext,
  request: ShareFetchRequest,
  partitions: readonly Partition[],
  known: Pick<ShareFetchPlan, 'refusal' | 'refused' | 'acknowledged' | 'released'>,
): ShareFetchPlan {
  const deadlineMs = nowMs + Math.max(0, request.maxWaitMs);
  const groupId = request.groupId!;
  const fetch = { context, request, groupId, partitions, deadlineMs, isReading: false, ...known };
  sharePartitions.waiting.park(fetch);
  return fetch;
}

/**
 * Returns INVALID_REQUEST if a ShareFetch both renews locks and asks for records, because the fetch could take longer
 * than the renewed lock lasts. Otherwise returns NONE.
 */
function findRenewalError(request: ShareFetchRequest): ErrorCode {
  const { isRenewAck, maxBytes, minBytes, maxRecords, maxWaitMs } = request;
  const isNothing = maxBytes === 0 && minBytes === 0 && maxRecords === 0 && maxWaitMs === 0;
  return isRenewAck && !isNothing ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
}

function openSession(
  { sharePartitions, config, image }: ShareRecordPorts,
  { requester }: RequestContext,
  request: ShareFetchRequest,
): ShareSession | ErrorCode {
  const { shareSessionEpoch: epoch } = request;
  const groupId = request.groupId!;
  const memberId = request.memberId!;
  const { sessions } = sharePartitions;
  const added = request.topics.flatMap(({ topicId, partitions }) => {
    const wasKnown = image.topicsById.has(topicId);
    return partitions.map(({ partitionIndex }) => ({
      topicId,
      partition: partitionIndex,
      wasKnown,
    }));
  });
  if (epoch === INITIAL_EPOCH) {
    if (hasAcknowledgements(request)) return ErrorCode.INVALID_REQUEST;
    const sessionsMax = config.int('group.share.max.share.sessions');
    return sessions.open(groupId, memberId, requester.connectionId, added, sessionsMax);
  }
  const session = sessions.advanceEpoch(groupId, memberId, epoch);
  if (typeof session === 'number' || epoch === FINAL_EPOCH) return session;
  const forgotten = request.forgottenTopicsData.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, partition })),
  );
  read(session, added, forgotten);
  return session;
}

function hasAcknowledgements({ topics }: ShareFetchRequest): boolean {
  return topics.some(({ partitions }) =>
    partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.length > 0),
  );
}

/**
 * Returns the share session's partitions, rotated by the session epoch so that each request starts with a different
 * partition (PartitionRotateStrategy).
 */
function rotatePartitions({ partitions, epoch }: ShareSession): readonly ShareSessionPartition[] {
  const all = [...partitions.values()];
  const first = all.length === 0 ? 0 : epoch % all.length;
  return [...all.slice(first), ...all.slice(0, first)];
}
