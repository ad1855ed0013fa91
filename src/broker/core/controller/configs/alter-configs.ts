/**
 * AlterConfigs and IncrementalAlterConfigs on the controller (ConfigurationControlManager). The incremental API gives
 * an operation for each key. The legacy API gives the complete set of keys, and resets any key that it omits. Each
 * resource changes atomically.
 *
 * Broker configs are written even when they are unchanged: the record makes brokers reload the file that a value points
 * to, such as a key store (KAFKA-14136).
 */

import { ConfigResourceType } from '../../../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { IncrementalAlterConfigsResponse } from '../../../../protocol/generated/incremental-alter-configs.ts';
import { STRING_BYTES_MAX } from '../../../../protocol/wire-writer.ts';
import type { KafkaConfig } from '../../config/kafka-config.ts';
import { MetadataVersion } from '../../metadata/features.ts';
import { configsOf, type MetadataImageView, metadataVersionOf } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { metadataVersionName } from '../../metadata/release-versions.ts';
import { type ApiError, apiError, NO_ERROR } from '../api-error.ts';
import type { ControllerContext } from '../controller-context.ts';
import { recordsError } from '../record-limits.ts';
import { isElrEnabled } from '../topics/topic-rules.ts';
import {
  configResourceError,
  defaultConfigText,
  isListConfig,
  MIN_INSYNC_REPLICAS,
  supportedConfigs,
} from './config-rules.ts';

const CORDONED_LOG_DIRS = 'cordoned.log.dirs';

/** The operations of IncrementalAlterConfigs (AlterConfigOp.OpType). */
export const ConfigOperation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

export type ConfigChange = {
  readonly name: string;
  readonly configOperation: number;
  readonly value: string | null;
};

export type ConfigResourceChange = {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly changes: readonly ConfigChange[];
  /** True for the legacy AlterConfigs API, which resets every key that is not in `changes`. */
  readonly isReplacement: boolean;
};

export type AlterConfigsCommand = {
  readonly resources: readonly ConfigResourceChange[];
  /**
   * For each resource, the result if the broker that received the request has already decided it, or null if the
   * controller must decide.
   */
  readonly outcomes: readonly (ApiError | null)[];
  readonly isValidateOnly: boolean;
  /** True if the client sent the request directly to a controller, so no broker has validated it. */
  readonly isDirect: boolean;
};

type ChangedValue = { readonly name: string; readonly value: string | null };

export function decideAlterConfigs(
  { image, config }: ControllerContext,
  { resources, outcomes, isValidateOnly, isDirect }: AlterConfigsCommand,
  records: MetadataRecord[],
): IncrementalAlterConfigsResponse {
  const newRecords: MetadataRecord[] = [];
  const decided = resources.map(
    (resource, at) => outcomes[at] ?? alterOne(image, config, resource, isDirect, newRecords),
  );
  const excess = recordsError(image, newRecords);
  if (excess === null && !isValidateOnly) for (const record of newRecords) records.push(record);
  const responses = resources.map(({ resourceType, resourceName }, at) => {
    const outcome = outcomes[at] ?? excess ?? decided[at]!;
    return { ...outcome, resourceType, resourceName };
  });
  return { throttleTimeMs: 0, responses };
}

