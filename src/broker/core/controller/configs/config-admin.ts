/**
 * The checks that the receiving broker makes on a config change before the controller sees it (ConfigAdminManager): the
 * structure of the request, the broker's own configs, which only it can validate, and its log levels, which are not
 * stored in the metadata.
 */

import { configDefinitions } from '../../../../protocol/config/config-definitions.ts';
import { ConfigResourceType } from '../../../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { reconfigurationError } from '../../config/config-reconfiguration.ts';
import { validateBrokerConfig } from '../../config/config-validation.ts';
import type { KafkaConfig } from '../../config/kafka-config.ts';
import { invalidDynamicText } from '../../config/listener-change.ts';
import { configResourceKey } from '../../metadata/image.ts';
import { type ApiError, apiError, invalidRequest } from '../api-error.ts';
import {
  appended,
  ConfigOperation,
  type ConfigResourceChange,
  subtracted,
} from './alter-configs.ts';
import { isBrokerId, isListConfig } from './config-rules.ts';

/** Returns the reason why the node cannot switch to the TLS and SASL settings of `next`, or null if it can. */
type FindSecurityError = (next: KafkaConfig) => string | null;

/**
 * Validates config changes before they go to the controller. Returns, in request order, each resource's error, or null
 * if the resource passes.
 *
 * Broker configs are validated only if `isOwnClients` is true, which means that the node received the request as a
 * broker. A controller relies on the forwarding broker for that, and skips the check for requests sent to it directly.
 */
export function configChangeErrors(
  resources: readonly ConfigResourceChange[],
  config: KafkaConfig,
  loggerNames: ReadonlySet<string>,
  isOwnClients: boolean,
  findSecurityError: FindSecurityError,
): (ApiError | null)[] {
  const countByResource = new Map<string, number>();
  for (const { resourceType, resourceName } of resources) {
    const key = configResourceKey(resourceType, resourceName);
    countByResource.set(key, (countByResource.get(key) ?? 0) + 1);
  }
  return resources.map((resource) => {
    const key = configResourceKey(resource.resourceType, resource.resourceName);
    if (countByResource.get(key) !== 1) {
      return invalidRequest('Each resource must appear at most once.');
    }
    return resourceError(resource, config, loggerNames, isOwnClients, findSecurityError);
  });
}

function resourceError(
  resource: ConfigResourceChange,
  config: KafkaConfig,
  loggerNames: ReadonlySet<string>,
  isOwnClients: boolean,
  findSecurityError: FindSecurityError,
): ApiError | null {
  const names = resource.changes.map(({ name }) => name);
  if (new Set(names).size !== names.length) {
    return invalidRequest('Error due to duplicate config keys');
  }
  const withoutValue = resource.changes
    .filter((it) => it.configOperation !== ConfigOperation.DELETE && it.value === null)
    .map(({ name }) => name);
  if (withoutValue.length > 0) {
    return invalidRequest(`Null value not supported for : ${withoutValue.join(',')}`);
  }
  switch (resource.resourceType) {
    case ConfigResourceType.TOPIC:
    case ConfigResourceType.CLIENT_METRICS:
    case ConfigResourceType.GROUP:
      return null;
    case ConfigResourceType.BROKER:
      return isOwnClients ? brokerChangeError(resource, config, findSecurityError) : null;
    case ConfigResourceType.BROKER_LOGGER:
      if (!resource.isReplacement) return loggerChangeError(resource, config, loggerNames);
      break;
    default:
      break;
  }
  return invalidRequest(`Unknown resource type ${resource.resourceType}`);
}

