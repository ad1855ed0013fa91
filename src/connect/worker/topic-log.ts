/**
 * A compacted internal topic that a worker reads continuously from its beginning, like Java's `KafkaBasedLog`. It reads
 * committed records only, and keeps retrying while the cluster is unavailable.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import { ConfigAdmin, topicResource } from '../../client/admin/configs.ts';
import { Client, type ClientOptions } from '../../client/client.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { UnavailableError } from '../../client/kafka-error.ts';
import { fetchOffsets } from '../../client/partition-offsets.ts';
import { Producer } from '../../client/producer/producer.ts';
import { withRetries } from '../../client/retries.ts';
import { clearTimeout, setTimeout, wallMs } from '../../platform/real-time.ts';
import { sleep } from '../../platform/timers.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { createMissingTopic } from './create-topic.ts';
import type { StorageTopic } from './settings/worker-settings.ts';

export type TopicLogOptions = {
  readonly client: ClientOptions;
  readonly topic: StorageTopic;
  readonly logger: BrokerLogger;
  /** Called for each record, in the order of its partition. */
  onRecord(record: FetchedRecord): void;
  /** Called when the topic has been recreated or truncated. All its records are then passed to `onRecord` again. */
  onReset(): void;
};

/** A record to write. A null `value` is a tombstone. */
export type LogEntry = { readonly key: string | Buffer; readonly value: string | Buffer | null };

/** A pending `readToEnd`. */
type Wait = { readonly ends: ReadonlyMap<number, number>; readonly resolve: () => void };

const FETCH_WAIT_MS = 5000;
const TIMEOUT_MS = 30_000;
const RETRY_BACKOFF_MS = 200;

export class TopicLog {
  private readonly options: TopicLogOptions;
  private readonly name: string;
  private readonly client: Client;
  private readonly producer: Producer;
  private readonly waits: Set<Wait> = new Set();
  private topicId: string | null = null;
  /** The offset of the next record to pass to `onRecord`, by partition. */
  private readonly nextOffsets: Map<number, number> = new Map();

  constructor(options: TopicLogOptions) {
    this.options = options;
    this.name = options.topic.name;
    this.client = new Client(options.client);
    this.producer = new Producer(this.client);
  }

  /** The offset after the last record that has been read, by partition. */
  get positions(): ReadonlyMap<number, number> {
    return this.nextOffsets;
  }

  /**
   * Creates the topic if it is missing, and resolves when all its records have been read. After a failure, the caller
   * must call `close`.
   *
   * @throws {UserError} If the cluster is unavailable, or if the topic is not compacted and so would lose records.
   */
  async open(): Promise<void> {
    void this.consume(await this.newConsumer());
    await this.readToEnd();
  }

