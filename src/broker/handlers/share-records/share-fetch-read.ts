/** Reads logs and acquires records for a share group member (DelayedShareFetch, ShareFetchUtils). */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  baseOffset,
  batchSizeBytes,
  isControlBatch,
  isTransactional,
  lastOffset,
  producerId,
} from '../../../protocol/records/record-batch.ts';
import {
  NOTHING_RELEASED,
  type ReadSharePartition,
  type ShareFetchPlan,
} from '../../coordinators/share-partitions/share-fetch-plan.ts';
import type { SharePartitionEntry } from '../../coordinators/share-partitions/share-partition-entry.ts';
import {
  type AcquiredRecords,
  acquire,
  countAcquirable,
} from '../../core/share-partition/acquire.ts';
import type { OffsetRange } from '../../core/share-partition/deliveries.ts';
import { fetchOffset } from '../../core/share-partition/share-partition.ts';
import { isValidBatch } from '../../core/share-state/state-batches.ts';
import type { Log } from '../../log/log.ts';
import type { AbortedTransaction } from '../../log/segments/transaction-index.ts';
import type { Partition } from '../../replication/partition.ts';
import type { RemoteRead, RemoteReadRequest } from '../../tiering/remote-tier.ts';
import {
  emptyShareResponse,
  refusedPartition,
  respondToShareFetch,
} from './share-fetch-response.ts';
import type { ShareRecordPorts } from './share-record-ports.ts';

/** The read limit per partition. A member acquires a few hundred records at a time, so reading more would be wasted. */
const PARTITION_BYTES_MAX = 1024 * 1024;
/**
 * How much a member's partitions together may read ahead of its records. The read cache keeps so much until the member's
 * rotation returns to a partition.
 */
const READ_AHEAD_BYTES = 2 * 1024 * 1024;
const READ_BYTES_MIN = 64 * 1024;
/** The margin for records that are larger than predicted, and for the rest of the last batch. */
const READ_MARGIN = 1.25;

/** Records that were read from a partition but are not acquired yet. */
type Readable = {
  readonly entry: SharePartitionEntry;
  readonly fetchOffset: number;
  readonly chunks: readonly Buffer[];
  readonly aborted: readonly AbortedTransaction[];
};

type ShareRead = {
  /** The partitions that may have records for the member, now or later. */
  readonly partitions: Partition[];
  /** The partitions that this broker cannot serve, with their errors. */
  readonly refused: ReadSharePartition[];
  readonly readable: Readable[];
  /** The partitions whose logs could not be read. */
  readonly failed: ReadSharePartition[];
  /**
   * Whether the share-partition state of some partition could not be loaded. The request then waits instead of failing
   * at once, because the client's immediate retry would fail again.
   */
  hasNoState: boolean;
  /** Whether a start offset has moved past deleted records. As in Kafka, the next request reads from there. */
  hasSkipped: boolean;
  sizeBytes: number;
  /** Whether a log has more records than fit in the response. The fetch then does not wait for `minBytes`. */
  hasMore: boolean;
  isReading: boolean;
  /** The records that the member can take beyond those that have been read, or are being read from disk. */
  wantedCount: number;
  /** Whether the request is past its deadline. It then does not wait for a disk read. */
  readonly isOver: boolean;
  /** Whether a log has records that were not read, because the memory for responses is exhausted. */
  isStarved: boolean;
};

type ReadLimits = {
  readonly bytesMax: number;
  readonly readAheadBytes: number;
  readonly minBytes: number;
  readonly isMemoryExhausted: boolean;
};

/**
 * Responds to a ShareFetch or parks it. It is called again when the request is woken. Partitions that this broker
 * cannot serve do not end the wait for the others (SharePartitionManager.processShareFetch).
 */
