/**
 * Sends this node's requests to other nodes. Each request names a lane, such as `heartbeat`, and there is one
 * connection per lane and address. A connection first negotiates versions (ApiVersions, like every Kafka client), then
 * authenticates if the listener requires it. Responses and failures are queued for the tick. A connection whose SASL
 * session is about to expire re-authenticates before its next request (KIP-368).
 *
 * Invariants: every request ends in exactly one outcome, a response or a failure, and the outcomes of one connection
 * are in request order. A timeout closes the connection, because a late response would be mistaken for that of the next
 * request (as in Kafka's NetworkClient).
 */

import { assert } from '../../base/assert.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { ConfigError } from '../../protocol/config/config-value.ts';
import { type ApiVersionsResponse, apiVersions } from '../../protocol/generated/api-versions.ts';
import {
  type SaslAuthenticateResponse,
  saslAuthenticate,
} from '../../protocol/generated/sasl-authenticate.ts';
import {
  type SaslHandshakeResponse,
  saslHandshake,
} from '../../protocol/generated/sasl-handshake.ts';
import { NODE_SOFTWARE } from '../../protocol/node-software.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import type {
  AuthenticationStep,
  SaslClientAuthenticator,
} from '../../protocol/sasl/sasl-client-authenticator.ts';
import type { Transport } from '../connections/transport.ts';
import type { PeerAuthenticator } from './peer-authenticator.ts';
import { PeerBackoff } from './peer-backoff.ts';
import type { PeerAddress } from './peer-connection.ts';
import {
  type AwaitedReply,
  type PeerApi,
  PeerConnection,
  type PeerReply,
  type PeerRequest,
} from './peer-connection.ts';

export type PeerFailure =
  /** The connection could not be opened, or closed before the response arrived. */
  | 'disconnected'
  | 'timedOut'
  /** The peer supports no version of the API that this node supports. */
  | 'unsupportedVersion';

export type PeerOutcome<Tag> =
  /** `frame` is the received buffer, of which the byte fields of `response` are slices. */
  | {
      readonly kind: 'replied';
      readonly tag: Tag;
      readonly response: object;
      readonly frame: Buffer;
    }
  | { readonly kind: 'failed'; readonly tag: Tag; readonly reason: PeerFailure };

/**
 * The interface through which one component of this node sends requests to other nodes. `Tag` is the data that
 * identifies the component's requests when their responses arrive.
 */
export interface PeerSender<Tag> {
  send(peerRequest: PeerRequest<Tag>, nowMs: number): void;
}

/**
 * The version of the ApiVersions request that opens a connection. A peer that does not support it responds in version
 * 0.
 */
const API_VERSIONS_VERSION = 3;
/** The timeout of each connection setup request (ApiVersions and SASL). */
const SETUP_TIMEOUT_MS = 10_000;
/**
 * The fraction of a SASL session's lifetime after which this node re-authenticates. The remainder allows for latency
 * and clock drift (SaslClientAuthenticator).
 */
const REAUTHENTICATION_FRACTION = 0.85;
/** The minimum interval between re-authentications that a server accepts. */
const SESSION_MS_MIN = 1000;

export class Peers<Tag> implements PeerSender<Tag> {
  private readonly transport: Transport;
  private readonly clientId: string;
  private readonly logins: PeerAuthenticator;
  private readonly backoff: PeerBackoff;
  private readonly byKey: Map<string, PeerConnection<Tag>>;
  /** The connections by id, except those that have failed and wait for their backoff to end. */
  private readonly byId: Map<number, PeerConnection<Tag>>;
  private readonly withOutgoing: Set<PeerConnection<Tag>>;
  private outcomes: PeerOutcome<Tag>[];
  /** A lower bound of all deadlines. It is recomputed only when reached, since most requests complete earlier. */
  private dueAtMs: number;
  /** The time of the latest `send` or `onDeadlines` call. */
  private nowMs: number;

  constructor(
    transport: Transport,
    clientId: string,
    logins: PeerAuthenticator,
    logger: BrokerLogger,
  ) {
    this.transport = transport;
    this.clientId = clientId;
    this.logins = logins;
    this.backoff = new PeerBackoff(logger);
    this.byKey = new Map();
    this.byId = new Map();
    this.withOutgoing = new Set();
    this.outcomes = [];
    this.dueAtMs = Infinity;
    this.nowMs = -Infinity;
  }

