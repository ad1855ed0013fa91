/** One partition's batch in a Produce request, and what became of it. */
import { recordDigests } from '../../../protocol/records/record-digests.ts';
import type { AuditClient, PartitionName } from './partition-history.ts';
import type { Transaction } from './transactions.ts';

export type Append = {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Whether the broker took the batch for a retry. The offsets are then those of the earlier batch. */
  readonly isDuplicate: boolean;
};

export type SentBatch = {
  readonly client: AuditClient;
  readonly name: PartitionName;
  readonly acks: number;
  /** The batch, which may be malformed. Its memory is reused when the request has ended. */
  readonly bytes: Buffer;
  /** The model sets this field and the next. */
  transaction: Transaction | null;
  /** Null unless the log has accepted the batch. */
  append: Append | null;
};

export type ProduceResult = {
  /** The error code that the client has received, or null if it got no response. With acks=0, the broker's error. */
  readonly errorCode: number | null;
  /** Whether the broker has acknowledged the batch, even if the client has not received that. */
  readonly isAcknowledged: boolean;
  /** Whether the client has closed its connection instead of waiting for a slow acknowledgement. */
  readonly isAbandoned?: boolean;
};

/** Counts the records of a batch by content. A malformed batch counts as one record. */
export function countByDigest(bytes: Buffer): Map<number, number> {
  const counts = new Map<number, number>();
  for (const digest of recordDigests(bytes)) counts.set(digest, (counts.get(digest) ?? 0) + 1);
  return counts;
}
