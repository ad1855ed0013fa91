/**
 * The queue of responses that are ready but not delivered. A handler or coordinator never calls the requester. It puts
 * the response here, and `deliver-responses.ts` passes it to the client, or to the part of this node that waits for it.
 * The queue is drained after each handler and in each round of a tick.
 */
import { RingQueue } from '../../base/collections/ring-queue.ts';

export type QueuedResponse = {
  readonly ticket: number;
  readonly kind: /** A response object of the API. */
    | 'response'
    /** A response that another node has encoded: the frame without its length prefix. */
    | 'frame'
    /** No response: the request has none (Produce with acks=0), or a request of this node timed out. */
    | 'none'
    /** This node cannot serve the request. The requester must retry; a client does so on a new connection. */
    | 'refused';
  /** The response object or frame. Null for the kinds `none` and `refused`. */
  readonly response: object | null;
};

/**
 * The ticket of a request whose response is discarded. Client tickets are positive, and internal tickets are negative.
 */
export const NO_TICKET = 0;

/** What Fetch and ShareFetch responses have in common. No other response references memory that the logs reuse. */
type WithRecords = {
  readonly responses?: readonly {
    readonly partitions?: readonly { readonly records?: unknown }[];
  }[];
};

/** Allocating a buffer is faster than searching more responses than these. */
const SEARCHED_COUNT_MAX = 32;

export class ResponseQueue {
  private readonly box: RingQueue<QueuedResponse>;

  constructor() {
    this.box = new RingQueue();
  }

  /**
   * Queues the response for a ticket. Call it once per ticket. The response is dropped if the connection has closed.
   */
  put(ticket: number, response: object): void {
    this.box.push({ ticket, kind: 'response', response });
  }

  putFrame(ticket: number, frame: Buffer): void {
    this.box.push({ ticket, kind: 'frame', response: frame });
  }

  putNone(ticket: number): void {
    this.box.push({ ticket, kind: 'none', response: null });
  }

  refuse(ticket: number): void {
    this.box.push({ ticket, kind: 'refused', response: null });
  }

  /** Returns whether the records of a queued response may reference `memory`. */
  holds(memory: ArrayBufferLike): boolean {
    const { box } = this;
    if (box.size > SEARCHED_COUNT_MAX) return true;
    for (let i = 0; i < box.size; i++) {
      const response = box.at(i)!.response as WithRecords | null;
      for (const { partitions = [] } of response?.responses ?? []) {
        if (partitions.some(({ records }) => references(records, memory))) return true;
      }
    }
    return false;
  }

  /** Removes and returns the oldest queued response. */
  take(): QueuedResponse | undefined {
    return this.box.shift();
  }
}

function references(records: unknown, memory: ArrayBufferLike): boolean {
  if (Array.isArray(records)) return records.some((chunk) => references(chunk, memory));
  return ArrayBuffer.isView(records) && records.buffer === memory;
}
