/**
 * The brokers' state as plain data, from which explanations are derived. Times are durations, so this module needs no
 * clock, and the clocks of the brokers need not agree.
 */

import type { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ElectionFacts } from './no-leader.ts';

export type TopicPartition = { readonly topic: string; readonly partition: number };

export type FollowerFacts = {
  readonly brokerId: number;
  readonly isInSync: boolean;
  /** The follower's log end offset, or -1 if it has not fetched from this leader yet. */
  readonly endOffset: number;
  /** The time since the follower was last caught up. */
  readonly behindMs: number;
};

export type OpenTransactionFacts = {
  readonly producerId: number;
  /**
   * The transactional id. It is null, as are `openMs` and `endsInMs`, if the transaction's coordinator has not reported it.
   */
  readonly transactionalId: string | null;
  readonly openMs: number | null;
  /** The time until the coordinator aborts the transaction. Null if it has no timeout. */
  readonly endsInMs: number | null;
};

/** Something that has happened to a client. */
export type ClientEvent = {
  /** Whether the connection on which it last happened has closed, and the client does not reconnect to try again. */
  readonly hasLeft: boolean;
};

/** An offset that one consumer has received again and again. */
export type RedeliveryFacts = ClientEvent & {
  readonly clientId: string;
  readonly host: string;
  readonly principal: string;
  readonly offset: number;
  /** The number of deliveries, and the time from the first repetition to the last. */
  readonly count: number;
  readonly spanMs: number;
  readonly agoMs: number;
  /** Whether one connection has fetched the offset twice, which separate runs of a command do not. */
  readonly isRetry: boolean;
  /** Whether the consumer has received no later offset since. */
  readonly isLatest: boolean;
};

export type PartitionFacts = TopicPartition & {
  /** The id of the leader, or -1 if the partition has no leader. */
  readonly leaderId: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** Present if the partition has no leader. */
  readonly election?: ElectionFacts;
  /** The effective `min.insync.replicas`, which is at most the number of replicas. */
  readonly minInsyncReplicas: number;
  readonly maxMessageBytes: number;
  /**
   * The error of the partition's failed log directory on this broker. Null if the directory is healthy or there is no
   * local replica.
   */
  readonly directoryError: string | null;
  /** The state of the log. Null unless this broker is the leader. */
  readonly led: {
    readonly startOffset: number;
    /** The high watermark: the offset below which all records are committed. */
    readonly highWatermark: number;
    /** The last stable offset: `read_committed` consumers see only the records below it. */
    readonly lastStableOffset: number;
    readonly endOffset: number;
    readonly followers: readonly FollowerFacts[];
    /** Whether consumers may have been redirected to a follower (KIP-392). */
    readonly isReadElsewhere: boolean;
    /** The producer of the oldest open transaction, or null if there is none. */
    readonly blockingProducerId: number | null;
    readonly redeliveries: readonly RedeliveryFacts[];
    /** The number of records after a consumer's offset, where markers or aborted records make it less than the lag. */
    readonly unreadByOffset?: Readonly<Record<number, number>> | undefined;
  } | null;
};

/** A partition that a client has stopped fetching: its last fetch offset, and the time since that fetch. */
export type OmittedPartition = { readonly offset: number; readonly agoMs: number };

/** The last Fetch request of one connection. */
export type FetchFacts = {
  readonly agoMs: number;
  /** Whether the Fetch is waiting in the purgatory because no records are available yet. */
  readonly isWaiting: boolean;
  readonly isReadCommitted: boolean;
  readonly partitions: readonly (TopicPartition & {
    readonly offset: number;
    /** The partition's error, as determined before any records are read. */
    readonly errorCode: ErrorCode;
  })[];
  /** The partitions that the connection fetched earlier but omits now. */
  readonly leftOut: readonly (TopicPartition & OmittedPartition)[];
};

/** A Produce request that is waiting for acknowledgement. */
export type ProduceFacts = {
  readonly waitingMs: number;
  readonly partitions: readonly TopicPartition[];
};

/** The count and recency of a recurring event, such as an error response, which an explanation reports only once. */
type Repeated = ClientEvent & {
  /** The time since the last occurrence. */
  readonly agoMs: number;
  readonly count: number;
};

/** An error code that a client received in a response. */
export type ErrorResponseFacts = Repeated & {
  readonly api: string;
  readonly errorCode: ErrorCode;
  /** The topic of the error. Null if the response names none, and empty if it has an unknown topic id. */
  readonly topic: string | null;
  readonly partition: number | null;
  readonly message: string | null;
  /** True if the operation that failed has succeeded since. */
  readonly isOver: boolean;
  /** The size of the last failed request. */
  readonly requestBytes: number;
};

