/** Builds the requests that more than one part of the client sends, so that each is still built in one place. */
import { VERSION } from '../base/version.ts';
import type { ApiVersionsRequest } from '../protocol/generated/api-versions.ts';
import type { LeaveGroupRequest } from '../protocol/generated/leave-group.ts';
import type { OffsetFetchRequest } from '../protocol/generated/offset-fetch.ts';
import { SOFTWARE_NAME } from '../protocol/node-software.ts';

export function apiVersionsRequest(): ApiVersionsRequest {
  return {
    clientSoftwareName: SOFTWARE_NAME,
    clientSoftwareVersion: VERSION,
    clusterId: null,
    nodeId: -1,
  };
}

/** Builds a LeaveGroup request. Versions before 3 carry only the member id of the first member. */
export function leaveGroupRequest(
  groupId: string,
  members: LeaveGroupRequest['members'],
): LeaveGroupRequest {
  return { groupId, memberId: members[0]?.memberId ?? '', members };
}

/**
 * Builds an OffsetFetch request. Versions before 8 carry only the first group (KIP-709).
 *
 * @param topics Null selects all committed offsets. Otherwise the request also requires stable offsets (KIP-447).
 */
export function offsetFetchRequest(
  groupIds: readonly string[],
  topics: OffsetFetchRequest['groups'][number]['topics'],
): OffsetFetchRequest {
  return {
    groupId: groupIds[0] ?? '',
    topics,
    groups: groupIds.map((groupId) => ({ groupId, memberId: null, memberEpoch: -1, topics })),
    requireStable: topics !== null,
  };
}
