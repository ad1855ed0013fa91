/**
 * The commands that the active controller processes. A command that stems from a request has a `ticket`, the id of that
 * waiting request, and gets a reply with the same ticket. Other commands get no reply.
 */
import type { AllocateProducerIdsRequest } from '../../../protocol/generated/allocate-producer-ids.ts';
import type { AlterClientQuotasRequest } from '../../../protocol/generated/alter-client-quotas.ts';
import type { AlterPartitionRequest } from '../../../protocol/generated/alter-partition.ts';
import type { AlterPartitionReassignmentsRequest } from '../../../protocol/generated/alter-partition-reassignments.ts';
import type { AlterUserScramCredentialsRequest } from '../../../protocol/generated/alter-user-scram-credentials.ts';
import type { AssignReplicasToDirsRequest } from '../../../protocol/generated/assign-replicas-to-dirs.ts';
import type { BrokerHeartbeatRequest } from '../../../protocol/generated/broker-heartbeat.ts';
import type { BrokerRegistrationRequest } from '../../../protocol/generated/broker-registration.ts';
import type { ControllerRegistrationRequest } from '../../../protocol/generated/controller-registration.ts';
import type { CreateAclsRequest } from '../../../protocol/generated/create-acls.ts';
import type { CreateDelegationTokenRequest } from '../../../protocol/generated/create-delegation-token.ts';
import type { CreatePartitionsRequest } from '../../../protocol/generated/create-partitions.ts';
import type { CreateTopicsRequest } from '../../../protocol/generated/create-topics.ts';
import type { DeleteAclsRequest } from '../../../protocol/generated/delete-acls.ts';
import type { DeleteTopicsRequest } from '../../../protocol/generated/delete-topics.ts';
import type { ElectLeadersRequest } from '../../../protocol/generated/elect-leaders.ts';
import type { ExpireDelegationTokenRequest } from '../../../protocol/generated/expire-delegation-token.ts';
import type { ListPartitionReassignmentsRequest } from '../../../protocol/generated/list-partition-reassignments.ts';
import type { RenewDelegationTokenRequest } from '../../../protocol/generated/renew-delegation-token.ts';
import type { UnregisterBrokerRequest } from '../../../protocol/generated/unregister-broker.ts';
import type { UnregisterControllerRequest } from '../../../protocol/generated/unregister-controller.ts';
import type { UpdateFeaturesRequest } from '../../../protocol/generated/update-features.ts';
import type { LogEndReport } from '../../../protocol/log-end-reports.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import type { MutationQuota } from '../quota/mutation-quota.ts';
import type { StateSeenByClients } from './bump-after-restore.ts';
import type { AlterConfigsCommand } from './configs/alter-configs.ts';
import type {
  CreatePartitionsAccess,
  CreateTopicsAccess,
  DeleteTopicsAccess,
} from './topics/topic-access.ts';

/** A command that carries a Kafka protocol request unchanged. */
type RequestCommand<Kind extends string, Request> = {
  readonly kind: Kind;
  readonly ticket: number;
  readonly request: Request;
};

/**
 * A command that carries a Kafka protocol request and its API version, for requests whose meaning depends on the
 * version.
 */
type Versioned<Kind extends string, Request> = RequestCommand<Kind, Request> & {
  readonly apiVersion: number;
};

/** The sender's controller mutation quota, which the request's changes count against; null if there is no quota. */
type Mutation = { readonly mutationQuota: MutationQuota | null };
/**
 * Adds `access` to a command: the topics on which the request's principal is authorized, or null if everything is
 * allowed.
 */
type Access<Granted> = { readonly access: Granted | null };

/** `requester` is the principal that sent the request, such as `User:alice`. */
type OfPrincipal = { readonly requester: string };

export type ControllerRequest =
  | RequestCommand<'registerController', ControllerRegistrationRequest>
  | RequestCommand<'unregisterController', UnregisterControllerRequest>
  | Versioned<'registerBroker', BrokerRegistrationRequest>
  | RequestCommand<'brokerHeartbeat', BrokerHeartbeatRequest>
  | RequestCommand<'unregisterBroker', UnregisterBrokerRequest>
  | RequestCommand<'allocateProducerIds', AllocateProducerIdsRequest>
  | (RequestCommand<'createTopics', CreateTopicsRequest> & Mutation & Access<CreateTopicsAccess>)
  | (Versioned<'deleteTopics', DeleteTopicsRequest> & Mutation & Access<DeleteTopicsAccess>)
  | (RequestCommand<'createPartitions', CreatePartitionsRequest> &
      Mutation &
      Access<CreatePartitionsAccess>)
  | Versioned<'alterPartition', AlterPartitionRequest>
  | RequestCommand<'electLeaders', ElectLeadersRequest>
  | RequestCommand<'alterPartitionReassignments', AlterPartitionReassignmentsRequest>
  | RequestCommand<'listPartitionReassignments', ListPartitionReassignmentsRequest>
  | RequestCommand<'assignReplicasToDirs', AssignReplicasToDirsRequest>
  | Versioned<'updateFeatures', UpdateFeaturesRequest>
  | RequestCommand<'alterClientQuotas', AlterClientQuotasRequest>
  | RequestCommand<'alterScramCredentials', AlterUserScramCredentialsRequest>
  | RequestCommand<'createAcls', CreateAclsRequest>
  | RequestCommand<'deleteAcls', DeleteAclsRequest>
  | (RequestCommand<'createDelegationToken', CreateDelegationTokenRequest> & OfPrincipal)
  | (RequestCommand<'renewDelegationToken', RenewDelegationTokenRequest> & OfPrincipal)
  | (RequestCommand<'expireDelegationToken', ExpireDelegationTokenRequest> & OfPrincipal);

export type RequestOf<Kind extends ControllerRequest['kind']> = Extract<
  ControllerRequest,
  { readonly kind: Kind }
>;

export type ControllerCommand =
  /** This node has become the active controller. `bootstrap` holds the records to write to an empty log. */
  | { readonly kind: 'activated'; readonly bootstrap: readonly MetadataRecord[] }
  /**
   * A test snapshot was restored, and clients have seen higher leader epochs or producer ids than the restored log
   * contains.
   */
  | ({ readonly kind: 'outdated' } & StateSeenByClients)
  /**
   * The time returned by `nextDeadlineMs` has passed. The controller fences one broker whose session expired, or runs
   * one periodic task. If more is due, another `deadline` command is needed.
   */
  | { readonly kind: 'deadline' }
  /** A connection between this controller and the broker's process has closed or was refused. */
  | { readonly kind: 'brokerDisconnected'; readonly brokerId: number }
  /** A broker's heartbeat has reported where the logs of its leaderless partitions end. */
  | {
      readonly kind: 'logEnds';
      readonly senderId: number;
      readonly reports: readonly LogEndReport[];
    }
  | (AlterConfigsCommand & { readonly kind: 'alterConfigs'; readonly ticket: number })
  | ControllerRequest;
