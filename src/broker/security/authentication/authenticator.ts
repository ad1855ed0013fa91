/**
 * Authenticates clients on this node's SASL listeners, using the listener configs and the committed metadata. After a
 * failed authentication, the response and the close of the connection are delayed to slow down password guessing
 * (`connection.failed.authentication.delay.ms`).
 */
import type { RateLimitedWarnings } from '../../../base/rate-limited-warnings.ts';
import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { Listener, SecurityProtocolName } from '../../../protocol/config/endpoints.ts';
import { GSSAPI, OAUTHBEARER } from '../../../protocol/sasl/login-modules.ts';
import type { SaslOutcome, SaslWork } from '../../../protocol/sasl/sasl-work.ts';
import type { ScramCredentialImage } from '../../../protocol/sasl/scram-mechanism.ts';
import {
  findScramMechanism,
  SCRAM_NONCE_BYTES,
  type ScramMechanism,
} from '../../../protocol/sasl/scram-mechanism.ts';
import type { Connection } from '../../connections/connection.ts';
import type { Connections } from '../../connections/connections.ts';
import { ANONYMOUS_PRINCIPAL } from '../../connections/request-context.ts';
import type { Transport } from '../../connections/transport.ts';
import type { BearerRules } from '../../core/authentication/bearer-config.ts';
import { GssapiExchange } from '../../core/authentication/gssapi-exchange.ts';
import {
  OAuthBearerExchange,
  type ValidateToken,
} from '../../core/authentication/oauthbearer-exchange.ts';
import { PlainExchange } from '../../core/authentication/plain-exchange.ts';
import {
  type PrincipalMapper,
  readPrincipalMapper,
} from '../../core/authentication/principal-mapper.ts';
import { readSaslConfig, type SaslConfig } from '../../core/authentication/sasl-config.ts';
import type { SaslExchange } from '../../core/authentication/sasl-exchange.ts';
import {
  type SaslRules,
  SaslSession,
  type SaslSessionState,
  type SaslTokenResult,
} from '../../core/authentication/sasl-session.ts';
import { type FindScramAccount, ScramExchange } from '../../core/authentication/scram-exchange.ts';
import { validateUnsecuredToken } from '../../core/authentication/unsecured-token.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { ResponseQueue } from '../../node/response-queue.ts';
import { DelegationTokenCredentials } from './delegation-token-credentials.ts';
import type { SaslWorker } from './sasl-worker.ts';
import { type ScramUsers, scramCredentialsForPlainUsers } from './scram-for-plain-users.ts';
import type { Secrets } from './secrets.ts';

/** A failed authentication whose response is delayed. If `response` is null, the connection closes without one. */
type FailedAuthentication = { readonly ticket: number; readonly response: object | null };

/**
 * Identifies the pending response to a SASL message from a client. If `isRaw`, the message and its response have no
 * Kafka header (SaslHandshake version 0).
 */
type TokenTicket = { readonly ticket: number; readonly isRaw: boolean };

/** Looks up a SCRAM credential by ScramMechanism.type and user name (`quorum/scram-credentials.ts`). */
export interface CredentialFinder {
  find(mechanism: number, name: string): ScramCredentialImage | undefined;
}

type PendingWork = {
  readonly connectionId: number;
  readonly asked: TokenTicket;
  readonly work: SaslWork;
};

/** How a listener determines the principals of its clients. Both parts are null if the clients are anonymous. */
type ListenerAuthentication = {
  readonly protocol: SecurityProtocolName;
  /** The settings from which the parts were made, as text. */
  readonly settings: string;
  readonly rules: SaslRules | null;
  readonly mapper: PrincipalMapper | null;
};

const UNSECURED_WARNING =
  'OAUTHBEARER accepts unsigned tokens, so a client can claim any principal. Use this only for testing';
const DECOY_KEY_BYTES = 32;
const NO_SCRAM_USERS: ScramUsers = new Map();

export class Authenticator {
  private readonly node: NodeView;
  private readonly connections: Connections;
  private readonly transport: Transport;
  private readonly responses: ResponseQueue;
  private readonly warnings: RateLimitedWarnings;
  private readonly secrets: Secrets;
  private readonly worker: SaslWorker;
  private readonly credentials: CredentialFinder;
  private readonly tokenLogins: DelegationTokenCredentials;
  private readonly workById: Map<number, PendingWork>;
  private lastWorkId: number;
  private byListener: ReadonlyMap<string, ListenerAuthentication>;
  private readonly decoyKey: Buffer;
  private readonly failureDelayMs: number;
  /** The failed authentications, in deadline order: all have the same delay. */
  private readonly failed: { readonly dueMs: number; readonly login: FailedAuthentication }[];

