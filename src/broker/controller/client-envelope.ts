/**
 * Wraps requests that go to the active controller on behalf of a client in an Envelope (KIP-590). The Envelope carries
 * the client's principal and address, and the inner frame its client id, so the controller applies the client's ACLs
 * and quotas.
 */

import { addressBytes } from '../../base/text/java-address.ts';
import { splitPrincipal } from '../../protocol/acl.ts';
import { responseHeaderVersion } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { EnvelopeRequest, EnvelopeResponse } from '../../protocol/generated/envelope.ts';
import { readResponseHeader } from '../../protocol/generated/headers.ts';
import { writeDefaultPrincipalData } from '../../protocol/generated/principal.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { writeRequest } from '../../protocol/request-frame.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import { WireWriter } from '../../protocol/wire-writer.ts';
import type { RequestContext, Requester } from '../connections/request-context.ts';
import type { PeerApi } from '../peers/peer-connection.ts';

const PRINCIPAL_VERSION = 0;

/** Wraps `requestData`, a request frame without its length prefix, in an Envelope from the given client. */
export function envelopeOf(
  { principal, isByToken, remoteAddress }: Requester,
  requestData: Buffer,
): EnvelopeRequest {
  return {
    requestData,
    requestPrincipal: encodePrincipal(principal, isByToken),
    clientHostAddress: addressBytes(remoteAddress),
  };
}

/** Encodes and wraps a request that this broker makes because of a client's request. */
export function envelopeFor(
  { requester, correlationId, clientId }: RequestContext,
  api: PeerApi,
  request: object,
): EnvelopeRequest {
  const writer = new WireWriter();
  writeRequest(writer, api, api.maxVersion, correlationId, clientId, request);
  return envelopeOf(requester, writer.toBuffer());
}

/**
 * Decodes the response inside an Envelope response, for a request that `envelopeFor` wrapped. Returns null if the
 * Envelope failed, or if the inner response is missing or malformed.
 */
export function unwrapEnvelopeResponse(
  { errorCode, responseData }: EnvelopeResponse,
  api: PeerApi,
): object | null {
  if (errorCode !== ErrorCode.NONE || responseData === null) return null;
  try {
    const reader = new WireReader(responseData);
    readResponseHeader(reader, responseHeaderVersion(api.key, api.maxVersion));
    return api.read(reader, api.maxVersion);
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

function encodePrincipal(principal: string, isByToken: boolean): Buffer {
  const writer = new WireWriter();
  writer.int16(PRINCIPAL_VERSION);
  const data = {
    ...splitPrincipal(principal),
    tokenAuthenticated: isByToken,
  };
  writeDefaultPrincipalData(writer, data, PRINCIPAL_VERSION);
  return writer.toBuffer();
}
