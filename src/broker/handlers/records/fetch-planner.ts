/** Turns a Fetch request into a plan: its fetch session, its partitions, and its size limits. */

import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { RACK_AWARE_SELECTOR } from '../../../protocol/config/config-value.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  FIRST_FETCH_WITH_BATCHES,
  FIRST_FETCH_WITH_REPLICA_STATE,
  FIRST_FETCH_WITH_TOPIC_IDS,
} from '../../../protocol/first-versions.ts';
import type { FetchRequest } from '../../../protocol/generated/fetch.ts';
import { FINAL_EPOCH, INITIAL_EPOCH } from '../../../protocol/session-epochs.ts';
import type { RequestContext, Requester } from '../../connections/request-context.ts';
import type { FetchItem, FetchPartition } from '../../replication/fetch-item.ts';
import type { FetchPlan } from '../../replication/fetch-plan.ts';
import { type FetchSession, INVALID_SESSION_ID } from '../../replication/fetch-session.ts';
import type { Partition } from '../../replication/partition.ts';
import { SessionPartitions } from '../../replication/session-partitions.ts';
import { READ_COMMITTED } from './isolation-level.ts';
import type { RecordPorts } from './record-ports.ts';

/**
 * The response size above which no further disk read starts, for a low-latency client: one that fetches again within
 * `LOW_LATENCY_MS` of its last response. A response of this size stays in the CPU cache between read and send, and the extra
 * round trips are cheap for such a client.
 */
const DISK_BYTES_MAX_LOW_LATENCY = 1024 * 1024;
const LOW_LATENCY_MS = 5;
const DISK_BYTES_MAX_HIGH_LATENCY = 8 * 1024 * 1024;
/** The same limit for file ranges, which are not read until the socket takes their bytes. */
const RANGES_BYTES_MAX = 8 * 1024 * 1024;

/** How often a fetch reads the idle partitions of its session too (`SessionPartitions`). */
const COMPLETE_PLAN_INTERVAL_MS = 500;

/** From this version on, a consumer sends its rack and can be redirected to a follower. */
const FIRST_VERSION_WITH_RACK_ID = 11;

/**
 * Resolves a request into a plan. Returns an error code if its session does not exist or is at another epoch (KIP-227).
 */
export function planFetch(
  broker: RecordPorts,
  context: RequestContext,
  request: FetchRequest,
): FetchPlan | ErrorCode {
  const { apiVersion } = context;
  const usesTopicIds = apiVersion >= FIRST_FETCH_WITH_TOPIC_IDS;
  const { sessionId, sessionEpoch } = request;
  const asked = withoutDuplicates(requestedPartitions(broker, request, usesTopicIds));
  let session: FetchSession | null = null;
  if (sessionEpoch === INITIAL_EPOCH || sessionEpoch === FINAL_EPOCH) {
    if (sessionId !== INVALID_SESSION_ID) broker.fetchSessions.remove(sessionId);
  } else {
    const found = broker.fetchSessions.findForFetch(
      sessionId,
      sessionEpoch,
      usesTopicIds,
      broker.nowMs,
    );
    if (typeof found === 'number') return found;
    session = found;
    updateSession(session, asked, request);
    if (session.partitions.size === 0) {
      broker.fetchSessions.remove(session.sessionId);
      session = null;
    }
  }
  const { requester } = context;
  const replicaId = replicaIdOf(context, request);
  const { items, completeItems } = selectItems(
    broker,
    context,
    replicaId,
    session?.partitions,
    asked,
  );
  const { quotas } = broker;
  const maxBytes = Math.min(
    request.maxBytes,
    broker.config.int('fetch.max.bytes'),
    quotas.isEnabled && replicaId < 0 ? quotas.fetchBytesMax(context) : Infinity,
  );
  const minBytes = Math.min(request.minBytes, maxBytes);
  return {
    items,
    completeItems,
    requester,
    apiVersion,
    listenerName: context.requester.listenerName,
    replicaId,
    replicaEpoch: request.replicaState.replicaEpoch,
    minBytes,
    maxBytes,
    fromDiskBytes: Math.max(minBytes, fromDiskBytesOf(broker, context)),
    asRangesBytes:
      apiVersion >= FIRST_FETCH_WITH_BATCHES && broker.connections.acceptsRanges(context.ticket)
        ? RANGES_BYTES_MAX
        : 0,
    isReadCommitted: request.isolationLevel === READ_COMMITTED,
    readsFollowers: replicaId < 0 && apiVersion >= FIRST_VERSION_WITH_RACK_ID,
    rackId: replicaId < 0 && selectsPreferredReadReplica(broker, request) ? request.rackId : '',
    session,
    nextSessionEpoch: session === null ? 0 : session.nextSessionEpoch,
    wantsSession: session === null && sessionEpoch === INITIAL_EPOCH,
  };
}

