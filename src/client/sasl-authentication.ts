/** SASL authentication of a connection (KIP-43, KIP-152), with the same code that nodes use among themselves. */
import { pbkdf2, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { saslAuthenticate } from '../protocol/generated/sasl-authenticate.ts';
import { saslHandshake } from '../protocol/generated/sasl-handshake.ts';
import {
  SaslClientAuthenticator,
  type SaslCredentials,
} from '../protocol/sasl/sasl-client-authenticator.ts';
import type { InitiateGssapi, SaltPassword, SaslOutcome } from '../protocol/sasl/sasl-work.ts';
import { SCRAM_NONCE_BYTES } from '../protocol/sasl/scram-mechanism.ts';
import type { Connection } from './connection.ts';
import { UnavailableError } from './kafka-error.ts';

export type SaslResult = {
  /** Why authentication failed, or null if it succeeded. After a failure, the connection is unusable. */
  readonly refusal: string | null;
  /** The mechanisms that the broker offers. */
  readonly mechanisms: readonly string[];
  /**
   * The lifetime of the SASL session, after which the broker closes the connection. `Infinity` if the session does not
   * expire.
   */
  readonly sessionMs: number;
};

const derive = promisify(pbkdf2);

/** Authenticates a connection to the broker on `host`. Throws an `UnavailableError` if a retry may succeed. */
export async function authenticateWithSasl(
  connection: Connection,
  host: string,
  credentials: SaslCredentials,
): Promise<SaslResult> {
  const nonce = randomBytes(SCRAM_NONCE_BYTES).toString('hex');
  const login = new SaslClientAuthenticator(credentials, host, nonce);
  const handshake = await connection.request(saslHandshake, login.handshake);
  const { mechanisms } = handshake;
  for (let step = login.onHandshake(handshake); ; ) {
    switch (step.kind) {
      case 'completed':
        return { refusal: null, mechanisms, sessionMs: step.sessionMs };
      case 'failed':
        return { refusal: step.reason, mechanisms, sessionMs: 0 };
      case 'work':
        step = login.onOutcome(await perform(step.work));
        break;
      case 'authenticate':
        step = login.onAuthenticate(await connection.request(saslAuthenticate, step.request));
    }
  }
}

async function perform(work: SaltPassword | InitiateGssapi): Promise<SaslOutcome> {
  if (work.kind === 'saltPassword') {
    const { password, salt, iterations, mechanism } = work;
    return derive(password, salt, iterations, mechanism.keyBytes, mechanism.hash);
  }
  const { initiateGssapi } = await import('../platform/kerberos/kerberos-login.ts');
  const result = await initiateGssapi(work);
  if (result.status === 'failed' && result.isRetriable) throw new UnavailableError(result.reason);
  return result;
}
