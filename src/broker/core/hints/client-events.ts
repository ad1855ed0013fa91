/**
 * What a broker reports about its clients, so that `Hints` can explain the result of a test. Events are plain JSON, because
 * they cross process boundaries. A broker reports only changes, and nothing for a steady stream of records.
 */

import type { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ClientLibrary } from '../../../protocol/libraries/known-clients.ts';
import type { RegistryEvent } from '../../../protocol/libraries/registry-events.ts';

export type Sender = {
  readonly clientId: string;
  /** Identifies the connection within the cluster. */
  readonly connection: string;
  readonly library: ClientLibrary | null;
};

export type PartitionOffset = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
};

export type ErrorEvent = Sender & {
  readonly kind: 'error';
  readonly apiKey: number;
  readonly errorCode: ErrorCode;
  readonly topic: string | null;
  readonly partition: number | null;
  readonly group: string | null;
  readonly message: string | null;
  readonly principal: string;
  /** Whether a retry would use the same connection, so that a success on another one belongs to another client. */
  readonly isRetriedHere: boolean;
  /** Whether the connection has sent a request that a producer would not. */
  readonly isOfConsumer: boolean;
  /** Whether the request was a Metadata request that makes the broker create its missing topics. */
  readonly mayCreateTopics: boolean;
  readonly transactionalId?: string | undefined;
  /** The cause, if the request or the listener shows more than the error code does. */
  readonly explanation?: string | undefined;
  readonly wallMs: number;
};

export type SuccessEvent = Sender & {
  readonly kind: 'success';
  readonly principal: string;
  readonly apiKey: number;
  readonly topics: readonly string[];
  readonly group: string | null;
  readonly transactionalId?: string | undefined;
};

/** An application has written `count` records to a dead-letter or retry topic, beginning at `offset`. */
export type DeadLetterEvent = Sender &
  PartitionOffset & {
    readonly kind: 'deadLetter';
    readonly count: number;
    /** Whether the broker may have omitted the next writes, because there were many. */
    readonly isPartial: boolean;
    /** The error in the headers of the first record. */
    readonly error: string | null;
    readonly wallMs: number;
  };

export type TransactionEndEvent = Sender & {
  readonly kind: 'transactionEnd';
  readonly transactionalId: string;
  readonly isCommit: boolean;
  /** The topics of the transaction, without internal ones. */
  readonly topics: readonly string[];
  readonly startedAtMs: number;
  readonly wallMs: number;
};

/** The coordinator has aborted a transaction at its timeout, which fences the producer. */
export type TransactionTimeoutEvent = Pick<
  TransactionEndEvent,
  'transactionalId' | 'topics' | 'startedAtMs'
> & {
  readonly kind: 'transactionTimeout';
  readonly timeoutMs: number;
  /** Whether the producer had added a group's offsets. */
  readonly hasOffsets: boolean;
};

/** A new producer has started with a transactional id that was in use, which fences the earlier producers. */
export type ProducerReplacedEvent = Sender & {
  readonly kind: 'producerReplaced';
  readonly transactionalId: string;
};

/** A member has left its group because the application had not polled for `intervalMs`. */
export type PollOverrunEvent = Sender & {
  readonly kind: 'pollOverrun';
  readonly group: string;
  readonly intervalMs: number;
  /** False if the member has given no reason, and its commit was refused afterwards. */
  readonly isStated: boolean;
  /** The group's committed offsets at that time. */
  readonly offsets: readonly PartitionOffset[];
  readonly wallMs: number;
};

export type AutoCreatedEvent = Sender & {
  /** A Metadata response had topics that its request has created, as with `odradek.auto.create.immediate`. */
  readonly kind: 'autoCreated';
  readonly topics: readonly string[];
};

export type LateMemberEvent = Sender & {
  /** A member has joined a new group after its first rebalance, but within Apache Kafka's initial delay. */
  readonly kind: 'lateMember';
  readonly group: string;
  readonly afterMs: number;
  /** The config of the delay. */
  readonly config: string;
};

