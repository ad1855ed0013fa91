/**
 * Builds the Fetch response: which partitions it includes, and what the fetch session remembers of it (KIP-227). A
 * consumer over its quota gets an empty response (KIP-219), which leaves the session's partitions unchanged.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { FIRST_FETCH_WITH_TOPIC_IDS } from '../../../protocol/first-versions.ts';
import type {
  FetchRequest,
  FetchResponse,
  FetchResponsePartitionData,
} from '../../../protocol/generated/fetch.ts';
import { writeFetchResponse } from '../../../protocol/generated/fetch.ts';
import { isKafka3 } from '../../../protocol/kafka-release.ts';
import { recordsSizeBytes, WireWriter } from '../../../protocol/wire-writer.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import {
  type CompactionFacts,
  encodeCompactionFacts,
  statedSupersedingEnd,
} from '../../core/replica/compaction-facts.ts';
import { nodeEndpoints } from '../../node/metadata-view.ts';
import type { FetchPartition } from '../../replication/fetch-item.ts';
import type { FetchPlan } from '../../replication/fetch-plan.ts';
import { INVALID_SESSION_ID } from '../../replication/fetch-session.ts';
import type { SessionPartitions } from '../../replication/session-partitions.ts';
import type { FetchAllowance } from './fetch-memory.ts';
import { failedBeforeRead, NO_RECORDS } from './fetch-partition-errors.ts';
import type { RecordPorts } from './record-ports.ts';

const { KAFKA_STORAGE_ERROR } = ErrorCode;
/**
 * The first Fetch version that may get KAFKA_STORAGE_ERROR. Older clients treat it as fatal, so they get
 * NOT_LEADER_OR_FOLLOWER and look up the new leader.
 */
const FIRST_WITH_STORAGE_ERROR = 6;
const FIRST_WITH_ZSTD = 10;

/** The result of reading all partitions of a Fetch request (`readPlan`). */
export type PlanRead = {
  /** The results in plan order. Null for a partition that an incremental response omits. */
  readonly partitions: (FetchResponsePartitionData | null)[];
  readonly pendingReadIds: number[];
  /** The total size of the records read. */
  sizeBytes: number;
  /**
   * The byte count that is compared with `fetch.min.bytes`. A partition with more data than its size limit counts as
   * the full limit, because Apache Kafka fills the limit exactly, with a partial batch. If only the returned bytes
   * counted, a consumer whose `fetch.min.bytes` is close to its size limits would always wait.
   */
  readableBytes: number;
  /** The number of partitions with an error. */
  failedCount: number;
  /**
   * Whether a partition has a log error, a diverging epoch or a preferred replica, which requires an immediate
   * response.
   */
  mustRespond: boolean;
  /** Whether a partition's records are in the remote tier, and not in memory yet. */
  waitsForTier: boolean;
  /** Whether an old fetch has paused in a long run of transaction markers. The result must not be sent. */
  isUnfinished: boolean;
  /**
   * Whether the fetcher is a consumer that has received everything up to the log end offset of every partition. It is
   * always false for a follower.
   */
  isAtEnd: boolean;
  readonly isReplicaCurrent: boolean;
  /** Null unless the memory for responses is scarce. */
  readonly allowance: FetchAllowance | null;
};

type PartitionResponses = PlanRead['partitions'];

/** Responds to a Fetch. A consumer over its quota gets an empty response with the throttle time. */
export function respondToFetch(
  broker: RecordPorts,
  ticket: number,
  plan: FetchPlan,
  read: PlanRead,
): void {
  const answers = read.partitions;
  const response = respond(broker, plan, answers);
  if (broker.quotas.isEnabled && plan.replicaId < 0) {
    const throttleTimeMs = throttleConsumer(broker, ticket, plan.apiVersion, response);
    if (throttleTimeMs > 0) {
      broker.reply(ticket, { ...emptyReply(plan), throttleTimeMs });
      return;
    }
  }
  if (response.errorCode === ErrorCode.NONE) {
    noteInSession(broker, plan, answers, response);
    count(broker, ticket, plan, read);
    if (plan.replicaId < 0 && read.sizeBytes > 0) noteDelivered(broker, ticket, plan, answers);
    if (plan.replicaId >= 0 && read.sizeBytes > 0) addCompactionFacts(plan, answers, response);
    if (plan.replicaId >= 0 && broker.quotas.asLeader.isEnabled)
      noteReplicated(broker, plan, answers);
  }
  broker.reply(ticket, response);
}

