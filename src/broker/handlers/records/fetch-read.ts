/**
 * Reads the partitions of a Fetch from their logs, and records a follower's progress from its fetch offsets
 * (ReplicaManager.readFromLog, Partition.updateFollowerFetchState).
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  FIRST_FETCH_WITH_BATCHES,
  FIRST_FETCH_WITH_LEADER_HINTS,
} from '../../../protocol/first-versions.ts';
import type { FetchResponsePartitionData } from '../../../protocol/generated/fetch.ts';
import type { PartitionLeader } from '../../core/replica/leader.ts';
import { selectReplica } from '../../core/replica/replica-selector.ts';
import type { Log } from '../../log/log.ts';
import { findReachable } from '../../node/metadata-view.ts';
import type { FetchItem, FetchPartition } from '../../replication/fetch-item.ts';
import type { FetchPlan } from '../../replication/fetch-plan.ts';
import type { Partition } from '../../replication/partition.ts';
import type { FetchAllowance } from './fetch-memory.ts';
import { failedBeforeRead, failedPartition, NO_LEADER } from './fetch-partition-errors.ts';
import type { PlanRead } from './fetch-response.ts';
import { withDownConversion } from './legacy/legacy-fetch.ts';
import type { RecordPorts } from './record-ports.ts';

/** Records that a follower has everything before its fetch offsets, unless its log has diverged. */
export function updateFollowerFetchState(broker: RecordPorts, plan: FetchPlan): void {
  const isCurrent = isReplicaCurrent(broker, plan);
  for (const item of plan.items) {
    const { partition, fetchOffset, lastFetchedEpoch } = item;
    if (partition === null || partition.log === null) continue;
    if (isCurrent && isIdleFollower(item, partition)) {
      partition.leader!.onIdleFetch(item.progress!, fetchOffset, broker.nowMs);
      continue;
    }
    if (checkReadable(broker, plan, item, partition) !== ErrorCode.NONE) continue;
    const { log } = partition;
    if (fetchOffset < log.logStartOffset || fetchOffset > log.logEndOffset) continue;
    if (findDivergence(log, fetchOffset, lastFetchedEpoch) !== null) continue;
    const { replicaId, replicaEpoch } = plan;
    const { logStartOffset } = item.asked;
    const progress = broker.replication.onFollowerFetch(
      partition,
      replicaId,
      replicaEpoch,
      fetchOffset,
      logStartOffset,
    );
    const { leader } = partition;
    const isInSync = leader !== null && progress !== null && leader.isInSync(replicaId);
    item.notedBy = isInSync ? leader : null;
    item.progress = progress;
    item.notedVersion = isInSync ? leader.stateVersion : -1;
  }
}

/**
 * Reads each partition up to the offset that the fetcher may see, within the plan's size limits. Uncached data starts a
 * disk read.
 */
export function readPlan(
  broker: RecordPorts,
  plan: FetchPlan,
  allowance: FetchAllowance | null,
): PlanRead {
  broker.logs.beginReply();
  const result: PlanRead = {
    partitions: [],
    pendingReadIds: [],
    sizeBytes: 0,
    readableBytes: 0,
    failedCount: 0,
    mustRespond: false,
    waitsForTier: false,
    isUnfinished: false,
    isAtEnd: plan.replicaId < 0,
    isReplicaCurrent: isReplicaCurrent(broker, plan),
    allowance,
  };
  const readOne =
    plan.apiVersion < FIRST_FETCH_WITH_BATCHES ? withDownConversion(readItem) : readItem;
  let bytesLeft = plan.maxBytes;
  for (const item of plan.items) {
    const read = readOne(broker, plan, item, bytesLeft, result);
    result.partitions.push(read);
    if (read === null) continue;
    if (read.errorCode !== ErrorCode.NONE) result.failedCount++;
    if (needsImmediateResponse(plan, item, read)) result.mustRespond = true;
    bytesLeft = Math.max(0, plan.maxBytes - result.sizeBytes);
  }
  return result;
}

/**
 * Returns whether a partition's result requires an immediate Fetch response, as an error or a diverging epoch does. A
 * consumer's unknown or unauthorized partition is the exception (KafkaApis.handleFetchRequest), since fetching a
 * deleted topic would otherwise become a busy loop. A follower gets those errors immediately, because it backs off by
 * itself.
 */
function needsImmediateResponse(
  { replicaId }: FetchPlan,
  { partition, errorCode }: FetchItem,
  read: FetchResponsePartitionData,
): boolean {
  if (partition === null && replicaId < 0) return errorCode === ErrorCode.INCONSISTENT_TOPIC_ID;
  return read.errorCode !== ErrorCode.NONE || read.divergingEpoch.epoch >= 0;
}

