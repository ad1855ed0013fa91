/**
 * The soft state of one partition of `__consumer_offsets`, which is lost when the coordinator moves.
 *
 * A classic group persists only the outcome of each generation. The live group (members, phase, pending requests,
 * session timers) is therefore soft state. A new coordinator rebuilds it from the hard state and gives every member a
 * full session timeout.
 */
import type { Deadline, DeadlineHeap } from '../../../base/collections/deadline-heap.ts';
import type { SnapshotPeriod } from '../../../base/data-age.ts';
import type { Prng } from '../../../base/prng.ts';
import type { Re2 } from '../../../base/text/patterns/re2.ts';
import type { Uuid } from '../../../base/uuid.ts';
import type {
  StreamsGroupDescribeResponseTaskOffset as TaskOffset,
  StreamsGroupDescribeResponseTopologyDescription as TopologyDescription,
} from '../../../protocol/generated/streams-group-describe.ts';
import type { Outbox } from '../outbox.ts';
import type { ClusterView } from './cluster-view.ts';
import type { ConsumerGroup, ConsumerGroupView } from './consumer/consumer-hard.ts';
import type { GroupProtocol, GroupRequest } from './group-command.ts';
import type { GroupHardView, GroupRecord } from './group-hard.ts';
import type { MemberConnections } from './member-connections.ts';
import type { SharePartitionStates } from './share/share-hard.ts';
import type { ConfiguredTopology } from './streams/topology.ts';

export type GroupConfig = {
  readonly minSessionTimeoutMs: number;
  readonly maxSessionTimeoutMs: number;
  readonly initialRebalanceDelayMs: number;
  readonly groupMaxSize: number;
  readonly offsetMetadataMaxBytes: number;
  readonly offsetsRetentionMs: number;
  readonly offsetsRetentionCheckIntervalMs: number;
  /**
   * The time ranges during which this broker's data was stored in a test snapshot. They are subtracted from the age of
   * a committed offset, so that it does not expire while in a snapshot. Default: none.
   */
  readonly standstills?: readonly SnapshotPeriod[];
  /** How long a response waits for its records to be committed in `__consumer_offsets` before the request times out. */
  readonly writeTimeoutMs: number;
  /** Removes a dynamic member when the connection it joined on closes (not in Apache Kafka). */
  readonly evictOnDisconnect: boolean;
  /** Removes a disconnected member while others wait for it (`quick-restart.ts`). */
  readonly quickRestart: boolean;
  /** `odradek.strict`: heartbeat intervals are never shortened, and the assignment interval always applies. */
  readonly isStrict: boolean;
  /** Whether the configured heartbeat intervals may be the launcher's short ones. Default: `!isStrict`. */
  readonly hasShortHeartbeats?: boolean;
  /** True if `odradek.kafka.version` names a release whose offset records have no tagged fields. */
  readonly writesUntaggedOffsets?: boolean;
  /** True if it names a release of Kafka 3, whose groups do not rebalance when a pending member leaves. */
  readonly ignoresPendingLeaves?: boolean;
  readonly consumer: ConsumerGroupConfig;
  readonly share: ShareGroupConfig;
  readonly streams: StreamsGroupConfig;
};

type ModernGroupConfig = {
  readonly maxSize: number;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly assignmentIntervalMs: number;
};

/** The broker's `group.consumer.*` configs. */
export type ConsumerGroupConfig = ModernGroupConfig & {
  readonly regexRefreshIntervalMs: number;
  /** The names of the available assignors. The first is the default. */
  readonly assignors: readonly string[];
  readonly canUpgrade: boolean;
  readonly canDowngrade: boolean;
  /** Whether a tie between two members' assignors goes to the one that is sending a request. Default: false. */
  readonly favoursRequester?: boolean;
  /** Whether a classic group's waiting requests end even if its upgrade then fails. Default: false. */
  readonly endsWaitsBeforeUpgrade?: boolean;
};

/** The broker's `group.share.*` configs. */
export type ShareGroupConfig = ModernGroupConfig & {
  /** The time to wait for the share coordinator's response before the initialization of share state is retried. */
  readonly initializeRetryIntervalMs: number;
};

