/**
 * IncrementalAlterConfigs changes individual configs. This node first makes the checks that depend on its own config
 * (core/controller/configs/config-admin), and the local or remote controller handles the rest. Logger changes are
 * applied on this node and never reach the controller.
 */

import { AclOperation } from '../../../protocol/acl.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import type { IncrementalAlterConfigsRequest } from '../../../protocol/generated/incremental-alter-configs.ts';
import type { RequestContext, Requester } from '../../connections/request-context.ts';
import { type ApiError, NO_ERROR } from '../../core/controller/api-error.ts';
import {
  ConfigOperation,
  type ConfigResourceChange,
} from '../../core/controller/configs/alter-configs.ts';
import { configChangeErrors } from '../../core/controller/configs/config-admin.ts';
import { LOGGER_NAMES, setRootLogLevel } from '../../node/broker-loggers.ts';
import { securityChangeError } from '../../security/authentication/check-access-config.ts';
import { configAccessError } from '../../security/authorization/config-access.ts';
import type { ControllerPorts } from './controller-ports.ts';

export function handleIncrementalAlterConfigs(
  broker: ControllerPorts,
  context: RequestContext,
  request: IncrementalAlterConfigsRequest,
): void {
  alterConfigs(broker, context, incrementalChanges(request), request.validateOnly);
}

export function incrementalChanges(
  request: IncrementalAlterConfigsRequest,
): ConfigResourceChange[] {
  return request.resources.map(({ resourceType, resourceName, configs }) => ({
    resourceType,
    resourceName,
    changes: configs,
    isReplacement: false,
  }));
}

/** Handles both AlterConfigs and IncrementalAlterConfigs, whose responses have the same form. */
export function alterConfigs(
  broker: ControllerPorts,
  context: RequestContext,
  resources: readonly ConfigResourceChange[],
  isValidateOnly: boolean,
): void {
  const { ticket, requester } = context;
  const outcomes = preprocessConfigChanges(broker, requester, resources, isValidateOnly);
  const isForwarded = (broker.connections.findSlot(ticket)?.inner ?? null) !== null;
  const isDirect = requester.isController && !isForwarded;
  const command = { ticket, resources, outcomes, isValidateOnly, isDirect };
  broker.controller.submit({ kind: 'alterConfigs', ...command });
}

/**
 * Validates and authorizes each resource of a config change on this node, and applies logger changes. Returns one entry
 * per resource: its error, NO_ERROR for an accepted logger change, or null if the controller must handle it.
 */
export function preprocessConfigChanges(
  broker: ControllerPorts,
  requester: Requester,
  resources: readonly ConfigResourceChange[],
  isValidateOnly: boolean,
): (ApiError | null)[] {
  const { isController } = requester;
  const errors = configChangeErrors(resources, broker.config, LOGGER_NAMES, !isController, (next) =>
    securityChangeError(broker.config, next, broker.findKeyStoreProblem),
  );
  return resources.map((resource, at): ApiError | null => {
    // Authorize first. Validation reveals which loggers and key stores exist.
    const error = accessError(broker, requester, resource) ?? errors[at] ?? null;
    if (error !== null || resource.resourceType !== ConfigResourceType.BROKER_LOGGER) return error;
    if (!isValidateOnly) setLogLevels(broker, resource);
    return NO_ERROR;
  });
}

/**
 * Returns the authorization error for a config change, or null if it is allowed. Changing a controller's log levels
 * requires CLUSTER_ACTION instead of ALTER_CONFIGS, because they are not cluster configs.
 */
function accessError(
  broker: ControllerPorts,
  requester: Requester,
  resource: ConfigResourceChange,
): ApiError | null {
  const { ALTER_CONFIGS, CLUSTER_ACTION } = AclOperation;
  const isLogger = resource.resourceType === ConfigResourceType.BROKER_LOGGER;
  const operation = isLogger && requester.isController ? CLUSTER_ACTION : ALTER_CONFIGS;
  const error = configAccessError(broker.access, requester, operation, resource);
  // A broker denies a change of loggers or broker configs without an error message.
  const isOfBroker = isLogger || resource.resourceType === ConfigResourceType.BROKER;
  const isSilent = isOfBroker && !requester.isController;
  return error !== null && isSilent ? { ...error, errorMessage: null } : error;
}

function setLogLevels(broker: ControllerPorts, resource: ConfigResourceChange): void {
  for (const { configOperation, value } of resource.changes) {
    if (configOperation === ConfigOperation.SET) setRootLogLevel(broker.logger, value!);
  }
}
