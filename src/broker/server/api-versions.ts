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
import type { RequestContext } from '../connections/request-context.ts';
import { KRAFT_VERSION_FEATURE, SUPPORTED_FEATURES } from '../core/metadata/features.ts';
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

export function handleApiVersions(
  broker: RequestPorts,
  context: RequestContext,
  request: ApiVersionsRequest,
): void {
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
  const { features, metadataOffset } = broker.image;
  const response = emptyResponse(ErrorCode.NONE);
  const asksForMetrics = broker.config.boolean('odradek.client.metrics');
  response.apiKeys = broker.apis
    .advertised(context.requester.isController)
    .filter(({ apiKey }) => asksForMetrics || !TELEMETRY_APIS.includes(apiKey));
  if (context.clientId === DIAGNOSTICS_CLIENT_ID && !context.requester.isController) {
    const { key: apiKey, minVersion, maxVersion } = describeDiagnosticsApi;
    response.apiKeys.push({ apiKey, minVersion, maxVersion });
  }
  response.supportedFeatures = SUPPORTED_FEATURES.filter(
    (it) => context.apiVersion >= FIRST_VERSION_WITH_ZERO_RANGES || it.minSupportedVersion > 0,
  ).map((it) => ({
    name: it.name,
    minVersion: it.minSupportedVersion,
    maxVersion: it.maxSupportedVersion,
  }));
  response.finalizedFeaturesEpoch = metadataOffset;
  response.finalizedFeatures = [...features].map(([name, level]) => ({
    name,
    maxVersionLevel: level,
    minVersionLevel: level,
  }));
  // `kraft.version` comes from a control record of the quorum, not from a feature record. Level 0 is omitted.
  const { kraftVersion } = broker.quorum;
  if (kraftVersion > 0) {
    response.finalizedFeatures.push({
      name: KRAFT_VERSION_FEATURE,
      maxVersionLevel: kraftVersion,
      minVersionLevel: kraftVersion,
    });
  }
  broker.reply(context.ticket, response);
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
export function unsupportedApiVersions(apis: ApiTable<RequestPorts>): ApiVersionsResponse {
  const response = emptyResponse(ErrorCode.UNSUPPORTED_VERSION);
  const { minVersion, maxVersion } = apis.get(ApiKey.ApiVersions);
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
