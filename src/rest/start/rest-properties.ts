/** Confluent REST Proxy's settings: `kafka-rest.properties` and `KAFKA_REST_*`. */
import { UserError } from '../../base/user-error.ts';
import type { RestBehavior } from '../../rest/rest-routes.ts';
import { DEFAULT_REST_PORT } from '../../services/default-ports.ts';
import {
  type ListenerOptions,
  readCors,
  readServerProperties,
  rejectUnsupportedSecurity,
  type StandaloneSettings,
} from '../../services/settings/server-properties.ts';
import {
  ServiceProperties,
  type ServiceSources,
} from '../../services/settings/service-properties.ts';
import type { RegistryAccess } from './rest-settings.ts';

export function restProperties(sources: ServiceSources): ServiceProperties {
  return new ServiceProperties('KAFKA_REST_', sources);
}

/** `registryUrl` overrides `schema.registry.url`. */
export function readStandaloneRest(
  sources: ServiceSources,
  given: ListenerOptions & { readonly registryUrl?: string | undefined } = {},
): StandaloneSettings<RestBehavior> & { readonly registry: RegistryAccess | null } {
  const properties = restProperties(sources);
  return {
    properties,
    server: readServerProperties(properties, 'client.', DEFAULT_REST_PORT, given),
    behavior: readRestBehavior(properties),
    registry: readRegistryAccess(properties, given.registryUrl),
  };
}

/** Reads the settings that apply wherever the proxy runs. */
export function readRestBehavior(properties: ServiceProperties): RestBehavior {
  rejectUnsupportedSecurity(properties);
  for (const name of ['api.v2.enable', 'api.v3.enable']) properties.acceptIf(name, 'true');
  properties.acceptIf('debug', 'false');
  return {
    consumers: {
      instanceTimeoutMs: properties.integer('consumer.instance.timeout.ms', 1),
      requestTimeoutMs: properties.integer('consumer.request.timeout.ms', 0, 300_000),
    },
    cors: readCors(properties),
  };
}

/** Returns the schema registry that the settings name, and the credentials for it. */
function readRegistryAccess(
  properties: ServiceProperties,
  givenUrl: string | undefined,
): RegistryAccess | null {
  const [first, ...others] = properties.list('schema.registry.url') ?? [];
  if (others.length > 0) properties.warn('schema.registry.url: only the first URL is used');
  const prefixes = ['schema.registry.', 'client.schema.registry.', 'client.', ''];
  for (const prefix of prefixes)
    properties.acceptIf(`${prefix}basic.auth.credentials.source`, 'user_info');
  const names = prefixes.map((prefix) => `${prefix}basic.auth.user.info`);
  const login = properties.parsed(names, (value, origin) => {
    const colon = value.indexOf(':');
    if (colon < 0) throw new UserError(`${origin}: expected name:password`);
    return { name: value.slice(0, colon), password: value.slice(colon + 1) };
  });
  const url = givenUrl ?? first;
  return url === undefined ? null : { url, login };
}
