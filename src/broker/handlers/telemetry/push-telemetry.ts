/** PushTelemetry (KIP-714) receives a client's metrics, which this node's admin server exposes. */
import { METADATA_TOPIC_ID, ZERO_UUID } from '../../../base/uuid.ts';
import { decompress } from '../../../protocol/compression/compression.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { PushTelemetryRequest } from '../../../protocol/generated/push-telemetry.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { readOtlpMetrics } from '../../core/telemetry/otlp.ts';
import { attributesOf, type TelemetryPorts } from './telemetry-ports.ts';

/** The ids that are not valid client instance ids (`Uuid.RESERVED`). */
const RESERVED_IDS: readonly string[] = [ZERO_UUID, METADATA_TOPIC_ID];

export function handlePushTelemetry(
  broker: TelemetryPorts,
  context: RequestContext,
  request: PushTelemetryRequest,
): void {
  broker.reply(context.ticket, { throttleTimeMs: 0, errorCode: push(broker, context, request) });
}

function push(
  broker: TelemetryPorts,
  context: RequestContext,
  request: PushTelemetryRequest,
): ErrorCode {
  const { clientInstances, clientMetrics, config, nowMs } = broker;
  const { clientInstanceId, compressionType, metrics } = request;
  if (RESERVED_IDS.includes(clientInstanceId)) return ErrorCode.INVALID_REQUEST;
  const attributes = attributesOf(clientInstanceId, context);
  const bytesMax = config.int('telemetry.max.bytes');
  const { connectionId } = context.requester;
  const taken = clientInstances.push(request, attributes, connectionId, nowMs, bytesMax);
  if (typeof taken === 'number') return taken;
  if (metrics.length === 0 || !config.boolean('odradek.client.metrics')) return ErrorCode.NONE;
  try {
    const points = readOtlpMetrics(decompress(compressionType, metrics, bytesMax));
    clientMetrics.take(attributes, points, taken.intervalMs, nowMs);
    return ErrorCode.NONE;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    broker.logger.debug(
      `cannot decode the metrics of client ${context.clientId}: ${error.message}`,
    );
    return ErrorCode.INVALID_RECORD;
  }
}