function brokerChangeError(
  resource: ConfigResourceChange,
  config: KafkaConfig,
  findSecurityError: FindSecurityError,
): ApiError | null {
  const { resourceName } = resource;
  if (resourceName !== '') {
    if (!isBrokerId(resourceName)) {
      return invalidRequest(`Node id must be an integer, but it is: ${resourceName}`);
    }
    if (Number(resourceName) !== config.nodeId) {
      const message = `Unexpected broker id, expected ${config.nodeId}, but received ${resourceName}`;
      return invalidRequest(message);
    }
  }
  const existing = resourceName === '' ? config.dynamicDefaults : config.dynamicForBroker;
  const values = new Map(resource.isReplacement ? [] : existing);
  for (const { name, configOperation, value } of resource.changes) {
    if (configOperation === ConfigOperation.SET) {
      values.set(name, value!);
    } else if (configOperation === ConfigOperation.DELETE) {
      values.delete(name);
    } else {
      const isAppend = configOperation === ConfigOperation.APPEND;
      if (!isListConfig(ConfigResourceType.BROKER, name)) {
        const operation = isAppend ? 'append' : 'subtract';
        const message = `Config value ${operation} is not allowed for config key: ${name}`;
        return apiError(ErrorCode.INVALID_CONFIG, message);
      }
      const current = values.get(name) ?? configDefinitions('broker').get(name)?.defaultValue ?? '';
      values.set(name, isAppend ? appended(current, value!) : subtracted(current, value!));
    }
  }
  return brokerValuesError(values, resource, config, findSecurityError);
}

function brokerValuesError(
  asked: ReadonlyMap<string, string>,
  resource: ConfigResourceChange,
  config: KafkaConfig,
  findSecurityError: FindSecurityError,
): ApiError | null {
  // Apache Kafka removes `config.providers*` keys before validation (DynamicBrokerConfig.resolveVariableConfigs).
  const values = new Map([...asked].filter(([name]) => !name.startsWith('config.providers')));
  const isForOne = resource.resourceName !== '';
  const refusal = validateBrokerConfig(values, isForOne, config);
  // Apache Kafka reports every invalid broker config value as INVALID_REQUEST.
  if (refusal !== null) return invalidRequest(refusal.error);
  const dynamic = isForOne
    ? config.withDynamic(config.dynamicDefaults, values)
    : config.withDynamic(values, config.dynamicForBroker);
  const error = reconfigurationError(config, dynamic) ?? findSecurityError(dynamic);
  return error === null ? null : invalidRequest(invalidDynamicText(error));
}

export const ROOT_LOGGER = 'root';
/** The levels that a BROKER_LOGGER config accepts (LogLevelConfig.VALID_LOG_LEVELS). */
export const LOG_LEVELS: readonly string[] = ['FATAL', 'ERROR', 'WARN', 'INFO', 'DEBUG', 'TRACE'];

function loggerChangeError(
  resource: ConfigResourceChange,
  config: KafkaConfig,
  loggerNames: ReadonlySet<string>,
): ApiError | null {
  const { resourceName } = resource;
  if (!isBrokerId(resourceName)) {
    return invalidRequest(`Node id must be an integer, but it is: ${resourceName}`);
  }
  if (Number(resourceName) !== config.nodeId) {
    const message = `Unexpected node id. Expected ${config.nodeId}, but received ${resourceName}`;
    return invalidRequest(message);
  }
  for (const { name, configOperation, value } of resource.changes) {
    switch (configOperation) {
      case ConfigOperation.SET:
      case ConfigOperation.DELETE:
        if (!loggerNames.has(name)) {
          return apiError(ErrorCode.INVALID_CONFIG, `Logger ${name} does not exist!`);
        }
        if (configOperation === ConfigOperation.DELETE) {
          if (name !== ROOT_LOGGER) break;
          return invalidRequest('Removing the log level of the root logger is not allowed');
        }
        if (!LOG_LEVELS.includes(value!)) {
          const valid = LOG_LEVELS.join(', ');
          const message =
            `Cannot set the log level of ${name} to ${value} as it is not a supported log level. ` +
            `Valid log levels are ${valid}`;
          return apiError(ErrorCode.INVALID_CONFIG, message);
        }
        break;
      case ConfigOperation.APPEND:
        return invalidRequest('APPEND operation is not allowed for the BROKER_LOGGER resource');
      case ConfigOperation.SUBTRACT:
        return invalidRequest('SUBTRACT operation is not allowed for the BROKER_LOGGER resource');
      default:
        return invalidRequest(`Unknown operation type ${configOperation} for the logger ${name}`);
    }
  }
  return null;
}
