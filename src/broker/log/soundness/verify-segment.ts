/**
 * Acts on the verdict of a segment: rebuilds what the batches determine (the indexes and the leader epoch cache), and
 * records damage, which readers then avoid and `replication/repair/replica-repairs.ts` repairs.
 */
import type { EpochEntry } from '../checkpoints.ts';
import { LEADER_EPOCH_FILE } from '../file-names.ts';
import type { Segment } from '../segments/segment.ts';
import type { LogState } from '../state/log-state.ts';
import type { Task } from '../tasks/task.ts';
import { rollAt, type WritableLog } from '../writing/log-roll.ts';
import { checkSegment, checkSegmentSync, type SegmentVerdict } from './segment-check.ts';

/** Checks a segment in slices and acts on the result. The caller must abandon the task if the segment leaves the log. */
export function* verifySegment(log: WritableLog, segment: Segment): Task {
  for (;;) {
    const wasRemoved = isRemoved(log, segment);
    const verdict = yield* checkSegment(log, segment);
    if (!needsIndexes(verdict) || verdict.bounds.sizeBytes === segment.sizeBytes) {
      applyVerdict(log, segment, verdict, wasRemoved);
      return;
    }
    // The rebuilt indexes lack the batches that were appended meanwhile, so end the segment and check it again.
    if (segment === log.segments.active) rollAt(log, log.logEndOffset, log.store.wallMs);
    yield () => segment.writtenBytes >= segment.sizeBytes;
  }
}

/** Like `verifySegment`, for a caller that has seen a sign of damage and cannot wait. Throws on an I/O error. */
export function verifySegmentSync(log: LogState, segment: Segment): void {
  const wasRemoved = isRemoved(log, segment);
  applyVerdict(log, segment, checkSegmentSync(log, segment), wasRemoved);
}

/** An open file stays readable after its removal, until the next restart. */
function isRemoved({ store }: LogState, segment: Segment): boolean {
  return segment.writtenBytes > 0 && !store.disk.exists(segment.file.path);
}

function needsIndexes({ damage, indexFaults, hasOtherAborts }: SegmentVerdict): boolean {
  return damage.length > 0 || indexFaults.length > 0 || hasOtherAborts;
}

/** Throws on an I/O error. */
export function applyVerdict(
  log: LogState,
  segment: Segment,
  verdict: SegmentVerdict,
  wasRemoved: boolean,
): void {
  const { store } = log;
  const { soundness, baseOffset: offset } = segment;
  const { bounds, damage } = verdict;
  const isWhole = bounds.sizeBytes === segment.sizeBytes;
  if (verdict.epochs !== null)
    soundness.hasOtherEpochs = !correctEpochs(log, verdict.epochs, bounds.endOffset);
  if (needsIndexes(verdict) && isWhole) rebuildIndexes(log, segment, verdict);
  soundness.isChecked = isWhole || !needsIndexes(verdict);
  soundness.hasGaps ||= verdict.hasGaps;
  soundness.hasTransactions ||= verdict.hasTransactions;
  soundness.firstOpenOffset =
    segment === log.segments.active || !isWhole ? -1 : verdict.firstOpenOffset;
  soundness.undecidedOffsets = verdict.undecidedOffsets;
  const removal = { startBytes: 0, endBytes: 0, startOffset: offset, endOffset: offset };
  const hadDamage = soundness.damage.length > 0;
  soundness.damage =
    wasRemoved && damage.length === 0 ? [{ reason: 'the file was removed', ...removal }] : damage;
  if (hadDamage || soundness.damage.length > 0) {
    soundness.distrust();
    store.coldReads.forget(log);
    store.damagedLogs.add(log);
  }
  if (damage.length === 0) soundness.trust(0, bounds.sizeBytes, store.nowMs, store.options.trustMs);
}

function rebuildIndexes(log: LogState, segment: Segment, verdict: SegmentVerdict): void {
  segment.adoptIndexes(verdict.rebuilt);
  // The index files of a damaged segment stay, because they may be the only sign that it has lost its end.
  if (verdict.damage.length > 0) return;
  for (const { suffix, reason } of verdict.indexFaults) {
    reportRebuilt(log, segment.pathOf(suffix), reason);
  }
  // The next flush writes the indexes of any other segment.
  if (segment.isFlushedWhole) segment.replaceIndexFiles();
}

export function reportRebuilt({ store }: LogState, path: string, reason: string): void {
  store.rebuiltFileCount++;
  store.logger.warn(`${path} is damaged: ${reason}; rebuilding it.`);
}

/** Puts the epochs of a segment's batches into the cache. Returns false if the cache cannot describe them. */
function correctEpochs(log: LogState, right: readonly EpochEntry[], endOffset: number): boolean {
  const { epochs } = log;
  const before = [...epochs.list()];
  const later = before.filter(({ startOffset }) => startOffset >= endOffset);
  if (endOffset < log.logEndOffset && later[0]?.startOffset !== endOffset) {
    const leaderEpoch = epochs.epochForOffset(endOffset);
    if (leaderEpoch > right.at(-1)!.leaderEpoch)
      later.unshift({ leaderEpoch, startOffset: endOffset });
  }
  const earlier = before.filter(({ startOffset }) => startOffset < right[0]!.startOffset);
  epochs.clear();
  epochs.prepend([...earlier, ...right, ...later]);
  const isRight = right.every((it) => epochs.epochForOffset(it.startOffset) === it.leaderEpoch);
  if (isRight) {
    epochs.truncateFromStart(log.logStartOffset);
    reportRebuilt(log, `${log.directory}/${LEADER_EPOCH_FILE}`, 'it does not match the batches');
  } else {
    epochs.clear();
    epochs.prepend(before);
  }
  log.saveEpochs();
  return isRight;
}
