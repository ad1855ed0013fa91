/** The config store and the status store: compacted topics in distributed mode, and memory in standalone mode. */
import type { BrokerLogger } from '../../../base/logger.ts';
import { UserError } from '../../../base/user-error.ts';
import { Client, type ClientOptions } from '../../../client/client.ts';
import { KafkaError } from '../../../client/kafka-error.ts';
import { Producer } from '../../../client/producer/producer.ts';
import { FENCED_ERRORS } from '../../../client/producer/transactions.ts';
import { logRecord, TopicLog } from '../../../client/topic-log.ts';
import type { LogEntry } from '../../core/log-entry.ts';
import {
  type DistributedMode,
  STORAGE_LOG_OPTIONS,
  type StorageTopic,
} from '../settings/worker-settings.ts';
import { NO_MEMORY, type WorkerMemory } from './worker-memory.ts';

export type StoreReader = {
  onEntry(entry: LogEntry, offset: number): void;
  /** The topic has been recreated or restored from a snapshot, and is read again from its beginning. */
  onReset(): void;
};

export type Store = {
  /** Resolves when the existing entries have been read. */
  open(): Promise<void>;
  /** Resolves when everything that was written before the call has been read. */
  readToEnd(): Promise<void>;
  /** Resolves when the entries are written and have been read back. */
  write(entries: readonly LogEntry[]): Promise<void>;
  close(): Promise<void>;
};

export type ConfigStore = Store & {
  /** The offset after everything that has been read. */
  readonly position: number;
  /** Reads the store to its end, and then writes what `decide` returns. Only the leader calls it, one call at a time. */
  update(decide: () => readonly LogEntry[]): Promise<void>;
};

export class MemoryStore implements ConfigStore {
  position = 0;
  private readonly reader: StoreReader;
  private readonly memory: WorkerMemory;

  /** `memory` is given for the config store, which must survive a crash of the worker. */
  constructor(reader: StoreReader, memory: WorkerMemory = NO_MEMORY) {
    this.reader = reader;
    this.memory = memory;
  }

  async open(): Promise<void> {
    for (const entry of this.memory.configEntries) this.reader.onEntry(entry, this.position++);
  }

  async readToEnd(): Promise<void> {}

  async write(entries: readonly LogEntry[]): Promise<void> {
    if (entries.length === 0) return;
    // The entries are saved first, because the connector that they start may crash the worker at once.
    await this.memory.saveConfigEntries(entries);
    for (const entry of entries) this.reader.onEntry(entry, this.position++);
  }

  async update(decide: () => readonly LogEntry[]): Promise<void> {
    await this.write(decide());
  }

  async close(): Promise<void> {}
}

type TopicStoreOptions = {
  readonly client: ClientOptions;
  readonly logger: BrokerLogger;
  readonly reader: StoreReader;
};

export class TopicStore implements Store {
  protected readonly log: TopicLog;

  constructor(topic: StorageTopic, { client, logger, reader }: TopicStoreOptions) {
    this.log = new TopicLog({
      ...STORAGE_LOG_OPTIONS,
      client,
      topic,
      logger,
      onRecord: ({ key, value, offset }) => {
        reader.onEntry({ key: key?.toString() ?? '', value: value?.toString() ?? null }, offset);
      },
      onReset: () => reader.onReset(),
    });
  }

  open(): Promise<void> {
    return this.log.open();
  }

  readToEnd(): Promise<void> {
    return this.log.readToEnd();
  }

  async write(entries: readonly LogEntry[]): Promise<void> {
    if (entries.length === 0) return;
    await this.log.write(entries);
    await this.log.readToEnd();
  }

  close(): Promise<void> {
    return this.log.close();
  }
}

/** Shorter than the timeout of `readToEnd`, which waits for the open transaction of a leader that has died. */
const TRANSACTION_TIMEOUT_MS = 15_000;

/**
 * The config topic. If exactly-once sources are enabled or being prepared, the leader writes in transactions, so that a
 * former leader cannot write task configs or fencing records (KIP-618).
 */
export class ConfigTopicStore extends TopicStore implements ConfigStore {
  private readonly mode: DistributedMode;
  private readonly client: Client;
  private leaderProducer: Producer | null = null;

  constructor(mode: DistributedMode, options: TopicStoreOptions) {
    super(mode.configTopic, options);
    this.mode = mode;
    this.client = new Client(options.client);
  }

  get position(): number {
    return this.log.positions.get(0) ?? 0;
  }

  override async open(): Promise<void> {
    await super.open();
    const { size } = this.log.positions;
    if (size === 1) return;
    const { name } = this.mode.configTopic;
    throw new UserError(`${name} has ${size} partitions: config.storage.topic needs exactly one`);
  }

  async update(decide: () => readonly LogEntry[]): Promise<void> {
    if (this.mode.exactlyOnce === 'disabled') {
      await this.readToEnd();
      return this.write(decide());
    }
    try {
      await this.updateInTransaction(decide);
    } catch (error) {
      // Another worker has been the leader since this one last wrote, or the idle transactional id has expired.
      if (!(error instanceof KafkaError && FENCED_ERRORS.includes(error.code))) throw error;
      await this.updateInTransaction(decide);
    }
  }

  override async close(): Promise<void> {
    await Promise.all([super.close(), this.client.close()]);
  }

  private async updateInTransaction(decide: () => readonly LogEntry[]): Promise<void> {
    // The producer is initialized before the topic is read, so no other leader can write between reading and writing.
    this.leaderProducer ??= await this.newLeaderProducer();
    await this.readToEnd();
    const entries = decide();
    if (entries.length === 0) return;
    await this.writeTransaction(this.leaderProducer, entries);
    await this.readToEnd();
  }

  private async newLeaderProducer(): Promise<Producer> {
    const producer = new Producer(this.client, {
      transactionalId: `connect-cluster-${this.mode.groupId}`,
      transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
    });
    await producer.initTransactions();
    return producer;
  }

  private async writeTransaction(producer: Producer, entries: readonly LogEntry[]): Promise<void> {
    const { name } = this.mode.configTopic;
    try {
      await producer.loadTopic(name);
      producer.beginTransaction();
      for (const entry of entries) producer.append(name, logRecord(entry, 0));
      await producer.commitTransaction();
    } catch (error) {
      // The next producer aborts the open transaction when it is initialized.
      this.leaderProducer = null;
      await producer.close();
      throw error;
    }
  }
}
