/** DescribeConfigs returns the configs of a resource, with their sources and synonyms (ConfigHelper). */

import { AclOperation } from '../../../protocol/acl.ts';
import { type ConfigSet, configDefinitions } from '../../../protocol/config/config-definitions.ts';
import { ConfigSource } from '../../../protocol/config/config-source.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  DescribeConfigsRequest,
  DescribeConfigsRequestDescribeConfigsResource,
  DescribeConfigsResponse,
  DescribeConfigsResponseDescribeConfigsResult,
} from '../../../protocol/generated/describe-configs.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import {
  type ConfigDescription,
  describeBrokerConfigs,
  describeClientMetricsConfigs,
  describeDefaultBrokerConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
} from '../../core/config/config-description.ts';
import { type ApiError, apiError, invalidRequest } from '../../core/controller/api-error.ts';
import { ROOT_LOGGER } from '../../core/controller/configs/config-admin.ts';
import { isBrokerId } from '../../core/controller/configs/config-rules.ts';
import { configsOf } from '../../core/metadata/image.ts';
import { topicNameError } from '../../core/topic-names.ts';
import { rootLogLevel } from '../../node/broker-loggers.ts';
import { configAccessError } from '../../security/authorization/config-access.ts';
import type { ClusterPorts } from './cluster-ports.ts';

type Described = readonly ConfigDescription[] | ApiError;

const SET_BY_TYPE: ReadonlyMap<number, ConfigSet> = new Map([
  [ConfigResourceType.TOPIC, 'topic'],
  [ConfigResourceType.BROKER, 'broker'],
  [ConfigResourceType.CLIENT_METRICS, 'client-metrics'],
  [ConfigResourceType.GROUP, 'group'],
]);

const KNOWN_TYPES: readonly number[] = Object.values(ConfigResourceType);

/** The error for an unknown resource type. Its text is Apache Kafka's generic message for INVALID_REQUEST. */
const UNKNOWN_TYPE: ApiError = apiError(
  ErrorCode.INVALID_REQUEST,
  'This most likely occurs because of a request being malformed by the client library or the ' +
    'message was sent to an incompatible broker. See the broker logs for more details.',
);

export function handleDescribeConfigs(
  broker: ClusterPorts,
  context: RequestContext,
  request: DescribeConfigsRequest,
): void {
  // One resource of an unknown type fails the whole request, as in Apache Kafka.
  const isKnown = request.resources.every((it) => KNOWN_TYPES.includes(it.resourceType));
  const { requester } = context;
  const operation = AclOperation.DESCRIBE_CONFIGS;
  // Consoles describe all topics at once, most of which have the same configs.
  const resultByKey = new Map<string, DescribeConfigsResponseDescribeConfigsResult>();
  const results = request.resources.map((resource) => {
    const denied = isKnown
      ? configAccessError(broker.access, requester, operation, resource)
      : UNKNOWN_TYPE;
    const key = denied === null ? topicKeyOf(broker, resource) : null;
    if (key === null) return toResult(resource, denied ?? describe(broker, resource), request);
    const result = resultByKey.get(key) ?? toResult(resource, describe(broker, resource), request);
    resultByKey.set(key, result);
    return { ...result, resourceName: resource.resourceName };
  });
  if (context.apiVersion === 0) {
    for (const config of results.flatMap(({ configs }) => configs))
      config.isDefault = config.configSource === ConfigSource.DEFAULT_CONFIG;
  }
  const response: DescribeConfigsResponse = { throttleTimeMs: 0, results };
  broker.reply(context.ticket, response);
}

/** Returns a key that is equal for existing topics with the same result, or null for another resource. */
function topicKeyOf(
  { image }: ClusterPorts,
  { resourceType, resourceName, configurationKeys }: DescribeConfigsRequestDescribeConfigsResource,
): string | null {
  if (resourceType !== ConfigResourceType.TOPIC || !image.topicsByName.has(resourceName))
    return null;
  return JSON.stringify([configurationKeys, ...configsOf(image, resourceType, resourceName)]);
}

