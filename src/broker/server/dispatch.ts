/**
 * Decodes a request frame and calls its handler.
 *
 * An unsupported API or version, or a malformed request, cannot get an error response, so the broker logs it and closes
 * the connection. ApiVersions is the exception (KIP-511): an unknown version gets a response that every client can
 * parse. Source: kafka.network.SocketServer, RequestContext.
 */

import {
  ApiKey,
  apiName,
  HEADER_PREFIX_BYTES,
  requestHeaderVersion,
} from '../../protocol/api-keys.ts';
import { FIRST_PRODUCE_WITH_BATCHES } from '../../protocol/first-versions.ts';
import type { FetchRequest } from '../../protocol/generated/fetch.ts';
import { readRequestHeader } from '../../protocol/generated/headers.ts';
import { KAFKA_RELEASE } from '../../protocol/generated/kafka-version.ts';
import type { ProduceRequest } from '../../protocol/generated/produce.ts';
import { findLastReleaseWith } from '../../protocol/kafka-release.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import type { Connection } from '../connections/connection.ts';
import type { RejectionKind } from '../connections/rejected-connections.ts';
import { upConvertProduce } from '../handlers/records/legacy/legacy-produce.ts';
import type { ServedApi } from '../handlers/served-api.ts';
import { admitFrame } from './admit-frame.ts';
import { apisFor, unsupportedApiVersions } from './api-versions.ts';
import { deliver } from './deliver-responses.ts';
import { isDiagnosticsRequest, serveDiagnostics } from './diagnostics/describe-diagnostics.ts';
import { forwardRequest } from './forwarder.ts';
import { handleGuarded } from './guarded-handler.ts';
import type { RequestPorts } from './request-ports.ts';

/** Asks fault injection whether the connection's next request must wait, and holds the connection if so. */
export function holdForFault(broker: RequestPorts, connection: Connection): boolean {
  const { faultPort } = broker;
  if (faultPort === null || connection.session?.isAuthenticated === false) return false;
  const { requester } = connection;
  const frame = connection.frames.at(0)!;
  if (frame.length < HEADER_PREFIX_BYTES) return false;
  const api = apisFor(broker, requester).findAt(
    frame.readInt16BE(0),
    frame.readInt16BE(2),
    requester.isController,
  );
  if (api === undefined) return false;
  const isRepeat = (request: object): boolean => repeatsFetch(broker, connection, api.key, request);
  connection.isHeld = faultPort.holds({ node: broker, api, frame, requester, isRepeat });
  return connection.isHeld;
}

function repeatsFetch(
  { earlyFetches }: RequestPorts,
  { requester }: Connection,
  apiKey: number,
  request: object,
): boolean {
  if (apiKey !== ApiKey.Fetch || earlyFetches === null) return false;
  return earlyFetches.isRepeat(requester.connectionId, request as FetchRequest);
}

export function dispatchFrame(broker: RequestPorts, connection: Connection, frame: Buffer): void {
  const { session } = connection;
  if (session !== null && !admitFrame(broker, connection, session, frame)) {
    deliver(broker);
    return;
  }
  if (frame.length < HEADER_PREFIX_BYTES) {
    refuse(broker, connection, `a frame of ${frame.length} bytes is too short for a request`);
    return;
  }
  const apiKey = frame.readInt16BE(0);
  const apiVersion = frame.readInt16BE(2);
  const correlationId = frame.readInt32BE(4);
  const { requester } = connection;
  const api = apisFor(broker, requester).findAt(apiKey, apiVersion, requester.isController);
  if (api === undefined && !isDiagnosticsRequest(apiKey, apiVersion, requester)) {
    if (apiKey === ApiKey.ApiVersions) {
      // The body of an unknown version must not be parsed. The response uses version 0.
      const { nowMs } = broker;
      const slot = broker.connections.reserve(connection, apiKey, 0, correlationId, null, 0, nowMs);
      broker.reply(slot.ticket, unsupportedApiVersions(broker, requester));
      deliver(broker);
      return;
    }
    refuseVersion(broker, connection, frame);
    return;
  }
  try {
    if (api === undefined) serveDiagnostics(broker, connection, frame);
    else handleFrame(broker, connection, api, frame);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    refuse(
      broker,
      connection,
      `malformed ${apiName(apiKey) ?? `API ${apiKey}`} version ${apiVersion}: ${error.message}`,
    );
  }
}