/** Tells a follower whether the offsets that its records skip can have held tombstones or markers. */
function addCompactionFacts(
  { items }: FetchPlan,
  answers: PartitionResponses,
  response: FetchResponse,
): void {
  const entries: CompactionFacts[] = [];
  for (let i = 0; i < answers.length; i++) {
    if ((answers[i]?.records ?? NO_RECORDS) === NO_RECORDS) continue;
    const { partition, fetchOffset } = items[i]!;
    const log = partition?.log;
    if (!log || log.compaction === 'never') continue;
    const removedEndOffset = log.missing.tombstones.endOffset;
    const sizeBytes = fetchOffset < removedEndOffset ? log.sizeBytes : -1;
    entries.push({
      topicId: log.topicId,
      partitionIndex: log.partition,
      removedEndOffset,
      sizeBytes,
      supersedingEndOffset: statedSupersedingEnd(log),
    });
  }
  if (entries.length > 0) response.extension = encodeCompactionFacts(entries);
}

function noteDelivered(
  { connections, redeliveries, clientWatch, nowMs }: RecordPorts,
  ticket: number,
  { items }: FetchPlan,
  answers: PartitionResponses,
): void {
  const slot = connections.findSlot(ticket);
  const requester = slot && connections.find(slot.connectionId)?.requester;
  if (requester === undefined) return;
  for (let i = 0; i < answers.length; i++) {
    const { partition, fetchOffset } = items[i]!;
    const records = answers[i]?.records ?? NO_RECORDS;
    if (partition === null || records === NO_RECORDS) continue;
    redeliveries.note(partition, fetchOffset, requester, nowMs);
    clientWatch?.onDelivery(requester.connectionId, partition, fetchOffset);
  }
}

function noteReplicated(
  { quotas, nowMs }: RecordPorts,
  plan: FetchPlan,
  answers: PartitionResponses,
): void {
  for (let i = 0; i < answers.length; i++) {
    const { partition } = plan.items[i]!;
    const records = answers[i]?.records;
    if (partition === null || records === null || records === undefined) continue;
    if (records !== NO_RECORDS) quotas.asLeader.record(partition, recordsSizeBytes(records), nowMs);
  }
}

function count(
  { counters, connections, nowMs }: RecordPorts,
  ticket: number,
  { items, replicaId }: FetchPlan,
  { partitions: answers, sizeBytes, failedCount }: PlanRead,
): void {
  const isFollower = replicaId >= 0;
  counters.fetchedPartitions += items.length;
  counters.unreadablePartitions += failedCount;
  if (isFollower) counters.replicatedOutBytes += sizeBytes;
  else counters.fetchedBytes += sizeBytes;
  for (let i = 0; i < items.length; i++) {
    const traffic = items[i]!.partition?.traffic;
    if (traffic === undefined) continue;
    traffic.fetchedPartitions++;
    const answer = answers[i];
    if (answer === null || answer === undefined) continue;
    if (answer.errorCode !== ErrorCode.NONE) traffic.unreadablePartitions++;
    else if (!isFollower && answer.records !== null)
      traffic.fetchedBytes += recordsSizeBytes(answer.records);
  }
  const slot = connections.findSlot(ticket);
  if (slot !== undefined) counters.onFetchCompleted(isFollower, slot.takenAtMs, nowMs);
}

