/**
 * The interface that request dispatch and response delivery use: everything that handlers use, plus the parts that make
 * internal requests and handle their responses.
 */
import type { RateLimitedWarnings } from '../../base/rate-limited-warnings.ts';
import type { AnnouncedServices } from '../../protocol/describe-diagnostics.ts';
import type { BrokerLifecycle, LifecycleFollowUp } from '../controller/broker-lifecycle.ts';
import type { ChannelRequest } from '../controller/controller-channel.ts';
import type { ControllerRegistrar, RegistrarFollowUp } from '../controller/controller-registrar.ts';
import type { DeadLetterFollowUp } from '../coordinators/share-partitions/dead-letter-writer.ts';
import type { SharePartitionFollowUp } from '../coordinators/share-partitions/share-partitions.ts';
import type {
  ShareStateClient,
  ShareStateClientFollowUp,
} from '../coordinators/share-state/share-state-client.ts';
import type { TransactionHostFollowUp } from '../coordinators/transactions/transaction-host.ts';
import type { ClusterFollowUp, ClusterPorts } from '../handlers/cluster/cluster-ports.ts';
import type { ControllerPorts } from '../handlers/controller/controller-ports.ts';
import type { GroupFollowUp, GroupPorts } from '../handlers/groups/group-ports.ts';
import type { RecordFollowUp, RecordPorts } from '../handlers/records/record-ports.ts';
import type { SecurityPorts } from '../handlers/security/security-ports.ts';
import type {
  ShareRecordFollowUp,
  ShareRecordPorts,
} from '../handlers/share-records/share-record-ports.ts';
import type {
  ShareStateFollowUp,
  ShareStatePorts,
} from '../handlers/share-state/share-state-ports.ts';
import type { TelemetryPorts } from '../handlers/telemetry/telemetry-ports.ts';
import type {
  TransactionFollowUp,
  TransactionPorts,
} from '../handlers/transactions/transaction-ports.ts';
import type { InternalTickets } from '../node/internal-tickets.ts';
import type {
  DirectoryAssignment,
  DirectoryFollowUp,
} from '../replication/directory-assignment.ts';
import type { ReplicationFollowUp } from '../replication/replication.ts';
import type { ApiTable } from './api-table.ts';
import type { ClientWatch } from './client-watch/client-watch.ts';
import type { DecidedConfigs } from './config-forwarding.ts';
import type { FaultPort } from './fault-port.ts';
import type { RecentClientErrors } from './recent-client-errors.ts';

export interface RequestPorts
  extends ClusterPorts,
    ControllerPorts,
    GroupPorts,
    RecordPorts,
    SecurityPorts,
    ShareRecordPorts,
    ShareStatePorts,
    TelemetryPorts,
    TransactionPorts {
  readonly apis: ApiTable<RequestPorts>;
  /** `apis`, with the versions of `odradek.kafka.version`. */
  readonly clientApis: ApiTable<RequestPorts>;
  readonly tickets: InternalTickets<FollowUp>;
  /** The fault injection hook. Null outside tests. */
  readonly faultPort: FaultPort | null;
  /** Null unless `odradek run` or a test library may ask for hints. */
  readonly clientWatch: ClientWatch | null;
  /** Rate-limited warnings about invalid or rejected requests. */
  readonly warnings: RateLimitedWarnings;
  readonly clientErrors: RecentClientErrors;
  /** This broker's registration and heartbeats. Null on a controller-only node. */
  readonly lifecycle: BrokerLifecycle | null;
  /** This controller's registration. Null on a broker-only node. */
  readonly registrar: ControllerRegistrar | null;
  readonly announcedServices: AnnouncedServices;
  readonly directories: DirectoryAssignment;
  readonly shareStateClient: ShareStateClient;
}

/**
 * Describes the step to run when an internal request of this node has returned, with the state that the step needs.
 * `follow-ups.ts` maps each `kind` to its function.
 */
export type FollowUp =
  | ClusterFollowUp
  | GroupFollowUp
  | RecordFollowUp
  | ShareRecordFollowUp
  | DeadLetterFollowUp
  | SharePartitionFollowUp
  | ShareStateFollowUp
  | ShareStateClientFollowUp
  | TransactionFollowUp
  | RequestFollowUp
  | LifecycleFollowUp
  | RegistrarFollowUp
  | ReplicationFollowUp
  | DirectoryFollowUp
  | TransactionHostFollowUp;

export type RequestFollowUp =
  /**
   * Handles the controller's response to a forwarded request. `decided` holds the results of the config changes that
   * this broker handled itself, or null if there are none.
   */
  | {
      readonly kind: 'forwarded';
      readonly ticket: number;
      readonly request: object;
      readonly decided: DecidedConfigs | null;
    }
  /** Handles the response of the controller in this process to a request of this node. */
  | { readonly kind: 'askedHere'; readonly channelRequest: ChannelRequest };
