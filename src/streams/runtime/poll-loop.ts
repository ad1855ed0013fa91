/** A consumer that is polled in the background until it is closed. */

import { messageOf } from '../../base/error-message.ts';
import type { Client } from '../../client/client.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { OutOfRangeError } from '../../client/consumer/consumer-errors.ts';
import type { FetchedBatch } from '../../client/consumer/fetched-batch.ts';
import type { FetchOptions } from '../../client/consumer/fetcher.ts';
import { KafkaError } from '../../client/kafka-error.ts';
import { type TopicPartition, topicPartitionKey } from '../../client/partition-offsets.ts';
import { RETRY_BACKOFF_MS, retryWhile } from '../../client/retries.ts';
import { readTopicConfig } from '../../client/topic-setup.ts';
import { sleep } from '../../platform/timers.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { recordsOf } from './batch-records.ts';
import type { FetchProgress } from './health/outage-detector.ts';
import { type PreparedTopic, prepareCodecs } from './prepare-codecs.ts';
import { Signal } from './signal.ts';
import type { TombstoneWatch } from './tombstone-watch.ts';

/** How a background loop reports to its instance. */
export type LoopEvents = {
  /** Called when there may be new work for the instance's main loop. */
  readonly onProgress: () => void;
  readonly onFailure: (error: unknown) => void;
  /** Called when a topic has been deleted. Returns true if a rebalance deals with it, because a pattern matched it. */
  readonly onMissingTopic: () => boolean;
  readonly warn: (message: string) => void;
};

type WatchedPartition = TopicPartition & { readonly tombstones: TombstoneWatch | null };

const IDLE_MS = 1000;
/** Kafka's default `delete.retention.ms`, for a principal that may not describe a topic's configs. */
const TOMBSTONE_RETENTION_MS = 86_400_000;

export abstract class PollLoop {
  protected readonly consumer: Consumer;
  protected readonly events: LoopEvents;
  protected readonly signal: Signal = new Signal();
  private readonly client: Client;
  private isClosed = false;
  private lastError: string | null = null;

  constructor(client: Client, options: FetchOptions, events: LoopEvents) {
    this.consumer = new Consumer(client, options);
    this.client = client;
    this.events = events;
  }

  /** Runs before each poll, and returns whether there is any partition to fetch. */
  protected abstract prepare(): boolean;
  protected abstract take(batches: readonly FetchedBatch[]): void | Promise<void>;
  protected abstract handleOutOfRange(error: OutOfRangeError): void | Promise<void>;

  progress(): FetchProgress {
    const { consumer } = this;
    const wanted = consumer.assignment.filter((it) => !consumer.isPaused(it));
    const partitions = wanted.map((it) => ({ ...it, fetchedAtMs: consumer.fetchedAtMs(it) }));
    return { partitions, error: this.lastError };
  }

  start(): void {
    this.run().catch((error: unknown) => {
      if (!this.isClosed) this.events.onFailure(error);
    });
  }

  close(): Promise<void> {
    this.isClosed = true;
    this.signal.raise();
    return this.consumer.close();
  }

  /**
   * Loads the schemas that a batch needs. Retries until it succeeds or the loop closes, because the consumer will not
   * fetch the batch again.
   */
  protected async prepareBatch(source: PreparedTopic, batch: FetchedBatch): Promise<void> {
    while (!this.isClosed) {
      try {
        return await prepareCodecs(source, recordsOf(batch));
      } catch (error) {
        if (error instanceof ProtocolError) throw error;
        this.lastError = `a schema cannot be loaded: ${messageOf(error)}`;
        this.events.warn(
          `loading a schema for topic "${source.topic}" failed, and is retried: ${messageOf(error)}`,
        );
        await sleep(IDLE_MS);
      }
    }
  }

  /**
   * Returns the partitions in which the last poll may have passed a tombstone that compaction had removed.
   *
   * @param watched The partitions that were polled, by `topicPartitionKey`.
   */
  protected async findMissedTombstones<Watched extends WatchedPartition>(
    watched: ReadonlyMap<string, Watched>,
    batches: readonly FetchedBatch[],
  ): Promise<Watched[]> {
    for (const batch of batches)
      watched.get(topicPartitionKey(batch))?.tombstones?.noteTimestamp(batch.maxTimestamp);
    const missed: Watched[] = [];
    for (const it of watched.values()) {
      const { tombstones } = it;
      if (this.consumer.takeGap(it)) tombstones?.noteGap();
      if (!tombstones?.hasGap) continue;
      tombstones.retentionMs ??= await this.readTombstoneRetentionMs(it.topic);
      if (tombstones.mayHaveMissed) missed.push(it);
    }
    return missed;
  }

  /** Retries until it succeeds or the loop closes, because the consumer will not fetch the polled batches again. */
  private async readTombstoneRetentionMs(topic: string): Promise<number> {
    const value = await retryWhile(
      (error) => error instanceof KafkaError && error.retriable && !this.isClosed,
      IDLE_MS,
      () => readTopicConfig(this.client, topic, 'delete.retention.ms'),
    );
    return Number(value ?? TOMBSTONE_RETENTION_MS);
  }

  private async run(): Promise<void> {
    while (!this.isClosed) {
      try {
        if (this.prepare()) await this.poll();
        else await this.signal.wait(IDLE_MS);
      } catch (error) {
        if (!(error instanceof KafkaError) || this.isClosed) throw error;
        const isMissing = error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        if (!(isMissing && this.events.onMissingTopic()) && !error.retriable) throw error;
        this.lastError = error.message;
        this.events.warn(`fetching failed, and is retried: ${error.message}`);
        await sleep(RETRY_BACKOFF_MS);
      }
    }
  }

  private async poll(): Promise<void> {
    try {
      const batches = await this.consumer.poll();
      if (!this.isClosed) await this.take(batches);
      if (batches.length > 0) this.lastError = null;
    } catch (error) {
      if (!(error instanceof OutOfRangeError)) throw error;
      await this.handleOutOfRange(error);
    }
  }
}
