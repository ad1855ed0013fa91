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
import { OAUTHBEARER } from './login-modules.ts';
import { bearerClient, plainClient, type SaslClient, ScramClient } from './sasl-client.ts';
import type { SaltPassword } from './sasl-work.ts';
import { findScramMechanism } from './scram-mechanism.ts';

/** The credentials with which a client authenticates to servers. */
export type SaslCredentials = {
  /** PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER. For OAUTHBEARER, `password` holds the token. */
  readonly mechanism: string;
  readonly username: string;
  readonly password: string;
  /** True if `username` is a delegation token id and `password` is the token's HMAC (KIP-48). */
  readonly isToken: boolean;
};

export type AuthenticationStep =
  | { readonly kind: 'authenticate'; readonly request: SaslAuthenticateRequest }
  /** The caller must salt the password, which takes milliseconds, and pass the result to `onSaltedPassword`. */
  | { readonly kind: 'work'; readonly work: SaltPassword }
  /**
   * Authentication succeeded. `sessionMs` is the session lifetime; `Infinity` if it lasts as long as the connection.
   */
  | { readonly kind: 'completed'; readonly sessionMs: number }
  | { readonly kind: 'failed'; readonly reason: string };

export class SaslClientAuthenticator {
  private readonly credentials: SaslCredentials;
  private readonly client: SaslClient;

  /**
   * Prepares the authentication of one connection. `nonce`, used by SCRAM, must have at least 128 random bits, and be
   * printable and free of commas.
   */
  constructor(credentials: SaslCredentials, nonce: string, areEqual?: AreEqual) {
    this.credentials = credentials;
    this.client = newClient(credentials, nonce, areEqual);
  }

  /** The SaslHandshake request that starts the authentication. */
  get handshake(): SaslHandshakeRequest {
    return { mechanism: this.credentials.mechanism };
  }

  onHandshake({ errorCode, mechanisms }: SaslHandshakeResponse): AuthenticationStep {
    if (errorCode === ErrorCode.NONE) return authenticateWith(this.client.first());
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
    const step = this.client.onToken(authBytes);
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
      case 'failed':
        return step;
    }
  }

  onSaltedPassword(saltedPassword: Buffer): AuthenticationStep {
    return authenticateWith(this.client.onSaltedPassword(saltedPassword));
  }

  private saltingOf(salt: Buffer, iterations: number): SaltPassword {
    const { mechanism: name, password } = this.credentials;
    const mechanism = findScramMechanism(name);
    assert(mechanism !== undefined, 'only SCRAM salts passwords');
    return { kind: 'saltPassword', mechanism, password, salt, iterations };
  }
}

function newClient(
  { mechanism, username, password, isToken }: SaslCredentials,
  nonce: string,
  areEqual: AreEqual | undefined,
): SaslClient {
  if (mechanism === OAUTHBEARER) return bearerClient(password);
  const scram = findScramMechanism(mechanism);
  return scram === undefined
    ? plainClient(username, password)
    : new ScramClient(scram, username, nonce, isToken, areEqual);
}

function authenticateWith(authBytes: Buffer): AuthenticationStep {
  return { kind: 'authenticate', request: { authBytes } };
}
