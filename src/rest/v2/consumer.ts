/**
 * A consumer instance of the v2 API: a `Consumer` that lives between HTTP requests. Fetched records
 * are buffered until a request reads them. As with Java's consumer, the first read joins the group.
 */

import type { Re2 } from '../../base/text/patterns/re2.ts';
import type { Client } from '../../client/client.ts';
import type { NewOffset } from '../../client/commit-offsets.ts';
import type { CommittedOffset } from '../../client/committed-offsets.ts';
import { Consumer as KafkaConsumer } from '../../client/consumer/consumer.ts';
import { UnknownPartitionError } from '../../client/consumer/consumer-errors.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { UnavailableError } from '../../client/kafka-error.ts';
import type { Position } from '../../client/partition-offsets.ts';
import {
  groupByTopic,
  type TopicPartition,
  topicPartitionKey,
} from '../../client/partition-offsets.ts';
import { RETRY_BACKOFF_MS } from '../../client/retries.ts';
import { nowMs } from '../../platform/real-time.ts';
import { sleep, waitAtMost } from '../../platform/timers.ts';
import type { EmbeddedFormat } from '../embedded-format.ts';
import { illegalState, partitionNotFound } from '../rest-error.ts';

export type OffsetReset = 'earliest' | 'latest' | 'none';

export type ConsumerSettings = {
  readonly format: EmbeddedFormat;
  readonly offsetReset: OffsetReset;
  /** `auto.commit.enable`: whether the offsets of delivered records are committed automatically. */
  readonly isAutoCommitEnabled: boolean;
  /**
   * `fetch.min.bytes`: a read returns as soon as its keys and values exceed this many bytes. With -1, a read that has
   * records returns when it reaches the end offsets of the assigned partitions.
   */
  readonly minBytes: number;
  readonly requestTimeoutMs: number;
};

export type Subscription =
  | { readonly kind: 'none' }
  | { readonly kind: 'topics'; readonly names: readonly string[] }
  | { readonly kind: 'pattern'; readonly pattern: Re2 }
  | { readonly kind: 'partitions' };

const MAX_WAIT_MS = 250;
/** The maximum size of one fetch. The next fetch starts only when the record buffer is empty. */
const BUFFER_BYTES_MAX = 1024 * 1024;
const COMMIT_INTERVAL_MS = 5000;

export class Consumer {
  readonly settings: ConsumerSettings;
  private readonly client: Client;
  private readonly groupId: string;
  /** The underlying Kafka consumer. `unsubscribe` replaces it with a new one. */
  private consumer: KafkaConsumer;
  private subscription: Subscription = { kind: 'none' };
  private buffer: FetchedRecord[] = [];
  /**
   * The offsets that the next commit will write, by `topicPartitionKey`: the last delivered offset plus one, for each
   * partition with records delivered since the last commit.
   */
  private uncommitted: Map<string, NewOffset> = new Map();
  /** The poll in flight, or null. If the read that started it times out, the next read waits for the same poll. */
  private polling: Promise<void> | null = null;
  private lastCommitMs: number = nowMs();
  private hasJoined = false;
  /**
   * The number of partition revocations so far. If it changes during a read, the read ends early, because fetching
   * restarts at the committed offsets and could return the same records again.
   */
  private revocationCount = 0;

  constructor(client: Client, groupId: string, settings: ConsumerSettings) {
    this.settings = settings;
    this.client = client;
    this.groupId = groupId;
    this.consumer = this.newConsumer();
  }

  get subscribedTopics(): readonly string[] {
    const { subscription } = this;
    if (subscription.kind === 'topics') return subscription.names;
    return subscription.kind === 'pattern' ? [...groupByTopic(this.assignment).keys()] : [];
  }

  get assignment(): readonly TopicPartition[] {
    return this.consumer.assignment;
  }

  subscribe(subscription: Subscription & { readonly kind: 'topics' | 'pattern' }): void {
    this.checkKind(subscription.kind);
    this.subscription = subscription;
    this.consumer.subscribe(
      subscription.kind === 'topics'
        ? subscription.names
        : (name) => subscription.pattern.matches(name),
    );
  }

  assign(partitions: readonly TopicPartition[]): void {
    this.checkKind('partitions');
    this.subscription = { kind: partitions.length === 0 ? 'none' : 'partitions' };
    const kept = new Set(partitions.map(topicPartitionKey));
    this.discard(this.assignment.filter((it) => !kept.has(topicPartitionKey(it))));
    this.consumer.assign(partitions);
  }

