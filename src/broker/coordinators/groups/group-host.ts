/**
 * The group coordinator of this broker: one shard for each partition of `__consumer_offsets` that it leads. The topic
 * is created when the first client looks up its coordinator.
 */

import type { SnapshotPeriod } from '../../../base/data-age.ts';
import { GROUP_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import type { Prng } from '../../../base/prng.ts';
import { RateLimitedWarnings } from '../../../base/rate-limited-warnings.ts';
import type { CompressionType } from '../../../protocol/compression/compression.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { isKafka3 } from '../../../protocol/kafka-release.ts';
import type { ControllerChannel } from '../../controller/controller-channel.ts';
import {
  assignorNames,
  TOPOLOGY_PLUGIN,
  TOPOLOGY_PLUGIN_CONFIG,
} from '../../core/config/assignor-names.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { type AssignedMember, Assignees, type FetchSender } from '../../core/group/assignees.ts';
import { type GroupCounts, newGroupCounts } from '../../core/group/group-admin.ts';
import type {
  GroupCommand,
  GroupEvent,
  GroupRequest,
  ListGroupsCommand,
} from '../../core/group/group-command.ts';
import type { GroupRecord } from '../../core/group/group-hard.ts';
import type { GroupConfig, GroupContinuation } from '../../core/group/group-state.ts';
import type { GroupStatus } from '../../core/group/group-status.ts';
import { findReturningMembers } from '../../core/group/returning-members.ts';
import type { MetadataDeltaView } from '../../core/metadata/delta.ts';
import { METADATA_VERSION_FEATURE, MetadataVersion } from '../../core/metadata/features.ts';
import type { MetadataImageView } from '../../core/metadata/image.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import type { Access } from '../../security/authorization/access.ts';
import type { Coordinator } from '../shards/coordinator.ts';
import { InternalTopic } from '../shards/internal-topic.ts';
import type { ShardHost, TransactionMarker } from '../shards/shard-host.ts';
import { ShardTable } from '../shards/shard-table.ts';
import { type ConnectedMember, FormerMembers } from './former-members.ts';
import { GroupClusterView } from './group-cluster-view.ts';
import { GroupCore, groupErrorResponse } from './group-shard.ts';

type GroupShard = ShardHost<GroupCommand, GroupRecord, GroupContinuation, GroupCore>;
type GroupShards = ShardTable<GroupCommand, GroupRecord, GroupContinuation, GroupCore>;

export class GroupHost implements Coordinator {
  readonly topic: InternalTopic;
  readonly assignees: Assignees = new Assignees({
    groupIds: () => new Set([...this.groupIds(), ...this.formerMembers.groupIds()]),
    assignedMembers: (id) => this.formerMembers.including(id, this.assignedMembers(id)),
  });
  readonly formerMembers: FormerMembers = new FormerMembers(this.assignees);
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly responses: ResponseQueue;
  private readonly prng: Prng;
  private readonly cluster: GroupClusterView;
  private readonly shards: GroupShards;
  /** The group settings, cached from the broker config. Null if they must be read again. */
  private config: GroupConfig | null;
  private standstills: readonly SnapshotPeriod[];

  constructor(
    node: NodeView,
    access: Access,
    partitions: PartitionTable,
    channel: ControllerChannel,
    responses: ResponseQueue,
    prng: Prng,
  ) {
    this.topic = new InternalTopic(node, channel, responses, GROUP_METADATA_TOPIC_NAME);
    this.node = node;
    this.partitions = partitions;
    this.responses = responses;
    this.prng = prng;
    this.cluster = new GroupClusterView(node, access);
    this.shards = this.newShards();
    this.config = null;
    this.standstills = [];
  }

  /** The number of shards on this broker. A request about all groups goes to each of them. */
  get shardCount(): number {
    return this.shards.size;
  }

  get isLoading(): boolean {
    return this.shards.isLoading;
  }

  get openTickets(): number {
    return this.shards.openTickets;
  }

  /** Routes a request about one group to its shard. The ticket gets exactly one response. */
  submit(groupId: string, command: GroupRequest): void {
    const { nowMs, wallMs } = this.node;
    this.formerMembers.onRequest(groupId, command);
    const shard = this.findShard(groupId);
    if (shard === undefined) {
      const { NOT_COORDINATOR } = ErrorCode;
      this.responses.put(command.ticket, groupErrorResponse(command, NOT_COORDINATOR));
    } else {
      shard.submit(command.ticket, command, nowMs, wallMs);
    }
  }

  /** Submits the command to every shard, each with its own ticket from `tickets`. */
  submitToAll(tickets: readonly number[], command: Omit<ListGroupsCommand, 'ticket'>): void {
    const { nowMs, wallMs } = this.node;
    this.shards.submitToAll(tickets, (ticket) => ({ ...command, ticket }), nowMs, wallMs);
  }

  onMetadataDelta(
    image: MetadataImageView,
    delta: MetadataDeltaView,
    nowMs: number,
    wallMs: number,
  ): void {
    this.config = null;
    this.cluster.onDelta(delta);
    this.shards.followLeadership(image);
    this.notifyOfTopics(delta, nowMs, wallMs);
    if (delta.deletedTopics.length > 0) {
      const topics = delta.deletedTopics.map(({ name, topicId }) => ({ name, topicId }));
      for (const shard of this.shards.all()) {
        const endOffset = shard.partition.log?.logEndOffset ?? 0;
        shard.notify({ kind: 'topicsDeleted', topics, endOffset }, nowMs, wallMs);
      }
    }
    this.shards.load(nowMs, wallMs);
    this.topic.onImage();
  }

  private notifyOfTopics(delta: MetadataDeltaView, nowMs: number, wallMs: number): void {
    const hasNewTopics = delta.createdTopics.length > 0;
    const hasOldTopics = delta.deletedTopics.length > 0 || delta.changedPartitions.length > 0;
    if (!hasNewTopics && !hasOldTopics) return;
    this.shards.notifyAll({ kind: 'metadataChanged', hasNewTopics }, nowMs, wallMs);
  }

  /**
   * Appends the commit or abort marker of a transaction to a partition of `__consumer_offsets`. The shard then applies
   * or discards the offsets that the transaction committed.
   */
  appendMarker(partitionIndex: number, marker: TransactionMarker, wallMs: number): ErrorCode {
    const shard = this.shards.find(partitionIndex);
    if (shard === undefined) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return shard.appendMarker(marker, wallMs);
  }

  hasDueTimer(nowMs: number): boolean {
    return this.shards.hasDueTimer(nowMs);
  }

  /** Handles a jump of the wall clock, after which offsets may have expired. */
  onClockSet(nowMs: number, wallMs: number): void {
    this.shards.notifyAll({ kind: 'clockSet' }, nowMs, wallMs);
  }

  /**
   * Sets the time intervals that the broker's data spent in a test snapshot. They are subtracted from the age of
   * committed offsets, so that offsets do not expire while they are in a snapshot.
   */
  standStill(standstills: readonly SnapshotPeriod[]): void {
    this.standstills = standstills;
    this.config = null;
  }

  onConnectionClosed(
    connectionId: number,
    nowMs: number,
    wallMs: number,
    isByBroker: boolean,
  ): void {
    this.formerMembers.onConnectionClosed(connectionId);
    for (const shard of this.shards.all()) {
      if (shard.activeCore?.followsConnection(connectionId) !== true) continue;
      shard.notify({ kind: 'connectionClosed', connectionId, isByBroker }, nowMs, wallMs);
    }
  }

  /** Whether `onFirstFetch` could recognize a member. */
  get awaitsReturningMembers(): boolean {
    const { nowMs } = this.node;
    return this.shards.all().some((it) => it.activeCore?.awaitsReturningMembers(nowMs) === true);
  }

  assignedMembers(groupId: string): AssignedMember[] {
    const { nowMs, wallMs } = this.node;
    return this.findShard(groupId)?.activeCore?.assignedMembers(groupId, nowMs, wallMs) ?? [];
  }

  /** Returns the members whose consumers are connected, and do not wait for the response to a JoinGroup or SyncGroup. */
  connectedMembers(): ConnectedMember[] {
    const { nowMs, wallMs } = this.node;
    return this.groupIds().flatMap((groupId) => {
      const core = this.findShard(groupId)!.activeCore!;
      return core.assignedMembers(groupId, nowMs, wallMs).flatMap((member) => {
        const connectionIds = [...core.connectionIdsOf(member)];
        const endsInMs = core.memberSession(member, nowMs, wallMs)?.sessionEndsInMs ?? null;
        if (connectionIds.length === 0 || endsInMs === null) return [];
        return { ...member, connectionIds, sessionEndMs: nowMs + endsInMs };
      });
    });
  }

  /**
   * Takes the first Fetch on a connection whose client already knew its offsets; a new reader asks for them first. Gives
   * the disconnected members that may have sent it time for their next heartbeat.
   */
  onFirstFetch(connectionId: number, sender: FetchSender, partitions: readonly Partition[]): void {
    const { nowMs, wallMs } = this.node;
    const returning = findReturningMembers(
      this.assignees.find(sender, partitions),
      (it) => this.findShard(it.groupId)?.activeCore?.memberSession(it, nowMs, wallMs),
      connectionId,
    );
    for (const member of returning)
      this.findShard(member.groupId)?.notify({ kind: 'memberReturning', member }, nowMs, wallMs);
  }

  /** Applies an event that a test has injected. It has no effect unless this broker has loaded the group. */
  onEvent(event: GroupEvent, nowMs: number, wallMs: number): void {
    this.findShard(event.groupId)?.notify(event, nowMs, wallMs);
  }

  /** Reloads the shard of a group, if this broker leads it. */
  reload(groupId: string): void {
    this.findShard(groupId)?.reload();
  }

  /** Counts the groups in the shards that this broker leads and has loaded. */
  count(): GroupCounts {
    const counts = newGroupCounts();
    for (const shard of this.shards.all()) shard.activeCore?.countGroups(counts);
    return counts;
  }

  /** Returns the ids of the groups in the shards that this broker leads and has loaded. */
  groupIds(): string[] {
    return this.shards.all().flatMap(({ activeCore }) => [...(activeCore?.groupIds() ?? [])]);
  }

  /**
   * Returns a group's current state for diagnostics. Returns undefined if the group does not exist, or if this broker
   * has no loaded coordinator shard for it.
   */
  statusOf(groupId: string, nowMs: number, wallMs: number): GroupStatus | undefined {
    return this.findShard(groupId)?.activeCore?.status(groupId, nowMs, wallMs);
  }

  notePlaces(note: NotePlace): void {
    this.topic.notePlaces(note);
    this.shards.notePlaces(note, 'groupShard', (command) =>
      'groupId' in command ? command.groupId : null,
    );
  }

  nextDeadlineMs(nowMs: number): number {
    return Math.min(this.topic.nextDeadlineMs(), this.shards.nextDeadlineMs(nowMs));
  }

  onDeadlines(nowMs: number, wallMs: number): void {
    this.shards.onDeadlines(nowMs, wallMs);
    this.topic.onDeadlines(nowMs);
  }

  advance(nowMs: number, wallMs: number): boolean {
    return this.shards.advance(nowMs, wallMs);
  }

  dropAll(): void {
    this.shards.dropAll();
    this.topic.wakeAll();
  }

  private findShard(groupId: string): GroupShard | undefined {
    if (this.topic.partitionCount === 0) return undefined;
    return this.shards.find(this.topic.partitionFor(groupId));
  }

  private currentConfig(): GroupConfig {
    this.config ??= { ...groupConfig(this.node.config), standstills: this.standstills };
    return this.config;
  }

  private newShards(): GroupShards {
    const { node, partitions, responses } = this;
    const shardPorts = {
      append: (target: Partition, batches: Buffer, wallMs: number, transactionVersion?: number) =>
        partitions.appendAsCoordinator(target, batches, wallMs, transactionVersion),
      reply: (ticket: number, response: object) => responses.put(ticket, response),
      logger: node.logger,
      compressionType: node.config.int('offsets.topic.compression.codec') as CompressionType,
    };
    const warnings = new RateLimitedWarnings(node.logger);
    const newCore = (): GroupCore => {
      // A shard replaces its core whenever it drops its groups.
      this.assignees.reset();
      const config = (): GroupConfig => this.currentConfig();
      return new GroupCore(config, this.prng.split(), this.cluster, warnings, this.assignees);
    };
    const ports = { nodeId: node.nodeId, budget: node.budget, partitions };
    return new ShardTable(GROUP_METADATA_TOPIC_NAME, ports, shardPorts, newCore);
  }
}

function groupConfig(config: KafkaConfig): GroupConfig {
  return {
    minSessionTimeoutMs: config.int('group.min.session.timeout.ms'),
    maxSessionTimeoutMs: config.int('group.max.session.timeout.ms'),
    initialRebalanceDelayMs: config.int('group.initial.rebalance.delay.ms'),
    groupMaxSize: config.int('group.max.size'),
    offsetMetadataMaxBytes: config.int('offset.metadata.max.bytes'),
    offsetsRetentionMs: config.int('offsets.retention.minutes') * 60_000,
    offsetsRetentionCheckIntervalMs: config.long('offsets.retention.check.interval.ms'),
    writeTimeoutMs: config.int('offsets.commit.timeout.ms'),
    evictOnDisconnect: config.boolean('odradek.group.evict.on.disconnect'),
    quickRestart: config.boolean('odradek.group.quick.restart'),
    isStrict: !config.differsIn('promptAssignment'),
    hasShortHeartbeats: config.differsIn('heartbeats'),
    ignoresPendingLeaves: isKafka3(config.kafkaRelease),
    writesUntaggedOffsets:
      config.kafkaRelease !== null &&
      (config.kafkaRelease.maxLevelByFeature.get(METADATA_VERSION_FEATURE) ?? 0) <
        MetadataVersion.TAGGED_OFFSET_COMMITS,
    consumer: consumerGroupConfig(config),
    share: {
      maxSize: config.int('group.share.max.size'),
      sessionTimeoutMs: config.int('group.share.session.timeout.ms'),
      heartbeatIntervalMs: config.int('group.share.heartbeat.interval.ms'),
      assignmentIntervalMs: config.int('group.share.assignment.interval.ms'),
      initializeRetryIntervalMs: config.int('group.share.initialize.retry.interval.ms'),
    },
    streams: {
      maxSize: config.int('group.streams.max.size'),
      sessionTimeoutMs: config.int('group.streams.session.timeout.ms'),
      heartbeatIntervalMs: config.int('group.streams.heartbeat.interval.ms'),
      assignmentIntervalMs: config.int('group.streams.assignment.interval.ms'),
      initialRebalanceDelayMs: config.int('group.streams.initial.rebalance.delay.ms'),
      standbyReplicas: config.int('group.streams.num.standby.replicas'),
      taskOffsetIntervalMs: config.int('group.streams.task.offset.interval.ms'),
      acceptableRecoveryLag: config.long('group.streams.acceptable.recovery.lag'),
      rackAwareTags: config.list('group.streams.rack.aware.assignment.tags'),
      storesDescriptions: config.text(TOPOLOGY_PLUGIN_CONFIG) === TOPOLOGY_PLUGIN,
    },
  };
}

function consumerGroupConfig(config: KafkaConfig): GroupConfig['consumer'] {
  const policy = config.string('group.consumer.migration.policy').toLowerCase();
  const isBidirectional = policy === 'bidirectional';
  return {
    maxSize: config.int('group.consumer.max.size'),
    sessionTimeoutMs: config.int('group.consumer.session.timeout.ms'),
    heartbeatIntervalMs: config.int('group.consumer.heartbeat.interval.ms'),
    assignmentIntervalMs: config.int('group.consumer.assignment.interval.ms'),
    regexRefreshIntervalMs: config.int('group.consumer.regex.refresh.interval.ms'),
    assignors: assignorNames(config.list('group.consumer.assignors')),
    canUpgrade: isBidirectional || policy === 'upgrade',
    canDowngrade: isBidirectional || policy === 'downgrade',
    favoursRequester: !config.differsIn('tiedAssignors'),
    endsWaitsBeforeUpgrade: !config.differsIn('failedUpgrade'),
  };
}
