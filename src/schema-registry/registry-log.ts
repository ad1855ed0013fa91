/**
 * Consumes `_schemas` continuously from its first offset, and produces to it. A write resolves only after its records
 * have been consumed again. Consuming is retried while a broker is unavailable, and restarts from the beginning if the
 * topic is recreated.
 */
import type { BrokerLogger } from '../base/logger.ts';
import { UserError } from '../base/user-error.ts';
import type { Client } from '../client/client.ts';
import type { Consumer } from '../client/consumer/consumer.ts';
import { newTopicReader } from '../client/consumer/topic-reader.ts';
import { fetchOffsets } from '../client/partition-offsets.ts';
import { Producer } from '../client/producer/producer.ts';
import type { Delivery } from '../client/producer/producer-types.ts';
import { clearTimeout, setTimeout, wallMs } from '../platform/real-time.ts';
import { sleep } from '../platform/timers.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../protocol/list-offsets-timestamps.ts';
import { openSchemasTopic, type SchemasTopic } from './schemas-topic.ts';

/** A record of the schemas topic. A null `value` is a tombstone. */
export type LogEntry = { readonly key: string; readonly value: string | null };

export type ReadEntry = LogEntry & { readonly offset: number; readonly timestampMs: number };

export type LogReader = {
  /** Called for each record, in offset order. */
  onEntry(entry: ReadEntry): void;
  /** Called when the topic has been recreated or truncated, so everything read so far is obsolete. */
  onRestart(): void;
};

/** An operation did not complete in time. A write may still take effect. */
export class TimeoutError extends UserError {}

type Waiting = { readonly offset: number; readonly resolve: () => void };

const PARTITION = 0;
const MAX_WAIT_MS = 5_000;
const TIMEOUT_MS = 30_000;
const RETRY_BACKOFF_MS = 200;

export class RegistryLog {
  private readonly client: Client;
  private readonly spec: SchemasTopic;
  private readonly reader: LogReader;
  private readonly logger: BrokerLogger;
  private topic: MetadataResponseTopic | null;
  /** The offset of the next record to read. */
  private nextOffset: number;
  private waiting: Waiting[];
  private isClosed: boolean;

  constructor(client: Client, spec: SchemasTopic, reader: LogReader, logger: BrokerLogger) {
    this.client = client;
    this.spec = spec;
    this.reader = reader;
    this.logger = logger;
    this.topic = null;
    this.nextOffset = 0;
    this.waiting = [];
    this.isClosed = false;
  }

  /** Starts reading, and resolves when all existing records have been read. */
  async open(): Promise<void> {
    const consumer = await this.begin();
    void this.consumeLoop(consumer);
    await this.catchUp();
  }

  /** Resolves when everything that has been written so far has been read. */
  async catchUp(): Promise<void> {
    const end = await this.findOffset(LATEST_TIMESTAMP);
    // If the end offset is below the consumer's position, the topic was recreated or restored. Wait until the consume
    // loop has noticed and restarted from the beginning.
    for (let ms = 0; end < this.nextOffset && !this.isClosed; ms += RETRY_BACKOFF_MS) {
      if (ms > TIMEOUT_MS) throw new TimeoutError(`timed out reloading ${this.spec.name}`);
      await sleep(RETRY_BACKOFF_MS);
    }
    await this.until(end);
  }

  /** Writes the entries, and resolves when they have been read back. */
  async append(entries: readonly LogEntry[]): Promise<Delivery> {
    const producer = new Producer(this.client);
    producer.setTopic(this.topic!);
    const topic = this.topic!.name!;
    const timestampMs = wallMs();
    for (const { key, value } of entries) {
      const valueBytes = value === null ? null : Buffer.from(value);
      const bytes = { key: Buffer.from(key), value: valueBytes };
      producer.append(topic, { ...bytes, headers: [], timestampMs, partition: PARTITION });
    }
    await producer.flush();
    const delivery = producer.deliveries(topic).get(PARTITION)!;
    // The offset is unknown if the broker dropped a retry as a duplicate. In that case, read to the end of the log.
    if (delivery.lastOffset < 0) await this.catchUp();
    else await this.until(delivery.lastOffset + 1);
    return delivery;
  }

  /** Resolves all pending waits for an offset. A fetch in flight ends when the caller closes the Kafka client. */
  close(): void {
    this.isClosed = true;
    for (const { resolve } of this.waiting.splice(0)) resolve();
  }

  private async begin(): Promise<Consumer> {
    const before = this.topic;
    const topic = await openSchemasTopic(this.client, this.spec);
    this.topic = topic;
    const isSame = topic.topicId === before?.topicId;
    if (!isSame || (await this.findOffset(LATEST_TIMESTAMP)) < this.nextOffset) {
      if (before !== null) this.reader.onRestart();
      this.nextOffset = await this.findOffset(EARLIEST_TIMESTAMP);
    }
    const consumer = newTopicReader(this.client, topic, { maxWaitMs: MAX_WAIT_MS });
    const { nextOffset } = this;
    consumer.assign([{ topic: topic.name!, partition: PARTITION, nextOffset }]);
    return consumer;
  }

  private async consumeLoop(first: Consumer): Promise<void> {
    let consumer: Consumer | null = first;
    while (!this.isClosed) {
      try {
        consumer ??= await this.begin();
        await this.take(consumer);
      } catch (error) {
        if (this.isClosed) return;
        const { message } = error as Error;
        if (consumer !== null)
          this.logger.warn(`cannot read ${this.spec.name}, retrying: ${message}`);
        consumer = null;
        await sleep(RETRY_BACKOFF_MS);
      }
    }
  }

  private async take(consumer: Consumer): Promise<void> {
    const records = await consumer.pollRecords();
    for (const { offset, timestamp: timestampMs, key, value } of records) {
      if (key === null) continue;
      const valueText = value === null ? null : value.toString();
      this.reader.onEntry({ key: key.toString(), value: valueText, offset, timestampMs });
    }
    this.nextOffset = consumer.offsets()[0]!.offset;
    const isRead = ({ offset }: Waiting): boolean => offset <= this.nextOffset;
    for (const { resolve } of this.waiting.filter(isRead)) resolve();
    this.waiting = this.waiting.filter((it) => !isRead(it));
  }

  private async findOffset(timestamp: number): Promise<number> {
    const known = this.topic!;
    const ask = async (topic: MetadataResponseTopic): Promise<number> => {
      const offsets = await fetchOffsets(this.client, topic, [PARTITION], timestamp, false);
      return offsets.get(PARTITION)!;
    };
    try {
      return await ask(known);
    } catch (error) {
      // Refresh the metadata and retry, because the partition leader may have changed. If the topic was recreated,
      // rethrow: the consume loop then reloads it through `begin`.
      const topic = await this.client.getTopic(this.spec.name, false);
      if (topic.topicId !== known.topicId) throw error;
      if (this.topic === known) this.topic = topic;
      return ask(topic);
    }
  }

  private async until(offset: number): Promise<void> {
    if (offset <= this.nextOffset || this.isClosed) return;
    let timer: NodeJS.Timeout | null = null;
    try {
      await new Promise<void>((resolve, reject) => {
        this.waiting.push({ offset, resolve });
        const late = new TimeoutError(`timed out reading ${this.spec.name} up to offset ${offset}`);
        timer = setTimeout(() => reject(late), TIMEOUT_MS);
      });
    } finally {
      if (timer !== null) clearTimeout(timer);
    }
  }
}
