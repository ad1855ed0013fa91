/**
 * The port through which another thread decompresses produced batches while their requests wait in a connection's queue.
 * It is only a cache: no request is parked for it, and validation has the same result with or without a summary. The
 * broker therefore stays deterministic, and a recording omits this port.
 */
import type { SummarySource } from '../../../protocol/records/batch-summary.ts';

export interface BatchSummarizer extends SummarySource {
  /** Returns whether the batches of a request of this size should be offered now. */
  wants(frameBytes: number): boolean;
  /** Announces a batch that will probably be passed to `take`. The bytes are valid only during the call. */
  offer(batch: Buffer): void;
}
