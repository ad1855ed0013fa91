/**
 * All partitions of the image as `Partition` objects, indexed by topic name and id. `replica-manager.ts` keeps them up
 * to date. Appends go through this table, so that it knows which partitions have grown.
 */
import { assert } from '../../base/assert.ts';
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import type { Log, LogAppendInfo } from '../log/log.ts';
import type { Partition } from './partition.ts';

export class PartitionTable {
  private readonly byName: Map<string, Partition[]> = new Map();
  private readonly byId: Map<Uuid, Partition[]> = new Map();
  private readonly nodeId: number;
  /** `odradek.flush.before.ack`: whether records are fsynced before they are acknowledged. */
  private readonly flushesBeforeAck: boolean;
  /** The partitions with appended records that are not yet written, or not yet counted for the high watermark. */
  private touched: Partition[] = [];

  constructor(config: KafkaConfig) {
    this.nodeId = config.nodeId;
    this.flushesBeforeAck = config.boolean('odradek.flush.before.ack');
  }

  find(topic: string, partitionIndex: number): Partition | undefined {
    return this.byName.get(topic)?.[partitionIndex];
  }

  findById(topicId: Uuid, partitionIndex: number): Partition | undefined {
    return this.byId.get(topicId)?.[partitionIndex];
  }

  findTopic(topic: string): readonly Partition[] | undefined {
    return this.byName.get(topic);
  }

  countOf(topicId: Uuid): number {
    return this.byId.get(topicId)?.length ?? 0;
  }

  findTopicName(topicId: Uuid): string | undefined {
    return this.byId.get(topicId)?.[0]?.topic;
  }

  *values(): IterableIterator<Partition> {
    for (const partitions of this.byName.values()) yield* partitions;
  }

  /** Returns NONE if this broker can serve the partition as its leader, or else the error for the client. */
  checkLeader(partition: Partition): ErrorCode {
    // An offline replica is a storage error even after leadership has moved (Kafka's HostedPartition.Offline).
    const hasLog = partition.log !== null && !partition.log.isOffline;
    if (partition.hasReplicaHere && !hasLog) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (partition.leaderId !== this.nodeId || partition.awaitsTier)
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return ErrorCode.NONE;
  }

  /** Validates a client's leader epoch (KIP-320). An epoch of -1 means that the client has none, and is accepted. */
  checkLeaderEpoch(partition: Partition, currentLeaderEpoch: number): ErrorCode {
    if (currentLeaderEpoch < 0 || currentLeaderEpoch === partition.leaderEpoch)
      return ErrorCode.NONE;
    return currentLeaderEpoch < partition.leaderEpoch
      ? ErrorCode.FENCED_LEADER_EPOCH
      : ErrorCode.UNKNOWN_LEADER_EPOCH;
  }

  /** Appends validated batches; the caller has checked that this broker leads the partition. */
  append(partition: Partition, batches: Buffer, wallMs: number, hasRoom = true): LogAppendInfo {
    assert(partition.log !== null);
    assert(partition.leaderId === this.nodeId, 'only the leader assigns offsets');
    const { log, leaderEpoch } = partition;
    const info = log.appendAsLeader(batches, leaderEpoch, wallMs, 'client', 0, hasRoom);
    this.touch(partition);
    return info;
  }

  /** Appends a coordinator's records or markers. Of the producer checks, only the epoch check applies. */
  appendAsCoordinator(
    partition: Partition,
    batches: Buffer,
    wallMs: number,
    transactionVersion = 0,
  ): LogAppendInfo {
    const { log, leaderEpoch } = partition;
    assert(log !== null);
    assert(partition.leaderId === this.nodeId, 'only the leader assigns offsets');
    const info = log.appendAsLeader(
      batches,
      leaderEpoch,
      wallMs,
      'coordinator',
      transactionVersion,
    );
    this.touch(partition);
    return info;
  }

  touch(partition: Partition): void {
    if (partition.isTouched) return;
    partition.isTouched = true;
    this.touched.push(partition);
  }

  /**
   * Returns the offset up to which records may be acknowledged: normally the end of the written records. With
   * `flush.messages=1` (as in Apache Kafka) or `odradek.flush.before.ack`, it is the end of the fsynced records, and
   * this method requests an fsync if one is needed. Each log has one fsync in flight, and the next one covers
   * everything written in the meantime (group commit).
   */
  safeEndOffset(log: Log): number {
    const isFlushedFirst = this.flushesBeforeAck || log.config.flushMessages === 1;
    if (!isFlushedFirst) return log.writtenEndOffset;
    if (log.flushedEndOffset < log.logEndOffset) log.requestFlush();
    return Math.min(log.flushedEndOffset, log.writtenEndOffset);
  }

  /** Returns the partitions whose end offset may have moved since the last call. */
  takeTouched(): readonly Partition[] {
    const { touched } = this;
    if (touched.length > 0) this.touched = [];
    for (const partition of touched) partition.isTouched = false;
    return touched;
  }

  // --- for the replica manager ---

  topicNames(): IterableIterator<string> {
    return this.byName.keys();
  }

  /** Returns a topic's array of partitions, creating it if needed. The caller may add partitions to it. */
  openTopic(topic: string, topicId: Uuid): Partition[] {
    let partitions = this.byId.get(topicId);
    if (partitions === undefined) {
      partitions = [];
      this.byId.set(topicId, partitions);
      this.byName.set(topic, partitions);
    }
    return partitions;
  }

  /** Removes a topic and returns its partitions. The name stays indexed if a new topic has taken it over. */
  removeTopic(topicId: Uuid): readonly Partition[] {
    const partitions = this.byId.get(topicId) ?? [];
    this.byId.delete(topicId);
    const [first] = partitions;
    if (first !== undefined && this.byName.get(first.topic) === partitions) {
      this.byName.delete(first.topic);
    }
    return partitions;
  }
}
