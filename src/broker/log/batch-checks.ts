/**
 * Multi-threaded log recovery (`num.recovery.threads.per.data.dir`). The loader recovers logs from the front of the
 * list while worker threads validate the batches of logs from the back. The loader builds indexes, leader epochs and
 * producer state from the validated batches. It reads the file itself from the first batch that was not validated, so
 * only the loader decides where a log is truncated.
 */
import {
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  isControlBatch,
} from '../../protocol/records/record-batch.ts';

export type UncheckedLog = {
  readonly directory: string;
  /** The log's recovery point. Segments that end before it need no validation. */
  readonly recoveryPoint: number;
};

/**
 * The valid batches at the start of each segment, keyed by the name of its `.log` file. Only headers are included,
 * except for control batches, whose records are needed to end transactions.
 */
export type CheckedBatches = ReadonlyMap<string, Buffer>;

export interface BatchChecks {
  /**
   * Returns the batches that a worker thread validated for the log in `directory`, and blocks if the worker is still
   * busy with that log. Returns null if no worker has a result; the caller then validates the log itself.
   */
  take(directory: string): CheckedBatches | null;
  close(): void;
}

/**
 * Returns the number of bytes that a batch occupies in `CheckedBatches`: its full size for a control batch, otherwise
 * the size of its header.
 */
export function checkedSizeBytes(batches: Buffer, position: number): number {
  return isControlBatch(batches, position) ? batchSizeBytes(batches, position) : HEADER_SIZE_BYTES;
}