/** Returns whether the replication throttle delays this out-of-sync follower (ReplicaManager.shouldLeaderThrottle). */
function isThrottled(
  { quotas, nowMs }: RecordPorts,
  replicaId: number,
  partition: Partition,
): boolean {
  if (!quotas.asLeader.isEnabled) return false;
  return !partition.leader!.isInSync(replicaId) && quotas.asLeader.shouldThrottle(partition, nowMs);
}

function readItem(
  broker: RecordPorts,
  plan: FetchPlan,
  item: FetchItem,
  bytesLeft: number,
  result: PlanRead,
): FetchResponsePartitionData | null {
  const { partition, fetchOffset, lastFetchedEpoch } = item;
  const index = item.asked.partitionIndex;
  // Kafka finds a recreated topic only when it reads the log.
  if (item.errorCode === ErrorCode.INCONSISTENT_TOPIC_ID)
    return failedPartition(index, item.errorCode);
  if (partition === null) return failedBeforeRead(index, item.errorCode);
  if (result.isReplicaCurrent && isIdleFollower(item, partition)) {
    return withoutRecords(plan, item.asked, partition);
  }
  const errorCode = checkReadable(broker, plan, item, partition);
  const { log } = partition;
  if (errorCode !== ErrorCode.NONE || log === null) {
    return {
      ...failedPartition(index, errorCode),
      currentLeader: leaderHint(partition, errorCode, plan.apiVersion),
    };
  }
  if (plan.rackId !== '' && partition.leader !== null) {
    const brokerId = findPreferredReadReplica(broker, plan, partition.leader, fetchOffset);
    if (brokerId !== null) {
      result.mustRespond = true;
      return { ...readablePartition(index, partition), preferredReadReplica: brokerId };
    }
  }
  const end = findDivergence(log, fetchOffset, lastFetchedEpoch);
  if (end !== null) {
    if (end.endOffset < 0 || fetchOffset < log.logStartOffset) {
      return failedPartition(index, ErrorCode.OFFSET_OUT_OF_RANGE);
    }
    return {
      ...readablePartition(index, partition),
      divergingEpoch: { epoch: end.leaderEpoch, endOffset: end.endOffset },
    };
  }
  // Any negative replica id is treated as a consumer (FetchIsolation).
  const consumerEndOffset = plan.isReadCommitted ? log.lastStableOffset : log.highWatermark;
  const endOffset = plan.replicaId >= 0 ? log.writtenEndOffset : consumerEndOffset;
  if (fetchOffset < log.logStartOffset || fetchOffset > log.logEndOffset) {
    return failedPartition(index, ErrorCode.OFFSET_OUT_OF_RANGE);
  }
  const isRemote = fetchOffset < log.localLogStartOffset;
  if (isRemote && plan.replicaId >= 0)
    return failedPartition(index, ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE);
  if (isRemote || endOffset !== log.logEndOffset) result.isAtEnd = false;
  if (fetchOffset >= endOffset) return atEndOffset(plan, item.asked, partition);
  if (plan.replicaId >= 0 && isThrottled(broker, plan.replicaId, partition)) {
    return withoutRecords(plan, item.asked, partition);
  }
  // The response has reached its size limit, so skip this partition without starting a disk read.
  if (bytesLeft <= 0 && result.sizeBytes > 0) {
    result.isAtEnd = false;
    return withoutRecords(plan, item.asked, partition);
  }
  const sizeBytesMax = Math.min(item.partitionMaxBytes, bytesLeft);
  const remote = isRemote
    ? readRemote(broker, plan, item, partition, endOffset, sizeBytesMax, result)
    : undefined;
  return remote === undefined
    ? readRecords(plan, item, partition, log, endOffset, sizeBytesMax, result)
    : remote;
}

/** Reads a partition from the remote tier. Returns undefined if its next records are local after all. */
function readRemote(
  { tier }: RecordPorts,
  plan: FetchPlan,
  { asked, fetchOffset: offset }: FetchItem,
  partition: Partition,
  endOffset: number,
  sizeBytesMax: number,
  result: PlanRead,
): FetchResponsePartitionData | null | undefined {
  const { isReadCommitted } = plan;
  const atLeastOne = result.sizeBytes === 0;
  const allowedBytes = result.allowance?.limitRemote(sizeBytesMax, result);
  if (allowedBytes === -1) return withoutRecords(plan, asked, partition);
  const read = tier!.read(partition, {
    offset,
    endOffset,
    sizeBytesMax: allowedBytes ?? sizeBytesMax,
    atLeastOne,
    isReadCommitted,
    isParsed: false,
  });
  if (read.kind === 'local') return undefined;
  if (read.kind === 'failed') return failedPartition(asked.partitionIndex, read.errorCode);
  if (read.kind === 'pending') result.waitsForTier = true;
  if (read.kind === 'pending' || read.sizeBytes === 0)
    return withoutRecords(plan, asked, partition);
  const data = readablePartition(asked.partitionIndex, partition);
  if (isReadCommitted) data.abortedTransactions = read.aborted;
  data.records = read.chunks;
  result.sizeBytes += read.sizeBytes;
  // As in Kafka, a fetch with remote records does not wait for `minBytes`.
  result.mustRespond = true;
  return data;
}

