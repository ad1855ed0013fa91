/**
 * Asks transaction coordinators on other brokers to verify or add partitions (AddPartitionsToTxnManager). Each
 * coordinator has at most one request in flight, and new verifications are batched into the next one. A request
 * contains each transactional id only once, because brokers reject duplicates.
 *
 * A request that gets no response is not retried here: the client retries.
 */

import { getOrMake } from '../../../base/collections/maps.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
  AddPartitionsToTxnResponseAddPartitionsToTxnResult as TransactionResult,
} from '../../../protocol/generated/add-partitions-to-txn.ts';
import { addPartitionsReply } from '../../core/transaction/add-partitions.ts';
import type { AddPartitionsReply } from '../../core/transaction/transaction-command.ts';
import type { TransactionTopic } from '../../core/transaction/transaction-hard.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import type { TransactionChannel } from './transaction-channel.ts';

const TRANSACTIONS_PER_REQUEST = 500;

/**
 * `add` adds the partitions, and `verify` only checks them; both are for clients that understand TRANSACTION_ABORTABLE.
 * `verifyForOld` checks them for clients that do not.
 */
export type VerificationMode = 'add' | 'verify' | 'verifyForOld';

export type TransactionalProducer = {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
};

export type Verification = {
  readonly producer: TransactionalProducer;
  readonly topics: readonly TransactionTopic[];
  readonly mode: VerificationMode;
  /** The time until which the broker retries while the previous transaction is completing. */
  readonly retryEndMs: number;
  /** The ticket that receives the result. */
  readonly ticket: number;
};

type Destination = {
  queued: Verification[];
  /** The verifications of the request in flight, by transactional id. Null if there is no such request. */
  inFlight: ReadonlyMap<string, Verification> | null;
};

/** The services of the broker that the sender uses. */
export interface VerificationPorts {
  readonly channel: TransactionChannel;
  onVerified(verification: Verification, reply: AddPartitionsReply): void;
}

export class VerificationSender {
  private readonly ports: VerificationPorts;
  private readonly destinations: Map<number, Destination>;

  constructor(ports: VerificationPorts) {
    this.ports = ports;
    this.destinations = new Map();
  }

  /** Queues a verification. `coordinatorId` is another broker's id, or -1 if there is no coordinator. */
  enqueue(coordinatorId: number, verification: Verification): void {
    if (coordinatorId < 0) {
      const errorCode = ErrorCode.COORDINATOR_NOT_AVAILABLE;
      this.ports.onVerified(verification, addPartitionsReply(verification.topics, errorCode));
      return;
    }
    const destination = getOrMake(this.destinations, coordinatorId, () => ({
      queued: [],
      inFlight: null,
    }));
    destination.queued.push(verification);
    this.flush(coordinatorId, destination);
  }

  onReply(coordinatorId: number, response: AddPartitionsToTxnResponse | null): void {
    const destination = this.destinations.get(coordinatorId);
    const inFlight = destination?.inFlight ?? null;
    if (destination === undefined || inFlight === null) return;
    destination.inFlight = null;
    const errorForAll = errorForAllOf(response);
    const resultById = new Map(
      response?.resultsByTransaction.map((result) => [result.transactionalId, result]),
    );
    for (const [transactionalId, verification] of inFlight) {
      const result = resultById.get(transactionalId);
      this.ports.onVerified(verification, replyOf(verification, errorForAll, result));
    }
    this.flush(coordinatorId, destination);
  }

  notePlaces(note: NotePlace): void {
    for (const [coordinatorId, { queued, inFlight }] of this.destinations) {
      for (const verification of [...(inFlight?.values() ?? []), ...queued]) {
        note(verification.ticket, { kind: 'transactionVerification', coordinatorId });
      }
    }
  }

  /** Fails all pending verifications with NETWORK_EXCEPTION at shutdown. */
  dropAll(): void {
    for (const { queued, inFlight } of this.destinations.values()) {
      for (const verification of [...(inFlight?.values() ?? []), ...queued]) {
        const reply = addPartitionsReply(verification.topics, ErrorCode.NETWORK_EXCEPTION);
        this.ports.onVerified(verification, reply);
      }
    }
    this.destinations.clear();
  }

  private flush(coordinatorId: number, destination: Destination): void {
    const { channel } = this.ports;
    if (destination.inFlight !== null) return;
    if (destination.queued.length === 0) return;
    const inFlight = new Map<string, Verification>();
    const later: Verification[] = [];
    for (const verification of destination.queued) {
      const { transactionalId } = verification.producer;
      if (inFlight.size < TRANSACTIONS_PER_REQUEST && !inFlight.has(transactionalId)) {
        inFlight.set(transactionalId, verification);
      } else {
        later.push(verification);
      }
    }
    destination.queued = later;
    destination.inFlight = inFlight;
    const isSent = channel.sendAddPartitions(coordinatorId, requestOf(inFlight.values()));
    if (!isSent) this.onReply(coordinatorId, null);
  }
}

function requestOf(verifications: Iterable<Verification>): AddPartitionsToTxnRequest {
  const request: AddPartitionsToTxnRequest = {
    transactions: [],
    v3AndBelowTransactionalId: '',
    v3AndBelowProducerId: 0,
    v3AndBelowProducerEpoch: 0,
    v3AndBelowTopics: [],
  };
  for (const { producer, topics, mode } of verifications) {
    request.transactions.push({
      verifyOnly: mode !== 'add',
      topics: topics.map(({ topic, partitions }) => ({ name: topic, partitions: [...partitions] })),
      ...producer,
    });
  }
  return request;
}

/** Returns the error that applies to all transactions of a request, or NONE if each has its own result. */
function errorForAllOf(response: AddPartitionsToTxnResponse | null): number {
  if (response === null) return ErrorCode.NETWORK_EXCEPTION;
  // Map CLUSTER_AUTHORIZATION_FAILED to INVALID_TXN_STATE: this broker lacks the permission, not the producer.
  const isDenied = response.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  return isDenied ? ErrorCode.INVALID_TXN_STATE : response.errorCode;
}

function replyOf(
  { topics }: Verification,
  errorForAll: number,
  result: TransactionResult | undefined,
): AddPartitionsReply {
  if (errorForAll !== ErrorCode.NONE || result === undefined) {
    const isAnswered = errorForAll !== ErrorCode.NONE;
    const errorCode = isAnswered ? (errorForAll as ErrorCode) : ErrorCode.UNKNOWN_SERVER_ERROR;
    return addPartitionsReply(topics, errorCode);
  }
  const reply: AddPartitionsReply = { errorCode: ErrorCode.NONE, topics: [] };
  let { errorCode } = reply;
  for (const { name, resultsByPartition } of result.topicResults) {
    const partitions = resultsByPartition.map(({ partitionIndex, partitionErrorCode }) => {
      // CONCURRENT_TRANSACTIONS applies to all partitions or none. Report it at the top level, so that the caller
      // retries.
      if (partitionErrorCode === ErrorCode.CONCURRENT_TRANSACTIONS) errorCode = partitionErrorCode;
      return { partitionIndex, errorCode: partitionErrorCode };
    });
    reply.topics.push({ name, partitions });
  }
  return { ...reply, errorCode };
}
