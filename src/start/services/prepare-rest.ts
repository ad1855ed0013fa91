import { startEmbeddedRest } from '../../rest/start/embedded-rest.ts';
import { readRestBehavior, restProperties } from '../../rest/start/rest-properties.ts';
import { rejectIgnoredHttps } from '../../services/settings/server-properties.ts';
import type { PreparedService, RestSpec } from './service-spec.ts';

export function prepareRest({
  kind,
  host,
  otherHosts,
  port,
  access,
  environment = {},
}: RestSpec): PreparedService {
  const properties = restProperties({ environment });
  const behavior = readRestBehavior(properties);
  return {
    kind,
    host,
    port,
    variables: properties.appliedVariables(),
    async start({ embedding, registryUrl, restoreCount, warn }) {
      if (!embedding.certificate) rejectIgnoredHttps(properties);
      for (const warning of properties.embeddedWarnings(host !== undefined)) warn(warning);
      const options = {
        ...embedding,
        epoch: restoreCount,
        host,
        otherHosts,
        port,
        listener: access?.listener,
      };
      const { url, unref, close } = await startEmbeddedRest(options, registryUrl, behavior);
      return { kind, url, unref, close };
    },
  };
}
