/**
 * Asks other brokers what their transaction coordinators know about producer ids, with one lookup in flight for each broker.
 * Apache Kafka ignores the lookup's tagged field. It lists the transactional ids, which are then described.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type DescribeTransactionsResponseTransactionState as DescribedTransaction,
  type DescribeTransactionsResponse,
  describeTransactions,
} from '../../../protocol/generated/describe-transactions.ts';
import {
  type ListTransactionsRequest,
  type ListTransactionsResponse,
  listTransactions,
} from '../../../protocol/generated/list-transactions.ts';
import {
  decodeShardFacts,
  encodeSubjects,
  type LookupSubject,
  type ShardFacts,
} from '../../core/transaction/producer-lookup.ts';
import type { CoordinatorFacts } from '../../core/transaction/resolve-transaction.ts';
import {
  TRANSACTION_STATUS_NAMES,
  type TransactionStatus,
} from '../../core/transaction/transaction-hard.ts';
import type { PeerTransactionChannel } from './peer-transaction-channel.ts';

export type LookupResult<Subject> = { readonly subjects: readonly Subject[] } & (
  | { readonly kind: 'searched'; readonly shards: readonly ShardFacts[] }
  /** A producer without facts may be unknown, or hidden from this broker. */
  | { readonly kind: 'listed'; readonly facts: readonly (CoordinatorFacts | undefined)[] }
  | { readonly kind: 'failed' }
);

export type LookupResponse = ListTransactionsResponse | DescribeTransactionsResponse;

export class CoordinatorLookups<Subject extends LookupSubject> {
  private readonly channel: Pick<PeerTransactionChannel, 'send'>;
  /** Whether an authorizer may remove topics from a description. */
  private readonly mayHideTopics: boolean;
  private readonly inFlight: Map<number, readonly Subject[]> = new Map();

  constructor(channel: Pick<PeerTransactionChannel, 'send'>, mayHideTopics: boolean) {
    this.channel = channel;
    this.mayHideTopics = mayHideTopics;
  }

  /** Does nothing while the broker has a lookup in flight, or has no address. */
  start(brokerId: number, subjects: readonly Subject[]): void {
    if (this.inFlight.has(brokerId)) return;
    const request: ListTransactionsRequest = {
      stateFilters: [],
      producerIdFilters: [...new Set(subjects.map(({ producerId }) => producerId))],
      durationFilter: -1,
      transactionalIdPattern: null,
      extension: encodeSubjects(subjects),
    };
    if (this.channel.send(listTransactions, request, { kind: 'producerLookup', brokerId }))
      this.inFlight.set(brokerId, subjects);
  }

  /** Takes a response, or null if the request has failed. Returns null if the lookup continues. */
  onReply(brokerId: number, response: LookupResponse | null): LookupResult<Subject> | null {
    const subjects = this.inFlight.get(brokerId)!;
    let result: LookupResult<Subject> | null;
    if (response === null) result = { kind: 'failed', subjects };
    else if ('errorCode' in response) result = this.onListed(brokerId, subjects, response);
    else result = this.onDescribed(subjects, response.transactionStates);
    if (result !== null) this.inFlight.delete(brokerId);
    return result;
  }

  private onListed(
    brokerId: number,
    subjects: readonly Subject[],
    { errorCode, extension, transactionStates }: ListTransactionsResponse,
  ): LookupResult<Subject> | null {
    if (errorCode !== ErrorCode.NONE) return { kind: 'failed', subjects };
    if (extension !== undefined)
      return { kind: 'searched', subjects, shards: decodeShardFacts(extension) ?? [] };
    if (transactionStates.length === 0) return { kind: 'listed', subjects, facts: [] };
    const request = { transactionalIds: transactionStates.map((it) => it.transactionalId) };
    const isSent = this.channel.send(describeTransactions, request, {
      kind: 'producerLookup',
      brokerId,
    });
    return isSent ? null : { kind: 'failed', subjects };
  }

  private onDescribed(
    subjects: readonly Subject[],
    states: readonly DescribedTransaction[],
  ): LookupResult<Subject> {
    const isUsable = ({ errorCode, transactionState }: DescribedTransaction): boolean =>
      errorCode === ErrorCode.NONE && TRANSACTION_STATUS_NAMES.includes(transactionState);
    if (!states.every(isUsable)) return { kind: 'failed', subjects };
    const byProducer = new Map(states.map((it) => [it.producerId, it]));
    const facts = subjects.map(({ producerId, topic, partitionIndex }) => {
      const state = byProducer.get(producerId);
      if (state === undefined) return undefined;
      const added = state.topics.find((it) => it.topic === topic);
      const latest = {
        transactionalId: state.transactionalId,
        status: TRANSACTION_STATUS_NAMES.indexOf(state.transactionState) as TransactionStatus,
        producerEpoch: state.producerEpoch,
        hasPartition: added?.partitions.includes(partitionIndex) ?? this.mayHideTopics,
        bumpsEpoch: null,
        updatedAtMs: Infinity,
      };
      return { latest, receipt: null };
    });
    return { kind: 'listed', subjects, facts };
  }
}
