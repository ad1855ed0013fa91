/**
 * Allocates producer ids from this broker's current block, and parks InitProducerId requests while the next block is
 * pending (ProducerIdManager). The next block is requested when 90 % of the current one is used, so that requests
 * rarely wait.
 */
import { RingQueue } from '../../../base/collections/ring-queue.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { allocateProducerIds } from '../../../protocol/generated/allocate-producer-ids.ts';
import type { InitProducerIdResponse } from '../../../protocol/generated/init-producer-id.ts';
import type { ControllerChannel } from '../../controller/controller-channel.ts';
import {
  PRODUCER_ID_BLOCK_SIZE,
  type ProducerIdBlockReply,
} from '../../core/controller/producer-ids.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import type { NodeView } from '../../node/node-view.ts';
import { NO_TICKET, type ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';

/** Routes the controller's response to `onBlock`. */
export type ProducerIdFollowUp = { readonly kind: 'producerIdBlock' };

/**
 * The timeout of an AllocateProducerIds request. It is short, so that without a controller waiting clients get an error
 * before their own `request.timeout.ms` expires.
 */
const TIMEOUT_MS = 5_000;
const PREFETCH_REMAINING = PRODUCER_ID_BLOCK_SIZE / 10;

export class ProducerIdBlocks {
  private readonly node: NodeView;
  private readonly channel: ControllerChannel;
  private readonly tickets: TicketOpener<ProducerIdFollowUp>;
  private readonly responses: ResponseQueue;
  private nextId = 0;
  private endId = 0;
  /** The range of the next block, if it has already been fetched. */
  private followingStart = 0;
  private followingEnd = 0;
  private isRequested = false;
  private readonly waiting: RingQueue<number> = new RingQueue();

  constructor(
    node: NodeView,
    channel: ControllerChannel,
    tickets: TicketOpener<ProducerIdFollowUp>,
    responses: ResponseQueue,
  ) {
    this.node = node;
    this.channel = channel;
    this.tickets = tickets;
    this.responses = responses;
  }

  /** Responds to the ticket with a new producer id, immediately or when the next block arrives. */
  respondWithNewId(ticket: number): void {
    if (this.nextId === this.endId) this.startFollowing();
    if (this.nextId === this.endId) this.waiting.push(ticket);
    else this.responses.put(ticket, newProducer(this.nextId++));
    if (this.endId - this.nextId <= PREFETCH_REMAINING) this.request();
  }

  notePlaces(note: NotePlace): void {
    for (let i = 0; i < this.waiting.size; i++) {
      note(this.waiting.at(i)!, { kind: 'producerIds' });
    }
  }

  /** Handles the AllocateProducerIds response. `reply` is null if no controller responded in time. */
  onBlock(reply: ProducerIdBlockReply | null): void {
    this.isRequested = false;
    if (reply === null || reply.errorCode !== ErrorCode.NONE) {
      // Fail the waiting requests with a retriable error: this broker may be registered by the time the clients retry.
      const errorCode = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
      for (let ticket = this.waiting.shift(); ticket !== undefined; ticket = this.waiting.shift()) {
        this.responses.put(ticket, producerIdErrorResponse(errorCode));
      }
      return;
    }
    this.followingStart = reply.producerIdStart;
    this.followingEnd = reply.producerIdStart + reply.producerIdLen;
    // The loop is bounded by the current count, because a request that finds the block exhausted is queued again.
    for (let count = this.waiting.size; count > 0; count--) {
      this.respondWithNewId(this.waiting.shift()!);
    }
  }

  private startFollowing(): void {
    this.nextId = this.followingStart;
    this.endId = this.followingEnd;
    this.followingStart = this.followingEnd;
  }

  private request(): void {
    if (this.isRequested || this.followingStart < this.followingEnd) return;
    this.isRequested = true;
    const { nodeId: brokerId, image } = this.node;
    const brokerEpoch = image.brokers.get(brokerId)?.brokerEpoch ?? -1;
    const ticket = this.tickets.open(NO_TICKET, { kind: 'producerIdBlock' });
    const request = { brokerId, brokerEpoch };
    this.channel.send(ticket, allocateProducerIds, request, TIMEOUT_MS);
  }
}

function newProducer(producerId: number): InitProducerIdResponse {
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    producerId,
    producerEpoch: 0,
    ongoingTxnProducerId: -1,
    ongoingTxnProducerEpoch: -1,
  };
}

export function producerIdErrorResponse(errorCode: number): InitProducerIdResponse {
  return { ...newProducer(-1), errorCode, producerEpoch: -1 };
}
