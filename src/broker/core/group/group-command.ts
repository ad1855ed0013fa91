/**
 * The commands of the group coordinator. The request handlers have already validated group ids and topics; the core
 * makes all decisions about groups, members and generations.
 */

import type { Uuid } from '../../../base/uuid.ts';
import type { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ShareRequest } from './share/share-command.ts';
import type { StreamsRequest } from './streams/streams-command.ts';

export type GroupProtocol = { readonly name: string; readonly metadata: Buffer };

export type JoinCommand = {
  readonly kind: 'join';
  readonly ticket: number;
  readonly apiVersion: number;
  readonly connectionId: number;
  readonly principal: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly groupId: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly protocolType: string;
  readonly protocols: readonly GroupProtocol[];
  /** The least initial rebalance delay, if this member is the first of its group. */
  readonly initialDelayMsMin?: number;
};

export type SyncCommand = {
  readonly kind: 'sync';
  readonly ticket: number;
  readonly connectionId?: number;
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Buffer }[];
};

export type HeartbeatCommand = {
  readonly kind: 'heartbeat';
  readonly ticket: number;
  readonly connectionId?: number;
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
};

export type LeaveCommand = {
  readonly kind: 'leave';
  readonly ticket: number;
  readonly apiVersion: number;
  readonly groupId: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
  }[];
};

export type OffsetCommitPartition = {
  readonly partitionIndex: number;
  /**
   * The error that the request handler found for this partition, such as an unknown partition. The offset is committed
   * only if this is NONE.
   */
  readonly errorCode: ErrorCode;
  readonly committedOffset: number;
  readonly committedLeaderEpoch: number;
  readonly committedMetadata: string | null;
  /** The time from which the offset's retention counts, or -1 for now. Only OffsetCommit 1 has it. */
  readonly commitTimestamp?: number;
};

export type OffsetCommitCommand = {
  readonly kind: 'offsetCommit';
  readonly ticket: number;
  readonly connectionId?: number;
  readonly apiVersion: number;
  readonly groupId: string;
  readonly generationIdOrMemberEpoch: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** The retention time that the request asks for, or -1 to use `offsets.retention.minutes`. */
  readonly retentionTimeMs: number;
  readonly topics: readonly {
    readonly name: string;
    readonly topicId: Uuid;
    readonly partitions: readonly OffsetCommitPartition[];
  }[];
};

/** TxnOffsetCommit: offsets that take effect when the producer's transaction commits (KIP-447). */
export type TxnOffsetCommitCommand = {
  readonly kind: 'txnOffsetCommit';
  readonly ticket: number;
  readonly apiVersion: number;
  readonly groupId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly topics: OffsetCommitCommand['topics'];
};

export type OffsetFetchTopic = {
  readonly name: string;
  readonly topicId: Uuid;
  /** The handler's error for this topic, for example if its id is unknown; otherwise NONE. */
  readonly errorCode: ErrorCode;
  readonly partitionIndexes: readonly number[];
};

export type OffsetFetchCommand = {
  readonly kind: 'offsetFetch';
  readonly ticket: number;
  readonly groupId: string;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  /** The topics to fetch offsets for, or `null` for all topics. */
  readonly topics: readonly OffsetFetchTopic[] | null;
  readonly requireStable: boolean;
};

export type OffsetDeleteCommand = {
  readonly kind: 'offsetDelete';
  readonly ticket: number;
  readonly groupId: string;
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: readonly {
      readonly partitionIndex: number;
      readonly errorCode: ErrorCode;
    }[];
  }[];
};

export type DescribeGroupsCommand = {
  readonly kind: 'describeGroups';
  readonly ticket: number;
  readonly apiVersion: number;
  readonly groupIds: readonly string[];
  readonly authorizedOperations: number;
};

export type ListGroupsCommand = {
  readonly kind: 'listGroups';
  readonly ticket: number;
  readonly statesFilter: readonly string[];
  readonly typesFilter: readonly string[];
};

export type DeleteGroupsCommand = {
  readonly kind: 'deleteGroups';
  readonly ticket: number;
  readonly groupIds: readonly string[];
  /** True once the share coordinator has deleted the state of these groups. */
  readonly areStatesDeleted: boolean;
};

export type ConsumerHeartbeatCommand = {
  readonly kind: 'consumerHeartbeat';
  readonly ticket: number;
  readonly connectionId?: number;
  readonly apiVersion: number;
  readonly principal: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly rebalanceTimeoutMs: number;
  readonly subscribedTopicNames: readonly string[] | null;
  readonly subscribedTopicRegex: string | null;
  readonly serverAssignor: string | null;
  readonly topicPartitions:
    | readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[]
    | null;
};

export type ConsumerDescribeCommand = {
  readonly kind: 'consumerDescribe';
  readonly ticket: number;
  readonly groupIds: readonly string[];
  readonly authorizedOperations: number;
};

/** The commands that expect a reply. Each has a ticket, the id by which the host matches the reply to the request. */
export type GroupRequest =
  | JoinCommand
  | SyncCommand
  | HeartbeatCommand
  | LeaveCommand
  | OffsetCommitCommand
  | TxnOffsetCommitCommand
  | OffsetFetchCommand
  | OffsetDeleteCommand
  | DescribeGroupsCommand
  | ListGroupsCommand
  | DeleteGroupsCommand
  | ConsumerHeartbeatCommand
  | ConsumerDescribeCommand
  | ShareRequest
  | StreamsRequest;

/** An event that a test injects. */
export type GroupEvent =
  /** Removes a member as if its session had expired. */
  | { readonly kind: 'evict'; readonly groupId: string; readonly memberId: string }
  /** Starts a rebalance as if a subscription had changed. */
  | { readonly kind: 'rebalance'; readonly groupId: string };

export type GroupCommand =
  | GroupRequest
  | GroupEvent
  /** This broker has become the coordinator and has replayed the whole log. */
  | { readonly kind: 'activated' }
  /** A test has changed the clock: run the periodic cleanup now. */
  | { readonly kind: 'clockSet' }
  | { readonly kind: 'deadline' }
  /** Topics or their partitions have changed. */
  | { readonly kind: 'metadataChanged'; readonly hasNewTopics: boolean }
  | {
      readonly kind: 'topicsDeleted';
      readonly topics: readonly { readonly name: string; readonly topicId: Uuid }[];
      /** The end offset of the coordinator's log. Later commits are for new topics of these names. */
      readonly endOffset: number;
    }
  | { readonly kind: 'memberReturning'; readonly member: ReturningMember }
  | {
      readonly kind: 'connectionClosed';
      readonly connectionId: number;
      readonly isByBroker: boolean;
    };

/** A disconnected member that seems to fetch again (`returning-members.ts`). */
export type ReturningMember = {
  readonly groupId: string;
  readonly memberId: string;
  /** The connection of the Fetch. */
  readonly connectionId: number;
  /** The time within which the member's next heartbeat is due. */
  readonly heartbeatInMs: number;
};
