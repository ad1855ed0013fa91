/**
 * The share coordinator of this broker: one shard for each partition of `__share_group_state` that it leads. The topic
 * is created when a coordinator is first looked up. Redundant records are pruned from the logs periodically.
 */
import { SHARE_GROUP_STATE_TOPIC_NAME } from '../../../base/internal-topics.ts';
import type { CompressionType } from '../../../protocol/compression/compression.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ControllerChannel } from '../../controller/controller-channel.ts';
import type { MetadataDeltaView } from '../../core/metadata/delta.ts';
import type { MetadataImageView } from '../../core/metadata/image.ts';
import type {
  ShareStateCommand,
  ShareStateConfig,
  ShareStateRequest,
} from '../../core/share-state/share-state-coordinator.ts';
import { type ShareStateRecord, shareKey } from '../../core/share-state/share-state-hard.ts';
import type { Log } from '../../log/log.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import type { Coordinator } from '../shards/coordinator.ts';
import { InternalTopic } from '../shards/internal-topic.ts';
import { ShardTable } from '../shards/shard-table.ts';
import { ShareStateCore, unavailable } from './share-state-shard.ts';

type ShareStateShards = ShardTable<ShareStateCommand, ShareStateRecord, never, ShareStateCore>;

const FLUSH_CHECK_MS = 100;

export class ShareStateHost implements Coordinator {
  readonly topic: InternalTopic;
  private readonly node: NodeView;
  private readonly responses: ResponseQueue;
  private readonly shards: ShareStateShards;
  /** The logs to prune up to `offset` once they are fsynced up to `endOffset`. */
  private readonly prunings: Map<Log, { offset: number; endOffset: number }> = new Map();
  /** When the logs are next pruned. `Infinity` while this broker has no shard. */
  private nextPruneAtMs: number;

  constructor(
    node: NodeView,
    partitions: PartitionTable,
    channel: ControllerChannel,
    responses: ResponseQueue,
  ) {
    this.node = node;
    this.responses = responses;
    this.topic = new InternalTopic(node, channel, responses, SHARE_GROUP_STATE_TOPIC_NAME);
    this.nextPruneAtMs = Infinity;
    const codec = 'share.coordinator.state.topic.compression.codec';
    const shardPorts = {
      append: (target: Partition, batches: Buffer, wallMs: number) =>
        partitions.appendAsCoordinator(target, batches, wallMs),
      reply: (ticket: number, response: object) => responses.put(ticket, response),
      logger: node.logger,
      compressionType: node.config.int(codec) as CompressionType,
    };
    this.shards = new ShardTable(
      SHARE_GROUP_STATE_TOPIC_NAME,
      { nodeId: node.nodeId, budget: node.budget, partitions },
      shardPorts,
      () => new ShareStateCore(() => this.config()),
    );
  }

  /**
   * Routes a request about one share partition to its shard. The ticket gets one `ShareStateResult`, immediately or
   * later.
   */
  submit(command: ShareStateRequest): void {
    const { ticket, kind, partition } = command;
    const { nowMs, wallMs } = this.node;
    const shard =
      this.topic.partitionCount === 0
        ? undefined
        : this.shards.find(this.topic.partitionFor(shareKey(command)));
    if (shard !== undefined) shard.submit(ticket, command, nowMs, wallMs);
    else this.responses.put(ticket, unavailable(kind, partition, ErrorCode.NOT_COORDINATOR));
  }

  onMetadataDelta(
    image: MetadataImageView,
    { deletedTopics }: MetadataDeltaView,
    nowMs: number,
    wallMs: number,
  ): void {
    this.shards.followLeadership(image);
    this.shards.load(nowMs, wallMs);
    this.topic.onImage();
    const hasShards = this.shards.size > 0;
    if (!hasShards) this.nextPruneAtMs = Infinity;
    else if (this.nextPruneAtMs === Infinity) this.nextPruneAtMs = nowMs + this.pruneIntervalMs;
    if (!hasShards || deletedTopics.length === 0) return;
    const topicIds = new Set(deletedTopics.map(({ topicId }) => topicId));
    this.shards.notifyAll({ kind: 'topicsDeleted', topicIds }, nowMs, wallMs);
  }

  /** Does nothing: brokers send these requests on behalf of share groups, and no state is tied to a connection. */
  onConnectionClosed(): void {}

  onDeadlines(nowMs: number, wallMs: number): void {
    this.shards.onDeadlines(nowMs, wallMs);
    this.topic.onDeadlines(nowMs);
    if (this.nextPruneAtMs <= nowMs) this.prune(nowMs);
  }

  advance(nowMs: number, wallMs: number): boolean {
    return this.shards.advance(nowMs, wallMs);
  }

  get isLoading(): boolean {
    return this.shards.isLoading;
  }

  nextDeadlineMs(nowMs: number): number {
    const shardsMs = this.shards.nextDeadlineMs(nowMs);
    return Math.min(this.topic.nextDeadlineMs(), shardsMs, this.nextPruneAtMs);
  }

  dropAll(): void {
    this.shards.dropAll();
    this.topic.wakeAll();
  }

  notePlaces(note: NotePlace): void {
    this.topic.notePlaces(note);
    this.shards.notePlaces(note, 'shareStateShard', (command) =>
      'groupId' in command ? command.groupId : null,
    );
  }

  private get pruneIntervalMs(): number {
    return this.node.config.int('share.coordinator.state.topic.prune.interval.ms');
  }

  /** Deletes superseded records once the snapshots that supersede them are fsynced, or a power loss could leave neither. */
  private prune(nowMs: number): void {
    if (this.prunings.size === 0) this.planPrunings();
    for (const [log, { offset, endOffset }] of this.prunings) {
      const isValid = !log.isOffline && !log.isFollower && log.highWatermark >= endOffset;
      if (isValid && log.flushedEndOffset < endOffset) continue;
      if (isValid) log.deleteRecordsBefore(offset);
      this.prunings.delete(log);
    }
    this.nextPruneAtMs = nowMs + (this.prunings.size > 0 ? FLUSH_CHECK_MS : this.pruneIntervalMs);
  }

  private planPrunings(): void {
    for (const { activeCore, partition } of this.shards.all()) {
      const { log } = partition;
      if (log === null || activeCore === null) continue;
      const offset = activeCore.redundantBefore(log.highWatermark);
      if (offset <= log.logStartOffset) continue;
      const endOffset = log.highWatermark;
      this.prunings.set(log, { offset, endOffset });
      if (log.flushedEndOffset < endOffset) log.requestFlush();
    }
  }

  private config(): ShareStateConfig {
    const { config } = this.node;
    const prefix = 'share.coordinator';
    return {
      updatesPerSnapshot: config.int(`${prefix}.snapshot.update.records.per.snapshot`),
      coldSnapshotIntervalMs: config.int(`${prefix}.cold.partition.snapshot.interval.ms`),
      writeTimeoutMs: config.int(`${prefix}.write.timeout.ms`),
    };
  }
}
