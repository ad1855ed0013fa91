/**
 * Authorizes REST requests by the brokers' ACLs on the config topic. A connector runs with the worker's credentials
 * and can read the worker's files, and its config holds passwords. So a caller may do through the API only what the
 * ACLs let it do to the config topic directly.
 */
import { type CallerAccess, isCallerAuthorized } from '../../client/caller-authorization.ts';
import { parseCredentials } from '../../http/basic-authentication.ts';
import type { Request } from '../../http/fastify.ts';
import { AclOperation } from '../../protocol/acl.ts';
import { ApiError } from '../worker/herder/api-error.ts';
import { DEFAULT_MODE, type WorkerSettings } from '../worker/settings/worker-settings.ts';

/** Rejects with status 403 unless the caller has the Read ACL for a GET request, or the Write ACL for any other. */
export async function authorize(
  callers: CallerAccess,
  { mode }: WorkerSettings,
  { method, headers }: Request,
): Promise<void> {
  // A standalone worker has no config topic, and uses the ACLs of the default name.
  const topic = (mode.kind === 'distributed' ? mode : DEFAULT_MODE).configTopic.name;
  const isRead = method === 'GET' || method === 'HEAD';
  const operation = isRead ? AclOperation.READ : AclOperation.WRITE;
  const login = parseCredentials(headers.authorization);
  if (await isCallerAuthorized(callers, login, operation, topic)) return;
  throw new ApiError(
    403,
    `User is denied this operation: it requires the ${isRead ? 'Read' : 'Write'} ACL on topic ${topic}`,
  );
}
