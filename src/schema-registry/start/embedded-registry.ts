/** The schema registry in the broker's process. */

import { UserError } from '../../base/user-error.ts';
import type { Login } from '../../client/caller-authorization.ts';
import { serviceUrl } from '../../http/lazy-server.ts';
import { REGISTRY_CLIENT_ID } from '../../protocol/client-kind.ts';
import type {
  RegistryEventListener,
  RegistryFaultPort,
} from '../../protocol/libraries/registry-events.ts';
import {
  callerAccess,
  chooseClientListener,
  hasAuthorizer,
} from '../../services/client-listener.ts';
import {
  type EmbeddedOptions,
  type Endpoint,
  ownConnection,
  startEmbeddedService,
} from '../../services/embedded-service.ts';
import { withFaults } from './registry-faults.ts';
import {
  REGISTRY_SERVICE,
  type RegistryBehavior,
  type RegistrySettings,
  registryHost,
  registrySettings,
} from './registry-settings.ts';
import type { SchemaRegistry } from './standalone-registry.ts';

const ACLS_CONFIG = 'odradek.schema.registry.acls';

/** How a test watches and disturbs the registry's requests. */
export type RegistryPorts = {
  readonly onEvent?: RegistryEventListener | undefined;
  readonly faults?: RegistryFaultPort | undefined;
};

/**
 * Starts the schema registry in the broker's process. The registry reads and writes `_schemas` under its own identity:
 * as `login`, or else through a plaintext listener. Its HTTP callers authenticate against a client listener, and cannot
 * use the registry's identity for any other topic.
 */
export async function startEmbeddedRegistry(
  options: EmbeddedOptions & RegistryPorts,
  login: Login | null,
  behavior: RegistryBehavior = {},
): Promise<SchemaRegistry & { unref(): void }> {
  const { broker, logger, onEvent, faults } = options;
  const { config } = broker;
  const store = ownConnection(
    broker,
    chooseClientListener(config, options.host, options.listener),
    login,
  );
  if (store === null) {
    throw new UserError(
      "the schema registry in the broker's process needs a plaintext listener to reach _schemas: " +
        'otherwise run odradek schema-registry --command-config FILE',
    );
  }
  const authorizes = config.boolean(ACLS_CONFIG);
  if (hasAuthorizer(config) && !authorizes && options.listener === undefined) {
    logger.warn(
      `ACLs do not apply to the schema registry, so any of its users can change or delete any schema: set ${ACLS_CONFIG}=true`,
    );
  } else if (authorizes && !hasAuthorizer(config)) {
    logger.warn(`${ACLS_CONFIG} has no effect without authorizer.class.name`);
  }
  const settings = async ({ clientListener, ...endpoint }: Endpoint): Promise<RegistrySettings> =>
    registrySettings(behavior, {
      ...endpoint,
      client: await store.clientOptions(),
      callers: await callerAccess(broker, clientListener, REGISTRY_CLIENT_ID),
      authorizes,
      ca: options.certificate?.ca,
      initTimeoutMs: 0,
      joinsElectionAtStartup: false,
      reportsRefusals: onEvent !== undefined,
    });
  const { host, port, unref, close } = await startEmbeddedService(
    {
      ...REGISTRY_SERVICE,
      settings,
      calls: registryHost(onEvent),
      intercept: faults && ((app) => withFaults(app, faults)),
    },
    options,
  );
  return { url: serviceUrl(host, port, Boolean(options.certificate)), unref, close };
}