export type OffsetsEvent = Sender & {
  /**
   * `written`: the end offsets before a connection's first Produce request for these partitions. `listedEnd`: the result of
   * asking for the latest offsets. `fetched`: a connection's first fetch offsets, and those to which it has gone back.
   */
  readonly kind: 'written' | 'listedEnd' | 'fetched';
  readonly offsets: readonly PartitionOffset[];
};

export type WrittenEvent = OffsetsEvent & {
  readonly kind: 'written';
  readonly isTransactional: boolean;
  readonly isOfApplication?: boolean;
};

/** `endOffset` is the high watermark at the last response with records. A size limit may have ended that response earlier. */
export type ReceivedRange = PartitionOffset & {
  readonly endOffset: number;
  /** The time of that response. */
  readonly wallMs: number;
};

/** A connection that has produced has closed. */
export type WriterClosedEvent = {
  readonly kind: 'writerClosed';
  readonly topics: readonly string[];
  readonly connection: string;
  readonly wallMs: number;
};

export type ReceivedEvent = Sender & {
  readonly kind: 'received';
  readonly ranges: readonly ReceivedRange[];
  /** Whether the connection has only begun. It then receives the later records too, until an event ends its range. */
  readonly isOngoing: boolean;
};

/** The last member of a group has left or disconnected. */
export type GroupLeftEvent = {
  readonly kind: 'groupLeft';
  readonly group: string;
  readonly wallMs: number;
  /** The group's committed offsets. */
  readonly offsets: readonly PartitionOffset[];
};

/** An OffsetFetch response. An offset of -1 means that the group has committed none. */
export type CommittedEvent = Omit<OffsetsEvent, 'kind'> & {
  readonly kind: 'committed';
  readonly group: string;
};

/** A share group has begun at the end of a partition. The broker chooses that position, and not a client. */
export type ShareStartEvent = PartitionOffset & {
  readonly kind: 'shareStart';
  readonly group: string;
};

export type JoinEvent = Sender & {
  readonly kind: 'join';
  readonly group: string;
  readonly topics: readonly string[];
};

export type ConsumerEvent =
  | JoinEvent
  | LateMemberEvent
  | CommittedEvent
  | (OffsetsEvent & { readonly kind: 'listedEnd' | 'fetched' })
  | ReceivedEvent
  | GroupLeftEvent
  | ShareStartEvent
  /** A library with the trait `skipsOffsetFetch` has named itself. */
  | (Sender & { readonly kind: 'identified' })
  /** A group has a member again, or a commit. */
  | { readonly kind: 'groupActive'; readonly group: string }
  /** A member of a share group has acquired its first records. */
  | { readonly kind: 'shareReceived'; readonly group: string };

export type ClientEvent =
  | ErrorEvent
  | SuccessEvent
  | AutoCreatedEvent
  | WrittenEvent
  | WriterClosedEvent
  | DeadLetterEvent
  | TransactionEndEvent
  | TransactionTimeoutEvent
  | ProducerReplacedEvent
  | PollOverrunEvent
  /** A test helper has read what an application has written. */
  | { readonly kind: 'inspected'; readonly topic: string }
  | ConsumerEvent
  | RegistryEvent
  /** A client has asked to create or to delete topics. */
  | { readonly kind: 'createTopics'; readonly topics: readonly string[] }
  | { readonly kind: 'deleteTopics'; readonly topics: readonly string[] }
  /** A connection that has received an error has closed, `afterMs` after it first received that one. */
  | { readonly kind: 'closed'; readonly connection: string; readonly afterMs: number };

export type ClientEventListener = (event: ClientEvent) => void;

/** The number of entries that each table of the hints keeps. The least recently used are evicted. */
export const ENTRIES_MAX = 10_000;

/** Apache Kafka's default for `group.initial.rebalance.delay.ms`, also for streams groups. */
export const KAFKA_INITIAL_DELAY_MS = 3000;

export function keyOf(...parts: readonly (string | number)[]): string {
  return JSON.stringify(parts);
}