  /** Throws a `ConfigError` if a listener's security config is invalid. */
  constructor(
    node: NodeView,
    connections: Connections,
    transport: Transport,
    responses: ResponseQueue,
    warnings: RateLimitedWarnings,
    secrets: Secrets,
    worker: SaslWorker,
    credentials: CredentialFinder,
  ) {
    const { config } = node;
    this.node = node;
    this.connections = connections;
    this.transport = transport;
    this.responses = responses;
    this.warnings = warnings;
    this.secrets = secrets;
    this.worker = worker;
    this.credentials = credentials;
    this.tokenLogins = new DelegationTokenCredentials(node, secrets.randomBytes(DECOY_KEY_BYTES));
    this.workById = new Map();
    this.lastWorkId = 0;
    this.byListener = new Map(config.listeners.map((it) => [it.name, this.authenticationOf(it)]));
    this.decoyKey = secrets.randomBytes(DECOY_KEY_BYTES);
    this.failureDelayMs = config.int('connection.failed.authentication.delay.ms');
    this.failed = [];
  }

  /**
   * Applies a dynamic config change to new connections. If a listener's new settings are invalid, it keeps its old ones,
   * or admits no client if it has none.
   */
  update(): void {
    const { config, logger } = this.node;
    const byListener = new Map<string, ListenerAuthentication>();
    for (const listener of config.listeners) {
      const { name, securityProtocol } = listener;
      const found = this.byListener.get(name);
      const before = found?.protocol === securityProtocol ? found : undefined;
      try {
        byListener.set(name, this.authenticationOf(listener, before));
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        logger.warn(`ignoring a dynamic broker config: ${error.message}`);
        if (before !== undefined) byListener.set(name, before);
      }
    }
    this.byListener = byListener;
  }

  /** Returns false for a listener that is not in the config. Its connections must be closed, not taken as anonymous. */
  knowsListener(listenerName: string): boolean {
    return this.byListener.has(listenerName);
  }

  /**
   * Creates a connection's SASL session, or returns null if the listener has no SASL. `state` resumes the session of a
   * connection that was taken over from another `Broker` instance.
   */
  newSession(listenerName: string, state: SaslSessionState | null = null): SaslSession | null {
    const rules = this.byListener.get(listenerName)?.rules ?? null;
    return rules === null ? null : new SaslSession(rules, state ?? undefined);
  }

  /** Handles the next SASL token of a connection and responds to it, immediately or in a later tick. */
  takeToken(connection: Connection, session: SaslSession, asked: TokenTicket, token: Buffer): void {
    const { nowMs, wallMs } = this.node;
    this.answerToken(connection, session, asked, session.onToken(token, nowMs, wallMs));
  }

  private answerToken(
    connection: Connection,
    session: SaslSession,
    asked: TokenTicket,
    answer: SaslTokenResult,
  ): void {
    const { requester } = connection;
    if ('work' in answer) {
      const { work } = answer;
      const workId = ++this.lastWorkId;
      this.workById.set(workId, { connectionId: requester.connectionId, asked, work });
      this.worker.start(workId, work);
      return;
    }
    if (session.isAuthenticated && session.identity !== null) {
      requester.principal = `User:${session.identity.name}`;
      requester.isByToken = session.identity.isByToken;
      this.transport.onLoggedIn(requester.connectionId);
      this.connections.turnedAway.onAuthenticated(requester);
    }
    const { ticket, isRaw } = asked;
    const { response, failure, isSilent = false } = answer;
    if (failure !== null) {
      this.fail(connection, { ticket, response: isRaw || isSilent ? null : response }, failure);
    } else if (isSilent) this.responses.putNone(ticket);
    else if (isRaw) this.responses.putFrame(ticket, response.authBytes);
    else this.responses.put(ticket, response);
  }

  /** Resumes the authentications whose background work has finished. Results for closed connections are dropped. */
  takeDoneWork(): void {
    if (!this.worker.hasDone) return;
    const { nowMs, wallMs } = this.node;
    for (const { workId, outcome } of this.worker.takeDone()) {
      const { connectionId, asked, work } = this.workById.get(workId)!;
      this.workById.delete(workId);
      this.note(work, outcome);
      const connection = this.connections.find(connectionId);
      const session = connection?.session ?? null;
      // Drop the result if the client has disconnected: its later frames may already have been consumed.
      if (connection === undefined || connection.isGone || session === null) continue;
      const answer = session.onOutcome(outcome, nowMs, wallMs);
      this.answerToken(connection, session, asked, answer);
    }
  }

  private note(work: SaslWork, outcome: SaslOutcome): void {
    if (work.kind === 'saltPassword' && Buffer.isBuffer(outcome)) {
      this.tokenLogins.onSalted(work, outcome);
    }
  }

  /** Derives the principal from the client's certificate on an SSL listener (`ssl.principal.mapping.rules`). */
  authenticateByCertificate(connection: Connection): void {
    const { certificateSubject, listenerName } = connection.requester;
    const mapper = this.byListener.get(listenerName)?.mapper ?? null;
    if (mapper === null || certificateSubject === null) return;
    const name = mapper.map(certificateSubject);
    if (name === undefined) {
      this.logRejection(
        connection,
        `no rule in ssl.principal.mapping.rules matches ${certificateSubject}`,
      );
      this.connections.close(connection);
    } else connection.requester.principal = `User:${name}`;
  }

