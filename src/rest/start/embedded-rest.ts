/** The REST proxy in the broker's process. */
import type { LazyServer } from '../../http/lazy-server.ts';
import type { RestBehavior } from '../../rest/rest-routes.ts';
import { callerAccess } from '../../services/client-listener.ts';
import {
  type EmbeddedOptions,
  type Endpoint,
  startEmbeddedService,
} from '../../services/embedded-service.ts';
import { REST_CLIENT_ID, REST_SERVICE, type RestSettings, restSettings } from './rest-settings.ts';

/**
 * Starts the REST proxy in the broker's process. `registryUrl` is the address of the schema registry in the same
 * process, if there is one.
 */
export function startEmbeddedRest(
  options: EmbeddedOptions,
  registryUrl: string | undefined,
  behavior: RestBehavior = {},
): Promise<LazyServer> {
  const settings = async ({ clientListener, ...endpoint }: Endpoint): Promise<RestSettings> =>
    restSettings(behavior, {
      ...endpoint,
      callers: await callerAccess(options.broker, clientListener, REST_CLIENT_ID),
      ca: options.certificate?.ca,
      registry: registryUrl === undefined ? null : { url: registryUrl, sharesUsers: true },
    });
  return startEmbeddedService({ ...REST_SERVICE, settings }, options);
}
