/**
 * The first check of a frame on a SASL listener. A request that is not allowed before authentication, or after the
 * session has expired, is rejected unparsed. Raw SASL tokens (SaslHandshake version 0) are handled here too.
 */

import { ApiKey } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Connection } from '../connections/connection.ts';
import type { SaslSession } from '../core/authentication/sasl-session.ts';
import { securityProtocolText } from '../core/why/formatting.ts';
import { apisFor } from './api-versions.ts';
import { genericErrorResponse } from './generic-error-response.ts';
import type { RequestPorts } from './request-ports.ts';

/** The size of the API key, API version and correlation id. */
const PREFIX_BYTES = 8;

/** Returns true if the frame may be dispatched, or false if it was handled or rejected here. */
export function admitFrame(
  broker: RequestPorts,
  connection: Connection,
  session: SaslSession,
  frame: Buffer,
): boolean {
  if (session.takesRawToken) {
    const ticket = reserve(broker, connection, frame);
    broker.authenticator.takeToken(connection, session, { ticket, isRaw: true }, frame);
    return false;
  }
  const isRequest = frame.length >= PREFIX_BYTES;
  const apiKey = isRequest ? frame.readInt16BE(0) : -1;
  const isKnown = isRequest && isVersionKnown(broker, connection, frame);
  const refusal = session.admit(apiKey, isKnown, broker.nowMs);
  if (refusal === null) return true;
  const { reason } = refusal;
  if (refusal.sendsResponse) {
    const ticket = reserveFor(broker, connection, frame);
    const response = genericErrorResponse(ErrorCode.ILLEGAL_SASL_STATE, reason);
    broker.authenticator.fail(connection, { ticket, response }, reason);
  } else if (refusal.isDelayed) {
    const ticket = reserve(broker, connection, frame);
    broker.authenticator.fail(connection, { ticket, response: null }, reason);
  } else {
    const { listenerName } = connection.requester;
    const listener = broker.config.listeners.find(({ name }) => name === listenerName);
    const protocol = session.identity ? '' : securityProtocolText(listener?.securityProtocol);
    broker.authenticator.logRejection(connection, `${reason}${protocol}`);
    broker.connections.close(connection);
  }
  return false;
}

function isVersionKnown(broker: RequestPorts, { requester }: Connection, frame: Buffer): boolean {
  const [apiKey, apiVersion] = [frame.readInt16BE(0), frame.readInt16BE(2)];
  return (
    apisFor(broker, requester).findAt(apiKey, apiVersion, requester.isController) !== undefined
  );
}

/** Reserves a response slot for a frame that is not a request, or that will not be parsed as one. */
function reserve(broker: RequestPorts, connection: Connection, frame: Buffer): number {
  const { connections, nowMs } = broker;
  return connections.reserve(connection, ApiKey.SaslAuthenticate, 0, 0, null, frame.length, nowMs)
    .ticket;
}

/** Reserves a response slot for a request of a supported version, reading only the start of its header. */
function reserveFor(broker: RequestPorts, connection: Connection, frame: Buffer): number {
  const [apiKey, apiVersion] = [frame.readInt16BE(0), frame.readInt16BE(2)];
  const { connections, nowMs } = broker;
  const correlationId = frame.readInt32BE(4);
  const { length } = frame;
  return connections.reserve(connection, apiKey, apiVersion, correlationId, null, length, nowMs)
    .ticket;
}
