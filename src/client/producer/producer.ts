/**
 * The Kafka producer: any number of topics, five requests in flight per broker, idempotence by
 * default, and transactions. Records of one partition are written in the order of the
 * calls to `append`, or of the calls to `send`.
 */
import { nowMs } from '../../platform/real-time.ts';
import { CompressionType } from '../../protocol/compression/compression.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import type { Client } from '../client.ts';
import type { GroupMetadata, NewOffset } from '../commit-offsets.ts';
import { KafkaError, RefusedError } from '../kafka-error.ts';
import { noPartitionText } from '../partition-offsets.ts';
import { PartitionQueue } from './partition-queue.ts';
import { partitionOfKey, roundRobinPartition } from './partitioner.ts';
import type { BatchFormat, Codec, ProducerBatch, Waiter } from './producer-batch.ts';
import { ProducerMetadata } from './producer-metadata.ts';
import type { Delivery, ProducerOptions, ProducerRecord, SentRecord } from './producer-types.ts';
import { Sender } from './sender.ts';
import { Transactions } from './transactions.ts';

const BATCH_BYTES = 512 * 1024;
/** gzip comes first, because every consumer reads it. Only zstd finds repetitions that are more than 32 KiB apart. */
const STRONGEST_CODECS: readonly Codec[] = [
  { compressionType: CompressionType.GZIP, compressionLevel: 9 },
  { compressionType: CompressionType.ZSTD, compressionLevel: 19 },
];

type TopicState = {
  /** The topic's batch queues, by partition index. */
  readonly queues: Map<number, PartitionQueue>;
  /** The partition of the last record without a key. */
  turn: number;
  /** The batch that records without a key are filling. They move to the next partition once it is sealed. */
  stickyBatch: ProducerBatch | null;
};

/** A pending call of `flush` or `waitForBufferSpace`. */
type Wait = {
  readonly isOver: () => boolean;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
};

/**
 * A Kafka producer, with two ways to write. `send` returns a promise for one record, and its failure does not affect
 * other records. `append` is synchronous and allocates nothing per record. If an appended record fails, the producer
 * drops all unsent records, so that a partition has no gap, and the next `flush` or `waitForBufferSpace` throws.
 *
 * @example
 * const producer = new Producer(client);
 * await producer.loadTopic('orders');
 * for (const record of records) {
 *   producer.append('orders', record);
 *   if (producer.isFull) await producer.waitForBufferSpace();
 * }
 * await producer.flush();
 */
export class Producer {
  private readonly options: ProducerOptions;
  private readonly format: BatchFormat;
  private readonly metadata: ProducerMetadata;
  private readonly transactions: Transactions | null;
  private readonly sender: Sender;
  private readonly stateByTopic: Map<string, TopicState> = new Map();
  /**
   * The calls of `send` that are waiting for topic metadata, so their records are not in a batch yet. A flush or an
   * abort waits for them.
   */
  private readonly awaitingMetadata: Set<Promise<unknown>> = new Set();
  private waits: Wait[] = [];
  private isClosed = false;

  /** The producer does not own `client`: the caller closes it. */
  constructor(client: Client, options: ProducerOptions = {}) {
    const { transactionalId, acks = -1, isIdempotent = true } = options;
    const isTransactional = transactionalId !== undefined;
    if (isTransactional && (acks !== -1 || !isIdempotent)) {
      throw new KafkaError('a transactional producer needs acks=all and idempotence');
    }
    this.options = options;
    const { compressionType = CompressionType.NONE, compressesToFit = false } = options;
    this.format = {
      compressionType,
      isTransactional,
      fallbacks: compressesToFit ? STRONGEST_CODECS : [],
    };
    this.metadata = new ProducerMetadata(client, options);
    this.transactions = isTransactional ? new Transactions(client, transactionalId, options) : null;
    this.sender = new Sender(client, options, this.metadata, this.transactions, () =>
      this.endWaits(),
    );
  }

  /** Returns the topic's metadata, from the cluster unless the cached copy is fresh. */
  loadTopic(name: string): Promise<MetadataResponseTopic> {
    return this.metadata.load(name);
  }

  /** Caches metadata that the caller already has, in place of `loadTopic`. */
  setTopic(topic: MetadataResponseTopic): void {
    this.metadata.set(topic);
  }

