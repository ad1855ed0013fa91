/** One partition of a Fetch, as requested and as resolved on this broker. */
import type { Uuid } from '../../base/uuid.ts';
import type { ErrorCode } from '../../protocol/error-codes.ts';
import type { FollowerProgress, PartitionLeader } from '../core/replica/leader.ts';
import type { Partition } from './partition.ts';

/** The requested position and limits of a partition and, in a session, the values of the last response. */
export type FetchPartition = {
  topic: string;
  topicId: Uuid;
  partitionIndex: number;
  fetchOffset: number;
  currentLeaderEpoch: number;
  lastFetchedEpoch: number;
  logStartOffset: number;
  partitionMaxBytes: number;
  /** The high watermark that the fetcher last received. -1 forces the next response to include the partition. */
  answeredHighWatermark: number;
  answeredLogStartOffset: number;
  /** The cached `FetchItem` for this partition. Null if the client has changed the entry since it was resolved. */
  item: FetchItem | null;
  /** The position in the session's serving order. Lower ranks are served first. */
  rank: number;
  /** The session's `responseCount` when a response last covered this partition. */
  visitedAtCount: number;
};

export type FetchItem = {
  /**
   * The partition's entry in the request or fetch session. The session's next request mutates it, so this item keeps
   * its own copies of the fetch offset, epochs and size limit.
   */
  readonly asked: FetchPartition;
  readonly fetchOffset: number;
  readonly currentLeaderEpoch: number;
  readonly lastFetchedEpoch: number;
  readonly partitionMaxBytes: number;
  /** The resolved partition. Null if `errorCode` is not NONE. */
  readonly partition: Partition | null;
  readonly errorCode: ErrorCode;
  /**
   * The partition's leader state at the time when this ISR follower's fetch offset was last validated, or null if it
   * has not been validated. While that state's `stateVersion` still equals `notedVersion`, the leader skips the checks
   * for a follower at the log end and updates its `progress` directly.
   */
  notedBy: PartitionLeader | null;
  progress: FollowerProgress | null;
  notedVersion: number;
};
