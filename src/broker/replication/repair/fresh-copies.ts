/**
 * Replaces the log of a follower that may have missed a tombstone or a transaction marker (`core/replica/tombstone-hold.ts`).
 * The follower fetches the leader's log from its start into a second directory, whose `-delete` suffix makes any later startup
 * remove it.
 *
 * Invariants: the old log, which is outdated but consistent, stays the replica until the copy is as long and durable. The copy
 * replaces it before a fetch that can bring the follower into the ISR.
 */
import { assert } from '../../../base/assert.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type FetchPartitionRequest,
  type FetchPartitionResponse,
  type FollowerStep,
  fetchRequestFor,
  onFetchResponse,
} from '../../core/replica/follower.ts';
import type { Log } from '../../log/log.ts';
import { makeEmptyLog } from '../../log/manager/log-creation.ts';
import type { LogManager } from '../../log/manager/log-manager.ts';
import { markedPath, removeLogDirectory } from '../../log/manager/log-removal.ts';
import { endOffsetOf, hasEveryOffset } from '../fetched-batches.ts';
import type { FollowedPartition } from '../follower-requests.ts';
import type { PartitionTable } from '../partition-table.ts';

/** A fetch at this offset returns only where its `lastFetchedEpoch` ends on the leader, and does not count as progress. */
const PROBE_OFFSET = Number.MAX_SAFE_INTEGER;
const REPOSITIONING_STEPS: readonly FollowerStep['kind'][] = ['truncate', 'askRange', 'bootstrap'];

export class FreshCopies {
  private readonly logs: LogManager;
  private readonly partitions: PartitionTable;
  private readonly copies: Map<FollowedPartition, Log> = new Map();
  /** Where the leader's epoch begins. A new leader's high watermark can lag behind its compacted part, but this cannot. */
  private readonly epochStartOffsets: WeakMap<FollowedPartition, number> = new WeakMap();

  constructor(logs: LogManager, partitions: PartitionTable) {
    this.logs = logs;
    this.partitions = partitions;
  }

  /** Returns the log that receives the fetched records. */
  targetOf(following: FollowedPartition): Log | null {
    return this.copies.get(following) ?? following.partition.log;
  }

  /** Returns the next fetch. A copy first probes for the start of the leader's epoch, and a marked log for the end of its own. */
  requestFor(following: FollowedPartition, target: Log): FetchPartitionRequest {
    const request = fetchRequestFor(target, following.leaderEpoch);
    if (!this.copies.has(following)) {
      const probes = target.latestEpoch >= 0 && this.isMarked(target);
      return probes ? { ...request, fetchOffset: PROBE_OFFSET } : request;
    }
    if (this.epochStartOffsets.has(following)) return request;
    return { ...request, fetchOffset: PROBE_OFFSET, lastFetchedEpoch: following.leaderEpoch - 1 };
  }

  /** Returns the step for the response to `requestFor`'s fetch, or null if the next fetch can follow at once. */
  stepFor(
    following: FollowedPartition,
    target: Log,
    asked: FetchPartitionRequest,
    response: FetchPartitionResponse,
  ): FollowerStep | null {
    if (asked.fetchOffset !== PROBE_OFFSET) {
      const step = onFetchResponse(target, asked, response);
      // A copy is never repositioned. The next fetch finds out what the replica's own log needs.
      return REPOSITIONING_STEPS.includes(step.kind) && this.discard(following) ? null : step;
    }
    const { divergingEpoch: end, errorCode } = response;
    // The error means that no epoch precedes the leader's.
    if (
      this.copies.has(following) &&
      (end !== null || errorCode === ErrorCode.OFFSET_OUT_OF_RANGE)
    ) {
      this.epochStartOffsets.set(following, end?.endOffset ?? 0);
      return null;
    }
    // The probe belongs to a copy that a shutdown has discarded.
    if (end !== null && asked.lastFetchedEpoch !== target.latestEpoch) return null;
    // Go on as if the fetch had been at the log end, and had returned no records.
    const fetchOffset = target.logEndOffset;
    const agrees = end?.leaderEpoch === asked.lastFetchedEpoch && end.endOffset >= fetchOffset;
    const divergingEpoch = agrees ? null : end;
    return onFetchResponse(target, { ...asked, fetchOffset }, { ...response, divergingEpoch });
  }

  /**
   * After an unclean election, a truncation can remove a key's newer record although the cleaner has removed the older one.
   * The truncated log does not show that, so it is marked durably first.
   */
  beforeTruncation(log: Log, endOffset: number): void {
    // The replica may also have copied what another replica's cleaner has left of its committed records.
    const copiedEndOffset = log.config.cleanupCompact ? log.highWatermark : 0;
    if (endOffset === 0 || endOffset >= Math.max(log.cleanedEndOffset, copiedEndOffset)) return;
    log.attempt('writing to', () => {
      // If this replica has to lead, a follower with the older record must not keep it.
      log.missing.tombstones.extendTo(endOffset);
      log.missing.setNeedsCopy(true);
    });
  }

  /** Returns whether `target` could differ from the leader's state after it has appended these batches. */
  isNeeded(following: FollowedPartition, target: Log, batches: Buffer): boolean {
    const { config, producers } = target;
    if (this.isMarked(target)) return true;
    if (following.continuity.isUnbroken || config.remoteStorageEnable) return false;
    // The topic may have been compacted while this replica was behind, whatever its policy is now.
    const dependsOnLater =
      config.cleanupCompact ||
      target.cleanedEndOffset > target.logStartOffset ||
      producers.firstUndecidedOffset >= 0;
    return dependsOnLater && maySkipTombstone(following, target, batches);
  }

