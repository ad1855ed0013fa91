/** Produces the tasks' records and commits their offsets, with or without transactions. */

import type { Client } from '../../../client/client.ts';
import type { NewOffset } from '../../../client/commit-offsets.ts';
import type { Member } from '../../../client/group/member.ts';
import { KafkaError, RefusedError, UnavailableError } from '../../../client/kafka-error.ts';
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import { Producer } from '../../../client/producer/producer.ts';
import {
  AbortableTransactionError,
  ProducerFencedError,
} from '../../../client/producer/producer-types.ts';
import { withRetries } from '../../../client/retries.ts';
import { newUuid } from '../../../platform/new-uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { DamagedStateError } from '../../core/errors.ts';
import { checkpointOf } from '../changelog-reader.ts';
import type { Settings } from '../settings.ts';
import type { RunningTask } from '../task-set.ts';
import { partitionOf } from './partitioning.ts';
import { type TopicLimits, UnusableTopicError } from './topic-limits.ts';

/**
 * The error codes which mean that the instance's producer or group membership was fenced. The instance recovers by
 * creating a new producer, rejoining if necessary, and continuing from the last commit.
 */
const FENCING_CODES: readonly number[] = [
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.TRANSACTION_ABORTABLE,
  ErrorCode.UNKNOWN_PRODUCER_ID,
];

/**
 * Returns whether the instance can recover from an error by rolling back to the last commit: true for retriable and
 * fencing errors, and for damaged local state. Other errors, such as a missing permission, would occur again.
 */
export function isRecoverable(error: unknown): boolean {
  if (error instanceof AbortableTransactionError) return isRecoverable(error.cause);
  if (!(error instanceof KafkaError)) return error instanceof DamagedStateError;
  return (
    error.retriable ||
    error instanceof ProducerFencedError ||
    FENCING_CODES.includes(error.code ?? 0)
  );
}

/**
 * Returns the instance's transactional id. A static member keeps its id across restarts, so the restarted instance
 * aborts an open transaction at once.
 */
export function transactionalIdOf(applicationId: string, { instanceId }: Settings): string {
  return `${applicationId}-${instanceId ?? newUuid()}`;
}

export type CommitterDependencies = {
  readonly client: Client;
  readonly groupId: string;
  readonly transactionalId: string;
  readonly settings: Settings;
  /** The committer adds the topics that callbacks choose. */
  readonly partitionCounts: Map<string, number>;
  readonly limits: TopicLimits;
  readonly counters: { produced: number };
};

export class Committer {
  readonly producer: Producer;
  private readonly client: Client;
  private readonly groupId: string;
  private readonly isExactlyOnce: boolean;
  private readonly parts: CommitterDependencies;
  /**
   * Whether records stay in the outboxes until the commit. The transaction then begins after all async calls have
   * ended, so that no number of calls can exceed its timeout.
   */
  private readonly holdsRecords: boolean;
  private isInTransaction = false;
  /** An error of `drain`, which the next `send` throws. */
  private failure: { readonly error: unknown } | null = null;

  constructor(parts: CommitterDependencies) {
    const { client, settings, transactionalId } = parts;
    const { isExactlyOnce, compressionType, transactionTimeoutMs } = settings;
    this.parts = parts;
    this.client = client;
    this.groupId = parts.groupId;
    this.isExactlyOnce = isExactlyOnce;
    this.holdsRecords = isExactlyOnce && settings.asyncStepsMs > 0;
    this.producer = new Producer(client, {
      ...settings.producer,
      compressionType,
      ...(isExactlyOnce ? { transactionalId, transactionTimeoutMs } : {}),
    });
  }

  /**
   * Initializes transactions if exactly-once is on, which ends any transaction left open under the same transactional
   * id.
   */
  async init(): Promise<void> {
    if (this.isExactlyOnce) await this.producer.initTransactions();
    await this.parts.limits.refresh();
  }

  /** Passes the task's output and changelog records to the producer, unless they must wait for the commit. */
  send(running: RunningTask): void {
    if (this.failure !== null) throw this.failure.error;
    if (!this.holdsRecords) this.append(running);
  }

  /** Like `send`, for a call from within a step. An error would count as that step's, so it is deferred. */
  drain(running: RunningTask): void {
    try {
      this.send(running);
    } catch (error) {
      this.failure = { error };
      running.task.state.outbox.length = 0;
    }
  }

  /** Returns whether records wait in an outbox for the metadata of their topic. `sendAll` loads it. */
  isBlocked(tasks: readonly RunningTask[]): boolean {
    return !this.holdsRecords && tasks.some(({ task }) => task.state.outbox.length > 0);
  }

  /** Passes all records of the tasks to the producer. */
  async sendAll(tasks: readonly RunningTask[]): Promise<void> {
    for (const running of tasks) {
      const { outbox } = running.task.state;
      for (this.append(running); outbox.length > 0; this.append(running))
        await this.loadTopic(outbox[0]!.topic);
    }
  }