/** Returns the partitions to read: those of the request, or those of its session, without the idle ones if possible. */
function selectItems(
  broker: RecordPorts,
  context: RequestContext,
  replicaId: number,
  partitions: SessionPartitions | undefined,
  asked: readonly FetchPartition[],
): Pick<FetchPlan, 'items' | 'completeItems'> {
  if (partitions?.isLarge !== true) {
    return {
      items: itemsOf(broker, context, replicaId, partitions?.values() ?? asked),
      completeItems: null,
    };
  }
  const { config, nowMs } = broker;
  // An idle follower counts as caught up only as of the last complete plan.
  const ageMsMax = Math.min(COMPLETE_PLAN_INTERVAL_MS, config.long('replica.lag.time.max.ms') / 10);
  const completeItems = partitions.findCompleteItems(nowMs, ageMsMax);
  if (completeItems !== null) {
    partitions.ticket = context.ticket;
    return {
      items: itemsOf(broker, context, replicaId, partitions.activeInOrder()),
      completeItems,
    };
  }
  const items = itemsOf(broker, context, replicaId, partitions.values());
  partitions.onCompletePlan(items, nowMs);
  return { items, completeItems };
}

/** Adds the partitions of its session that have become active meanwhile to the plan of a parked fetch. */
export function updatePlan(broker: RecordPorts, plan: FetchPlan): void {
  const { session } = plan;
  if (plan.completeItems === null || session?.nextSessionEpoch !== plan.nextSessionEpoch) return;
  // The items are not resolved again: the error of a partition that was deleted meanwhile ends the wait.
  const items = session.partitions.activeInOrder().map(({ item }) => item!);
  if (broker.access.isEnabled) denyItems(broker, plan.requester, plan.replicaId, items);
  plan.items = items;
}

function itemsOf(
  broker: RecordPorts,
  { requester, apiVersion }: RequestContext,
  replicaId: number,
  partitions: Iterable<FetchPartition>,
): FetchItem[] {
  const items: FetchItem[] = [];
  const usesTopicIds = apiVersion >= FIRST_FETCH_WITH_TOPIC_IDS;
  for (const it of partitions) items.push(itemOf(broker, it, usesTopicIds));
  if (broker.access.isEnabled) denyItems(broker, requester, replicaId, items);
  return items;
}

function selectsPreferredReadReplica({ config }: RecordPorts, { rackId }: FetchRequest): boolean {
  return rackId !== '' && config.nullableString('replica.selector.class') === RACK_AWARE_SELECTOR;
}

/**
 * Returns the response size above which no further disk read starts. A high-latency client gets a larger limit, so that
 * it needs fewer round trips.
 */
function fromDiskBytesOf(broker: RecordPorts, context: RequestContext): number {
  const connection = broker.connections.find(context.requester.connectionId);
  const isNear = connection !== undefined && broker.nowMs - connection.sentAtMs < LOW_LATENCY_MS;
  return isNear ? DISK_BYTES_MAX_LOW_LATENCY : DISK_BYTES_MAX_HIGH_LATENCY;
}

/** Returns the broker id of a fetching follower, or a negative value for a consumer. */
export function replicaIdOf({ apiVersion }: RequestContext, request: FetchRequest): number {
  return apiVersion >= FIRST_FETCH_WITH_REPLICA_STATE
    ? request.replicaState.replicaId
    : request.replicaId;
}

function requestedPartitions(
  broker: RecordPorts,
  request: FetchRequest,
  usesTopicIds: boolean,
): FetchPartition[] {
  const asked: FetchPartition[] = [];
  for (const topic of request.topics) {
    const name = usesTopicIds
      ? (broker.partitions.findTopicName(topic.topicId) ?? '')
      : topic.topic;
    for (const it of topic.partitions) {
      asked.push({
        topic: name,
        topicId: usesTopicIds ? topic.topicId : ZERO_UUID,
        partitionIndex: it.partition,
        fetchOffset: it.fetchOffset,
        currentLeaderEpoch: it.currentLeaderEpoch,
        lastFetchedEpoch: it.lastFetchedEpoch,
        logStartOffset: it.logStartOffset,
        partitionMaxBytes: it.partitionMaxBytes,
        answeredHighWatermark: -1,
        answeredLogStartOffset: -1,
        item: null,
        rank: 0,
        visitedAtCount: 0,
      });
    }
  }
  return asked;
}

