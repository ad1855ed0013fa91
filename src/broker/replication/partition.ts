/**
 * One partition as this broker sees it: its leader (from the image), its local log if it has one, and the requests that
 * wait for it. A request looks the object up once and passes it along, so the data path does no lookups by name.
 */
import { RingQueue } from '../../base/collections/ring-queue.ts';
import type { Uuid } from '../../base/uuid.ts';
import { findCompressionType } from '../../protocol/compression/compression.ts';
import { TimestampType } from '../../protocol/records/record-batch.ts';
import { decompressedBytesMaxFor } from '../../protocol/records/record-cursor.ts';
import type { ValidationOptions } from '../../protocol/records/validation-result.ts';
import type { TopicConfig } from '../core/config/topic-config.ts';
import type { PartitionImage } from '../core/metadata/image.ts';
import type { PartitionLeader } from '../core/replica/leader.ts';
import type { Log } from '../log/log.ts';
import type { Traffic } from '../node/broker-counters.ts';

/** A Produce request that waits until its records may be acknowledged. */
export type ParkedProduce = {
  readonly ticket: number;
  /** The prepared response, which is sent when no partition is pending. */
  readonly response: object;
  /** The number of this request's partitions that are still pending. */
  remaining: number;
  isDone: boolean;
};

/** One partition of a parked Produce request. */
export type ProduceWait = {
  readonly parked: ParkedProduce;
  readonly requiredOffset: number;
  readonly partitionResponse: { errorCode: number; baseOffset: number };
  isSettled: boolean;
};

/** A partition of a fetch session that fetches skip until it is woken. `ticket` is that of the session's fetch. */
export type IdleReader = { readonly session: { readonly ticket: number }; wake(): void };

export class Partition {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partitionIndex: number;
  readonly isInternal: boolean;
  /** The counters of the topic, which all of its partitions share. */
  readonly traffic: Traffic;
  leaderId: number;
  leaderEpoch: number;
  /** On the leader, the last time at which another broker may have led the partition. */
  otherLeaderUntilMs: number = -Infinity;
  /** The last leader epoch in which this process has led the partition. */
  ledEpoch: number = -Infinity;
  /** This process has appended the records of `ledEpoch` from this offset on, and acknowledges none before its commit. */
  awaitsCommitOffset: number = Infinity;
  isrCount: number;
  replicaCount: number;
  /** Whether this broker is one of the replicas, even if it has no log at the moment. */
  hasReplicaHere: boolean;
  /** Whether a reassignment adds the replica on this broker, and that replica is not in the ISR yet. */
  isJoining = false;
  config: TopicConfig;
  validationOptions: ValidationOptions;
  /**
   * Whether `leader.replication.throttled.replicas` lists this replica (KIP-73). `isThrottledFollower` is the same for
   * `follower.replication.throttled.replicas`.
   */
  isThrottledLeader: boolean;
  isThrottledFollower: boolean;
  /** The local log. Null if this broker has no replica or its log directory is offline. */
  log: Log | null;
  isDeleted = false;
  /** Whether this leader serves nothing yet, because its log may end before the remote tier does. */
  awaitsTier = false;
  /** The log end offset when this broker last became the leader. Earlier records may have been acknowledged. */
  inheritedEndOffset = 0;
  private countedLog: Log | null = null;
  private countedBytes = 0;
  /** Whether the partition is in the table's list of partitions whose end offset may have moved. */
  isTouched = false;
  private readonly nodeId: number;
  /** The replication state. Null unless this broker is the leader and the partition has other replicas. */
  leader: PartitionLeader | null;
  /**
   * The written end offset at which parked follower fetches were last woken. It is reset to -1 in each new leader
   * epoch.
   */
  notifiedEndOffset = -1;
  /** The Produce requests with acks=1 on a replicated partition. They wait only for this broker's write. */
  readonly writtenWaits: RingQueue<ProduceWait> = new RingQueue();
  /**
   * The Produce requests that wait for the high watermark, in arrival order. Their required offsets may be out of
   * order, because a duplicate batch waits for its original offset.
   */
  readonly produceWaits: RingQueue<ProduceWait> = new RingQueue();
  /** The tickets of the consumer fetches that wait for data in this partition. */
  readonly fetchTickets: Set<number> = new Set();
  /** The tickets of the follower fetches. They wait for written records, committed or not. */
  readonly followerTickets: Set<number> = new Set();
  /** The fetch sessions that skip this partition. Null until there is one, because most partitions have none. */
  idleReaders: Set<IdleReader> | null = null;