export function serveShareFetch(broker: ShareRecordPorts, fetch: ShareFetchPlan): void {
  const { request, context, deadlineMs, refusal } = fetch;
  const isOver = broker.nowMs >= deadlineMs || broker.isStopping;
  if (refusal !== null) {
    if (isOver) broker.reply(context.ticket, emptyShareResponse(refusal));
    else broker.sharePartitions.waiting.park(fetch);
    return;
  }
  const result = readPartitions(broker, fetch, isOver);
  if (result.isStarved) broker.connections.onStarved();
  const { partitions, isReading } = result;
  const refused = [...fetch.refused, ...result.refused];
  const left: ShareFetchPlan = { ...fetch, partitions, refused, isReading };
  const isEnough =
    result.failed.length > 0 ||
    result.hasSkipped ||
    (result.sizeBytes > 0 && (result.hasMore || result.sizeBytes >= request.minBytes)) ||
    (partitions.length === 0 && !result.hasNoState);
  if (!isEnough && fetch.released.size > 0 && (isOver || !isReading)) {
    serveShareFetch(broker, { ...left, released: NOTHING_RELEASED });
    return;
  }
  if (!isOver && !isEnough) {
    if (result.isStarved) broker.sharePartitions.waiting.awaitMemory(left);
    else broker.sharePartitions.waiting.park(left);
    return;
  }
  let remaining = request.maxRecords;
  const given: ReadSharePartition[] = [];
  for (const readable of result.readable) {
    const data = acquireRecords(broker, fetch, readable, remaining);
    for (const it of data.acquiredRecords) remaining -= it.lastOffset - it.firstOffset + 1;
    if (data.acquiredRecords.length > 0 || data.errorCode !== ErrorCode.NONE)
      given.push({ topicId: readable.entry.topicId, data });
  }
  // The response may be empty if all records were aborted. The client then fetches again immediately.
  respondToShareFetch(broker, left, [...given, ...result.failed]);
}

function readPartitions(
  broker: ShareRecordPorts,
  fetch: ShareFetchPlan,
  isOver: boolean,
): ShareRead {
  const { request, context, partitions } = fetch;
  const result: ShareRead = {
    partitions: [],
    refused: [],
    readable: [],
    failed: [],
    hasNoState: false,
    hasSkipped: false,
    sizeBytes: 0,
    hasMore: false,
    isReading: false,
    wantedCount: request.maxRecords,
    isOver,
    isStarved: false,
  };
  if (request.maxRecords <= 0 || request.maxBytes <= 0) return result;
  const all = Math.min(
    request.maxBytes,
    broker.config.int('fetch.max.bytes'),
    broker.quotas.fetchBytesMax(context),
  );
  const limits: ReadLimits = {
    bytesMax: Math.min(PARTITION_BYTES_MAX, Math.ceil(all / partitions.length)),
    readAheadBytes: Math.max(READ_BYTES_MIN, READ_AHEAD_BYTES / partitions.length),
    minBytes: request.minBytes,
    isMemoryExhausted: broker.connections.isMemoryExhausted(),
  };
  // Open all partitions first. Opening one may append to the share state log, which can reuse memory that a read returned.
  const entries = partitions.map((partition) => openPartition(broker, fetch, partition, result));
  broker.logs.beginReply();
  for (const entry of entries) {
    if (entry !== null)
      readPartition(broker, entry, fetch.released.get(entry.partition), limits, result);
  }
  return result;
}

/** Returns the group's share-partition, or null if it cannot be read now. */
function openPartition(
  broker: ShareRecordPorts,
  { groupId, released }: ShareFetchPlan,
  partition: Partition,
  result: ShareRead,
): SharePartitionEntry | null {
  const { sharePartitions } = broker;
  const { topicId, partitionIndex, log } = partition;
  const leaderError = broker.partitions.checkLeader(partition);
  if (leaderError !== ErrorCode.NONE || log === null) {
    result.refused.push({ topicId, data: refusedPartition(partitionIndex, leaderError) });
    return null;
  }
  const entry = sharePartitions.open(groupId, partition);
  const { errorCode, errorMessage } = entry;
  if (errorCode !== ErrorCode.NONE) {
    const data = refusedPartition(partitionIndex, errorCode, errorMessage);
    result.refused.push({ topicId, data });
    result.hasNoState = true;
    return null;
  }
  result.partitions.push(partition);
  if (entry.state === null || entry.isStoringStart) return null;
  if (!sharePartitions.followLog(entry, released.get(partition))) return entry;
  result.hasSkipped = true;
  return null;
}

