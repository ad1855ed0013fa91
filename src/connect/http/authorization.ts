/**
 * Authorizes REST requests by the brokers' ACLs on the config topic. A connector runs with the worker's credentials
 * and can read the worker's files, and its config holds passwords. So a caller may do through the API only what the
 * ACLs let it do to the config topic directly.
 */
import { BrokerPasswordVerifier } from '../../client/broker-password-verifier.ts';
import { type CallerAccess, isCallerAuthorized } from '../../client/caller-authorization.ts';
import type { ClientOptions } from '../../client/client.ts';
import { parseCredentials } from '../../http/basic-authentication.ts';
import type { Request } from '../../http/fastify.ts';
import { AclOperation } from '../../protocol/acl.ts';
import { ApiError } from '../worker/herder/api-error.ts';
import { DEFAULT_MODE, type WorkerSettings } from '../worker/settings/worker-settings.ts';

export type AuthorizerOptions = {
  readonly settings: WorkerSettings;
  /**
   * The Kafka listener that authenticates and authorizes callers, if it uses SASL. Otherwise all callers are admitted,
   * and a Host check prevents DNS rebinding.
   */
  readonly callers?: CallerAccess | undefined;
  /**
   * Set if ACLs apply although `callers` does not authenticate. A caller then has the rights of User:ANONYMOUS, unless it
   * sends a password for `passwordListener`.
   */
  readonly anonymousAcls?: { readonly passwordListener: ClientOptions | null } | undefined;
};

/** Returns a function that rejects a request whose caller lacks the ACL. */
export function newAuthorizer({
  settings,
  callers,
  anonymousAcls,
}: AuthorizerOptions): (request: Request) => Promise<void> {
  if (callers === undefined || !(callers.authenticates || anonymousAcls)) return async () => {};
  const client = anonymousAcls?.passwordListener ?? null;
  if (client === null) return (request) => authorize(callers, settings, request);
  const passwords = new BrokerPasswordVerifier(client);
  return async (request) => {
    const login = parseCredentials(request.headers.authorization);
    if (login !== null && !(await passwords.check(login.name, login.password)))
      throw new ApiError(401, 'Unauthorized');
    await authorize(login === null ? callers : { client, authenticates: true }, settings, request);
  };
}

/** Rejects with status 403 unless the caller has the Read ACL for a GET request, or the Write ACL for any other. */
async function authorize(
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
