/** Runs the embedded schema registry of `odradek start --schema-registry`. */

import { startEmbeddedRegistry } from '../../schema-registry/start/embedded-registry.ts';
import {
  readRegistryBehavior,
  registryProperties,
} from '../../schema-registry/start/registry-properties.ts';
import { parseUser } from '../access/user-argument.ts';
import type { ServiceStarter, ServiceStartOptions } from './service-group.ts';

export function registryService(options: ServiceStartOptions): ServiceStarter {
  const { port, host, secured, environment = process.env } = options;
  const properties = registryProperties({ environment });
  const behavior = readRegistryBehavior(properties);
  return async ({ broker, logger }, _others, epoch) => {
    const user = secured?.connection.user;
    for (const warning of properties.embeddedWarnings(host !== undefined)) logger.warn(warning);
    const { url, close } = await startEmbeddedRegistry(
      { broker, epoch, logger, host, port, certificate: secured?.certificate },
      user === undefined ? null : parseUser(user, process.env),
      behavior,
    );
    return { line: `odradek: schema registry on ${url}`, urls: { schemaRegistryUrl: url }, close };
  };
}