  async unsubscribe(): Promise<void> {
    const { consumer } = this;
    const committing = this.autoCommit();
    this.subscription = { kind: 'none' };
    this.consumer = this.newConsumer();
    this.hasJoined = false;
    this.polling = null;
    this.buffer = [];
    this.uncommitted = new Map();
    this.revocationCount++;
    await committing;
    await consumer.close().catch(() => {});
  }

  /** Commits the given offsets or, if `offsets` is null, those of the records delivered so far. */
  commit(offsets: readonly NewOffset[] | null): Promise<void> {
    return offsets === null ? this.commitDelivered() : this.consumer.commit(offsets);
  }

  fetchCommitted(partitions: readonly TopicPartition[]): Promise<CommittedOffset[]> {
    return this.consumer.committed(partitions);
  }

  async seek(positions: readonly Position[]): Promise<void> {
    this.checkAssigned(positions);
    await this.consumer.loadPartitions(positions).catch(rethrowAsRestError);
    // A rebalance may have taken partitions away in the meantime.
    const assigned = new Set(this.assignment.map(topicPartitionKey));
    for (const it of positions) if (assigned.has(topicPartitionKey(it))) this.consumer.seek(it);
    this.discard(positions);
  }

  async seekTo(end: 'earliest' | 'latest', partitions: readonly TopicPartition[]): Promise<void> {
    this.checkAssigned(partitions);
    await this.consumer.seekTo(end, partitions).catch(rethrowAsRestError);
    this.discard(partitions);
  }

  /**
   * Returns up to `maxBytes` of records, or what has arrived by the timeout. The caller then passes
   * them to `noteRead` if they reached the HTTP client, and to `putBack` if they did not.
   */
  async read(timeoutMs: number, maxBytes: number): Promise<FetchedRecord[]> {
    if (this.subscription.kind === 'none') {
      throw illegalState('Consumer is not subscribed to any topics or assigned any partitions');
    }
    if (nowMs() - this.lastCommitMs >= COMMIT_INTERVAL_MS) void this.autoCommit();
    const records: FetchedRecord[] = [];
    try {
      await this.readInto(records, nowMs() + timeoutMs, maxBytes);
    } catch (error) {
      // If the read already has records, return them instead of the error. The next read gets the error again.
      if (records.length === 0) rethrowAsRestError(error);
    }
    return records;
  }

  noteRead(records: readonly FetchedRecord[]): void {
    for (const { topic, partition, offset } of records) {
      const next = { topic, partition, offset: offset + 1 };
      if (this.consumer.position(next) !== null)
        this.uncommitted.set(topicPartitionKey(next), next);
    }
  }

  putBack(records: readonly FetchedRecord[]): void {
    const firstBuffered = new Map(
      this.buffer.toReversed().map((it) => [topicPartitionKey(it), it.offset]),
    );
    // Put back only records below the next offset to deliver. A rebalance or seek may have moved the position back, and
    // records at or after that position are fetched again anyway.
    const undelivered = records.filter((it) => {
      return (
        it.offset < (firstBuffered.get(topicPartitionKey(it)) ?? this.consumer.position(it) ?? 0)
      );
    });
    this.buffer = [...undelivered, ...this.buffer];
  }

  /**
   * Rejoins the group if a rebalance is pending, so that the group does not wait for an HTTP client that seldom reads.
   */
  rejoinIfNeeded(): void {
    // A failure to rejoin is ignored here: the next read retries and reports the error.
    if (this.hasJoined && this.consumer.mustRejoin) this.consumer.update().catch(() => {});
  }

  async close(): Promise<void> {
    try {
      await this.unsubscribe();
    } finally {
      await this.client.close();
    }
  }

  private newConsumer(): KafkaConsumer {
    const consumer: KafkaConsumer = new KafkaConsumer(this.client, {
      groupId: this.groupId,
      offsetReset: this.settings.offsetReset,
      maxWaitMs: MAX_WAIT_MS,
      maxBytes: BUFFER_BYTES_MAX,
      allowAutoTopicCreation: true,
      listener: {
        onAssigned: () => {
          if (consumer === this.consumer) this.hasJoined = true;
        },
        onRevoked: async (partitions) => {
          if (consumer !== this.consumer) return;
          this.revocationCount++;
          this.buffer = [];
          await this.autoCommit();
          this.discard(partitions);
        },
      },
    });
    return consumer;
  }

  private checkKind(kind: Subscription['kind']): void {
    const present = this.subscription.kind;
    if (present === 'none' || present === kind) return;
    throw illegalState('Subscription to topics, partitions and pattern are mutually exclusive');
  }

