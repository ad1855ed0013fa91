/**
 * Preprocesses config changes before a broker forwards them to the controller (ConfigAdminManager.preprocess). The
 * broker validates its own configs first, because only it knows its static properties, and it applies logger changes
 * locally. The remaining resources go to the controller, and the client gets one combined response.
 */

import { ApiKey, requestHeaderVersion, responseHeaderVersion } from '../../protocol/api-keys.ts';
import {
  type AlterConfigsRequest,
  readAlterConfigsResponse,
  writeAlterConfigsRequest,
} from '../../protocol/generated/alter-configs.ts';
import { readRequestHeader, readResponseHeader } from '../../protocol/generated/headers.ts';
import {
  type IncrementalAlterConfigsRequest,
  type IncrementalAlterConfigsResponse,
  readIncrementalAlterConfigsResponse,
  writeIncrementalAlterConfigsRequest,
} from '../../protocol/generated/incremental-alter-configs.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import { WireWriter } from '../../protocol/wire-writer.ts';
import type { ReplySlot } from '../connections/connection.ts';
import type { Requester } from '../connections/request-context.ts';
import type { ApiError } from '../core/controller/api-error.ts';
import type { ConfigResourceChange } from '../core/controller/configs/alter-configs.ts';
import { configResourceKey } from '../core/metadata/image.ts';
import { replacingChanges } from '../handlers/controller/alter-configs.ts';
import type { ControllerPorts } from '../handlers/controller/controller-ports.ts';
import {
  incrementalChanges,
  preprocessConfigChanges,
} from '../handlers/controller/incremental-alter-configs.ts';

/** The resources of a request, with the local outcome of each. A null outcome is left to the controller. */
export type DecidedConfigs = {
  readonly resources: readonly ConfigResourceChange[];
  readonly outcomes: readonly (ApiError | null)[];
};

/**
 * Validates and authorizes an AlterConfigs or IncrementalAlterConfigs request on this broker, applies its logger
 * changes, and returns the result for each resource. Returns null for other APIs, and if every resource is left to the
 * controller.
 */
export function preprocessConfigs(
  broker: ControllerPorts,
  slot: ReplySlot,
  requester: Requester,
  request: object,
): DecidedConfigs | null {
  const resources = changesOf(slot.apiKey, request);
  if (resources === null) return null;
  const { validateOnly } = request as AlterConfigsRequest | IncrementalAlterConfigsRequest;
  const outcomes = preprocessConfigChanges(broker, requester, resources, validateOnly);
  return outcomes.every((outcome) => outcome === null) ? null : { resources, outcomes };
}

function changesOf(apiKey: number, request: object): ConfigResourceChange[] | null {
  switch (apiKey) {
    case ApiKey.AlterConfigs:
      return replacingChanges(request as AlterConfigsRequest);
    case ApiKey.IncrementalAlterConfigs:
      return incrementalChanges(request as IncrementalAlterConfigsRequest);
    default:
      return null;
  }
}

/** Re-encodes the request with only the resources that the controller must decide. Returns null if there are none. */
export function undecidedRequest(
  { apiKey, apiVersion }: ReplySlot,
  frame: Buffer,
  request: object,
  { outcomes }: DecidedConfigs,
): Buffer | null {
  if (!outcomes.includes(null)) return null;
  const reader = new WireReader(frame);
  readRequestHeader(reader, requestHeaderVersion(apiKey, apiVersion));
  const isUndecided = (_resource: unknown, at: number): boolean => outcomes[at] === null;
  const writer = new WireWriter();
  if (apiKey === ApiKey.AlterConfigs) {
    const { validateOnly, resources } = request as AlterConfigsRequest;
    const rest = { validateOnly, resources: resources.filter(isUndecided) };
    writeAlterConfigsRequest(writer, rest, apiVersion);
  } else {
    const { validateOnly, resources } = request as IncrementalAlterConfigsRequest;
    const rest = { validateOnly, resources: resources.filter(isUndecided) };
    writeIncrementalAlterConfigsRequest(writer, rest, apiVersion);
  }
  return Buffer.concat([frame.subarray(0, reader.position), writer.toBuffer()]);
}

/** Merges the local outcomes with the controller's response. `responseData` is null if there is no such response. */
export function withDecidedConfigs(
  slot: ReplySlot,
  { resources, outcomes }: DecidedConfigs,
  responseData: Buffer | null,
): IncrementalAlterConfigsResponse {
  const rest = responseData === null ? [] : responsesIn(slot, responseData);
  const answerByResource = new Map(
    rest.map((it) => [configResourceKey(it.resourceType, it.resourceName), it]),
  );
  const responses = resources.flatMap(({ resourceType, resourceName }, at) => {
    const key = configResourceKey(resourceType, resourceName);
    const outcome = outcomes[at] ?? answerByResource.get(key);
    if (outcome === undefined) return [];
    const { errorCode, errorMessage } = outcome;
    return { errorCode, errorMessage, resourceType, resourceName };
  });
  return { throttleTimeMs: 0, responses };
}

function responsesIn(
  { apiKey, apiVersion }: ReplySlot,
  responseData: Buffer,
): IncrementalAlterConfigsResponse['responses'] {
  const reader = new WireReader(responseData);
  readResponseHeader(reader, responseHeaderVersion(apiKey, apiVersion));
  const isOlder = apiKey === ApiKey.AlterConfigs;
  const read = isOlder ? readAlterConfigsResponse : readIncrementalAlterConfigsResponse;
  return read(reader, apiVersion).responses;
}
