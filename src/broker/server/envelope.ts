/**
 * Envelope (KIP-590) carries a client's request that a broker has forwarded. The inner request is handled as if the
 * client had sent it here, and its response is wrapped in the Envelope response. Source: kafka.server.EnvelopeUtils.
 */

import { addressOfBytes, hostAddress } from '../../base/text/java-address.ts';
import { HEADER_PREFIX_BYTES, requestHeaderVersion } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { EnvelopeRequest, EnvelopeResponse } from '../../protocol/generated/envelope.ts';
import { readRequestHeader } from '../../protocol/generated/headers.ts';
import { readDefaultPrincipalData } from '../../protocol/generated/principal.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import type { RequestContext, Requester } from '../connections/request-context.ts';
import { handleGuarded } from './guarded-handler.ts';
import type { RequestPorts } from './request-ports.ts';

export function handleEnvelope(
  broker: RequestPorts,
  context: RequestContext,
  request: EnvelopeRequest,
): void {
  if (!broker.controller.isActive) {
    broker.reply(context.ticket, envelopeErrorResponse(ErrorCode.NOT_CONTROLLER));
    return;
  }
  const errorCode = handleForwarded(broker, context, request);
  if (errorCode !== ErrorCode.NONE) broker.reply(context.ticket, envelopeErrorResponse(errorCode));
}

export function envelopeErrorResponse(errorCode: ErrorCode): EnvelopeResponse {
  return { responseData: null, errorCode };
}

function handleForwarded(
  broker: RequestPorts,
  context: RequestContext,
  { requestData, requestPrincipal, clientHostAddress }: EnvelopeRequest,
): ErrorCode {
  const slot = broker.connections.findSlot(context.ticket);
  const remoteAddress = addressOfBytes(clientHostAddress);
  if (slot === undefined) return ErrorCode.NONE;
  if (remoteAddress === undefined || requestData.length < HEADER_PREFIX_BYTES) {
    return ErrorCode.INVALID_REQUEST;
  }
  const apiKey = requestData.readInt16BE(0);
  const apiVersion = requestData.readInt16BE(2);
  const api = broker.clientApis.findAt(apiKey, apiVersion, true);
  if (api === undefined) return ErrorCode.UNSUPPORTED_VERSION;
  if (!api.isForwardable) return ErrorCode.INVALID_REQUEST;
  try {
    const { principal, isByToken } = readPrincipal(requestPrincipal);
    const reader = new WireReader(requestData);
    const header = readRequestHeader(reader, requestHeaderVersion(apiKey, apiVersion));
    const innerRequest = api.read(reader, apiVersion);
    const { correlationId, clientId } = header;
    slot.inner = { apiKey, apiVersion, correlationId };
    slot.principal = principal;
    slot.clientId = clientId ?? '';
    const host = hostAddress(remoteAddress);
    const requester = { ...context.requester, remoteAddress, host, principal, isByToken };
    const { ticket } = context;
    const inner = { ticket, apiKey, apiVersion, correlationId, clientId, requester };
    handleGuarded(broker, api, inner, innerRequest);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    slot.inner = null;
    return ErrorCode.INVALID_REQUEST;
  }
  return ErrorCode.NONE;
}

/** Decodes a principal in the format of DefaultKafkaPrincipalBuilder: a version, then the record. */
function readPrincipal(bytes: Buffer | null): Pick<Requester, 'principal' | 'isByToken'> {
  if (bytes === null) throw new ProtocolError('the Envelope has no principal');
  const reader = new WireReader(bytes);
  const data = readDefaultPrincipalData(reader, reader.int16());
  return { principal: `${data.type}:${data.name}`, isByToken: data.tokenAuthenticated };
}