/** Responds with a session error: the fetch session does not exist or is at another epoch. */
export function rejectFetch(
  broker: RecordPorts,
  { ticket, apiVersion }: RequestContext,
  isFollower: boolean,
  errorCode: ErrorCode,
): void {
  const response = emptyFetchResponse(errorCode);
  if (broker.quotas.isEnabled && !isFollower) {
    response.throttleTimeMs = throttleConsumer(broker, ticket, apiVersion, response);
  }
  broker.reply(ticket, response);
}

/**
 * Builds the response to a Fetch that fails as a whole. Before version 13, clients expect the error on each partition
 * instead of the top level (FetchRequest.getErrorResponse).
 */
export function failedFetch(
  { apiVersion }: RequestContext,
  { sessionId, topics }: FetchRequest,
  errorCode: ErrorCode,
): FetchResponse {
  const responses = topics.map(({ topic, topicId, partitions }) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partition }) => failedBeforeRead(partition, errorCode)),
  }));
  return {
    ...emptyFetchResponse(errorCode),
    sessionId,
    responses: apiVersion < FIRST_FETCH_WITH_TOPIC_IDS ? responses : [],
  };
}

function throttleConsumer(
  broker: RecordPorts,
  ticket: number,
  apiVersion: number,
  response: FetchResponse,
): number {
  const slot = broker.connections.findSlot(ticket);
  if (slot === undefined) return 0;
  const { quotas } = broker;
  const sizeBytes = quotas.countsFetches ? responseSizeBytes(response, apiVersion) : 0;
  return quotas.throttleFetch(slot, sizeBytes);
}

/** Returns the size as FetchResponse.sizeOf counts it, including four bytes for a length prefix. */
function responseSizeBytes(response: FetchResponse, apiVersion: number): number {
  const writer = new WireWriter();
  writeFetchResponse(writer, response, apiVersion);
  return writer.sizeBytes + 4;
}

/**
 * Builds a Fetch response without partitions. Its error is INVALID_FETCH_SESSION_EPOCH if another request has used the
 * fetch session since this one was planned.
 */
function emptyReply(plan: FetchPlan): FetchResponse {
  const { session } = plan;
  if (session === null) return emptyFetchResponse(ErrorCode.NONE);
  const isStale = session.nextSessionEpoch !== plan.nextSessionEpoch;
  const errorCode = isStale ? ErrorCode.INVALID_FETCH_SESSION_EPOCH : ErrorCode.NONE;
  return { ...emptyFetchResponse(errorCode), sessionId: session.sessionId };
}