/** Reads a partition that has records between the fetch offset and `endOffset`. */
function readRecords(
  plan: FetchPlan,
  item: FetchItem,
  partition: Partition,
  log: Log,
  endOffset: number,
  sizeBytesMax: number,
  result: PlanRead,
): FetchResponsePartitionData | null {
  const fetchOffset = Math.max(item.fetchOffset, log.localLogStartOffset);
  const index = item.asked.partitionIndex;
  const isFirst = result.sizeBytes === 0;
  const fromDisk = result.sizeBytes < plan.fromDiskBytes;
  // A replica that catches up keeps what it gets, so it gets only bytes whose headers have just been checked.
  const isCatchingUp = plan.replicaId >= 0 && !partition.leader!.isInSync(plan.replicaId);
  const asRange = result.sizeBytes < plan.asRangesBytes && !isCatchingUp;
  const found =
    (asRange ? log.readRange(fetchOffset, sizeBytesMax, endOffset, isFirst) : null) ??
    result.allowance?.read(log, fetchOffset, sizeBytesMax, endOffset, result) ??
    log.readToSend(fetchOffset, sizeBytesMax, endOffset, isFirst, fromDisk);
  const needsAborted = plan.isReadCommitted && 'nextOffset' in found && found.sizeBytes > 0;
  const read =
    (needsAborted && log.findTransactionObstacle(fetchOffset, found.nextOffset)) || found;
  if (read.kind === 'pending') {
    result.pendingReadIds.push(read.readId);
    return withoutRecords(plan, item.asked, partition);
  }
  if (read.kind === 'outOfRange') return failedPartition(index, ErrorCode.OFFSET_OUT_OF_RANGE);
  if (read.kind === 'failed') {
    const soundEnd = needsAborted ? log.findDamageAfter(fetchOffset, found.nextOffset) : undefined;
    if (soundEnd === undefined) return failedPartition(index, read.errorCode);
    return readRecords(plan, item, partition, log, soundEnd, sizeBytesMax, result);
  }
  const hasMore = read.nextOffset < endOffset;
  if (hasMore) result.isAtEnd = false;
  result.readableBytes += hasMore ? Math.max(read.sizeBytes, sizeBytesMax) : read.sizeBytes;
  if (read.sizeBytes === 0) return withoutRecords(plan, item.asked, partition);
  const data = readablePartition(index, partition);
  if (plan.isReadCommitted) {
    const aborted = log.findAbortedTransactions(fetchOffset, read.nextOffset);
    if (aborted === null) return failedPartition(index, ErrorCode.KAFKA_STORAGE_ERROR);
    data.abortedTransactions = aborted;
  }
  result.sizeBytes += read.sizeBytes;
  data.records = read.kind === 'range' ? read.range : read.chunks;
  return data;
}