  /** Fails an authentication: stops reading the connection, sends the response after the delay, and then closes it. */
  fail(connection: Connection, login: FailedAuthentication, reason: string): void {
    this.logRejection(connection, reason);
    this.connections.close(connection);
    this.failed.push({ dueMs: this.node.nowMs + this.failureDelayMs, login });
  }

  logRejection({ requester }: Connection, reason: string): void {
    const isAuthentication = requester.principal === ANONYMOUS_PRINCIPAL;
    const kind = isAuthentication ? 'authentication' : 'other';
    this.connections.turnedAway.note(requester, reason, this.node.nowMs, kind);
    this.warnings.warn(this.node.nowMs, `closing connection: ${reason}`, {
      client: `${requester.remoteAddress}:${requester.remotePort}`,
      listener: requester.listenerName,
    });
  }

  nextDeadlineMs(): number {
    return this.worker.hasDone ? this.node.nowMs : (this.failed[0]?.dueMs ?? Infinity);
  }

  /** Releases the responses to failed authentications whose delay has passed. */
  onDeadlines(nowMs: number): void {
    for (let next = this.failed[0]; next !== undefined && next.dueMs <= nowMs; ) {
      const { ticket, response } = next.login;
      if (response === null) this.responses.putNone(ticket);
      else this.responses.put(ticket, response);
      this.failed.shift();
      next = this.failed[0];
    }
  }

  /** Returns `before` if the listener's settings have not changed. Throws a `ConfigError` if they are invalid. */
  private authenticationOf(
    { name, securityProtocol: protocol }: Listener,
    before?: ListenerAuthentication,
  ): ListenerAuthentication {
    const { config } = this.node;
    if (!protocol.startsWith('SASL_')) {
      const mapper = protocol === 'SSL' ? readPrincipalMapper(config, name) : null;
      return { protocol, settings: '', rules: null, mapper };
    }
    const sasl = readSaslConfig(config, name);
    const settings = JSON.stringify(sasl, (_, value) =>
      value instanceof Map ? [...value] : value,
    );
    if (settings === before?.settings) return before;
    return { protocol, settings, rules: this.rulesOf(name, sasl), mapper: null };
  }

  private rulesOf(listenerName: string, listener: SaslConfig): SaslRules {
    const { mechanisms, sessionMsMaxByMechanism } = listener;
    if (listener.bearerRules?.kind === 'unsecured') {
      this.node.logger.warn(UNSECURED_WARNING, { listener: listenerName });
    }
    const plainUsers = this.node.config.boolean('odradek.scram.for.plain.users')
      ? scramCredentialsForPlainUsers(listener, this.secrets)
      : NO_SCRAM_USERS;
    return {
      mechanisms,
      sessionMsMax: (mechanism) => sessionMsMaxByMechanism.get(mechanism) ?? Infinity,
      newExchange: (mechanism) => this.newExchange(listenerName, listener, mechanism, plainUsers),
    };
  }

  private newExchange(
    listenerName: string,
    { plainPasswords, bearerRules, kerberos }: SaslConfig,
    mechanism: string,
    plainUsers: ScramUsers,
  ): SaslExchange {
    if (mechanism === OAUTHBEARER) {
      return new OAuthBearerExchange(this.tokenValidator(listenerName, bearerRules!));
    }
    if (mechanism === GSSAPI) return new GssapiExchange(kerberos!);
    const scram = findScramMechanism(mechanism);
    if (scram === undefined) return new PlainExchange((name) => plainPasswords.get(name));
    const secrets = {
      serverNonce: this.secrets.randomBytes(SCRAM_NONCE_BYTES).toString('base64url'),
      decoyKey: this.decoyKey,
      areEqual: this.secrets.areEqual,
    };
    const { kafkaRelease } = this.node.config;
    return new ScramExchange(scram, this.findScramLogin(scram, plainUsers), secrets, kafkaRelease);
  }

  private tokenValidator(listenerName: string, rules: BearerRules): ValidateToken {
    if (rules.kind === 'signed') {
      return (token) => ({ kind: 'verifyToken', listenerName, token });
    }
    return (token) => validateUnsecuredToken(token, rules, this.node.wallMs);
  }

  private findScramLogin(mechanism: ScramMechanism, plainUsers: ScramUsers): FindScramAccount {
    const { type } = mechanism;
    return (name, isToken) => {
      if (isToken) return this.tokenLogins.find(mechanism, name);
      const credential = this.credentials.find(type, name) ?? plainUsers.get(type)?.get(name);
      if (credential === undefined) return undefined;
      return { credential, identityName: name, expiresAtMs: Infinity };
    };
  }
}