/** A partition that is listed twice keeps its first position and its last entry. Sorted requests take a fast path. */
function withoutDuplicates(asked: FetchPartition[]): FetchPartition[] {
  let isOrdered = true;
  for (let i = 1; i < asked.length && isOrdered; i++) {
    const [before, it] = [asked[i - 1]!, asked[i]!];
    isOrdered =
      before.topic === it.topic &&
      before.topicId === it.topicId &&
      before.partitionIndex < it.partitionIndex;
  }
  if (isOrdered) return asked;
  const partitions = new SessionPartitions();
  for (const partition of asked) partitions.add(partition);
  if (partitions.size === asked.length) return asked;
  return [...new Set(asked.map((it) => partitions.find(it.topic, it.topicId, it.partitionIndex)!))];
}

function updateSession(
  session: FetchSession,
  asked: readonly FetchPartition[],
  request: FetchRequest,
): void {
  for (const it of asked) {
    const known = session.partitions.find(it.topic, it.topicId, it.partitionIndex);
    if (known === undefined) {
      session.partitions.add(it);
      continue;
    }
    known.fetchOffset = it.fetchOffset;
    known.currentLeaderEpoch = it.currentLeaderEpoch;
    known.lastFetchedEpoch = it.lastFetchedEpoch;
    known.logStartOffset = it.logStartOffset;
    known.partitionMaxBytes = it.partitionMaxBytes;
    known.item = null;
    session.partitions.activate(known);
  }
  for (const topic of request.forgottenTopicsData) {
    const topicId: Uuid = session.usesTopicIds ? topic.topicId : ZERO_UUID;
    for (const index of topic.partitions) {
      session.partitions.remove(topic.topic, topicId, index);
    }
  }
}

/**
 * Returns the `FetchItem` for a requested partition, resolving it if needed. The item is cached in the fetch session
 * until the client changes its entry or the partition is deleted.
 */
function itemOf(broker: RecordPorts, asked: FetchPartition, usesTopicIds: boolean): FetchItem {
  const { item } = asked;
  if (item !== null && item.partition !== null && !item.partition.isDeleted) return item;
  if (usesTopicIds) asked.topic = broker.partitions.findTopicName(asked.topicId) ?? asked.topic;
  asked.item = resolve(broker, asked, usesTopicIds);
  return asked.item;
}

/**
 * Replaces each unauthorized partition in `items` with a TOPIC_AUTHORIZATION_FAILED entry. The partitions stay in the
 * fetch session, because ACLs can change.
 */
function denyItems(
  broker: RecordPorts,
  requester: Requester,
  replicaId: number,
  items: FetchItem[],
): void {
  const { CLUSTER_ACTION, READ } = AclOperation;
  const isReplica = replicaId >= 0;
  if (isReplica && broker.access.isAllowedOnCluster(requester, CLUSTER_ACTION)) return;
  const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  // The partitions of a topic are usually adjacent, so each topic is authorized once.
  let topic: string | null = null;
  let isAllowed = false;
  items.forEach((item, i) => {
    // A consumer gets UNKNOWN_TOPIC_ID for an unknown id, not an authorization error.
    if (!isReplica && item.errorCode === ErrorCode.UNKNOWN_TOPIC_ID) return;
    if (!isReplica && item.asked.topic !== topic) {
      topic = item.asked.topic;
      isAllowed = broker.access.isAllowedOnTopic(requester, READ, topic);
    }
    if (!isAllowed) items[i] = { ...item, partition: null, errorCode };
  });
}

function resolve(broker: RecordPorts, asked: FetchPartition, usesTopicIds: boolean): FetchItem {
  const partition = broker.partitions.find(asked.topic, asked.partitionIndex);
  const errorCode = checkResolved(asked, partition, usesTopicIds);
  return {
    asked,
    fetchOffset: asked.fetchOffset,
    currentLeaderEpoch: asked.currentLeaderEpoch,
    lastFetchedEpoch: asked.lastFetchedEpoch,
    partitionMaxBytes: asked.partitionMaxBytes,
    partition: errorCode === ErrorCode.NONE ? (partition ?? null) : null,
    errorCode,
    notedBy: null,
    progress: null,
    notedVersion: -1,
  };
}

function checkResolved(
  asked: FetchPartition,
  partition: Partition | undefined,
  usesTopicIds: boolean,
): ErrorCode {
  if (usesTopicIds && asked.topic === '') return ErrorCode.UNKNOWN_TOPIC_ID;
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  // If the topic ids differ, the fetch session refers to a deleted topic whose name has been reused.
  const isAnother = usesTopicIds && partition.topicId !== asked.topicId;
  return isAnother ? ErrorCode.INCONSISTENT_TOPIC_ID : ErrorCode.NONE;
}
