/**
 * The follower's logic for one partition: what to fetch next, and what to do with a response (ReplicaFetcherThread,
 * AbstractFetcherThread). The caller performs the log and network operations.
 *
 * Invariant: records are appended only if the leader sent them for exactly this log's end offset and epoch.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';

/** The errors of a normal leader change or topic creation, in which one broker gets the metadata before the other. */
const STALE_METADATA_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.INCONSISTENT_TOPIC_ID,
]);

/** The state of the follower's log at the time when a response is processed. */
export type FollowerLog = {
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly latestEpoch: number;
  /**
   * Returns the largest epoch in the log that is not above `leaderEpoch`, and its end offset. Both are -1 if there is
   * none.
   */
  endOffsetForEpoch(leaderEpoch: number): { leaderEpoch: number; endOffset: number };
};

export type FetchPartitionRequest = {
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  readonly logStartOffset: number;
};

/** The fields of a Fetch response that determine the next step. The records go directly to the log. */
export type FetchPartitionResponse = {
  readonly errorCode: number;
  /** The leader's high watermark, or -1 if the response has none. */
  readonly highWatermark: number;
  readonly logStartOffset: number;
  /** Where the follower's log diverges from the leader's, or null if it is a prefix of the leader's. */
  readonly divergingEpoch: { readonly leaderEpoch: number; readonly endOffset: number } | null;
};

/** The leader's log start and end offsets, which the follower requests after OFFSET_OUT_OF_RANGE. */
export type LeaderRange = { readonly startOffset: number; readonly endOffset: number };

export type FollowerStep =
  /** Append the records, then adopt the leader's high watermark and log start offset. */
  | {
      readonly kind: 'append';
      readonly highWatermark: number;
      readonly logStartOffset: number;
    }
  | { readonly kind: 'truncate'; readonly endOffset: number }
  /** The fetch offset is out of range: request the leader's log start and end offsets. */
  | { readonly kind: 'askRange' }
  /** Discard the whole log and restart it at the leader's log start offset. */
  | { readonly kind: 'restart'; readonly startOffset: number }
  /** The leader has the next records only in the remote tier: continue after them (KIP-405). */
  | { readonly kind: 'bootstrap' }
  /** Retry after a backoff. */
  | { readonly kind: 'backOff' }
  /** The leader returned an error that new metadata will not resolve: report it, and retry after a backoff. */
  | { readonly kind: 'fail'; readonly errorCode: number }
  /** Stop fetching until the partition's metadata changes. */
  | { readonly kind: 'stop' };

export function fetchRequestFor(
  log: FollowerLog,
  currentLeaderEpoch: number,
): FetchPartitionRequest {
  return {
    currentLeaderEpoch,
    fetchOffset: log.logEndOffset,
    lastFetchedEpoch: log.latestEpoch,
    logStartOffset: log.logStartOffset,
  };
}

/**
 * Returns the follower's next step for a Fetch response. `asked` holds the offsets and epochs that the request was sent
 * with; the log may have changed since.
 */
export function onFetchResponse(
  log: FollowerLog,
  asked: FetchPartitionRequest,
  answer: FetchPartitionResponse,
): FollowerStep {
  // The log end has changed since the request, so the response is stale.
  if (asked.fetchOffset !== log.logEndOffset) return { kind: 'backOff' };
  switch (answer.errorCode) {
    case ErrorCode.NONE:
      break;
    case ErrorCode.OFFSET_OUT_OF_RANGE:
      return { kind: 'askRange' };
    case ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE:
      return { kind: 'bootstrap' };
    // This broker's leader epoch is outdated: wait for the metadata log to deliver the new one.
    case ErrorCode.FENCED_LEADER_EPOCH:
      return { kind: 'stop' };
    default:
      return onLeaderError(answer.errorCode);
  }
  const { divergingEpoch, highWatermark, logStartOffset } = answer;
  if (divergingEpoch !== null)
    return { kind: 'truncate', endOffset: truncationEnd(log, asked, answer) };
  return { kind: 'append', highWatermark, logStartOffset };
}

/** Returns the next step after an error response to any of the follower's requests. */
export function onLeaderError(errorCode: number): FollowerStep {
  return STALE_METADATA_ERRORS.has(errorCode) ? { kind: 'backOff' } : { kind: 'fail', errorCode };
}

/**
 * Returns the truncation offset: the smaller of the leader's and this log's end offsets for the diverging epoch
 * (KIP-101, KIP-595). It can be below the high watermark only after an unclean leader election, or if the leader's
 * disk was rolled back.
 */
function truncationEnd(
  log: FollowerLog,
  { currentLeaderEpoch }: FetchPartitionRequest,
  { divergingEpoch, highWatermark }: FetchPartitionResponse,
): number {
  const { leaderEpoch, endOffset } = divergingEpoch!;
  const own = log.endOffsetForEpoch(leaderEpoch);
  let end: number;
  if (own.endOffset < 0) end = Math.min(endOffset, log.logEndOffset);
  else if (own.leaderEpoch !== leaderEpoch) end = Math.min(own.endOffset, log.logEndOffset);
  else end = Math.min(own.endOffset, endOffset, log.logEndOffset);
  // A leader that has lost records of its current epoch may have reused their offsets, which epochs cannot reveal. Its
  // high watermark has waited for the ISR, so the logs agree below it.
  if (own.leaderEpoch === currentLeaderEpoch && highWatermark >= 0) {
    const epochStartOffset = log.endOffsetForEpoch(currentLeaderEpoch - 1).endOffset;
    end = Math.min(end, Math.max(highWatermark, epochStartOffset));
  }
  return Math.max(end, log.logStartOffset);
}

/** Returns the next step after OFFSET_OUT_OF_RANGE (AbstractFetcherThread.fetchOffsetAndTruncate). */
export function onLeaderRange(
  log: FollowerLog,
  leader: LeaderRange,
  currentLeaderEpoch: number,
): FollowerStep {
  // Epochs that the leader has not reached come from a history that the cluster has lost, as does the leader's own here.
  if (log.latestEpoch > currentLeaderEpoch) {
    const { endOffset } = log.endOffsetForEpoch(currentLeaderEpoch - 1);
    return { kind: 'truncate', endOffset: Math.max(endOffset, log.logStartOffset) };
  }
  // This log is longer than the leader's, which means that there was an unclean leader election.
  if (leader.endOffset < log.logEndOffset) {
    return { kind: 'truncate', endOffset: leader.endOffset };
  }
  // The follower is so far behind that the leader has already deleted the records it needs next.
  if (leader.startOffset > log.logEndOffset) {
    return { kind: 'restart', startOffset: leader.startOffset };
  }
  return { kind: 'backOff' };
}