/** Reads about as many records as the member can still acquire. */
function readPartition(
  broker: ShareRecordPorts,
  entry: SharePartitionEntry,
  withheld: readonly OffsetRange[] | undefined,
  limits: ReadLimits,
  result: ShareRead,
): void {
  const { partition, topicId } = entry;
  const { partitionIndex } = partition;
  const [log, state] = [partition.log!, entry.state!];
  const settings = broker.sharePartitions.settingsOf(entry.groupId);
  const offset = fetchOffset(state, settings, withheld);
  const endOffset = settings.isReadCommitted ? log.lastStableOffset : log.highWatermark;
  if (offset === null || offset >= endOffset) return;
  const isEnough = result.isReading || result.hasMore || result.sizeBytes >= limits.minBytes;
  if (result.wantedCount <= 0 && isEnough) return;
  if (limits.isMemoryExhausted) {
    result.isStarved = true;
    return;
  }
  const { isReadCommitted } = settings;
  // Only the first partition with data may exceed the size limit to return a whole batch. The partition order rotates
  // between requests.
  const request = {
    offset,
    endOffset,
    sizeBytesMax: readSizeBytes(entry, result.wantedCount, limits),
    atLeastOne: result.sizeBytes === 0,
    isReadCommitted,
    isParsed: true,
  };
  const remote = offset < log.localLogStartOffset ? broker.tier!.read(partition, request) : null;
  const read = remote === null || remote.kind === 'local' ? readLocal(log, request) : remote;
  if (read.kind === 'pending') {
    result.isReading = true;
    // The remote tier may take long, so the other partitions are read meanwhile.
    if (!result.isOver && read !== remote)
      result.wantedCount -= countAcquirable(state, settings, offset, endOffset);
  } else if (read.kind === 'failed') {
    result.failed.push({ topicId, data: refusedPartition(partitionIndex, read.errorCode) });
  } else if (read.kind === 'data' && read.sizeBytes > 0) {
    result.readable.push({
      entry,
      fetchOffset: offset,
      chunks: read.chunks,
      aborted: read.aborted,
    });
    result.sizeBytes += read.sizeBytes;
    result.wantedCount -= countAcquirable(state, settings, offset, read.nextOffset);
    entry.bytesPerOffset = read.sizeBytes / (read.nextOffset - baseOffset(read.chunks[0]!, 0));
    if (read.nextOffset < endOffset) result.hasMore = true;
  }
}

function readSizeBytes(
  { bytesPerOffset, partition }: SharePartitionEntry,
  wantedCount: number,
  { bytesMax, readAheadBytes }: ReadLimits,
): number {
  const { sizeBytes, logEndOffset, localLogStartOffset } = partition.log!;
  const averageBytes = sizeBytes / Math.max(1, logEndOffset - localLogStartOffset);
  const wantedBytes = wantedCount * (bytesPerOffset || averageBytes) * READ_MARGIN;
  return Math.min(bytesMax, Math.ceil(Math.max(wantedBytes, readAheadBytes)));
}

function readLocal(
  log: Log,
  request: RemoteReadRequest,
): RemoteRead | { readonly kind: 'outOfRange' } {
  const offset = Math.max(request.offset, log.localLogStartOffset);
  const { sizeBytesMax, endOffset, atLeastOne } = request;
  const read = log.readToSend(offset, sizeBytesMax, endOffset, atLeastOne, true);
  if (read.kind !== 'data') return read;
  const { chunks, sizeBytes, nextOffset } = read;
  const needsAborted = request.isReadCommitted && sizeBytes > 0;
  const obstacle = needsAborted ? log.findTransactionObstacle(offset, nextOffset) : null;
  if (obstacle !== null) {
    const soundEnd =
      obstacle.kind === 'failed' ? log.findDamageAfter(offset, nextOffset) : undefined;
    return soundEnd === undefined ? obstacle : readLocal(log, { ...request, endOffset: soundEnd });
  }
  const aborted = needsAborted ? log.findAbortedTransactions(offset, nextOffset) : [];
  if (aborted === null) return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
  return { kind: 'data', chunks, sizeBytes, nextOffset, aborted };
}

