/** Runs the embedded REST proxy of `odradek start --rest`. */

import { startEmbeddedRest } from '../../rest/start/embedded-rest.ts';
import { readRestBehavior, restProperties } from '../../rest/start/rest-properties.ts';
import type { ServiceStarter, ServiceStartOptions } from './service-group.ts';

export function restService(options: ServiceStartOptions): ServiceStarter {
  const { port, host, secured, environment = process.env } = options;
  const properties = restProperties({ environment });
  const behavior = readRestBehavior(properties);
  return async ({ broker, logger }, others) => {
    for (const warning of properties.embeddedWarnings(host !== undefined)) logger.warn(warning);
    const { url, close } = await startEmbeddedRest(
      { broker, logger, host, port, certificate: secured?.certificate },
      others.schemaRegistryUrl,
      behavior,
    );
    return { line: `odradek: REST proxy on ${url}`, urls: { restUrl: url }, close };
  };
}
