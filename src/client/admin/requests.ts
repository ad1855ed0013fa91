/** What the admin calls share: the operation timeout, and retries for requests to a group coordinator. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Client } from '../client.ts';
import { retry } from '../retries.ts';

/** How long a broker may take to complete an operation: `request.timeout.ms` of Kafka's admin client. */
export const OPERATION_TIMEOUT_MS = 30_000;

/**
 * Calls `send` with the node id of the group's coordinator. While the response has a retriable error, it looks the
 * coordinator up again and retries, for about two seconds.
 */
export function withGroupCoordinator<Response extends { readonly errorCode: number } | null>(
  client: Client,
  groupId: string,
  send: (coordinatorId: number) => Promise<Response>,
): Promise<Response> {
  return retry(
    async () => send(await client.findGroupCoordinator(groupId)),
    (response) => response?.errorCode ?? ErrorCode.NONE,
  );
}

/** Returns true if a describe error means that the broker has no group of the requested type and id. */
export function isGroupMissing(errorCode: number): boolean {
  return errorCode === ErrorCode.GROUP_ID_NOT_FOUND || errorCode === ErrorCode.UNSUPPORTED_VERSION;
}

/**
 * Returns true if a listed group cannot be described: it has been deleted since, or the principal may describe only the
 * cluster, which is enough to list every group.
 */
export function isGroupHidden(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.GROUP_ID_NOT_FOUND || errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED
  );
}
