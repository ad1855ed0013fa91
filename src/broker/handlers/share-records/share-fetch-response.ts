/**
 * Builds the ShareFetch response: the records, the acquired ranges and their lock timeout, and the acknowledgement
 * results.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type ShareFetchResponse,
  type ShareFetchResponsePartitionData,
  writeShareFetchResponse,
} from '../../../protocol/generated/share-fetch.ts';
import { INITIAL_EPOCH } from '../../../protocol/session-epochs.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';
import type {
  ReadSharePartition,
  ShareFetchPlan,
} from '../../coordinators/share-partitions/share-fetch-plan.ts';
import {
  type ShareSessionPartition,
  takeUnreported,
} from '../../core/share-partition/share-sessions.ts';
import { endpointsFor, leaderOf } from './share-leader-hints.ts';
import type { ShareRecordPorts } from './share-record-ports.ts';

const NO_RECORDS: Buffer = Buffer.alloc(0);

export function respondToShareFetch(
  broker: ShareRecordPorts,
  { context, request, groupId, refused, acknowledged }: ShareFetchPlan,
  found: readonly ReadSharePartition[],
): void {
  const response = emptyShareResponse(ErrorCode.NONE);
  response.acquisitionLockTimeoutMs = broker.sharePartitions.settingsOf(groupId).lockMs;
  const byTopic = new Map<Uuid, Map<number, ShareFetchResponsePartitionData>>();
  const add = (topicId: Uuid, data: ShareFetchResponsePartitionData): void => {
    const partitions = byTopic.get(topicId) ?? new Map();
    const { partitionIndex, errorCode } = data;
    const currentLeader = leaderOf(broker, topicId, partitionIndex, errorCode as ErrorCode);
    byTopic.set(topicId, partitions.set(partitionIndex, { ...data, currentLeader }));
  };
  const results = [...found, ...refused];
  for (const { topicId, partition } of findUnreported(broker, request, results)) {
    add(topicId, refusedPartition(partition, ErrorCode.NONE));
  }
  for (const { topicId, data } of results) add(topicId, data);
  for (const { topicId, partitionIndex, outcome } of acknowledged) {
    if (byTopic.get(topicId)?.has(partitionIndex) !== true) {
      add(topicId, refusedPartition(partitionIndex, ErrorCode.NONE));
    }
    const data = byTopic.get(topicId)!.get(partitionIndex)!;
    data.acknowledgeErrorCode = outcome.errorCode;
    data.acknowledgeErrorMessage = outcome.errorMessage;
  }
  response.responses = [...byTopic].map(([topicId, partitions]) => ({
    topicId,
    partitions: [...partitions.values()],
  }));
  response.nodeEndpoints = endpointsFor(broker, context, response.responses);
  response.throttleTimeMs = throttle(broker, context.ticket, context.apiVersion, response);
  broker.reply(context.ticket, response);
}

/** Returns the partitions to list whether or not they have a result. A request that only renews locks reads none. */
function findUnreported(
  { sharePartitions }: ShareRecordPorts,
  { groupId, memberId, isRenewAck, shareSessionEpoch }: ShareFetchPlan['request'],
  results: readonly ReadSharePartition[],
): ShareSessionPartition[] {
  const session = sharePartitions.sessions.find(groupId!, memberId!);
  if (session === undefined || isRenewAck) return [];
  const failed = results
    .filter(({ data }) => data.errorCode !== ErrorCode.NONE)
    .map(({ topicId, data }) => ({ topicId, partition: data.partitionIndex }));
  // Kafka does not remember the errors of a session's first response.
  return takeUnreported(session, shareSessionEpoch === INITIAL_EPOCH ? [] : failed);
}

/** Records the response against the fetch quota, and returns the throttle time. */
function throttle(
  { connections, quotas }: ShareRecordPorts,
  ticket: number,
  apiVersion: number,
  response: ShareFetchResponse,
): number {
  const slot = quotas.countsFetches ? connections.findSlot(ticket) : undefined;
  if (slot === undefined) return 0;
  const writer = new WireWriter();
  writeShareFetchResponse(writer, response, apiVersion);
  return quotas.recordShareFetch(slot, writer.sizeBytes);
}

export function refusedPartition(
  partitionIndex: number,
  errorCode: ErrorCode,
  errorMessage: string | null = null,
): ShareFetchResponsePartitionData {
  return {
    partitionIndex,
    errorCode,
    errorMessage,
    acknowledgeErrorCode: ErrorCode.NONE,
    acknowledgeErrorMessage: null,
    currentLeader: { leaderId: 0, leaderEpoch: 0 },
    records: NO_RECORDS,
    acquiredRecords: [],
  };
}

/** Returns a response without partitions, which has the same fields for ShareFetch and ShareAcknowledge. */
export function emptyShareResponse(errorCode: ErrorCode): ShareFetchResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    errorMessage: null,
    acquisitionLockTimeoutMs: 0,
    responses: [],
    nodeEndpoints: [],
  };
}
