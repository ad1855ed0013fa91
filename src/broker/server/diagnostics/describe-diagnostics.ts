/**
 * Serves DescribeDiagnostics (`protocol/describe-diagnostics.ts`). The caller needs Describe on the cluster, and sees
 * only the topics, groups and transactional ids that it may describe. The API is not in the table of served APIs, so
 * that fault injection and the request log of tests ignore it.
 */
import { AclOperation } from '../../../protocol/acl.ts';
import { requestHeaderVersion } from '../../../protocol/api-keys.ts';
import {
  DIAGNOSTICS_API_KEY,
  type DiagnosticsRequest,
  type DiagnosticsResponse,
  describeDiagnosticsApi,
  SERVICES_PAGE,
} from '../../../protocol/describe-diagnostics.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { readRequestHeader, writeResponseHeader } from '../../../protocol/generated/headers.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';
import type { Connection } from '../../connections/connection.ts';
import type { Requester } from '../../connections/request-context.ts';
import { deliver } from '../deliver-responses.ts';
import type { RequestPorts } from '../request-ports.ts';
import { factsPage } from './node-facts.ts';
import { visibilityOf } from './visibility.ts';

const VERSION = 0;

export function isDiagnosticsRequest(
  apiKey: number,
  version: number,
  requester: Requester,
): boolean {
  return apiKey === DIAGNOSTICS_API_KEY && version === VERSION && !requester.isController;
}

/** @throws ProtocolError If the request is malformed. */
export function serveDiagnostics(
  broker: RequestPorts,
  connection: Connection,
  frame: Buffer,
): void {
  const reader = new WireReader(frame);
  const headerVersion = requestHeaderVersion(DIAGNOSTICS_API_KEY, VERSION);
  const { correlationId, clientId } = readRequestHeader(reader, headerVersion);
  const request = describeDiagnosticsApi.read(reader, VERSION);
  const response = respond(broker, connection.requester, request);
  const { ticket } = broker.connections.reserve(
    connection,
    DIAGNOSTICS_API_KEY,
    VERSION,
    correlationId,
    clientId,
    frame.length,
    broker.nowMs,
  );
  const writer = new WireWriter();
  writeResponseHeader(writer, { correlationId }, 0);
  describeDiagnosticsApi.write(writer, response, VERSION);
  broker.responses.putFrame(ticket, writer.toBuffer());
  deliver(broker);
}

function respond(
  broker: RequestPorts,
  requester: Requester,
  request: DiagnosticsRequest,
): DiagnosticsResponse {
  const { access, nowMs, wallMs } = broker;
  // Like the addresses in Metadata, these need no ACL. Each service authenticates its own callers.
  if (request.section === SERVICES_PAGE.section) {
    return {
      errorCode: ErrorCode.NONE,
      page: Buffer.from(JSON.stringify({ services: broker.announcedServices })),
    };
  }
  if (!access.isQuietlyAllowedOnCluster(requester, AclOperation.DESCRIBE)) {
    return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, page: Buffer.alloc(0) };
  }
  const page = factsPage(broker, request, nowMs, wallMs, visibilityOf(access, requester));
  return { errorCode: ErrorCode.NONE, page: Buffer.from(JSON.stringify(page)) };
}
