import { getOrMake } from '../../base/collections/maps.ts';
import type { Api } from '../../protocol/api.ts';
import { ErrorCode, isRetriable } from '../../protocol/error-codes.ts';
import { addOffsetsToTxn } from '../../protocol/generated/add-offsets-to-txn.ts';
import { addPartitionsToTxn } from '../../protocol/generated/add-partitions-to-txn.ts';
import { endTxn } from '../../protocol/generated/end-txn.ts';
import {
  type ProduceRequest,
  type ProduceResponse,
  produce,
} from '../../protocol/generated/produce.ts';
import { txnOffsetCommit } from '../../protocol/generated/txn-offset-commit.ts';
import { initProducerId } from '../apis.ts';
import type { Client } from '../client.ts';
import { commitTopicsOf, type GroupMetadata, type NewOffset } from '../commit-offsets.ts';
import { Coordinator } from '../coordinator.ts';
import { checkResponse, KafkaError } from '../kafka-error.ts';
import { groupByTopic, type TopicPartition, topicPartitionKey } from '../partition-offsets.ts';
import { withRetries } from '../retries.ts';
import { initProducerIdRequest, NO_PRODUCER, ProducerIdentity } from './producer-identity.ts';
import {
  AbortableTransactionError,
  ProducerFencedError,
  type ProducerOptions,
} from './producer-types.ts';

const TRANSACTION_TIMEOUT_MS = 60_000;
/** AddPartitionsToTxn up to version 3. Later versions are for brokers only. */
const ADD_PARTITIONS = { ...addPartitionsToTxn, maxVersion: 3 };
const VERSION_1_APIS = {
  produce: { ...produce, maxVersion: 11 },
  txnOffsetCommit: { ...txnOffsetCommit, maxVersion: 4 },
  endTxn: { ...endTxn, maxVersion: 4 },
};
const VERSION_2_APIS: typeof VERSION_1_APIS = {
  produce,
  // Later versions identify topics by id.
  txnOffsetCommit: { ...txnOffsetCommit, maxVersion: 5 },
  endTxn,
};
export const FENCED_ERRORS: readonly (number | null)[] = [
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
];

/**
 * The state of a transactional producer. `committing` and `aborting` last until the coordinator has confirmed the
 * outcome.
 */
type State = 'uninitialized' | 'ready' | 'open' | 'committing' | 'aborting';

export class Transactions {
  private readonly client: Client;
  private readonly transactionalId: string;
  private readonly options: ProducerOptions;
  private readonly coordinator: Coordinator;
  private readonly coordinatorByGroup: Map<string, Coordinator> = new Map();
  private state: State = 'uninitialized';
  private failure: AbortableTransactionError | ProducerFencedError | null = null;
  private identity: ProducerIdentity = new ProducerIdentity(NO_PRODUCER);
  private apis: typeof VERSION_1_APIS = VERSION_1_APIS;
  /** The partitions added to the open transaction with AddPartitionsToTxn. Only transaction version 1 uses this. */
  private readonly added: Set<string> = new Set();
  /** Whether the coordinator may know of the open transaction. An empty one needs no EndTxn. */
  private hasStarted = false;

  constructor(client: Client, transactionalId: string, options: ProducerOptions) {
    this.client = client;
    this.transactionalId = transactionalId;
    this.options = options;
    this.coordinator = Coordinator.ofTransactions(client, transactionalId);
  }

  get produceApi(): Api<ProduceResponse, ProduceRequest> {
    return this.apis.produce;
  }

  async init(): Promise<void> {
    this.checkState('initTransactions', 'uninitialized');
    const connection = await this.retrying(() => this.client.connectionToAny());
    if (connection.featureLevel('transaction.version') >= 2) this.apis = VERSION_2_APIS;
    await this.bumpEpoch();
    this.state = 'ready';
  }

  begin(): void {
    this.checkState('beginTransaction', 'ready');
    this.state = 'open';
  }

  /**
   * Throws if the producer is fenced, or if its transaction state is not one of `states`. `operation` names the call in
   * the error message.
   */
  checkState(operation: string, ...states: readonly State[]): void {
    if (this.failure instanceof ProducerFencedError) throw this.failure;
    if (states.includes(this.state)) return;
    const expected = states.join(' or ');
    throw new KafkaError(`${operation} needs the transaction state ${expected}, not ${this.state}`);
  }

  get isOpen(): boolean {
    return this.state === 'open';
  }

  /** Marks the open transaction as failed, and returns the error to report. */
  fail(cause: unknown): KafkaError {
    // INVALID_PRODUCER_EPOCH from a partition leader is only abortable: the abort reveals if the producer is fenced.
    if (cause instanceof ProducerFencedError) this.failure = cause;
    else this.failure ??= new AbortableTransactionError(cause);
    return this.failure;
  }

