/**
 * Runs the truncations of this broker's followers. Each sets aside what it removes, whatever the high watermark says, unless a
 * former leader knows that no client was told of the records.
 */
import type { PeerAnswer } from '../core/replica/peer-answer.ts';
import { actionFor } from '../core/replica/repair-table.ts';
import type { Log } from '../log/log.ts';
import type { LogStore } from '../log/state/log-store.ts';
import { runBlocking } from '../log/tasks/task.ts';
import type { Lane } from '../log/tasks/task-runner.ts';
import type { BudgetShare } from '../log/tasks/tick-budget.ts';
import { PreservingTruncation } from '../log/truncation/preserving-truncation.ts';
import type { NodeView } from '../node/node-view.ts';
import type { FollowedPartition } from './follower-requests.ts';
import type { Partition } from './partition.ts';
import { SetAsideRecords } from './set-aside-records.ts';

/** Copying a megabyte takes about a millisecond. */
const COPIED_BYTES_PER_TICK_MAX = 4 * 1024 * 1024;

const CUTS = ['cleanedCut', 'committedCut'] as const;

export class FollowerTruncations {
  readonly setAside: SetAsideRecords;
  /** The number of truncations since startup that removed committed records. */
  committedCount = 0;
  private readonly node: NodeView;
  private readonly store: LogStore;
  private readonly running: Map<Partition, { truncation: PreservingTruncation; lane: Lane }> =
    new Map();
  private readonly share: BudgetShare;
  private lastAtMs = 0;

  constructor(node: NodeView, store: LogStore) {
    this.node = node;
    this.store = store;
    this.share = store.budget.newShare();
    this.setAside = new SetAsideRecords(node, store);
  }

  /** Starts to truncate the log to `offset`. The partition must not be fetched while `isRunning` returns true. */
  begin({ partition, leaderEpoch }: FollowedPartition, log: Log, offset: number): void {
    const answer: PeerAnswer = {
      kind: 'divergence',
      endOffset: offset,
      lacksOwnEpoch: log.epochForOffset(log.logEndOffset - 1) >= leaderEpoch,
      isSuccessor: leaderEpoch === partition.ledEpoch + 1,
    };
    if (CUTS.some((fault) => actionFor(fault, log, 'follower', answer) === 'mark')) {
      // The truncated log does not show what it has lost, so it is marked durably first.
      log.attempt('writing to', () => {
        // If this replica has to lead, a follower with the older record must not keep it.
        log.missing.tombstones.extendTo(offset);
        log.missing.setNeedsCopy(true);
      });
    }
    if (offset >= log.logEndOffset) {
      log.truncateTo(offset, this.node.wallMs);
      return;
    }
    const action = actionFor('divergence', log, 'follower', answer);
    const truncation = this.prepare(log, offset, action === 'report');
    // The replica may be elected before its next fetch. With a shorter log, it would make the others truncate committed records.
    truncation.keepsDamage = true;
    if (action === 'truncate')
      truncation.unacknowledgedOffset = Math.max(partition.awaitsCommitOffset, log.highWatermark);
    const lane = this.store.runner.newLane(this.share).add(truncation.run(), truncation.scope);
    this.running.set(partition, { truncation, lane });
  }

  /** Truncates at once, for the repair of a log that has no pending write. A full disk takes its directory offline. */
  truncateSync(log: Log, offset: number, isCommitted: boolean): void {
    if (offset >= log.logEndOffset) {
      log.truncateTo(offset, this.node.wallMs);
      return;
    }
    const truncation = this.prepare(log, offset, isCommitted);
    truncation.mayUseReserve = true;
    if (log.isOffline) return;
    this.store.attempt(log.logDirectory, truncation.scope.doing, () => {
      runBlocking(this.store, truncation.run());
      if (truncation.outcome === 'noSpace') throw new Error('the disk is full');
    });
    if (truncation.outcome === 'truncated') this.onTruncated(truncation);
  }

  private prepare(log: Log, offset: number, isCommitted: boolean): PreservingTruncation {
    const { logDirectory, topic, topicId } = log;
    // The time makes the file names unique.
    const atMs = Math.max(Math.floor(this.node.wallMs), this.lastAtMs + 1);
    this.lastAtMs = atMs;
    const origin = { logDirectory, topic, topicId, partition: log.partition, atMs, isCommitted };
    return new PreservingTruncation(log, offset, origin, this.setAside.bytesMax);
  }

  isRunning(partition: Partition): boolean {
    return this.running.has(partition);
  }

  /** Leaves the log as it is, because the leader that asked for the truncation has been replaced. */
  cancel(partition: Partition): void {
    const running = this.running.get(partition);
    if (running !== undefined) running.truncation.isCancelled = true;
  }

  nextDeadlineMs(): number {
    if (this.store.isClosing) return Infinity;
    for (const { lane } of this.running.values()) if (lane.isDue) return 0;
    return this.setAside.nextDeadlineMs;
  }

  /** Runs a step of each truncation, and returns the partitions whose records the disk has no space to set aside. */
  advance(nowMs: number): Partition[] {
    const refused: Partition[] = [];
    let bytesLeft = COPIED_BYTES_PER_TICK_MAX;
    for (const [partition, { truncation, lane }] of this.running) {
      if (bytesLeft <= 0) break;
      const { copiedBytes } = truncation;
      lane.advance();
      bytesLeft -= truncation.copiedBytes - copiedBytes;
      if (lane.isEmpty) this.running.delete(partition);
      if (truncation.outcome === 'truncated') this.onTruncated(truncation);
      if (truncation.outcome === 'noSpace') refused.push(partition);
    }
    this.setAside.onDeadlines(nowMs);
    return refused;
  }

  private onTruncated(truncation: PreservingTruncation): void {
    const { log, origin, files, droppedBytes, endOffset } = truncation;
    this.node.logger.info('Truncating the log to match the leader', {
      partition: `${log.topic}-${log.partition}`,
      from: log.logEndOffset,
      to: endOffset,
    });
    if (files.length === 0 && droppedBytes === 0) return;
    if (origin.isCommitted) this.committedCount++;
    this.setAside.add(truncation);
  }
}
