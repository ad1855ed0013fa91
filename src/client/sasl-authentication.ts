/** SASL authentication of a connection (KIP-43, KIP-152), with the same code that nodes use among themselves. */
import { pbkdf2, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { saslAuthenticate } from '../protocol/generated/sasl-authenticate.ts';
import { saslHandshake } from '../protocol/generated/sasl-handshake.ts';
import { SaslClientAuthenticator } from '../protocol/sasl/sasl-client-authenticator.ts';
import { SCRAM_NONCE_BYTES } from '../protocol/sasl/scram-mechanism.ts';
import type { Connection } from './connection.ts';

export type Credentials = {
  readonly user: string;
  readonly password: string;
  /** Whether these are the credentials of a delegation token: `user` is the token id, and `password` is its HMAC. */
  readonly isToken: boolean;
};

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

export async function authenticateWithSasl(
  connection: Connection,
  mechanism: string,
  { user: username, ...secret }: Credentials,
): Promise<SaslResult> {
  const nonce = randomBytes(SCRAM_NONCE_BYTES).toString('hex');
  const login = new SaslClientAuthenticator({ mechanism, username, ...secret }, nonce);
  const handshake = await connection.request(saslHandshake, login.handshake);
  const { mechanisms } = handshake;
  for (let step = login.onHandshake(handshake); ; ) {
    switch (step.kind) {
      case 'completed':
        return { refusal: null, mechanisms, sessionMs: step.sessionMs };
      case 'failed':
        return { refusal: step.reason, mechanisms, sessionMs: 0 };
      case 'work': {
        const { password, salt, iterations, mechanism: scram } = step.work;
        const salted = await derive(password, salt, iterations, scram.keyBytes, scram.hash);
        step = login.onSaltedPassword(salted);
        break;
      }
      case 'authenticate':
        step = login.onAuthenticate(await connection.request(saslAuthenticate, step.request));
    }
  }
}