  private checkAssigned(partitions: readonly TopicPartition[]): void {
    const assigned = new Set(this.assignment.map(topicPartitionKey));
    const missing = partitions.map(topicPartitionKey).find((name) => !assigned.has(name));
    if (missing !== undefined) throw illegalState(`No current assignment for partition ${missing}`);
  }

  /** Forgets the buffered records and the uncommitted offsets of these partitions. */
  private discard(partitions: readonly TopicPartition[]): void {
    const names = new Set(partitions.map(topicPartitionKey));
    for (const name of names) this.uncommitted.delete(name);
    this.buffer = this.buffer.filter((record) => !names.has(topicPartitionKey(record)));
  }

  private async readInto(records: FetchedRecord[], endMs: number, maxBytes: number): Promise<void> {
    const { minBytes } = this.settings;
    let sizeBytes = 0;
    let ends: ReadonlyMap<string, number> | null = null;
    let { revocationCount } = this;
    for (;;) {
      // End the read after a rebalance: fetching restarts at the committed offsets, and would repeat records in this
      // response.
      if (records.length > 0 && this.revocationCount !== revocationCount) return;
      revocationCount = this.revocationCount;
      const taken = this.takeBuffered(maxBytes - sizeBytes, records);
      sizeBytes += taken.sizeBytes;
      if (taken.isFull || (minBytes >= 0 && sizeBytes > minBytes)) return;
      if (records.length > 0 && minBytes < 0) {
        ends ??= await this.consumer.endOffsets(this.assignment);
        if (this.buffer.length === 0 && this.hasReached(ends)) return;
      }
      const leftMs = endMs - nowMs();
      if (leftMs <= 0) return;
      // Return the records read so far before a rebalance starts, so that their offsets can be committed.
      if (records.length > 0 && this.consumer.mayRebalance) return;
      if (this.buffer.length === 0) await waitAtMost(this.poll(), leftMs);
    }
  }

  private takeBuffered(
    bytesLeft: number,
    out: FetchedRecord[],
  ): { readonly sizeBytes: number; readonly isFull: boolean } {
    let sizeBytes = 0;
    let count = 0;
    for (const record of this.buffer) {
      const recordBytes = (record.key?.length ?? 0) + (record.value?.length ?? 0);
      // The first record is returned even if it exceeds the byte limit. Otherwise the consumer would be stuck on it.
      if (out.length > 0 && sizeBytes + recordBytes > bytesLeft) {
        this.buffer = this.buffer.slice(count);
        return { sizeBytes, isFull: true };
      }
      out.push(record);
      sizeBytes += recordBytes;
      count++;
    }
    this.buffer = [];
    return { sizeBytes, isFull: sizeBytes >= bytesLeft };
  }

  private hasReached(ends: ReadonlyMap<string, number>): boolean {
    return this.consumer
      .offsets()
      .every((it) => it.offset >= (ends.get(topicPartitionKey(it)) ?? 0));
  }

  private poll(): Promise<void> {
    if (this.polling !== null) return this.polling;
    const polling = this.fillBuffer(this.consumer).finally(() => {
      if (this.polling === polling) this.polling = null;
    });
    this.polling = polling;
    return polling;
  }

  private async fillBuffer(consumer: KafkaConsumer): Promise<void> {
    await consumer.update();
    if (consumer !== this.consumer) return;
    try {
      const records = await consumer.pollRecords();
      if (consumer === this.consumer) this.buffer = this.buffer.concat(records);
    } catch (error) {
      if (!(error instanceof UnavailableError)) throw error;
      // The partition leader is unavailable. Refresh the metadata to find the new leader, instead of failing the read.
      await sleep(RETRY_BACKOFF_MS);
      await consumer.loadPartitions(consumer.assignment);
    }
  }

  /**
   * Commits the delivered records if auto-commit is enabled. A failure is ignored, so those records may be delivered
   * again.
   */
  private async autoCommit(): Promise<void> {
    if (this.settings.isAutoCommitEnabled) await this.commitDelivered().catch(() => {});
  }

  private async commitDelivered(): Promise<void> {
    const { uncommitted } = this;
    const offsets = [...uncommitted.values()];
    if (offsets.length === 0) return;
    this.lastCommitMs = nowMs();
    await this.consumer.commit(offsets);
    for (const offset of offsets) {
      const name = topicPartitionKey(offset);
      if (uncommitted.get(name) === offset) uncommitted.delete(name);
    }
  }
}

function rethrowAsRestError(error: unknown): never {
  throw error instanceof UnknownPartitionError ? partitionNotFound() : error;
}