  /**
   * Adds the partitions to the open transaction before the first write to them, and returns the producer id and
   * sequences to write with. Only transaction version 1 sends AddPartitionsToTxn.
   */
  async addPartitions(partitions: readonly TopicPartition[]): Promise<ProducerIdentity> {
    const missing = partitions.filter((it) => !this.added.has(topicPartitionKey(it)));
    if (this.apis === VERSION_1_APIS && missing.length > 0) {
      const { producerId, producerEpoch } = this.identity.producer;
      const request = {
        transactions: [],
        v3AndBelowTransactionalId: this.transactionalId,
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [...groupByTopic(missing)].map(([name, ofTopic]) => {
          return { name, partitions: ofTopic.map(({ partition }) => partition) };
        }),
      };
      // AddPartitionsToTxn is not retried here: the sender retries it together with the batches.
      const response = await this.coordinator.request(ADD_PARTITIONS, request);
      const errorCodes = response.resultsByTopicV3AndBelow
        .flatMap(({ resultsByPartition }) => resultsByPartition)
        .map(({ partitionErrorCode }) => partitionErrorCode);
      this.check(this.coordinator, ADD_PARTITIONS.name, errorCodes);
      for (const partition of missing) this.added.add(topicPartitionKey(partition));
    }
    this.hasStarted = true;
    return this.identity;
  }

  async sendOffsets(offsets: readonly NewOffset[], group: GroupMetadata): Promise<void> {
    this.checkState('sendOffsets', 'open');
    if (this.failure !== null) throw this.failure;
    if (offsets.length === 0) return;
    try {
      if (this.apis === VERSION_1_APIS) {
        await this.callCoordinator(addOffsetsToTxn, { ...this.ids(), groupId: group.groupId });
      }
      this.hasStarted = true;
      await this.commitOffsets(offsets, group);
    } catch (error) {
      throw this.fail(error);
    }
  }

  /** Commits the open transaction. All its batches must have been acknowledged. */
  async commit(): Promise<void> {
    if (this.failure !== null) throw this.failure;
    this.state = 'committing';
    try {
      await this.end(true);
    } catch (error) {
      // After a retriable error the outcome is unknown, so stay in `committing`, which allows only another commit.
      if (error instanceof KafkaError && error.retriable) throw error;
      this.state = 'open';
      throw this.fail(error);
    }
    this.state = 'ready';
  }

  /** Enters the `aborting` state, which rejects new writes. The caller calls `abort` once no batch is in flight. */
  beginAbort(): void {
    this.checkState('abortTransaction', 'open', 'aborting');
    this.state = 'aborting';
  }

  async abort(): Promise<void> {
    try {
      await this.end(false);
      // Bump the epoch: dropped batches leave sequence gaps, and a delayed batch must not join the next transaction.
      if (this.apis === VERSION_1_APIS) await this.bumpEpoch();
    } catch (error) {
      throw error instanceof ProducerFencedError ? this.fail(error) : error;
    }
    this.failure = null;
    this.state = 'ready';
  }

  private async end(committed: boolean): Promise<void> {
    if (!this.hasStarted) return;
    const response = await this.callCoordinator(this.apis.endTxn, { ...this.ids(), committed });
    if (this.apis === VERSION_2_APIS) this.identity = new ProducerIdentity(response);
    this.hasStarted = false;
    this.added.clear();
  }

  /**
   * Obtains a new producer epoch with InitProducerId, which also aborts a transaction that an earlier epoch left open.
   */
  private async bumpEpoch(): Promise<void> {
    const timeoutMs = this.options.transactionTimeoutMs ?? TRANSACTION_TIMEOUT_MS;
    const request = initProducerIdRequest(this.transactionalId, timeoutMs, this.identity.producer);
    this.identity = new ProducerIdentity(await this.callCoordinator(initProducerId, request));
  }

  private commitOffsets(offsets: readonly NewOffset[], group: GroupMetadata): Promise<void> {
    const { groupId, memberId, generationId, groupInstanceId = null } = group;
    const coordinator = getOrMake(this.coordinatorByGroup, groupId, () =>
      Coordinator.ofGroup(this.client, groupId),
    );
    const request = {
      ...this.ids(),
      groupId,
      memberId,
      generationIdOrMemberEpoch: generationId,
      groupInstanceId,
      topics: commitTopicsOf(offsets),
    };
    return this.retrying(async () => {
      const response = await coordinator.request(this.apis.txnOffsetCommit, request);
      const errorCodes = response.topics.flatMap((it) => it.partitions.map((p) => p.errorCode));
      this.check(coordinator, txnOffsetCommit.name, errorCodes);
    });
  }

  private ids(): { transactionalId: string; producerId: number; producerEpoch: number } {
    return { transactionalId: this.transactionalId, ...this.identity.producer };
  }

  private callCoordinator<Request, Response extends { errorCode: number }>(
    api: Api<Response, Request>,
    request: Request,
  ): Promise<Response> {
    return this.retrying(async () => {
      const response = await this.coordinator.request(api, request);
      this.check(this.coordinator, api.name, [response.errorCode]);
      return response;
    });
  }

  private retrying<Result>(attempt: () => Promise<Result>): Promise<Result> {
    return withRetries(this.client, attempt, this.options.retryMs);
  }

  /** Throws for the most serious of a response's error codes. */
  private check(coordinator: Coordinator, apiName: string, errorCodes: readonly number[]): void {
    const errors = errorCodes.filter((code) => code !== ErrorCode.NONE);
    const causes = errors.filter((code) => code !== ErrorCode.OPERATION_NOT_ATTEMPTED);
    const code = causes.find((it) => !isRetriable(it)) ?? causes[0] ?? errors[0];
    if (code === undefined) return;
    coordinator.noteError(code);
    if (FENCED_ERRORS.includes(code)) {
      const why = 'another producer uses it, or the transaction timed out';
      throw new ProducerFencedError(
        `the producer was fenced from transactional id ${this.transactionalId}: ${why}`,
        code,
      );
    }
    checkResponse(`${apiName} for transactional id ${this.transactionalId}`, code);
  }
}
