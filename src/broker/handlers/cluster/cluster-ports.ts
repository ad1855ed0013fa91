/** The dependencies of the cluster handlers: the committed metadata and this node's logs. */

import type { CreateTopicsResponse } from '../../../protocol/generated/create-topics.ts';
import type { MetadataRequest } from '../../../protocol/generated/metadata.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerChannel } from '../../controller/controller-channel.ts';
import type { Disk } from '../../log/disk.ts';
import type { LogManager } from '../../log/manager/log-manager.ts';
import type { FollowUpOf, TicketOpener } from '../../node/internal-tickets.ts';
import type { QuorumHost } from '../../quorum/quorum-host.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import type { ReplicaManager } from '../../replication/replica-manager.ts';
import type { HandlerPorts } from '../handler-ports.ts';

export interface ClusterPorts extends HandlerPorts {
  readonly tickets: TicketOpener<ClusterFollowUp>;
  readonly disk: Disk;
  readonly absoluteLogDirs: ReadonlyMap<string, string>;
  readonly logs: LogManager;
  readonly quorum: QuorumHost;
  readonly partitions: PartitionTable;
  readonly replicas: ReplicaManager;
  /** The channel to the active controller, for automatic topic creation. */
  readonly channel: ControllerChannel;
  readonly ownTopicCreations: (CreateTopicsResponse | null)[];
}

export type ClusterFollowUp =
  /** Resumes a Metadata request after the creation of its missing topics has succeeded or failed. */
  | {
      readonly kind: 'metadata';
      readonly context: RequestContext;
      readonly request: MetadataRequest;
      /** The topics that the request creates, and that its response reports as missing. */
      readonly withheld: ReadonlySet<string>;
    }
  /** Keeps the response to a CreateTopics request that the node has sent for its owner. */
  | { readonly kind: 'ownTopicCreation' };

export type MetadataFollowUp = FollowUpOf<ClusterFollowUp, 'metadata'>;
