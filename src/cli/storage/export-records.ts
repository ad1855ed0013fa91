/**
 * `odradek dump-log --export`: prints the records of consecutive segments of one partition as input for `odradek produce
 * --json-input`. A first pass validates every batch and finds the outcomes of the transactions, so
 * that a damaged file prints nothing and an aborted record is never produced again.
 */
import { partitionPoint } from '../../base/collections/binary-search.ts';
import { crc32c } from '../../base/crc32c.ts';
import { UserError } from '../../base/user-error.ts';
import { LOG_SUFFIX } from '../../broker/log/file-names.ts';
import { readEndTxnMarker } from '../../broker/log/producers/end-txn-marker.ts';
import { recordJson } from '../../client/copy/record-line.ts';
import { decodeBatch } from '../../protocol/records/decode-batch.ts';
import {
  baseOffset,
  CRC_START,
  crc,
  isControlBatch,
  lastOffset,
  producerId,
} from '../../protocol/records/record-batch.ts';
import { segmentBatches } from '../kafka-tools/segments/segment-batches.ts';
import { printNote, writeOut } from '../output.ts';

type Marker = { readonly offset: number; readonly isAbort: boolean };

export async function exportRecords(paths: readonly string[]): Promise<void> {
  const markersByProducer = findMarkers(paths);
  const skipped = { aborted: 0, open: 0 };
  for (const bytes of validBatches(paths)) {
    if (isControlBatch(bytes, 0)) continue;
    const batch = decodeBatch(bytes);
    const markers = markersByProducer.get(batch.producerId) ?? [];
    const marker =
      markers[partitionPoint(0, markers.length, (i) => markers[i]!.offset < batch.baseOffset)];
    if (batch.isTransactional && marker?.isAbort !== false) {
      skipped[marker === undefined ? 'open' : 'aborted'] += batch.recordCount;
    } else {
      await writeOut(
        Buffer.from(batch.records.map((it) => `${recordJson(it, 'base64')}\n`).join('')),
      );
    }
  }
  for (const [kind, count] of Object.entries(skipped)) {
    if (count > 0)
      printNote(`skipped ${count} record(s) of ${kind} transactions; --records prints them`);
  }
}

function findMarkers(paths: readonly string[]): Map<number, Marker[]> {
  const byProducer = new Map<number, Marker[]>();
  for (const bytes of validBatches(paths)) {
    const marker = isControlBatch(bytes, 0) ? readEndTxnMarker(bytes, 0) : null;
    if (marker === null) continue;
    const markers = byProducer.get(producerId(bytes, 0)) ?? [];
    markers.push({ offset: baseOffset(bytes, 0), isAbort: marker.isAbort });
    byProducer.set(producerId(bytes, 0), markers);
  }
  return byProducer;
}

function* validBatches(paths: readonly string[]): Generator<Buffer> {
  let nextOffset = 0;
  for (const path of paths) {
    try {
      if (!path.endsWith(LOG_SUFFIX)) throw new Error('expected a file that ends in .log');
      for (const piece of segmentBatches(path)) {
        if ('reason' in piece) throw new Error(piece.reason);
        const { bytes, position } = piece;
        if (crc32c(bytes, CRC_START, bytes.length) !== crc(bytes, 0)) {
          throw new Error(`the batch at byte ${position} has a wrong checksum`);
        }
        if (baseOffset(bytes, 0) < nextOffset) {
          throw new Error(
            'offsets go backwards: pass the files of one log or one truncation, in order',
          );
        }
        nextOffset = lastOffset(bytes, 0) + 1;
        yield bytes;
      }
    } catch (error) {
      throw new UserError(`cannot export ${path}: ${(error as Error).message}`);
    }
  }
}
