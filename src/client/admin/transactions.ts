/** Inspects transactions and producers, and ends transactions by force (KIP-664). */

import { inBatches } from '../../base/collections/batches.ts';
import { wallMs } from '../../platform/real-time.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type DescribeProducersResponseProducerState,
  describeProducers,
} from '../../protocol/generated/describe-producers.ts';
import { describeTransactions } from '../../protocol/generated/describe-transactions.ts';
import { listTransactions } from '../../protocol/generated/list-transactions.ts';
import { writeTxnMarkers } from '../../protocol/generated/write-txn-markers.ts';
import { initProducerId } from '../apis.ts';
import type { Client } from '../client.ts';
import { checkResponse, KafkaError } from '../kafka-error.ts';
import { groupByTopic, type TopicPartition, topicPartitionKey } from '../partition-offsets.ts';
import { initProducerIdRequest, NO_PRODUCER } from '../producer/producer-identity.ts';
import { retry } from '../retries.ts';

/**
 * The versions of ListTransactions that added the duration and pattern filters. An older broker would ignore them and
 * list everything.
 */
const FIRST_VERSION_WITH_DURATION = 1;
const FIRST_VERSION_WITH_PATTERN = 2;
const NO_START_TIME = -1;
/**
 * The transaction timeout that `fence` sends, because InitProducerId requires one. The value is irrelevant: no producer
 * uses the new epoch.
 */
const FENCE_TIMEOUT_MS = 30_000;
/** The maximum number of partitions in one DescribeProducers request, which bounds the size of the response. */
const PARTITIONS_PER_REQUEST = 500;

/** `currentTxnStartOffset` of a producer that has no open transaction. */
export const NO_OFFSET = -1;

/** A filter that is omitted or empty matches every transaction. */
export type TransactionFilter = {
  readonly states?: readonly string[];
  readonly producerIds?: readonly number[];
  /** Matches transactions that have been running for longer than this. */
  readonly durationMs?: number | undefined;
  /** Matches transactional ids against this regular expression, in RE2 syntax. */
  readonly idPattern?: string | undefined;
};

export type ListedTransaction = {
  readonly transactionalId: string;
  readonly coordinator: number;
  readonly producerId: number;
  readonly state: string;
};

export type DescribedTransaction = ListedTransaction & {
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  readonly startTimeMs: number | null;
  readonly durationMs: number | null;
  /** The partitions in the transaction, each as `topic-partition`. */
  readonly partitions: readonly string[];
};

export type ProducerState = DescribeProducersResponseProducerState;
export type PartitionProducers = TopicPartition & { readonly producers: ProducerState[] };
export type PartitionTransaction = TopicPartition & { readonly producer: ProducerState };
export type ProducerEpoch = { readonly producerId: number; readonly producerEpoch: number };
export type AbortMarker = ProducerEpoch & { readonly coordinatorEpoch: number };

