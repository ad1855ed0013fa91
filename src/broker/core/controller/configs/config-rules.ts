/**
 * Validates the configs that a resource would have after a change (ControllerConfigurationValidator, with the ELR rules
 * of ConfigurationControlManager). Broker configs are validated earlier by the broker that they apply to, because only
 * that broker knows its static properties.
 */

import { isInternalTopic } from '../../../../base/internal-topics.ts';
import {
  type ConfigSet,
  configDefinitions,
} from '../../../../protocol/config/config-definitions.ts';
import { ConfigResourceType } from '../../../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import {
  type ConfigRejection,
  validateClientMetricsConfig,
  validateGroupConfig,
  validateInheritedConfigs,
  validateTopicConfig,
} from '../../config/config-validation.ts';
import type { KafkaConfig } from '../../config/kafka-config.ts';
import { parseTopicOverride } from '../../config/topic-config.ts';
import { topicNameError } from '../../topic-names.ts';
import { type ApiError, apiError } from '../api-error.ts';

type Values = ReadonlyMap<string, string>;

const NO_VALUES: Values = new Map();

export const MIN_INSYNC_REPLICAS = 'min.insync.replicas';

/** Validates a resource's configs. `values` is the complete set after the change, and `existing` the current set. */
export function configResourceError(
  config: KafkaConfig,
  resourceType: number,
  resourceName: string,
  values: Values,
  existing: Values = NO_VALUES,
): ApiError | null {
  switch (resourceType) {
    case ConfigResourceType.TOPIC:
      return topicError(config, resourceName, values, existing);
    case ConfigResourceType.BROKER:
      if (resourceName === '' || isBrokerId(resourceName)) return null;
      return apiError(
        ErrorCode.INVALID_REQUEST,
        'Unable to parse broker name as a base 10 number.',
      );
    case ConfigResourceType.CLIENT_METRICS:
      return toApiError(validateClientMetricsConfig(resourceName, values));
    case ConfigResourceType.GROUP:
      if (resourceName === '') {
        return apiError(ErrorCode.INVALID_REQUEST, 'Default group resources are not allowed.');
      }
      return toApiError(validateGroupConfig(values, config));
    default:
      return apiError(ErrorCode.INVALID_REQUEST, `Unknown resource type ${resourceType}`);
  }
}

/** Validates the configs that the controller itself gives a new topic, but not those that the topic inherits. */
export function addedConfigsError(config: KafkaConfig, values: Values): ApiError | null {
  return values.size === 0 ? null : toApiError(validateTopicConfig(values, config, NO_VALUES));
}

function topicError(
  config: KafkaConfig,
  name: string,
  values: Values,
  existing: Values,
): ApiError | null {
  if (name === '') {
    return apiError(ErrorCode.INVALID_REQUEST, 'Default topic resources are not allowed.');
  }
  const nameError = topicNameError(name);
  if (nameError !== null) return apiError(ErrorCode.INVALID_TOPIC_EXCEPTION, nameError);
  const refusal = validateTopicConfig(values, config, existing);
  // An Apache Kafka that has been running has its internal topics, whatever a broker config has been set to since.
  if (refusal !== null || (isInternalTopic(name) && config.differsIn('createdCoordinator')))
    return toApiError(refusal);
  return toApiError(validateInheritedConfigs(values, config));
}

function toApiError(refusal: ConfigRejection | null): ApiError | null {
  return refusal === null ? null : apiError(refusal.errorCode, refusal.error);
}

/** Returns whether Java's Integer.parseInt accepts the text. */
export function isBrokerId(text: string): boolean {
  return /^[+-]?[0-9]{1,10}$/.test(text) && Math.abs(Number(text)) <= 0x7fffffff;
}

const SET_BY_RESOURCE_TYPE: { readonly [resourceType: number]: ConfigSet } = {
  [ConfigResourceType.TOPIC]: 'topic',
  [ConfigResourceType.BROKER]: 'broker',
  [ConfigResourceType.CLIENT_METRICS]: 'client-metrics',
  [ConfigResourceType.GROUP]: 'group',
};

/**
 * Returns `values` without the configs that this version ignores, so that a config left in the log by an earlier
 * version does not block a change (DefaultSupportedConfigChecker). Broker configs are all kept, because a plugin may
 * define any key.
 */
export function supportedConfigs(
  resourceType: number,
  values: Values,
  config: KafkaConfig,
): Values {
  const set = SET_BY_RESOURCE_TYPE[resourceType];
  if (set === undefined || set === 'broker') return values;
  const definitions = config.definitions(set);
  const isSupported = ([name, text]: [string, string]): boolean => {
    const definition = definitions.get(name);
    return (
      definition !== undefined && (set !== 'topic' || parseTopicOverride(definition, text) !== null)
    );
  };
  return new Map([...values].filter(isSupported));
}

/** Returns whether the config has type LIST, which APPEND and SUBTRACT require. */
export function isListConfig(resourceType: number, name: string): boolean {
  const set = SET_BY_RESOURCE_TYPE[resourceType];
  return set !== undefined && configDefinitions(set).get(name)?.type === 'LIST';
}

export function defaultConfigText(resourceType: number, name: string): string | null {
  const set = SET_BY_RESOURCE_TYPE[resourceType];
  return set === undefined ? null : (configDefinitions(set).get(name)?.defaultValue ?? null);
}
