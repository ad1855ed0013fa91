/**
 * The authentication state of a connection to a SASL listener, which determines the requests that it may send:
 * ApiVersions at most once, SaslHandshake, SaslAuthenticate until the exchange completes, then any request until the
 * session expires. Another SaslHandshake starts re-authentication (KIP-152, KIP-368). Source: SaslServerAuthenticator,
 * KafkaChannel, SocketServer.
 *
 * This class does no I/O. The owner of the connection sends the responses, and closes it after one that has a
 * `failure`.
 */
import { assert } from '../../../base/assert.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { SaslAuthenticateResponse } from '../../../protocol/generated/sasl-authenticate.ts';
import type { SaslHandshakeResponse } from '../../../protocol/generated/sasl-handshake.ts';
import { GSSAPI } from '../../../protocol/sasl/login-modules.ts';
import type { SaslOutcome, SaslWork } from '../../../protocol/sasl/sasl-work.ts';
import type { Identity, SaslExchange, SaslStep } from './sasl-exchange.ts';

/**
 * The first SaslHandshake version after which tokens are sent in SaslAuthenticate requests. With version 0, the client
 * sends raw tokens (KIP-152).
 */
const FIRST_HANDSHAKE_WITH_AUTHENTICATE = 1;

/** The authentication requirements of a listener. */
export interface SaslRules {
  /** The enabled mechanisms, in the order of `sasl.enabled.mechanisms`. */
  readonly mechanisms: readonly string[];
  /** Returns `connections.max.reauth.ms` for the mechanism; `Infinity` if sessions do not expire. */
  sessionMsMax(mechanism: string): number;
  newExchange(mechanism: string): SaslExchange;
}

type Phase =
  | 'first'
  /** The client sent ApiVersions with an unsupported version, and may send it again. */
  | 'versions'
  | 'handshake'
  | 'exchange'
  | 'authenticated'
  /** The client started re-authentication with a different SASL mechanism. Its next request closes the connection. */
  | 'changedMechanism'
  | 'failed';

/** Describes why and how the connection is closed instead of serving a request. */
export type SaslRejection = {
  readonly reason: string;
  /** True if the client gets an ILLEGAL_SASL_STATE response first; otherwise it gets no response. */
  readonly sendsResponse: boolean;
  /**
   * True to close after `connection.failed.authentication.delay.ms`, as for a wrong password; false to close at once.
   */
  readonly isDelayed: boolean;
};

/**
 * A SASL response to send to the client. `failure` is null unless authentication failed. It then holds the reason, and
 * the caller delays the response by `connection.failed.authentication.delay.ms` and closes the connection after sending
 * it.
 */
export type SaslResponse<Response> = {
  readonly response: Response;
  readonly failure: string | null;
};

/**
 * The result of processing a client's SASL token: either the response, or an asynchronous job (`work`) that the caller
 * must run. Passing the job's result to `onOutcome` then yields the response. If `isSilent`, the response is not sent.
 */
export type SaslTokenResult =
  | (SaslResponse<SaslAuthenticateResponse> & { readonly isSilent?: boolean })
  | { readonly work: SaslWork };

/**
 * The authentication state of a connection, as plain data from which a new `SaslSession` can be constructed. It does
 * not include a SASL exchange that is in progress.
 */
export type SaslSessionState = {
  readonly phase: Phase;
  readonly mechanism: string;
  readonly identity: Identity | null;
  readonly endsAtMs: number;
  readonly reauthenticatedAtMs: number;
};

/** The minimum interval between re-authentications of a connection, as in Apache Kafka. */
const REAUTHENTICATION_MS_MIN = 1000;
const NOT_KAFKA =
  'Invalid request, potential reasons: kafka client configured with the wrong security protocol, ' +
  'it does not support KIP-43 or it is not a kafka client.';

const NEW_SESSION: SaslSessionState = {
  phase: 'first',
  mechanism: '',
  identity: null,
  endsAtMs: Infinity,
  reauthenticatedAtMs: -Infinity,
};

export class SaslSession {
  private readonly rules: SaslRules;
  private phase: Phase;
  private mechanism: string;
  private exchange: SaslExchange | null;
  /** True if the client sent SaslHandshake version 0, so its tokens are not wrapped in SaslAuthenticate requests. */
  private isRaw: boolean;
  /** The authenticated identity; null until the first authentication completes. */
  identity: Identity | null;
  /** The monotonic time at which the SASL session expires. */
  private endsAtMs: number;
  private reauthenticatedAtMs: number;

