/** The REST proxy in the broker's process. */
import type { LazyServer } from '../../http/lazy-server.ts';
import type { RestBehavior } from '../../rest/rest-routes.ts';
import { REST_CLIENT_ID, REST_LIMITS } from '../../rest/rest-server.ts';
import { callerAccess } from '../../services/client-listener.ts';
import {
  type EmbeddedOptions,
  type Endpoint,
  startEmbeddedService,
} from '../../services/embedded-service.ts';
import type { RestSettings } from './rest-service.ts';

/**
 * Starts the REST proxy in the broker's process. `registryUrl` is the address of the schema registry in the same
 * process, if there is one.
 */
export function startEmbeddedRest(
  options: EmbeddedOptions,
  registryUrl: string | undefined,
  behavior: RestBehavior = {},
): Promise<LazyServer> {
  const settings = async ({ clientListener, ...endpoint }: Endpoint): Promise<RestSettings> => {
    const access = await callerAccess(options.broker, clientListener, REST_CLIENT_ID);
    return {
      ...behavior,
      ...endpoint,
      client: access.client,
      logIn: access.authenticates,
      registry:
        registryUrl === undefined ? null : { url: registryUrl, ca: options.certificate?.ca },
    };
  };
  const service = { name: 'rest', title: 'REST proxy', limits: REST_LIMITS, settings } as const;
  return startEmbeddedService(service, options);
}
