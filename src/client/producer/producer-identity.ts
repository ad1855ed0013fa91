/**
 * Producer ids and sequence numbers (KIP-98). A retried batch keeps its numbers, so the leader
 * recognizes it and writes it only once.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { InitProducerIdRequest } from '../../protocol/generated/init-producer-id.ts';
import {
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  PRODUCER_EPOCH_MAX,
} from '../../protocol/records/record-batch.ts';
import { initProducerId } from '../apis.ts';
import type { Client } from '../client.ts';
import type { Connection } from '../connection.ts';
import { checkResponse } from '../kafka-error.ts';

export type ProducerIdAndEpoch = { readonly producerId: number; readonly producerEpoch: number };

/** The producer id, epoch and base sequence number that the next batch of one partition gets. */
export type Sequence = { readonly producerId: number; producerEpoch: number; next: number };

export const NO_PRODUCER: ProducerIdAndEpoch = {
  producerId: NO_PRODUCER_ID,
  producerEpoch: NO_PRODUCER_EPOCH,
};

/**
 * The transaction timeout in an idempotent producer's InitProducerId. The broker ignores it without a transactional id.
 */
const UNUSED_TRANSACTION_TIMEOUT_MS = 30_000;

/** A producer id, with the sequence of every partition that it has written to. */
export class ProducerIdentity {
  readonly producer: ProducerIdAndEpoch;
  private readonly sequenceByPartition: Map<string, Sequence> = new Map();

  constructor({ producerId, producerEpoch }: ProducerIdAndEpoch) {
    this.producer = { producerId, producerEpoch };
  }

  sequenceOf(partitionName: string): Sequence {
    let sequence = this.sequenceByPartition.get(partitionName);
    if (sequence === undefined) {
      sequence = { ...this.producer, next: 0 };
      this.sequenceByPartition.set(partitionName, sequence);
    }
    return sequence;
  }
}

type Lease = { readonly identity: ProducerIdentity; readonly connection: Connection };

/**
 * A pool of idle producer ids for each connection. Short-lived producers reuse them, so that they do not each leave a
 * producer id in the brokers' state. An id is reused only on the same connection: after a reconnect, the address may
 * belong to a new cluster that gives the same id to another client.
 */
const idleByConnection: WeakMap<Connection, ProducerIdentity[]> = new WeakMap();

/** Provides the identity of a producer that is idempotent but not transactional. */
export class IdempotentIdentity {
  private readonly client: Client;
  private isEnabled: boolean;
  private lease: Lease | null = null;
  private acquiring: Promise<ProducerIdentity | null> | null = null;

  constructor(client: Client, isEnabled: boolean) {
    this.client = client;
    this.isEnabled = isEnabled;
  }

  /**
   * Returns the producer's identity, and obtains one if needed. Returns null if idempotence is off, the broker is too
   * old for it, or the principal may not use it.
   */
  async acquire(): Promise<ProducerIdentity | null> {
    if (!this.isEnabled) return null;
    if (this.lease !== null) return this.lease.identity;
    this.acquiring ??= this.takeLease().finally(() => {
      this.acquiring = null;
    });
    return this.acquiring;
  }

  /**
   * Returns the producer id to the idle pool, for other producers to reuse. Must not be called while a batch is
   * unacknowledged.
   */
  release(): void {
    if (this.lease === null) return;
    const { identity, connection } = this.lease;
    this.lease = null;
    const idle = idleByConnection.get(connection);
    if (idle === undefined) idleByConnection.set(connection, [identity]);
    else idle.push(identity);
  }

  /**
   * Restarts a partition's sequence at 0 in a new epoch (KIP-360). The leader then rejects any delayed batch of the old
   * epoch, and cannot mistake a new batch for a duplicate of a failed one. If `needsNewId` is true or the epoch is
   * exhausted, the producer id is dropped instead, and `acquire` obtains another.
   */
  restart(sequence: Sequence, needsNewId: boolean): void {
    if (!needsNewId && sequence.producerEpoch < PRODUCER_EPOCH_MAX) {
      sequence.producerEpoch++;
      sequence.next = 0;
    } else if (this.lease?.identity.producer.producerId === sequence.producerId) this.lease = null;
  }

  private async takeLease(): Promise<ProducerIdentity | null> {
    const connection = await this.client.connectionToAny();
    const identity = idleByConnection.get(connection)?.pop() ?? (await newIdentity(connection));
    // Without a producer id, continue without idempotence: the Produce response names a missing permission more
    // precisely.
    if (identity === null) this.isEnabled = false;
    else this.lease = { identity, connection };
    return identity;
  }
}

async function newIdentity(connection: Connection): Promise<ProducerIdentity | null> {
  if (!connection.supportsApi(initProducerId)) return null;
  const request = initProducerIdRequest(null, UNUSED_TRANSACTION_TIMEOUT_MS, NO_PRODUCER);
  const response = await connection.request(initProducerId, request);
  if (response.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return null;
  checkResponse('requesting a producer id', response.errorCode);
  return new ProducerIdentity(response);
}

export function initProducerIdRequest(
  transactionalId: string | null,
  transactionTimeoutMs: number,
  current: ProducerIdAndEpoch,
): InitProducerIdRequest {
  const twoPhaseCommit = { enable2Pc: false, keepPreparedTxn: false };
  return { transactionalId, transactionTimeoutMs, ...current, ...twoPhaseCommit };
}
