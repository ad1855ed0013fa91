/**
 * The port for fault injection and request inspection in tests. It sees each request before the handler does, and each
 * response before it is encoded. A broker without this port skips these calls.
 */
import type { Api } from '../../protocol/api.ts';
import type { ReplySlot } from '../connections/connection.ts';
import type { RequestContext, Requester } from '../connections/request-context.ts';
import type { FetchWaitPort } from '../coordinators/groups/early-fetches.ts';
import type { AuditPort } from '../node/audit-port.ts';
import type { NodeView } from '../node/node-view.ts';
import type { QueuedResponse } from '../node/response-queue.ts';

/** A response after fault injection, and how it is delivered. */
export type ResponseDelivery = {
  /**
   * The original response or a replacement of any kind. `none` drops the response, and `refused` closes the connection.
   */
  readonly answer: QueuedResponse;
  /**
   * How much of the response reaches the client. `half` sends half of the bytes and closes the connection. `never`
   * sends nothing and leaves the connection open.
   */
  readonly arrives: 'whole' | 'half' | 'never';
};

export type TakenRequest = {
  readonly node: NodeView;
  readonly api: Api<object, object>;
  readonly context: RequestContext;
  readonly request: object;
  /** The raw request. The broker may reuse its memory after the call, including the byte fields of `request`. */
  readonly frame: Buffer;
  /** Whether the request will be forwarded to the active controller on another node. */
  readonly isForwarded: boolean;
  /** Whether this is a Fetch that continues the connection's previous one, which got an early response (`EarlyFetches`). */
  readonly isRepeat: boolean;
};

/** The next request of a connection, which has not been decoded. */
export type WaitingRequest = Pick<TakenRequest, 'node' | 'api' | 'frame'> & {
  readonly requester: Requester;
  /** Returns `TakenRequest.isRepeat` for the decoded request. */
  readonly isRepeat: (request: object) => boolean;
};

export interface FaultPort extends FetchWaitPort {
  /** Present if an audit watches the requests. */
  readonly audit?: AuditPort | undefined;
  /**
   * Returns whether a request must wait, together with all later ones of its connection, for the intervention
   * `releaseRequests`. The port is then asked again. After false, the broker takes the request at once.
   */
  holds(waiting: WaitingRequest): boolean;
  /**
   * Inspects a request before its handler runs, and returns the request to handle, usually the original. Null skips the
   * handler: `onAnswer` then receives an answer of kind `none`, and replaces it with the response for the client.
   */
  onRequest(taken: TakenRequest): object | null;
  /**
   * Applies fault injection to a response. Returns what to deliver now, or null to delay the response until `takeDue`
   * returns it.
   */
  onAnswer(slot: ReplySlot, answer: QueuedResponse, nowMs: number): ResponseDelivery | null;
  /** Removes and returns the responses that `onAnswer` delayed and that are now due. */
  takeDue(nowMs: number): readonly ResponseDelivery[];
  /** Drops the state of a request whose connection has closed. */
  forget(ticket: number): void;
  nextDeadlineMs(): number;
}
