/**
 * Before a producer's first transactional records are appended to a partition, its coordinator must know that the
 * partition is part of the transaction. Otherwise no marker would ever end the transaction there (KIP-890). With
 * transaction version 2 the broker adds the partition; for older producers it only verifies that they have added it.
 *
 * A partition in which the transaction is already open needs no verification.
 * Source: AddPartitionsToTxnManager, ReplicaManager.handleProduceAppend.
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { AddPartitionsReply } from '../../core/transaction/transaction-command.ts';
import type { TransactionTopic } from '../../core/transaction/transaction-hard.ts';
import type { ProducerVerification } from '../../log/producers/producer-verification.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import type { TransactionChannel } from './transaction-channel.ts';
import {
  type TransactionalProducer,
  type Verification,
  type VerificationMode,
  VerificationSender,
} from './verification-sender.ts';

/** Error codes by `topic:partition`. A partition that may be written to has no entry. */
export type VerificationErrors = ReadonlyMap<string, ErrorCode>;

/** The verification state of each partition that is being verified, by `topic:partition`. */
export type Verifications = ReadonlyMap<string, ProducerVerification>;

export function verificationKey(topic: string, partition: number): string {
  return `${topic}:${partition}`;
}

/** The services of this broker's transaction coordinator that the verifier uses. */
export interface VerifierPorts {
  readonly channel: TransactionChannel;
  /** Returns the id of the broker that coordinates the transactional id, or -1 if there is none. */
  findCoordinatorId(transactionalId: string): number;
  /** Submits the verification to a local shard. `onVerified` follows. */
  submitLocally(verification: Verification): void;
  /** Schedules a call of `sendToCoordinator` at `atMs`, or at shutdown. */
  scheduleRetry(verification: Verification, atMs: number): void;
}

export class TransactionVerifier {
  private readonly node: NodeView;
  private readonly responses: ResponseQueue;
  private readonly ports: VerifierPorts;
  /** Sends verifications to coordinators on other brokers. */
  readonly sender: VerificationSender;

  constructor(node: NodeView, responses: ResponseQueue, ports: VerifierPorts) {
    this.node = node;
    this.responses = responses;
    this.ports = ports;
    this.sender = new VerificationSender({
      channel: ports.channel,
      onVerified: (verification, reply) => this.onVerified(verification, reply),
    });
  }

  /**
   * Asks the transaction coordinator to verify that the partitions are part of the producer's transaction or, in mode
   * `add`, to add them. The ticket gets a `VerificationErrors`.
   */
  verify(
    producer: TransactionalProducer,
    topics: readonly TransactionTopic[],
    mode: VerificationMode,
    ticket: number,
  ): void {
    const { nowMs, config } = this.node;
    const retryEndMs = nowMs + config.int('add.partitions.to.txn.retry.backoff.max.ms');
    this.sendToCoordinator({ producer, topics, mode, retryEndMs, ticket });
  }

  sendToCoordinator(verification: Verification): void {
    const coordinatorId = this.ports.findCoordinatorId(verification.producer.transactionalId);
    if (coordinatorId === this.node.nodeId) this.ports.submitLocally(verification);
    else this.sender.enqueue(coordinatorId, verification);
  }

  onVerified(verification: Verification, reply: AddPartitionsReply): void {
    const { nowMs, config, isStopping } = this.node;
    const { mode, retryEndMs, ticket } = verification;
    // Retry CONCURRENT_TRANSACTIONS here instead of returning it to the producer: its previous transaction is still
    // completing, which takes only a moment.
    const isRetried =
      mode === 'add' &&
      reply.errorCode === ErrorCode.CONCURRENT_TRANSACTIONS &&
      nowMs < retryEndMs &&
      !isStopping;
    if (isRetried) {
      const backoffMs = config.int('add.partitions.to.txn.retry.backoff.ms');
      this.ports.scheduleRetry(verification, nowMs + backoffMs);
    } else {
      this.responses.put(ticket, errorsOf(reply, mode));
    }
  }

  notePlaces(note: NotePlace): void {
    this.sender.notePlaces(note);
  }
}

function errorsOf(reply: AddPartitionsReply, mode: VerificationMode): VerificationErrors {
  const errors = new Map<string, ErrorCode>();
  for (const { name, partitions } of reply.topics) {
    for (const { partitionIndex, errorCode } of partitions) {
      if (errorCode === ErrorCode.NONE) continue;
      errors.set(verificationKey(name, partitionIndex), clientError(errorCode, mode));
    }
  }
  return errors;
}

function clientError(errorCode: number, mode: VerificationMode): ErrorCode {
  if (errorCode === ErrorCode.PRODUCER_FENCED) return ErrorCode.INVALID_PRODUCER_EPOCH;
  if (errorCode === ErrorCode.TRANSACTION_ABORTABLE && mode === 'verifyForOld') {
    return ErrorCode.INVALID_TXN_STATE;
  }
  return errorCode as ErrorCode;
}
