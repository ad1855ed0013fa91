/**
 * The client side of authenticating a connection: SaslHandshake, then SaslAuthenticate until the exchange completes.
 * The same sequence re-authenticates a session before it expires (KIP-368). Source: SaslClientAuthenticator.
 *
 * This class does no I/O. The owner of the connection sends the request of each step and passes in the response.
 */
import { assert } from '../../base/assert.ts';
import type { AreEqual } from '../../base/hash.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from '../../protocol/generated/sasl-authenticate.ts';
import type {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from '../../protocol/generated/sasl-handshake.ts';
import type { GSSAPI, OAUTHBEARER } from './login-modules.ts';
import {
  bearerClient,
  type ClientStep,
  GssapiClient,
  plainClient,
  type SaslClient,
  ScramClient,
} from './sasl-client.ts';
import type { InitiateGssapi, KerberosConfig, SaltPassword, SaslOutcome } from './sasl-work.ts';
import { findScramMechanism } from './scram-mechanism.ts';

/** The credentials with which a client authenticates to servers. */
export type SaslCredentials = PasswordCredentials | KerberosCredentials | BearerCredentials;

export type BearerCredentials = {
  readonly mechanism: typeof OAUTHBEARER;
  readonly token: string;
  readonly extensions: ReadonlyMap<string, string>;
};

type KerberosCredentials = { readonly mechanism: typeof GSSAPI; readonly kerberos: KerberosConfig };

type PasswordCredentials = {
  /** PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. */
  readonly mechanism: string;
  readonly username: string;
  readonly password: string;
  /** True if `username` is a delegation token id and `password` is the token's HMAC (KIP-48). */
  readonly isToken: boolean;
};

export type AuthenticationStep =
  | { readonly kind: 'authenticate'; readonly request: SaslAuthenticateRequest }
  /** The caller must do the work, which takes milliseconds or asks a KDC, and pass the result to `onOutcome`. */
  | { readonly kind: 'work'; readonly work: SaltPassword | InitiateGssapi }
  /**
   * Authentication succeeded. `sessionMs` is the session lifetime; `Infinity` if it lasts as long as the connection.
   */
  | { readonly kind: 'completed'; readonly sessionMs: number }
  | { readonly kind: 'failed'; readonly reason: string };

export class SaslClientAuthenticator {
  private readonly credentials: SaslCredentials;
  private readonly client: SaslClient;

  /**
   * Prepares the authentication of one connection to `host`. `nonce`, used by SCRAM, must have at least 128 random bits,
   * and be printable and free of commas.
   */
  constructor(credentials: SaslCredentials, host: string, nonce: string, areEqual?: AreEqual) {
    this.credentials = credentials;
    this.client = newClient(credentials, host, nonce, areEqual);
  }

  /** The SaslHandshake request that starts the authentication. */
  get handshake(): SaslHandshakeRequest {
    return { mechanism: this.credentials.mechanism };
  }

  onHandshake({ errorCode, mechanisms }: SaslHandshakeResponse): AuthenticationStep {
    if (errorCode === ErrorCode.NONE) return this.follow(this.client.first(), 0);
    if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
      const { mechanism } = this.credentials;
      return {
        kind: 'failed',
        reason: `${mechanism} is not enabled on the server; enabled mechanisms: ${mechanisms.join(', ')}`,
      };
    }
    const reason =
      errorCode === ErrorCode.ILLEGAL_SASL_STATE
        ? 'the listener does not use SASL'
        : `SaslHandshake was refused with error ${errorCode}`;
    return { kind: 'failed', reason };
  }

  onAuthenticate(response: SaslAuthenticateResponse): AuthenticationStep {
    const { errorCode, errorMessage, authBytes, sessionLifetimeMs } = response;
    if (errorCode !== ErrorCode.NONE) {
      const reason = errorMessage || `SaslAuthenticate was refused with error ${errorCode}`;
      return { kind: 'failed', reason };
    }
    return this.follow(this.client.onToken(authBytes), sessionLifetimeMs);
  }

  onOutcome(outcome: SaslOutcome): AuthenticationStep {
    return this.follow(this.client.onOutcome(outcome), 0);
  }

  private follow(step: ClientStep, sessionLifetimeMs: number): AuthenticationStep {
    switch (step.kind) {
      case 'send':
        return authenticateWith(step.token);
      case 'derive':
        return { kind: 'work', work: this.saltingOf(step.salt, step.iterations) };
      case 'completed':
        return {
          kind: 'completed',
          sessionMs: sessionLifetimeMs > 0 ? sessionLifetimeMs : Infinity,
        };
      case 'work':
      case 'failed':
        return step;
    }
  }

  private saltingOf(salt: Buffer, iterations: number): SaltPassword {
    const { credentials } = this;
    const mechanism = findScramMechanism(credentials.mechanism);
    assert(mechanism !== undefined && 'password' in credentials, 'only SCRAM salts passwords');
    const { password } = credentials;
    return { kind: 'saltPassword', mechanism, password, salt, iterations };
  }
}

function newClient(
  credentials: SaslCredentials,
  host: string,
  nonce: string,
  areEqual: AreEqual | undefined,
): SaslClient {
  if ('kerberos' in credentials) return new GssapiClient(credentials.kerberos, host);
  if ('token' in credentials) return bearerClient(credentials.token, credentials.extensions);
  const { mechanism, username, password, isToken } = credentials;
  const scram = findScramMechanism(mechanism);
  return scram === undefined
    ? plainClient(username, password)
    : new ScramClient(scram, username, nonce, isToken, areEqual);
}

function authenticateWith(authBytes: Buffer): AuthenticationStep {
  return { kind: 'authenticate', request: { authBytes } };
}
