/** The dependencies of the ShareFetch and ShareAcknowledge handlers, chiefly the share partitions. */
import type { ShareAcknowledgeRequest } from '../../../protocol/generated/share-acknowledge.ts';
import type { ShareFetchRequest } from '../../../protocol/generated/share-fetch.ts';
import type { Connections } from '../../connections/connections.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type {
  AcknowledgedPartition,
  AcknowledgeOutcome,
} from '../../coordinators/share-partitions/share-fetch-plan.ts';
import type { SharePartitions } from '../../coordinators/share-partitions/share-partitions.ts';
import type { LogManager } from '../../log/manager/log-manager.ts';
import type { BrokerCounters } from '../../node/broker-counters.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import type { QuotaHost } from '../../quotas/quota-host.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import type { RemoteTier } from '../../tiering/remote-tier.ts';
import type { HandlerPorts } from '../handler-ports.ts';

export interface ShareRecordPorts extends HandlerPorts {
  readonly tickets: TicketOpener<ShareRecordFollowUp>;
  readonly connections: Connections;
  readonly counters: BrokerCounters;
  readonly logs: LogManager;
  readonly quotas: QuotaHost;
  readonly partitions: PartitionTable;
  readonly sharePartitions: SharePartitions;
  readonly tier: RemoteTier | null;
}

/** The acknowledgement status of one partition. `outcome` is null while the share partition is processing it. */
export type PartitionAcknowledgement = Omit<AcknowledgedPartition, 'outcome'> & {
  readonly outcome: AcknowledgeOutcome | null;
};

/** Resumes a request after the acknowledgements of all its partitions have been persisted or rejected. */
export type ShareRecordFollowUp =
  | {
      readonly kind: 'shareFetchAcknowledged';
      readonly context: RequestContext;
      readonly request: ShareFetchRequest;
      readonly partitions: readonly PartitionAcknowledgement[];
    }
  | {
      readonly kind: 'shareAcknowledged';
      readonly context: RequestContext;
      readonly request: ShareAcknowledgeRequest;
      readonly partitions: readonly PartitionAcknowledgement[];
    };
