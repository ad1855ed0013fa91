/** How an HTTP service reaches the brokers on behalf of its callers, and what the brokers' ACLs allow a caller to do. */

import type { AclOperation } from '../protocol/acl.ts';
import { securityProtocolOf } from '../protocol/config/endpoints.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import { Admin } from './admin/admin.ts';
import { optionsOfUser } from './broker-password-verifier.ts';
import { Client, type ClientOptions } from './client.ts';

/**
 * The settings with which an HTTP service connects on behalf of a caller. They are plain data, so they can be sent to a
 * worker thread.
 */
export type CallerAccess = {
  readonly client: ClientOptions;
  /** Whether the brokers' listener uses SASL, so that each HTTP caller must present a user name and password. */
  readonly authenticates: boolean;
};

export type Login = { readonly name: string; readonly password: string };

/**
 * Returns true if the bit set contains `operation`. The bit set of authorized operations is Int32.MIN_VALUE when the
 * broker omits it (KIP-430).
 */
function includes(operations: number, operation: AclOperation): boolean {
  return (operations & (1 << operation)) !== 0;
}

/**
 * Returns a client that authenticates as the HTTP caller if the listener uses SASL. In that case, the client's requests
 * fail if `login` is null.
 */
export function callerClient({ client, authenticates }: CallerAccess, login: Login | null): Client {
  const { name = '', password = '' } = login ?? {};
  return new Client(authenticates ? optionsOfUser(client, name, password) : client);
}

/** Runs `work` with a client that authenticates as the caller, and then closes that client. */
export async function asCaller<Result>(
  access: CallerAccess,
  login: Login | null,
  work: (client: Client) => Promise<Result>,
): Promise<Result> {
  const client = callerClient(access, login);
  try {
    return await work(client);
  } finally {
    await client.close();
  }
}

/** Returns true if the caller may perform `operation` on `topic`, or on the cluster if `topic` is null. */
export function isCallerAuthorized(
  access: CallerAccess,
  login: Login | null,
  operation: AclOperation,
  topic: string | null,
): Promise<boolean> {
  return asCaller(access, login, async (client) => {
    if (topic === null) return isAuthorizedOnCluster(client, operation);
    return (await authorizedTopics(client, operation, [topic])).has(topic);
  });
}

/** Returns the topics on which the client's principal may perform `operation`. The topics need not exist. */
export async function authorizedTopics(
  client: Client,
  operation: AclOperation,
  names: readonly string[],
): Promise<Set<string>> {
  const topics = await new Admin(client).topics.describeWithOperations(names);
  const allowed = topics.filter((topic) => isAuthorizedOnTopic(topic, operation));
  return new Set(allowed.map(({ name }) => name!));
}

/** Returns true if the caller may perform `operation` on the topic. `topic` must come from `describeWithOperations`. */
export function isAuthorizedOnTopic(
  topic: MetadataResponseTopic,
  operation: AclOperation,
): boolean {
  return includes(topic.topicAuthorizedOperations, operation);
}

/**
 * Returns true if the client's principal may perform `operation` on the cluster. Brokers report this only to a
 * principal that may also describe the cluster.
 */
export async function isAuthorizedOnCluster(
  client: Client,
  operation: AclOperation,
): Promise<boolean> {
  const { clusterAuthorizedOperations } = await client.describeCluster(true);
  return includes(clusterAuthorizedOperations, operation);
}

/** Returns client options with a SASL security protocol, to which each caller's credentials are added later. */
export function withSaslProtocol(options: ClientOptions): ClientOptions {
  const properties = new Map(options.properties);
  const isEncrypted = /SSL\s*$/i.test(properties.get('security.protocol') ?? '');
  properties.set('security.protocol', securityProtocolOf(true, isEncrypted));
  return { ...options, properties };
}
