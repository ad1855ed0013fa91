/**
 * A share partition that this broker leads and a group reads (SharePartitionManager). It is loaded from the share
 * coordinator on first use, and dropped when the broker loses leadership or the group's last session here ends.
 */

import { type Deadline, newDeadline } from '../../../base/collections/deadline-heap.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  deliveryCompleteCountOf,
  newSharePartition,
  nextLockEndMs,
  type SharePartitionState,
} from '../../core/share-partition/share-partition.ts';
import type { ReachedEpoch } from '../../core/share-state/reached-epoch.ts';
import type { ShareStateResult } from '../../core/share-state/share-state-coordinator.ts';
import { NO_START_OFFSET } from '../../core/share-state/share-state-hard.ts';
import type { StateBatch } from '../../core/share-state/state-batches.ts';
import type { Log } from '../../log/log.ts';
import { mayBeCompacted } from '../../log/state/compaction-history.ts';
import type { Partition } from '../../replication/partition.ts';
import type { ShareStateCall } from '../share-state/share-state-client.ts';
import type { ShareGroupSettings } from './share-config.ts';

export class SharePartitionEntry {
  readonly groupId: string;
  readonly partition: Partition;
  readonly leaderEpoch: number;
  /** When the next acquisition lock expires. */
  readonly lockDeadline: Deadline<SharePartitionEntry>;
  /** The delivery state. Null until the share coordinator has responded. */
  state: SharePartitionState | null;
  /**
   * NONE, or the reason why loading failed. The error is returned to the next requester, and loading is then retried.
   */
  errorCode: ErrorCode;
  errorMessage: string | null;
  /**
   * The number of state writes in flight to the share coordinator. The entry is kept until they complete, because
   * reloading it earlier would miss them.
   */
  writesInFlight: number;
  /** Whether the group has no session left on this broker. The entry is dropped after its writes and dead letters. */
  isLeft: boolean;
  /** Whether a new start offset is being persisted. No record is delivered meanwhile. */
  isStoringStart = false;
  /** The bytes per offset in the last read, or 0 before the first. It predicts the size of the next read. */
  bytesPerOffset = 0;
  /** The members that held deleted records when the start offset passed them, if that start offset is not persisted yet. */
  readonly passedMemberIds: Set<string> = new Set();
  private stateEpoch: number;
  /** The partition's leader epoch at the last check. */
  private seenLeaderEpoch: number;

  constructor(groupId: string, partition: Partition) {
    this.groupId = groupId;
    this.partition = partition;
    this.leaderEpoch = partition.leaderEpoch;
    this.lockDeadline = newDeadline(this);
    this.state = null;
    this.errorCode = ErrorCode.NONE;
    this.errorMessage = null;
    this.writesInFlight = 0;
    this.isLeft = false;
    this.stateEpoch = 0;
    this.seenLeaderEpoch = partition.leaderEpoch;
  }

  /**
   * Returns whether this broker has led the partition without interruption since the last call. The leader epoch can
   * rise by one under the same leader, as when a replica is removed. A larger increase means that another broker may
   * have led in between.
   */
  isStillLedBy(nodeId: number): boolean {
    const { leaderId, leaderEpoch, isDeleted } = this.partition;
    const isFollowed = leaderEpoch <= this.seenLeaderEpoch + 1;
    this.seenLeaderEpoch = leaderEpoch;
    return isFollowed && leaderId === nodeId && !isDeleted;
  }

  get topicId(): Uuid {
    return this.partition.topicId;
  }

  get nextLockEndMs(): number {
    return this.state === null ? Infinity : nextLockEndMs(this.state);
  }

  get readCall(): ShareStateCall {
    return { kind: 'read', ...this.at, leaderEpoch: this.leaderEpoch };
  }

