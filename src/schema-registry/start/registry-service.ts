/**
 * Assembles a schema registry from two parts: the registry node, which reads and writes the schemas, and the HTTP app.
 */

import type { FastifyInstance } from 'fastify';
import type { BrokerLogger } from '../../base/logger.ts';
import { BrokerPasswordVerifier } from '../../client/broker-password-verifier.ts';
import type { CallerAccess } from '../../client/caller-authorization.ts';
import type { ClientOptions } from '../../client/client.ts';
import type { ApiSettings } from '../../http/service-server.ts';
import { REGISTRY_CALLERS_CLIENT_ID } from '../../protocol/client-kind.ts';
import { isAnyHost } from '../../protocol/config/endpoints.ts';
import { authorizeChange } from '../http/authorization.ts';
import { newRegistryApp, type RegistryAppOptions } from '../http/registry-app.ts';
import { RegistryNode, type StoreSettings } from '../registry-node.ts';

/** The registry options that Confluent's settings control, for both a standalone and an embedded registry. */
export type RegistryBehavior = StoreSettings & Pick<ApiSettings, 'cors'>;

export type RegistryOptions = StoreSettings &
  ApiSettings &
  Pick<RegistryAppOptions, 'omitsGuids'> & {
    /** The options of the Kafka client with which the registry reads and writes the `_schemas` topic. */
    readonly client: ClientOptions;
    /**
     * The Kafka listener that verifies the credentials of HTTP callers. Default: the listener of `client`, if it uses
     * SASL.
     */
    readonly callers?: CallerAccess | undefined;
    /** Whether changing a subject requires ACLs on the subject's topic. Default: false. */
    readonly authorizes?: boolean | undefined;
    readonly logger: BrokerLogger;
    /** Whether the registry joins the leader election at startup, instead of at its first write. */
    readonly joinsElectionAtStartup: boolean;
  };

export type RegistrySettings = Omit<RegistryOptions, 'logger'> & { readonly port: number };

/** Opens the registry in its worker thread. */
export function openRegistryService(
  settings: RegistrySettings,
  logger: BrokerLogger,
): Promise<FastifyInstance> {
  return openRegistryApp({ ...settings, logger }, settings.port);
}

/** Opens the registry, and resolves when it has read all existing schemas. `port` is the port that it is served on. */
export async function openRegistryApp(
  options: RegistryOptions,
  port: number,
): Promise<FastifyInstance> {
  const { client, host, advertisedHost, certificate } = options;
  const address = {
    scheme: certificate ? ('https' as const) : ('http' as const),
    host: advertisedHost ?? (isAnyHost(host) ? 'localhost' : host),
    port,
  };
  const authenticates = client.properties?.get('security.protocol')?.startsWith('SASL_') === true;
  const own = { client: { ...client, clientId: REGISTRY_CALLERS_CLIENT_ID }, authenticates };
  const { callers = own, authorizes = false } = options;
  const passwords = callers.authenticates ? new BrokerPasswordVerifier(callers.client) : null;
  const node = new RegistryNode({ ...options, address });
  const app = newRegistryApp(node, {
    ...options,
    passwords,
    authorizeChange: authorizes
      ? (request) => authorizeChange(callers, node.view, request)
      : undefined,
  });
  app.addHook('onClose', () => node.close());
  try {
    await node.open();
    if (options.joinsElectionAtStartup) node.joinElection();
    await app.ready();
  } catch (error) {
    await app.close();
    throw error;
  }
  return app;
}
