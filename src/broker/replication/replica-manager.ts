/**
 * Brings this broker's partitions in line with the image (kafka.server.ReplicaManager). It makes replicas leaders or
 * followers or removes them, opens and closes their logs, and advances high watermarks when appended records have been
 * written.
 *
 * New partitions are opened in slices. Until its turn comes, this broker treats a partition as one that it has not heard of.
 */

import { assert } from '../../base/assert.ts';
import { takeAll } from '../../base/collections/take-all.ts';
import { HaltError } from '../../base/halt.ts';
import { isInternalTopic, REMOTE_LOG_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import type { Uuid } from '../../base/uuid.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import { usesTieredStorage } from '../core/config/tiered-storage-config.ts';
import { parseTopicConfig, type TopicConfig } from '../core/config/topic-config.ts';
import type { ChangedPartition, MetadataDeltaView } from '../core/metadata/delta.ts';
import {
  configsOf,
  DIRECTORY_LOST,
  type MetadataImageView,
  type PartitionImage,
  type TopicView,
} from '../core/metadata/image.ts';
import { BLOCKED_RETRY_MS } from '../log/foreign-entries.ts';
import type { Log } from '../log/log.ts';
import type { LogManager } from '../log/manager/log-manager.ts';
import type { SwappedLog } from '../log/manager/log-moves.ts';
import { type BudgetShare, Cost } from '../log/tasks/tick-budget.ts';
import { Traffic } from '../node/broker-counters.ts';
import type { NodeView } from '../node/node-view.ts';
import { saveShortLogs } from '../storage/short-logs.ts';
import { type BlockedReplica, whyBlocked } from './blocked-replicas.ts';
import type { FollowerFetcher } from './follower-fetcher.ts';
import type { LossReports } from './loss-reports.ts';
import { Partition } from './partition.ts';
import type { PartitionTable } from './partition-table.ts';
import type { ProduceFetchPurgatory } from './produce-fetch-purgatory.ts';
import type { MissingRecords } from './repair/missing-records.ts';
import type { Replication } from './replication.ts';

export type ReplicaDirectory = {
  readonly topicId: Uuid;
  readonly partitionIndex: number;
  readonly directoryId: Uuid;
};

export class ReplicaManager {
  private readonly node: NodeView;
  private readonly logs: LogManager;
  private readonly partitions: PartitionTable;
  private readonly waiting: ProduceFetchPurgatory;
  private readonly replication: Replication;
  private readonly follower: FollowerFetcher;
  private readonly losses: LossReports;
  private readonly missing: MissingRecords;
  /** The replicas whose log directory differs from the one in the metadata. */
  private readonly misplaced: ReplicaDirectory[];
  private readonly blocked: Map<Partition, BlockedReplica> = new Map();
  private blockedRetryAtMs: number = Infinity;
  /** The topics whose last partitions in the image have no `Partition` yet. */
  private readonly unopened: Set<Uuid> = new Set();
  private readonly opening: BudgetShare;
  private hasLoaded = false;
  private hasLoweredCheckpoints = false;

  constructor(
    node: NodeView,
    logs: LogManager,
    partitions: PartitionTable,
    waiting: ProduceFetchPurgatory,
    replication: Replication,
    follower: FollowerFetcher,
    losses: LossReports,
    missing: MissingRecords,
  ) {
    this.node = node;
    this.logs = logs;
    this.partitions = partitions;
    this.waiting = waiting;
    this.replication = replication;
    this.follower = follower;
    this.losses = losses;
    this.missing = missing;
    this.misplaced = [];
    this.opening = node.budget.newShare();
  }

  /**
   * Advances the high watermark of each partition that this broker leads and whose log or followers may have progressed
   * (`takeTouched`). It advances to the written offset or, with other replicas, to the offset that the whole ISR has
   * reached. Returns whether requests in the purgatory may now be able to complete.
   */
  advance(): boolean {
    const { partitions } = this;
    const { nodeId } = this.node;
    this.advanceLosses();
    let hasMoved = false;
    for (const partition of partitions.takeTouched()) {
      const { log } = partition;
      if (this.waiting.wakeIdleReaders(partition)) hasMoved = true;
      if (log === null) continue;
      if (log.isOffline) {
        this.waiting.onPartitionLost(partition, ErrorCode.KAFKA_STORAGE_ERROR);
        hasMoved = true;
        continue;
      }
      if (partition.leaderId !== nodeId) continue;
      const { leader } = partition;
      const safeEndOffset = partitions.safeEndOffset(log);
      const endOffset =
        leader === null
          ? safeEndOffset
          : this.replication.highWatermarkOf(partition, leader, safeEndOffset);
      assert(endOffset <= log.logEndOffset, "the high watermark must be within the leader's log");
      if (endOffset > log.highWatermark) {
        assert(endOffset <= safeEndOffset, 'the leader must store records before it commits them');
        log.updateHighWatermark(endOffset);
        this.waiting.onHighWatermark(partition, endOffset);
        hasMoved = true;
      }
      if (this.waiting.onWritten(partition, safeEndOffset)) hasMoved = true;
      if (safeEndOffset < log.logEndOffset) partitions.touch(partition);
    }
    return hasMoved;
  }

  /** Returns the partitions that it has opened, which may be those of an earlier delta. */
  applyDelta(image: MetadataImageView, delta: MetadataDeltaView): ChangedPartition[] {
    for (const { topicId } of delta.deletedTopics) this.deleteTopic(topicId);
    for (const topicId of delta.createdTopics) this.openOrQueue(image.topicsById.get(topicId));
    const opened = this.openQueued(image);
    for (const { topicId, partitionIndex } of delta.changedPartitions) {
      const topic = image.topicsById.get(topicId);
      const partition = this.partitions.findById(topicId, partitionIndex);
      if (partition === undefined) this.openOrQueue(topic);
      else if (topic !== undefined)
        this.takeRole(partition, topic.partitions[partitionIndex]!, false);
    }
    for (const { resourceType, resourceName } of delta.changedConfigs) {
      if (resourceType === ConfigResourceType.TOPIC) this.configure(image, resourceName);
    }
    const added = this.openQueued(image);
    this.retryBlocked(image);
    return [...opened, ...added];
  }

  /** Whether partitions of the image wait for `openQueued`. */
  get isOpening(): boolean {
    return this.unopened.size > 0;
  }

  /** Opens as many new partitions as the tick's budget allows, and returns them. */
  openQueued(image: MetadataImageView): ChangedPartition[] {
    const opened: ChangedPartition[] = [];
    // A log with the name of a deleted one would have to complete all waiting renames at once.
    const mustWait = (): boolean => this.opening.isSpent || !this.logs.store.removals.isEmpty;
    for (const topicId of this.unopened) {
      const topic = image.topicsById.get(topicId);
      if (topic !== undefined && !this.openRest(topic, mustWait, opened)) break;
      this.unopened.delete(topicId);
    }
    return opened;
  }

  /** The coordinators and the tier expect all partitions of their topics as soon as the image has them. */
  private openOrQueue(topic: TopicView | undefined): void {
    if (topic === undefined) return;
    const isUrgent = isInternalTopic(topic.name) || topic.name === REMOTE_LOG_METADATA_TOPIC_NAME;
    if (isUrgent) this.openRest(topic, () => false, []);
    else this.unopened.add(topic.topicId);
  }

  /** Opens a topic's missing partitions in order, and adds them to `opened`. Returns false if some must wait. */
  private openRest(topic: TopicView, mustWait: () => boolean, opened: ChangedPartition[]): boolean {
    const { topicId, name } = topic;
    let config: TopicConfig | undefined;
    for (let i = this.partitions.countOf(topicId); i < topic.partitions.length; i++) {
      if (mustWait()) return false;
      config ??=
        this.partitions.findById(topicId, 0)?.config ??
        topicConfigOf(this.node.image, name, this.node.config);
      this.add(topic, i, config, true);
      this.opening.spend(Cost.partition * (i === 0 ? 2 : 1));
      opened.push({ topicId, partitionIndex: i });
    }
    return true;
  }

  private advanceLosses(): void {
    const { losses, logs } = this;
    losses.advance();
    // After another crash, the former high watermark would make the log's new end look like a second loss.
    if (losses.hasReportedShortLog && !this.hasLoweredCheckpoints) {
      this.hasLoweredCheckpoints = true;
      logs.replaceCheckpoints();
    }
    const unresolved = this.hasLoaded ? losses.takeUnresolved() : null;
    if (unresolved !== null) saveShortLogs(logs.store, unresolved);
  }

  /** Recomputes all topic configs, which inherit their defaults from the broker config. */
  onBrokerConfig(image: MetadataImageView): void {
    for (const topic of this.partitions.topicNames()) this.configure(image, topic);
  }

  /** Opens all partitions of the image at startup, like a delta that contains everything. */
  loadAll(image: MetadataImageView): void {
    for (const topic of image.topicsById.values()) {
      const config = topicConfigOf(image, topic.name, this.node.config);
      for (let i = 0; i < topic.partitions.length; i++) this.add(topic, i, config, false);
    }
    this.hasLoaded = true;
    const { store } = this.logs;
    for (const loss of takeAll(store.suspectedLosses)) {
      const partition = this.partitions.find(loss.topic, loss.partition);
      if (partition === undefined) continue;
      this.losses.suspect(partition, loss);
      this.blocked.get(partition)?.losses.push(loss);
      const { isr } = image.topicsById.get(partition.topicId)!.partitions[loss.partition]!;
      this.missing.onPartitionChanged(partition, isr);
    }
    // A log that no topic owns was deleted while this broker was down, or belongs to another cluster.
    const stray = [...this.logs.logs()].filter(
      (log) => !log.isMetadataLog && this.partitions.find(log.topic, log.partition)?.log !== log,
    );
    for (const log of stray) this.logs.markStray(log);
    stray.push(...this.logs.duplicates.setAside());
    if (!store.hasFoundMetadata)
      this.losses.onStrayWithoutMetadata(stray.filter(({ sizeBytes }) => sizeBytes > 0));
    this.retryBlocked(image);
    this.logs.moves.removeUnclaimed(this.logs.directories);
  }

  nextDeadlineMs(): number {
    return this.blockedRetryAtMs;
  }

  onDeadlines(nowMs: number): void {
    if (nowMs >= this.blockedRetryAtMs) this.retryBlocked(this.node.image);
  }

  /**
   * Opens the blocked replicas whose name is free again, and reports the others as lost, so that the controller removes
   * them from the ISR.
   */
  private retryBlocked(image: MetadataImageView): void {
    for (const [partition, state] of this.blocked) {
      const { topic, topicId, partitionIndex } = partition;
      const known = image.topicsById.get(topicId)?.partitions[partitionIndex];
      if (known === undefined || !partition.hasReplicaHere || partition.log !== null) {
        this.blocked.delete(partition);
        continue;
      }
      const reason = whyBlocked(this.logs, partition, true);
      if (reason === null) {
        this.takeRole(partition, known, false);
        this.blocked.delete(partition);
      } else if (reason !== state.reportedReason) {
        // Only the assigned directory proves that the future log of an only replica is complete.
        const awaitsPromotion =
          partition.replicaCount === 1 && this.logs.moves.found.has(`${topic}-${partitionIndex}`);
        if (!awaitsPromotion && state.reportedReason === null)
          this.misplaced.push({ topicId, partitionIndex, directoryId: DIRECTORY_LOST });
        state.reportedReason = reason;
        this.node.logger.error(`The replica of ${topic}-${partitionIndex} is offline: ${reason}`);
      }
    }
    this.blockedRetryAtMs = this.blocked.size > 0 ? this.node.nowMs + BLOCKED_RETRY_MS : Infinity;
  }

  /** Switches a partition to the copy of its log in another directory. */
  replaceLog({ log, future }: SwappedLog): void {
    const partition = this.partitions.find(log.topic, log.partition);
    if (partition?.log !== log) return;
    partition.log = future;
    if (partition.leaderId === this.node.nodeId) future.onLeaderEpoch(partition.leaderEpoch);
    this.partitions.touch(partition);
  }

  /** Returns and clears the queued replica-to-directory assignments that must be reported to the controller. */
  takeDirectoryAssignments(): readonly ReplicaDirectory[] {
    // A leader yields by reporting its replica as lost. `noteDirectory` reports the real directory once the metadata has changed.
    for (const { topicId, partitionIndex } of takeAll(this.missing.repairs.yielded))
      this.misplaced.push({ topicId, partitionIndex, directoryId: DIRECTORY_LOST });
    return takeAll(this.misplaced);
  }

  /** Queues a report to the controller if the metadata has the wrong directory for the replica. */
  checkDirectory(partition: Partition, image: MetadataImageView): void {
    const { topicId, partitionIndex } = partition;
    const known = image.topicsById.get(topicId)?.partitions[partitionIndex];
    if (known !== undefined) this.noteDirectory(partition, known);
  }

  private noteDirectory(partition: Partition, image: PartitionImage): void {
    const { log, topicId, partitionIndex } = partition;
    const assigned = image.directories[image.replicas.indexOf(this.node.nodeId)];
    if (log === null || log.isOffline || assigned === undefined) return;
    const move = this.logs.moves.find(log);
    const isSoonThere = move !== undefined && move.state !== 'copying';
    const { directoryId } = (isSoonThere ? move.future : log).logDirectory;
    if (directoryId !== assigned) this.misplaced.push({ topicId, partitionIndex, directoryId });
  }

  private configure(image: MetadataImageView, topic: string): void {
    const partitions = this.partitions.findTopic(topic);
    if (partitions === undefined) return;
    const config = topicConfigOf(image, topic, this.node.config);
    for (const partition of partitions) partition.configure(config);
  }

  /** Creates the `Partition` for a partition of the image. `isNew` is false at startup. */
  private add(topic: TopicView, partitionIndex: number, config: TopicConfig, isNew: boolean): void {
    const partitions = this.partitions.openTopic(topic.name, topic.topicId);
    const partition = new Partition(
      topic.name,
      topic.topicId,
      partitionIndex,
      isInternalTopic(topic.name),
      config,
      this.node.nodeId,
      partitions[0]?.traffic ?? new Traffic(),
    );
    partitions[partitionIndex] = partition;
    this.takeRole(partition, topic.partitions[partitionIndex]!, isNew);
  }

  private takeRole(partition: Partition, image: PartitionImage, isNew: boolean): void {
    const wasLeader = partition.leaderId === this.node.nodeId;
    // End parked requests if this broker was the leader or the leader epoch changed. The latter affects consumers that
    // fetch from a follower (KIP-392).
    const isOver = wasLeader || partition.leaderEpoch !== image.leaderEpoch;
    partition.setLeader(image, this.node.nowMs);
    partition.isrCount = image.isr.length;
    const hasShrunk = image.replicas.length < partition.replicaCount;
    partition.replicaCount = image.replicas.length;
    partition.hasReplicaHere = image.replicas.includes(this.node.nodeId);
    if (!partition.hasReplicaHere) {
      this.removeReplica(partition);
      return;
    }
    if (partition.log === null) this.openLog(partition, image, isNew);
    this.noteDirectory(partition, image);
    this.missing.onPartitionChanged(partition, image.isr);
    const { log } = partition;
    if (log !== null) this.guardRecords(partition, log, image, hasShrunk);
    if (partition.leaderId === this.node.nodeId) {
      if (!wasLeader) partition.inheritedEndOffset = log?.logEndOffset ?? 0;
      if (log !== null) partition.onLeading(log);
      if (log !== null) this.replication.lead(partition, image, log);
      this.follower.forget(partition);
      this.partitions.touch(partition);
      return;
    }
    this.replication.forget(partition);
    if (log !== null) this.follower.follow(partition);
    if (isOver) this.waiting.onPartitionLost(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** Keeps a follower's retention, and a reassignment, from deleting the last durable copy of a record. */
  private guardRecords(
    partition: Partition,
    log: Log,
    image: PartitionImage,
    hasShrunk: boolean,
  ): void {
    const { nodeId } = this.node;
    log.setRole({ isFollower: image.leader !== nodeId, hasPeers: image.replicas.length > 1 });
    partition.isJoining = image.addingReplicas.includes(nodeId) && !image.isr.includes(nodeId);
    // The removed replicas are deleted after `file.delete.delay.ms`, and may be the only ones that have been fsynced.
    if (hasShrunk) log.requestFlush();
  }

  /** Removes the local replica and deletes its log, after a reassignment has moved the partition to other brokers. */
  private removeReplica(partition: Partition): void {
    this.replication.forget(partition);
    this.follower.forget(partition);
    this.waiting.onPartitionLost(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    if (partition.log !== null) this.logs.deleteLog(partition.log);
    partition.log = null;
  }

  /**
   * Opens or creates the partition's log if that is safe. Without a log, its requests fail with KAFKA_STORAGE_ERROR.
   */
  private openLog(partition: Partition, image: PartitionImage, isNew: boolean): void {
    const { topic, partitionIndex, topicId, config } = partition;
    const directoryId = image.directories[image.replicas.indexOf(this.node.nodeId)];
    const duplicates = this.logs.duplicates.choose(topic, partitionIndex, topicId, directoryId);
    const blocked = this.blocked.get(partition);
    const isMissing = !isNew && this.logs.findLog(topic, partitionIndex) === undefined;
    if (isMissing && this.logs.findCaseCollision(topic, partitionIndex, topicId) === undefined)
      this.logs.moves.promote(topic, partitionIndex, topicId, directoryId);
    if (whyBlocked(this.logs, partition, isNew || blocked !== undefined) !== null) {
      if (blocked !== undefined) return;
      this.blocked.set(partition, {
        reportedReason: null,
        isFromStartup: !this.hasLoaded,
        losses: [],
      });
      this.blockedRetryAtMs = 0;
      return;
    }
    if (isMissing && !this.logs.mayCreate(topic, partitionIndex, directoryId)) return;
    const loaded = this.logs.findLog(topic, partitionIndex);
    // No topic can be created while the only broker is down.
    if (loaded !== undefined && !isNew && this.node.image.brokers.size === 1)
      this.logs.adoptUnidentified(loaded, topicId);
    if (loaded?.topicId === topicId) checkRemoteRecords(this.node, loaded);
    const log = this.logs.openLog(topic, partitionIndex, topicId, config);
    log.updateConfig(config);
    partition.log = log;
    if (!this.hasLoaded || blocked?.isFromStartup)
      this.losses.onLoaded(partition, image, log, loaded);
    for (const loss of blocked?.losses ?? []) this.losses.suspect(partition, loss);
    for (const stray of duplicates) this.losses.onDuplicateSetAside(partition, stray);
    this.partitions.touch(partition);
  }

  private deleteTopic(topicId: Uuid): void {
    this.follower.truncations.setAside.onTopicDeleted(topicId);
    for (const partition of this.partitions.removeTopic(topicId)) {
      partition.isDeleted = true;
      this.waiting.onPartitionLost(partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      this.replication.forget(partition);
      this.follower.forget(partition);
      if (partition.log !== null) this.logs.deleteLogOfDeletedTopic(partition.log);
      partition.log = null;
      this.losses.forget(partition);
    }
  }
}

/** Returns the config under which this broker keeps a topic's logs. */
function topicConfigOf(image: MetadataImageView, topic: string, broker: KafkaConfig): TopicConfig {
  const config = parseTopicConfig(configsOf(image, ConfigResourceType.TOPIC, topic), broker);
  // Local segments are deleted on the word of this topic, so a power loss must not undo its committed records.
  if (topic === REMOTE_LOG_METADATA_TOPIC_NAME)
    return { ...config, flushMessages: 1, remoteStorageEnable: false };
  if (!config.remoteStorageEnable) return config;
  if (!usesTieredStorage(broker) || isInternalTopic(topic))
    return { ...config, remoteStorageEnable: false };
  // Validation rejects `compact` for a tiered topic, but the topic can inherit it from a changed broker default. Ending
  // the tiering would discard the remote records, and compacting only the local ones would restore deleted keys.
  return { ...config, cleanupCompact: false };
}

/**
 * Halts a broker without tiered storage that has loaded a log with remote records. Serving the log would hide them from
 * consumers, even after the configuration has been corrected.
 */
function checkRemoteRecords({ image, config }: NodeView, log: Log): void {
  const { topic, partition, logStartOffset, localLogStartOffset } = log;
  if (!log.hasRemoteRecords || usesTieredStorage(config)) return;
  if (
    !parseTopicConfig(configsOf(image, ConfigResourceType.TOPIC, topic), config).remoteStorageEnable
  )
    return;
  throw new HaltError(
    `offsets ${logStartOffset} to ${localLogStartOffset - 1} of ${topic}-${partition} are in tiered storage, which is ` +
      'not configured. Pass --tier, or set remote.log.storage.system.enable and the configs of the plug-in.',
  );
}