function alterOne(
  image: MetadataImageView,
  config: KafkaConfig,
  resource: ConfigResourceChange,
  isDirect: boolean,
  records: MetadataRecord[],
): ApiError {
  const { resourceType, resourceName } = resource;
  const stored = configsOf(image, resourceType, resourceName);
  const existing = supportedConfigs(resourceType, stored, config);
  const changed: ChangedValue[] = [];
  for (const change of resource.changes) {
    const current = existing.get(change.name) ?? null;
    const next = changedValue(resourceType, change, current);
    if (typeof next !== 'string' && next !== null) return next;
    // Unlike in Apache Kafka, a stored config that this release does not know can be deleted.
    const isUnchanged = next === null ? !stored.has(change.name) : next === current;
    if (isUnchanged && resourceType !== ConfigResourceType.BROKER) continue;
    changed.push({ name: change.name, value: next });
  }
  if (resource.isReplacement) {
    const named = new Set(resource.changes.map(({ name }) => name));
    for (const name of stored.keys()) {
      // `existing` omits a topic config whose stored value is invalid.
      const isKnown = existing.has(name) || config.definitions('topic').has(name);
      if (isKnown && !named.has(name)) changed.push({ name, value: null });
    }
  }
  const values = new Map(existing);
  for (const { name, value } of changed) {
    if (value === null) values.delete(name);
    else values.set(name, value);
  }
  const error =
    minInsyncReplicasError(image, resourceType, resourceName, changed) ??
    cordonedLogDirsError(image, resourceType, changed, existing, isDirect) ??
    configResourceError(config, resourceType, resourceName, values, existing) ??
    existenceError(image, resourceType, resourceName);
  if (error !== null) return error;
  pushConfigRecords(image, resourceType, resourceName, changed, records);
  return NO_ERROR;
}

function changedValue(
  resourceType: number,
  change: ConfigChange,
  current: string | null,
): string | null | ApiError {
  const { name, configOperation, value } = change;
  switch (configOperation) {
    case ConfigOperation.SET:
      return value;
    case ConfigOperation.DELETE:
      return null;
    case ConfigOperation.APPEND:
    case ConfigOperation.SUBTRACT:
      return changedList(resourceType, change, current);
    default: {
      const message = `Unknown operation ${configOperation} for the config ${name}.`;
      return apiError(ErrorCode.INVALID_REQUEST, message);
    }
  }
}

function changedList(
  resourceType: number,
  change: ConfigChange,
  current: string | null,
): string | ApiError {
  const isAppend = change.configOperation === ConfigOperation.APPEND;
  // Apache Kafka's controller knows the types of only the configs of topics and brokers.
  const knowsTypes =
    resourceType === ConfigResourceType.TOPIC || resourceType === ConfigResourceType.BROKER;
  if (!knowsTypes || !isListConfig(resourceType, change.name)) {
    const operation = isAppend ? 'APPEND' : 'SUBTRACT';
    const message = `Can't ${operation} to key ${change.name} because its type is not LIST.`;
    return apiError(ErrorCode.INVALID_CONFIG, message);
  }
  const start = current ?? defaultConfigText(resourceType, change.name) ?? '';
  if (!isAppend) return subtracted(start, change.value ?? '');
  const list = appended(start, change.value ?? '');
  // A ConfigRecord cannot store a longer value, and the controller's image must not differ from the log.
  if (Buffer.byteLength(list) <= STRING_BYTES_MAX) return list;
  const message = `The value of ${change.name} would be longer than ${STRING_BYTES_MAX} bytes.`;
  return apiError(ErrorCode.INVALID_CONFIG, message);
}

function listParts(text: string): string[] {
  return text.split(',').filter((part) => part !== '');
}

export function appended(current: string, value: string): string {
  const parts = listParts(current);
  const known = new Set(parts);
  for (const part of listParts(value)) {
    if (!known.has(part)) parts.push(part);
    known.add(part);
  }
  return parts.join(',');
}

export function subtracted(current: string, value: string): string {
  const goneCounts = new Map<string, number>();
  for (const part of listParts(value)) goneCounts.set(part, (goneCounts.get(part) ?? 0) + 1);
  // SUBTRACT removes one occurrence of an item, starting with the first, for each time that `value` lists it.
  const isGone = (part: string): boolean => {
    const count = goneCounts.get(part) ?? 0;
    if (count > 0) goneCounts.set(part, count - 1);
    return count > 0;
  };
  const kept = listParts(current).filter((part) => !isGone(part));
  return kept.join(',');
}

/**
 * Returns an error if ELR is enabled and the change alters `min.insync.replicas` for one broker or removes its
 * cluster-wide value. ELR needs a single cluster-wide value (KIP-966).
 */
