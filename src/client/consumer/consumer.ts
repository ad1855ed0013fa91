/** The Kafka consumer: reads partitions that the caller or a group assigns to it. */

import { waitAtMost } from '../../platform/timers.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import type { Client } from '../client.ts';
import { commitOffsets, type GroupMetadata, type NewOffset } from '../commit-offsets.ts';
import { type CommittedOffset, fetchCommittedOffsets } from '../committed-offsets.ts';
import { ConsumerGroupMember } from '../group/consumer-group-member.ts';
import { GroupMember } from '../group/group-member.ts';
import type { Member, RebalanceListener } from '../group/member.ts';
import { KafkaError } from '../kafka-error.ts';
import { type Position, type TopicPartition, topicPartitionKey } from '../partition-offsets.ts';
import { Assignment } from './assignment.ts';
import { LogTruncationError, OutOfRangeError } from './consumer-errors.ts';
import type { ConsumerOptions, LogEnd } from './consumer-options.ts';
import type { FetchedBatch, FetchedRecord } from './fetched-batch.ts';
import { Fetcher, type Watermarks } from './fetcher.ts';
import { Subscription, type Topics } from './subscription.ts';

/**
 * How long `close` waits to leave the group and to close fetch sessions. If a broker does not receive these requests,
 * it cleans up after its own timeout.
 */
const LEAVE_TIMEOUT_MS = 5000;
const CLOSE_SESSIONS_TIMEOUT_MS = 500;

/**
 * A Kafka consumer. Only heartbeats run in the background. Rebalances, their listener and all fetches happen inside
 * `poll`, so the assignment does not change while the caller processes records. Nothing is committed automatically.
 * After a retriable `KafkaError`, wait a moment and poll again.
 *
 * A broker responds to the requests of a connection in order, and delays its responses to fetches and joins, so a
 * long-running consumer should have a `Client` of its own. The caller closes the client.
 *
 * @example
 * const consumer = new Consumer(client, { groupId: 'billing', offsetReset: 'earliest' });
 * consumer.subscribe(['orders']);
 * while (isRunning) {
 *   for (const record of await consumer.pollRecords()) handle(record);
 *   await consumer.commit();
 * }
 * await consumer.close();
 */
export class Consumer {
  private readonly client: Client;
  private readonly options: ConsumerOptions;
  private readonly fetcher: Fetcher;
  private readonly assigned: Assignment;
  private subscription: Subscription | null = null;
  private member: Member | null = null;
  private updating: Promise<void> | null = null;
  private isPolling = false;
  private isClosed = false;

  constructor(client: Client, options: ConsumerOptions = {}) {
    this.client = client;
    this.options = options;
    this.fetcher = new Fetcher(client, options);
    this.assigned = new Assignment(client, this.fetcher, options);
  }

  get assignment(): TopicPartition[] {
    return this.assigned.partitions;
  }

  /** The assigned partitions that are not paused and have no leader or no position yet. */
  get unavailable(): TopicPartition[] {
    return this.assigned.unavailable;
  }

  get unpausedCount(): number {
    return this.assigned.partitions.length - this.fetcher.paused.size;
  }

  /** True if the consumer must join or rejoin its group, which the next `poll` or `update` does. */
  get mustRejoin(): boolean {
    return this.member?.mustRejoin === true;
  }

  /** True if the next `poll` or `update` may change the assignment. */
  get mayRebalance(): boolean {
    return this.mustRejoin || this.subscription?.isRefreshDue === true;
  }

  /** The group id, member id and generation to pass to `Producer.sendOffsets`, like Java's `groupMetadata()`. */
  get groupMetadata(): GroupMetadata {
    const membership = this.member?.membership ?? { memberId: '', generationId: -1 };
    return { groupId: this.groupId, ...membership };
  }

  /**
   * Subscribes to topics; the consumer joins the group at the next poll. Another call replaces the topics and triggers
   * a rejoin.
   */
  subscribe(topics: Topics): void {
    if (this.member === null && this.assignment.length > 0) throw mixedAssignmentError();
    const Protocol = this.options.groupProtocol === 'consumer' ? ConsumerGroupMember : GroupMember;
    const options = { ...this.options, listener: this.rebalanceListener() };
    this.member ??= new Protocol(this.client, this.groupId, [], options);
    this.member.subscribe(typeof topics === 'function' ? [] : topics);
    this.subscription = new Subscription(this.client, this.options, topics);
  }

  /**
   * Reads these partitions and no others, without joining a group. A partition that stays keeps its
   * position. A new one starts at its `nextOffset`, or else at the committed offset or by `offsetReset`.
   */
  assign(partitions: readonly (TopicPartition | Position)[]): void {
    if (this.member !== null) throw mixedAssignmentError();
    const kept = new Set(partitions.map(topicPartitionKey));
    const added = partitions.filter((it) => !this.assigned.has(it));
    this.assigned.remove(this.assignment.filter((it) => !kept.has(topicPartitionKey(it))));
    this.assigned.add(added);
    for (const partition of added) if ('nextOffset' in partition) this.seek(partition);
  }

