/** Produces the tasks' records and commits their offsets, with or without transactions. */
import type { Client } from '../../client/client.ts';
import type { NewOffset } from '../../client/commit-offsets.ts';
import type { Member } from '../../client/group/member.ts';
import { KafkaError, UnavailableError } from '../../client/kafka-error.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { Producer } from '../../client/producer/producer.ts';
import {
  AbortableTransactionError,
  ProducerFencedError,
} from '../../client/producer/producer-types.ts';
import { withRetries } from '../../client/retries.ts';
import { newUuid } from '../../platform/new-uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { partitionOf } from './partitioning.ts';
import type { Settings } from './settings.ts';
import type { RunningTask } from './task-set.ts';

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
 * fencing errors. Other errors, such as a record that is too large, would occur again.
 */
export function isRecoverable(error: unknown): boolean {
  if (error instanceof AbortableTransactionError) return isRecoverable(error.cause);
  if (!(error instanceof KafkaError)) return false;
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

const LINGER_MS = 20;
const BATCH_BYTES = 256 * 1024;

export class Committer {
  readonly producer: Producer;
  private readonly client: Client;
  private readonly groupId: string;
  private readonly isExactlyOnce: boolean;
  private readonly partitionCounts: ReadonlyMap<string, number>;
  private isInTransaction = false;

  constructor(
    client: Client,
    ids: { readonly groupId: string; readonly transactionalId: string },
    settings: Settings,
    partitionCounts: ReadonlyMap<string, number>,
  ) {
    const { isExactlyOnce, compressionType, transactionTimeoutMs } = settings;
    this.client = client;
    this.groupId = ids.groupId;
    this.isExactlyOnce = isExactlyOnce;
    this.partitionCounts = partitionCounts;
    this.producer = new Producer(client, {
      compressionType,
      lingerMs: LINGER_MS,
      batchBytes: BATCH_BYTES,
      ...(isExactlyOnce ? { transactionalId: ids.transactionalId, transactionTimeoutMs } : {}),
    });
  }

  /**
   * Initializes transactions if exactly-once is on, which ends any transaction left open under the same transactional
   * id.
   */
  async init(): Promise<void> {
    if (this.isExactlyOnce) await this.producer.initTransactions();
  }

  /**
   * Passes the task's pending output and changelog records to the producer, and returns their number. With
   * exactly-once, it first begins a transaction if none is open.
   */
  send(running: RunningTask): number {
    const { outbox } = running.task.state;
    const count = outbox.length;
    if (count === 0) return 0;
    this.begin();
    running.hasProduced = true;
    for (const record of outbox) {
      const { topic, key, value, headers, timestamp: timestampMs } = record;
      const partition = partitionOf(
        record,
        this.partitionCounts.get(topic)!,
        running.task.partition,
      );
      this.producer.append(topic, { key, value, headers, timestampMs, partition });
    }
    outbox.length = 0;
    return count;
  }

  /**
   * Flushes the producer and commits the tasks' offsets. Returns false if there was nothing to commit. The caller must
   * first flush each task and pass it to `send`.
   */
  async commit(tasks: readonly RunningTask[], member: Member): Promise<boolean> {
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
  checkpoint({ task, changelogs }: RunningTask): void {
    for (const changelog of changelogs) {
      const lastOffset =
        this.producer.deliveries(changelog.topic).get(changelog.partition)?.lastOffset ?? -1;
      changelog.nextOffset = Math.max(changelog.nextOffset, lastOffset + 1);
      task.state.checkpoints.set(topicPartitionKey(changelog), {
        offset: changelog.nextOffset,
        topicId: changelog.topicId,
      });
    }
    task.state.commit();
  }

  /** Aborts an open transaction, so that readers need not wait for its timeout. */
  async close(): Promise<void> {
    if (this.isInTransaction) await this.producer.abortTransaction().catch(() => {});
    await this.producer.close();
  }

  private begin(): void {
    if (!this.isExactlyOnce || this.isInTransaction) return;
    this.producer.beginTransaction();
    this.isInTransaction = true;
  }

  private async commitTransaction(offsets: readonly NewOffset[], member: Member): Promise<void> {
    await this.producer.sendOffsets(offsets, { groupId: this.groupId, ...member.membership });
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
