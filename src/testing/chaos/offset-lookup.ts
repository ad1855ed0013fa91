/** Recognizes the request with which a member learns where to continue after a rebalance. */
import { ApiKey } from '../../protocol/api-keys.ts';
import type { OffsetFetchRequest } from '../../protocol/generated/offset-fetch.ts';
import type { SeenRequest } from '../faults/seen-request.ts';

/** Returns whether a request is an OffsetFetch for the group. From version 8 on, it lists its groups. */
export function looksUpOffsets({ api, request }: SeenRequest, groupId: string): boolean {
  if (api.key !== ApiKey.OffsetFetch) return false;
  const lookup = request as OffsetFetchRequest;
  return [lookup, ...lookup.groups].some((it) => it.groupId === groupId);
}