  /**
   * Flushes the producer and commits the tasks' offsets. Returns false if there was nothing to commit. The caller must
   * first flush each task.
   */
  async commit(tasks: readonly RunningTask[], member: Member): Promise<boolean> {
    await this.sendAll(tasks);
    const changes = tasks
      .map((running) => ({ running, offsets: [...running.task.offsets()] }))
      .filter(
        ({ running, offsets }) =>
          running.hasProduced ||
          offsets.some(([topic, { offset }]) => running.committed.get(topic) !== offset),
      );
    if (changes.length === 0) return false;
    const all = changes.flatMap(({ running, offsets }) =>
      offsets.map(([topic, offset]) => ({ topic, partition: running.task.partition, ...offset })),
    );
    this.begin();
    await this.producer.flush();
    await (this.isExactlyOnce
      ? this.commitTransaction(all, member)
      : this.commitOffsets(all, member));
    for (const { running, offsets } of changes) {
      running.hasProduced = false;
      for (const [topic, { offset }] of offsets) running.committed.set(topic, offset);
    }
    return true;
  }

  /**
   * Saves the task's store writes to the storage engine, with the changelog offsets that they correspond to. The writes
   * must already be committed in Kafka.
   */
  checkpoint({ task, changelogs, lastTimestamps }: RunningTask): void {
    for (const changelog of changelogs) {
      const lastOffset =
        this.producer.deliveries(changelog.topic).get(changelog.partition)?.lastOffset ?? -1;
      const name = topicPartitionKey(changelog);
      if (lastOffset >= changelog.nextOffset) {
        const timestamp = lastTimestamps.get(changelog.topic);
        changelog.nextOffset = lastOffset + 1;
        changelog.last = timestamp === undefined ? undefined : { offset: lastOffset, timestamp };
        changelog.tombstones.noteComplete();
      } else if (task.state.checkpoints.has(name)) continue;
      task.state.checkpoints.set(name, checkpointOf(changelog));
    }
    task.state.commit();
  }

  /** Aborts an open transaction, so that readers need not wait for its timeout. */
  async close(): Promise<void> {
    if (this.isInTransaction) await this.producer.abortTransaction().catch(() => {});
    await this.producer.close();
  }

  /**
   * Moves records from the task's outbox to the producer, up to the first whose topic is not known yet. With
   * exactly-once, it first begins a transaction if none is open.
   */
  private append(running: RunningTask): void {
    const { outbox } = running.task.state;
    if (outbox.length === 0) return;
    this.begin();
    running.hasProduced = true;
    let count = 0;
    for (const record of outbox) {
      const { topic, key, value, headers, timestamp: timestampMs } = record;
      const partitionCount = this.parts.partitionCounts.get(topic);
      if (partitionCount === undefined) break;
      const partition = partitionOf(record, partitionCount, running.task.partition);
      this.producer.append(topic, { key, value, headers, timestampMs, partition });
      running.lastTimestamps.set(topic, timestampMs);
      count++;
    }
    this.parts.counters.produced += count;
    if (count === outbox.length) outbox.length = 0;
    else outbox.splice(0, count);
  }

  /** Looks up a topic that a callback has chosen. As in Java, the broker may create it. */
  private async loadTopic(name: string): Promise<void> {
    const topic = await this.client.getTopic(name, true).catch((error: unknown) => {
      if (!(error instanceof KafkaError)) throw error;
      const isFinal =
        error instanceof RefusedError || error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      throw isFinal ? new UnusableTopicError(name, error) : error;
    });
    this.producer.setTopic(topic);
    this.parts.partitionCounts.set(name, topic.partitions.length);
    this.parts.limits.add(name);
  }

  private begin(): void {
    if (!this.isExactlyOnce || this.isInTransaction) return;
    this.producer.beginTransaction();
    this.isInTransaction = true;
  }

  private async commitTransaction(offsets: readonly NewOffset[], member: Member): Promise<void> {
    await member.commitInTransaction((membership) =>
      this.producer.sendOffsets(offsets, { groupId: this.groupId, ...membership }),
    );
    await this.producer.commitTransaction();
    this.isInTransaction = false;
  }

  private commitOffsets(offsets: readonly NewOffset[], member: Member): Promise<void> {
    const positions = offsets.map(({ offset, ...rest }) => ({ ...rest, nextOffset: offset }));
    return withRetries(this.client, async () => {
      if (await member.commit(positions)) return;
      if (!member.mustRejoin) throw new UnavailableError('the group coordinator is not available');
      throw new KafkaError('the group has rebalanced without this instance', {
        code: ErrorCode.ILLEGAL_GENERATION,
      });
    });
  }
}
