/**
 * Runs the truncations of this broker's followers. Each sets aside what it removes, whatever the high watermark says:
 * a follower learns of it one fetch late, and restarts from a checkpoint.
 */
import type { Log } from '../log/log.ts';
import type { LogStore } from '../log/state/log-store.ts';
import { PreservingTruncation } from '../log/truncation/preserving-truncation.ts';
import type { NodeView } from '../node/node-view.ts';
import type { FollowedPartition } from './follower-requests.ts';
import type { Partition } from './partition.ts';
import { SetAsideRecords } from './set-aside-records.ts';

/** Copying a megabyte takes about a millisecond. */
const COPIED_BYTES_PER_TICK_MAX = 4 * 1024 * 1024;

export class FollowerTruncations {
  readonly setAside: SetAsideRecords;
  /** The number of truncations since startup that removed committed records. */
  committedCount = 0;
  private readonly node: NodeView;
  private readonly store: LogStore;
  private readonly running: Map<Partition, PreservingTruncation> = new Map();
  private readonly cancelled: Set<Partition> = new Set();
  private lastAtMs = 0;

  constructor(node: NodeView, store: LogStore) {
    this.node = node;
    this.store = store;
    this.setAside = new SetAsideRecords(node, store);
  }

  /** Starts to truncate the log to `offset`. The partition must not be fetched while `isRunning` returns true. */
  begin({ partition, leaderEpoch }: FollowedPartition, log: Log, offset: number): void {
    // A leader never loses records of its own epoch or a later one, unless its state was rolled back.
    const isCommitted =
      Math.max(offset, log.logStartOffset) < log.highWatermark ||
      log.epochForOffset(log.logEndOffset - 1) >= leaderEpoch;
    this.running.set(partition, this.prepare(log, offset, isCommitted));
  }

  /** Truncates at once, for the repair of a log that has no pending write. A full disk takes its directory offline. */
  truncateSync(log: Log, offset: number, isCommitted: boolean): void {
    if (offset >= log.logEndOffset) {
      log.truncateTo(offset, this.node.wallMs);
      return;
    }
    const truncation = this.prepare(log, offset, isCommitted);
    truncation.runSync();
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
    if (this.running.has(partition)) this.cancelled.add(partition);
  }

  nextDeadlineMs(): number {
    if (this.store.isClosing) return Infinity;
    for (const truncation of this.running.values()) if (!truncation.isWaiting) return 0;
    return this.setAside.nextDeadlineMs;
  }

  /** Runs a step of each truncation, and returns the partitions whose records the disk has no space to set aside. */
  advance(nowMs: number): Partition[] {
    const refused: Partition[] = [];
    let bytesLeft = COPIED_BYTES_PER_TICK_MAX;
    for (const [partition, truncation] of this.running) {
      if (bytesLeft <= 0) break;
      if (truncation.isWaiting) continue;
      const { copiedBytes } = truncation;
      truncation.advance(!this.cancelled.delete(partition));
      bytesLeft -= truncation.copiedBytes - copiedBytes;
      if (truncation.outcome !== null) this.running.delete(partition);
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
