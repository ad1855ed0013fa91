/** The client side of SASL authentication, independent of the transport. It uses Odradek's own SASL clients. */
import { pbkdf2Sync, randomBytes } from 'node:crypto';
import type { SaslAuthenticateResponse } from '../../src/protocol/generated/sasl-authenticate.ts';
import {
  type ClientStep,
  plainClient,
  type SaslClient,
  ScramClient,
} from '../../src/protocol/sasl/sasl-client.ts';
import { findScramMechanism } from '../../src/protocol/sasl/scram-mechanism.ts';
import type { ApiName, PartialRequest, ResponseOf } from './messages.ts';

/** If `isToken` is set, the name and password are those of a delegation token. */
export type Credentials = {
  readonly mechanism: string;
  readonly name: string;
  readonly password: string;
  readonly isToken?: boolean;
};

export function tokenOf(step: ClientStep): Buffer {
  if (step.kind !== 'send') throw new Error(`expected a token: ${JSON.stringify(step)}`);
  return step.token;
}

/** Yields each SASL token to send and receives its response. Returns the last response, whether success or failure. */
export function* saslTokens({
  mechanism,
  name,
  password,
  isToken = false,
}: Credentials): Generator<Buffer, SaslAuthenticateResponse, SaslAuthenticateResponse> {
  const scram = findScramMechanism(mechanism);
  const client: SaslClient =
    scram === undefined
      ? plainClient(name, password)
      : new ScramClient(scram, name, randomBytes(16).toString('hex'), isToken);
  let authBytes = tokenOf(client.first());
  for (;;) {
    const response = yield authBytes;
    if (response.errorCode !== 0) return response;
    const step = client.onToken(response.authBytes);
    if (step.kind === 'completed') return response;
    if (step.kind !== 'derive') throw new Error(JSON.stringify(step));
    const { salt, iterations } = step;
    const salted = pbkdf2Sync(password, salt, iterations, scram!.keyBytes, scram!.hash);
    authBytes = tokenOf(client.onOutcome(salted));
  }
}

/** Sends a request on one connection and advances time until the response arrives. */
export type SendRequest = <A extends ApiName>(
  apiName: A,
  apiVersion: number,
  request: PartialRequest<A>,
) => ResponseOf<A>;

/** Authenticates a simulated client. */
export function authenticateVia(
  ask: SendRequest,
  credentials: Credentials,
): SaslAuthenticateResponse {
  ask('SaslHandshake', 1, { mechanism: credentials.mechanism });
  const tokens = saslTokens(credentials);
  for (let next = tokens.next(); ; ) {
    if (next.done === true) return next.value;
    next = tokens.next(ask('SaslAuthenticate', 2, { authBytes: next.value }));
  }
}