  /**
   * Initializes the state from the share coordinator's response. For a group without state, `log` provides the start
   * offset, except for `by_duration`, whose search the caller has put into `result`.
   */
  onRead(result: ShareStateResult, log: Log, { begins }: ShareGroupSettings): void {
    if (result.errorCode !== ErrorCode.NONE) {
      this.fail(errorOf(result.errorCode), result.errorMessage);
      return;
    }
    this.stateEpoch = result.stateEpoch;
    const initialOffset = begins === 'earliest' ? log.logStartOffset : log.highWatermark;
    // An operator can store any number. As in Kafka, a number below -1 is an offset before the log.
    const startOffset =
      result.startOffset === NO_START_OFFSET ? initialOffset : Math.max(result.startOffset, 0);
    this.state = newSharePartition(startOffset, result.stateBatches);
  }

  /** Returns the offset from which the loaded state may describe records that the log has lost, or null. */
  findTruncation(
    log: Log,
    { reachedEpoch, leaderEpoch = Infinity }: ShareStateResult,
  ): number | null {
    // Only a new leader epoch can begin with a shorter log.
    if (this.state === null || this.leaderEpoch === 0) return null;
    const { nextOffset } = this.state;
    const commonEndOffset = reachedEpoch === undefined ? Infinity : commonEndOf(log, reachedEpoch);
    if (nextOffset > commonEndOffset) return commonEndOffset;
    if (nextOffset <= log.logEndOffset) return null;
    // The state was last loaded in `leaderEpoch`, which only a share coordinator on this broker reports.
    const epoch = Math.min(leaderEpoch, this.leaderEpoch - 1);
    return log.epochs.endOffsetFor(epoch, log.logEndOffset).endOffset;
  }

  /** Restarts delivery no later than at `offset`, and returns the call that persists this. */
  rewind(log: Log, offset: number): ShareStateCall {
    const startOffset = Math.min(this.state!.startOffset, Math.max(offset, log.logStartOffset));
    this.state = newSharePartition(startOffset, []);
    // A write can neither lower the start offset nor remove an acknowledgement.
    return { kind: 'initialize', ...this.at, stateEpoch: this.stateEpoch, startOffset };
  }

  fail(errorCode: ErrorCode, errorMessage: string | null): void {
    this.errorCode = errorCode;
    this.errorMessage = errorMessage;
  }

  writeCall(stateBatches: readonly StateBatch[]): ShareStateCall {
    const { startOffset, nextOffset } = this.state!;
    return {
      kind: 'write',
      ...this.at,
      stateEpoch: this.stateEpoch,
      leaderEpoch: this.leaderEpoch,
      startOffset,
      deliveryCompleteCount: deliveryCompleteCountOf(this.state!),
      stateBatches,
      reachedEpoch: this.partition.log?.epochs.list().findLast((it) => it.startOffset < nextOffset),
    };
  }

  private get at(): { groupId: string; topicId: Uuid; partition: number } {
    const { groupId, partition } = this;
    return { groupId, topicId: partition.topicId, partition: partition.partitionIndex };
  }
}

/** Returns the offset up to which the log has the records that a group has read, or Infinity if its epochs do not tell. */
function commonEndOf(log: Log, reached: ReachedEpoch): number {
  const { leaderEpoch, endOffset } = log.epochs.endOffsetFor(reached.leaderEpoch, log.logEndOffset);
  if (endOffset < 0) return Infinity;
  // A replica also lacks an epoch if compaction had removed all its records before the replica copied the log.
  const isLost = leaderEpoch < reached.leaderEpoch && !mayBeCompacted(log, reached.startOffset);
  return isLost ? Math.min(endOffset, reached.startOffset) : endOffset;
}

/** Maps a share coordinator error to the error for the client (SharePartition.fetchPersisterError). */
export function errorOf(errorCode: ErrorCode): ErrorCode {
  switch (errorCode) {
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    case ErrorCode.GROUP_ID_NOT_FOUND:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return errorCode;
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.FENCED_STATE_EPOCH:
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    default:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
  }
}
