/**
 * Finds the transaction markers that damaged ranges have held. Without its marker, a transaction would stay open, or be
 * decided by its producer's next one. The stored transaction indexes know the aborted transactions, and the producer state
 * knows the open ones, so any other transaction was committed.
 */

import { buildEndTxnMarkerBatch } from '../../../protocol/records/control-record.ts';
import {
  baseOffset,
  isControlBatch,
  isTransactional,
  maxTimestamp,
  producerEpoch,
  producerId,
  setBaseOffset,
  setPartitionLeaderEpoch,
} from '../../../protocol/records/record-batch.ts';
import type { Log } from '../log.ts';
import { readEndTxnMarker } from '../producers/end-txn-marker.ts';
import type { Hole } from '../scan/hole.ts';
import { SegmentScan } from '../scan/segment-scan.ts';
import type { AbortedEntry } from '../segments/transaction-index.ts';
import { boundsOf } from '../soundness/segment-check.ts';
import { runBlocking } from '../tasks/task.ts';

/** A transactional batch. `ends` is null unless it is a marker. */
type Step = {
  readonly offset: number;
  readonly epoch: number;
  readonly timestamp: number;
  readonly ends: 'abort' | 'commit' | null;
};

/** Returns the markers to write at the start of each range, by its start offset. `aborted` is from the index files. */
export function findLostMarkers(
  log: Log,
  damage: readonly Hole[],
  aborted: readonly AbortedEntry[],
): Map<number, Buffer[]> {
  const markers = new Map(damage.map(({ startOffset }) => [startOffset, [] as Buffer[]]));
  for (const [id, steps] of stepsByProducer(log, damage)) {
    for (const { startOffset, endOffset } of damage) {
      const last = steps.findLast(({ offset }) => offset < startOffset);
      const batches = markers.get(startOffset)!;
      const offset = startOffset + batches.length;
      if (last === undefined || last.ends !== null || offset >= endOffset) continue;
      const abort = aborted.find(
        (it) =>
          it.producerId === id && it.firstOffset <= last.offset && last.offset < it.lastOffset,
      );
      const next = steps.find((it) => it.offset > last.offset && it.ends !== null);
      const openOffset = log.producers.find(id)?.currentTxnFirstOffset ?? -1;
      const isOpen = openOffset >= 0 && openOffset <= last.offset;
      const isLost =
        abort === undefined ? !isOpen && next?.ends !== 'commit' : abort.lastOffset < endOffset;
      if (!isLost) continue;
      const isCommit = abort === undefined;
      const batch = buildEndTxnMarkerBatch(isCommit, 0, id, last.epoch, last.timestamp);
      setBaseOffset(batch, 0, offset);
      setPartitionLeaderEpoch(batch, 0, log.epochForOffset(offset));
      batches.push(batch);
      steps.splice(steps.indexOf(last) + 1, 0, {
        ...last,
        offset,
        ends: isCommit ? 'commit' : 'abort',
      });
    }
  }
  return markers;
}

/** Keeps only the steps that matter: each producer's last one before a range, and its first marker after one. */
function stepsByProducer(log: Log, damage: readonly Hole[]): Map<number, Step[]> {
  const byProducer = new Map<number, Step[]>();
  const rangeAfter = (offset: number): number => damage.findIndex((it) => it.startOffset > offset);
  const visit = (buffer: Buffer, at: number): void => {
    if (!isTransactional(buffer, at)) return;
    const steps = byProducer.get(producerId(buffer, at)) ?? [];
    byProducer.set(producerId(buffer, at), steps);
    const offset = baseOffset(buffer, at);
    const isAbort = isControlBatch(buffer, at) && readEndTxnMarker(buffer, at)?.isAbort === true;
    const ends = isControlBatch(buffer, at) ? (isAbort ? 'abort' : 'commit') : null;
    const inSpan = steps.filter((it) => rangeAfter(it.offset) === rangeAfter(offset));
    const last = inSpan.at(-1);
    if (last !== undefined && last !== inSpan.find((it) => it.ends !== null)) steps.pop();
    steps.push({
      offset,
      epoch: producerEpoch(buffer, at),
      timestamp: maxTimestamp(buffer, at),
      ends,
    });
  };
  for (const segment of log.segments.all) {
    runBlocking(log.store, new SegmentScan(segment.file, boundsOf(log, segment), visit).run());
  }
  return byProducer;
}