  /** Caches metadata that the caller already has, which saves a lookup. */
  setTopic(topic: MetadataResponseTopic): void {
    this.fetcher.setTopic(topic);
  }

  /** Refreshes the leaders of these partitions. Throws if one of them does not exist. */
  loadPartitions(partitions: readonly TopicPartition[]): Promise<void> {
    return this.assigned.load(partitions);
  }

  /** Completes a pending rebalance and finds missing positions, without fetching. `poll` does this first. */
  update(): Promise<void> {
    this.updating ??= this.runUpdate().finally(() => {
      this.updating = null;
    });
    return this.updating;
  }

  /**
   * Returns the batches of one leader's fetch response, or none after about `maxWaitMs`, and advances the positions
   * past them. Control batches are omitted. With `isCommittedOnly`, batches of aborted transactions are omitted as
   * well. The argument overrides the option for the fetches that this call sends.
   *
   * @throws {OutOfRangeError} If `offsetReset` is `none` and a position is out of range. After a log truncation, or
   * if the topic was recreated, the error is the subclass `LogTruncationError`.
   */
  async poll(maxWaitMs?: number): Promise<FetchedBatch[]> {
    if (this.isPolling) throw new KafkaError('another poll is in progress');
    this.isPolling = true;
    try {
      await this.update();
      const batches = this.isClosed ? [] : await this.fetcher.poll(maxWaitMs);
      this.reportGaps();
      return batches;
    } catch (error) {
      const { offsetReset = 'none' } = this.options;
      if (!(error instanceof OutOfRangeError) || offsetReset === 'none') throw error;
      this.options.onOffsetReset?.(error);
      const { topic, partition } = error.position;
      if (error instanceof LogTruncationError) {
        this.assigned.seek({ topic, partition, nextOffset: error.divergentOffset });
      } else this.assigned.forgetPosition({ topic, partition }, true);
      return [];
    } finally {
      this.isPolling = false;
    }
  }

  /** Polls and decodes all records. */
  async pollRecords(): Promise<FetchedRecord[]> {
    return this.fetcher.decode(await this.poll());
  }

  /**
   * Polls, and decodes about `count` records at a time, so that they can be garbage-collected while they are young. The
   * positions are already past all slices, so the caller must take every slice before it polls or commits.
   */
  async pollSlices(count: number): Promise<Iterable<FetchedRecord[]>> {
    return this.fetcher.decodeSlices(await this.poll(), count);
  }

  /** Makes a `poll` that is waiting for a fetch response return immediately. */
  wakeup(): void {
    this.fetcher.wakeup();
  }

  /** Stops fetching these partitions until `resume`, or until they are no longer assigned. */
  pause(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.assigned.check(partition);
    for (const partition of partitions) this.fetcher.paused.add(topicPartitionKey(partition));
  }

  resume(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.fetcher.paused.delete(topicPartitionKey(partition));
  }

  seek(position: Position): void {
    this.assigned.check(position);
    this.assigned.seek(position);
    this.assigned.resumed.set(topicPartitionKey(position), position);
  }

  async seekTo(end: LogEnd, partitions: readonly TopicPartition[]): Promise<void> {
    for (const partition of partitions) this.assigned.check(partition);
    for (const position of await this.assigned.findEnds(end, partitions, false)) {
      if (this.assigned.has(position)) this.assigned.seek(position);
    }
  }

  /**
   * Drops the positions of these partitions and resumes them, so that they start as if newly assigned, for example
   * after their topic was recreated. A subscribed consumer also rejoins its group.
   */
  restart(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.assigned.forgetPosition(partition, false);
    this.resume(partitions);
    this.member?.reconnect();
  }

  /** Returns the offset of the next record that `poll` returns, or null if it is not known yet. */
  position(partition: TopicPartition): number | null {
    return this.fetcher.positionOf(partition)?.nextOffset ?? null;
  }

  /** Returns the `nowMs` of the partition's last successful fetch, or null before the first one. */
  fetchedAtMs(partition: TopicPartition): number | null {
    return this.fetcher.fetchedAtMs(partition) ?? null;
  }

  /** Returns whether the position has passed offsets that compaction had removed, since the last call. */
  takeGap(partition: TopicPartition): boolean {
    const { withGaps } = this.fetcher;
    return withGaps.size > 0 && withGaps.delete(topicPartitionKey(partition));
  }

  isPaused(partition: TopicPartition): boolean {
    return this.fetcher.paused.has(topicPartitionKey(partition));
  }

  /** Returns the partition's offsets as of the last fetch, or null before the first one. */
  watermarks(partition: TopicPartition): Watermarks | null {
    return this.fetcher.watermarksOf(partition) ?? null;
  }

