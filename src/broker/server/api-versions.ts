/**
 * ApiVersions (KIP-35, KIP-511, KIP-584) reports the APIs that this node serves and the cluster's finalized features.
 * It advertises only versions that are fully implemented.
 */

import { ApiKey } from '../../protocol/api-keys.ts';
import {
  DIAGNOSTICS_CLIENT_ID,
  describeDiagnosticsApi,
} from '../../protocol/describe-diagnostics.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from '../../protocol/generated/api-versions.ts';
import { isNodeSoftware } from '../../protocol/node-software.ts';
import type { RequestContext, Requester } from '../connections/request-context.ts';
import { KRAFT_VERSION_FEATURE, supportedFeatures } from '../core/metadata/features.ts';
import type { ApiTable } from './api-table.ts';
import type { RequestPorts } from './request-ports.ts';

const FIRST_VERSION_WITH_SOFTWARE_NAME = 3;
/**
 * The first ApiVersions version whose response includes features with a minimum level of 0. Older clients cannot parse
 * those (KAFKA-17011).
 */
const FIRST_VERSION_WITH_ZERO_RANGES = 4;

/** The valid client software names and versions (ApiVersionsRequest.isValid). */
const SOFTWARE_NAME: RegExp = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;

/**
 * The client telemetry APIs (KIP-714). They are advertised only with `odradek.client.metrics`, so that clients do not
 * request subscriptions needlessly.
 */
const TELEMETRY_APIS: readonly number[] = [ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry];

/**
 * Returns the APIs that a connection may use. Other nodes are exempt from `odradek.kafka.version`, because replication
 * and transactions are the same whichever release the clients see.
 */
export function apisFor(broker: RequestPorts, requester: Requester): ApiTable<RequestPorts> {
  const { apis, clientApis } = broker;
  return clientApis === apis || isNodeSoftware(requester) ? apis : clientApis;
}

export function handleApiVersions(
  broker: RequestPorts,
  context: RequestContext,
  request: ApiVersionsRequest,
): void {
  broker.earlyFetches?.onApiVersions(context);
  if (context.apiVersion >= FIRST_VERSION_WITH_SOFTWARE_NAME) {
    const { clientSoftwareName, clientSoftwareVersion } = request;
    if (!SOFTWARE_NAME.test(clientSoftwareName) || !SOFTWARE_NAME.test(clientSoftwareVersion)) {
      broker.reply(context.ticket, emptyResponse(ErrorCode.INVALID_REQUEST));
      return;
    }
    context.requester.clientSoftwareName = clientSoftwareName;
    context.requester.clientSoftwareVersion = clientSoftwareVersion;
  }
  const misrouted = destinationError(broker, context, request);
  if (misrouted !== ErrorCode.NONE) {
    broker.reply(context.ticket, emptyResponse(misrouted));
    return;
  }
  const response = emptyResponse(ErrorCode.NONE);
  const asksForMetrics = broker.config.boolean('odradek.client.metrics');
  response.apiKeys = apisFor(broker, context.requester)
    .advertised(context.requester.isController)
    .filter(({ apiKey }) => asksForMetrics || !TELEMETRY_APIS.includes(apiKey));
  if (context.clientId === DIAGNOSTICS_CLIENT_ID && !context.requester.isController) {
    const { key: apiKey, minVersion, maxVersion } = describeDiagnosticsApi;
    response.apiKeys.push({ apiKey, minVersion, maxVersion });
  }
  addFeatures(broker, context, response);
  broker.reply(context.ticket, response);
}

function addFeatures(
  { config: { kafkaRelease }, image, quorum }: RequestPorts,
  { apiVersion, requester }: RequestContext,
  response: ApiVersionsResponse,
): void {
  const isShown = (name: string): boolean =>
    kafkaRelease === null || requester.isController || kafkaRelease.maxLevelByFeature.has(name);
  response.supportedFeatures = supportedFeatures(kafkaRelease)
    .filter((it) => apiVersion >= FIRST_VERSION_WITH_ZERO_RANGES || it.minSupportedVersion > 0)
    .filter(({ name }) => isShown(name))
    .map((it) => ({
      name: it.name,
      minVersion: it.minSupportedVersion,
      maxVersion: it.maxSupportedVersion,
    }));
  response.finalizedFeaturesEpoch = image.metadataOffset;
  // `kraft.version` comes from a control record of the quorum, not from a feature record.
  response.finalizedFeatures = [
    ...image.features,
    [KRAFT_VERSION_FEATURE, quorum.kraftVersion] as const,
  ]
    .filter(([name, level]) => level > 0 && isShown(name))
    .map(([name, level]) => ({ name, maxVersionLevel: level, minVersionLevel: level }));
}

/**
 * Checks the cluster and the node that the client expects at this address, which it names both or not at all
 * (KIP-1242). As in Apache Kafka, controllers do not compare them.
 */
function destinationError(
  broker: RequestPorts,
  { requester }: RequestContext,
  { clusterId, nodeId }: ApiVersionsRequest,
): ErrorCode {
  if ((clusterId === null) !== (nodeId === -1)) return ErrorCode.INVALID_REQUEST;
  if (clusterId === null || requester.isController) return ErrorCode.NONE;
  const isThisNode = clusterId === broker.quorum.clusterId && nodeId === broker.nodeId;
  return isThisNode ? ErrorCode.NONE : ErrorCode.REBOOTSTRAP_REQUIRED;
}

/** Builds the response to an unsupported ApiVersions version. It is always encoded as version 0. */
export function unsupportedApiVersions(
  broker: RequestPorts,
  requester: Requester,
): ApiVersionsResponse {
  const response = emptyResponse(ErrorCode.UNSUPPORTED_VERSION);
  const apis = apisFor(broker, requester);
  const { minVersion, maxVersion } = apis.find(ApiKey.ApiVersions, requester.isController)!;
  response.apiKeys = [{ apiKey: ApiKey.ApiVersions, minVersion, maxVersion }];
  return response;
}

function emptyResponse(errorCode: ErrorCode): ApiVersionsResponse {
  return {
    errorCode,
    apiKeys: [],
    throttleTimeMs: 0,
    supportedFeatures: [],
    finalizedFeaturesEpoch: -1,
    finalizedFeatures: [],
    zkMigrationReady: false,
  };
}
