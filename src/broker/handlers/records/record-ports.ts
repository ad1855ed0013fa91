/** The dependencies of the record handlers: the partitions and the requests that are parked on them. */
import type { RateLimitedWarnings } from '../../../base/rate-limited-warnings.ts';
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../protocol/generated/list-offsets.ts';
import type { ProduceRequest } from '../../../protocol/generated/produce.ts';
import type { Connections } from '../../connections/connections.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { EarlyFetches, FetchWaitPort } from '../../coordinators/groups/early-fetches.ts';
import type { GroupHost } from '../../coordinators/groups/group-host.ts';
import type { TransactionHost } from '../../coordinators/transactions/transaction-host.ts';
import type {
  VerificationErrors,
  Verifications,
} from '../../coordinators/transactions/transaction-verification.ts';
import type { LogManager } from '../../log/manager/log-manager.ts';
import type { AuditPort } from '../../node/audit-port.ts';
import type { BrokerCounters } from '../../node/broker-counters.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import type { MemorySpace } from '../../node/memory-space.ts';
import type { ResponseQueue } from '../../node/response-queue.ts';
import type { QuotaHost } from '../../quotas/quota-host.ts';
import type { DeleteRecordsPurgatory } from '../../replication/delete-records-purgatory.ts';
import type { FetchSessions } from '../../replication/fetch-session.ts';
import type { LastFetches } from '../../replication/last-fetches.ts';
import type { OffsetSearches } from '../../replication/offset-searches.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import type { ProduceCounters } from '../../replication/produce-counters.ts';
import type { ProduceFetchPurgatory } from '../../replication/produce-fetch-purgatory.ts';
import type { Redeliveries } from '../../replication/redeliveries.ts';
import type { ReplicaRepairs } from '../../replication/repair/replica-repairs.ts';
import type { Replication } from '../../replication/replication.ts';
import type { RegisteredSchemas } from '../../schemas/registered-schemas.ts';
import type { RemoteTier } from '../../tiering/remote-tier.ts';
import type { HandlerPorts } from '../handler-ports.ts';
import type { BatchSummarizer } from './batch-summarizer.ts';
import type { RefusedBatches } from './refused-batches.ts';

export interface RecordPorts extends HandlerPorts {
  readonly tickets: TicketOpener<RecordFollowUp>;
  readonly connections: Connections;
  readonly counters: BrokerCounters;
  readonly warnings: RateLimitedWarnings;
  readonly quotas: QuotaHost;
  readonly logs: LogManager;
  /** Null unless the data is in memory. */
  readonly memorySpace: MemorySpace | null;
  readonly partitions: PartitionTable;
  readonly replication: Replication;
  readonly repairs: ReplicaRepairs;
  readonly waiting: ProduceFetchPurgatory;
  readonly deletions: DeleteRecordsPurgatory;
  readonly searches: OffsetSearches;
  readonly fetchSessions: FetchSessions;
  readonly lastFetches: LastFetches;
  /** The group coordinator. A Fetch can show that a disconnected member has returned. */
  readonly groups: GroupHost;
  /** Null if `odradek.fetch.early.response` is `false`. */
  readonly earlyFetches: EarlyFetches | null;
  /** Null outside tests. */
  readonly faultPort: FetchWaitPort | null;
  readonly redeliveries: Redeliveries;
  /** Null outside tests. */
  readonly clientWatch: {
    onDelivery(connectionId: number, partition: Partition, offset: number): void;
  } | null;
  readonly refusedBatches: RefusedBatches;
  readonly produceWatch: ProduceCounters;
  /** The transaction coordinator. Produce uses it to verify that a partition belongs to a producer's transaction. */
  readonly transactions: TransactionHost;
  /** The registered schemas, for topics with schema validation. */
  readonly schemas: RegisteredSchemas;
  readonly summarizer: BatchSummarizer | null;
  readonly responses: ResponseQueue;
  /** Null except in a test broker. */
  readonly audit: AuditPort | null;
  /** Null unless the broker has tiered storage. */
  readonly tier: RemoteTier | null;
}

/** A partition of a ListOffsets request whose search by timestamp waits for the remote tier, or for the check of a segment. */
export type WaitingSearch = {
  readonly partition: Partition;
  readonly timestamp: number;
  /** The partition's entry in the response, to be overwritten with the result. */
  readonly answer: ListOffsetsResponse['topics'][number]['partitions'][number];
};

export type RecordFollowUp =
  /** Completes a ListOffsets response with the results of the searches that had to wait. */
  | {
      readonly kind: 'searchedOffsets';
      readonly context: RequestContext;
      readonly request: ListOffsetsRequest;
      readonly response: ListOffsetsResponse;
      readonly searches: readonly WaitingSearch[];
    }
  /** Resumes a Produce request after its transaction has been verified or rejected. */
  | {
      readonly kind: 'produce';
      readonly context: RequestContext;
      readonly request: ProduceRequest;
      readonly verifications: Verifications;
      readonly unverifiable: VerificationErrors;
    }
  /** Resumes a Produce request that has waited for a new leader's check of its open transaction. */
  | {
      readonly kind: 'transactionChecked';
      readonly context: RequestContext;
      readonly request: ProduceRequest;
    }
  /** Resumes a Produce request after `_schemas` has been read up to the request's arrival, or reading has timed out. */
  | {
      readonly kind: 'schemas';
      readonly context: RequestContext;
      readonly request: ProduceRequest;
    };
