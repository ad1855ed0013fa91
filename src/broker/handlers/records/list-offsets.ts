/**
 * ListOffsets handles the special timestamps and lookups by time. A consumer never gets an offset that it may not read
 * yet: results are bounded by the high watermark or the last stable offset.
 * Source: org.apache.kafka.storage.internals.log.UnifiedLog.fetchOffsetByTimestamp.
 */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
  ListOffsetsResponseListOffsetsPartitionResponse,
} from '../../../protocol/generated/list-offsets.ts';
import {
  EARLIEST_LOCAL_TIMESTAMP,
  EARLIEST_PENDING_UPLOAD_TIMESTAMP,
  EARLIEST_TIMESTAMP,
  LATEST_TIERED_TIMESTAMP,
  LATEST_TIMESTAMP,
  MAX_TIMESTAMP,
} from '../../../protocol/list-offsets-timestamps.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { Log } from '../../log/log.ts';
import { CheckPending, searchErrorCode } from '../../log/reading/timestamp-lookup.ts';
import { earliestOffset, firstStoredOffset } from '../../log/soundness/lost-start.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { DEBUGGING_REPLICA_ID } from '../../peers/log-requests.ts';
import { isRemoteSearch, type TimestampSearchResult } from '../../replication/offset-searches.ts';
import type { Partition } from '../../replication/partition.ts';
import { isIsolationLevel, READ_COMMITTED } from './isolation-level.ts';
import type { RecordFollowUp, RecordPorts, WaitingSearch } from './record-ports.ts';

/** The first API version that supports each special timestamp. */
const FIRST_VERSION_BY_TIMESTAMP: ReadonlyMap<number, number> = new Map([
  [LATEST_TIMESTAMP, 1],
  [EARLIEST_TIMESTAMP, 1],
  [MAX_TIMESTAMP, 7],
  [EARLIEST_LOCAL_TIMESTAMP, 8],
  [LATEST_TIERED_TIMESTAMP, 9],
  [EARLIEST_PENDING_UPLOAD_TIMESTAMP, 11],
]);

/** The first version in which clients understand OFFSET_NOT_AVAILABLE. */
const FIRST_VERSION_WITH_NOT_AVAILABLE = 5;

/**
 * The replica id that consumers send. A request with any other id sees offsets up to the log end, and one with
 * `DEBUGGING_REPLICA_ID` may also be served by a follower.
 */
const CONSUMER_ID = -1;

type FoundOffset = {
  readonly timestamp: number;
  readonly offset: number;
  readonly leaderEpoch: number;
};

const NOTHING: FoundOffset = { timestamp: -1, offset: -1, leaderEpoch: -1 };

