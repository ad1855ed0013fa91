// Generated from ../schema/unregister-controller.schema by ../generator, do not edit.
import type { Api, Forwardable, WithErrorResponse } from '../api.ts';
import type { WireReader } from '../wire-reader.ts';
import type { WireWriter } from '../wire-writer.ts';

export type UnregisterControllerRequest = {
  controllerId: number;
};

export type UnregisterControllerResponse = {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
};

export function readUnregisterControllerRequest(r: WireReader, _version: number): UnregisterControllerRequest {
  const controllerId = r.int32();
  r.skipTaggedFields();
  return { controllerId };
}

export function writeUnregisterControllerRequest(w: WireWriter, m: UnregisterControllerRequest, _version: number): void {
  w.int32(m.controllerId);
  w.unsignedVarint(0);
}

export function readUnregisterControllerResponse(r: WireReader, _version: number): UnregisterControllerResponse {
  // Responses come from a node that we called, so the allocation budget does not apply.
  r.budgetBytes = Number.POSITIVE_INFINITY;
  const throttleTimeMs = r.int32();
  const errorCode = r.int16();
  const errorMessage = r.compactNullableString();
  r.skipTaggedFields();
  return { throttleTimeMs, errorCode, errorMessage };
}

export function writeUnregisterControllerResponse(w: WireWriter, m: UnregisterControllerResponse, _version: number): void {
  w.int32(m.throttleTimeMs);
  w.int16(m.errorCode);
  w.compactNullableString(m.errorMessage);
  w.unsignedVarint(0);
}

export const unregisterControllerApi: Api<UnregisterControllerRequest, UnregisterControllerResponse> & Forwardable & WithErrorResponse<UnregisterControllerResponse> = {
  key: 94, name: 'UnregisterController', minVersion: 0, maxVersion: 0,
  read: readUnregisterControllerRequest, write: writeUnregisterControllerResponse,
  throttleTimeFirstSince: 0,
  errorResponse: (e) => ({ throttleTimeMs: 0, errorCode: e.errorCode, errorMessage: e.errorMessage }),
};

export const unregisterController: Api<UnregisterControllerResponse, UnregisterControllerRequest> = {
  key: 94, name: 'UnregisterController', minVersion: 0, maxVersion: 0,
  read: readUnregisterControllerResponse, write: writeUnregisterControllerRequest,
};