/** The broker's `group.streams.*` configs. */
export type StreamsGroupConfig = ModernGroupConfig & {
  readonly initialRebalanceDelayMs: number;
  readonly standbyReplicas: number;
  readonly taskOffsetIntervalMs: number;
  readonly acceptableRecoveryLag: number;
  /** The client tags that every member is expected to have. */
  readonly rackAwareTags: readonly string[];
  /** Whether members are asked for topology descriptions, which StreamsGroupDescribe then returns. */
  readonly storesDescriptions: boolean;
};

/** How long a new member's JoinGroup may stay pending. Such a member has no id yet, so it cannot send heartbeats. */
export const NEW_MEMBER_JOIN_TIMEOUT_MS: number = 5 * 60 * 1000;

export type GroupTimer =
  | { readonly kind: 'session'; readonly groupId: string; readonly memberId: string }
  | { readonly kind: 'join'; readonly groupId: string }
  | { readonly kind: 'sync'; readonly groupId: string }
  | { readonly kind: 'expiration' }
  | { readonly kind: 'purge' }
  | {
      readonly kind: 'consumerRegex' | 'streamsInitialDelay' | 'disconnect';
      readonly groupId: string;
    }
  | {
      readonly kind:
        | 'consumerSession'
        | 'consumerJoin'
        | 'consumerSync'
        | 'shareSession'
        | 'streamsSession';
      readonly groupId: string;
      readonly memberId: string;
    }
  | {
      readonly kind: 'consumerRebalance' | 'streamsRebalance';
      readonly groupId: string;
      readonly memberId: string;
      readonly memberEpoch: number;
    };

export type GroupDeadline = Deadline<GroupTimer>;

export type MemberTimer =
  | 'consumerSession'
  | 'consumerRebalance'
  | 'consumerJoin'
  | 'consumerSync'
  | 'shareSession'
  | 'streamsSession'
  | 'streamsRebalance';

export type RegexMatching = {
  readonly pattern: string;
  /**
   * The compiled pattern. Null if another coordinator accepted a pattern that is invalid here; it then matches nothing.
   */
  readonly compiled: Re2 | null;
  /**
   * The principal whose heartbeat triggered the regex match. Only topics that it is authorized to describe can match.
   */
  readonly reader: RegexReader | null;
  /** The version of the cluster metadata that `names` was taken from. */
  readonly version: number;
  readonly names: readonly string[];
  /** The index of the next topic name in `names` to test against the pattern. */
  position: number;
  readonly matched: string[];
};

export type RegexReader = { readonly principal: string; readonly clientHost: string };

/** The soft state of a consumer, share or streams group. Only consumer groups use the regex fields. */
export type ModernSoft = {
  /** The hash of the topics that remain after a member has replaced its regex. It stands in for the stored hash of this epoch. */
  interimHash?: { readonly groupEpoch: number; readonly hash: bigint };
  /** The version of the cluster metadata that the group epoch reflects. */
  metadataVersion: number;
  /** The timer for the next step of resolving regular expressions. */
  readonly regex: GroupDeadline;
  /** The regular expressions that the current resolution has not started yet. */
  readonly patternsToResolve: string[];
  /** The regular expression that is being matched, or null. */
  regexMatching: RegexMatching | null;
  /** The principal whose heartbeat triggered the resolution. Only topics that it may describe match. */
  regexReader: RegexReader | null;
  /**
   * The earliest time at which regexes may be resolved again. It is set as a backoff when a result cannot be written.
   */
  regexRetryAtMs: number;
  readonly byMember: Map<string, Map<MemberTimer, GroupDeadline>>;
};

/** The soft state of a share group. */
export type ShareSoft = {
  /**
   * A cache that lets heartbeats skip the search for partitions to initialize or assign. It holds the share state,
   * epochs and metadata version at the last search that found none, and is valid while they are unchanged. Null if
   * there has been no such search.
   */
  settled: {
    readonly states: SharePartitionStates;
    readonly groupEpoch: number;
    readonly assignmentEpoch: number;
    readonly metadataVersion: number;
  } | null;
  /** For each topic, when to retry the initialization of its share state after a failure or a missing response. */
  readonly retryAtMsByTopic: Map<Uuid, number>;
  /** The partition count of each topic when the group began to use it, if that happened under this coordinator. */
  readonly firstCountByTopic: Map<Uuid, number>;
};

