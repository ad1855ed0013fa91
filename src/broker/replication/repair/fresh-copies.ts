/**
 * Replaces the log of a follower that may have missed a tombstone or a transaction marker (`core/replica/tombstone-hold.ts`).
 * The follower fetches the leader's log from its start into a second directory, whose `-delete` suffix makes any later startup
 * remove it.
 *
 * Invariants: the old log, which is outdated but consistent, stays the replica until the copy is as long and durable. The copy
 * replaces it before a fetch that can bring the follower into the ISR. A copy gives way before the disk reports that it is
 * full, and a full disk in the copy's own writes fails nothing else.
 */
import { assert } from '../../../base/assert.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type FetchPartitionRequest,
  type FetchPartitionResponse,
  type FollowerStep,
  fetchRequestFor,
  onFetchResponse,
  onLeaderError,
} from '../../core/replica/follower.ts';
import { HAS, PENDING, type PeerAnswer } from '../../core/replica/peer-answer.ts';
import { actionFor } from '../../core/replica/repair-table.ts';
import type { Log } from '../../log/log.ts';
import { newScratchArea, realDirectory } from '../../log/log-directory.ts';
import { makeEmptyLog } from '../../log/manager/log-creation.ts';
import type { LogManager } from '../../log/manager/log-manager.ts';
import { markedPath } from '../../log/manager/log-removal.ts';
import { completeCopy } from '../../log/manager/log-replacement.ts';
import { hasEveryOffset } from '../fetched-batches.ts';
import type { FollowedPartition } from '../follower-requests.ts';
import type { PartitionTable } from '../partition-table.ts';
import { CopySpace } from './copy-space.ts';
import { recordSkipped } from './skipped-records.ts';

/** A fetch at this offset returns only where its `lastFetchedEpoch` ends on the leader, and does not count as progress. */
const PROBE_OFFSET = Number.MAX_SAFE_INTEGER;
const REPOSITIONING_STEPS: readonly FollowerStep['kind'][] = ['truncate', 'askRange', 'bootstrap'];
const COPY_FAULTS = ['needsCopy', 'skippedKeys', 'skippedMarker'] as const;
const SPACE_CHECK_INTERVAL_MS = 20;
const NONE: readonly FollowedPartition[] = [];

