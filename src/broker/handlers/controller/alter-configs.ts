/** AlterConfigs, the non-incremental API, resets every config that the request omits to its default. */

import type {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from '../../../protocol/generated/alter-configs.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import {
  ConfigOperation,
  type ConfigResourceChange,
} from '../../core/controller/configs/alter-configs.ts';
import type { ControllerPorts } from './controller-ports.ts';
import { alterConfigs } from './incremental-alter-configs.ts';

export function handleAlterConfigs(
  broker: ControllerPorts,
  context: RequestContext,
  request: AlterConfigsRequest,
): void {
  alterConfigs(broker, context, replacingChanges(request), request.validateOnly);
}

export function replacingChanges(request: AlterConfigsRequest): ConfigResourceChange[] {
  const configOperation = ConfigOperation.SET;
  return request.resources.map(({ resourceType, resourceName, configs }) => ({
    resourceType,
    resourceName,
    changes: configs.map(({ name, value }) => ({ name, value, configOperation })),
    isReplacement: true,
  }));
}

export function alterConfigsError(
  error: ApiError,
  { resources }: { resources: readonly { resourceType: number; resourceName: string }[] },
): AlterConfigsResponse {
  const responses = resources.map(({ resourceType, resourceName }) => ({
    resourceType,
    resourceName,
    ...error,
  }));
  return { throttleTimeMs: 0, responses };
}