  constructor(
    topic: string,
    topicId: Uuid,
    partitionIndex: number,
    isInternal: boolean,
    config: TopicConfig,
    nodeId: number,
    traffic: Traffic,
  ) {
    this.traffic = traffic;
    this.topic = topic;
    this.topicId = topicId;
    this.partitionIndex = partitionIndex;
    this.isInternal = isInternal;
    this.nodeId = nodeId;
    this.config = config;
    this.validationOptions = validationOptionsOf(topic, partitionIndex, config);
    this.isThrottledLeader = this.isNamedIn(config.leaderReplicationThrottledReplicas);
    this.isThrottledFollower = this.isNamedIn(config.followerReplicationThrottledReplicas);
    this.leaderId = -1;
    this.leaderEpoch = -1;
    this.isrCount = 0;
    this.replicaCount = 0;
    this.leader = null;
    this.hasReplicaHere = false;
    this.log = null;
  }

  setLeader({ leader, leaderEpoch, replicas }: PartitionImage, nowMs: number): void {
    const hadOtherLeader = this.leaderId >= 0 && this.leaderId !== this.nodeId;
    // The metadata does not say who has led in the epochs that this broker has missed, as before its startup.
    const hasMissedEpochs = leaderEpoch > this.leaderEpoch + 1;
    if (hadOtherLeader || (hasMissedEpochs && replicas.length > 1)) this.otherLeaderUntilMs = nowMs;
    this.leaderId = leader;
    this.leaderEpoch = leaderEpoch;
  }

  onLeading(log: Log): void {
    log.onLeaderEpoch(this.leaderEpoch);
    if (this.ledEpoch === this.leaderEpoch) return;
    this.ledEpoch = this.leaderEpoch;
    this.awaitsCommitOffset = log.logEndOffset;
  }

  configure(config: TopicConfig): void {
    this.config = config;
    this.validationOptions = validationOptionsOf(this.topic, this.partitionIndex, config);
    this.isThrottledLeader = this.isNamedIn(config.leaderReplicationThrottledReplicas);
    this.isThrottledFollower = this.isNamedIn(config.followerReplicationThrottledReplicas);
    this.log?.updateConfig(config);
  }

  /**
   * Returns whether a throttled replicas config lists this replica. The result is cached, as every follower fetch needs
   * it.
   */
  private isNamedIn(replicas: ReadonlySet<string>): boolean {
    return replicas.has('*') || replicas.has(`${this.partitionIndex}:${this.nodeId}`);
  }

  /**
   * Returns the number of bytes appended since the last call, or Infinity if the log is missing or has been replaced.
   */
  takeGrownBytes(): number {
    const { log, countedLog, countedBytes } = this;
    if (log === null) return Infinity;
    this.countedLog = log;
    this.countedBytes = log.appendedBytes;
    return log === countedLog ? log.appendedBytes - countedBytes : Infinity;
  }

  /**
   * Whether a new leader's high watermark is still below its epoch's start offset, and so may be lower than that of the
   * previous leader (KIP-207). That lasts until the ISR has its minimum size, and all its members have fetched.
   * An only replica that flushes before it acknowledges is in this state after a crash, until it has flushed its log again.
   */
  get isHighWatermarkBelowEpochStart(): boolean {
    const { leader, log } = this;
    if (log === null) return false;
    if (leader !== null) return log.highWatermark < leader.epochStartOffset;
    const endOffset = Math.min(this.inheritedEndOffset, log.logEndOffset);
    return this.leaderId === this.nodeId && log.highWatermark < endOffset;
  }

  /**
   * Whether the ISR is smaller than acks=all requires. The minimum is capped at the number of replicas
   * (Partition.effectiveMinIsr).
   */
  get isUnderMinIsr(): boolean {
    return this.isrCount < Math.min(this.config.minInsyncReplicas, this.replicaCount);
  }

  get isAtMinIsr(): boolean {
    return this.isrCount === Math.min(this.config.minInsyncReplicas, this.replicaCount);
  }

  get highWatermark(): number {
    return this.log === null ? -1 : this.log.highWatermark;
  }
}

function validationOptionsOf(
  topic: string,
  partitionIndex: number,
  config: TopicConfig,
): ValidationOptions {
  const { compressionType } = config;
  const levels: Record<string, number> = {
    gzip: config.compressionGzipLevel,
    lz4: config.compressionLz4Level,
    zstd: config.compressionZstdLevel,
  };
  return {
    topicPartition: `${topic}-${partitionIndex}`,
    maxMessageBytes: config.maxMessageBytes,
    segmentBytes: config.segmentBytes,
    isCompacted: config.cleanupCompact,
    timestampType:
      config.messageTimestampType === 'LogAppendTime'
        ? TimestampType.LOG_APPEND_TIME
        : TimestampType.CREATE_TIME,
    timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
    timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
    compressionType:
      compressionType === 'producer'
        ? null
        : (findCompressionType(compressionType === 'uncompressed' ? 'none' : compressionType) ??
          null),
    compressionLevel: levels[compressionType],
    decompressedBytesMax: decompressedBytesMaxFor(
      config.maxMessageBytes,
      config.maxDecompressedMessageBytes,
    ),
    decompressedRecordBytesMax: config.maxDecompressedMessageBytes,
  };
}