  constructor(rules: SaslRules, state: SaslSessionState = NEW_SESSION) {
    this.rules = rules;
    this.phase = state.phase;
    this.mechanism = state.mechanism;
    this.exchange = null;
    this.isRaw = false;
    this.identity = state.identity;
    this.endsAtMs = state.endsAtMs;
    this.reauthenticatedAtMs = state.reauthenticatedAtMs;
  }

  get state(): SaslSessionState {
    const { phase, mechanism, identity, endsAtMs, reauthenticatedAtMs } = this;
    return { phase, mechanism, identity, endsAtMs, reauthenticatedAtMs };
  }

  get isInExchange(): boolean {
    return this.phase === 'exchange';
  }

  get isAuthenticated(): boolean {
    return this.phase === 'authenticated';
  }

  /** True if the next frame is a raw SASL token instead of a request. */
  get takesRawToken(): boolean {
    return this.phase === 'exchange' && this.isRaw;
  }

  /**
   * Checks whether a request is allowed in the current authentication phase. Returns null if it is, or else why and how
   * to close the connection. Call it once per request, before decoding the body.
   */
  admit(apiKey: number, isVersionKnown: boolean, nowMs: number): SaslRejection | null {
    switch (this.phase) {
      case 'authenticated':
        return this.admitLater(apiKey, nowMs);
      case 'exchange':
        if (apiKey === ApiKey.SaslAuthenticate) return null;
        return {
          reason: 'unexpected request during SASL authentication',
          sendsResponse: isVersionKnown,
          isDelayed: true,
        };
      case 'changedMechanism':
        return refuse('the SASL mechanism changed during re-authentication', true);
      case 'failed':
        return refuse('unexpected request after failed SASL authentication', false);
      default:
        return this.admitFirst(apiKey, isVersionKnown);
    }
  }

  private admitFirst(apiKey: number, isVersionKnown: boolean): SaslRejection | null {
    const isHandshake = apiKey === ApiKey.SaslHandshake && isVersionKnown;
    if (!isHandshake && apiKey !== ApiKey.ApiVersions) {
      return refuse(
        this.phase === 'first' ? NOT_KAFKA : 'unexpected request before SASL authentication',
        false,
      );
    }
    if (isHandshake) return null;
    if (this.phase === 'handshake')
      return refuse('second ApiVersions request before SaslHandshake', false);
    this.phase = isVersionKnown ? 'handshake' : 'versions';
    return null;
  }

  private admitLater(apiKey: number, nowMs: number): SaslRejection | null {
    if (this.endsAtMs === Infinity) return null;
    const mayLogIn = nowMs - this.reauthenticatedAtMs >= REAUTHENTICATION_MS_MIN;
    if (apiKey === ApiKey.SaslHandshake && mayLogIn) {
      this.reauthenticatedAtMs = nowMs;
      this.phase = 'handshake';
      return null;
    }
    return nowMs > this.endsAtMs ? refuse('the SASL session has expired', false) : null;
  }

  /** Handles a SaslHandshake request that `admit` accepted. */
  onHandshake(mechanism: string, apiVersion: number): SaslResponse<SaslHandshakeResponse> {
    if (this.phase === 'authenticated') return unexpectedHandshakeResponse();
    const mechanisms = this.rules.mechanisms.slice();
    if (!mechanisms.includes(mechanism)) {
      this.phase = 'failed';
      const errorCode = ErrorCode.UNSUPPORTED_SASL_MECHANISM;
      const failure = `Unsupported SASL mechanism ${JSON.stringify(mechanism.slice(0, 64))}`;
      return { response: { errorCode, mechanisms }, failure };
    }
    if (this.identity !== null && this.mechanism !== mechanism) this.phase = 'changedMechanism';
    else {
      this.phase = 'exchange';
      this.mechanism = mechanism;
      this.isRaw = apiVersion < FIRST_HANDSHAKE_WITH_AUTHENTICATE;
      this.exchange = this.rules.newExchange(mechanism);
    }
    return { response: { errorCode: ErrorCode.NONE, mechanisms }, failure: null };
  }

