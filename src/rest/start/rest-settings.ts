/** What a REST proxy is opened with, wherever it runs. This file loads none of the proxy's routes. */
import type { ServerSettings } from '../../http/service-server.ts';
import type { HttpService, ServiceSite } from '../../services/service-site.ts';
import type { RestAppOptions, RestBehavior } from '../rest-routes.ts';
import { REST_LIMITS } from '../rest-server.ts';
import type { RegistryOptions } from '../schemas/registry-schemas.ts';

export const REST_SERVICE: HttpService = { name: 'rest', title: 'REST proxy', limits: REST_LIMITS };
export const REST_CLIENT_ID = 'odradek-rest';

export type RegistryAccess = RegistryOptions & {
  /** Whether the registry has the brokers' users. Only then does the proxy send it a caller's password. Default: false. */
  readonly sharesUsers?: boolean;
};

/** The proxy has no connection of its own. `registry` is null if the formats that need a schema are refused. */
export type RestSite = ServerSettings &
  Pick<ServiceSite, 'callers'> & { readonly registry: RegistryAccess | null };

export type RestSettings = Omit<RestAppOptions, 'openSchemas' | 'onFailure'> &
  Pick<RestSite, 'registry'>;

export function restSettings(
  behavior: RestBehavior,
  { callers, registry, ...server }: RestSite,
): RestSettings & ServerSettings {
  return {
    ...behavior,
    ...server,
    client: { ...callers.client, clientId: REST_CLIENT_ID },
    logIn: callers.authenticates,
    registry: registry && { ...registry, ca: server.ca },
  };
}
