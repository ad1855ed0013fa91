/**
 * The dependencies of the group handlers, chiefly this node's group coordinator. `GroupFollowUp` lists the steps with
 * which a handler continues after an internal request has returned.
 */
import type { ErrorCode } from '../../../protocol/error-codes.ts';
import type { DeleteGroupsResponseDeletableGroupResult } from '../../../protocol/generated/delete-groups.ts';
import type { DescribeGroupsResponseDescribedGroup } from '../../../protocol/generated/describe-groups.ts';
import type { FindCoordinatorRequest } from '../../../protocol/generated/find-coordinator.ts';
import type {
  OffsetFetchRequest,
  OffsetFetchResponseGroup,
} from '../../../protocol/generated/offset-fetch.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerChannel } from '../../controller/controller-channel.ts';
import type { GroupHost } from '../../coordinators/groups/group-host.ts';
import type { StreamsTopics } from '../../coordinators/groups/streams-topics.ts';
import type { ShareStateClient } from '../../coordinators/share-state/share-state-client.ts';
import type { ShareStateHost } from '../../coordinators/share-state/share-state-host.ts';
import type { TransactionHost } from '../../coordinators/transactions/transaction-host.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import type { EndOffsets } from '../../replication/end-offsets.ts';
import type { HandlerPorts } from '../handler-ports.ts';
import type { ShareGroupFollowUp } from './share-group-follow-up.ts';

export interface GroupPorts extends HandlerPorts {
  readonly shareStateClient: ShareStateClient;
  readonly endOffsets: EndOffsets;
  readonly tickets: TicketOpener<GroupFollowUp>;
  readonly groups: GroupHost;
  /** The channel to the active controller, for creating Kafka Streams internal topics. */
  readonly channel: ControllerChannel;
  readonly streamsTopics: StreamsTopics;
  /**
   * The transaction coordinator. FindCoordinator uses it to find the broker that coordinates a transactional id, and
   * uses `shareState` in the same way for share partitions.
   */
  readonly transactions: TransactionHost;
  readonly shareState: ShareStateHost;
}

/** A ConsumerGroupDescribe, ShareGroupDescribe or StreamsGroupDescribe request that waits for coordinators. */
export type PendingDescribe = {
  readonly context: RequestContext;
  /** The groups that were refused without querying a coordinator. */
  readonly refused: readonly { readonly groupId: string; readonly errorCode: ErrorCode }[];
};

export type GroupFollowUp =
  /** Resumes FindCoordinator after the internal topic was created, or the wait for it timed out. */
  | {
      readonly kind: 'findCoordinator';
      readonly context: RequestContext;
      readonly request: FindCoordinatorRequest;
    }
  /** Builds the ListGroups response from the results of all coordinator shards on this broker. */
  | { readonly kind: 'listGroups'; readonly context: RequestContext }
  | {
      readonly kind: 'describeGroups';
      readonly ticket: number;
      readonly denied: readonly DescribeGroupsResponseDescribedGroup[];
    }
  | {
      readonly kind: 'deleteGroups';
      readonly client: number;
      readonly groupIds: readonly string[];
      /** The results of the requested groups that need no further work, such as unauthorized ones. */
      readonly results: readonly DeleteGroupsResponseDeletableGroupResult[];
    }
  | ({ readonly kind: 'consumerGroupDescribe' } & PendingDescribe)
  | ({ readonly kind: 'shareGroupDescribe' } & PendingDescribe)
  | ({ readonly kind: 'streamsGroupDescribe' } & PendingDescribe)
  | {
      readonly kind: 'offsetFetch';
      readonly context: RequestContext;
      readonly request: OffsetFetchRequest;
      readonly denied: readonly OffsetFetchResponseGroup[];
    }
  | { readonly kind: 'streamsGroupHeartbeat'; readonly context: RequestContext }
  | {
      readonly kind: 'streamsTopicsCreated';
      readonly names: readonly string[];
      readonly retryDelayMs: number;
    }
  | ShareGroupFollowUp;
