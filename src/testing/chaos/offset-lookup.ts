/** Recognizes the request with which a member learns where to continue after a rebalance. */
import { ApiKey } from '../../protocol/api-keys.ts';
import type { OffsetFetchRequest } from '../../protocol/generated/offset-fetch.ts';
import type { SeenRequest } from '../faults/seen-request.ts';

/** Returns whether a request is an OffsetFetch for the group. */
export function looksUpOffsets(seen: SeenRequest, groupId: string): boolean {
  return lookedUpGroups(seen).includes(groupId);
}

/** Returns the groups of an OffsetFetch request, which lists them from version 8 on. Any other request has none. */
export function lookedUpGroups({ api, request }: SeenRequest): string[] {
  if (api.key !== ApiKey.OffsetFetch) return [];
  const lookup = request as OffsetFetchRequest;
  return (lookup.groups.length > 0 ? lookup.groups : [lookup]).map((it) => it.groupId);
}
