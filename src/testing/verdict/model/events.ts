/** What a broker tells the model. `testing/audit` translates requests and responses into these events. */

import type { Commit } from './commits.ts';
import type { AuditClient, PartitionName } from './partition-history.ts';
import type { Append, ProduceResult, SentBatch } from './sent-batch.ts';
import type { ProducerInit } from './transactions.ts';

/** An event of one client in one partition. */
type InPartition = { readonly client: AuditClient; readonly name: PartitionName };

/** An event of one member of a group. */
type OfMember = {
  readonly client: AuditClient;
  readonly groupId: string;
  readonly memberId: string;
};

type WriteEvent =
  /** A Produce request has arrived. Each batch stands for itself in the next two events. */
  | {
      readonly type: 'produced';
      readonly client: AuditClient;
      readonly transactionalId: string | null;
      readonly batches: readonly SentBatch[];
      readonly wallMs: number;
    }
  | {
      readonly type: 'appended';
      readonly batch: SentBatch;
      readonly append: Append;
      readonly partitionCount: number;
    }
  /** The client has its acknowledgement or its error, or will never get either. */
  | {
      readonly type: 'answered';
      readonly batch: SentBatch;
      readonly result: ProduceResult;
      readonly wallMs: number;
    }
  /** An append that the audit does not judge, such as one of the test helpers. Groups must still read it. */
  | {
      readonly type: 'seeded';
      readonly name: PartitionName;
      readonly bytes: Buffer;
      readonly append: Append;
    }
  /** DeleteRecords has raised the log start offset. With `isPurge`, it has asked for all records. */
  | {
      readonly type: 'trimmed';
      readonly name: PartitionName;
      readonly startOffset: number;
      readonly isPurge: boolean;
    }
  | {
      readonly type: 'producerStarted';
      readonly client: AuditClient;
      readonly init: ProducerInit;
      readonly wallMs: number;
    }
  | { readonly type: 'transactionEnding'; readonly transactionalId: string }
  | {
      readonly type: 'transactionEnded';
      readonly transactionalId: string;
      readonly result: 'committed' | 'aborted' | 'failed';
    };

type ReadEvent =
  /** OffsetFetch has returned the group's committed offset, or -1. */
  | (InPartition & { readonly type: 'lookedUp'; readonly groupId: string; readonly offset: number })
  /** ListOffsets has returned an offset. `end` is undefined for a lookup by time. */
  | (InPartition & {
      readonly type: 'listed';
      readonly end: 'earliest' | 'latest' | undefined;
      readonly offset: number;
    })
  | (InPartition & { readonly type: 'fetched'; readonly offset: number })
  | (InPartition & {
      readonly type: 'fetchFailed';
      readonly startOffset: number;
      readonly isOutOfRange: boolean;
    })
  /** A Fetch response has brought the records before `endOffset`, if any. */
  | (InPartition & {
      readonly type: 'delivered';
      readonly endOffset: number;
      readonly startOffset: number;
      readonly highWatermark: number;
      readonly isCommittedOnly: boolean;
    })
  /** OffsetCommit, or TxnOffsetCommit if there is a transactional id. */
  | (Omit<Commit, 'history'> &
      InPartition & {
        readonly type: 'committed';
        readonly isStored: boolean;
        readonly transactionalId: string | null;
      });

type GroupEvent =
  /** A member asks to join. With `isForMetadata`, it says that new partitions are the reason. */
  | (OfMember & {
      readonly type: 'joined';
      readonly pollTimeoutAtMs: number;
      readonly isForMetadata: boolean;
    })
  /** A heartbeat of the consumer protocol (KIP-848) has been handled. Only a join has the timeout. */
  | (OfMember & { readonly type: 'heartbeat'; readonly pollTimeoutAtMs: number | null })
  /** With `isIncremental`, the member keeps its positions in the partitions that it already owns. */
  | (OfMember & {
      readonly type: 'assigned';
      readonly names: readonly PartitionName[];
      readonly isIncremental: boolean;
    })
  /** The coordinator has returned an error, which gives the member a reason to rejoin. */
  | (OfMember & { readonly type: 'rejected' })
  | (OfMember & { readonly type: 'left'; readonly wallMs: number })
  | { readonly type: 'offsetsDeleted'; readonly groupId: string };

export type AuditEvent =
  | WriteEvent
  | ReadEvent
  | GroupEvent
  /** A client has sent ApiVersions. */
  | {
      readonly type: 'identified';
      readonly clientId: string;
      readonly version: number;
      readonly softwareName: string;
    };
