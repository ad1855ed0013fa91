/** The check of batches that the broker loads as its own state. They may come from a peer that has not verified them. */
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import {
  baseOffset,
  batchSizeBytes,
  hasWholeBatch,
} from '../../../protocol/records/record-batch.ts';
import { findFrameFault } from '../scan/batch-frame.ts';
import type { LogState } from '../state/log-state.ts';

export class DamagedBatchError extends ProtocolError {}

/**
 * Checks the whole batches in `bytes`, whose last one may be cut off.
 *
 * @throws {DamagedBatchError} If one is not intact, or there are bytes but no whole batch.
 */
export function requireIntactBatches(bytes: Buffer): void {
  let at = 0;
  for (; hasWholeBatch(bytes, at, bytes.length); at += batchSizeBytes(bytes, at)) {
    const fault = findFrameFault(bytes, at, bytes.length);
    if (fault !== null)
      throw new DamagedBatchError(
        `the batch at offset ${baseOffset(bytes, at)} is damaged: ${fault}`,
      );
  }
  if (at === 0 && bytes.length > 0) throw new DamagedBatchError('the first batch is incomplete');
}

/** Has the segment with this offset checked, so that its damage is reported and repaired. */
export function suspectOffset(log: LogState, offset: number): void {
  log.requestCheck(log.segments.at(Math.max(0, log.segments.floorIndex(offset)))!, true);
}
