/**
 * Decides where a tiered log starts, and which remote segments to delete (Kafka's RLMExpirationTask).
 *
 * A broker's view of the metadata topic can be stale, so no decision here rests on the mere absence of a segment.
 */
import { assert } from '../../../base/assert.ts';
import type { Lineage } from './lineage.ts';
import type { RemoteSegments, SharedSegment } from './remote-segments.ts';
import { type RemoteSegment, SegmentState } from './segment-event.ts';

export type TieredLogView = Lineage & {
  readonly startOffset: number;
  readonly localStartOffset: number;
};

export type Retention = {
  /** `retention.bytes`, or -1 for no limit. */
  readonly bytesMax: number;
  /** The size of the local segments of which no record is uploaded. */
  readonly localOnlyBytes: number;
  /** Returns whether a segment with this largest timestamp is past `retention.ms`. */
  readonly isExpired: (timestamp: number, segment: RemoteSegment) => boolean;
};

/**
 * The age from which another broker's unfinished upload counts as abandoned. Deleting it at once would race with its
 * COPY_FINISHED event, after which replicas delete their local copies.
 */
const ABANDONED_AFTER_MS = 15 * 60_000;

/**
 * Returns the log start offset after the records that are known to be deleted. A replica's own value lags if the
 * previous leader deleted segments just before it failed, or if a crash lost the checkpoint.
 */
export function survivingStartOffset(segments: RemoteSegments, log: TieredLogView): number {
  const deletedEnd = Math.max(segments.deletedEndOffset, log.epochs[0]?.startOffset ?? 0);
  const available = Math.min(segments.firstOffsetFrom(log.startOffset, log), log.localStartOffset);
  return Math.max(log.startOffset, Math.min(deletedEnd, available));
}

/** Returns the log start offset after retention. Segments that overlap count once towards `retention.bytes`. */
export function retainedStartOffset(
  segments: RemoteSegments,
  log: TieredLogView,
  { bytesMax, localOnlyBytes, isExpired }: Retention,
): number {
  let [startOffset, removedBytes] = [log.startOffset, 0];
  let chainBytes: number | undefined;
  // The exact size takes a pass over all segments, so it is computed only if its upper bound exceeds the limit.
  const isTooLarge = (): boolean => {
    const remoteBytesMax = bytesMax - localOnlyBytes + removedBytes;
    if (bytesMax < 0 || segments.readableBytes < remoteBytesMax) return false;
    chainBytes ??= [...chainOf(segments, log)].reduce((sum, it) => sum + it.newBytes, 0);
    return chainBytes >= remoteBytesMax;
  };
  for (const { segment, endOffset, newBytes } of chainOf(segments, log)) {
    // Local records that were not uploaded have an age of their own, so retention must not pass over them.
    if (segment.startOffset > Math.max(startOffset, log.localStartOffset)) break;
    removedBytes += newBytes;
    if (!isExpired(segment.maxTimestamp, segment) && !isTooLarge()) break;
    startOffset = endOffset;
  }
  assert(startOffset <= log.endOffset, 'retention must not pass the log end offset');
  return startOffset;
}

/**
 * Yields the segments that have the log's remote records, oldest first. Leaders roll at different offsets, so a segment
 * may repeat the end of its predecessor. `newBytes` is a lower bound for the rest, so that retention never keeps too little.
 */
function* chainOf(
  segments: RemoteSegments,
  log: TieredLogView,
): Generator<SharedSegment & { readonly newBytes: number }> {
  for (let [offset, previousBytes] = [log.startOffset, 0]; ; ) {
    const next = segments.find(segments.firstOffsetFrom(offset, log), log);
    if (next === undefined) return;
    const { startOffset, endOffset, sizeBytes } = next.segment;
    // An unclean election can leave only the beginning of a segment in the log.
    const wholeBytes = next.endOffset < endOffset ? 0 : sizeBytes;
    yield {
      ...next,
      newBytes: Math.max(0, wholeBytes - (startOffset < offset ? previousBytes : 0)),
    };
    [offset, previousBytes] = [next.endOffset, sizeBytes];
  }
}

/** Returns the segments that the leader deletes. None of them is the only copy of a record in the log. */
export function findObsoleteSegments(
  segments: RemoteSegments,
  log: TieredLogView,
  wallMs: number,
): RemoteSegment[] {
  return [...segments.all()].filter(({ state, startOffset, endOffset, startedAtMs }) => {
    if (state === SegmentState.DELETE_STARTED || endOffset <= log.startOffset) return true;
    if (state !== SegmentState.COPY_STARTED || wallMs - startedAtMs < ABANDONED_AFTER_MS)
      return false;
    return segments.uploadedEndOffset(Math.max(startOffset, log.startOffset), log) >= endOffset;
  });
}