export function handleListOffsets(
  broker: RecordPorts,
  context: RequestContext,
  request: ListOffsetsRequest,
): void {
  broker.lastFetches.noteOffsetLookup(context.requester.connectionId);
  const response: ListOffsetsResponse = { throttleTimeMs: 0, topics: [] };
  if (!isIsolationLevel(request.isolationLevel)) {
    for (const { name, partitions: asked } of request.topics) {
      const errorCode = ErrorCode.UNKNOWN_SERVER_ERROR;
      const partitions = asked.map(({ partitionIndex }) => failed(partitionIndex, errorCode));
      response.topics.push({ name, partitions });
    }
    broker.reply(context.ticket, response);
    return;
  }
  const searches: WaitingSearch[] = [];
  const seen = new Set<string>();
  const duplicates = new Set<string>();
  for (const topic of request.topics) {
    for (const { partitionIndex } of topic.partitions) {
      const key = `${topic.name}:${partitionIndex}`;
      if (seen.has(key)) duplicates.add(key);
      seen.add(key);
    }
  }
  for (const topic of request.topics) {
    const isAllowed = broker.access.isAllowedOnTopic(
      context.requester,
      AclOperation.DESCRIBE,
      topic.name,
    );
    // A repeated partition gets its error only once.
    const partitions = isAllowed
      ? topic.partitions.filter(({ partitionIndex }) =>
          seen.delete(`${topic.name}:${partitionIndex}`),
        )
      : topic.partitions;
    if (partitions.length === 0 && topic.partitions.length > 0) continue;
    response.topics.push({
      name: topic.name,
      partitions: partitions.map((asked) => {
        const { partitionIndex, timestamp } = asked;
        if (!isAllowed) return failed(partitionIndex, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        if (duplicates.has(`${topic.name}:${partitionIndex}`)) {
          return failed(partitionIndex, ErrorCode.INVALID_REQUEST);
        }
        if (!isTimestampSupported(timestamp, context.apiVersion)) {
          return failed(partitionIndex, ErrorCode.UNSUPPORTED_VERSION);
        }
        return listOne(broker, context, request, topic.name, asked, searches);
      }),
    });
  }
  if (searches.length === 0) broker.reply(context.ticket, response);
  else startSearches(broker, { kind: 'searchedOffsets', context, request, response, searches });
}

type SearchedOffsets = FollowUpOf<RecordFollowUp, 'searchedOffsets'>;

function startSearches(broker: RecordPorts, followUp: SearchedOffsets): void {
  const { context, request, searches } = followUp;
  const asker = context.ticket;
  const remoteTimeoutMs = Math.max(0, request.timeoutMs);
  const tickets = broker.tickets.openAll(searches.length, asker, followUp);
  for (const [i, { partition, timestamp }] of searches.entries()) {
    const recordBytesMax = partition.log!.config.maxDecompressedMessageBytes;
    const limits = { remoteTimeoutMs, recordBytesMax };
    broker.searches.run({ ticket: tickets[i]!, asker, partition, timestamp, ...limits });
  }
}

export function onSearchedOffsets(
  broker: RecordPorts,
  { context, request, response, searches }: SearchedOffsets,
  results: readonly TimestampSearchResult[],
): void {
  for (const [i, { partition, timestamp, answer }] of searches.entries()) {
    const { errorCode, found } = results[i]!;
    const error = errorCode || checkReplica(broker, partition, request.replicaId);
    if (error !== ErrorCode.NONE) {
      answer.errorCode = error;
      continue;
    }
    const visible = bounded(found, lastOffsetFor(request, partition.log!));
    Object.assign(answer, answerOf(context, request, partition, timestamp, visible));
  }
  broker.reply(context.ticket, response);
}

function isTimestampSupported(timestamp: number, apiVersion: number): boolean {
  return timestamp >= 0 || apiVersion >= (FIRST_VERSION_BY_TIMESTAMP.get(timestamp) ?? Infinity);
}

export function listOne(
  broker: RecordPorts,
  context: RequestContext,
  request: ListOffsetsRequest,
  topic: string,
  asked: ListOffsetsRequest['topics'][number]['partitions'][number],
  searches: WaitingSearch[],
): ListOffsetsResponseListOffsetsPartitionResponse {
  const { partitionIndex } = asked;
  const partition = broker.partitions.find(topic, partitionIndex);
  if (partition === undefined) return failed(partitionIndex, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const errorCode =
    broker.partitions.checkLeaderEpoch(partition, asked.currentLeaderEpoch) ||
    checkReplica(broker, partition, request.replicaId);
  const { log } = partition;
  if (errorCode !== ErrorCode.NONE || log === null) return failed(partitionIndex, errorCode);
  if (isRemoteSearch(log, asked.timestamp)) return addSearch(searches, partition, asked.timestamp);
  const lastFetchableOffset = lastOffsetFor(request, log);
  const recordBytesMax = log.config.maxDecompressedMessageBytes;
  let found: FoundOffset;
  try {
    found = find(log, asked.timestamp, lastFetchableOffset, partition.leaderEpoch, recordBytesMax);
  } catch (error) {
    if (error instanceof CheckPending) return addSearch(searches, partition, asked.timestamp);
    return failed(partitionIndex, searchErrorCode(error));
  }
  if (log.isOffline) return failed(partitionIndex, ErrorCode.KAFKA_STORAGE_ERROR);
  return answerOf(context, request, partition, asked.timestamp, found);
}

/** Adds a search that has to wait, and returns the entry of the response that its result overwrites. */
function addSearch(
  searches: WaitingSearch[],
  partition: Partition,
  timestamp: number,
): ListOffsetsResponseListOffsetsPartitionResponse {
  const answer = failed(partition.partitionIndex, ErrorCode.NONE);
  searches.push({ partition, timestamp, answer });
  return answer;
}

function answerOf(
  context: RequestContext,
  request: ListOffsetsRequest,
  partition: Partition,
  timestamp: number,
  found: FoundOffset,
): ListOffsetsResponseListOffsetsPartitionResponse {
  const { partitionIndex } = partition;
  const isBounded = timestamp >= MAX_TIMESTAMP;
  const isUnsure =
    isBounded && request.replicaId === CONSUMER_ID && partition.isHighWatermarkBelowEpochStart;
  if (isUnsure && (timestamp === LATEST_TIMESTAMP || found.offset < 0)) {
    const isKnown = context.apiVersion >= FIRST_VERSION_WITH_NOT_AVAILABLE;
    const { OFFSET_NOT_AVAILABLE, LEADER_NOT_AVAILABLE } = ErrorCode;
    return failed(partitionIndex, isKnown ? OFFSET_NOT_AVAILABLE : LEADER_NOT_AVAILABLE);
  }
  return { partitionIndex, errorCode: ErrorCode.NONE, ...found };
}

function checkReplica(
  { partitions }: RecordPorts,
  partition: Partition,
  askerId: number,
): ErrorCode {
  const leaderError = partitions.checkLeader(partition);
  const isFollower = leaderError === ErrorCode.NOT_LEADER_OR_FOLLOWER && partition.log !== null;
  return isFollower && askerId === DEBUGGING_REPLICA_ID ? ErrorCode.NONE : leaderError;
}

/**
 * Returns the end offset that the requester may see. For a consumer it is the high watermark or the last stable offset.
 */
function lastOffsetFor({ replicaId, isolationLevel }: ListOffsetsRequest, log: Log): number {
  if (replicaId !== CONSUMER_ID) return log.logEndOffset;
  return isolationLevel === READ_COMMITTED ? log.lastStableOffset : log.highWatermark;
}

function find(
  log: Log,
  timestamp: number,
  lastFetchableOffset: number,
  leaderEpoch: number,
  recordBytesMax: number | null,
): FoundOffset {
  switch (timestamp) {
    case LATEST_TIMESTAMP:
      return { timestamp: -1, offset: lastFetchableOffset, leaderEpoch };
    case EARLIEST_TIMESTAMP:
      return withEpoch(log, earliestOffset(log));
    case EARLIEST_LOCAL_TIMESTAMP:
      return withEpoch(
        log,
        log.config.remoteStorageEnable ? log.localLogStartOffset : firstStoredOffset(log),
      );
    case LATEST_TIERED_TIMESTAMP:
      return log.uploadedEndOffset < 0 ? NOTHING : withEpoch(log, log.uploadedEndOffset - 1);
    case EARLIEST_PENDING_UPLOAD_TIMESTAMP: {
      const isKnown =
        log.config.remoteStorageEnable && (log.uploadedEndOffset >= 0 || !log.hasRemoteRecords);
      return isKnown
        ? withEpoch(log, Math.max(log.uploadedEndOffset, log.logStartOffset))
        : NOTHING;
    }
    case MAX_TIMESTAMP:
      return bounded(log.findOffsetOfMaxTimestamp(recordBytesMax), lastFetchableOffset);
    default:
      return bounded(log.findOffsetByTimestamp(timestamp, recordBytesMax), lastFetchableOffset);
  }
}

function withEpoch(log: Log, offset: number): FoundOffset {
  return { timestamp: -1, offset, leaderEpoch: log.epochForOffset(offset) };
}

function bounded(found: FoundOffset | null, lastFetchableOffset: number): FoundOffset {
  return found === null || found.offset >= lastFetchableOffset ? NOTHING : found;
}

export function failed(
  partitionIndex: number,
  errorCode: ErrorCode,
): ListOffsetsResponseListOffsetsPartitionResponse {
  return { partitionIndex, errorCode, ...NOTHING };
}