function describe(
  broker: ClusterPorts,
  resource: DescribeConfigsRequestDescribeConfigsResource,
): Described {
  const { resourceType, resourceName, configurationKeys } = resource;
  // An empty list of names selects all configs.
  const names = configurationKeys?.length === 0 ? null : configurationKeys;
  const { image, config } = broker;
  const overrides = configsOf(image, resourceType, resourceName);
  switch (resourceType) {
    case ConfigResourceType.TOPIC: {
      const error = topicNameError(resourceName);
      if (error !== null) return apiError(ErrorCode.INVALID_TOPIC_EXCEPTION, error);
      if (image.topicsByName.has(resourceName)) {
        return describeTopicConfigs(overrides, config, names);
      }
      return apiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, '');
    }
    case ConfigResourceType.BROKER: {
      if (resourceName === '') return describeDefaultBrokerConfigs(overrides, names);
      const error = brokerIdError(broker, resourceName, ' or empty string,');
      return error ?? describeBrokerConfigs(config, names);
    }
    case ConfigResourceType.BROKER_LOGGER:
      if (resourceName === '') return invalidRequest('Broker id must not be empty');
      return brokerIdError(broker, resourceName, '') ?? describeLoggers(broker, names);
    case ConfigResourceType.CLIENT_METRICS:
      if (resourceName === '') {
        return invalidRequest('Client metrics subscription name must not be empty');
      }
      return describeClientMetricsConfigs(overrides, names);
    default:
      if (resourceName === '') return invalidRequest('Group name must not be empty');
      return describeGroupConfigs(overrides, config, names);
  }
}

function describeLoggers(
  broker: ClusterPorts,
  names: readonly string[] | null,
): ConfigDescription[] {
  if (names !== null && !names.includes(ROOT_LOGGER)) return [];
  return [
    {
      name: ROOT_LOGGER,
      value: rootLogLevel(broker.logger),
      readOnly: false,
      configSource: ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG,
      isSensitive: false,
      configType: 0,
      synonyms: [],
    },
  ];
}

function brokerIdError(
  broker: ClusterPorts,
  resourceName: string,
  orWhat: string,
): ApiError | null {
  if (!isBrokerId(resourceName)) {
    return invalidRequest(`Broker id must be an integer, but it is: ${resourceName}`);
  }
  if (Number(resourceName) === broker.nodeId) return null;
  const expected = `expected ${broker.nodeId}${orWhat} but received ${resourceName}`;
  return invalidRequest(`Unexpected broker id, ${expected}`);
}

function toResult(
  resource: DescribeConfigsRequestDescribeConfigsResource,
  described: Described,
  request: DescribeConfigsRequest,
): DescribeConfigsResponseDescribeConfigsResult {
  const { resourceType, resourceName } = resource;
  if (!isList(described)) return { ...described, resourceType, resourceName, configs: [] };
  const configs = described.map((config) => ({
    ...config,
    synonyms: request.includeSynonyms ? config.synonyms.map((it) => ({ ...it })) : [],
    documentation: documentation(resourceType, config.name, request),
  }));
  return { errorCode: ErrorCode.NONE, errorMessage: '', resourceType, resourceName, configs };
}

function isList(described: Described): described is readonly ConfigDescription[] {
  return Array.isArray(described);
}

/**
 * Returns a config's documentation, generated from its definition instead of copied from Kafka. Returns null if the
 * config is unknown or the request does not ask for documentation. A logger always gets an empty string.
 */
function documentation(
  resourceType: number,
  name: string,
  request: DescribeConfigsRequest,
): string | null {
  const set = SET_BY_TYPE.get(resourceType);
  if (set === undefined) return '';
  const definition = configDefinitions(set).get(name);
  if (definition === undefined || !request.includeDocumentation) return null;
  const parts = [`A config of type ${definition.type}.`];
  parts.push(`Default: ${definition.defaultValue ?? 'none'}.`);
  if (definition.validValues !== '') parts.push(`Valid values: ${definition.validValues}.`);
  parts.push(`Importance: ${definition.importance}.`);
  return parts.join(' ');
}