  /**
   * Copies the record into a batch and returns its partition. The topic must have been loaded,
   * unless the record names its partition.
   *
   * @throws {KafkaError} If the partition does not exist. Nothing is added then.
   */
  append(topic: string, record: ProducerRecord): number {
    const partitionCount = this.metadata.known(topic)?.partitions.length ?? Infinity;
    const { partition } = record;
    if (partition !== null && !isIndexBelow(partition, partitionCount)) {
      const last = partitionCount < Infinity ? `: the last partition is ${partitionCount - 1}` : '';
      throw new KafkaError(`partition ${partition} does not exist${last}`);
    }
    return this.enqueue(topic, record, undefined);
  }

  /**
   * Sends one record, and resolves when it is acknowledged. It applies no backpressure, so the caller must limit its
   * pending calls.
   */
  send(topic: string, record: ProducerRecord): Promise<SentRecord> {
    return new Promise((resolve, reject) => {
      const waiter = { timestampMs: record.timestampMs, resolve, reject };
      const enqueued: Promise<unknown> = this.loadPartition(topic, record.partition)
        .then(() => this.enqueue(topic, record, waiter))
        .catch((error: unknown) => {
          // A record that cannot be queued fails the open transaction, which must not commit without it.
          reject(this.transactions?.isOpen === true ? this.transactions.fail(error) : error);
        })
        .finally(() => this.awaitingMetadata.delete(enqueued));
      this.awaitingMetadata.add(enqueued);
    });
  }

  /**
   * Like `send`, but as in `append` the record enters the buffer at once, even if the topic's metadata has expired. It
   * therefore counts towards `isFull`, and a failed metadata refresh is retried like a failed request.
   */
  sendBuffered(topic: string, record: ProducerRecord): Promise<SentRecord> {
    const partitionCount = this.metadata.known(topic)?.partitions.length ?? 0;
    if (!isIndexBelow(record.partition ?? 0, partitionCount)) return this.send(topic, record);
    return new Promise((resolve, reject) => {
      this.enqueue(topic, record, { timestampMs: record.timestampMs, resolve, reject });
    });
  }

  /**
   * Whether the buffer is full or an appended record has failed. While this is true, await `waitForBufferSpace` before
   * appending more.
   */
  get isFull(): boolean {
    return this.sender.isBufferFull || this.sender.failure !== null;
  }

  /** Resolves when the unacknowledged records fit in `bufferBytes`. Throws if an appended record has failed. */
  waitForBufferSpace(): Promise<void> {
    return this.wait(() => !this.sender.isBufferFull);
  }

  /** Sends all buffered records and resolves when they are acknowledged. Throws if an appended record has failed. */
  async flush(): Promise<void> {
    if (this.awaitingMetadata.size > 0) await Promise.all(this.awaitingMetadata);
    const targets = [...this.sender.active].map((queue) => ({ queue, count: queue.addedCount }));
    for (const { queue } of targets) queue.seal();
    return this.wait(() => targets.every(({ queue, count }) => queue.settledCount >= count));
  }

  /** Returns what has been acknowledged so far in each partition of the topic. */
  deliveries(topic: string): Map<number, Delivery> {
    const deliveries = new Map<number, Delivery>();
    for (const [partition, { delivery }] of this.stateByTopic.get(topic)?.queues ?? []) {
      if (delivery !== null) deliveries.set(partition, { ...delivery });
    }
    return deliveries;
  }

  /** Fences earlier producers with the same transactional id, and aborts their open transaction. */
  initTransactions(): Promise<void> {
    return this.transactional().init();
  }

  beginTransaction(): void {
    this.transactional().begin();
  }

  /**
   * Commits a group's offsets as part of the open transaction.
   *
   * @throws {AbortableTransactionError} For example, if the member has been removed from the group.
   * @throws {ProducerFencedError}
   */
  sendOffsets(offsets: readonly NewOffset[], group: GroupMetadata): Promise<void> {
    return this.transactional().sendOffsets(offsets, group);
  }

  /**
   * Flushes the buffered records and commits the open transaction. After a retriable error the outcome is unknown, and
   * the caller must call this method again.
   *
   * @throws {AbortableTransactionError}
   * @throws {ProducerFencedError}
   */
  async commitTransaction(): Promise<void> {
    const transactions = this.transactional();
    transactions.checkState('commitTransaction', 'open', 'committing');
    do await this.flush();
    while (this.sender.active.size > 0);
    await transactions.commit();
  }