/** A topology resolved against the cluster's topics, with the metadata hash of the topics that it requires. */
export type ResolvedTopology = {
  readonly configured: ConfiguredTopology;
  readonly metadataHash: bigint;
};

/** The soft state of a streams group. */
export type StreamsSoft = {
  /** The cached resolved topology. It is valid until topic metadata changes. */
  resolvedTopology: ResolvedTopology | null;
  /** The timer of the initial rebalance delay, during which the first members get no tasks. */
  readonly initialDelay: GroupDeadline;
  /** The member that requested the shutdown of the whole application, or null. */
  shutdownMemberId: string | null;
  /**
   * The endpoint information epoch. It increases when the tasks of a member with an Interactive Queries endpoint
   * change.
   */
  endpointEpoch: number;
  readonly offsetsByMember: Map<string, ReportedOffsets>;
  /** The description of the group's topology that a member has sent, or null. */
  description: TopologyDescription | null;
  /** The earliest time at which a member is asked for the description. */
  descriptionDueMs: number;
};

/** The changelog offsets of a member's local state, and the changelogs' end offsets, as last reported for each task. */
export type ReportedOffsets = {
  readonly taskOffsets: readonly TaskOffset[];
  readonly taskEndOffsets: readonly TaskOffset[];
};

/** The state of a classic group, spelled as Kafka returns it in DescribeGroups and ListGroups responses. */
export type ClassicGroupState =
  | 'Empty'
  | 'PreparingRebalance'
  | 'CompletingRebalance'
  | 'Stable'
  | 'Dead';

export type AwaitedJoin = { readonly ticket: number; readonly apiVersion: number };

export type ClassicMember = {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  rebalanceTimeoutMs: number;
  sessionTimeoutMs: number;
  protocols: readonly GroupProtocol[];
  assignment: Buffer;
  awaitedJoin: AwaitedJoin | null;
  awaitedSyncTicket: number | null;
  /**
   * True until the member completes its first join. A new member can expire even while its JoinGroup is pending, unlike
   * other members.
   */
  isNew: boolean;
  connectionId: number;
  readonly session: GroupDeadline;
};

/** A client that has received a member id with MEMBER_ID_REQUIRED and is expected to rejoin with it. */
export type PendingMember = { readonly session: GroupDeadline; readonly connectionId: number };

export type ClassicGroup = {
  readonly groupId: string;
  state: ClassicGroupState;
  previousState: ClassicGroupState;
  generationId: number;
  protocolType: string | null;
  protocolName: string | null;
  leaderId: string | null;
  /** True from the loss of a leader until its successor is elected. `leaderId` then names the oldest member. */
  isLeaderProvisional: boolean;
  currentStateTimestampMs: number;
  /** The members in the order in which they joined. */
  readonly memberById: Map<string, ClassicMember>;
  readonly memberIdByInstance: Map<string, string>;
  readonly pendingMemberById: Map<string, PendingMember>;
  readonly pendingSyncMemberIds: Set<string>;
  /** The number of members that support each protocol. */
  readonly memberCountByProtocol: Map<string, number>;
  awaitedJoinCount: number;
  /** The topics that the current generation subscribes to, or `null` if they are unknown. */
  subscribedTopics: ReadonlySet<string> | null;
  /** True if a member joined during the current initial rebalance delay, which may then be extended. */
  newMemberAdded: boolean;
  /**
   * The length of the initial rebalance delay that is now running. The delay is extended when more members join, by at
   * most `initialRemainingMs` in total.
   */
  initialDelayMs: number;
  initialRemainingMs: number;
  isInitialJoin: boolean;
  readonly joinTimer: GroupDeadline;
  readonly syncTimer: GroupDeadline;
};

/** A request that waits for the removal of disconnected members, at most until `untilMs`. */
export type HeldRequest = {
  readonly request: GroupRequest;
  readonly untilMs: number;
  /** Set if the request's own connection has closed meanwhile. */
  closed: {
    readonly connectionId: number;
    readonly isByBroker: boolean;
    readonly atMs: number;
  } | null;
};

/** A group whose disconnected members may soon be removed. Its timer is always scheduled. */
export type DisconnectWatch = { readonly timer: GroupDeadline; readonly held: HeldRequest[] };

