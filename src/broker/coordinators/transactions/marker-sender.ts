/**
 * Sends the markers of this coordinator's transactions to the partition leaders, until each partition has its marker,
 * has rejected it permanently, or is deleted (TransactionMarkerChannelManager).
 *
 * Partitions that this broker leads go to the MarkerWriter. Each other broker has at most one request in flight, and
 * new markers are batched into the next one. After a timeout or a leadership error, the marker is retried with the
 * current leader. A duplicate marker is harmless.
 */

import { getOrMake } from '../../../base/collections/maps.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode, errorName, isRetriable } from '../../../protocol/error-codes.ts';
import type {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../../protocol/generated/write-txn-markers.ts';
import { decodeReceipts, type MarkerReceipt } from '../../core/transaction/marker-receipts.ts';
import { encodePrepareTimes } from '../../core/transaction/prepare-times.ts';
import type { MarkerOutcome, WriteMarkers } from '../../core/transaction/transaction-command.ts';
import type { MarkerWriter, StartedMarkers } from './marker-writer.ts';
import type { TransactionChannel } from './transaction-channel.ts';

const RETRY_MS = 100;
/** The time within which a deposed coordinator normally learns of its successor. */
const FENCING_CHECK_MS = 30_000;
/** The maximum number of markers in one WriteTxnMarkers request. It bounds the work for the receiving broker. */
const MARKERS_PER_REQUEST = 1000;

/**
 * The two leader epochs of a transaction coordinator's partition. `coordinatorEpoch` is the current one, which is
 * written into markers. `firstEpoch` is the one in which this broker became the coordinator. They differ if the epoch
 * has increased while this broker stayed the leader.
 */
export type CoordinatorEpochs = {
  readonly coordinatorEpoch: number;
  readonly firstEpoch: number;
};

/** The services of the broker that the sender uses. */
export interface MarkerPorts {
  readonly nodeId: number;
  readonly nowMs: number;
  readonly channel: TransactionChannel;
  /** Returns the partition's leader, -1 if it has none, or undefined if the partition does not exist. */
  findLeader(topic: string, partition: number): number | undefined;
  findTopicName(topicId: Uuid): string | undefined;
  /** Returns the coordinator's epochs, or undefined if this broker does not coordinate the transactional id. */
  findCoordinator(transactionalId: string): CoordinatorEpochs | undefined;
  markerDone(
    send: StartedMarkers,
    topic: string,
    partition: number,
    outcome: MarkerOutcome,
    receipt?: MarkerReceipt,
  ): void;
  retryMarker(send: StartedMarkers, topic: string, partition: number, atMs: number): void;
  /** Calls the sender's `checkFencing` at that time. */
  checkFencing(send: StartedMarkers, message: string, atMs: number): void;
  warn(message: string): void;
}

type PendingMarker = {
  readonly send: StartedMarkers;
  readonly topic: string;
  readonly partition: number;
};

type Destination = {
  readonly queued: PendingMarker[];
  /** The markers of the request in flight, or null if there is none. */
  inFlight: readonly PendingMarker[] | null;
};

export class MarkerSender {
  readonly writer: MarkerWriter;
  private readonly ports: MarkerPorts;
  private readonly destinations: Map<number, Destination>;

  constructor(ports: MarkerPorts, writer: MarkerWriter) {
    this.ports = ports;
    this.writer = writer;
    this.destinations = new Map();
  }

  start(send: WriteMarkers): void {
    const coordinator = this.ports.findCoordinator(send.transactionalId);
    if (coordinator === undefined) return;
    const started = { firstEpoch: coordinator.firstEpoch, ...send };
    for (const { topic, partitions } of send.topics) this.route(started, topic, partitions);
  }

  /** Sends the marker for one partition again. */
  retry(send: StartedMarkers, topic: string, partition: number): void {
    this.route(send, topic, [partition]);
  }

  /** Reports a fenced marker if no other coordinator has taken over, because its transaction then stays prepared. */
  checkFencing(send: StartedMarkers, message: string): void {
    if (this.epochFor(send) !== undefined)
      this.ports.warn(`${message}. The transaction stays prepared until its coordinator moves.`);
  }

  onOutcome(
    send: StartedMarkers,
    topic: string,
    partition: number,
    errorCode: number,
    receipt?: MarkerReceipt,
  ): void {
    if (this.epochFor(send) === undefined) return;
    switch (errorCode) {
      case ErrorCode.NONE:
        this.ports.markerDone(send, topic, partition, 'written', receipt);
        return;
      case ErrorCode.TRANSACTION_COORDINATOR_FENCED:
        // In an ordinary move, the new coordinator's marker can arrive before this broker learns of it.
        this.ports.checkFencing(
          send,
          rejection(send, topic, partition, errorCode),
          this.ports.nowMs + FENCING_CHECK_MS,
        );
        this.ports.markerDone(send, topic, partition, 'fenced');
        return;
      case ErrorCode.INVALID_PRODUCER_EPOCH:
        this.ports.warn(rejection(send, topic, partition, errorCode));
        // A partition with a higher producer epoch has ended this transaction, so the coordinator's log was rolled back. Unlike
        // Kafka's, the coordinator goes on, or the transaction would stay prepared forever. A deposed one cannot commit that.
        this.ports.markerDone(send, topic, partition, 'written');
        return;
      default:
        // UNKNOWN_SERVER_ERROR also stands for a lost response.
        if (!isRetriable(errorCode) && errorCode !== ErrorCode.UNKNOWN_SERVER_ERROR) {
          this.ports.warn(
            `cannot write the transaction marker of transactional id ${send.transactionalId} to ` +
              `${topic}-${partition}: ${errorName(errorCode)}; retrying`,
          );
        }
        this.ports.retryMarker(send, topic, partition, this.ports.nowMs + RETRY_MS);
    }
  }

  /**
   * Handles another broker's response. Null means that none arrived, so the markers may or may not have been written.
   */
  onReply(brokerId: number, response: WriteTxnMarkersResponse | null): void {
    const destination = this.destinations.get(brokerId);
    const inFlight = destination?.inFlight ?? null;
    if (destination === undefined || inFlight === null) return;
    destination.inFlight = null;
    const errors = errorsOf(response);
    const receipts = new Map<string, MarkerReceipt>();
    for (const it of decodeReceipts(response?.extension)) {
      const topic = this.ports.findTopicName(it.topicId);
      if (topic !== undefined) receipts.set(resultKey(it.producerId, topic, it.partitionIndex), it);
    }
    for (const { send, topic, partition } of inFlight) {
      const key = resultKey(send.producerId, topic, partition);
      const errorCode = errors.get(key) ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      this.onOutcome(send, topic, partition, errorCode, receipts.get(key));
    }
    this.flush(brokerId, destination);
  }

  /**
   * Returns the coordinator epoch to put in a transaction's markers. Returns undefined if the coordinator has moved or
   * reloaded since `send` began; the new coordinator sends the markers again.
   */
  private epochFor(send: StartedMarkers): number | undefined {
    const coordinator = this.ports.findCoordinator(send.transactionalId);
    return coordinator?.firstEpoch === send.firstEpoch ? coordinator.coordinatorEpoch : undefined;
  }

  private route(send: StartedMarkers, topic: string, partitions: readonly number[]): void {
    const { ports } = this;
    const coordinatorEpoch = this.epochFor(send);
    if (coordinatorEpoch === undefined) return;
    const here: number[] = [];
    const elsewhere = new Set<number>();
    for (const partition of partitions) {
      const leaderId = ports.findLeader(topic, partition);
      if (leaderId === undefined) {
        ports.markerDone(send, topic, partition, 'gone');
      } else if (leaderId === ports.nodeId) {
        here.push(partition);
      } else if (leaderId < 0) {
        ports.retryMarker(send, topic, partition, ports.nowMs + RETRY_MS);
      } else {
        this.destinationOf(leaderId).queued.push({ send, topic, partition });
        elsewhere.add(leaderId);
      }
    }
    if (here.length > 0) {
      const marker = { coordinatorEpoch, ...send };
      this.writer.write(topic, here, marker, { kind: 'transaction', send });
    }
    for (const brokerId of elsewhere) this.flush(brokerId, this.destinationOf(brokerId));
  }

  private destinationOf(brokerId: number): Destination {
    return getOrMake(this.destinations, brokerId, () => ({ queued: [], inFlight: null }));
  }

  private flush(brokerId: number, destination: Destination): void {
    const { channel } = this.ports;
    while (destination.inFlight === null && destination.queued.length > 0) {
      const orders = destination.queued.splice(0, MARKERS_PER_REQUEST);
      const request = this.requestOf(orders);
      // All of these transactions may have moved to other coordinators while their markers were queued.
      if (request.markers.length === 0) continue;
      destination.inFlight = orders;
      if (!channel.sendMarkers(brokerId, request)) this.onReply(brokerId, null);
    }
  }

  private requestOf(orders: readonly PendingMarker[]): WriteTxnMarkersRequest {
    const bySend = new Map<StartedMarkers, PendingMarker[]>();
    for (const order of orders) getOrMake(bySend, order.send, () => []).push(order);
    const request: WriteTxnMarkersRequest = { markers: [] };
    const times: (number | undefined)[] = [];
    for (const [send, ofSend] of bySend) {
      const coordinatorEpoch = this.epochFor(send);
      if (coordinatorEpoch === undefined) continue;
      times.push(send.preparedAtMs);
      request.markers.push({
        producerId: send.producerId,
        producerEpoch: send.producerEpoch,
        transactionResult: send.isCommit,
        topics: topicsOf(ofSend),
        coordinatorEpoch,
        transactionVersion: send.transactionVersion,
      });
    }
    if (times.some((it) => it !== undefined)) request.extension = encodePrepareTimes(times);
    return request;
  }
}

function rejection(
  send: StartedMarkers,
  topic: string,
  partition: number,
  errorCode: number,
): string {
  return (
    `${topic}-${partition} rejected the transaction marker of transactional id ` +
    `${send.transactionalId}: ${errorName(errorCode)}`
  );
}

function topicsOf(
  orders: readonly PendingMarker[],
): { name: string; partitionIndexes: number[] }[] {
  const indexesByTopic = new Map<string, number[]>();
  for (const { topic, partition } of orders)
    getOrMake(indexesByTopic, topic, () => []).push(partition);
  return [...indexesByTopic].map(([name, partitionIndexes]) => ({ name, partitionIndexes }));
}

function resultKey(producerId: number, topic: string, partition: number): string {
  return `${producerId} ${topic}:${partition}`;
}

/**
 * Indexes the error codes by producer and partition. Apache Kafka orders its response by producer, not like the
 * request.
 */
function errorsOf(response: WriteTxnMarkersResponse | null): ReadonlyMap<string, number> {
  const errors = new Map<string, number>();
  for (const { producerId, topics } of response?.markers ?? []) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        errors.set(resultKey(producerId, name, partitionIndex), errorCode);
      }
    }
  }
  return errors;
}
