/** SASL authentication on a `TcpClient` connection. */
import type { SaslAuthenticateResponse } from '../../src/protocol/generated/sasl-authenticate.ts';
import { saslTokens } from '../simulator/sasl-exchange.ts';
import type { TcpClient } from './tcp-client.ts';

/**
 * Authenticates and returns the last response, successful or not. With `isToken`, the credentials are a delegation
 * token's.
 */
export async function authenticateClient(
  client: TcpClient,
  mechanism: string,
  name: string,
  password: string,
  isToken = false,
): Promise<SaslAuthenticateResponse> {
  const handshake = await client.request('SaslHandshake', 1, { mechanism });
  if (handshake.errorCode !== 0) throw new Error(`SaslHandshake: error ${handshake.errorCode}`);
  const tokens = saslTokens({ mechanism, name, password, isToken });
  for (let next = tokens.next(); ; ) {
    if (next.done === true) return next.value;
    next = tokens.next(await client.request('SaslAuthenticate', 2, { authBytes: next.value }));
  }
}