export class TransactionAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** Returns the transactions of all coordinators, sorted by transactional id. */
  async list(filter: TransactionFilter = {}): Promise<ListedTransaction[]> {
    const { states = [], producerIds = [], durationMs = -1, idPattern = null } = filter;
    let { minVersion } = listTransactions;
    if (durationMs >= 0) minVersion = FIRST_VERSION_WITH_DURATION;
    if (idPattern !== null) minVersion = FIRST_VERSION_WITH_PATTERN;
    const request = {
      stateFilters: [...states],
      producerIdFilters: [...producerIds],
      durationFilter: durationMs,
      transactionalIdPattern: idPattern,
    };
    const transactions: ListedTransaction[] = [];
    for (const { nodeId: coordinator } of (await this.client.fetchMetadata([])).brokers) {
      const { errorCode, unknownStateFilters, transactionStates } = await retry(
        () => this.client.requestFrom(coordinator, { ...listTransactions, minVersion }, request),
        (response) => response.errorCode,
      );
      if (errorCode === ErrorCode.INVALID_REGULAR_EXPRESSION) {
        throw new KafkaError(`${idPattern} is not a valid RE2 regular expression`);
      }
      checkResponse('listing transactions', errorCode, null);
      if (unknownStateFilters.length > 0) {
        const unknown = unknownStateFilters.join(', ');
        throw new KafkaError(
          `broker ${coordinator} does not recognize the transaction state ${unknown}`,
        );
      }
      for (const { transactionalId, producerId, transactionState: state } of transactionStates) {
        transactions.push({ transactionalId, coordinator, producerId, state });
      }
    }
    return transactions.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1));
  }

  /** Describes the transaction of a transactional id. Returns null if the coordinator does not know the id. */
  async find(transactionalId: string): Promise<DescribedTransaction | null> {
    const found = await this.withCoordinator(transactionalId, async (coordinator) => {
      const request = { transactionalIds: [transactionalId] };
      const response = await this.client.requestFrom(coordinator, describeTransactions, request);
      return { ...response.transactionStates[0]!, coordinator };
    });
    if (found.errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) return null;
    checkResponse(`transactional id ${transactionalId}`, found.errorCode, null);
    const { coordinator, producerId, producerEpoch, transactionStartTimeMs } = found;
    const hasStarted = transactionStartTimeMs !== NO_START_TIME;
    return {
      coordinator,
      transactionalId,
      producerId,
      producerEpoch,
      state: found.transactionState,
      timeoutMs: found.transactionTimeoutMs,
      startTimeMs: hasStarted ? transactionStartTimeMs : null,
      durationMs: hasStarted ? wallMs() - transactionStartTimeMs : null,
      partitions: found.topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => topicPartitionKey({ topic, partition })),
      ),
    };
  }

  /** Returns the active producers of each partition, as the replicas on one broker know them. */
  async producers(
    brokerId: number,
    partitions: readonly TopicPartition[],
  ): Promise<PartitionProducers[]> {
    const found: PartitionProducers[] = [];
    for (const batch of inBatches(partitions, PARTITIONS_PER_REQUEST)) {
      const byTopic = groupByTopic(batch);
      const response = await this.client.requestFrom(brokerId, describeProducers, {
        topics: Array.from(byTopic, ([name, ofTopic]) => {
          return { name, partitionIndexes: ofTopic.map(({ partition }) => partition) };
        }),
      });
      for (const { name: topic, partitions: results } of response.topics) {
        for (const { partitionIndex: partition, activeProducers, ...result } of results) {
          const what = `producers of ${topic}-${partition} on broker ${brokerId}`;
          checkResponse(what, result.errorCode, result.errorMessage);
          found.push({ topic, partition, producers: activeProducers });
        }
      }
    }
    return found;
  }

  /**
   * Finds transactions that are open in a partition but unknown to their coordinator. No marker will ever end them, so
   * they block `read_committed` consumers. This is the algorithm of Kafka's FindHangingTransactionsCommand.
   *
   * @param idleSinceMs A transaction that has written at this time or later may still be running, and is skipped.
   */
  async findHanging(
    partitionsByBroker: ReadonlyMap<number, readonly TopicPartition[]>,
    idleSinceMs: number,
  ): Promise<PartitionTransaction[]> {
    const open: PartitionTransaction[] = [];
    for (const [brokerId, partitions] of partitionsByBroker) {
      for (const { topic, partition, producers } of await this.producers(brokerId, partitions)) {
        for (const producer of producers) {
          if (producer.currentTxnStartOffset === NO_OFFSET) continue;
          if (producer.lastTimestamp < idleSinceMs) open.push({ topic, partition, producer });
        }
      }
    }
    if (open.length === 0) return [];
    const producerIds = [...new Set(open.map(({ producer }) => producer.producerId))];
    const partitionsByProducer = new Map<number, ReadonlySet<string>>();
    for (const { transactionalId, producerId } of await this.list({ producerIds })) {
      const described = await this.find(transactionalId);
      if (described !== null) partitionsByProducer.set(producerId, new Set(described.partitions));
    }
    return open.filter(
      (it) => !partitionsByProducer.get(it.producer.producerId)?.has(topicPartitionKey(it)),
    );
  }

  /** Writes an abort marker to one partition, bypassing the coordinator. Returns the error code. */
  async abort(
    leaderId: number,
    { topic, partition }: TopicPartition,
    marker: AbortMarker,
  ): Promise<number> {
    const { markers } = await this.client.requestFrom(leaderId, writeTxnMarkers, {
      markers: [
        {
          ...marker,
          transactionResult: false,
          topics: [{ name: topic, partitionIndexes: [partition] }],
          // Transaction version 0 is the behavior before KIP-890: the marker has the transaction's epoch, without a
          // bump.
          transactionVersion: 0,
        },
      ],
    });
    return markers[0]!.topics[0]!.partitions[0]!.errorCode;
  }

  /** Bumps the producer epoch, which aborts an open transaction. The coordinator creates the id if it is unknown. */
  async fence(transactionalId: string): Promise<ProducerEpoch> {
    const request = initProducerIdRequest(transactionalId, FENCE_TIMEOUT_MS, NO_PRODUCER);
    // While the abort is in progress, the coordinator returns CONCURRENT_TRANSACTIONS, which is retried.
    const fenced = await this.withCoordinator(transactionalId, (coordinator) =>
      this.client.requestFrom(coordinator, initProducerId, request),
    );
    checkResponse(`fencing ${transactionalId}`, fenced.errorCode, null);
    return { producerId: fenced.producerId, producerEpoch: fenced.producerEpoch };
  }

  private withCoordinator<Response extends { readonly errorCode: number }>(
    transactionalId: string,
    send: (coordinatorId: number) => Promise<Response>,
  ): Promise<Response> {
    return retry(
      async () => send(await this.client.findTransactionCoordinator(transactionalId)),
      ({ errorCode }) => errorCode,
    );
  }
}
