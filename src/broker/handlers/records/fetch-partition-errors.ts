/** Builds the Fetch response entry of a partition that returns no records. */
import type { ErrorCode } from '../../../protocol/error-codes.ts';
import type { FetchResponsePartitionData } from '../../../protocol/generated/fetch.ts';

/** The empty record set that all partitions without records share. */
export const NO_RECORDS: Buffer = Buffer.alloc(0);
// Most response entries share these objects, so they must be replaced and never mutated.
const NO_DIVERGING_EPOCH: { epoch: number; endOffset: number } = { epoch: -1, endOffset: -1 };
export const NO_LEADER: { leaderId: number; leaderEpoch: number } = {
  leaderId: -1,
  leaderEpoch: -1,
};

/**
 * Builds the error entry of a partition whose log was not read. As in Apache Kafka, its aborted transactions are empty,
 * not null.
 */
export function failedBeforeRead(
  partitionIndex: number,
  errorCode: ErrorCode,
): FetchResponsePartitionData {
  return { ...failedPartition(partitionIndex, errorCode), abortedTransactions: [] };
}

/** Builds the error entry of a partition whose log was read. With NONE it is the template for a successful entry. */
export function failedPartition(
  partitionIndex: number,
  errorCode: ErrorCode,
): FetchResponsePartitionData {
  return {
    partitionIndex,
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: NO_DIVERGING_EPOCH,
    currentLeader: NO_LEADER,
    snapshotId: NO_DIVERGING_EPOCH,
    abortedTransactions: null,
    preferredReadReplica: -1,
    records: NO_RECORDS,
  };
}
