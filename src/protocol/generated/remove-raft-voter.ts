// Generated from ../schema/remove-raft-voter.schema by ../generator, do not edit.
import type { Api, Forwardable, WithErrorResponse } from '../api.ts';
import type { WireReader } from '../wire-reader.ts';
import type { WireWriter } from '../wire-writer.ts';

export type RemoveRaftVoterRequest = {
  clusterId: string | null;
  voterId: number;
  voterDirectoryId: string;
};

export type RemoveRaftVoterResponse = {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
};

export function readRemoveRaftVoterRequest(r: WireReader, _version: number): RemoveRaftVoterRequest {
  const clusterId = r.compactNullableString();
  const voterId = r.int32();
  const voterDirectoryId = r.uuid();
  r.skipTaggedFields();
  return { clusterId, voterId, voterDirectoryId };
}

export function writeRemoveRaftVoterRequest(w: WireWriter, m: RemoveRaftVoterRequest, _version: number): void {
  w.compactNullableString(m.clusterId);
  w.int32(m.voterId);
  w.uuid(m.voterDirectoryId);
  w.unsignedVarint(0);
}

export function readRemoveRaftVoterResponse(r: WireReader, _version: number): RemoveRaftVoterResponse {
  // Responses come from a node that we called, so the allocation budget does not apply.
  r.budgetBytes = Number.POSITIVE_INFINITY;
  const throttleTimeMs = r.int32();
  const errorCode = r.int16();
  const errorMessage = r.compactNullableString();
  r.skipTaggedFields();
  return { throttleTimeMs, errorCode, errorMessage };
}

export function writeRemoveRaftVoterResponse(w: WireWriter, m: RemoveRaftVoterResponse, _version: number): void {
  w.int32(m.throttleTimeMs);
  w.int16(m.errorCode);
  w.compactNullableString(m.errorMessage);
  w.unsignedVarint(0);
}

export const removeRaftVoterApi: Api<RemoveRaftVoterRequest, RemoveRaftVoterResponse> & Forwardable & WithErrorResponse<RemoveRaftVoterResponse> = {
  key: 81, name: 'RemoveRaftVoter', minVersion: 0, maxVersion: 0,
  read: readRemoveRaftVoterRequest, write: writeRemoveRaftVoterResponse,
  throttleTimeFirstSince: 0,
  errorResponse: (e) => ({ throttleTimeMs: 0, errorCode: e.errorCode, errorMessage: e.errorMessage }),
};

export const removeRaftVoter: Api<RemoveRaftVoterResponse, RemoveRaftVoterRequest> = {
  key: 81, name: 'RemoveRaftVoter', minVersion: 0, maxVersion: 0,
  read: readRemoveRaftVoterResponse, write: writeRemoveRaftVoterRequest,
};