function respond(broker: RecordPorts, plan: FetchPlan, answers: PartitionResponses): FetchResponse {
  const response = emptyReply(plan);
  // Return only the session error if another request has used the fetch session (FetchContext.IncrementalFetchContext).
  if (response.errorCode !== ErrorCode.NONE) return response;
  let last: FetchResponse['responses'][number] | null = null;
  let needsEndpoints = false;
  const { config } = broker;
  const refusesZstd =
    plan.apiVersion < FIRST_WITH_ZSTD &&
    isKafka3(config.kafkaRelease) &&
    !config.boolean('odradek.later.topic.configs');
  for (let i = 0; i < answers.length; i++) {
    const answer = answers[i];
    if (answer === null || answer === undefined) continue;
    const { asked, partition } = plan.items[i]!;
    if (plan.session !== null && !mustInclude(asked, answer)) continue;
    if (answer.errorCode === KAFKA_STORAGE_ERROR && plan.apiVersion < FIRST_WITH_STORAGE_ERROR) {
      answer.errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    if (answer.currentLeader.leaderId >= 0) needsEndpoints = true;
    if (last === null || last.topic !== asked.topic || last.topicId !== asked.topicId) {
      last = { topic: asked.topic, topicId: asked.topicId, partitions: [] };
      response.responses.push(last);
    }
    last.partitions.push(
      refusesZstd && partition?.config.compressionType === 'zstd'
        ? {
            ...failedBeforeRead(asked.partitionIndex, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE),
            records: null,
          }
        : answer,
    );
  }
  if (needsEndpoints) response.nodeEndpoints = nodeEndpoints(broker.image, plan.listenerName);
  return response;
}

/** Records the final response in the fetch session, and creates the session if the client asked for one. */
function noteInSession(
  broker: RecordPorts,
  plan: FetchPlan,
  answers: PartitionResponses,
  response: FetchResponse,
): void {
  const { session } = plan;
  if (plan.wantsSession) {
    const asked = plan.items.map(({ asked }) => asked);
    const usesTopicIds = plan.apiVersion >= FIRST_FETCH_WITH_TOPIC_IDS;
    const isFollower = plan.replicaId >= 0;
    const { fetchSessions, nowMs } = broker;
    const created = fetchSessions.create(asked, usesTopicIds, isFollower, nowMs);
    response.sessionId = created?.sessionId ?? INVALID_SESSION_ID;
  }
  if (response.sessionId === INVALID_SESSION_ID) return;
  if (session?.partitions.isLarge === true) noteIdle(broker, plan, session.partitions, answers);
  for (let i = 0; i < answers.length; i++) {
    const answer = answers[i];
    if (answer === null || answer === undefined) continue;
    const { asked } = plan.items[i]!;
    remember(asked, answer);
    if (session !== null && answer.records !== NO_RECORDS) session.partitions.moveToEnd(asked);
  }
}

/** Lets later fetches of a large session skip the partitions that have nothing to report until they are woken. */
function noteIdle(
  { counters, nodeId }: RecordPorts,
  plan: FetchPlan,
  partitions: SessionPartitions,
  answers: PartitionResponses,
): void {
  for (let i = 0; i < answers.length; i++) {
    const { asked, partition, fetchOffset, notedBy } = plan.items[i]!;
    // The metrics count every partition of a session in every fetch, as in Kafka.
    const skippedCount = partitions.responseCount - asked.visitedAtCount;
    asked.visitedAtCount = partitions.responseCount + 1;
    counters.fetchedPartitions += skippedCount;
    if (partition !== null) partition.traffic.fetchedPartitions += skippedCount;
    const log = partition?.leaderId === nodeId ? partition.log : null;
    const isAtEnd = fetchOffset === log?.logEndOffset && fetchOffset === log.lastStableOffset;
    // The fetches of a follower outside the ISR decide when it joins.
    const isSettled = plan.replicaId < 0 || (notedBy !== null && notedBy === partition?.leader);
    if (answers[i] === null && isAtEnd && isSettled) partitions.makeIdle(asked, partition!);
    else partitions.activate(asked);
  }
  partitions.responseCount++;
}

/**
 * Returns whether an incremental response must include the partition
 * (FetchSession.CachedPartition.maybeUpdateResponseData).
 */
function mustInclude(asked: FetchPartition, answer: FetchResponsePartitionData): boolean {
  return (
    answer.errorCode !== ErrorCode.NONE ||
    answer.records !== NO_RECORDS ||
    answer.divergingEpoch.epoch >= 0 ||
    answer.preferredReadReplica >= 0 ||
    answer.highWatermark !== asked.answeredHighWatermark ||
    answer.logStartOffset !== asked.answeredLogStartOffset
  );
}

function remember(asked: FetchPartition, answer: FetchResponsePartitionData): void {
  // After an error the next response must include the partition, so its high watermark is stored as unknown.
  const hasFailed = answer.errorCode !== ErrorCode.NONE || answer.divergingEpoch.epoch >= 0;
  asked.answeredHighWatermark = hasFailed ? -1 : answer.highWatermark;
  asked.answeredLogStartOffset = answer.logStartOffset;
}

export function emptyFetchResponse(errorCode: ErrorCode): FetchResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    sessionId: INVALID_SESSION_ID,
    responses: [],
    nodeEndpoints: [],
  };
}
