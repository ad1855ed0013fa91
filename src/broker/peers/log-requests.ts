/** Builds the requests with which a broker reads another broker's logs, outside replication's fetch sessions. */
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { FetchRequest } from '../../protocol/generated/fetch.ts';
import type { ListOffsetsRequest } from '../../protocol/generated/list-offsets.ts';

export const CONSUMER_REPLICA_ID = -1;
/** A follower serves ListOffsets only for this replica id. */
export const DEBUGGING_REPLICA_ID = -2;
/** The session epoch of a full fetch that creates no fetch session. */
const FINAL_SESSION_EPOCH = -1;
const FETCH_BYTES_MAX = 1024 * 1024;

type FetchPosition = {
  readonly partition: number;
  readonly fetchOffset: number;
  readonly currentLeaderEpoch?: number;
  readonly lastFetchedEpoch?: number;
};

/** Returns a consumer's Fetch, which waits up to `maxWaitMs` for the first committed record. */
export function consumerFetchRequest(
  topicId: Uuid,
  positions: readonly FetchPosition[],
  maxWaitMs: number,
): FetchRequest {
  const partitions = positions.map((it) => ({
    partition: it.partition,
    currentLeaderEpoch: it.currentLeaderEpoch ?? -1,
    fetchOffset: it.fetchOffset,
    lastFetchedEpoch: it.lastFetchedEpoch ?? -1,
    logStartOffset: -1,
    partitionMaxBytes: FETCH_BYTES_MAX,
    replicaDirectoryId: ZERO_UUID,
    highWatermark: Number.MAX_SAFE_INTEGER,
  }));
  return {
    clusterId: null,
    replicaId: CONSUMER_REPLICA_ID,
    replicaState: { replicaId: CONSUMER_REPLICA_ID, replicaEpoch: -1 },
    maxWaitMs,
    minBytes: maxWaitMs > 0 ? 1 : 0,
    maxBytes: FETCH_BYTES_MAX,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: FINAL_SESSION_EPOCH,
    topics: [{ topic: '', topicId, partitions }],
    forgottenTopicsData: [],
    rackId: '',
  };
}

/** Returns a ListOffsets request for one partition. */
export function offsetRequest(
  replicaId: number,
  { topic, partitionIndex }: { readonly topic: string; readonly partitionIndex: number },
  currentLeaderEpoch: number,
  timestamp: number,
): ListOffsetsRequest {
  const partitions = [{ partitionIndex, currentLeaderEpoch, timestamp }];
  return { replicaId, isolationLevel: 0, topics: [{ name: topic, partitions }], timeoutMs: 0 };
}
