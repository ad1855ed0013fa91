/**
 * Sends this node's requests to the active controller (NodeToControllerChannelManager). A request for the controller in
 * this process waits for `takeLocal`; others go over the network. If the controller is unknown, has moved or is
 * unreachable, the request is retried until it times out. A request caused by a client is sent on that client's behalf.
 *
 * Invariant: each request ends in exactly one response to its ticket, unless its client has disconnected.
 */
import { ApiKey } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { CreateTopicsResponse } from '../../protocol/generated/create-topics.ts';
import {
  type EnvelopeRequest,
  type EnvelopeResponse,
  envelope,
} from '../../protocol/generated/envelope.ts';
import type { Connections } from '../connections/connections.ts';
import type { RequestContext } from '../connections/request-context.ts';
import type { NodeView } from '../node/node-view.ts';
import { NO_TICKET, type ResponseQueue } from '../node/response-queue.ts';
import type { NotePlace } from '../node/ticket-place.ts';
import type { PeerApi } from '../peers/peer-connection.ts';
import type { PeerOutcome, PeerSender } from '../peers/peers.ts';
import type { QuorumHost } from '../quorum/quorum-host.ts';
import { envelopeFor, unwrapEnvelopeResponse } from './client-envelope.ts';
import type { ControllerHost } from './controller-host.ts';

/** The controller's response. Null if the request timed out or cannot be served. */
export type ControllerReply = object | null;

export type ChannelRequest = {
  /** The ticket that receives the response: an internal ticket, or NO_TICKET. */
  readonly ticket: number;
  readonly api: PeerApi;
  readonly request: object;
  /** The client request that caused this one. Null if there is none, or if this request is already an Envelope. */
  readonly cause: RequestContext | null;
  /**
   * For a forwarded request, the client's ticket: the request is dropped when that client disconnects. Otherwise
   * NO_TICKET.
   */
  readonly client: number;
  readonly deadlineMs: number;
};

export type ControllerTag = {
  readonly kind: 'controller';
  readonly channelRequest: ChannelRequest;
};

/** The delay between attempts to find the controller (`retry.backoff.ms` in Kafka's channel manager). */
const RETRY_BACKOFF_MS = 50;
/**
 * Maps each API to the name of the controller connection (lane) that carries it. The controller handles one request per
 * connection at a time. Heartbeats and ISR changes must not wait behind forwarded client requests, so they have their
 * own connections, as in Apache Kafka.
 */
const LANES: ReadonlyMap<ApiKey, string> = new Map([
  [ApiKey.Envelope, 'forwarding'],
  [ApiKey.BrokerRegistration, 'heartbeat'],
  [ApiKey.BrokerHeartbeat, 'heartbeat'],
  [ApiKey.AlterPartition, 'alter-partition'],
  [ApiKey.AssignReplicasToDirs, 'directory-assignments'],
]);
const OTHER_LANE = 'controller';

export class ControllerChannel {
  private readonly node: NodeView;
  private readonly quorum: QuorumHost;
  private readonly controller: ControllerHost;
  private readonly peers: PeerSender<ControllerTag>;
  private readonly connections: Connections;
  private readonly responses: ResponseQueue;
  /** Every request in flight, with the location of the controller that it was sent to. */
  private readonly open: Map<ChannelRequest, 'unknown' | 'here' | 'remote'>;
  /** The requests for the controller in this process that `takeLocal` has not returned yet. */
  private readonly local: ChannelRequest[];
  /** The requests that wait for a retry, because no controller was known or it rejected them. */
  private waiting: ChannelRequest[];
  private retryAtMs: number;

  constructor(
    node: NodeView,
    quorum: QuorumHost,
    controller: ControllerHost,
    peers: PeerSender<ControllerTag>,
    connections: Connections,
    responses: ResponseQueue,
  ) {
    this.node = node;
    this.quorum = quorum;
    this.controller = controller;
    this.peers = peers;
    this.connections = connections;
    this.responses = responses;
    this.open = new Map();
    this.local = [];
    this.waiting = [];
    this.retryAtMs = Infinity;
  }

  send(ticket: number, api: PeerApi, request: object, timeoutMs: number): void {
    const deadlineMs = this.node.nowMs + timeoutMs;
    this.start({ ticket, api, request, cause: null, client: NO_TICKET, deadlineMs });
  }

  /** Sends a request with the ACLs and quotas of the client that caused it (DefaultAutoTopicCreationManager). */
  sendFor(
    cause: RequestContext,
    ticket: number,
    api: PeerApi,
    request: object,
    timeoutMs: number,
  ): void {
    const deadlineMs = this.node.nowMs + timeoutMs;
    this.start({ ticket, api, request, cause, client: NO_TICKET, deadlineMs });
  }

  /** Forwards a client's request unchanged. */
  forward(client: number, ticket: number, request: EnvelopeRequest, timeoutMs: number): void {
    const deadlineMs = this.node.nowMs + timeoutMs;
    this.start({ ticket, api: envelope, request, cause: null, client, deadlineMs });
  }