  /** Handles the token of a SaslAuthenticate request that `admit` accepted, or a raw token. */
  onToken(token: Buffer, nowMs: number, wallMs: number): SaslTokenResult {
    if (this.phase === 'authenticated') return unexpectedAuthenticateResponse();
    assert(this.phase === 'exchange' && this.exchange !== null);
    return this.answerTo(this.exchange.respond(token), nowMs, wallMs);
  }

  /**
   * Continues the SASL exchange with the result of the asynchronous job that `onToken` returned, and returns the
   * response.
   */
  onOutcome(outcome: SaslOutcome, nowMs: number, wallMs: number): SaslTokenResult {
    assert(this.phase === 'exchange' && this.exchange !== null);
    return this.answerTo(this.exchange.resume(outcome), nowMs, wallMs);
  }

  private answerTo(step: SaslStep, nowMs: number, wallMs: number): SaslTokenResult {
    switch (step.kind) {
      case 'working':
        return { work: step.work };
      case 'continued':
        return respondWith(step.token, 0);
      case 'refused':
        return step.isRetriable === true ? { isSilent: true, ...this.fail(step) } : this.fail(step);
      case 'completed': {
        const result = this.complete(step.identity, step.token, nowMs, wallMs);
        // GSSAPI ends with a token of the client, and only SaslAuthenticate needs a response to that.
        return this.isRaw && this.mechanism === GSSAPI ? { isSilent: true, ...result } : result;
      }
    }
  }

  private complete(
    identity: Identity,
    token: Buffer,
    nowMs: number,
    wallMs: number,
  ): SaslResponse<SaslAuthenticateResponse> {
    const before = this.identity?.name;
    if (before !== undefined && before !== identity.name) {
      const message = `Cannot change principals during re-authentication from User.${before}: User.${identity.name}`;
      return this.fail({
        kind: 'refused',
        message,
        reason: 'the principal changed during re-authentication',
      });
    }
    const leftMs = Math.max(0, identity.expiresAtMs - wallMs);
    const sessionMs = Math.min(leftMs, this.rules.sessionMsMax(this.mechanism));
    this.phase = 'authenticated';
    this.exchange = null;
    this.identity = identity;
    // A credential that has already expired must not admit any request, even within this millisecond.
    this.endsAtMs = sessionMs === 0 ? -Infinity : nowMs + sessionMs;
    return respondWith(token, sessionMs === Infinity ? 0 : sessionMs);
  }

  private fail(
    step: SaslStep & { readonly kind: 'refused' },
  ): SaslResponse<SaslAuthenticateResponse> {
    this.phase = 'failed';
    this.exchange = null;
    const during = this.identity === null ? 'authentication' : 're-authentication';
    const errorMessage =
      step.message ??
      `Authentication failed during ${during} due to invalid credentials with SASL mechanism ${this.mechanism}`;
    const errorCode = ErrorCode.SASL_AUTHENTICATION_FAILED;
    const response = { ...respondWith(Buffer.alloc(0), 0).response, errorCode, errorMessage };
    return { response, failure: `${this.mechanism}: ${step.reason}` };
  }
}

function refuse(reason: string, isDelayed: boolean): SaslRejection {
  return { reason, sendsResponse: false, isDelayed };
}

function respondWith(
  authBytes: Buffer,
  sessionLifetimeMs: number,
): SaslResponse<SaslAuthenticateResponse> {
  const errorCode = ErrorCode.NONE;
  return {
    response: { errorCode, errorMessage: null, authBytes, sessionLifetimeMs },
    failure: null,
  };
}

/** Returns the response to a SaslHandshake on a non-SASL listener or an already authenticated connection. */
export function unexpectedHandshakeResponse(): SaslResponse<SaslHandshakeResponse> {
  return { response: { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] }, failure: null };
}

/** Returns the response to a SaslAuthenticate on a non-SASL listener or an already authenticated connection. */
export function unexpectedAuthenticateResponse(): SaslResponse<SaslAuthenticateResponse> {
  const errorCode = ErrorCode.ILLEGAL_SASL_STATE;
  const errorMessage = 'SaslAuthenticate request received after successful authentication';
  return {
    response: { ...respondWith(Buffer.alloc(0), 0).response, errorCode, errorMessage },
    failure: null,
  };
}
