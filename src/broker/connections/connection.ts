/** One inbound connection: the client's identity, its queued requests, and the responses that it waits for. */

import { RingQueue } from '../../base/collections/ring-queue.ts';
import { hostAddress } from '../../base/text/java-address.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import type { Chunk } from '../../protocol/file-range.ts';
import type { SaslSession } from '../core/authentication/sasl-session.ts';
import { ANONYMOUS_PRINCIPAL, type Requester } from './request-context.ts';
import type { ConnectionInfo } from './transport.ts';

/** The header of a request that another node has forwarded. */
export type InnerRequest = {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
};

/** A position in a connection's ordered queue of responses, reserved when the request is read. */
export type ReplySlot = {
  readonly ticket: number;
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly connectionId: number;
  /** Whether the request arrived on a controller listener. */
  readonly isController: boolean;
  /** The principal that quotas are charged to. For a request in an Envelope, it is the original client's. */
  principal: string;
  clientId: string;
  readonly sizeBytes: number;
  readonly takenAtMs: number;
  /** The request inside an Envelope, whose response is wrapped in the Envelope response. Null for other requests. */
  inner: InnerRequest | null;
  /** The encoded response. Null until it is ready; empty if there is none to send (Produce with acks=0). */
  chunks: readonly Chunk[] | null;
};

export class Connection {
  /** Observers identify a connection by this object, so a handover passes it on to the next broker instance. */
  requester: Requester;
  /** The SASL state of the connection. Null if the listener does not use SASL. */
  readonly session: SaslSession | null;
  readonly frames: RingQueue<Buffer> = new RingQueue();
  readonly slots: RingQueue<ReplySlot> = new RingQueue();
  framesSizeBytes = 0;
  /** The size of the responses that are ready but unsent, because an earlier response is still pending. */
  repliesSizeBytes = 0;
  /** The number of requests in flight, and how many of them are Produce requests. */
  unansweredCount = 0;
  unansweredProduceCount = 0;
  /** The total size of the Produce requests in flight. */
  unansweredProduceBytes = 0;
  /**
   * The ticket of a pending Produce request that must complete before any later request is handled, although Produce
   * requests normally overlap. 0 if there is none.
   */
  blockingTicket = 0;
  /**
   * The time until which the connection is throttled and its requests are not read, or 0 if it is not throttled
   * (`quota-host.ts` resets it). It is Infinity while the connection waits to be admitted or rejected
   * (`connection-admission.ts`), and after fault injection has silenced it.
   */
  throttledUntilMs = 0;
  /** Set by fault injection: the connection stays open, but no request is read and no response is sent. */
  isSilent = false;
  /** Set by fault injection: no request is handled until an event, such as an eviction, has happened. */
  isHeld = false;
  isPaused = false;
  isClosing = false;
  /**
   * The ticket of the last request whose response bytes may be sent. It is set when that request's response is missing
   * or truncated, and later responses are then discarded. Infinity if all responses may be sent.
   */
  lastSentTicket: number = Infinity;
  /**
   * Whether the client has sent a Metadata request. `isBootstrapped` is true once it has sent a request outside
   * `BOOTSTRAP_APIS`.
   */
  knowsBrokers = false;
  isBootstrapped = false;
  /**
   * Whether the client has closed the connection. Requests that it sent earlier are still handled, without responses.
   */
  isGone = false;
  /** Whether the broker closed the connection, or made the client give it up. That says nothing about the client's health. */
  isClosedByBroker = false;
  /** The tickets of the requests that were in flight when the connection closed. */
  readonly abandonedTickets: number[] = [];
  readonly openedAtMs: number;
  lastActiveAtMs: number;
  /** When a reply was last handed to the transport. */
  sentAtMs: number = -Infinity;

  constructor(
    info: ConnectionInfo,
    isController: boolean,
    session: SaslSession | null,
    nowMs: number,
  ) {
    this.session = session;
    this.requester = {
      connectionId: info.connectionId,
      listenerName: info.listenerName,
      localAddress: info.localAddress,
      localPort: info.localPort,
      remoteAddress: info.remoteAddress,
      remotePort: info.remotePort,
      certificateSubject: info.certificateSubject,
      isController,
      principal: ANONYMOUS_PRINCIPAL,
      isByToken: false,
      host: hostAddress(info.remoteAddress),
      isOwnNode: false,
      clientId: '',
      clientSoftwareName: '',
      clientSoftwareVersion: '',
    };
    this.openedAtMs = nowMs;
    this.lastActiveAtMs = nowMs;
  }
}

/** The APIs that a client uses to bootstrap, before it knows which broker to talk to. */
const BOOTSTRAP_APIS: ReadonlySet<number> = new Set([
  ApiKey.ApiVersions,
  ApiKey.SaslHandshake,
  ApiKey.SaslAuthenticate,
  ApiKey.Metadata,
  ApiKey.FindCoordinator,
  ApiKey.GetTelemetrySubscriptions,
]);

/** Tracks the client's bootstrap progress. Called for each request until `isBootstrapped` is true. */
export function trackBootstrap(connection: Connection, apiKey: number): void {
  if (apiKey === ApiKey.Metadata) connection.knowsBrokers = true;
  else if (!BOOTSTRAP_APIS.has(apiKey)) connection.isBootstrapped = true;
}

/**
 * The size of a connection's unacknowledged Produce requests above which the next one waits. It keeps a producer from
 * running so far ahead of the followers that they have to fetch from disk instead of the tail cache.
 */
const OVERLAPPING_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Returns whether request ordering allows the connection's next request to be handled now.
 *
 * Apache Kafka handles one request per connection at a time, and pipelining clients rely on each request seeing the
 * effects of the previous one. Only consecutive Produce requests may overlap: they are appended in order anyway, and
 * waiting for each response would cost one tick per request.
 */
export function isNextRequestAllowed(connection: Connection): boolean {
  const { unansweredCount, unansweredProduceCount } = connection;
  if (unansweredCount === 0) return true;
  if (connection.blockingTicket !== 0) return false;
  if (unansweredCount > unansweredProduceCount) return false;
  return connection.unansweredProduceBytes < OVERLAPPING_BYTES_MAX && isProduceNext(connection);
}

export function isProduce(frame: Buffer): boolean {
  return frame.length >= 2 && frame.readInt16BE(0) === ApiKey.Produce;
}

export function isFetchNext(connection: Connection): boolean {
  const frame = connection.frames.peek();
  return frame !== undefined && frame.length >= 2 && frame.readInt16BE(0) === ApiKey.Fetch;
}

export function isProduceNext(connection: Connection): boolean {
  const frame = connection.frames.peek();
  return frame !== undefined && isProduce(frame);
}

/** The APIs whose responses contain secrets, with which an attacker could authenticate or guess passwords offline. */
const SENSITIVE_RESPONSE_APIS: ReadonlySet<number> = new Set([
  ApiKey.SaslAuthenticate,
  ApiKey.CreateDelegationToken,
  ApiKey.DescribeDelegationToken,
  ApiKey.FetchSnapshot,
]);

/**
 * Returns whether a response contains secrets. Fetches of the metadata log count, as it holds SCRAM credentials.
 * `hidesRecords` decides for the other responses with records.
 */
export function isSensitiveResponse(
  { apiKey, inner, isController }: ReplySlot,
  hidesRecords?: () => boolean,
): boolean {
  if (apiKey === ApiKey.Fetch || apiKey === ApiKey.ShareFetch)
    return isController || hidesRecords?.() === true;
  return SENSITIVE_RESPONSE_APIS.has(inner === null ? apiKey : inner.apiKey);
}
