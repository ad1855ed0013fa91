/** Confluent REST Proxy's settings: `kafka-rest.properties` and `KAFKA_REST_*`. */
import { UserError } from '../../base/user-error.ts';
import type { Credentials } from '../../http/basic-authentication.ts';
import type { RestBehavior } from '../../rest/rest-routes.ts';
import { readCors, rejectUnsupportedSecurity } from '../../services/settings/server-properties.ts';
import {
  ServiceProperties,
  type ServiceSources,
} from '../../services/settings/service-properties.ts';

export function restProperties(sources: ServiceSources): ServiceProperties {
  return new ServiceProperties('KAFKA_REST_', sources);
}

/** Reads the settings that apply both to a standalone proxy and to one in a broker's process. */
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
export function readRegistryAccess(properties: ServiceProperties): {
  readonly url: string | undefined;
  readonly login: Credentials | undefined;
} {
  const [url, ...others] = properties.list('schema.registry.url') ?? [];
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
  return { url, login };
}