  send(peerRequest: PeerRequest<Tag>, nowMs: number): void {
    this.nowMs = nowMs;
    const { address, lane } = peerRequest;
    const key = `${lane} ${address.host}:${address.port}`;
    const connection = this.byKey.get(key) ?? this.open(key, peerRequest);
    const deadlineMs = nowMs + peerRequest.timeoutMs;
    this.noteDue(deadlineMs);
    if (nowMs >= connection.renewsAtMs) this.renew(connection);
    if (connection.isOpen) this.transmit(connection, peerRequest, deadlineMs);
    else connection.waiting.push({ peerRequest, deadlineMs });
  }

  /** Returns the responses and failures of requests to other nodes since the last call, in completion order. */
  takeOutcomes(): readonly PeerOutcome<Tag>[] {
    const { outcomes } = this;
    if (outcomes.length > 0) this.outcomes = [];
    return outcomes;
  }

  get hasOutcomes(): boolean {
    return this.outcomes.length > 0;
  }

  /** Passes the requests of this tick to the transport, with one send per connection. */
  sendQueued(): void {
    for (const connection of this.withOutgoing) {
      this.transport.send(connection.connectionId, connection.outgoing);
      connection.outgoing = [];
    }
    this.withOutgoing.clear();
  }

  onDeadlines(nowMs: number): void {
    this.nowMs = nowMs;
    if (this.logins.hasDone) this.resumeLogins();
    if (nowMs < this.dueAtMs) return;
    this.dueAtMs = Infinity;
    for (const connection of [...this.byKey.values()]) {
      if (connection.failsAtMs <= nowMs) this.end(connection, 'disconnected');
      else if (connection.oldestDeadlineMs() <= nowMs) this.end(connection, 'timedOut');
      else this.noteDue(connection.oldestDeadlineMs());
    }
  }

  /** Returns a time that is no later than the earliest request deadline. */
  nextDeadlineMs(): number {
    return this.logins.hasDone ? this.nowMs : this.dueAtMs;
  }

  onFrame(connectionId: number, frame: Buffer): void {
    const connection = this.byId.get(connectionId);
    if (connection === undefined) return;
    try {
      const reply = connection.takeReply(frame);
      const { tag, response } = reply;
      if (tag === null) this.onOwnReply(connection, reply);
      else this.outcomes.push({ kind: 'replied', tag, response, frame });
      if (connection.isRenewing) this.renewWhenIdle(connection);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.end(connection, 'disconnected');
    }
  }

  /** Describes the response that is expected next on a connection. Returns null if no request is in flight. */
  nextExpectedResponse(connectionId: number): AwaitedReply | null {
    const connection = this.byId.get(connectionId);
    const next = connection?.inFlight.peek();
    if (connection === undefined || next === undefined) return null;
    return { role: connection.role, apiKey: next.api.key, apiVersion: next.apiVersion };
  }

  /**
   * Handles a closed connection. `problem` describes a TLS trust failure; it is null for a disconnect or a failure to
   * connect.
   */
  onClosed(connectionId: number, problem: string | null): void {
    const connection = this.byId.get(connectionId);
    if (connection === undefined) return;
    if (problem === null) this.end(connection, 'disconnected');
    else this.refuse(connection, problem);
  }

  /**
   * Fails the connections that are still being set up to addresses that no broker has any more. Another program may have
   * taken such a port, and would hold their requests until the timeout.
   */
  leaveMovedBrokers(addresses: readonly PeerAddress[]): void {
    for (const connection of [...this.byKey.values()]) {
      if (connection.isOpen || connection.role !== 'broker') continue;
      const { host, port } = connection.address;
      if (!addresses.some((it) => it.host === host && it.port === port))
        this.end(connection, 'disconnected');
    }
  }

  /** Closes all connections and discards their outcomes. */
  closeAll(): void {
    for (const connection of [...this.byKey.values()]) this.end(connection, 'disconnected');
    this.outcomes = [];
  }

  private noteDue(deadlineMs: number): void {
    if (deadlineMs < this.dueAtMs) this.dueAtMs = deadlineMs;
  }

  private open(key: string, peerRequest: PeerRequest<Tag>): PeerConnection<Tag> {
    const { address, role } = peerRequest;
    const connectionId = this.transport.connect(address.host, address.port, role);
    assert(connectionId < 0, 'an outbound connection id must be negative');
    const connection = new PeerConnection<Tag>(key, connectionId, peerRequest, this.clientId);
    this.byKey.set(key, connection);
    this.byId.set(connectionId, connection);
    this.enqueueOwn(connection, apiVersions, API_VERSIONS_VERSION, NODE_SOFTWARE);
    return connection;
  }

  private transmit(
    connection: PeerConnection<Tag>,
    peerRequest: PeerRequest<Tag>,
    deadlineMs: number,
  ): void {
    const { api, request, tag, minVersion = 0 } = peerRequest;
    const apiVersion = connection.commonVersion(api);
    if (apiVersion === undefined || apiVersion < minVersion) {
      this.outcomes.push({ kind: 'failed', tag, reason: 'unsupportedVersion' });
      return;
    }
    connection.enqueue(api, apiVersion, request, tag, deadlineMs);
    this.withOutgoing.add(connection);
  }