function minInsyncReplicasError(
  image: MetadataImageView,
  resourceType: number,
  resourceName: string,
  changed: readonly ChangedValue[],
): ApiError | null {
  if (resourceType !== ConfigResourceType.BROKER || !isElrEnabled(image)) return null;
  const change = changed.find(({ name }) => name === MIN_INSYNC_REPLICAS);
  if (change === undefined) return null;
  if (resourceName !== '') {
    const message = `Broker-level ${MIN_INSYNC_REPLICAS} cannot be altered while ELR is enabled.`;
    return apiError(ErrorCode.INVALID_CONFIG, message);
  }
  if (change.value !== null) return null;
  const message = `Cluster-level ${MIN_INSYNC_REPLICAS} cannot be removed while ELR is enabled.`;
  return apiError(ErrorCode.INVALID_CONFIG, message);
}

/**
 * Validates a change of `cordoned.log.dirs` (KIP-1066). Below the required metadata version the controller would not
 * learn of cordoned directories and would keep placing replicas there. The controller knows directories only by id, so
 * a request that no broker has validated may list only paths that are already cordoned.
 */
function cordonedLogDirsError(
  image: MetadataImageView,
  resourceType: number,
  changed: readonly ChangedValue[],
  existing: ReadonlyMap<string, string>,
  isDirect: boolean,
): ApiError | null {
  const change = changed.find(({ name }) => name === CORDONED_LOG_DIRS);
  if (resourceType !== ConfigResourceType.BROKER || change === undefined) return null;
  const needed = MetadataVersion.CORDONED_LOG_DIRS;
  if (metadataVersionOf(image) < needed) {
    const message =
      'The cordoned.log.dirs configuration value cannot be set because it requires ' +
      `metadata.version >= ${metadataVersionName(needed)}`;
    return apiError(ErrorCode.INVALID_CONFIG, message);
  }
  const current = pathsIn(existing.get(CORDONED_LOG_DIRS));
  if (!isDirect || pathsIn(change.value).every((path) => current.includes(path))) return null;
  const message =
    'When updating cordoned.log.dirs via controllers,  ' +
    'the new value must be a subset of the current configuration value.';
  return apiError(ErrorCode.INVALID_CONFIG, message);
}

function pathsIn(list: string | null = null): string[] {
  const text = list?.trim() ?? '';
  return text === '' ? [] : text.split(/\s*,\s*/);
}

function existenceError(
  image: MetadataImageView,
  resourceType: number,
  resourceName: string,
): ApiError | null {
  if (resourceType === ConfigResourceType.TOPIC && !image.topicsByName.has(resourceName)) {
    const message = `The topic '${resourceName}' does not exist.`;
    return apiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
  }
  if (resourceType === ConfigResourceType.BROKER && resourceName !== '') {
    const nodeId = Number(resourceName);
    if (image.brokers.has(nodeId) || image.controllers.has(nodeId)) return null;
    return apiError(ErrorCode.BROKER_ID_NOT_REGISTERED, `No node with id ${nodeId} found.`);
  }
  return null;
}

function pushConfigRecords(
  image: MetadataImageView,
  resourceType: number,
  resourceName: string,
  changed: readonly ChangedValue[],
  records: MetadataRecord[],
): void {
  for (const { name, value } of changed) {
    records.push({ kind: 'ConfigRecord', resourceType, resourceName, name, value });
    if (name === MIN_INSYNC_REPLICAS) pushClearElr(image, resourceType, resourceName, records);
  }
}

/** Clears the ELR after a change of `min.insync.replicas`, because the ELR was computed with the old value. */
function pushClearElr(
  image: MetadataImageView,
  resourceType: number,
  resourceName: string,
  records: MetadataRecord[],
): void {
  if (!isElrEnabled(image)) return;
  if (resourceType === ConfigResourceType.TOPIC) {
    records.push({ kind: 'ClearElrRecord', topicName: resourceName });
  } else if (resourceType === ConfigResourceType.BROKER && resourceName === '') {
    records.push({ kind: 'ClearElrRecord', topicName: '' });
  }
}