  /**
   * Removes and returns the next request for the controller in this process. The caller must pass the controller's
   * response to `onLocalReply`.
   */
  takeLocal(): ChannelRequest | undefined {
    return this.local.shift();
  }

  /**
   * Handles the response of the controller in this process. A null `response` means that the controller lost leadership
   * before its records were committed, so the request is retried.
   */
  onLocalReply(channelRequest: ChannelRequest, response: ControllerReply): void {
    if (response === null) this.retry(channelRequest);
    else this.onResponse(channelRequest, response);
  }

  /** Drops a request without responding to its ticket, as when a forwarded request was handled locally. */
  forget(channelRequest: ChannelRequest): void {
    this.open.delete(channelRequest);
  }

  /** Retries the waiting requests, because the controller in this process has become active. */
  onActivated(): void {
    const { waiting } = this;
    this.waiting = [];
    this.retryAtMs = Infinity;
    for (const channelRequest of waiting) this.start(channelRequest);
  }

  onOutcome({ channelRequest }: ControllerTag, outcome: PeerOutcome<unknown>): void {
    if (outcome.kind === 'replied') this.onReplied(channelRequest, outcome.response);
    else if (outcome.reason !== 'unsupportedVersion') this.retry(channelRequest);
    else this.end(channelRequest, null);
  }

  onDeadlines(nowMs: number): void {
    if (this.retryAtMs > nowMs) return;
    this.retryAtMs = Infinity;
    const { waiting } = this;
    this.waiting = [];
    for (const channelRequest of waiting) {
      if (this.isForgotten(channelRequest)) this.forget(channelRequest);
      else if (channelRequest.deadlineMs > nowMs) this.start(channelRequest);
      else this.end(channelRequest, null);
    }
  }

  nextDeadlineMs(): number {
    return this.retryAtMs;
  }

  notePlaces(note: NotePlace): void {
    for (const [{ ticket, deadlineMs }, controller] of this.open) {
      note(ticket, { kind: 'forwarder', controller, deadlineMs });
    }
  }

  private start(channelRequest: ChannelRequest): void {
    if (this.controller.isActive) {
      this.open.set(channelRequest, 'here');
      this.local.push(channelRequest);
      return;
    }
    const { node, quorum } = this;
    const address = quorum.findLeaderAddress();
    // Retry later if no quorum leader is known, or if this node is the leader but its controller is not active yet.
    if (quorum.leaderId === node.nodeId || address === null) {
      this.retry(channelRequest);
      return;
    }
    this.open.set(channelRequest, 'remote');
    const { cause, deadlineMs } = channelRequest;
    const timeoutMs = Math.max(
      1,
      Math.min(deadlineMs - node.nowMs, node.config.int('controller.socket.timeout.ms')),
    );
    const tag = { kind: 'controller', channelRequest } as const;
    const api = cause === null ? channelRequest.api : envelope;
    const request =
      cause === null
        ? channelRequest.request
        : envelopeFor(cause, channelRequest.api, channelRequest.request);
    const lane = LANES.get(api.key) ?? OTHER_LANE;
    const role = 'controller';
    this.peers.send({ address, role, lane, api, request, timeoutMs, tag }, node.nowMs);
  }

  private onReplied(channelRequest: ChannelRequest, response: object): void {
    const { api, cause } = channelRequest;
    if (cause === null || isNotController(response)) {
      this.onResponse(channelRequest, response);
      return;
    }
    const reply = unwrapEnvelopeResponse(response as EnvelopeResponse, api);
    if (reply === null) this.end(channelRequest, null);
    else this.onResponse(channelRequest, reply);
  }

  private onResponse(channelRequest: ChannelRequest, response: object): void {
    if (isNotController(response)) this.retry(channelRequest);
    else this.end(channelRequest, response);
  }

  private end(channelRequest: ChannelRequest, response: ControllerReply): void {
    this.open.delete(channelRequest);
    if (response === null) this.responses.putNone(channelRequest.ticket);
    else this.responses.put(channelRequest.ticket, response);
  }

  /**
   * Returns whether the client of a forwarded request has disconnected. Dropping such requests keeps retries from
   * accumulating.
   */
  private isForgotten({ client }: ChannelRequest): boolean {
    return client !== NO_TICKET && this.connections.findSlot(client) === undefined;
  }

  private retry(channelRequest: ChannelRequest): void {
    this.open.set(channelRequest, 'unknown');
    this.waiting.push(channelRequest);
    this.retryAtMs = Math.min(this.retryAtMs, this.node.nowMs + RETRY_BACKOFF_MS);
  }
}

/** Returns whether a response is NOT_CONTROLLER, at the top level or, for CreateTopics, per topic. */
function isNotController(response: object): boolean {
  const { errorCode, topics } = response as CreateTopicsResponse & { errorCode?: number };
  return (errorCode ?? topics[0]?.errorCode) === ErrorCode.NOT_CONTROLLER;
}