  private enqueueOwn(
    connection: PeerConnection<Tag>,
    api: PeerApi,
    apiVersion: number,
    request: object,
  ): void {
    const deadlineMs = this.nowMs + SETUP_TIMEOUT_MS;
    this.noteDue(deadlineMs);
    connection.enqueue(api, apiVersion, request, null, deadlineMs);
    this.withOutgoing.add(connection);
  }

  // --- connection setup ---

  private onOwnReply(connection: PeerConnection<Tag>, { apiKey, response }: PeerReply<Tag>): void {
    if (apiKey === ApiKey.ApiVersions) {
      const { apiKeys } = response as ApiVersionsResponse;
      connection.peerVersions = new Map(apiKeys.map((range) => [range.apiKey, range]));
      this.logIn(connection);
      return;
    }
    const login = connection.login!;
    const step =
      apiKey === ApiKey.SaslHandshake
        ? login.onHandshake(response as SaslHandshakeResponse)
        : login.onAuthenticate(response as SaslAuthenticateResponse);
    this.follow(connection, step);
  }

  private logIn(connection: PeerConnection<Tag>): void {
    let login: SaslClientAuthenticator | null;
    try {
      login = this.logins.newLogin(connection.role, connection.address.host);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      this.refuse(connection, error.message);
      return;
    }
    connection.login = login;
    if (login === null) this.onOpen(connection);
    else this.askForLogin(connection, saslHandshake, login.handshake);
  }

  private askForLogin(connection: PeerConnection<Tag>, api: PeerApi, request: object): void {
    const apiVersion = connection.commonVersion(api);
    if (apiVersion !== undefined) this.enqueueOwn(connection, api, apiVersion, request);
    else this.refuse(connection, 'the node supports no compatible version of the SASL APIs');
  }

  private follow(connection: PeerConnection<Tag>, step: AuthenticationStep): void {
    switch (step.kind) {
      case 'authenticate':
        this.askForLogin(connection, saslAuthenticate, step.request);
        return;
      case 'work':
        this.logins.start(connection.connectionId, step.work);
        return;
      case 'completed':
        connection.login = null;
        connection.renewsAtMs =
          this.nowMs + Math.max(SESSION_MS_MIN, step.sessionMs * REAUTHENTICATION_FRACTION);
        this.onOpen(connection);
        return;
      case 'failed':
        this.refuse(connection, step.reason);
    }
  }

  /** Resumes the authentications whose background work has finished. Results for closed connections are dropped. */
  private resumeLogins(): void {
    for (const { workId, outcome } of this.logins.takeDone()) {
      const connection = this.byId.get(workId);
      if (connection?.login) this.follow(connection, connection.login.onOutcome(outcome));
    }
  }

  private onOpen(connection: PeerConnection<Tag>): void {
    connection.isOpen = true;
    this.backoff.forget(connection.address);
    for (let it = connection.waiting.shift(); it !== undefined; it = connection.waiting.shift()) {
      this.transmit(connection, it.peerRequest, it.deadlineMs);
    }
  }

  private renew(connection: PeerConnection<Tag>): void {
    connection.renewsAtMs = Infinity;
    connection.isOpen = false;
    connection.isRenewing = true;
    this.renewWhenIdle(connection);
  }

  /** Starts re-authentication once no request is in flight. */
  private renewWhenIdle(connection: PeerConnection<Tag>): void {
    if (connection.inFlight.size > 0) return;
    connection.isRenewing = false;
    this.logIn(connection);
  }

  /**
   * Closes a connection after a TLS or SASL failure. Its requests fail only after the backoff, which prevents tight
   * retry loops.
   */
  private refuse(connection: PeerConnection<Tag>, reason: string): void {
    const { address, role, connectionId } = connection;
    this.byId.delete(connectionId);
    this.withOutgoing.delete(connection);
    this.transport.close(connectionId);
    connection.isOpen = false;
    const listener = this.logins.listenerNameOf(role);
    connection.failsAtMs = this.backoff.note(address, listener, reason, this.nowMs);
    this.noteDue(connection.failsAtMs);
  }

  private end(connection: PeerConnection<Tag>, reason: PeerFailure): void {
    this.byKey.delete(connection.key);
    this.withOutgoing.delete(connection);
    if (this.byId.delete(connection.connectionId)) this.transport.close(connection.connectionId);
    for (const tag of connection.takeTags()) this.outcomes.push({ kind: 'failed', tag, reason });
  }
}