export class FreshCopies {
  private readonly logs: LogManager;
  private readonly partitions: PartitionTable;
  private readonly copies: Map<FollowedPartition, Log> = new Map();
  /** Where the leader's epoch begins. A new leader's high watermark can lag behind its compacted part, but this cannot. */
  private readonly epochStartOffsets: WeakMap<FollowedPartition, number> = new WeakMap();
  /** The leaders that are known to have the records that their follower is catching up to (`log/state/catch-up.ts`). */
  private readonly confirmed: WeakSet<FollowedPartition> = new WeakSet();
  private readonly space: CopySpace = new CopySpace();
  private spaceCheckAtMs = 0;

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
    if (this.doubtsTarget(following, target)) {
      const lastFetchedEpoch = target.missing.catchUp.target.leaderEpoch;
      return { ...request, fetchOffset: PROBE_OFFSET, lastFetchedEpoch };
    }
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
    if (this.doubtsTarget(following, target)) {
      if (end === null && errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE)
        return onLeaderError(errorCode);
      const answer = { kind: 'epochEnd', endOffset: end?.endOffset ?? 0 } as const;
      if (actionFor('catchUp', target, 'follower', answer) === 'mark')
        target.attempt('writing to', () => target.missing.failCatchUp());
      else this.confirmed.add(following);
      return null;
    }
    // The error means that no epoch precedes the leader's.
    if (
      this.copies.has(following) &&
      (end !== null || errorCode === ErrorCode.OFFSET_OUT_OF_RANGE)
    ) {
      this.epochStartOffsets.set(following, end?.endOffset ?? 0);
      return null;
    }
    // The probe belongs to a copy that has been discarded.
    if (end !== null && asked.lastFetchedEpoch !== target.latestEpoch) return null;
    // Go on as if the fetch had been at the log end, and had returned no records.
    const fetchOffset = target.logEndOffset;
    const agrees = end?.leaderEpoch === asked.lastFetchedEpoch && end.endOffset >= fetchOffset;
    const divergingEpoch = agrees ? null : end;
    return onFetchResponse(target, { ...asked, fetchOffset }, { ...response, divergingEpoch });
  }

  /** Returns whether `target` could differ from the leader's state after it has appended these batches. */
  isNeeded(following: FollowedPartition, target: Log, batches: Buffer): boolean {
    const skipsOffsets = !hasEveryOffset(batches, target.logEndOffset);
    const answer: PeerAnswer = {
      kind: 'batches',
      skipsOffsets,
      isHeld: following.continuity.isUnbroken,
      compaction: following.compaction,
    };
    return COPY_FAULTS.some((fault) => actionFor(fault, target, 'follower', answer) === 'copy');
  }

  /** Returns whether `target` may append the batches, and records what they skip. */
  prepareAppend(following: FollowedPartition, target: Log, batches: Buffer): boolean {
    if (this.copies.has(following) && !this.space.fits(target, batches.length)) {
      this.abandon(following, target);
      return false;
    }
    return recordSkipped(following, target, batches);
  }

  /** Begins the copy, or begins it again. Returns why that is not possible now, or null. */
  begin(following: FollowedPartition, leaderStartOffset: number): string | null {
    this.discard(following);
    const { store } = this.logs;
    const log = following.partition.log!;
    const { logDirectory, topic, partition } = log;
    const obstacle = this.space.admit(following, this.copies);
    if (obstacle !== null) return obstacle;
    store.logger.info(
      `Copying ${topic}-${partition} again from broker ${following.leaderId}, because one of the two logs was ` +
        `compacted beyond offset ${log.logEndOffset}. Appending there could revive deleted keys or lose live ones.`,
    );
    const path = markedPath(store, logDirectory, topic, partition, 'unneeded');
    const startOffset = Math.max(log.logStartOffset, leaderStartOffset);
    this.copies.set(
      following,
      makeEmptyLog(store, newScratchArea(logDirectory), path, log, startOffset),
    );
    return null;
  }

  /** Returns whether there was a copy. */
  discard(following: FollowedPartition): boolean {
    const copy = this.copies.get(following);
    if (copy === undefined) return false;
    this.copies.delete(following);
    following.continuity.isUnbroken = false;
    const { store } = this.logs;
    copy.markDeleted();
    if (!store.uncreatedLogs.delete(copy))
      store.deleteLater(copy.logDirectory, copy.directory, true, 0);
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
    return [...this.copies].some(
      ([following, copy]) => copy.isOffline || this.mayFinish(following, copy),
    );
  }

  /**
   * Flushes the complete copies, lets the flushed ones replace their logs, and discards those whose space the other logs need.
   * Returns the partitions whose copy has ended, and whose next fetch therefore changes.
   */
  advance(): readonly FollowedPartition[] {
    if (this.copies.size === 0) return NONE;
    const before = [...this.copies];
    const { isClosing, nowMs } = this.logs.store;
    const checksSpace = nowMs >= this.spaceCheckAtMs;
    if (checksSpace) this.spaceCheckAtMs = nowMs + SPACE_CHECK_INTERVAL_MS;
    for (const [following, copy] of before) {
      if (isClosing || following.partition.log!.isOffline) this.discard(following);
      else if (copy.isOffline) this.abandon(following, copy);
      else if (this.mayFinish(following, copy)) this.finish(following, copy);
      else if (checksSpace && !this.space.fits(copy, 0)) this.abandon(following, copy);
    }
    return before.map(([following]) => following).filter((it) => !this.copies.has(it));
  }

  private doubtsTarget(following: FollowedPartition, log: Log): boolean {
    const isKnown =
      following.leaderEpoch <= log.missing.catchUp.target.leaderEpoch ||
      this.confirmed.has(following);
    return actionFor('catchUp', log, 'follower', isKnown ? HAS : PENDING) === 'ask';
  }

  private isMarked(log: Log): boolean {
    return actionFor('needsCopy', log, 'follower', PENDING) === 'copy';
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
    if (log.logDirectory !== realDirectory(copy.logDirectory)) {
      this.discard(following);
    } else if (copy.flushedEndOffset < copy.logEndOffset) {
      copy.requestFlush();
    } else if (!completeCopy(this.logs.store, log, copy)) {
      this.abandon(following, copy);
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

  /** Discards a copy that the disk has no room for. The replica keeps its old log, and stays out of the ISR. */
  private abandon(following: FollowedPartition, copy: Log): void {
    this.space.onFull(following, copy);
    this.discard(following);
    // Any other I/O error has been reported with its log directory.
    if (realDirectory(copy.logDirectory).error !== null) return;
    copy.store.logger.warn(
      `Discarded the copy of ${copy.topic}-${copy.partition} after ${copy.sizeBytes} bytes, because ` +
        `${copy.logDirectory.path} is nearly full. The replica stays out of the ISR until there is more space.`,
    );
  }
}
