/** Builds the entry of one partition in a first Fetch by topic name. */
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import type { FetchPartition } from '../../../../src/broker/replication/fetch-item.ts';

export function fetchPartition(topic: string, partitionIndex: number): FetchPartition {
  return {
    topic,
    topicId: ZERO_UUID,
    partitionIndex,
    fetchOffset: 0,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    logStartOffset: -1,
    partitionMaxBytes: 1,
    answeredHighWatermark: -1,
    answeredLogStartOffset: -1,
    item: null,
    rank: 0,
    visitedAtCount: 0,
  };
}
