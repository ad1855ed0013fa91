/** GetTelemetrySubscriptions (KIP-714) tells a client which metrics to push, and how often. */
import { ZERO_UUID } from '../../../base/uuid.ts';
import { CompressionType } from '../../../protocol/compression/compression.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  GetTelemetrySubscriptionsRequest,
  GetTelemetrySubscriptionsResponse,
} from '../../../protocol/generated/get-telemetry-subscriptions.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { attributesOf, type TelemetryPorts } from './telemetry-ports.ts';

/** The accepted compression types, in order of preference. */
const COMPRESSION_TYPES: readonly number[] = [
  CompressionType.ZSTD,
  CompressionType.LZ4,
  CompressionType.GZIP,
  CompressionType.SNAPPY,
];

export function handleGetTelemetrySubscriptions(
  broker: TelemetryPorts,
  context: RequestContext,
  request: GetTelemetrySubscriptionsRequest,
): void {
  const { clientInstances, config, nowMs } = broker;
  const isNew = request.clientInstanceId === ZERO_UUID;
  const clientInstanceId = isNew ? clientInstances.newId() : request.clientInstanceId;
  const attributes = attributesOf(clientInstanceId, context);
  const wanted = clientInstances.getSubscription(attributes, context.requester.connectionId, nowMs);
  const response: GetTelemetrySubscriptionsResponse = {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    clientInstanceId: ZERO_UUID,
    subscriptionId: 0,
    acceptedCompressionTypes: [],
    pushIntervalMs: 0,
    telemetryMaxBytes: 0,
    deltaTemporality: false,
    requestedMetrics: [],
  };
  if (typeof wanted === 'number') {
    response.errorCode = wanted;
  } else {
    response.clientInstanceId = clientInstanceId;
    response.subscriptionId = wanted.id;
    response.acceptedCompressionTypes = COMPRESSION_TYPES.slice();
    response.pushIntervalMs = wanted.intervalMs;
    response.telemetryMaxBytes = config.int('telemetry.max.bytes');
    response.deltaTemporality = true;
    response.requestedMetrics = wanted.metrics.slice();
  }
  broker.reply(context.ticket, response);
}