  /**
   * Resolves when all records that were written before the call have been read, which includes waiting for open
   * transactions to end.
   *
   * @throws {UnavailableError} After 30 seconds.
   */
  async readToEnd(): Promise<void> {
    const ends = await withRetries(this.client, async () => {
      return this.endOffsets(await this.client.getTopic(this.name, false));
    });
    if (this.hasRead(ends)) return;
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(() => {
        this.waits.delete(wait);
        reject(new UnavailableError(`timed out reading ${this.name} to its end`));
      }, TIMEOUT_MS);
      const wait = { ends, resolve: () => resolve(clearTimeout(timer)) };
      this.waits.add(wait);
      if (!this.client.isOpen) this.endWaits();
    });
    this.client.checkIsOpen();
  }

  /** Writes the entries to the partitions of their keys, in order, and resolves when all are acknowledged. */
  async write(entries: readonly LogEntry[]): Promise<void> {
    const timestampMs = wallMs();
    await Promise.all(
      entries.map(({ key, value }) => {
        const bytes = { key: Buffer.from(key), value: value === null ? null : Buffer.from(value) };
        return this.producer.send(this.name, {
          headers: [],
          timestampMs,
          partition: null,
          ...bytes,
        });
      }),
    );
  }

  /** Stops reading. Pending reads and writes fail. */
  async close(): Promise<void> {
    await this.client.close(`the reader of ${this.name} is closed`);
    this.endWaits();
    await this.producer.close();
  }

  private async newConsumer(): Promise<Consumer> {
    const { client, name } = this;
    const configs = new Map([...this.options.topic.configs, ['cleanup.policy', 'compact']]);
    const isNew = await createMissingTopic(client, { ...this.options.topic, configs });
    if (!isNew && this.topicId === null) await this.checkIsCompacted();
    const topic = await client.getTopic(name, false);
    if (this.topicId !== null && (await this.isReplaced(topic))) {
      this.nextOffsets.clear();
      this.options.onReset();
    }
    this.topicId = topic.topicId;
    this.producer.setTopic(topic);
    const consumer = new Consumer(client, { isCommittedOnly: true, maxWaitMs: FETCH_WAIT_MS });
    consumer.setTopic(topic);
    const partitions = topic.partitions.map(({ partitionIndex }) => partitionIndex);
    const starts = await fetchOffsets(client, topic, partitions, EARLIEST_TIMESTAMP, false);
    for (const [partition, start] of starts) {
      this.nextOffsets.set(partition, Math.max(start, this.nextOffsets.get(partition) ?? 0));
    }
    consumer.assign(
      Array.from(this.nextOffsets, ([partition, nextOffset]) => ({
        topic: name,
        partition,
        nextOffset,
      })),
    );
    return consumer;
  }

  private async isReplaced(topic: MetadataResponseTopic): Promise<boolean> {
    if (topic.topicId !== this.topicId) return true;
    const ends = await this.endOffsets(topic);
    return [...this.nextOffsets].some(([partition, next]) => next > (ends.get(partition) ?? 0));
  }

  private endOffsets(topic: MetadataResponseTopic): Promise<Map<number, number>> {
    const partitions = topic.partitions.map(({ partitionIndex }) => partitionIndex);
    return fetchOffsets(this.client, topic, partitions, LATEST_TIMESTAMP, false);
  }

  private async checkIsCompacted(): Promise<void> {
    const { name } = this;
    const admin = new ConfigAdmin(this.client);
    const { configs } = await admin.describeOne(topicResource(name), { keys: ['cleanup.policy'] });
    // A principal that may not describe the topic's configs gets none.
    const policy = configs[0]?.value ?? 'compact';
    if (policy === 'compact') return;
    const remedy = `odradek topics alter ${name} --config cleanup.policy=compact`;
    throw new UserError(
      `${name} has cleanup.policy=${policy}, which deletes Connect's state: ${remedy}`,
    );
  }

  private async consume(first: Consumer): Promise<void> {
    let consumer: Consumer | null = first;
    while (this.client.isOpen) {
      try {
        consumer ??= await this.newConsumer();
        this.endWaits();
        for (const record of await consumer.pollRecords()) this.deliver(record);
        for (const { partition, offset } of consumer.offsets())
          this.nextOffsets.set(partition, offset);
        // A waiting reader may know of partitions that were added after the consumer was created.
        if ([...this.waits].some(({ ends }) => ends.size > this.nextOffsets.size)) consumer = null;
      } catch (error) {
        if (!this.client.isOpen) return;
        const { message } = error as Error;
        if (consumer !== null)
          this.options.logger.warn(`cannot read ${this.name}, retrying: ${message}`);
        consumer = null;
        await sleep(RETRY_BACKOFF_MS);
      }
    }
  }

  private deliver(record: FetchedRecord): void {
    try {
      this.options.onRecord(record);
    } catch (error) {
      const place = `${this.name}-${record.partition} at offset ${record.offset}`;
      this.options.logger.warn(`skipped the record of ${place}: ${(error as Error).message}`);
    }
  }

  private hasRead(ends: ReadonlyMap<number, number>): boolean {
    return [...ends].every(([partition, end]) => (this.nextOffsets.get(partition) ?? 0) >= end);
  }

  private endWaits(): void {
    for (const wait of this.waits) {
      if (this.client.isOpen && !this.hasRead(wait.ends)) continue;
      this.waits.delete(wait);
      wait.resolve();
    }
  }
}
