/** A ShareFetch with its partitions resolved once, however often the request is woken. */
import type { Uuid } from '../../../base/uuid.ts';
import type { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  ShareFetchRequest,
  ShareFetchResponsePartitionData,
} from '../../../protocol/generated/share-fetch.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { OffsetRange } from '../../core/share-partition/deliveries.ts';
import type { Partition } from '../../replication/partition.ts';

/** The result of the acknowledgements for one partition. */
export type AcknowledgeOutcome = {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
};

export const NOTHING_RELEASED: ShareFetchPlan['released'] = new Map();

export type AcknowledgedPartition = {
  readonly topicId: Uuid;
  readonly partitionIndex: number;
  readonly outcome: AcknowledgeOutcome;
};

export type ReadSharePartition = {
  readonly topicId: Uuid;
  readonly data: ShareFetchResponsePartitionData;
};

export type ShareFetchPlan = {
  readonly context: RequestContext;
  readonly request: ShareFetchRequest;
  readonly groupId: string;
  /** The partitions to read. */
  readonly partitions: readonly Partition[];
  readonly deadlineMs: number;
  /** If not null, nothing is read and the request fails with this error at its deadline. */
  readonly refusal: ErrorCode | null;
  /** The results for partitions that are unauthorized or unavailable on this broker. They are added to the response. */
  readonly refused: readonly ReadSharePartition[];
  /** The results of the acknowledgements in the request. */
  readonly acknowledged: readonly AcknowledgedPartition[];
  /** The records that the request itself has released. It acquires them again only if it finds no others. */
  readonly released: ReadonlyMap<Partition, readonly OffsetRange[]>;
  /** Whether the request waits for a disk read. */
  readonly isReading: boolean;
};
