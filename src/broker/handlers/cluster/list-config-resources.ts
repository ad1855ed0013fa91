/** ListConfigResources (KIP-1142) lists the resources that DescribeConfigs can describe. */
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  ListConfigResourcesRequest,
  ListConfigResourcesResponse,
} from '../../../protocol/generated/list-config-resources.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { ClusterPorts } from './cluster-ports.ts';

/** The first request version with resource types. Version 0 is the former ListClientMetricsResources. */
const FIRST_VERSION_WITH_TYPES = 1;

const ALL_TYPES: readonly number[] = [
  ConfigResourceType.GROUP,
  ConfigResourceType.CLIENT_METRICS,
  ConfigResourceType.BROKER_LOGGER,
  ConfigResourceType.BROKER,
  ConfigResourceType.TOPIC,
];

export function handleListConfigResources(
  broker: ClusterPorts,
  context: RequestContext,
  request: ListConfigResourcesRequest,
): void {
  const response: ListConfigResourcesResponse = {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    configResources: [],
  };
  const wanted = wantedTypes(context.apiVersion, request);
  if (wanted.some((resourceType) => !ALL_TYPES.includes(resourceType))) {
    response.errorCode = ErrorCode.UNSUPPORTED_VERSION;
  } else {
    for (const resourceType of ALL_TYPES) {
      if (!wanted.includes(resourceType)) continue;
      for (const resourceName of resourceNames(broker, resourceType)) {
        response.configResources.push({ resourceName, resourceType });
      }
    }
  }
  broker.reply(context.ticket, response);
}

function wantedTypes(apiVersion: number, request: ListConfigResourcesRequest): readonly number[] {
  if (apiVersion < FIRST_VERSION_WITH_TYPES) return [ConfigResourceType.CLIENT_METRICS];
  return request.resourceTypes.length === 0 ? ALL_TYPES : request.resourceTypes;
}

function resourceNames(broker: ClusterPorts, resourceType: number): string[] {
  const { image } = broker;
  switch (resourceType) {
    case ConfigResourceType.TOPIC:
      return [...image.topicsByName.keys()];
    case ConfigResourceType.BROKER:
    case ConfigResourceType.BROKER_LOGGER:
      return [...image.brokers.keys()].map(String);
    default: {
      const resources = [...image.configs.values()];
      return resources
        .filter((resource) => resource.resourceType === resourceType)
        .map((resource) => resource.resourceName);
    }
  }
}

export function listConfigResourcesError({ errorCode }: ApiError): ListConfigResourcesResponse {
  return { throttleTimeMs: 0, errorCode, configResources: [] };
}