/** A connection that the broker closed without a response, or after failed authentication. */
export type ClosedConnectionFacts = Repeated & {
  readonly listener: string;
  readonly reason: string;
  /** Whether the client has failed to authenticate. */
  readonly isAuthentication: boolean;
};

export type DenialFacts = ClientEvent & {
  /** The ACL operation, such as `READ`. `resourceType` is also an ACL name, such as `TOPIC`. */
  readonly operation: string;
  readonly resourceType: string;
  readonly resourceName: string;
  /** True if an ACL denies the operation, and false if no ACL allows it. */
  readonly isByAcl: boolean;
  readonly agoMs: number;
};

/** All connections that have the same client id, host and principal. */
export type ClientFacts = {
  /** The client id, or an empty string if the client has sent none. */
  readonly clientId: string;
  readonly host: string;
  readonly principal: string;
  readonly connectionCount: number;
  /** The time since the oldest of the connections was opened. */
  readonly connectedMs: number;
  /** The advertised address that the client received, if it has only requested metadata so far. Otherwise null. */
  readonly sentTo: string | null;
  readonly throttledMs: number;
  /** The quotas that apply to the client, such as `consumer_byte_rate=1024`. */
  readonly quotas: readonly string[];
  readonly fetches: readonly FetchFacts[];
  readonly produces: readonly ProduceFacts[];
  readonly refusals: readonly ErrorResponseFacts[];
  readonly closings: readonly ClosedConnectionFacts[];
  readonly denials: readonly DenialFacts[];
};

export type TransactionFacts = {
  readonly transactionalId: string;
  readonly producerId: number;
  /** The state as ListTransactions reports it, such as `Ongoing`. */
  readonly state: string;
  /** The time since the transaction began, or null if none is in progress. */
  readonly openMs: number | null;
  readonly endsInMs: number | null;
  readonly partitions: readonly TopicPartition[];
};

/** The delivery state of one partition in a share group. */
export type DeliveryFacts = TopicPartition & {
  readonly groupId: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly records: number;
    /** The time since the member acquired the oldest records that it has not acknowledged yet. */
    readonly heldMs: number;
    /** The time until the acquisition lock expires and the records are redelivered. */
    readonly endsInMs: number;
  }[];
};

export type PartitionFetch = TopicPartition & {
  /** The fetch offset. Null if several connections fetch the partition, each from its own position. */
  readonly offset: number | null;
  readonly isReadCommitted: boolean;
  readonly agoMs: number;
  readonly isWaiting: boolean;
};

/**
 * The combined fetch activity of all clients with one client id and host. It represents a group member, because the
 * broker cannot tell which of those clients is the member.
 */
export type FetchActivity = {
  readonly connectionCount: number;
  /** The partitions that the clients fetch, by `fetchedPartitionKey`. */
  readonly fetchByPartition: ReadonlyMap<string, PartitionFetch>;
  /** The partitions that none of the clients fetches any more, by `fetchedPartitionKey`. */
  readonly omittedByPartition: ReadonlyMap<string, OmittedPartition>;
  /** The time since the last fetch. It is 0 while a fetch is parked, and null if the clients have never fetched. */
  readonly silentMs: number | null;
  /** One of the clients that a quota is throttling, or null if there is none. */
  readonly throttled: ClientFacts | null;
};

export interface WhyView {
  /** Returns the number of partitions, or null if the topic does not exist. */
  partitionCountOf(topic: string): number | null;
  /** Returns the existing topic of which this name seems to be a misspelling, or null. */
  findLikelyTopic(missingTopic: string): string | null;
  /** Returns undefined if the partition does not exist, or is healthy and its leader could not be asked. */
  findPartition(topic: string, partition: number): PartitionFacts | undefined;
  /** Returns the oldest open transaction of a partition, or null if there is none. */
  findOpenTransaction(topic: string, partition: number): OpenTransactionFacts | null;
  /**
   * Returns the fetch activity of the clients that could be a member. A group knows only each member's client id and
   * host.
   */
  fetchActivityOf(clientId: string, clientHost: string): FetchActivity;
  deliveriesOf(groupId: string): readonly DeliveryFacts[];
  /** Returns the partitions that have redeliveries to a client id. */
  redeliveredTo(clientId: string): readonly TopicPartition[];
}
