/**
 * Applies retention to logs in slices, with all fsyncs in the thread pool. Each phase is durable before the next begins:
 *
 * 1. A log whose active segment is due rolls. The log start offset advances past the due segments.
 * 2. The log start offsets are checkpointed, once for all logs.
 * 3. The segments are deleted.
 *
 * A log can change between two slices. The job then leaves it to the next run, which follows soon.
 */
import type { Log } from '../log.ts';
import type { Segment } from '../segments/segment.ts';
import type { LogStore } from '../state/log-store.ts';
import { DIRECTORY, type FlushTarget, flushOf, type Task } from '../tasks/task.ts';
import { Cost } from '../tasks/tick-budget.ts';
import { deleteSegment } from '../writing/log-deletion.ts';
import { prepareRoll, rollAt, rollBlocks, rollCost } from '../writing/log-roll.ts';
import { type DueSegments, findDueSegments, isUploading, mayDeleteFirst } from './retention.ts';

/** The most segments of a log that one step examines. It may have to read the end of each one's time index. */
const SEGMENTS_PER_STEP_MAX = 128;
/** A segment has a `.log` file, two indexes and a producer snapshot. */
const DELETION_COST = 4 * Cost.rename;

type Selection = {
  readonly log: Log;
  readonly layoutVersion: number;
  readonly segments: readonly Segment[];
};

export class RetentionJob {
  private readonly store: LogStore;
  private readonly wallMs: number;
  private readonly selections: Selection[] = [];

  constructor(store: LogStore, wallMs: number) {
    this.store = store;
    this.wallMs = wallMs;
  }

  *run(logs: Iterable<Log>, saveLogStarts: () => Task): Task {
    for (let left = logs; ; ) {
      yield* this.select(left);
      if (this.selections.length === 0) return;
      yield* saveLogStarts();
      const withMore: Log[] = [];
      for (const selection of this.selections.splice(0)) {
        if (!(yield* this.deleteSegments(selection))) this.store.retentionWaits = true;
        else if (selection.segments.length === SEGMENTS_PER_STEP_MAX) withMore.push(selection.log);
      }
      left = withMore;
    }
  }

  private *select(logs: Iterable<Log>): Task {
    const targets: FlushTarget[] = [];
    const prepared = new Map<Log, () => boolean>();
    for (const log of logs) {
      const due = this.findDue(log);
      if (due.needsRoll && rollBlocks(log, log.logEndOffset)) {
        prepared.set(log, yield* prepareRoll(log, targets));
      } else {
        yield this.take(log, due, false);
      }
    }
    yield { kind: 'flush', targets };
    for (const [log, isUnchanged] of prepared) {
      const isPrepared = isUnchanged();
      const due = this.findDue(log);
      if (due.needsRoll && !isPrepared) {
        due.needsRoll = false;
        due.segments.length = Math.min(due.segments.length, log.segments.count - 1);
        this.store.retentionWaits = true;
      }
      yield this.take(log, due, isPrepared);
    }
  }

  private findDue(log: Log): DueSegments {
    log.tail.dropEvicted();
    return findDueSegments(log, this.wallMs, SEGMENTS_PER_STEP_MAX);
  }

  /** Rolls the log if necessary, and advances its start offset past the due segments. Returns the cost. */
  private take(
    log: Log,
    { segments, reasons, needsRoll }: DueSegments,
    isPrepared: boolean,
  ): number {
    const costMicros =
      2 * Cost.visit + segments.length * Cost.rename + (needsRoll ? rollCost(log) : 0);
    if (needsRoll) rollAt(log, log.logEndOffset, this.wallMs, isPrepared);
    // An I/O error during the roll takes the log directory offline.
    if (segments.length === 0 || log.isOffline) return costMicros;
    const why = [...new Set(reasons.slice(0, segments.length))].join(' and ');
    this.store.logger.info(
      `Deleting ${segments.length} segment(s) of ${log.directory} due to ${why}.`,
    );
    if (!isUploading(log)) log.moveLogStartOffset(log.segments.at(segments.length)!.baseOffset);
    this.selections.push({ log, layoutVersion: log.layoutVersion, segments });
    return costMicros;
  }

  /** Returns false if the log has changed, so that some of the segments remain. */
  private *deleteSegments({ log, layoutVersion, segments }: Selection): Task<boolean> {
    for (const segment of segments) {
      const isDue = (): boolean =>
        log.layoutVersion === layoutVersion &&
        log.segments.at(0) === segment &&
        mayDeleteFirst(log);
      if (!isDue()) return false;
      const isInLog = log.segments.at(1)!.baseOffset > log.logStartOffset;
      // The log start offset does not hide an uploaded segment that a power loss restores. To leave no gap after such a
      // segment, each deletion must be durable before the next one.
      if (isInLog && (log.dirty.directory || !log.flush.isIdle)) yield flushOf(log, DIRECTORY);
      if (!isDue()) return false;
      log.attempt('deleting from', () => {
        deleteSegment(log, segment, log.config.fileDeleteDelayMs);
      });
      if (isInLog) log.markDirty('directory');
      yield DELETION_COST;
    }
    return true;
  }
}