  /**
   * Drops the unsent records and aborts the open transaction. After a retriable error, the caller must call this method
   * again.
   *
   * @throws {ProducerFencedError}
   */
  async abortTransaction(): Promise<void> {
    const transactions = this.transactional();
    transactions.beginAbort();
    await Promise.all(this.awaitingMetadata);
    await this.dropUnsent(new KafkaError('the transaction was aborted'));
    await transactions.abort();
    this.sender.failure = null;
  }

  /** Drops the unsent records and waits for the requests in flight. Call `flush` first to keep the records. */
  close(): Promise<void> {
    this.isClosed = true;
    return this.dropUnsent(new KafkaError('the producer is closed'));
  }

  private transactional(): Transactions {
    if (this.transactions === null) throw new KafkaError('the producer has no transactional id');
    return this.transactions;
  }

  private async loadPartition(topic: string, partition: number | null): Promise<void> {
    let known = await this.metadata.load(topic);
    if (partition === null) return;
    if (partition >= known.partitions.length) {
      // The partition may have been added since the lookup.
      if (this.metadata.known(topic) === known) this.metadata.expire(topic);
      known = await this.metadata.load(topic);
    }
    if (isIndexBelow(partition, known.partitions.length)) return;
    const text = noPartitionText({ topic, partition }, known.partitions.length);
    throw new RefusedError(text, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  private enqueue(topic: string, record: ProducerRecord, waiter: Waiter | undefined): number {
    if (this.isClosed) throw new KafkaError('the producer is closed');
    if (this.transactions?.isOpen === false)
      this.transactions.checkState('writing a record', 'open');
    const state = this.stateOf(topic);
    const partition = record.partition ?? this.choosePartition(topic, state, record.key);
    const queue = state.queues.get(partition) ?? this.addQueue(topic, state, partition);
    const isKeyless = record.partition === null && record.key === null;
    if (isKeyless) state.stickyBatch = queue.open;
    if (queue.add(record, waiter)) {
      if (isKeyless) state.stickyBatch ??= queue.open;
      queue.openedAtMs = nowMs();
      this.sender.active.add(queue);
      this.sender.schedulePump();
    }
    return partition;
  }

  private stateOf(topic: string): TopicState {
    let state = this.stateByTopic.get(topic);
    if (state === undefined) {
      state = { queues: new Map(), turn: 0, stickyBatch: null };
      this.stateByTopic.set(topic, state);
    }
    return state;
  }

  private addQueue(topic: string, state: TopicState, partition: number): PartitionQueue {
    const { batchBytes = BATCH_BYTES, onAcknowledged } = this.options;
    const { usage } = this.sender;
    const queue = new PartitionQueue(
      topic,
      partition,
      this.format,
      batchBytes,
      usage,
      onAcknowledged,
    );
    state.queues.set(partition, queue);
    return queue;
  }

  private choosePartition(topic: string, state: TopicState, key: Buffer | null): number {
    const partitions = this.metadata.known(topic)?.partitions;
    if (partitions === undefined) throw new KafkaError(`topic ${topic} has not been loaded`);
    if (key !== null) return partitionOfKey(key, partitions.length);
    const { stickyBatch } = state;
    const isSealed = stickyBatch !== state.queues.get(state.turn)?.open;
    const movesOn = isSealed || this.options.keylessPartitioning === 'round-robin';
    state.turn = roundRobinPartition(
      partitions,
      state.turn + (stickyBatch !== null && movesOn ? 1 : 0),
    );
    return state.turn;
  }

  private async dropUnsent(error: KafkaError): Promise<void> {
    this.sender.failure ??= { error };
    // This wait rejects with `sender.failure` once no request is in flight. The rejection is expected.
    await this.wait(() => false).catch(() => {});
  }

  private wait(isOver: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.waits.push({ isOver, resolve, reject });
      this.sender.pump();
    });
  }

  private endWaits(): void {
    const { failure, active } = this.sender;
    if (this.waits.length === 0) return;
    if (failure === null) {
      const waits = this.waits;
      this.waits = [];
      for (const wait of waits) {
        if (wait.isOver()) wait.resolve();
        else this.waits.push(wait);
      }
    } else if (active.size === 0) {
      for (const { reject } of this.waits.splice(0)) reject(failure.error);
      // Clear the failure now that it is reported, unless the producer is closed or must still abort its transaction.
      if (this.transactions === null && !this.isClosed) this.sender.failure = null;
    }
  }
}

function isIndexBelow(index: number, count: number): boolean {
  return Number.isInteger(index) && index >= 0 && index < count;
}