export type GroupSoft = {
  /** The coordinator's config. It is replaced when the broker's config changes. */
  config: GroupConfig;
  readonly cluster: ClusterView;
  /** The cluster metadata version of the last topic change. `newTopicsVersion` is that of the last topic creation. */
  metadataVersion: number;
  newTopicsVersion: number;
  readonly prng: Prng;
  /**
   * The classic groups, by group id. Consumer, share and streams groups are in the hard state (`GroupHard`) instead.
   */
  readonly groupById: Map<string, ClassicGroup>;
  readonly modernSoftByGroup: Map<string, ModernSoft>;
  readonly shareSoftByGroup: Map<string, ShareSoft>;
  readonly streamsSoftByGroup: Map<string, StreamsSoft>;
  readonly timers: DeadlineHeap<GroupTimer>;
  readonly expirationTimer: GroupDeadline;
  /** The groups that the current cleanup has not examined yet. */
  readonly groupIdsToCleanUp: string[];
  readonly purge: OffsetPurge;
  /** The timer that fired last, so that `timerRefused` can retry it if its records cannot be written. */
  lastTimer: GroupDeadline | null;
  /** The groups in which each connection has members. Populated only if `evictOnDisconnect` is set. */
  readonly groupIdsByConnection: Map<number, Set<string>>;
  readonly connections: MemberConnections;
  readonly watchByGroup: Map<string, DisconnectWatch>;
  /** The regex subscriptions that have matched more topics than their record holds, until the host has logged them. */
  readonly truncatedRegexes: { groupId: string; pattern: string; omittedCount: number }[];
};

/**
 * A classic group's new assignment, which is waiting for its record to be committed. The host then passes this value to
 * `committed`, which sends the SyncGroup responses.
 */
export type GroupContinuation = {
  readonly kind: 'assignmentPersisted';
  readonly groupId: string;
  readonly generationId: number;
  readonly assignmentByMember: ReadonlyMap<string, Buffer>;
};

export type GroupOutbox = Outbox<GroupRecord> & { readonly continuations: GroupContinuation[] };

/**
 * A working copy of a consumer group, with the records of the current command applied. Each map is shared with the hard
 * state until a record changes it.
 */
export type ConsumerGroupDraft = { -readonly [Field in keyof ConsumerGroup]: ConsumerGroup[Field] };

/** The working state of one consumer group while the coordinator processes one command (see `consumer-working-state.ts`). */
export type ConsumerWorkingState = {
  readonly d: Decision;
  readonly groupId: string;
  /** The group with all records applied that the current command has emitted so far. */
  group: ConsumerGroupView;
  draft: ConsumerGroupDraft | null;
  /**
   * True if the current command creates the group. Only then are emitted records applied to `ownerByPartition` in
   * `draft`; for an existing group, that map stays shared with the hard state.
   */
  readonly isNew: boolean;
};

/**
 * The context for processing one coordinator command (a "decision"): the coordinator's state, the current time, and the
 * outbox that collects the resulting records and replies.
 */
export type Decision = {
  /** The working state of each consumer group that the current command has opened, by group id. */
  readonly works: Map<string, ConsumerWorkingState>;
  readonly hard: GroupHardView;
  readonly soft: GroupSoft;
  readonly nowMs: number;
  readonly wallMs: number;
  readonly out: GroupOutbox;
};

export const EMPTY_ASSIGNMENT: Buffer = Buffer.alloc(0);

/** The deletions of topics with one name. Each covers the offsets that were committed before its `endOffset`. */
type TopicDeletions = Map<
  string,
  readonly { readonly topicId: Uuid; readonly endOffset: number }[]
>;

/** The progress of deleting the offsets of deleted topics (`deleted-topics.ts`). */
export type OffsetPurge = {
  readonly timer: GroupDeadline;
  deletionsByTopic: TopicDeletions;
  /** The groups that the running pass has not finished, last first. */
  groupIds: string[];
  /** Whether another pass must follow the running one. */
  mustRepeat: boolean;
  /** The first record of the last step, and the deletions to resume if its write is refused. */
  lastWrite: { readonly record: GroupRecord; readonly deletionsByTopic: TopicDeletions } | null;
};