function handleFrame(
  broker: RequestPorts,
  connection: Connection,
  api: ServedApi<RequestPorts>,
  frame: Buffer,
): void {
  const { quotas } = broker;
  const startMicros = quotas.measuresTime ? quotas.requestTime.now() : 0;
  const reader = new WireReader(frame);
  const apiVersion = frame.readInt16BE(2);
  const header = readRequestHeader(reader, requestHeaderVersion(api.key, apiVersion));
  const request = api.read(reader, apiVersion);
  const apiKey = api.key;
  const { correlationId, clientId } = header;
  const slot = broker.connections.reserve(
    connection,
    apiKey,
    apiVersion,
    correlationId,
    clientId,
    frame.length,
    broker.nowMs,
  );
  const { ticket } = slot;
  broker.counters.onRequest(apiKey);
  const context = {
    ticket,
    apiKey,
    apiVersion,
    correlationId,
    clientId,
    requester: connection.requester,
  };
  if (apiVersion < FIRST_PRODUCE_WITH_BATCHES && apiKey === ApiKey.Produce)
    upConvertProduce(broker, context, request as ProduceRequest);
  const isForwarded =
    api.isForwardable && !connection.requester.isController && !broker.controller.isActive;
  broker.clientWatch?.onRequest(context, request);
  const { faultPort } = broker;
  const isRepeat = faultPort !== null && repeatsFetch(broker, connection, apiKey, request);
  const taken =
    faultPort === null
      ? request
      : faultPort.onRequest({ node: broker, api, context, request, frame, isForwarded, isRepeat });
  if (taken === null) {
    broker.responses.putNone(ticket);
    deliver(broker);
    return;
  }
  if (isForwarded) {
    const refusal = api.refuse?.(broker, context, taken) ?? null;
    if (refusal === null) forwardRequest(broker, slot, frame, connection.requester, taken);
    else broker.reply(ticket, refusal);
    deliver(broker);
    return;
  }
  if (startMicros > 0) quotas.requestTime.begin(ticket, startMicros);
  try {
    handleGuarded(broker, api, context, taken);
  } catch (error) {
    // Complete the malformed request without a response: a connection closes only when it has no request in flight.
    if (error instanceof ProtocolError) broker.responses.putNone(ticket);
    deliver(broker);
    throw error;
  }
  // Deliver responses now, before the connection's next request. The time counts towards this request's quota usage.
  deliver(broker);
  if (startMicros > 0) quotas.onHandled(slot);
}

/** Refuses an unsupported version, and names the setting of `--kafka-version` that would serve it. */
function refuseVersion(broker: RequestPorts, connection: Connection, frame: Buffer): void {
  const [apiKey, apiVersion] = [frame.readInt16BE(0), frame.readInt16BE(2)];
  const { requester } = connection;
  const name = apiName(apiKey) ?? `API ${apiKey}`;
  const clientId = clientIdOf(frame);
  // The client id is JSON-encoded to prevent log injection.
  const why = `${name} version ${apiVersion} is not supported (client ${JSON.stringify(clientId)})`;
  const release = requester.isController ? undefined : findLastReleaseWith(apiKey, apiVersion);
  if (release === undefined || broker.apis.find(apiKey, false) === undefined) {
    refuse(broker, connection, why);
    return;
  }
  requester.clientId ||= clientId ?? '';
  const advice =
    release === KAFKA_RELEASE
      ? `Kafka ${broker.config.kafkaRelease?.name} lacks it; start the broker without --kafka-version`
      : `Kafka removed it after ${release}; upgrade the client, or start the broker with --kafka-version ${release}`;
  refuse(broker, connection, `${why}: ${advice} (odradek.kafka.version)`, 'version');
}

function refuse(
  broker: RequestPorts,
  connection: Connection,
  why: string,
  kind?: RejectionKind,
): void {
  const { remoteAddress, remotePort, listenerName } = connection.requester;
  broker.connections.turnedAway.note(connection.requester, why, broker.nowMs, kind);
  broker.warnings.warn(broker.nowMs, `closing connection: ${why}`, {
    client: `${remoteAddress}:${remotePort}`,
    software:
      `${connection.requester.clientSoftwareName} ${connection.requester.clientSoftwareVersion}`.trim(),
    listener: listenerName,
  });
  broker.connections.close(connection);
}

/** Reads the client id for a log line, from the part of the header that all versions share. */
function clientIdOf(frame: Buffer): string | null {
  if (frame.length < HEADER_PREFIX_BYTES + 2) return null;
  const sizeBytes = frame.readInt16BE(HEADER_PREFIX_BYTES);
  const start = HEADER_PREFIX_BYTES + 2;
  if (sizeBytes < 0 || start + sizeBytes > frame.length) return null;
  return frame.toString('utf8', start, start + Math.min(sizeBytes, 128));
}
