/**
 * SaslHandshake and SaslAuthenticate are decided by the connection's session (core/authentication/sasl-session). On a
 * listener without SASL they get the same response as after authentication, as in Apache Kafka.
 */

import type { SaslAuthenticateRequest } from '../../../protocol/generated/sasl-authenticate.ts';
import type { SaslHandshakeRequest } from '../../../protocol/generated/sasl-handshake.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import {
  unexpectedAuthenticateResponse,
  unexpectedHandshakeResponse,
} from '../../core/authentication/sasl-session.ts';
import type { SecurityPorts } from './security-ports.ts';

export function handleSaslHandshake(
  broker: SecurityPorts,
  { ticket, apiVersion, requester: { connectionId } }: RequestContext,
  { mechanism }: SaslHandshakeRequest,
): void {
  const connection = broker.connections.find(connectionId);
  const answer =
    connection?.session?.onHandshake(mechanism, apiVersion) ?? unexpectedHandshakeResponse();
  const { response, failure } = answer;
  if (failure === null || connection === undefined) broker.reply(ticket, response);
  else broker.authenticator.fail(connection, { ticket, response }, failure);
}

export function handleSaslAuthenticate(
  broker: SecurityPorts,
  { ticket, requester: { connectionId } }: RequestContext,
  { authBytes }: SaslAuthenticateRequest,
): void {
  const connection = broker.connections.find(connectionId);
  const session = connection?.session ?? null;
  if (connection === undefined || session === null) {
    broker.reply(ticket, unexpectedAuthenticateResponse().response);
    return;
  }
  broker.authenticator.takeToken(connection, session, { ticket, isRaw: false }, authBytes);
}