function checkReadable(
  broker: RecordPorts,
  plan: FetchPlan,
  item: FetchItem,
  partition: Partition,
): ErrorCode {
  if (partition.isDeleted) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const epochError = broker.partitions.checkLeaderEpoch(partition, item.currentLeaderEpoch);
  if (epochError !== ErrorCode.NONE) return epochError;
  const leaderError = broker.partitions.checkLeader(partition);
  if (plan.replicaId < 0 && !partition.awaitsTier) {
    const isFollower = leaderError === ErrorCode.NOT_LEADER_OR_FOLLOWER && partition.log !== null;
    return isFollower && plan.readsFollowers ? ErrorCode.NONE : leaderError;
  }
  if (leaderError !== ErrorCode.NONE) return leaderError;
  const isReplica = partition.leader?.find(plan.replicaId) !== undefined;
  return isReplica && isReplicaCurrent(broker, plan)
    ? ErrorCode.NONE
    : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

/**
 * Returns the preferred read replica, or null if the consumer should read from this broker
 * (ReplicaManager.findPreferredReadReplica).
 */
function findPreferredReadReplica(
  { image, nodeId }: RecordPorts,
  { rackId, listenerName }: FetchPlan,
  leader: PartitionLeader,
  fetchOffset: number,
): number | null {
  const rackOf = (brokerId: number): string | null =>
    findReachable(image.brokers.get(brokerId), listenerName)?.rack ?? null;
  const candidates = leader
    .inSyncFollowersAt(fetchOffset)
    .map((follower) => ({ follower, rackId: rackOf(follower.brokerId) }));
  return selectReplica(rackId, rackOf(nodeId), candidates);
}

/**
 * Returns whether a follower's fetch carries its current broker epoch, or none. A fetch with a stale epoch must not
 * update the follower's progress (Replica.updateFetchStateOrThrow).
 */
function isReplicaCurrent(broker: RecordPorts, plan: FetchPlan): boolean {
  const { brokerEpoch = -1 } = broker.image.brokers.get(plan.replicaId) ?? {};
  return plan.replicaEpoch < 0 || plan.replicaEpoch >= brokerEpoch;
}

/**
 * Returns the leader epoch and end offset at which the fetcher's log diverges from this log. Returns null if the
 * fetcher's log is a prefix of this log, or if it sent no `lastFetchedEpoch`. An end offset of -1 means that this log
 * does not know the epoch.
 */
function findDivergence(
  log: Log,
  fetchOffset: number,
  lastFetchedEpoch: number,
): { readonly leaderEpoch: number; readonly endOffset: number } | null {
  if (lastFetchedEpoch < 0) return null;
  const end = log.endOffsetForEpoch(lastFetchedEpoch);
  const isPrefix = end.leaderEpoch >= lastFetchedEpoch && end.endOffset >= fetchOffset;
  return isPrefix ? null : end;
}

/**
 * Returns whether an ISR follower is at the log end, and the partition's state is unchanged since its fetch was last
 * validated. Such a partition needs no further checks, which keeps large idle sessions cheap.
 */
function isIdleFollower(
  { notedBy, notedVersion, fetchOffset }: FetchItem,
  partition: Partition,
): boolean {
  const { leader, log } = partition;
  if (leader === null || notedBy !== leader || notedVersion !== leader.stateVersion) return false;
  return log !== null && fetchOffset === log.logEndOffset && !log.isOffline;
}

function readablePartition(
  partitionIndex: number,
  partition: Partition,
): FetchResponsePartitionData {
  const log = partition.log!;
  const data = failedPartition(partitionIndex, ErrorCode.NONE);
  data.highWatermark = log.highWatermark;
  data.lastStableOffset = log.lastStableOffset;
  data.logStartOffset = log.logStartOffset;
  return data;
}

/**
 * Builds the Fetch response entry of a partition that has no records to return. Returns null if the fetch is
 * incremental and the fetcher already has the current high watermark and log start offset (see `mustInclude`).
 */
function withoutRecords(
  plan: FetchPlan,
  asked: FetchPartition,
  partition: Partition,
): FetchResponsePartitionData | null {
  const { highWatermark, logStartOffset } = partition.log!;
  const isKnown =
    plan.session !== null &&
    asked.answeredHighWatermark === highWatermark &&
    asked.answeredLogStartOffset === logStartOffset;
  if (isKnown) return null;
  const data = readablePartition(asked.partitionIndex, partition);
  if (plan.isReadCommitted) data.abortedTransactions = [];
  return data;
}

/**
 * Builds the entry of a partition whose fetcher has reached the offset that it may see. A consumer would take a stale high
 * watermark for the end of the partition, so it gets -1, which means unknown. A retriable error would make clients back
 * off after every failover, and KafkaJS would discard the records of the response's other partitions.
 */
function atEndOffset(
  plan: FetchPlan,
  asked: FetchPartition,
  partition: Partition,
): FetchResponsePartitionData | null {
  if (plan.replicaId >= 0 || !partition.isHighWatermarkBelowEpochStart)
    return withoutRecords(plan, asked, partition);
  const data = failedPartition(asked.partitionIndex, ErrorCode.NONE);
  data.logStartOffset = partition.log!.logStartOffset;
  if (plan.isReadCommitted) data.abortedTransactions = [];
  return data;
}

/** Returns the current leader for errors that redirect the client to another broker (KIP-951). */
function leaderHint(
  partition: Partition,
  errorCode: ErrorCode,
  apiVersion: number,
): { leaderId: number; leaderEpoch: number } {
  const isMoved =
    errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH;
  return isMoved && partition.leaderId >= 0 && apiVersion >= FIRST_FETCH_WITH_LEADER_HINTS
    ? { leaderId: partition.leaderId, leaderEpoch: partition.leaderEpoch }
    : NO_LEADER;
}