  /**
   * Returns the number of offsets from the position to the high watermark (the last stable offset with
   * `isCommittedOnly`) as of the last fetch. Null if either is unknown.
   */
  lag(partition: TopicPartition): number | null {
    const position = this.position(partition);
    const watermarks = this.watermarks(partition);
    if (position === null || watermarks === null) return null;
    const { lastStableOffset, highWatermark } = watermarks;
    return Math.max(
      0,
      (this.options.isCommittedOnly ? lastStableOffset : highWatermark) - position,
    );
  }

  /**
   * Requests the end offsets from the leaders, keyed by `topicPartitionKey`. A partition whose leader does not respond
   * is omitted.
   */
  async endOffsets(partitions: readonly TopicPartition[]): Promise<Map<string, number>> {
    const listed = [...(await this.assigned.listOffsets('latest', partitions))];
    const known = listed.filter(([, { errorCode }]) => errorCode === ErrorCode.NONE);
    return new Map(known.map(([name, { offset }]) => [name, offset]));
  }

  /** Returns the positions in the form that `commit` and `Producer.sendOffsets` take. */
  offsets(): NewOffset[] {
    return [...this.fetcher.positions].map(({ topic, partition, nextOffset, leaderEpoch = -1 }) => {
      return { topic, partition, offset: nextOffset, leaderEpoch };
    });
  }

  /** Commits the offsets, by default the positions. It retries for about two seconds while the coordinator moves. */
  async commit(offsets: readonly NewOffset[] = this.offsets()): Promise<void> {
    if (offsets.length === 0) return;
    try {
      await commitOffsets(this.client, this.groupId, offsets, this.member?.membership);
    } catch (error) {
      const isStale = error instanceof KafkaError && error.code === ErrorCode.STALE_MEMBER_EPOCH;
      if (!isStale || !(this.member instanceof ConsumerGroupMember)) throw error;
      await this.member.heartbeat();
      await commitOffsets(this.client, this.groupId, offsets, this.member.membership);
    }
  }

  /** Makes one attempt to commit as a member. Returns false if the group is rebalancing or its coordinator moves. */
  async tryCommit(positions: readonly Position[]): Promise<boolean> {
    if (this.member === null) throw new KafkaError('the consumer has not subscribed');
    return this.member.commit(positions);
  }

  /** Returns the group's offsets, with their metadata. A partition without an offset is omitted. */
  committed(partitions: readonly TopicPartition[]): Promise<CommittedOffset[]> {
    return fetchCommittedOffsets(this.client, this.groupId, partitions);
  }

  /** Revokes the partitions, leaves the group unless the member is static, and closes the fetch sessions. */
  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    const sessions = waitAtMost(this.fetcher.close(), CLOSE_SESSIONS_TIMEOUT_MS);
    await this.member?.close(LEAVE_TIMEOUT_MS);
    await sessions;
  }

  private get groupId(): string {
    if (this.options.groupId === undefined) throw new KafkaError('the consumer has no group id');
    return this.options.groupId;
  }

  private reportGaps(): void {
    const { onGap } = this.options;
    if (onGap === undefined) return;
    for (const name of this.fetcher.withGaps) {
      const partition = this.assigned.resumed.get(name);
      if (this.assigned.resumed.delete(name)) onGap(partition!);
    }
    this.fetcher.withGaps.clear();
  }

  private async runUpdate(): Promise<void> {
    if (this.isClosed) throw new KafkaError('the consumer is closed');
    const { member } = this;
    if (member !== null) {
      // `subscribe` may replace the subscription during a refresh.
      for (let seen: Subscription | null = null; seen !== this.subscription; ) {
        seen = this.subscription!;
        if (seen.isRefreshDue) await seen.refresh(member);
      }
      if (member.mustRejoin) await member.join();
    }
    if (this.isClosed || !this.assigned.isLookupDue) return;
    await this.assigned.lookUp((partitions) => this.fetchStableOffsets(partitions));
  }

  private async fetchStableOffsets(
    partitions: readonly TopicPartition[],
  ): Promise<readonly CommittedOffset[] | null> {
    if (this.member !== null) return this.member.fetchCommitted(partitions);
    if (this.options.groupId === undefined) return [];
    try {
      return await this.committed(partitions);
    } catch (error) {
      if (error instanceof KafkaError && error.code === ErrorCode.UNSTABLE_OFFSET_COMMIT)
        return null;
      throw error;
    }
  }

  private rebalanceListener(): RebalanceListener {
    const { listener } = this.options;
    return {
      onAssigned: (partitions, userData) => {
        this.assigned.add(partitions);
        return listener?.onAssigned?.(partitions, userData);
      },
      onRevoked: async (partitions, isLost) => {
        // Pause the revoked partitions, so that a fetch in flight cannot advance the positions that the listener
        // commits.
        this.pause(partitions);
        try {
          await listener?.onRevoked?.(partitions, isLost);
        } finally {
          this.assigned.remove(partitions);
        }
      },
    };
  }
}

function mixedAssignmentError(): KafkaError {
  return new KafkaError('a consumer either subscribes to topics or is assigned partitions');
}