function acquireRecords(
  broker: ShareRecordPorts,
  { request, groupId, released }: ShareFetchPlan,
  { entry, fetchOffset: offset, chunks, aborted }: Readable,
  recordsMax: number,
): ReadSharePartition['data'] {
  const { sharePartitions, nowMs, counters } = broker;
  const batches = [...batchesOf(chunks)];
  const errorCode = checkOffsets(batches);
  if (errorCode !== ErrorCode.NONE)
    return refusedPartition(entry.partition.partitionIndex, errorCode);
  const acquired = acquire(
    entry.state!,
    sharePartitions.settingsOf(groupId),
    {
      memberId: request.memberId!,
      recordsMax,
      isStrict: request.shareAcquireMode === 1,
      batchRecords: request.batchSize,
      fetchOffset: offset,
      fetched: batches,
      aborted: aborted.length === 0 ? [] : abortedBatches(batches, aborted),
      withheld: released.get(entry.partition) ?? [],
    },
    nowMs,
  );
  sharePartitions.noteLocks(entry);
  const data = refusedPartition(entry.partition.partitionIndex, ErrorCode.NONE);
  if (acquired.length === 0) return data;
  data.acquiredRecords = [...acquired];
  const records = batchesWith(batches, acquired);
  data.records = records;
  for (const { length } of records) {
    counters.fetchedBytes += length;
    entry.partition.traffic.fetchedBytes += length;
  }
  return data;
}

type Batch = OffsetRange & { readonly chunk: Buffer; readonly start: number; readonly end: number };

function* batchesOf(chunks: readonly Buffer[]): Generator<Batch> {
  for (const chunk of chunks) {
    for (let start = 0; start < chunk.length; ) {
      const end = start + batchSizeBytes(chunk, start);
      yield {
        firstOffset: baseOffset(chunk, start),
        lastOffset: lastOffset(chunk, start),
        chunk,
        start,
        end,
      };
      start = end;
    }
  }
}

/** Returns CORRUPT_MESSAGE unless the offsets ascend, because acknowledgements would apply to the wrong records. */
function checkOffsets(batches: readonly Batch[]): ErrorCode {
  let previousOffset = -1;
  for (const batch of batches) {
    if (!isValidBatch(batch) || batch.firstOffset <= previousOffset)
      return ErrorCode.CORRUPT_MESSAGE;
    previousOffset = batch.lastOffset;
  }
  return ErrorCode.NONE;
}

/** Returns the batches from the first to the last that contains an acquired record. */
function batchesWith(batches: readonly Batch[], acquired: readonly AcquiredRecords[]): Buffer[] {
  const from = acquired[0]!.firstOffset;
  const to = acquired.at(-1)!.lastOffset;
  const chunks: Buffer[] = [];
  let last: Batch | null = null;
  for (const batch of batches) {
    if (batch.lastOffset < from || batch.firstOffset > to) continue;
    if (last?.chunk === batch.chunk && last.end === batch.start) {
      last = { ...batch, start: last.start };
      chunks.pop();
    } else {
      last = batch;
    }
    chunks.push(last.chunk.subarray(last.start, last.end));
  }
  return chunks;
}

/** Returns the batches of aborted transactions (SharePartition.fetchAbortedTransactionRecordBatches). */
function abortedBatches(
  batches: readonly Batch[],
  aborted: readonly AbortedTransaction[],
): OffsetRange[] {
  const open = [...aborted].sort((a, b) => a.firstOffset - b.firstOffset);
  const producers = new Set<number>();
  return batches.filter(({ chunk, start, lastOffset: end }) => {
    if (!isTransactional(chunk, start)) return false;
    while (open.length > 0 && open[0]!.firstOffset <= end) producers.add(open.shift()!.producerId);
    const id = producerId(chunk, start);
    // The producer's next marker ends its aborted transaction.
    if (isControlBatch(chunk, start)) producers.delete(id);
    else return producers.has(id);
    return false;
  });
}