  /** Records that `target` will lack the tombstones that its leader lacks. Returns false if it must not append the batches. */
  prepareAppend(following: FollowedPartition, target: Log, batches: Buffer): boolean {
    const { tombstones } = target.missing;
    if (!maySkipTombstone(following, target, batches)) return true;
    const endOffset = endOffsetOf(batches);
    if (endOffset <= tombstones.endOffset) return true;
    // The offset also covers the next responses, so that they need no fsync.
    const { compaction, leaderHighWatermark } = following;
    const removedEndOffset =
      compaction?.removedEndOffset ?? Math.max(endOffset, leaderHighWatermark);
    return target.attempt('writing to', () => tombstones.extendTo(removedEndOffset));
  }

  /** Begins the copy, or begins it again. Returns why that is not possible now, or null. */
  begin(following: FollowedPartition, leaderStartOffset: number): string | null {
    this.discard(following);
    const { store } = this.logs;
    const log = following.partition.log!;
    const { logDirectory, topic, partition } = log;
    if (!this.hasSpace(log)) {
      return (
        `the compacted log must be copied again, which needs ${log.sizeBytes} bytes of free space: free some, or ` +
        `stop the broker and remove ${log.directory}`
      );
    }
    store.logger.info(
      `Copying ${topic}-${partition} again from broker ${following.leaderId}, because one of the two logs was ` +
        `compacted beyond offset ${log.logEndOffset}. Appending there could revive deleted keys or lose live ones.`,
    );
    const path = markedPath(store, logDirectory, topic, partition, 'delete');
    const startOffset = Math.max(log.logStartOffset, leaderStartOffset);
    this.copies.set(following, makeEmptyLog(store, logDirectory, path, log, startOffset));
    return null;
  }

  /** Returns whether there was a copy. */
  discard(following: FollowedPartition): boolean {
    const copy = this.copies.get(following);
    if (copy === undefined) return false;
    this.copies.delete(following);
    following.continuity.isUnbroken = false;
    removeLogDirectory(this.logs.store, copy, 'delete');
    return true;
  }

  /** Returns whether the copy has caught up. The partition must then not be fetched until the copy has replaced its log. */
  isComplete(following: FollowedPartition): boolean {
    const copy = this.copies.get(following);
    if (copy === undefined) return false;
    const { partition, leaderHighWatermark } = following;
    const epochStartOffset = this.epochStartOffsets.get(following) ?? Infinity;
    return (
      copy.logEndOffset >=
      Math.max(leaderHighWatermark, epochStartOffset, partition.log!.logEndOffset)
    );
  }

  get isDue(): boolean {
    if (this.copies.size === 0) return false;
    return [...this.copies].some(([following, copy]) => this.mayFinish(following, copy));
  }

  /** Flushes the complete copies, and lets the flushed ones replace their logs. */
  advance(): void {
    if (this.copies.size === 0) return;
    for (const [following, copy] of this.copies) {
      if (this.logs.store.isClosing) this.discard(following);
      else if (this.mayFinish(following, copy)) this.finish(following, copy);
    }
  }

  private isMarked(log: Log): boolean {
    return log.missing.needsCopy && !log.config.remoteStorageEnable;
  }

  private mayFinish(following: FollowedPartition, copy: Log): boolean {
    const isIdle = (it: Log): boolean =>
      !it.isBeingRewritten && !it.hasWriteInFlight && it.flush.isIdle;
    return this.isComplete(following) && isIdle(copy) && isIdle(following.partition.log!);
  }

  private finish(following: FollowedPartition, copy: Log): void {
    const { partition } = following;
    const log = partition.log!;
    // The replica may have moved to another log directory meanwhile.
    if (log.isOffline || log.logDirectory !== copy.logDirectory) {
      this.discard(following);
    } else if (copy.flushedEndOffset < copy.logEndOffset) {
      copy.requestFlush();
    } else {
      assert(log.isFollower, "only a follower's log is replaced with a copy");
      this.copies.delete(following);
      this.partitions.touch(partition);
      if (!this.logs.moves.replaceInPlace(log, copy)) return;
      partition.log = copy;
      log.store.logger.info(
        `Replaced ${copy.directory} with its copy, which ends at offset ${copy.logEndOffset}.`,
      );
    }
  }

  /** The size of each old log estimates that of its copy. */
  private hasSpace({ logDirectory, sizeBytes, store }: Log): boolean {
    let neededBytes = sizeBytes;
    for (const [{ partition }, copy] of this.copies) {
      if (copy.logDirectory === logDirectory)
        neededBytes += Math.max(0, partition.log!.sizeBytes - copy.sizeBytes);
    }
    let usableBytes = -1;
    store.attempt(logDirectory, `reading ${logDirectory.path}`, () => {
      usableBytes = store.disk.usableSpaceBytes(logDirectory.path);
    });
    return usableBytes < 0 || usableBytes >= neededBytes;
  }
}

/** Returns whether the batches skip an offset at which the leader may have removed a tombstone or a marker. */
function maySkipTombstone(
  { compaction }: FollowedPartition,
  target: Log,
  batches: Buffer,
): boolean {
  if (compaction !== null && compaction.removedEndOffset <= target.logEndOffset) return false;
  return !hasEveryOffset(batches, target.logEndOffset);
}
